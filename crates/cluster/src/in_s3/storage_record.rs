//! The record that says where the blobs are.

use serde::{Deserialize, Serialize};
use triton_api::{
    Epoch, UnknownFields,
    rest::layout::{Layout, LayoutRecord},
};
use triton_metadata::store::{Store, StoreError, Stored};
use triton_records::RecordKey;
use uuid::Uuid;

/// The record `cluster/layout`. With one key for both kinds of storage, one commit changes the kind. And a release
/// without S3 cannot read the record of a bucket, so it refuses to start instead of serving an empty storage.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum StorageRecord {
    /// The blobs are in S3.
    Bucket(BucketRecord),
    /// The blobs are on these nodes.
    Nodes(Box<LayoutRecord>),
}

/// The prefix of an installation, and its side of the marker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketRecord {
    /// The address, such as `s3://bucket/prefix`.
    pub bucket: String,
    /// A random id, which the marker repeats. Each takeover chooses a new one.
    pub owner: Uuid,
    /// The leader raises it here, and then in the marker. So restored metadata has a lower one than the marker. It is 0
    /// until the first marker is written.
    pub serial: u64,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl StorageRecord {
    /// `None` for a new installation.
    pub async fn read(store: &Store) -> Result<Option<Stored<Self>>, StoreError> {
        store.get(&RecordKey::layout()).await
    }

    /// The layout of the nodes. That of a bucket has none.
    pub fn into_layout(self) -> LayoutRecord {
        match self {
            Self::Nodes(layout) => *layout,
            Self::Bucket(_) => no_nodes(),
        }
    }
}

impl BucketRecord {
    /// A record that no marker names yet.
    pub fn new(bucket: String, serial: u64) -> Self {
        Self { bucket, owner: Uuid::new_v4(), serial, rest: UnknownFields::new() }
    }
}

pub(super) fn no_nodes() -> LayoutRecord {
    let (nodes, table, digest, rest) = (Vec::new(), Vec::new(), String::new(), UnknownFields::new());
    LayoutRecord::settled(Layout { epoch: Epoch::new(0), replicas: 0, nodes, table, digest, rest })
}
