//! Cues, and how they are written as a `WebVTT` file.

use std::fmt::Write as _;

use super::{
    cue_times::{ARROW, CueTime},
    markup,
};

/// How long a cue is shown if neither its end nor a later cue is known. Few captions need more time.
pub(super) const CUE_MS_MAX: u64 = 7000;

/// A text and the time at which it is shown.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cue {
    /// Counted from the beginning of the video.
    pub start_ms: u64,
    /// Never before `start_ms`.
    pub end_ms: u64,
    /// The text for a `WebVTT` file: escaped and without empty lines.
    pub payload: String,
    /// The position of the text, as `WebVTT` writes it after the times.
    pub(super) settings: String,
    /// The lines before the times in a `WebVTT` file: comments and an identifier.
    pub(super) preamble: String,
    /// The line of the file that has the times, from 1.
    pub(super) line: usize,
}

impl Cue {
    /// A cue without a text.
    pub(super) fn new(line: usize, start_ms: u64, end_ms: u64) -> Self {
        Self { start_ms, end_ms, line, ..Self::default() }
    }

    /// Sets the text, and the position if the text has a command for it.
    pub(super) fn with_text(mut self, text: &str) -> Self {
        self.payload = markup::payload(text);
        if self.settings.is_empty() {
            markup::position(text).unwrap_or_default().clone_into(&mut self.settings);
        }
        self
    }

    /// Moves the cue `lead_ms` earlier.
    pub(super) fn shift(&mut self, lead_ms: u64) {
        self.start_ms = self.start_ms.saturating_sub(lead_ms);
        self.end_ms = self.end_ms.saturating_sub(lead_ms);
        if lead_ms > 0 {
            // Players would wait for the old times before they show the words.
            self.payload = markup::without_word_times(&self.payload);
        }
    }

    /// Moves the cue `lead_ms` earlier and cuts it at `duration_ms`. Returns `None` if nothing remains.
    pub(super) fn shifted_and_cut(mut self, lead_ms: u64, duration_ms: u64) -> Option<Self> {
        self.shift(lead_ms);
        self.end_ms = self.end_ms.min(duration_ms);
        (self.start_ms < self.end_ms).then_some(self)
    }
}

/// Lets each cue last until the next one begins, but no longer than [`CUE_MS_MAX`].
pub(super) fn add_ends(cues: &mut [Cue]) {
    let mut starts: Vec<u64> = cues.iter().map(|cue| cue.start_ms).collect();
    starts.sort_unstable();
    for cue in cues {
        let next = starts.get(starts.partition_point(|start| *start <= cue.start_ms));
        let latest = cue.start_ms + CUE_MS_MAX;
        cue.end_ms = next.map_or(latest, |next| latest.min(*next));
    }
}

/// The content of a caption file in any format.
#[derive(Debug)]
pub(super) struct Captions {
    /// The header of the `WebVTT` file, with its styles and regions.
    pub(super) head: String,
    pub(super) cues: Vec<Cue>,
    /// The comments after the last cue.
    pub(super) tail: String,
}

impl From<Vec<Cue>> for Captions {
    fn from(cues: Vec<Cue>) -> Self {
        Self { head: "WEBVTT\n".to_owned(), cues, tail: String::new() }
    }
}

impl Captions {
    /// Writes a `WebVTT` file. Returns `None` if there are no cues.
    pub(super) fn into_webvtt(self) -> Option<String> {
        let Self { head: mut text, cues, tail } = self;
        for Cue { start_ms, end_ms, payload, settings, preamble, .. } in &cues {
            let (start, end) = (CueTime(*start_ms), CueTime(*end_ms));
            let space = if settings.is_empty() { "" } else { " " };
            write!(text, "\n{preamble}{start} {ARROW} {end}{space}{settings}\n{payload}\n")
                .expect("writing to a string cannot fail");
        }
        if !tail.is_empty() {
            write!(text, "\n{}\n", tail.trim_end()).expect("writing to a string cannot fail");
        }
        (!cues.is_empty()).then_some(text)
    }
}
