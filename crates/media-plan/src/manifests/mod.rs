//! Describes the renditions of a generation, and writes its manifests for DASH and HLS.

mod dash;
pub(crate) mod frame_place;
mod hls;
pub(crate) mod language_code;
pub(crate) mod live_manifests;
pub(crate) mod presentation;
pub(crate) mod text_rendition;
