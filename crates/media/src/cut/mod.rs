//! Makes a cut generation from the generation without cuts. Segments that no cut touches are copied with new times.
//!
//! The frames beside a cut are encoded from the original. Copied and encoded segments share an init segment, so a
//! passthrough rendition is encoded completely. So is every rendition if ffmpeg has changed meanwhile.

mod audio_cuts;
mod cut_chunk;
pub mod download;
mod peaks;

pub(crate) use audio_cuts::cut_audio_graph;
pub use cut_chunk::UncutSegments;
pub use peaks::PEAK_INTERVAL_MS;
