//! Transcribes one piece: first in full windows, then again wherever there is sound without words.

use std::ops::Range;

use triton_speech_core::{
    Result,
    audio::{Audio, SECOND},
    timing::{TimedWord, fill_gaps, in_original_time, letters, place},
    words::Word,
};

use super::{Language, Listener, MIN_SOUND};
use crate::text::Hearing;

/// Less sound than this between two words is a breath, or an error in their times.
const MIN_MISSED_SOUND: usize = SECOND;
/// The number of times that missed sound is decoded again.
const RETRIES: u8 = 2;
/// A window with more utterances than this has single words, which the model cannot understand alone.
const UTTERANCES_MAX: usize = 12;
/// The halves of a shorter text are too short to confirm it.
const CONFIRMABLE_WORDS_MIN: usize = 6;

pub(crate) fn transcribe(model: &mut impl Listener, audio: &Audio, language: Language) -> Result<Vec<TimedWord>> {
    let mut piece = Piece { model, audio, language };
    let mut words = Vec::new();
    for window in audio.windows(0..audio.len()) {
        words.extend(piece.decode(window, RETRIES)?);
    }
    Ok(in_original_time(audio, words))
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
        if retries > 0 && would_repeat {
            return self.retry_in_halves(range, &hearing);
        }
        if retries == 0 || would_repeat {
            return Ok(heard);
        }
        // The model writes a repeated sentence once, and spreads its words over all copies. So it has to hear each alone.
        let explained: usize = heard.iter().map(|word| self.audio.sound_in(word.frames.clone())).sum();
        let is_sparse = !heard.is_empty() && explained * 3 < self.audio.sound_in(range.clone()) * 2;
        let heard_count = heard.len();
        let filled = fill_gaps(self.audio, heard, &range, MIN_MISSED_SOUND, |part| self.decode(part, retries - 1))?;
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

    /// The same audio would give the same answer, but its halves can confirm a doubtful text, or reveal one.
    fn retry_in_halves(&mut self, range: Range<usize>, hearing: &Hearing) -> Result<Vec<Word>> {
        let doubtful = place(hearing.unproven_words(), &range);
        if doubtful.len() >= CONFIRMABLE_WORDS_MIN && self.is_confirmed(&doubtful, &range)? {
            return Ok(doubtful);
        }
        let mut words = Vec::new();
        if hearing.has_voice() {
            for half in self.audio.halves(range).into_iter().flatten() {
                words.extend(self.decode(half, 0)?);
            }
        }
        Ok(words)
    }

    /// Each half of real speech has its half of the words. For music, the model invents the whole phrase again, or another one.
    fn is_confirmed(&mut self, words: &[Word], range: &Range<usize>) -> Result<bool> {
        let (first, second) = words.split_at(words.len() / 2);
        let cut = second[0].frames.start;
        let mut both_agree = true;
        for (expected, half) in [(first, range.start..cut), (second, cut..range.end)] {
            let hearing = self.model.listen(self.audio.samples(half), self.language)?;
            // One half is enough if it is believable by itself.
            if mostly_agree(expected, &hearing.words()) {
                return Ok(true);
            }
            both_agree &= mostly_agree(expected, &hearing.unproven_words());
        }
        Ok(both_agree)
    }
}

fn mostly_agree(expected: &[Word], heard: &[Word]) -> bool {
    let heard: Vec<String> = heard.iter().map(letters).collect();
    let shared = expected.iter().filter(|word| heard.contains(&letters(word))).count();
    // An invented phrase that comes again in full also has most words of its longer half.
    let is_half = 2 * heard.len() <= 3 * expected.len();
    is_half && 2 * shared > expected.len().max(heard.len())
}

fn repeats_two_words(words: &[Word]) -> bool {
    let words: Vec<String> = words.iter().map(letters).collect();
    words.windows(2).enumerate().any(|(at, pair)| words.windows(2).skip(at + 2).take(6).any(|later| later == pair))
}
