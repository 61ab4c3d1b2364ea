//! Converts caption files to `WebVTT` in UTF-8, the only format that players accept. Performs no I/O.
//!
//! `SubRip` has no standard, so this parser accepts the same files as players: missing or wrong numbers, a comma or a
//! point in times, missing hours, and tags of HTML and SSA. Existing crates fail at the first of these, or silently
//! drop everything after it. Here, an unreadable caption does not affect the others, and the sender gets a warning.
//!
//! The rule for all formats: every word of a caption is shown, or a warning names its line.

mod automatic;
mod charset;
mod cue;
mod cue_times;
mod cut_cues;
mod formats;
mod late_cues;
mod markup;
mod rolling;
mod scrolling;
mod sentences;
#[cfg(test)]
mod tests;
mod transcript;
mod warnings;

use thiserror::Error;
use triton_api::{Language, rest::caption::CaptionWarning};

use cue::Captions;
use warnings::Warnings;

pub use automatic::{Word, with_words};
pub use cue::Cue;
pub use cut_cues::{cut_captions, retime_captions, uncut_captions};
pub use rolling::RollingCaptions;
pub use sentences::{Sentence, sentences};
pub use transcript::{to_subrip, to_text};

const FORMATS: &str = "WebVTT (.vtt), SubRip (.srt), ASS (.ass), TTML (.ttml, .dfxp), SBV (.sbv) or LRC (.lrc)";
const NO_LENGTH: &str = "the caption ends when it begins, so nobody could read it.";

/// Reasons to refuse a file, written for its sender.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CaptionError {
    /// The file contains no characters.
    #[error("The file is empty.")]
    Empty,
    /// The file is an image or an archive, for example, or UTF-16 without a byte order mark.
    #[error("The file is not text. Send a file in UTF-8: {FORMATS}.")]
    Binary,
    /// The declared encoding is unknown.
    #[error("`{0}` is not a known encoding. Save the file as UTF-8, or name the right encoding in the Content-Type.")]
    UnknownCharset(String),
    /// The file has a caption format that ffmpeg can convert.
    #[error(
        "This is {0}, which is not supported. Convert it to WebVTT or SubRip, as `ffmpeg -i FILE captions.vtt` does."
    )]
    UnsupportedFormat(&'static str),
    /// The file is a document that ffmpeg cannot convert.
    #[error("This is {0}. Export the captions again in one of these formats: {FORMATS}.")]
    Document(&'static str),
    /// The first unreadable line, in a file without any readable caption.
    #[error("Line {line}: {reason}")]
    Line {
        /// The line number, from 1.
        line: usize,
        /// The problem, and how to correct it.
        reason: &'static str,
    },
    /// The file has no line with times.
    #[error(
        "The file contains no captions: no line has times, such as 00:00:01,000 --> 00:00:04,000. Send one of \
         these formats: {FORMATS}."
    )]
    NoCues,
}

/// Converted captions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Converted {
    /// The captions as a `WebVTT` file.
    pub text: String,
    /// Sentences for the sender about everything that was skipped or guessed.
    pub warnings: Vec<String>,
    /// The same warnings for programs.
    pub warning_details: Vec<CaptionWarning>,
}

/// Converts a caption file for a video of unknown length. See [`to_webvtt_for_video`].
pub fn to_webvtt(file: &[u8], charset: Option<&str>, language: &Language) -> Result<Converted, CaptionError> {
    to_webvtt_for_video(file, charset, language, None)
}

/// Converts a caption file to `WebVTT` and checks its times. `charset` is the declared encoding, and `duration_ms` the
/// length of the video.
///
/// # Errors
/// [`CaptionError`] if the file contains nothing that can be shown.
pub fn to_webvtt_for_video(
    file: &[u8],
    charset: Option<&str>,
    language: &Language,
    duration_ms: Option<u64>,
) -> Result<Converted, CaptionError> {
    let mut warnings = Warnings::default();
    let text = charset::decode(file, charset, language, &mut warnings)?;
    let mut captions = read(&text, &mut warnings)?;
    late_cues::fit(&mut captions.cues, duration_ms, &mut warnings);
    match (captions.into_webvtt(), warnings.first_error()) {
        (Some(text), _) => {
            let (warnings, warning_details) = warnings.finish();
            Ok(Converted { text, warnings, warning_details })
        }
        (None, Some((line, reason))) => Err(CaptionError::Line { line, reason }),
        (None, None) => Err(CaptionError::NoCues),
    }
}

/// Converts a text track that ffmpeg extracted, and shifts its times. Returns `None` if nothing remains, or if the
/// track is a flight log.
pub fn convert_track(track: &[u8], language: &Language, lead_ms: u64, duration_ms: u64) -> Option<String> {
    let mut captions = read(&charset::decode_track(track, language), &mut Warnings::default()).ok()?;
    if is_flight_log(&captions.cues) {
        return None;
    }
    captions.cues = captions.cues.into_iter().filter_map(|cue| cue.shifted_and_cut(lead_ms, duration_ms)).collect();
    captions.into_webvtt()
}

/// Parses a file, and keeps the cues that viewers can see, sorted by their starts.
fn read(text: &str, warnings: &mut Warnings) -> Result<Captions, CaptionError> {
    let Captions { head, mut cues, tail } = formats::parse(text, warnings)?;
    cues.retain(|cue| !cue.payload.is_empty());
    // ffmpeg does not know the ends of a track in a fragmented MP4 file, for example.
    if cues.iter().all(|cue| cue.start_ms == cue.end_ms) {
        cue::add_ends(&mut cues);
    }
    cues.sort_by_key(|cue| cue.start_ms);
    let mut cues = scrolling::without_repeats(cues);
    for cue in cues.extract_if(.., |cue| cue.start_ms == cue.end_ms) {
        warnings.skipped(cue.line, NO_LENGTH);
    }
    Ok(Captions { head, cues, tail })
}

/// Drones store their position as subtitles. Viewers must not see it.
fn is_flight_log(cues: &[Cue]) -> bool {
    let has_position = |cue: &&Cue| {
        let text = cue.payload.to_lowercase();
        text.contains("iso") && (text.contains("gps") || text.contains("latitude"))
    };
    cues.iter().filter(has_position).count() * 2 > cues.len()
}
