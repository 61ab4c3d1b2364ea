//! Encodes the pieces of the early renditions, which let people watch a video while its ladder is encoded.

mod audio_piece;
pub(crate) mod decoder_options;
mod video_piece;
