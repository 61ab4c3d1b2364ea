//! The command line, the answer and the exit code of an engine.

use std::{
    io::{self, Write as _},
    path::{Path, PathBuf},
    process::ExitCode,
};

use serde_json::Value;

use crate::{
    Error, Result,
    audio::{self, Audio},
};

#[derive(clap::Args)]
pub struct Input {
    /// A file of raw samples (s16le, mono, 16 kHz), at most 130 s long.
    audio: PathBuf,
    /// The number of threads, from 1 to 255. More threads than idle cores make it much slower.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    pub threads: u8,
}

impl Input {
    pub fn read(&self) -> Result<Audio> {
        audio::read(&self.audio).map(Audio::new)
    }
}

pub fn print(answer: &Value) -> Result<()> {
    writeln!(io::stdout(), "{answer}").map_err(Error::writing(Path::new("the answer")))
}

#[expect(clippy::print_stderr, reason = "the worker reads the reason from standard error")]
pub fn exit(result: Result<()>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(error.exit_code())
        }
    }
}
