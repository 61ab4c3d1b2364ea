//! Cuts audio at pauses: into pieces for jobs, and into windows for Whisper.

use std::ops::Range;

use super::{Audio, SECOND, silence::around};

/// Whisper takes 30 s at once, and works better with some silence at the end.
pub(super) const WINDOW: usize = 29 * SECOND;
/// A shorter context makes Whisper notice speech that it has missed beside music or other speech.
const PART: usize = 12 * SECOND;
/// A pause is judged by the 340 ms around its middle. Stops inside words are shorter.
const HALF_PAUSE: usize = 8;

impl Audio {
    pub fn windows(&self, range: Range<usize>) -> Vec<Range<usize>> {
        self.split(range, WINDOW)
    }

    pub fn parts(&self, range: Range<usize>) -> Vec<Range<usize>> {
        self.split(range, PART)
    }

    /// Cuts at a pause in the middle third. Returns `None` if a half could be shorter than a second.
    pub fn halves(&self, range: Range<usize>) -> Option<[Range<usize>; 2]> {
        let third = range.len() / 3;
        if third < SECOND {
            return None;
        }
        let candidates = range.start + third..range.end - third;
        let cut = quietest(candidates, |index| self.loudness_around(self.frames[index].original_index));
        Some([range.start..cut, cut..range.end])
    }

    /// Cuts at every silence that was shortened.
    pub fn utterances(&self, range: Range<usize>) -> Vec<Range<usize>> {
        let mut end = range.start;
        let runs = self.frames[range].chunk_by(|before, after| before.original_index + 1 == after.original_index);
        runs.map(|run| {
            end += run.len();
            end - run.len()..end
        })
        .collect()
    }

    /// The original frame at which the first piece ends, or `None` if it reaches the end of the recording.
    ///
    /// A piece has two windows, which halves the cost of loading the model. Near the end of the recording it has one, so
    /// that all workers finish at about the same time. If the recording goes on, the audio must be at least one second long.
    pub fn original_piece_end(&self, is_last: bool) -> Option<usize> {
        if let Some(next) = self.windows(0..self.len()).get(if is_last { 1 } else { 2 }) {
            return Some(self.frames[next.start].original_index);
        }
        // The audio may end in the middle of a word.
        let length = self.original_len();
        let earliest = length.saturating_sub(WINDOW / 3).max(SECOND);
        let latest = length.saturating_sub(HALF_PAUSE).max(earliest);
        (!is_last).then(|| quietest(earliest..latest + 1, |index| self.loudness_around(index)))
    }

    /// The number of frames that remain before an original frame.
    pub fn len_before(&self, original_index: usize) -> usize {
        self.frames.partition_point(|frame| frame.original_index < original_index)
    }

    /// Cuts in the last third of `limit`, but never so late that only a scrap remains.
    fn split(&self, mut range: Range<usize>, limit: usize) -> Vec<Range<usize>> {
        let mut parts = Vec::new();
        while range.len() > limit {
            let candidates = range.start + limit * 2 / 3..usize::min(range.start + limit, range.end - limit / 6);
            let cut = quietest(candidates, |index| self.loudness_around(self.frames[index].original_index));
            parts.push(range.start..cut);
            range.start = cut;
        }
        parts.extend((!range.is_empty()).then_some(range));
        parts
    }

    fn loudness_around(&self, original_index: usize) -> f32 {
        let levels = around(&self.original_levels_db, original_index, HALF_PAUSE);
        let (sum, count) = levels.iter().fold((0.0, 0.0), |(sum, count), level| (sum + level, count + 1.0));
        sum / count
    }
}

/// Takes the last of equally quiet candidates, so that windows are full.
fn quietest(candidates: Range<usize>, loudness: impl Fn(usize) -> f32) -> usize {
    candidates.rev().min_by(|&a, &b| loudness(a).total_cmp(&loudness(b))).expect("there is a candidate")
}
