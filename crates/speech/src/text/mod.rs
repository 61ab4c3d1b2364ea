//! Turns the tokens of one window into words, and leaves out everything that nobody has said.

mod fragments;
mod remarks;
mod repetition;
#[cfg(test)]
pub(crate) mod tests;

use triton_speech_core::{
    audio::SECOND,
    words::{self, Word},
};

use crate::recognition::Language;

/// Below this probability of "no speech", the model is sure that somebody speaks.
const SURELY_SPEECH: f32 = 0.1;
/// Invented phrases, such as thanks and subtitle credits, have fewer tokens.
const LONG_TEXT_TOKENS: usize = 30;
/// Whisper's own limit. Speech in a noisy room can come close to it.
const NO_SPEECH_MAX: f32 = 0.6;
/// For music and noise, no language reaches this probability.
const CLEAR_LANGUAGE: f32 = 0.9;
/// The most common invented phrases have fewer tokens.
const SENTENCE_TOKENS: usize = 8;
/// In so little audio, the model is less sure of everything.
const BRIEF: usize = 3 * SECOND;

/// The model's answer for one window.
#[derive(Debug, Clone)]
pub(crate) struct Hearing {
    pub(crate) tokens: Vec<Token>,
    /// The length of the window.
    pub(crate) frames: usize,
    /// True if decoding stopped at the limit of tokens.
    pub(crate) is_cut_off: bool,
    /// The probability that nobody speaks.
    pub(crate) no_speech: f32,
    /// The probability of the language that was asked for.
    pub(crate) language_probability: f32,
    pub(crate) likeliest: (Language, f32),
    /// A model that knows only English is always sure of the language.
    pub(crate) is_multilingual: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Token {
    /// A token can begin or end in the middle of a character.
    pub(crate) bytes: Vec<u8>,
    /// The frame at which the token ends. The alignment does not tell where it starts.
    pub(crate) end: usize,
    pub(crate) log_probability: f32,
}

impl Hearing {
    /// The spoken words, in order and without overlap. Their frames count from the start of the window.
    pub(crate) fn words(&self) -> Vec<Word> {
        if self.is_believable(&repetition::remove(&self.tokens)) { self.unproven_words() } else { Vec::new() }
    }

    /// Like [`Self::words`], but the model may have invented them.
    pub(crate) fn unproven_words(&self) -> Vec<Word> {
        let tokens = repetition::remove(&self.tokens);
        let mut words = words::assemble(remarks::remove(fragments::of(&tokens)));
        if self.is_cut_off && tokens.last() == self.tokens.last() {
            words.pop();
        }
        words
    }

    pub(crate) fn is_surely_speech(&self) -> bool {
        self.no_speech < SURELY_SPEECH
    }

    pub(crate) fn may_be_speech(&self) -> bool {
        self.no_speech < 0.5
    }

    /// Returns true if somebody speaks, even if the model has found no word. The language stays clear in noise.
    pub(crate) fn has_voice(&self) -> bool {
        self.is_multilingual && self.no_speech < NO_SPEECH_MAX && self.likeliest.1 >= CLEAR_LANGUAGE
    }

    /// For music and noise, Whisper writes phrases from the ends of subtitle files, often with high confidence.
    /// But it cannot tell the language of such audio, so a short text needs a clear language.
    fn is_believable(&self, tokens: &[Token]) -> bool {
        // This means a mean logarithm above -1, which is Whisper's own limit.
        let is_confident = tokens.iter().map(|token| token.log_probability + 1.0).sum::<f32>() > 0.0;
        let speech_in_language = (1.0 - self.no_speech) * self.language_probability;
        // A loop is the surest sign of invention.
        if tokens.len() * 2 < self.tokens.len() {
            return speech_in_language >= 0.8;
        }
        // Speakers quote other languages, and the model confuses related ones.
        let has_some_language = self.likeliest.1 >= 0.75 || self.language_probability >= 0.2;
        let has_voice_in_language = self.has_voice() && self.language_probability >= CLEAR_LANGUAGE;
        let tokens_min = if has_voice_in_language { SENTENCE_TOKENS } else { LONG_TEXT_TOKENS };
        (is_confident && tokens.len() >= tokens_min)
            || speech_in_language >= if self.frames <= BRIEF { 0.5 } else { 0.65 }
            || (self.is_surely_speech() && has_some_language)
    }
}
