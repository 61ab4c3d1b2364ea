//! Reads the media of a video for players, downloads and ffmpeg.

pub(crate) mod download_choice;
pub mod download_file;
pub(crate) mod early_segments;
pub(crate) mod episode;
pub mod generation_output;
pub(crate) mod growing_video;
pub(crate) mod mp4_index;
pub mod original;
pub mod original_server;
pub(crate) mod presentation;
pub mod routes;
