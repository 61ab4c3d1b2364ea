//! The program that turns speech into timed words with NVIDIA's Parakeet. Workers run it in the sandbox.
//!
//! Parakeet can neither be told a language nor name one. So `triton-speech` decides which audio it gets. That program also
//! checks the processor, because both are built for the same instructions.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use clap::Parser;
use serde_json::json;
use transcribe_cpp::{Model, RunOptions, Session, SessionOptions, TimestampKind, Token};
use triton_speech_core::{
    Error, Result,
    audio::FRAME_MS,
    program::{self, Input, print},
    words::Word,
};

/// The model's times are about this much too early. A short word after a cut would otherwise seem to lie before it.
const EARLY_MS: i64 = 60;

/// Speech recognition for TritonTube, with the model Parakeet. web-svc runs this program.
#[derive(Parser)]
#[command(version, after_help = "The exit code is 3 if the model is damaged.")]
enum Command {
    /// Print the words of the audio with their times, as JSON.
    Transcribe {
        #[command(flatten)]
        input: Input,
        /// The converted model. It is mapped into memory, so never change it in place.
        #[arg(long)]
        model: PathBuf,
    },
    /// Convert a Parakeet model from a Hugging Face folder to the file that `transcribe` reads.
    Convert { folder: PathBuf, out: PathBuf },
    /// Succeed if the program starts.
    Check,
}

fn main() -> ExitCode {
    // Standard error is for our own message.
    transcribe_cpp::disable_logging();
    program::exit(run(Command::parse()))
}

fn run(command: Command) -> Result<()> {
    match command {
        Command::Transcribe { input, model } => {
            let audio = input.read()?;
            let mut session = load(&model, input.threads)?;
            let words = triton_parakeet::transcribe(&audio, |samples, framing| {
                framing.listen(samples, |framed| listen(&mut session, framed))
            })?;
            print(&json!({ "words": words }))
        }
        Command::Convert { folder, out } => {
            triton_parakeet::convert(&folder, &out)?;
            // Only the engine knows which tensors a model needs.
            load(&out, 1).map(drop)
        }
        Command::Check => Ok(()),
    }
}

fn load(path: &Path, threads: u8) -> Result<Session> {
    let model = Model::load(path).map_err(|error| match error {
        transcribe_cpp::Error::ModelLoad(_) => Error::BadModel(error.to_string()),
        error => Error::recognition(error),
    })?;
    model
        .session_with(&SessionOptions { n_threads: threads.into(), ..SessionOptions::default() })
        .map_err(Error::recognition)
}

fn listen(session: &mut Session, samples: &[f32]) -> Result<Vec<Word>> {
    let options = RunOptions { timestamps: TimestampKind::Token, ..RunOptions::default() };
    let transcript = session.run(samples, &options).map_err(Error::recognition)?;
    let frame = |ms: i64| usize::try_from(ms + EARLY_MS).unwrap_or(0) / FRAME_MS;
    let fragment = |Token { text, t0_ms, t1_ms, .. }| Word { text, frames: frame(t0_ms)..frame(t1_ms) };
    Ok(transcript.tokens.into_iter().map(fragment).collect())
}
