//! Helpers for requests and responses that several features use.

pub mod admission;
pub mod attachment;
pub(crate) mod cross_origin;
pub mod cursors;
pub mod etag;
pub mod fair_permits;
pub(crate) mod immutable_content;
pub(crate) mod list_items;
pub(crate) mod outdated_records;
pub(crate) mod relay;
pub mod shared_body;
