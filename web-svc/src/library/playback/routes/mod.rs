//! The routes for players and downloads.

pub(crate) mod download_route;
pub(crate) mod early_media;
pub(crate) mod media;
pub(crate) mod zip_routes;
pub(crate) mod zip_stream;
