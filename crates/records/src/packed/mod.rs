//! The packed forms of records that no longer change often. They let a large library fit into etcd.
//!
//! Workers and players write only the long forms, which every release can read. The leader packs them later.
//!
//! After the janitor has deleted the jobs of a video, one commit compresses its plan and replaces its track records
//! with one record. This keeps the bit rates and the durations of the segments, but not their sizes. So manifests still
//! need no blob.

mod deflated;
mod history_record;
mod renditions_record;

pub use deflated::Deflated;
pub use history_record::HistoryRecord;
pub use renditions_record::{RenditionsRecord, StoredRendition, TrackSummary};
