//! The record of a video, with its details and its captions.

pub(crate) mod caption_record;
pub(crate) mod chapters;
pub(crate) mod import_record;
pub(crate) mod poster;
pub(crate) mod tags;
pub(crate) mod title;
pub(crate) mod transcription_record;
pub(crate) mod video_record;
