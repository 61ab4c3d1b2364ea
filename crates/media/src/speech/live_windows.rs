//! Decides which audio of a broadcast the engine hears next, and which of its words are final. Pure.
//!
//! The windows overlap. A word at the end of one may be incomplete, so it waits for the next.

use std::ops::Range;

use triton_captions::Word;

/// The audio before the first new word. Every window pays for it with processor time.
const CONTEXT_MS: u64 = 600;
/// A word is final if this much audio follows it.
const SETTLED_MS: u64 = 400;
/// A word that is not final has its middle at most this long before that audio.
const WORD_MS_MAX: u64 = 700;
/// If this much more audio waits than one step has, it is skipped. Later captions would help nobody.
const BACKLOG_MS_MAX: u64 = 6000;
/// The times of a word differ by less than this between two windows.
const JITTER_MS: u64 = 700;

/// The progress of the captions of one broadcast.
#[derive(Debug)]
pub struct LiveWindows {
    /// The words before this time are final.
    done_ms: u64,
    /// The end of the last window.
    heard_ms: u64,
    /// The letters and the end of the last final word.
    last: Option<(String, u64)>,
}

#[derive(Debug, PartialEq, Eq)]
pub struct LiveWindow {
    pub range_ms: Range<u64>,
    /// True if some audio before it gets no captions.
    pub has_skipped: bool,
}

impl LiveWindows {
    pub fn starting_at(start_ms: u64) -> Self {
        Self { done_ms: start_ms, heard_ms: start_ms, last: None }
    }

    /// The next window, once the broadcast has grown by `step_ms`. A slow engine gets longer windows, which cost less.
    pub fn next(&mut self, edge_ms: u64, step_ms: u64) -> Option<LiveWindow> {
        let new_ms = edge_ms.checked_sub(self.heard_ms).filter(|new_ms| *new_ms >= step_ms)?;
        let has_skipped = new_ms > step_ms + BACKLOG_MS_MAX;
        if has_skipped {
            self.done_ms = edge_ms - step_ms;
        }
        self.heard_ms = edge_ms;
        Some(LiveWindow { range_ms: self.done_ms.saturating_sub(CONTEXT_MS)..edge_ms, has_skipped })
    }

    /// Takes the words of a window, in its own time. Returns those that are new and final.
    pub fn settle(&mut self, window: &LiveWindow, mut words: Vec<Word>) -> Vec<String> {
        let Range { start: start_ms, end: edge_ms } = window.range_ms;
        let settled_ms = edge_ms.saturating_sub(SETTLED_MS);
        for word in &mut words {
            word.start_ms += start_ms;
            word.end_ms += start_ms;
        }
        let mut texts = Vec::new();
        for word in words.split_off(self.known_count(&words)) {
            if word.end_ms > settled_ms {
                break;
            }
            self.last = Some((letters(&word.text), word.end_ms));
            texts.push(word.text);
        }
        // The engine may leave out a word that the window cuts, so the next window covers the time after the last one.
        let last_ms = self.last.as_ref().map_or(0, |(_, end_ms)| *end_ms);
        self.done_ms = self.done_ms.max(last_ms).max(settled_ms.saturating_sub(WORD_MS_MAX));
        texts
    }

    /// The number of words that earlier windows have dealt with. Times vary, so the last final word is the better mark.
    fn known_count(&self, words: &[Word]) -> usize {
        let last_again = self.last.as_ref().and_then(|(text, end_ms)| {
            let equal = words.iter().enumerate().filter(|(_, word)| letters(&word.text) == *text);
            equal.map(|(index, word)| (word.end_ms.abs_diff(*end_ms), index)).min()
        });
        match last_again {
            Some((distance_ms, index)) if distance_ms < JITTER_MS => index + 1,
            _ => words.iter().take_while(|word| word.middle_ms() < self.done_ms).count(),
        }
    }
}

fn letters(text: &str) -> String {
    text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Somebody says a number every 400 ms. A word that a window cuts is heard wrongly.
    fn heard(window: &LiveWindow, shift_ms: u64) -> Vec<Word> {
        let Range { start, end } = window.range_ms;
        let word = |number: u64| {
            let time = number * 400 + shift_ms..number * 400 + 380 + shift_ms;
            let text = if time.start < start || time.end > end { " ?".to_owned() } else { format!(" {number}") };
            Word { text, start_ms: time.start.max(start) - start, end_ms: time.end.min(end).max(start) - start }
        };
        (start / 400..end.div_ceil(400)).map(word).collect()
    }

    #[test]
    fn every_word_comes_once_although_its_times_vary() {
        let mut windows = LiveWindows::starting_at(0);
        let mut texts = Vec::new();
        for (edge_ms, shift_ms) in (1067..30_000).step_by(1067).zip([0, 80, 160, 0, 160].into_iter().cycle()) {
            if let Some(window) = windows.next(edge_ms, 2000) {
                assert!(!window.has_skipped && window.range_ms.end - window.range_ms.start < 4500, "{window:?}");
                texts.extend(windows.settle(&window, heard(&window, shift_ms)));
            }
        }
        assert!(texts.len() > 70, "{texts:?}");
        assert_eq!(texts, (0..texts.len()).map(|number| format!(" {number}")).collect::<Vec<_>>());
    }

    #[test]
    fn word_that_a_window_has_left_out_comes_with_the_next() {
        let mut windows = LiveWindows::starting_at(0);
        let first = windows.next(3000, 2000).unwrap();
        assert!(windows.settle(&first, Vec::new()).is_empty());
        let second = windows.next(5000, 2000).unwrap();
        let offset_ms = second.range_ms.start;
        let word = Word { text: " photosynthesis".into(), start_ms: 2100 - offset_ms, end_ms: 3050 - offset_ms };
        assert_eq!(windows.settle(&second, vec![word]), [" photosynthesis"]);
    }

    #[test]
    fn words_continue_after_the_last_final_one_although_all_times_have_moved() {
        for shift_ms in [200, 800] {
            let mut windows = LiveWindows::starting_at(0);
            let first = windows.next(3000, 2000).unwrap();
            assert_eq!(windows.settle(&first, heard(&first, 400)).last().unwrap(), " 4");
            let second = windows.next(5000, 2000).unwrap();
            assert_eq!(windows.settle(&second, heard(&second, shift_ms))[0], " 5");
        }
    }

    #[test]
    fn slow_engine_gets_longer_windows_and_then_skips_ahead() {
        let mut windows = LiveWindows::starting_at(10_000);
        assert_eq!(windows.next(11_000, 2000), None);
        let window = windows.next(17_000, 2000).unwrap();
        assert_eq!(window, LiveWindow { range_ms: 9400..17_000, has_skipped: false });
        windows.settle(&window, Vec::new());
        assert_eq!(windows.next(40_000, 2000), Some(LiveWindow { range_ms: 37_400..40_000, has_skipped: true }));
    }
}
