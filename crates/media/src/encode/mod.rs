//! Encodes video and audio, and divides the result into segments.
//!
//! Runs that do not fit into the memory together wait for each other. If one run alone needs too much, the largest
//! rendition gets a separate run. A part of the memory is reserved for the first chunks of a video.
//!
//! Audio-only files show their cover art or a generated image. While only audio plays, the nearest frame stays
//! visible.

pub(crate) mod audio_track;
pub(crate) mod bitstream_copy;
pub(crate) mod chunk_attempts;
pub(crate) mod encoded;
pub(crate) mod filters;
mod framing;
mod repeats;
mod seek_check;
pub(crate) mod segmenter;
pub(crate) mod sound_symbol;
pub(crate) mod uniform_audio;
pub(crate) mod video_chunk;
pub(crate) mod video_encoder;
pub(crate) mod video_input;
pub(crate) mod waveform;
