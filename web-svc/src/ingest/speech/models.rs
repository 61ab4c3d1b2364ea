//! The models that `--speech-model` can name.

use std::{
    path::{Path, PathBuf},
    str::FromStr,
};

use thiserror::Error;

use super::published::{BASE, PARAKEET, Published, SMALL, TINY};

/// `auto` takes `small` with this many processors. It costs 3.5 times as much as `base`, so an hour of speech then
/// takes about as long as with `base` on two processors.
const SMALL_PROCESSORS_MIN: usize = 8;
/// The memory that `small` also needs. A machine with 8 GiB reports a little less than that.
const SMALL_MEMORY_BYTES_MIN: u64 = 7 * 1024 * 1024 * 1024;

/// The value of `--speech-model`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ModelChoice(Choice);

#[derive(Debug, Clone, PartialEq, Eq)]
enum Choice {
    Off,
    Auto,
    This(Model),
}

/// The value is neither a known name nor a folder.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("`{0}` is neither auto, tiny, base, small, parakeet or off, nor a folder such as ./{0}")]
pub struct ModelChoiceError(String);

/// The source of a model.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Model {
    Published(&'static Published),
    Folder(PathBuf),
}

/// The kind of a model. Each has its own program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Family {
    Whisper,
    Parakeet,
}

impl FromStr for ModelChoice {
    type Err = ModelChoiceError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(Self(match text {
            "off" => Choice::Off,
            // `VARIABLE=` in an environment file results in an empty text.
            "auto" | "" => Choice::Auto,
            "tiny" => Choice::This(Model::Published(&TINY)),
            "base" => Choice::This(Model::Published(&BASE)),
            "small" => Choice::This(Model::Published(&SMALL)),
            // A folder with this name has been a model before the name was known.
            "parakeet" if !Path::new(text).join("config.json").exists() => Choice::This(Model::Published(&PARAKEET)),
            // A path may appear later, as on a disk that is not mounted yet. A single unknown word is a typing error.
            _ if text.contains('/') || Path::new(text).is_dir() => Choice::This(Model::Folder(text.into())),
            _ => return Err(ModelChoiceError(text.to_owned())),
        }))
    }
}

impl ModelChoice {
    /// The model for a machine of this size, or `None` if speech recognition is off.
    pub fn model(&self, processors: usize, memory_bytes: u64) -> Option<Model> {
        let affords_small = processors >= SMALL_PROCESSORS_MIN && memory_bytes >= SMALL_MEMORY_BYTES_MIN;
        match &self.0 {
            Choice::Off => None,
            Choice::Auto => Some(Model::Published(if affords_small { &SMALL } else { &BASE })),
            Choice::This(model) => Some(model.clone()),
        }
    }
}

impl Model {
    /// The name for administrators.
    pub fn name(&self) -> String {
        match self {
            Self::Published(model) => model.name.to_owned(),
            Self::Folder(folder) => folder.display().to_string(),
        }
    }

    /// The models that this one stands for. Parakeet needs Whisper, which comes first.
    pub(super) async fn parts(&self) -> Vec<(Family, Self)> {
        let whisper = match self {
            Self::Published(model) if **model == PARAKEET => Self::Published(&BASE),
            Self::Folder(folder) if has_parakeet(folder).await => Self::Folder(folder.join("whisper")),
            _ => return vec![(Family::Whisper, self.clone())],
        };
        vec![(Family::Whisper, whisper), (Family::Parakeet, self.clone())]
    }
}

impl Family {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Whisper => "Whisper",
            Self::Parakeet => "Parakeet",
        }
    }

    pub(super) fn program(self) -> &'static str {
        match self {
            Self::Whisper => "triton-speech",
            Self::Parakeet => "triton-parakeet",
        }
    }

    /// The files of every model of this kind.
    pub(super) fn file_names(self) -> [&'static str; 4] {
        let example = match self {
            Self::Whisper => &TINY,
            Self::Parakeet => &PARAKEET,
        };
        example.files.each_ref().map(|file| file.name)
    }
}

/// An unreadable folder counts as one of Whisper, whose check then reports the cause.
async fn has_parakeet(folder: &Path) -> bool {
    let config = tokio::fs::read(folder.join("config.json")).await.unwrap_or_default();
    let config: serde_json::Value = serde_json::from_slice(&config).unwrap_or_default();
    config["model_type"].as_str().is_some_and(|kind| kind.starts_with("parakeet"))
}
