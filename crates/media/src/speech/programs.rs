//! Checks the program of an engine, and lets it convert a model.

use std::{
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    time::Duration,
};

use rustix::process::Signal;
use tokio_util::sync::CancellationToken;

use super::{EXIT_DAMAGED_MODEL, EXIT_UNSUPPORTED_PROCESSOR};
use crate::{
    Pipeline,
    ffmpeg::{
        command::Arguments,
        runner::{self, Invocation, RunError},
    },
};

const CHECK_TIME_MAX: Duration = Duration::from_secs(60);
/// A conversion takes seconds, but the folder may be on a slow disk.
const CONVERSION_TIME_MAX: Duration = Duration::from_mins(30);

/// The ways in which a check or a conversion can fail.
#[derive(Debug)]
pub enum ProgramFault {
    DamagedModel(String),
    UnsupportedProcessor,
    Other(String),
}

impl Pipeline {
    /// Succeeds if this processor can run the program.
    pub async fn check_engine(&self, program: &Path) -> Result<(), ProgramFault> {
        let mut arguments = Arguments::default();
        arguments.word("check");
        run(self.sandboxed_run(program, None, arguments, None, CHECK_TIME_MAX)).await
    }

    /// Converts the `files` in a folder from Hugging Face. The program may write to the whole directory of `output`.
    pub async fn convert_speech_model(
        &self,
        program: &Path,
        folder: &Path,
        files: &[PathBuf],
        output: &Path,
    ) -> Result<(), ProgramFault> {
        let mut arguments = Arguments::default();
        arguments.word("convert").word(folder).word(output);
        // The files are often links to another folder, so a right to their own folder would not suffice.
        run(self.sandboxed_run_reading(files, program, None, arguments, output.parent(), CONVERSION_TIME_MAX)).await
    }

    /// Returns true if a run of this size fits into the memory that jobs may use.
    pub fn has_memory_for(&self, mib: u32) -> bool {
        self.encoding_memory.has_room_for(mib)
    }
}

async fn run(invocation: Invocation) -> Result<(), ProgramFault> {
    let invocation = Invocation { stall_time_max: invocation.wall_time_max, ..invocation };
    let (status, stderr) = match runner::run(&invocation, &CancellationToken::new(), &mut |_: &[u8]| Ok(true)).await {
        Ok(_) => return Ok(()),
        Err(RunError::Failed { status, stderr }) => (status, stderr),
        Err(error) => return Err(ProgramFault::Other(error.to_string())),
    };
    let message = stderr.lines().last().map_or_else(|| status.to_string(), str::to_owned);
    Err(match status.code() {
        Some(EXIT_DAMAGED_MODEL) => ProgramFault::DamagedModel(message),
        Some(EXIT_UNSUPPORTED_PROCESSOR) => ProgramFault::UnsupportedProcessor,
        // A build for another processor can fail before it reaches its own check.
        None if status.signal() == Some(Signal::ILL.as_raw()) => ProgramFault::UnsupportedProcessor,
        _ => ProgramFault::Other(message),
    })
}
