//! The layer of videos and collections: their records, their audiences and their playback.

pub(crate) mod access;
pub(crate) mod channels;
pub(crate) mod collections;
pub(crate) mod links;
pub mod live;
pub mod playback;
pub mod search;
pub mod site;
pub(crate) mod state;
pub mod streams;
pub(crate) mod table_import;
pub mod videos;

pub use self::state::Library;
