//! From an upload to a video that plays, with real ffmpeg.

mod audio_files;
mod av1_renditions;
pub(super) mod copied_videos;
mod deferred_videos;
mod early_renditions;
mod file_details;
mod lifecycle;
mod lost_files;
mod originals;
mod playing_while_encoding;
mod quiet_videos;
pub(super) mod retried_captions;
