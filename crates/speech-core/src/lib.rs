//! The parts that `triton-speech` and `triton-parakeet` share.
//!
//! They are two programs, because each engine brings its own copy of ggml, and the two copies clash.

pub mod audio;
pub mod encoding;
mod error;
pub mod model_folder;
pub mod program;
pub mod safetensors;
pub mod timing;
pub mod words;

pub use error::{Error, Result};
