//! Transcribes one piece: first in full windows, then again wherever there is sound without words.

use std::ops::Range;

use serde::Serialize;

use super::{Language, Listener, MIN_SOUND};
use crate::{
    audio::{Audio, SECOND},
    error::Result,
    text::Word,
};

/// Less sound than this between two words is a breath, or an error in their times.
const MIN_MISSED_SOUND: usize = SECOND;
/// The number of times that missed sound is decoded again.
const RETRIES: u8 = 2;
/// A window with more utterances than this has single words, which the model cannot understand alone.
const UTTERANCES_MAX: usize = 12;

#[derive(Debug, Serialize)]
pub(crate) struct TimedWord {
    pub(super) text: String,
    pub(super) start_ms: usize,
    pub(super) end_ms: usize,
}

pub(crate) fn transcribe(model: &mut impl Listener, audio: &Audio, language: Language) -> Result<Vec<TimedWord>> {
    let mut piece = Piece { model, audio, language };
    let mut words = Vec::new();
    for window in audio.windows(0..audio.len()) {
        words.extend(piece.decode(window, RETRIES)?);
    }
    let timed = |Word { text, frames }| {
        let time = audio.original_ms(frames);
        TimedWord { text, start_ms: time.start, end_ms: time.end }
    };
    Ok(words.into_iter().map(timed).collect())
}

struct Piece<'a, L> {
    model: &'a mut L,
    audio: &'a Audio,
    language: Language,
}

impl<L: Listener> Piece<'_, L> {
    fn decode(&mut self, range: Range<usize>, retries: u8) -> Result<Vec<Word>> {
        if self.audio.sound_in(range.clone()) < MIN_SOUND {
            return Ok(Vec::new());
        }
        let mut hearing = self.model.listen(self.audio.samples(range.clone()), self.language)?;
        // The alignment lets a token reach far into the pause after it.
        for token in &mut hearing.tokens {
            token.end = self.audio.trimmed_len(range.start..range.start + token.end);
        }
        let heard = place(hearing.words(), &range);
        let would_repeat = heard.is_empty() && self.audio.parts(range.clone()).len() == 1;
        if retries == 0 || would_repeat {
            return Ok(heard);
        }
        // The model writes a repeated sentence once, and spreads its words over all copies. So it has to hear each alone.
        let explained: usize = heard.iter().map(|word| self.audio.sound_in(word.frames.clone())).sum();
        let is_sparse = !heard.is_empty() && explained * 3 < self.audio.sound_in(range.clone()) * 2;
        let heard_count = heard.len();
        let filled = self.fill_gaps(heard, &range, retries)?;
        let may_repeat = is_sparse || (filled.len() > heard_count && repeats_two_words(&filled));
        let (utterances, mut apart) = (self.audio.utterances(range.clone()), Vec::new());
        if retries == RETRIES && may_repeat && (2..=UTTERANCES_MAX).contains(&utterances.len()) {
            for utterance in utterances {
                apart.extend(self.decode(utterance, 0)?);
            }
        }
        // Filled gaps repeat some words, so a few more of them prove nothing.
        Ok(if apart.len() * 5 > filled.len() * 4 { apart } else { filled })
    }

    fn fill_gaps(&mut self, heard: Vec<Word>, range: &Range<usize>, retries: u8) -> Result<Vec<Word>> {
        let mut words: Vec<Word> = Vec::new();
        for next in heard.into_iter().map(Some).chain([None]) {
            let start = words.last().map_or(range.start, |word| word.frames.end);
            let end = next.as_ref().map_or(range.end, |word| word.frames.start);
            if start < end && self.audio.sound_in(start..end) >= MIN_MISSED_SOUND {
                let mut found = Vec::new();
                for part in self.audio.parts(start..end) {
                    found.extend(self.decode(part, retries - 1)?);
                }
                drop_neighbours(&mut found, words.last(), next.as_ref());
                words.extend(found);
            }
            words.extend(next);
        }
        Ok(words)
    }
}

/// Moves words from the time of their window to that of the audio. Each gets at least one frame, if there is room.
fn place(mut words: Vec<Word>, window: &Range<usize>) -> Vec<Word> {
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

fn repeats_two_words(words: &[Word]) -> bool {
    let words: Vec<String> = words.iter().map(letters).collect();
    words.windows(2).enumerate().any(|(at, pair)| words.windows(2).skip(at + 2).take(6).any(|later| later == pair))
}

fn letters(word: &Word) -> String {
    word.text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}
