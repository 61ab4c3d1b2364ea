//! Broadcasts, with ffmpeg as the sender.

mod broadcasts;
mod gaps;
mod refusals;
