//! `Content-Disposition`: the file name of a download (RFC 6266).

use std::fmt::Display;

use http::HeaderValue;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use triton_http::ApiError;
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// The maximum length of a name, in bytes. Most file systems allow 255, and browsers may add a number or an extension.
const NAME_BYTES_MAX: usize = 230;
/// The longest extension that is kept when a name is shortened, in bytes.
const EXTENSION_BYTES_MAX: usize = 16;

/// All characters that RFC 8187 forbids in `filename*`, and a few more.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// The header that makes clients save a response under the file's own name.
///
/// It contains the name twice, because curl and other simple clients only understand `filename`, which is ASCII.
pub(crate) fn attachment(file_name: &str, id: impl Display + Copy) -> Result<HeaderValue, ApiError> {
    let name = sanitized(file_name);
    let name = if name.is_empty() { id.to_string() } else { name };
    let (plain, encoded) = (ascii(&name, id), utf8_percent_encode(&name, ESCAPED));
    let disposition = format!("attachment; filename=\"{plain}\"; filename*=UTF-8''{encoded}");
    HeaderValue::try_from(disposition).map_err(ApiError::internal)
}

/// Removes folders, control characters and leading dots, which would hide the file, and shortens the name if necessary.
fn sanitized(file_name: &str) -> String {
    let name = file_name.rsplit(['/', '\\']).next().unwrap_or_default();
    let name: String = name.chars().filter(|c| !c.is_control()).collect();
    let name = name.trim().trim_start_matches('.');
    if name.len() <= NAME_BYTES_MAX {
        return name.to_owned();
    }
    let (stem, extension) = match name.rfind('.') {
        Some(dot) if name.len() - dot <= EXTENSION_BYTES_MAX => name.split_at(dot),
        _ => (name, ""),
    };
    let end = stem.floor_char_boundary(NAME_BYTES_MAX - extension.len());
    format!("{}{extension}", stem.get(..end).unwrap_or_default())
}

/// Converts the name to ASCII. Letters lose their accents. Characters without an ASCII equivalent, and those that
/// clients misread in quotes, become `_`. If nothing readable remains, the video's id replaces the name.
fn ascii(name: &str, id: impl Display) -> String {
    let (stem, extension) = name.rfind('.').map_or((name, ""), |dot| name.split_at(dot));
    let plain = |text: &str| -> String {
        let letters = text.nfkd().filter(|c| !is_combining_mark(*c));
        letters.map(|c| if matches!(c, '"' | '\\' | '/') || !matches!(c, ' '..='~') { '_' } else { c }).collect()
    };
    let (stem, extension) = (plain(stem), plain(extension));
    let stem = if stem.contains(|c: char| c.is_ascii_alphanumeric()) { stem } else { id.to_string() };
    without_escapes(format!("{stem}{extension}"))
}

/// Replaces `%` before two hex digits, because some clients decode `%41` in `filename`, too.
fn without_escapes(name: String) -> String {
    let is_escape =
        |at: usize| name.as_bytes().get(at + 1..at + 3).is_some_and(|two| two.iter().all(u8::is_ascii_hexdigit));
    if !name.contains('%') {
        return name;
    }
    name.char_indices().map(|(at, c)| if c == '%' && is_escape(at) { '_' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
