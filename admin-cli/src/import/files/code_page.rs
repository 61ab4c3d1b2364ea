//! Guesses the encoding of the names in a ZIP archive. Windows writes them in the DOS code page of its language.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{BIG5, EUC_KR, Encoding, GBK, IBM866, SHIFT_JIS, WINDOWS_874};

/// `None` stands for code page 437, the default of ZIP.
pub(super) fn guess(names: &[&[u8]]) -> Option<&'static Encoding> {
    // The detector knows no Latin code page of DOS, and can take a few accents for another script.
    let is_other_script = |part: &[u8]| part.iter().filter(|byte| !byte.is_ascii()).count() >= 4;
    if !names.iter().any(|name| name.windows(8).any(is_other_script)) {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&names.join(&b'\n'), true);
    let encoding = detector.guess(None, Utf8Detection::Deny);
    [SHIFT_JIS, GBK, BIG5, EUC_KR, IBM866, WINDOWS_874].contains(&encoding).then_some(encoding)
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
