//! The object that connects a prefix with the nodes of a move.
//!
//! It is in the bucket, because a copy beside a running service does not open the metadata. It lets a repeated move
//! recognise its own target, and keeps a move from writing to the storage of another installation or deleting it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use triton_api::NodeId;
use triton_cluster::{
    in_s3::ownership::{MOVE_NOTE, Marker},
    watermarks::WATERMARK_NOTE,
};
use triton_ring::bucket::{Bucket, BucketError};
use triton_s3::STORAGE_MARKER;
use uuid::Uuid;

/// One of the two sides of a move.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Kind {
    Nodes,
    Bucket,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct MoveNote {
    pub(super) nodes: BTreeSet<NodeId>,
    /// The side that the installation uses.
    pub(super) in_use: Kind,
    /// True from just before the commit that changes the side until `in_use` is updated.
    #[serde(default)]
    pub(super) is_switching: bool,
    /// True if the nodes have tombstones of blobs that are still needed, so they cannot take them back.
    pub(super) has_emptied_nodes: bool,
}

impl MoveNote {
    pub(super) fn new(nodes: BTreeSet<NodeId>, in_use: Kind) -> Self {
        Self { nodes, in_use, is_switching: false, has_emptied_nodes: false }
    }

    pub(super) async fn read(bucket: &Bucket) -> Result<Option<Self>, BucketError> {
        Ok(bucket.read_note(MOVE_NOTE).await?.and_then(|note| note.content))
    }

    pub(super) async fn write(&self, bucket: &Bucket) -> Result<(), BucketError> {
        bucket.write_note(MOVE_NOTE, self).await
    }
}

pub(super) async fn marker(bucket: &Bucket) -> Result<Option<Marker>, BucketError> {
    Ok(bucket.read_note(STORAGE_MARKER).await?.and_then(|note| note.content))
}

/// Reserves the prefix. The metadata gets this owner at the end of the move.
pub(super) async fn write_first_marker(bucket: &Bucket) -> Result<(), BucketError> {
    bucket.write_note(STORAGE_MARKER, &Marker { owner: Uuid::new_v4(), serial: 0 }).await
}

/// The note goes last, because a repeated deletion needs it.
pub(super) async fn delete_notes(bucket: &Bucket) -> Result<(), BucketError> {
    bucket.delete_note(WATERMARK_NOTE).await?;
    bucket.delete_note(STORAGE_MARKER).await?;
    bucket.delete_note(MOVE_NOTE).await
}
