//! The cluster of an installation that stores its blobs in S3. It has no nodes, so it only guards the prefix and keeps
//! it tidy.

mod bucket_upkeep;
mod bucket_watch;
pub mod ownership;
mod storage_record;

use std::sync::Arc;

use tokio::sync::watch;
use triton_api::{
    Epoch,
    rest::{
        cluster::{self, BucketStatus},
        rebalance::RebalancePhase,
    },
};
use triton_client::Caller;
use triton_metadata::{journal::Journal, membership::Membership, store::Store};
use triton_ring::bucket::Bucket;

pub use self::storage_record::{BucketRecord, StorageRecord};
pub(crate) use self::{
    bucket_upkeep::{BucketUpkeep, MarkerRenewal},
    bucket_watch::BucketWatch,
};
use crate::{Cluster, ClusterError, ClusterSettings, cluster_records::Records, orphans::lost_originals::LostOriginals};
use ownership::OwnershipError;

/// The bucket, and what this process has last seen of it.
pub(crate) struct WatchedBucket {
    pub(crate) bucket: Bucket,
    trouble: watch::Sender<Option<Trouble>>,
}

/// The reason why nothing can be stored.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Trouble {
    NoAnswer(String),
    NotOwner(String),
    WritesFail(String),
}

impl Trouble {
    fn text(&self) -> &str {
        let (Self::NoAnswer(text) | Self::NotOwner(text) | Self::WritesFail(text)) = self;
        text
    }
}

impl Cluster {
    /// Starts the cluster of an installation in S3. The first start claims the prefix, which must be empty.
    ///
    /// # Errors
    /// The metadata names another storage, or the marker names another owner.
    pub async fn start_in_bucket(
        journal: Arc<dyn Journal>,
        store: Store,
        caller: Caller,
        settings: ClusterSettings,
        membership: Membership,
        bucket: Bucket,
    ) -> Result<Self, OwnershipError> {
        ownership::claim(&*journal, &store, &bucket, membership.is_alone()).await?;
        let bucket = WatchedBucket { bucket, trouble: watch::Sender::new(None) };
        let (records, layout) = (Records::new(journal, store).without_nodes(), storage_record::no_nodes());
        Ok(Self::new(records, layout, Some(bucket), caller, settings, membership))
    }

    /// The state of the storage in S3; `None` with storage nodes.
    pub async fn bucket_status(&self) -> Result<Option<BucketStatus>, ClusterError> {
        let Some(WatchedBucket { bucket, trouble }) = &self.inner.bucket else { return Ok(None) };
        let trouble = trouble.borrow().clone();
        Ok(Some(BucketStatus {
            address: bucket.address().to_string(),
            answers: !matches!(trouble, Some(Trouble::NoAnswer(_))),
            problem: trouble.map(|trouble| trouble.text().to_owned()),
            is_public: false,
            usage: self.records.bucket_usage().await?,
        }))
    }

    /// Says if this process can use its bucket; `None` with storage nodes. A full bucket still serves viewers.
    pub fn bucket_readiness(&self) -> Option<Result<(), String>> {
        // Anybody may ask for the readiness, so the answer names neither the bucket nor the cause.
        self.inner.bucket.as_ref().map(|watched| match *watched.trouble.borrow() {
            Some(Trouble::NoAnswer(_)) => Err("the S3 server does not answer".to_owned()),
            Some(Trouble::NotOwner(_)) => Err("the marker in S3 does not name this installation".to_owned()),
            Some(Trouble::WritesFail(_)) | None => Ok(()),
        })
    }

    /// The summary for `cluster status`. Older clients need all numbers of a layout, so these are 0.
    pub(crate) async fn bucket_overview(&self, bucket: BucketStatus) -> Result<cluster::Cluster, ClusterError> {
        let membership = &self.inner.membership;
        let mut warnings = membership.feature_warnings();
        warnings.extend(self.records.lost_originals().await?.iter().map(LostOriginals::warning));
        warnings.extend(bucket.problem.iter().map(|problem| format!("Uploads fail: {problem}.")));
        let (workers, other_processes) = membership.processes().into_iter().partition(|process| process.slots > 0);
        Ok(cluster::Cluster {
            epoch: Epoch::new(0),
            phase: RebalancePhase::Stable,
            replicas_wanted: 0,
            replicas_effective: 0,
            partitions: 0,
            balance: 1.0,
            partitions_degraded: 0,
            used_bytes: bucket.usage.map_or(0, |usage| usage.used_bytes),
            capacity_bytes: 0,
            room_bytes: None,
            leader: membership.leader(),
            replacements: Vec::new(),
            warnings,
            nodes: Vec::new(),
            workers,
            other_processes,
            bucket: Some(bucket),
        })
    }
}
