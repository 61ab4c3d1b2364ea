//! Uploads by form, and the details, captions and posters of a video.

mod bad_input;
pub(crate) mod caption_files;
mod chosen_posters;
pub(crate) mod cross_site_requests;
mod descriptions;
mod etag_edits;
mod former_versions;
mod other_sites;
mod recording_times;
pub(crate) mod replacements;
mod titles;
mod typed_requests;
