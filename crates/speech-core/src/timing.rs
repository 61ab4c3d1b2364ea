//! Places words in their audio, and finds the sound that they leave uncovered.

use std::ops::Range;

use serde::Serialize;

use crate::{Result, audio::Audio, words::Word};

/// A word in the time of the original audio.
#[derive(Debug, Serialize)]
pub struct TimedWord {
    pub text: String,
    pub start_ms: usize,
    pub end_ms: usize,
}

pub fn in_original_time(audio: &Audio, words: Vec<Word>) -> Vec<TimedWord> {
    let timed = |Word { text, frames }| {
        let time = audio.original_ms(frames);
        TimedWord { text, start_ms: time.start, end_ms: time.end }
    };
    words.into_iter().map(timed).collect()
}

/// Adds the words that `hear` finds in each gap with at least `sound_min` frames of sound. Models skip whole sentences.
pub fn fill_gaps(
    audio: &Audio,
    heard: Vec<Word>,
    range: &Range<usize>,
    sound_min: usize,
    mut hear: impl FnMut(Range<usize>) -> Result<Vec<Word>>,
) -> Result<Vec<Word>> {
    let mut words: Vec<Word> = Vec::new();
    for next in heard.into_iter().map(Some).chain([None]) {
        let start = words.last().map_or(range.start, |word| word.frames.end);
        let end = next.as_ref().map_or(range.end, |word| word.frames.start);
        if start < end && audio.activity_in(start..end) >= sound_min {
            let mut found = Vec::new();
            for part in audio.parts(start..end) {
                found.extend(hear(part)?);
            }
            drop_neighbours(&mut found, words.last(), next.as_ref());
            words.extend(found);
        }
        words.extend(next);
    }
    Ok(words)
}

/// Moves words from the time of their window to that of the audio. Each gets at least one frame, if there is room.
pub fn place(mut words: Vec<Word>, window: &Range<usize>) -> Vec<Word> {
    let count = words.len();
    let mut earliest = window.start;
    for (index, word) in words.iter_mut().enumerate() {
        let latest_end = window.end.saturating_sub(count - 1 - index).max(window.start + 1);
        let start = (window.start + word.frames.start).max(earliest).min(latest_end - 1);
        word.frames = start..(window.start + word.frames.end).clamp(start + 1, latest_end);
        earliest = word.frames.end;
    }
    words
}

/// The times of words are inexact, so a retry may hear the words on both sides of its gap again.
fn drop_neighbours(found: &mut Vec<Word>, before: Option<&Word>, after: Option<&Word>) {
    if after.is_some() && found.last().map(letters) == after.map(letters) {
        found.pop();
    }
    if before.is_some() && found.first().map(letters) == before.map(letters) {
        found.remove(0);
    }
}

/// The word without its case and its punctuation.
pub fn letters(word: &Word) -> String {
    word.text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}
