//! Removes the repeats from captions that scroll.
//!
//! In automatic and live captions, each cue begins with the last lines of the previous one. Transcripts would have
//! every line two or three times.

use super::{Cue, markup::plain};

/// Shorter cues only hold the previous line while it moves up.
pub(super) const SCROLLING_MS_MAX: u64 = 50;
/// Captions scroll in a window of at most this many lines.
const WINDOW_LINES_MAX: usize = 4;
/// People repeat a line, too. Captions only count as scrolling from this number of repeats.
const REPEATS_MIN: usize = 2;

/// Keeps the first appearance of each line, if at least half of the cues scroll. The cues must be sorted.
pub(super) fn without_repeats(cues: Vec<Cue>) -> Vec<Cue> {
    let mut repeats = vec![0];
    repeats.extend(cues.iter().zip(cues.iter().skip(1)).map(|(before, cue)| repeated_lines(before, cue)));
    let scrolling = repeats.iter().filter(|lines| **lines > 0).count();
    if scrolling < REPEATS_MIN || scrolling * 2 < cues.len() {
        return cues;
    }
    let mut kept: Vec<Cue> = Vec::with_capacity(cues.len());
    for (mut cue, repeated) in cues.into_iter().zip(repeats) {
        cue.payload = cue.payload.lines().skip(repeated).collect::<Vec<_>>().join("\n");
        match kept.last_mut() {
            Some(last) if cue.payload.is_empty() => last.end_ms = last.end_ms.max(cue.end_ms),
            _ => kept.push(cue),
        }
    }
    kept
}

/// The number of lines at the beginning of a cue with which the cue before it ends.
fn repeated_lines(before: &Cue, cue: &Cue) -> usize {
    if cue.start_ms > before.end_ms + SCROLLING_MS_MAX {
        return 0;
    }
    let lines = |cue: &Cue| -> Vec<String> {
        cue.payload.lines().map(|line| plain(line, &mut String::new()).trim().to_owned()).collect()
    };
    let (old, new) = (lines(before), lines(cue));
    // A refrain repeats the whole cue, for long enough to read it.
    let is_short = cue.end_ms - cue.start_ms <= SCROLLING_MS_MAX;
    if old == new && !is_short {
        return 0;
    }
    let most = new.len().saturating_sub(usize::from(!is_short)).min(WINDOW_LINES_MAX);
    (1..=most).rev().find(|count| old.ends_with(&new[..*count])).unwrap_or(0)
}
