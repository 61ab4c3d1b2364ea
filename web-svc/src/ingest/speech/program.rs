//! Finds and checks the program `triton-speech`, and lets it convert models.

use std::{
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, SystemTime},
};

use rustix::process::Signal;
use tokio::process::Command;

use super::error::SpeechError;

const NAME: &str = "triton-speech";
const EXIT_DAMAGED_MODEL: i32 = 3;
const EXIT_UNSUPPORTED_PROCESSOR: i32 = 4;
const CHECK_TIMEOUT: Duration = Duration::from_secs(60);
/// A conversion takes seconds, but the folder may be on a slow disk.
const CONVERT_TIMEOUT: Duration = Duration::from_mins(30);

/// The place of the program, beside this one. The file may appear or change at any time.
pub(super) struct Program {
    path: PathBuf,
    /// The modification time of the file that was checked last, and true if it supports the processor.
    checked: Option<(SystemTime, bool)>,
}

/// The ways in which a run can fail.
enum Failure {
    DamagedModel(String),
    UnsupportedProcessor,
    Other(String),
}

impl Program {
    pub(super) fn beside_this_one() -> Self {
        Self { path: std::env::current_exe().unwrap_or_default().with_file_name(NAME), checked: None }
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Succeeds if the program exists and this processor can run it. Starts it only if the file has changed.
    pub(super) async fn check(&mut self) -> Result<(), SpeechError> {
        let modified = tokio::fs::metadata(&self.path).await.and_then(|file| file.modified());
        let modified = modified.map_err(|_| SpeechError::ProgramMissing(self.path.clone()))?;
        let is_supported = match self.checked {
            Some((time, is_supported)) if time == modified => is_supported,
            _ => match run(Command::new(&self.path).arg("check"), CHECK_TIMEOUT).await {
                Ok(()) => true,
                Err(Failure::UnsupportedProcessor) => false,
                Err(Failure::DamagedModel(cause) | Failure::Other(cause)) => {
                    return Err(SpeechError::ProgramFails { path: self.path.clone(), cause });
                }
            },
        };
        self.checked = Some((modified, is_supported));
        if is_supported { Ok(()) } else { Err(SpeechError::UnsupportedProcessor) }
    }

    /// Converts the files of a Hugging Face folder into one model file.
    pub(super) async fn convert(&self, folder: &Path, output: &Path) -> Result<(), SpeechError> {
        let result = run(Command::new(&self.path).arg("convert").args([folder, output]), CONVERT_TIMEOUT).await;
        result.map_err(|failure| match failure {
            Failure::DamagedModel(cause) => SpeechError::FolderDamaged { folder: folder.to_owned(), cause },
            Failure::UnsupportedProcessor => SpeechError::UnsupportedProcessor,
            Failure::Other(cause) => SpeechError::Conversion { folder: folder.to_owned(), cause },
        })
    }
}

async fn run(command: &mut Command, timeout: Duration) -> Result<(), Failure> {
    // The environment may contain the cluster secret, which the program does not need.
    let running = command.env_clear().stdin(Stdio::null()).kill_on_drop(true).output();
    let output = match tokio::time::timeout(timeout, running).await {
        Ok(Ok(output)) => output,
        Ok(Err(error)) => return Err(Failure::Other(error.to_string())),
        Err(_) => return Err(Failure::Other(format!("it has not ended within {} seconds", timeout.as_secs()))),
    };
    let errors = String::from_utf8_lossy(&output.stderr);
    let message = errors.trim().lines().last().map_or_else(|| output.status.to_string(), str::to_owned);
    match output.status.code() {
        Some(0) => Ok(()),
        Some(EXIT_DAMAGED_MODEL) => Err(Failure::DamagedModel(message)),
        Some(EXIT_UNSUPPORTED_PROCESSOR) => Err(Failure::UnsupportedProcessor),
        // A build for another processor can fail before it reaches its own check.
        None if output.status.signal() == Some(Signal::ILL.as_raw()) => Err(Failure::UnsupportedProcessor),
        _ => Err(Failure::Other(message)),
    }
}
