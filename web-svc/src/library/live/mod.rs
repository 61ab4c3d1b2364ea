//! Reads broadcasts for their viewers. `crate::ingest::live` receives and encodes them.

pub(crate) mod audience;
pub mod edge_follower;
mod edge_search;
pub(crate) mod stored_segments;
pub mod viewer_count;
