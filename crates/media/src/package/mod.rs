//! Reads the files of ffmpeg, and writes CMAF segments.

pub(crate) mod cmaf;
pub(crate) mod fragment;
