//! Helpers for requests and responses that several features use.

pub(crate) mod admission;
pub(crate) mod attachment;
pub(crate) mod cross_origin;
pub(crate) mod cursors;
pub(crate) mod etag;
pub(crate) mod fair_permits;
pub(crate) mod immutable_content;
pub(crate) mod list_items;
pub(crate) mod relay;
pub mod shared_body;
