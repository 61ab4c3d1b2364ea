//! The ids, blob keys and language tags of TritonTube. Each has one text form for addresses, JSON and the API documents.

// The comments on these types become the API documents.
#![warn(missing_docs)]

// All programs wait for this crate, so nobody gets their many errors instead.
#[cfg(not(target_os = "linux"))]
compile_error!("TritonTube needs Linux: on this system, run its container, as docs/run/install.md explains.");

pub mod blob;
pub mod id;
pub mod language;
