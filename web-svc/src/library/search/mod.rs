//! Finds what was said in videos.

pub mod caption_indexer;
pub mod routes;
