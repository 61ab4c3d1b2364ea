//! Unit tests of `import::files::code_page`.

use admin_cli::import::files::code_page::guess;
use encoding_rs::{BIG5, EUC_KR, GBK, IBM866, SHIFT_JIS};

#[test]
fn other_scripts_are_recognised_and_accents_are_left_alone() {
    for (name, encoding) in [
        ("卒業式の発表.mp4", SHIFT_JIS),
        ("ダンスクラブ.mp4", SHIFT_JIS),
        ("第一课的录像.mp4", GBK),
        ("畢業典禮的影片.mp4", BIG5),
        ("졸업식 영상.mp4", EUC_KR),
        ("Урок биологии.mp4", IBM866),
    ] {
        assert_eq!(guess(&[&encoding.encode(name).0]), Some(encoding), "{name}");
    }
    for name in [&b"Gr\x94\xE1e.mp4"[..], b"\x9Abung.mp4", b"pr\x82f\x82r\x82e.mp4", b"Espa\xA4a.mp4"] {
        assert_eq!(guess(&[name]), None, "{name:?}");
    }
}
