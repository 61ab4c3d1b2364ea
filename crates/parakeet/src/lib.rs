//! The parts of `triton-parakeet` that need no engine, so that every run of the tests covers them.

mod convert;
mod framing;
mod transcribe;

pub use convert::convert;
pub use framing::Framing;
pub use transcribe::transcribe;
