//! Unit tests of `base::http::attachment`.

use web_svc::base::http::attachment::{NAME_BYTES_MAX, attachment, sanitized};

const ID: &str = "AZqxJ2QkcYuS5T3mVb0aXw";

fn header(name: &str) -> String {
    attachment(name, ID).unwrap().to_str().unwrap().to_owned()
}

#[test]
fn header_has_an_ascii_name_and_the_full_name() {
    for (name, plain, encoded) in [
        ("clip.mp4", "clip.mp4", "clip.mp4"),
        ("My trip (1).mkv", "My trip (1).mkv", "My%20trip%20%281%29.mkv"),
        ("Ärger für Zoë.mp4", "Arger fur Zoe.mp4", "%C3%84rger%20f%C3%BCr%20Zo%C3%AB.mp4"),
        ("a\"b;c.mp4", "a_b;c.mp4", "a%22b%3Bc.mp4"),
        ("100%.mp4", "100%.mp4", "100%25.mp4"),
        ("a%41.mp4", "a_41.mp4", "a%2541.mp4"),
        ("東京.mp4", &format!("{ID}.mp4"), "%E6%9D%B1%E4%BA%AC.mp4"),
        ("../../etc/x.mp4", "x.mp4", "x.mp4"),
        ("C:\\videos\\y.mp4", "y.mp4", "y.mp4"),
        (".curlrc", "curlrc", "curlrc"),
        ("a\r\nb*.mp4", "ab*.mp4", "ab%2A.mp4"),
        ("", ID, ID),
    ] {
        assert_eq!(header(name), format!("attachment; filename=\"{plain}\"; filename*=UTF-8''{encoded}"), "{name}");
    }
}

#[test]
fn long_name_keeps_its_extension() {
    for letter in ["x", "é", "京"] {
        let name = sanitized(&format!("{}.mp4", letter.repeat(300)));
        assert!(
            name.len() <= NAME_BYTES_MAX && name.len() > NAME_BYTES_MAX - 4 && name.strip_suffix(".mp4").is_some(),
            "{name}"
        );
    }
    assert_eq!(sanitized(&format!("a.{}", "x".repeat(400))).len(), NAME_BYTES_MAX);
}
