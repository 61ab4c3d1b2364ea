//! Unit tests of `backup::encryption::key_file`.
#![expect(deprecated, reason = "the `age` program of Debian 12 knows only X25519 keys")]

use admin_cli::backup::encryption::key_file::parse;
use age::{secrecy::ExposeSecret as _, x25519::Identity};

fn pair() -> (String, String) {
    let identity = Identity::generate();
    (identity.to_string().expose_secret().to_owned(), identity.to_public().to_string())
}

#[test]
fn key_file_is_read_as_editors_and_shells_save_it() {
    let (secret, public) = pair();
    let usual = format!("# created: 2026-01-01T00:00:00Z\n# public key: {public}\n{secret}\n");
    let texts = [
        usual.clone(),
        usual.replace('\n', "\r\n"),
        format!("\u{feff}{secret}"),
        format!("\n  {} \u{a0}\n\n", secret.to_lowercase()),
        format!("Public key: {public}\n{usual}{usual}# {}", pair().0),
    ];
    let utf16 = format!("\u{feff}{usual}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let latin1 = [b"# Schl\xfcssel\n", secret.as_bytes()].concat();
    for (case, content) in texts.map(String::into_bytes).into_iter().chain([utf16, latin1]).enumerate() {
        assert_eq!(parse(&content).map(|key| key.to_public().to_string()), Ok(public.clone()), "case {case}");
    }
}

#[test]
fn unusable_key_file_is_refused_with_the_cause() {
    let (secret, public) = pair();
    for (content, cause) in [
        ("\r\n".to_owned(), "is empty"),
        (format!("{public}\n"), "only a public key"),
        (format!("# public key: {public}\n"), "only a public key"),
        ("age-encryption.org/v1\n-> scrypt abc 18\n".to_owned(), "passphrase"),
        ("-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n".to_owned(), "passphrase"),
        (format!("# Recipient: {public}\nAGE-PLUGIN-YUBIKEY-1ABC\n"), "plug-in"),
        ("ssh-ed25519 AAAA anna@laptop\n".to_owned(), "SSH key"),
        ("AGE-SECRET-KEY-PQ-1ABC\n".to_owned(), "post-quantum"),
        (secret[..60].to_owned(), "incomplete or mistyped"),
        (format!("{secret}\n{}\n", pair().0), "several keys"),
        (format!("key: {secret}\n"), "other text before"),
        ("correct horse battery staple\n".to_owned(), "no line that begins"),
    ] {
        let refusal = parse(content.as_bytes()).err().unwrap();
        assert!(refusal.contains(cause), "{cause}: {refusal}");
    }
}
