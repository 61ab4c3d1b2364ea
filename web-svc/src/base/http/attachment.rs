//! `Content-Disposition`: the file name of a download (RFC 6266).

use std::fmt::Display;

use http::HeaderValue;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use triton_http::ApiError;
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// The maximum length of a name, in bytes. Most file systems allow 255, and browsers may add a number or an extension.
pub const NAME_BYTES_MAX: usize = 230;
/// The longest extension that is kept when a name is shortened, in bytes.
const EXTENSION_BYTES_MAX: usize = 16;
/// The maximum length of a name that is made from a title, without its number and extension, in bytes.
const STEM_BYTES_MAX: usize = 200;
/// Windows reserves these names, with any extension.
const DEVICES: [&str; 4] = ["con", "prn", "aux", "nul"];

/// All characters that RFC 8187 forbids in `filename*`, and a few more.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// The header that makes clients save a response under the file's own name.
///
/// It contains the name twice, because curl and other simple clients only understand `filename`, which is ASCII.
pub fn attachment(file_name: &str, id: impl Display + Copy) -> Result<HeaderValue, ApiError> {
    let name = sanitized(file_name);
    let name = if name.is_empty() { id.to_string() } else { name };
    let (plain, encoded) = (ascii(&name, id), utf8_percent_encode(&name, ESCAPED));
    let disposition = format!("attachment; filename=\"{plain}\"; filename*=UTF-8''{encoded}");
    HeaderValue::try_from(disposition).map_err(ApiError::internal)
}

/// Removes folders, control characters and leading dots, which would hide the file, and shortens the name if necessary.
pub fn sanitized(file_name: &str) -> String {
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

/// A title as a name that all common file systems allow.
pub(crate) fn plain_name(title: &str) -> String {
    let name = title.replace(|letter: char| letter.is_control() || r#"<>:"/\|?*"#.contains(letter), "_");
    let name = name.get(..name.floor_char_boundary(STEM_BYTES_MAX)).unwrap_or_default().trim_matches(['.', ' ']);
    if name.is_empty() || DEVICES.contains(&name.to_lowercase().as_str()) {
        format!("_{name}")
    } else {
        name.to_owned()
    }
}
