//! The HTTP interfaces of TritonTube: ids, paths, REST types, problems and typed clients.
//!
//! Servers, clients and the OpenAPI documents all use the types of this crate, so they cannot contradict each other.
//! The crate contains no server, database or file system code.

// The comments on these types become the API documents.
#![warn(missing_docs)]

// All programs wait for this crate, so nobody gets their many errors instead.
#[cfg(not(target_os = "linux"))]
compile_error!("TritonTube needs Linux: on this system, run its container, as docs/run/install.md explains.");

pub mod blob;
pub mod byte_size;
pub mod checksum;
pub mod client;
pub mod clock;
pub mod id;
pub mod json_object;
pub mod language;
pub mod local_time;
pub mod metadata;
pub mod node_authority;
pub mod password_file;
pub mod personal_data;
pub mod range;
pub mod record_kind;
mod refusal;
pub mod rest;
pub mod secret;
pub mod timeline;
pub mod unknown_fields;

pub use blob::{BlobHash, BlobKey};
pub use id::{
    CollectionId, CommentId, Epoch, Generation, InvitationId, LinkId, NodeId, NodeUrl, PartitionId, PlatformId,
    StreamId, TokenId, UserId, VideoId, WebhookId,
};
pub use language::Language;
pub use record_kind::RecordKind;
pub use refusal::Refusal;
pub use rest::problem::{Problem, ProblemType};
pub use unknown_fields::UnknownFields;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// One page of a list. All lists of all services have this form.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Page<T> {
    /// The entries in the list's order.
    pub items: Vec<T>,
    /// Pass this value as `cursor` to get the next page. Null on the last page.
    #[schema(required)]
    pub next_cursor: Option<String>,
}
