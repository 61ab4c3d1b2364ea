//! Lists all blobs of the storage, so that they can be compared with those that the records need.

use std::{
    collections::BTreeSet,
    hash::{BuildHasher as _, RandomState},
    time::Duration,
};

use futures_util::TryStreamExt as _;
use triton_api::{BlobKey, Epoch, NodeId, rest::layout::LayoutRecord};
use triton_ring::bucket::{BucketError, Folder};

use crate::{Cluster, repair::digest_comparison::DigestComparison};

/// The blobs that the storage has listed. It keeps only a hash of each key, because there can be many millions.
///
/// A blob that is not here may be newer than the list, or on a node that did not answer.
#[derive(Debug, Default)]
pub struct StoredBlobs {
    hasher: RandomState,
    hashes: Vec<u64>,
}

/// Differs from an earlier value if blobs may have gone or returned since.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StorageCondition {
    epoch: Epoch,
    /// The nodes that answer, each with the number of its damaged blobs.
    nodes: Vec<(NodeId, u64)>,
}

impl StoredBlobs {
    pub fn contains(&self, key: &BlobKey) -> bool {
        self.hashes.binary_search(&self.hasher.hash_one(key)).is_ok()
    }

    fn add(&mut self, key: &BlobKey) {
        self.hashes.push(self.hasher.hash_one(key));
    }

    fn sorted(mut self) -> Self {
        self.hashes.sort_unstable();
        self
    }
}

impl Cluster {
    pub fn file_check_interval(&self) -> Option<Duration> {
        self.inner.settings.file_check_interval
    }

    /// `None` during a rebalance, and while a node is still starting.
    pub fn storage_condition(&self) -> Option<StorageCondition> {
        let (record, infos) = (self.layout_record(), self.inner.health.current_infos());
        if record.next.is_some() || infos.values().any(|info| info.counting || info.reconciling) {
            return None;
        }
        let nodes = infos.into_iter().map(|(id, info)| (id, info.quarantined)).collect();
        Some(StorageCondition { epoch: record.current.epoch, nodes })
    }

    /// The blobs in S3, or those on the nodes that answer.
    pub async fn stored_blobs(&self) -> Result<StoredBlobs, BucketError> {
        let Some(watched) = &self.inner.bucket else {
            let record = self.layout_record();
            return Ok(self.blobs_on_nodes(&record, &self.compare_digests(&record).await, &BTreeSet::new()).await);
        };
        let (mut stored, mut objects) = (StoredBlobs::default(), watched.bucket.list(Folder::Blobs));
        while let Some(object) = objects.try_next().await? {
            if !object.is_tombstone() {
                stored.add(&object.key);
            }
        }
        Ok(stored.sorted())
    }

    /// The blobs on the nodes that are not `leaving`. Of several nodes with equal digests, only one is asked.
    pub(crate) async fn blobs_on_nodes(
        &self,
        record: &LayoutRecord,
        comparison: &DigestComparison,
        leaving: &BTreeSet<NodeId>,
    ) -> StoredBlobs {
        let mut stored = StoredBlobs::default();
        for partition in comparison.partitions() {
            for group in comparison.equal_nodes(partition) {
                if let Some(id) = group.difference(leaving).next()
                    && let Some(listing) = self.list(record, *id, partition).await
                {
                    listing.blobs.iter().for_each(|key| stored.add(key));
                }
            }
        }
        stored.sorted()
    }
}
