//! Shows the words of a broadcast in two lines that roll upwards, as television does.
//!
//! Players ignore a cue whose time has passed. So each segment has the lines of the moment at which it is stored, and not the
//! words that are spoken in it.

use std::{collections::VecDeque, ops::Range};

use quick_xml::escape::partial_escape;

use super::{
    automatic::{LINE_WIDTH_MAX, width},
    cue_times::{ARROW, CueTime},
};

/// The lines go after this time without a new word.
const IDLE_MS_MAX: u64 = 6500;
/// The least time between two rolls. It is a little less than a usual segment.
const ROLL_MS_MIN: u64 = 900;
/// More words wait only while no segments are stored. The oldest ones are dropped.
const WAITING_MAX: usize = 60;

#[derive(Debug, Default)]
pub struct RollingCaptions {
    waiting: VecDeque<String>,
    upper: String,
    lower: String,
    idle_ms: u64,
    /// The time until the lines may roll again.
    rest_ms: u64,
}

impl RollingCaptions {
    /// A segment without a cue. Apple's players need the map, and the empty line after it.
    pub const EMPTY: &str = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n";

    /// Each word begins with a space if its script has spaces.
    pub fn add(&mut self, words: Vec<String>) {
        let one_line = |word: String| word.replace(char::is_control, " ");
        self.waiting.extend(words.into_iter().map(one_line).filter(|word| !word.trim().is_empty()));
        self.waiting.drain(..self.waiting.len().saturating_sub(WAITING_MAX));
    }

    /// The `WebVTT` file of the next segment.
    pub fn next_segment(&mut self, time_ms: Range<u64>) -> String {
        let length_ms = time_ms.end.saturating_sub(time_ms.start);
        self.idle_ms = if self.waiting.is_empty() { self.idle_ms.saturating_add(length_ms) } else { 0 };
        self.rest_ms = self.rest_ms.saturating_sub(length_ms);
        if self.idle_ms > IDLE_MS_MAX {
            self.upper.clear();
            self.lower.clear();
        }
        self.take_words();
        let text = format!("{}\n{}", self.upper, self.lower);
        match text.trim() {
            "" => Self::EMPTY.to_owned(),
            text => format!(
                "{}{} {ARROW} {}\n{}\n",
                Self::EMPTY,
                CueTime(time_ms.start),
                CueTime(time_ms.end),
                partial_escape(text)
            ),
        }
    }

    /// Rolls by at most one line, so that viewers see every word.
    fn take_words(&mut self) {
        while let Some(word) = self.waiting.front() {
            if !self.lower.is_empty() && width(&self.lower) + width(word) > LINE_WIDTH_MAX {
                if self.rest_ms > 0 {
                    return;
                }
                self.upper = std::mem::take(&mut self.lower);
                self.rest_ms = ROLL_MS_MIN;
            }
            self.lower += if self.lower.is_empty() { word.trim_start() } else { word };
            self.waiting.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn saying(text: &str) -> RollingCaptions {
        let mut captions = RollingCaptions::default();
        captions.add(text.split(' ').map(|word| format!(" {word}")).collect());
        captions
    }

    fn lines(captions: &mut RollingCaptions) -> Vec<String> {
        captions.next_segment(0..1000).lines().skip(4).map(str::to_owned).collect()
    }

    #[test]
    fn many_words_at_once_roll_line_by_line() {
        let first = "Most rivers begin as rain or melting snow.";
        let second = "The water gathers in small streams, and";
        let mut captions = saying(&format!("{first} {second} these join."));
        assert_eq!(lines(&mut captions), [first, second]);
        assert_eq!(lines(&mut captions), [second, "these join."]);
    }

    #[test]
    fn lines_go_after_a_silence() {
        let mut captions = saying("Hello.");
        let shown = (0..20).take_while(|_| lines(&mut captions) == ["Hello."]).count();
        assert_eq!((shown, captions.next_segment(0..1).as_str()), (7, RollingCaptions::EMPTY));
    }

    #[test]
    fn short_segments_show_the_lines_as_long() {
        let mut captions = saying(&["a", "b", "c", "d"].map(|letter| letter.repeat(40)).join(" "));
        let files: Vec<_> = (0..30).map(|_| captions.next_segment(0..500)).collect();
        assert!(files[0] == files[1] && files[1] != files[2], "{files:?}");
        assert_eq!(files.iter().filter(|file| *file != RollingCaptions::EMPTY).count(), 18);
    }

    #[test]
    fn words_stay_text() {
        let file = saying("<b> a\n\nb -->").next_segment(2133..3200);
        assert_eq!(
            file.strip_prefix(RollingCaptions::EMPTY),
            Some("00:00:02.133 --> 00:00:03.200\n&lt;b&gt; a  b --&gt;\n")
        );
    }
}
