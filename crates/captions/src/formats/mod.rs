//! Recognises the format of a caption file by its content, and parses it.

mod ass;
mod plain_text;
mod subrip;
mod timed_lines;
mod ttml;
mod webvtt;

pub(super) use self::webvtt::is_webvtt;
use super::{CaptionError, Warnings, cue::Captions};

/// The beginnings of caption formats that ffmpeg can convert.
const CONVERTIBLE: [(&str, &str); 2] = [("<sami", "a SAMI file"), ("scenarist_scc", "an SCC file")];
/// The beginnings of documents that ffmpeg cannot convert.
const DOCUMENTS: [(&str, &str); 4] = [
    ("<?xml", "an XML file, but not TTML"),
    ("{\\rtf", "an RTF document"),
    ("<!doctype", "an HTML page"),
    ("<html", "an HTML page"),
];

/// Parses a file. The cues are in any order, and some may have no text or no length.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Result<Captions, CaptionError> {
    if is_webvtt(text) {
        return Ok(webvtt::parse(text, warnings));
    }
    let cues = if ass::is_ass(text) {
        ass::parse(text, warnings)
    } else if ttml::is_ttml(text) {
        ttml::parse(text, warnings)
    } else if let Some(refusal) = refusal(text) {
        return Err(refusal);
    } else {
        plain_text::parse(text, warnings).unwrap_or_else(|| subrip::parse(text, warnings))
    };
    Ok(cues.into())
}

/// The error for a format that is known but not supported.
fn refusal(text: &str) -> Option<CaptionError> {
    let head: String = text.trim_start().chars().take(40).collect::<String>().to_ascii_lowercase();
    let name = |formats: &[(&str, &'static str)]| {
        formats.iter().find(|(start, _)| head.starts_with(start)).map(|(_, name)| *name)
    };
    let is_microdvd = head.strip_prefix('{').is_some_and(|rest| rest.starts_with(char::is_numeric));
    let convertible = name(&CONVERTIBLE).or(is_microdvd.then_some("a MicroDVD file"));
    convertible.map(CaptionError::UnsupportedFormat).or_else(|| name(&DOCUMENTS).map(CaptionError::Document))
}
