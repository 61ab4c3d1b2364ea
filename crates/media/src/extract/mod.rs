//! Extracts still images, captions, chapters and notices from a source.

pub(crate) mod chosen_poster;
pub(crate) mod file_chapters;
pub(crate) mod logo;
pub(crate) mod notices;
pub(crate) mod poster;
pub(crate) mod small_poster;
pub(crate) mod storyboard;
pub(crate) mod text_tracks;
mod track_tags;
