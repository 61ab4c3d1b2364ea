//! The clients that use the installation during the faults.

pub(super) mod archive_viewer;
pub(super) mod editor;
pub(super) mod failover_client;
pub(super) mod form_upload;
pub(super) mod searcher;
pub(super) mod tus_upload;
pub(super) mod uploaded_clips;
pub(super) mod uploader;
pub(super) mod viewer;
pub(super) mod write_probe;
