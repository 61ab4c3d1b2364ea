//! Checks that the scripts of the package read `web.env` like systemd.

use std::process::Command;

/// The value of the variable `A` after a shell has loaded these settings.
fn value_in(settings: &str) -> String {
    let reader = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/package/read-settings");
    let script = r#"eval "$(printf %s "$1" | LC_ALL=C "$0")"; printf %s "$A""#;
    let output = Command::new("sh").args(["-euc", script, reader, settings]).output().unwrap();
    assert!(output.status.success() && output.stderr.is_empty(), "{settings}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn settings_are_plain_text() {
    for (settings, value) in [
        ("A=ab$cd", "ab$cd"),
        ("A=groups=R&D", "groups=R&D"),
        (" A = Zoë's \"b\" # c \r\n", "Zoë's \"b\" # c"),
        ("A=1\nA=2\n#A=3\n;A=4\nA\nA-B=5", "2"),
        ("A='a\\\nb'", "a\\\nb"),
        ("A=a\\\nb\\ ", "ab "),
        (r#"A="\"\$\n `b`""#, r#""$\n `b`"#),
        ("A=\nB=1", ""),
        ("export A=1", "1"),
    ] {
        assert_eq!(value_in(settings), value, "{settings}");
    }
}

#[test]
fn every_pair_of_special_characters_survives_quoting() {
    let special = || "a \t\n'\"\\$`&;#=(".chars();
    let value: String = special().flat_map(|first| special().flat_map(move |second| [first, second])).collect();
    assert_eq!(value_in(&format!("A=\"{}\"", value.replace('\\', r"\\").replace('"', "\\\""))), value);
}
