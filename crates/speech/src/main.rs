//! The program that turns speech into timed words. Workers run it in the sandbox, so that a crash costs one job.
//!
//! The model arrives as standard input, because the sandbox lets the program open only its working directory.

mod convert;
mod model_file;
mod processor;
mod recognition;
#[cfg(test)]
mod test_audio;
mod text;

use std::{io, path::PathBuf, process::ExitCode};

use clap::Parser;
use serde_json::{Value, json};
use triton_speech_core::{
    Error, Result,
    audio::{FRAME_MS, SECOND},
    program::{self, Input, print},
};

use crate::{
    model_file::ModelFile,
    recognition::{Language, Whisper},
};

/// Speech recognition for TritonTube. web-svc runs this program.
#[derive(Parser)]
#[command(version, after_help = "Exit codes: 3 if the model is damaged, 4 if the processor lacks instructions.")]
enum Command {
    /// Print where the first piece of the audio ends, as JSON.
    Cut {
        #[command(flatten)]
        input: Input,
        /// The recording ends with this audio.
        #[arg(long)]
        last: bool,
        /// Also print the language, or null if nobody speaks in the piece. Reads the model from standard input.
        #[arg(long)]
        detect_language: bool,
    },
    /// Print the language of each part of the audio, as JSON. Reads the model from standard input.
    Languages(Input),
    /// Print the words of one piece with their times, as JSON. Reads the model from standard input.
    Transcribe {
        #[command(flatten)]
        input: Input,
        /// Whisper's code for the language, such as "de".
        #[arg(long)]
        language: String,
    },
    /// Convert a Whisper model from a Hugging Face folder to the file that the other commands read.
    Convert { folder: PathBuf, out: PathBuf },
    /// Succeed if this processor can run the program.
    Check,
}

fn main() -> ExitCode {
    program::exit(run(Command::parse()))
}

fn run(command: Command) -> Result<()> {
    processor::check()?;
    match command {
        Command::Cut { input, last, detect_language } => print(&cut(&input, last, detect_language)?),
        Command::Languages(input) => {
            let audio = input.read()?;
            print(&json!({ "parts": recognition::languages(&mut load_model(input.threads)?, &audio)? }))
        }
        Command::Transcribe { input, language } => {
            let language = Language::parse(&language)?;
            let audio = input.read()?;
            let words = recognition::transcribe(&mut load_model(input.threads)?, &audio, language)?;
            print(&json!({ "words": words }))
        }
        Command::Convert { folder, out } => convert::convert(&folder, &out),
        Command::Check => Ok(()),
    }
}

fn cut(input: &Input, is_last: bool, detect_language: bool) -> Result<Value> {
    let audio = input.read()?;
    if !is_last && audio.original_len() < SECOND {
        return Err(Error::ShortAudio);
    }
    let end = audio.original_piece_end(is_last);
    let language = if detect_language {
        let frames = end.map_or(audio.len(), |end| audio.len_before(end));
        recognition::detect(&mut load_model(input.threads)?, &audio, frames)?
    } else {
        None
    };
    Ok(json!({ "end_ms": end.map(|end| end * FRAME_MS), "language": language.map(Language::code) }))
}

fn load_model(threads: u8) -> Result<Whisper> {
    Whisper::load(ModelFile::read(io::stdin().lock())?, threads)
}
