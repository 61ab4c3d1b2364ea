//! Writes what players receive: CMAF segments, and the DASH and HLS manifests that describe them.

pub(crate) mod cmaf;
pub(crate) mod dash;
pub(crate) mod fragment;
pub(crate) mod hls;
pub(crate) mod language_code;
pub(crate) mod live_manifests;
pub(crate) mod presentation;
pub(crate) mod text_rendition;
