//! Broadcasts, with ffmpeg as the sender.

mod broadcasts;
mod low_delay;
mod refusals;
