//! Runs the speech engines in the sandbox.
//!
//! Each engine is a program of its own, so a crash costs one attempt, and `web-svc` builds without a C++ compiler.

mod audio;
mod live_windows;
mod programs;
mod recognizer;
mod spans;

use std::path::PathBuf;

pub(crate) use audio::BYTES_PER_MS;
pub use audio::{Audio, segments_of};
pub use live_windows::{LiveWindow, LiveWindows};
pub use programs::ProgramFault;
pub use recognizer::{Cut, Recognizer};

/// The audio that the engine gets to find the end of one piece.
pub const AUDIO_MS_MAX: u64 = 120_000;

/// The exit codes of both programs.
const EXIT_DAMAGED_MODEL: i32 = 3;
const EXIT_UNSUPPORTED_PROCESSOR: i32 = 4;

/// The engines of one process.
#[derive(Debug, Clone)]
pub struct Engines {
    /// Detects languages, and transcribes those that Parakeet does not.
    pub whisper: Engine,
    pub parakeet: Option<Engine>,
}

/// A program with its model.
#[derive(Debug, Clone)]
pub struct Engine {
    pub program: PathBuf,
    /// The converted model.
    pub model: PathBuf,
    /// The memory that one run needs.
    pub memory_mib: u32,
}
