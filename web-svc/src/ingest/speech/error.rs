//! The reasons why a process cannot transcribe, in words for administrators.

use std::{
    io,
    path::{Path, PathBuf},
};

use thiserror::Error;
use triton_api::rest::transcription::SpeechState;

use super::models::Family;

/// Each text says what happened and what to do. The Machines page shows it.
#[derive(Debug, Error)]
pub(super) enum SpeechError {
    #[error(
        "The program {} is missing. Install it there, as docs/run/install.md explains. `make run` builds \
         it by itself, which takes a few minutes. No restart is needed.",
        .0.display()
    )]
    ProgramMissing(PathBuf),
    #[error(
        "The processor lacks instructions that triton-speech needs, such as AVX2. In a virtual machine, choose the \
         processor type of the host. Otherwise, add a worker on a newer machine, or set `--speech-model off`."
    )]
    UnsupportedProcessor,
    #[error("The program {} does not run: {}. Install it again.", path.display(), clause(cause))]
    ProgramFails { path: PathBuf, cause: String },
    #[error("HF_ENDPOINT is not an address such as https://mirror.example.com. Correct it, and restart the service.")]
    InvalidMirror,
    #[error(
        "The speech model cannot be downloaded from {host}: {}. Check the connection and the proxy. Without internet, \
         name a folder with `--speech-model DIR`.",
        clause(cause)
    )]
    Download { host: String, cause: String },
    #[error(
        "The file {file} from {host} differs from the published one, so it is not used. If this lasts, check the \
         proxy or the mirror."
    )]
    WrongContent { host: String, file: &'static str },
    #[error("The speech model needs {missing_mib} MiB more space in {}. Free some space on this disk.", dir.display())]
    NoSpace { dir: PathBuf, missing_mib: u64 },
    #[error(
        "Jobs on this machine cannot get the {0} MiB that Parakeet needs. Add memory, or set `--speech-model auto`."
    )]
    NoMemory(u32),
    #[error("The speech model cannot be stored or read at {}: {source}. Check the disk and its permissions.", path.display())]
    Disk { path: PathBuf, source: io::Error },
    #[error(
        "The file {} cannot be read: {source}. The folder of `--speech-model` needs these files of a {} model there: {}.",
        path.display(),
        family.name(),
        family.file_names().join(", ")
    )]
    FolderIncomplete { family: Family, path: PathBuf, source: io::Error },
    #[error(
        "The speech model in {} is damaged or no {} model: {}. Copy its files again.",
        folder.display(),
        family.name(),
        clause(cause)
    )]
    FolderDamaged { family: Family, folder: PathBuf, cause: String },
    #[error("The speech model in {} cannot be converted: {}. Check the memory and the disk.", folder.display(), clause(cause))]
    Conversion { folder: PathBuf, cause: String },
    #[error(
        "The stored speech model {} is damaged or gone, so it is fetched again. If this repeats, check the disk.",
        .0.display()
    )]
    ModelDamaged(PathBuf),
    #[error(
        "A job has failed on this machine: {}. If this lasts, check the disk, delete the folder `models` in the data \
         directory, and install the programs again.",
        clause(.0)
    )]
    Refused(String),
}

impl SpeechError {
    pub(super) fn disk(path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Disk { path: path.to_owned(), source }
    }

    pub(super) fn state(&self) -> SpeechState {
        match self {
            Self::ProgramMissing(_) => SpeechState::ProgramMissing,
            Self::UnsupportedProcessor => SpeechState::UnsupportedProcessor,
            _ => SpeechState::Failed,
        }
    }
}

/// Prepares a message of another program for the middle of a text. The limit keeps the status in etcd small.
fn clause(message: &str) -> String {
    const CHARS_MAX: usize = 300;
    message.trim().trim_end_matches('.').chars().take(CHARS_MAX).collect()
}
