//! The failures of the programs, and their exit codes.

use std::{io, path::PathBuf};

pub type Result<T> = std::result::Result<T, Error>;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("The speech model is damaged or is of another kind: {0}.")]
    BadModel(String),
    #[error("This processor cannot run speech recognition, because it lacks these instructions: {0}.")]
    Processor(String),
    #[error("The audio must be 16-bit mono samples at 16 kHz, and at most {} s long.", crate::audio::MAX_SECONDS)]
    BadAudio,
    #[error("The audio must be at least one second long, unless it is the end of the recording.")]
    ShortAudio,
    #[error("Whisper does not know the language {0:?}.")]
    UnknownLanguage(String),
    #[error("Cannot read {}: {source}.", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("Cannot write {}: {source}.", path.display())]
    Write { path: PathBuf, source: io::Error },
    #[error("Speech recognition failed: {0}")]
    Recognition(#[source] Box<dyn std::error::Error + Send + Sync>),
}

impl Error {
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::BadModel(_) => 3,
            Self::Processor(_) => 4,
            _ => 1,
        }
    }

    pub fn recognition(source: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Recognition(Box::new(source))
    }

    pub fn reading(path: impl Into<PathBuf>) -> impl Fn(io::Error) -> Self {
        let path = path.into();
        move |source| Self::Read { path: path.clone(), source }
    }

    pub fn writing(path: impl Into<PathBuf>) -> impl Fn(io::Error) -> Self {
        let path = path.into();
        move |source| Self::Write { path: path.clone(), source }
    }
}
