//! Finds what was said in videos.

pub(crate) mod caption_indexer;
pub(crate) mod routes;
