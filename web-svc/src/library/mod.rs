//! The layer of videos and collections: their records, their audiences and their playback.

pub(crate) mod access;
pub(crate) mod collections;
pub(crate) mod links;
pub mod playback;
pub(crate) mod search;
pub(crate) mod site;
pub(crate) mod streams;
pub(crate) mod table_import;
pub mod videos;
