//! The HTTP interfaces of TritonTube: paths, REST types, problems and signatures. The ids in them come from `triton-ids`.
//!
//! Servers, clients and the OpenAPI documents all use the types of this crate, so they cannot contradict each other.
//! The crate performs no I/O. `triton-client` has the clients.

// The comments on these types become the API documents.
#![warn(missing_docs)]

pub mod byte_size;
pub mod checksum;
pub mod json_object;
pub mod local_time;
pub mod metadata;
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
    AccountRequestId, CollectionId, CommentId, Epoch, Generation, InvitationId, LinkId, NodeId, NodeUrl, PartitionId,
    PlatformId, ReportId, StreamId, TokenId, UserId, VideoId, WebhookId,
};
pub use language::Language;
pub use record_kind::RecordKind;
pub use refusal::Refusal;
pub use rest::{
    problem::{Problem, ProblemType},
    problem_code::ProblemCode,
};
pub use triton_ids::{blob, id, language};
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
