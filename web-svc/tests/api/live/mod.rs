//! Broadcasts, with ffmpeg as the sender.

mod broadcasts;
mod refusals;
