//! Reads the media of a video for players, downloads and ffmpeg.

pub(crate) mod download_file;
pub(crate) mod early_segments;
pub(crate) mod episode;
pub(crate) mod generation_output;
pub(crate) mod growing_video;
pub(crate) mod mp4_index;
pub(crate) mod original;
pub mod original_server;
pub(crate) mod presentation;
pub(crate) mod routes;
