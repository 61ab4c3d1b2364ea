//! Guesses the encoding of the names in a ZIP archive. Windows writes them in the DOS code page of its language.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{BIG5, EUC_KR, Encoding, GBK, IBM866, SHIFT_JIS, WINDOWS_874};

/// `None` stands for code page 437, the default of ZIP.
pub fn guess(names: &[&[u8]]) -> Option<&'static Encoding> {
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
