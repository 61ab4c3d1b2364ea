//! Unit tests of `ingest::uploads::multipart`.

use web_svc::ingest::uploads::multipart::decoded_name;

#[test]
fn file_names_are_decoded_like_their_senders_encode_them() {
    for (sent, name) in [
        ("My%20clip.mp4", "My clip.mp4"),
        ("%C3%9Cbung.mp4", "Übung.mp4"),
        ("=?utf-8?B?w5xidW5nLm1wNA==?=", "Übung.mp4"),
        ("my %22best%22 clip.mp4", "my \"best\" clip.mp4"),
        ("a b%20c.mp4", "a b%20c.mp4"),
        ("100%.mp4", "100%.mp4"),
        ("%FF.mp4", "%FF.mp4"),
    ] {
        assert_eq!(decoded_name(sent), name);
    }
}
