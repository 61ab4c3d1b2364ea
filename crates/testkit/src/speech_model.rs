//! The speech model of the tests.

use std::path::{Path, PathBuf};

use crate::Program;

/// The folder with the model `tiny`. A service transcribes with it if it gets the argument `--speech-model FOLDER`.
/// Without this argument, speech recognition is off.
///
/// # Panics
///
/// If the model is not installed, or `triton-speech` is not built.
pub fn speech_model_dir() -> PathBuf {
    // A service would only wait for a missing program.
    Program::ours("triton-speech", "/dev/null");
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap().join(".run/whisper-tiny");
    assert!(dir.join("model.safetensors").is_file(), "{} is missing: run `scripts/install.sh system`", dir.display());
    dir
}
