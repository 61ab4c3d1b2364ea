//! Asks the model for the language and the words of audio.

mod detect;
#[cfg(test)]
mod tests;
mod transcribe;
mod whisper;

use triton_speech_core::{Error, Result, audio::MIN_SOUND};

pub(crate) use self::{
    detect::{detect, languages},
    transcribe::transcribe,
    whisper::Whisper,
};
use crate::text::Hearing;

/// One of Whisper's languages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Language(usize);

impl Language {
    pub(crate) const ENGLISH: Self = Self(0);
    const CHINESE: Self = Self(1);

    pub(crate) fn parse(code: &str) -> Result<Self> {
        let mut all = (0..=whisper_rs::get_lang_max_id()).enumerate().map(|(index, _)| Self(index));
        all.find(|language| language.code() == code).ok_or_else(|| Error::UnknownLanguage(code.into()))
    }

    pub(crate) fn code(self) -> &'static str {
        whisper_rs::get_lang_str(c_int(self.0)).expect("the id comes from whisper.cpp")
    }
}

/// The model, as far as transcription and language detection need it. Tests replace it with a script.
pub(crate) trait Listener {
    /// Decodes at most 29 s of audio.
    fn listen(&mut self, samples: Vec<f32>, language: Language) -> Result<Hearing>;
}

fn c_int(number: usize) -> i32 {
    number.try_into().expect("the number is small")
}
