//! From an upload to a video that plays, with real ffmpeg.

mod audio_files;
mod av1_renditions;
mod early_renditions;
mod file_details;
mod lifecycle;
mod originals;
mod playing_while_encoding;
mod quiet_videos;
pub(super) mod retried_captions;
