//! Decodes the bytes of a caption file.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use triton_api::{Language, rest::caption::CaptionWarningKind};

use super::{CaptionError, Warnings, formats::is_webvtt};

/// A text counts as damaged UTF-8 if it has more than this many intact non-ASCII letters for each damaged one.
const INTACT_PER_DAMAGED: usize = 10;

/// Decodes a file, normalises its line ends and removes byte order marks.
///
/// The encoding is taken from the byte order mark, else from the sender, else it is UTF-8. If the file does not match
/// it, an older encoding is guessed from its letters and the language, as players do.
pub(super) fn decode(
    file: &[u8],
    charset: Option<&str>,
    language: &Language,
    warnings: &mut Warnings,
) -> Result<String, CaptionError> {
    let (encoding, rest) = match Encoding::for_bom(file) {
        Some((encoding, mark)) => (encoding, file.get(mark..).unwrap_or_default()),
        None => (declared(charset)?, file),
    };
    let text = match encoding.decode_without_bom_handling_and_without_replacement(rest) {
        Some(text) => text,
        // No text encoding uses a zero byte, except UTF-16, which is recognised by its byte order mark.
        None if rest.contains(&0) => return Err(CaptionError::Binary),
        None => decode_guessed(rest, language, warnings),
    };
    if text.contains('\0') {
        return Err(CaptionError::Binary);
    }
    let text = without_marks(&normalise_line_ends(text));
    if text.trim().is_empty() { Err(CaptionError::Empty) } else { Ok(text) }
}

/// Decodes a text track of a video. It should be UTF-8, but older programs stored caption files unchanged.
pub(super) fn decode_track(track: &[u8], language: &Language) -> String {
    let text = decode_guessed(track, language, &mut Warnings::default());
    without_marks(&normalise_line_ends(text.replace('\0', "").into()))
}

fn declared(charset: Option<&str>) -> Result<&'static Encoding, CaptionError> {
    let Some(charset) = charset else { return Ok(UTF_8) };
    Encoding::for_label(charset.as_bytes())
        .ok_or_else(|| CaptionError::UnknownCharset(charset.chars().filter(|c| !c.is_control()).take(40).collect()))
}

/// Decodes a text that does not match its declared encoding, and adds a warning about it.
fn decode_guessed<'a>(file: &'a [u8], language: &Language, warnings: &mut Warnings) -> Cow<'a, str> {
    let lossy = String::from_utf8_lossy(file);
    let damaged = lossy.matches(char::REPLACEMENT_CHARACTER).count();
    let intact = lossy.chars().filter(|c| !c.is_ascii()).count() - damaged;
    if damaged == 0 {
        return lossy;
    }
    if intact > INTACT_PER_DAMAGED * damaged {
        warnings.add(
            CaptionWarningKind::DamagedLetters,
            "Some letters are damaged and are shown as \u{fffd}. Correct them in the file and send it again.",
        );
        return lossy;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(file, true);
    let (text, encoding, _) = detector.guess(country(language), Utf8Detection::Deny).decode(file);
    let text_of_warning = format!(
        "The file is not UTF-8 and was read as {}. If letters look wrong, save it as UTF-8 and send it again.",
        encoding.name()
    );
    warnings.add(CaptionWarningKind::GuessedEncoding, text_of_warning);
    text
}

/// The top-level domain of a country in which the language is written. The detector uses it to decide doubtful cases.
/// For Central Europe, it distinguishes countries that use the Windows encodings, in which most subtitles are written.
fn country(language: &Language) -> Option<&'static [u8]> {
    let tag = language.as_str();
    let country = match tag.split('-').next().unwrap_or(tag) {
        "ar" | "ckb" | "fa" | "ps" | "ur" => "sa",
        "az" | "tr" => "tr",
        "be" | "bg" | "kk" | "ky" | "mk" | "mn" | "ru" | "tg" | "uk" => "ru",
        "bs" | "cs" | "hr" | "hu" | "pl" | "ro" | "sk" | "sl" | "sq" => "cz",
        "el" => "gr",
        "he" | "yi" => "il",
        "is" => "is",
        "ja" => "jp",
        "ko" => "kr",
        "lt" | "lv" => "lt",
        "sr" if tag.contains("Latn") => "cz",
        "sr" => "rs",
        "th" => "th",
        "vi" => "vn",
        "zh" if ["Hant", "TW", "HK", "MO"].iter().any(|traditional| tag.contains(traditional)) => "tw",
        "zh" => "cn",
        _ => return None,
    };
    Some(country.as_bytes())
}

/// Ends all lines with `\n`. Windows programs that write `\r\n` in text mode produce `\r\r\n`.
fn normalise_line_ends(text: Cow<'_, str>) -> String {
    if text.contains('\r') {
        text.replace("\r\r\n", "\n").replace("\r\n", "\n").replace('\r', "\n")
    } else {
        text.into_owned()
    }
}

/// Removes all byte order marks. If files were joined, each can begin with one, even within a line if the previous file
/// does not end its last line.
fn without_marks(text: &str) -> String {
    let mut joined = String::with_capacity(text.len());
    for part in text.split('\u{feff}') {
        let has_number = part.lines().next().is_some_and(|line| line.trim().parse::<u32>().is_ok());
        if (has_number || is_webvtt(part)) && !joined.is_empty() && !joined.ends_with('\n') {
            joined.push('\n');
        }
        joined.push_str(part);
    }
    joined
}
