//! Removes blobs that no metadata refers to. The leader finds them, the nodes move them aside, and unlink them a week
//! later.
//!
//! Several conditions make sure that a mistake loses no content:
//! - Originals are never orphans. The metadata may be older than they are.
//! - All replicas have the blob, and every copy is older than a day by the clock of its node.
//! - Two runs found no reference. Each run reads the inventories first, then a snapshot of the metadata. It leaves out
//!   a partition that one of its nodes cannot list.
//! - The snapshot includes a change that this run has just committed. So it also includes every reference that a
//!   process wrote before the inventory was read.
//! - A run moves at most one percent of all blobs, but at least one blob.
//! - If metadata refers to a moved blob again, the next run restores it.
//!
//! Blobs are moved in batches. No repair runs during a batch, because it would copy a blob back from a node that has
//! not moved it yet. The metadata is read again before each batch: a run may take long, or its process may have hung
//! and lost its leadership.

mod bucket_orphans;
pub(crate) mod inventories;
pub(crate) mod lost_originals;
pub(crate) mod references;

use std::{
    collections::{BTreeMap, HashMap},
    time::Duration,
};

use inventories::Inventories;
use jiff::Timestamp;
use references::References;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{
    BlobKey, Epoch, NodeId,
    rest::{
        layout::LayoutRecord,
        storage::{ORPHANS_MAX, OrphanRequest},
    },
};
use triton_client::{ClientError, NodeClient};
use triton_http::background::BackgroundWork;
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::StoreError,
};
use triton_records::{RecordKey, WorkKind, WorkMark};

use super::Cluster;

/// A run moves at most the number of all blobs divided by this: one percent, but at least one blob.
const MOVE_DIVISOR: usize = 100;
/// The maximum number of unreferenced blobs that one run reads, and passes to the next.
pub(super) const CANDIDATES_MAX: usize = 100_000;
/// The number of blobs per batch. No repair starts until all their nodes have finished it.
const BATCH_BLOBS: usize = 200;
const _: () = assert!(BATCH_BLOBS <= ORPHANS_MAX);
/// The longest wait for a node that moves a batch; each blob needs several disk syncs. If a node hangs, the run ends,
/// and repair copies the batch back.
const BATCH_TIMEOUT: Duration = Duration::from_secs(20);

/// The reasons why a run was not completed.
#[derive(Debug, Error)]
pub(super) enum OrphanError {
    #[error("the metadata cannot be read: {0}")]
    Store(#[from] StoreError),
    #[error("the metadata here may lack recent changes of other processes: {0}")]
    Journal(#[from] JournalError),
    #[error("the local copy of the metadata does not include this run's own change yet")]
    Lagging,
    #[error(
        "an import of metadata is running or was interrupted: import the same file to its end first, because the blobs \
         that it refers to would look like orphans"
    )]
    Import,
    #[error("a restore is running or was interrupted: run `tritonctl backup restore` to its end")]
    Restore,
    #[error("content is being moved between nodes")]
    Migration,
    #[error("node {0} cannot list or move its blobs: {1}")]
    NodeFailed(NodeId, ClientError),
    #[error("some partitions were left out, and the others were searched: {0}")]
    Incomplete(Box<Self>),
    #[error("node {0} takes too long to move blobs")]
    Slow(NodeId),
    #[error("the disk of node {0} is read-only")]
    ReadOnly(NodeId),
    #[error(transparent)]
    Bucket(#[from] triton_ring::bucket::BucketError),
    #[error(transparent)]
    Ownership(#[from] crate::in_s3::ownership::OwnershipError),
    #[error("there is no layout")]
    NoLayout,
    #[error("this process is stopping or no longer the leader")]
    Stopped,
}

/// A record that the run writes, to make sure that its snapshot is recent.
#[derive(Debug, Serialize, Deserialize)]
struct RunRecord {
    v: u32,
    began_at: Timestamp,
}

/// Blobs with the nodes that have a copy.
pub(super) type Copies = BTreeMap<BlobKey, Vec<NodeId>>;

/// The result of a run.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct OrphanRun {
    /// The number of all blobs.
    pub blobs: usize,
    /// Old blobs that no metadata refers to.
    pub found: usize,
    /// Blobs that were moved aside.
    pub collected: usize,
    /// Blobs that had been moved aside and were restored.
    pub restored: usize,
}

/// The orphans of the last run, with the time when each was first seen.
#[derive(Debug, Default)]
pub(super) struct SeenOrphans(HashMap<BlobKey, Instant>);

impl SeenOrphans {
    /// Records the orphans of this run. Returns those that were first seen at least `interval_min` ago.
    fn update(&mut self, seen: &Copies, now: Instant, interval_min: Duration) -> Vec<BlobKey> {
        let before = std::mem::take(&mut self.0);
        let first = |key: &BlobKey| before.get(key).copied().unwrap_or(now);
        self.0 = seen.keys().take(CANDIDATES_MAX).map(|key| (key.clone(), first(key))).collect();
        let is_old = |key: &&BlobKey| before.get(*key).is_some_and(|first| now.duration_since(*first) >= interval_min);
        seen.keys().filter(is_old).cloned().collect()
    }
}

/// Searches for orphans at intervals.
pub(super) struct OrphanSearch {
    cluster: Cluster,
    seen_orphans: SeenOrphans,
}

impl OrphanSearch {
    pub(super) fn new(cluster: Cluster) -> Self {
        Self { cluster, seen_orphans: SeenOrphans::default() }
    }
}

impl BackgroundWork for OrphanSearch {
    const NAME: &'static str = "search for orphans";

    async fn wait(&mut self) {
        sleep(self.cluster.inner.settings.orphan_interval).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        record(self.cluster.orphan_run(&mut self.seen_orphans, stop).await);
    }
}

impl Cluster {
    async fn orphan_run(
        &self,
        seen_orphans: &mut SeenOrphans,
        stop: &CancellationToken,
    ) -> Result<OrphanRun, OrphanError> {
        let record = self.records.layout().await?.ok_or(OrphanError::NoLayout)?.value;
        if record.next.is_some() || self.records.migration().await?.is_some() {
            return Err(OrphanError::Migration);
        }
        // These references only save memory, because the inventories leave out blobs that they contain. The references
        // that are read after the inventories decide.
        let earlier = References::read(&mut self.records.snapshot().await?).await?;
        // Read the inventories before the references, so that the blobs of an upload in between are referenced.
        let Inventories { blobs, old, aside, mut lost, failure } =
            self.read_inventories(&record, &earlier, stop).await?;
        let references = self.commit_and_read_references().await?;
        lost.retain(|id| references.is_lost(*id));
        // The originals of an earlier warning may be in a partition that was left out.
        if failure.is_none() || !lost.is_empty() {
            self.report_lost_originals(&lost).await?;
        }
        let orphans: Copies = old.into_iter().filter(|(key, _)| references.is_orphan(key)).collect();
        let to_restore: Copies = aside.into_iter().filter(|(key, _)| !references.is_orphan(key)).collect();
        let mut run = OrphanRun { blobs, found: orphans.len(), ..OrphanRun::default() };
        run.restored = self.move_in_batches(&record, to_restore, OrphanAction::Restore, stop).await?;
        // Collect only orphans that an earlier run saw at least half an interval ago.
        let mut due = seen_orphans.update(&orphans, Instant::now(), self.inner.settings.orphan_interval / 2);
        due.truncate((blobs / MOVE_DIVISOR).max(1));
        let due: Copies =
            due.into_iter().filter_map(|key| orphans.get(&key).map(|on| (key.clone(), on.clone()))).collect();
        run.collected = self.move_in_batches(&record, due, OrphanAction::Collect, stop).await?;
        failure.map_or(Ok(run), |cause| Err(OrphanError::Incomplete(Box::new(cause))))
    }

    /// Commits a record, and reads all references from a snapshot that includes it. This proves that the snapshot is
    /// recent and that this process is still the leader.
    async fn commit_and_read_references(&self) -> Result<References, OrphanError> {
        let run = RunRecord { v: 1, began_at: Timestamp::now() };
        let change = Change::new().put(RecordKey::orphan_run(), Expect::Anything, &run)?;
        let committed = self.records.journal().commit(change).await?;
        let mut snapshot = self.records.snapshot().await?;
        if snapshot.revision() < committed {
            return Err(OrphanError::Lagging);
        }
        for (kind, key, obstacle) in [
            (WorkKind::Import, RecordKey::metadata_import(), OrphanError::Import),
            (WorkKind::Restore, RecordKey::restore(), OrphanError::Restore),
        ] {
            if snapshot.get::<WorkMark>(&key).await?.is_some_and(|mark| mark.value.is_unfinished(kind, run.began_at)) {
                return Err(obstacle);
            }
        }
        Ok(References::read(&mut snapshot).await?)
    }

    /// Moves or restores blobs in batches. Returns the sum of the counts of [`Self::move_on_nodes`].
    async fn move_in_batches(
        &self,
        record: &LayoutRecord,
        copies: Copies,
        action: OrphanAction,
        stop: &CancellationToken,
    ) -> Result<usize, OrphanError> {
        let (all, mut moved) = (Vec::from_iter(copies), 0);
        for batch in all.chunks(BATCH_BLOBS) {
            let _guard = self.inner.repair_lock.lock().await;
            if stop.is_cancelled() {
                return Err(OrphanError::Stopped);
            }
            let references = self.commit_and_read_references().await?;
            let still = batch.iter().filter(|(key, _)| references.is_orphan(key) == (action == OrphanAction::Collect));
            let done = self.move_on_nodes(record, still, action).await?;
            action.count(done);
            moved += done;
        }
        Ok(moved)
    }

    /// Sends each node its part of the batch. Returns the largest number of blobs that one node moved, because each
    /// blob is on several nodes.
    async fn move_on_nodes<'a>(
        &self,
        record: &LayoutRecord,
        batch: impl Iterator<Item = &'a (BlobKey, Vec<NodeId>)>,
        action: OrphanAction,
    ) -> Result<usize, OrphanError> {
        let mut by_node: BTreeMap<NodeId, Vec<BlobKey>> = BTreeMap::new();
        for (key, nodes) in batch {
            for node in nodes {
                by_node.entry(*node).or_default().push(key.clone());
            }
        }
        let mut most = 0;
        for (id, keys) in by_node {
            let Some(node) = record.node(id) else { continue };
            let client = NodeClient::of(&self.inner.caller, node);
            let request = self.request(&keys, record.current.epoch);
            let done = async {
                match action {
                    OrphanAction::Collect => client.collect_orphans(&request).await,
                    OrphanAction::Restore => client.restore_orphans(&request).await,
                }
            };
            let report = timeout(BATCH_TIMEOUT, done).await.map_err(|_| OrphanError::Slow(id))?;
            let moved = report.map_err(|error| OrphanError::NodeFailed(id, error))?.moved;
            tracing::info!(node.id = %id, keys = keys.len(), moved, ?action, "moved or restored orphans on a node");
            most = most.max(usize::try_from(moved).unwrap_or(usize::MAX));
        }
        Ok(most)
    }

    fn request(&self, keys: &[BlobKey], epoch: Epoch) -> OrphanRequest {
        OrphanRequest { keys: keys.to_vec(), epoch, age_ms_min: millis(self.inner.settings.orphan_age) }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OrphanAction {
    Collect,
    Restore,
}

impl OrphanAction {
    /// Counts each batch immediately, because the run may fail at the next one.
    fn count(self, blobs: usize) {
        let counter = match self {
            Self::Collect => metrics::counter!("triton_orphans_collected_total"),
            Self::Restore => metrics::counter!("triton_orphans_restored_total"),
        };
        counter.increment(blobs as u64);
    }
}

pub(super) fn millis(age: Duration) -> u64 {
    u64::try_from(age.as_millis()).unwrap_or(u64::MAX)
}

/// Tells the log and the metrics about a run.
pub(super) fn record(run: Result<OrphanRun, OrphanError>) {
    let OrphanRun { blobs, found, collected, restored } = match run {
        Ok(run) => run,
        Err(error) => {
            metrics::counter!("triton_orphan_runs_total", "outcome" => "skipped").increment(1);
            // Only an operator can complete an interrupted import or restore, so this is a warning.
            if matches!(error, OrphanError::Import | OrphanError::Restore) {
                return tracing::warn!(reason = %error, "skipped the search for orphans");
            }
            return tracing::info!(reason = %error, "skipped the search for orphans");
        }
    };
    metrics::counter!("triton_orphan_runs_total", "outcome" => "complete").increment(1);
    metrics::gauge!("triton_orphans_sighted").set(f64::from(crate::changes::change_plan::count(found)));
    tracing::info!(blobs, found, collected, restored, "finished the search for orphans");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orphan_is_due_after_two_distant_runs_without_a_reference_in_between() {
        const INTERVAL_MIN: Duration = Duration::from_secs(60);
        let seen = |names: &[&str]| names.iter().map(|name| (name.parse().unwrap(), Vec::new())).collect::<Copies>();
        let texts = |keys: Vec<BlobKey>| keys.iter().map(ToString::to_string).collect::<Vec<_>>();
        let (mut seen_orphans, started_at) = (SeenOrphans::default(), Instant::now());
        let mut due = |names: &[&str], seconds| {
            let now = started_at + Duration::from_secs(seconds);
            texts(seen_orphans.update(&seen(names), now, INTERVAL_MIN))
        };
        assert!(due(&["a", "b"], 0).is_empty(), "seen once");
        assert!(due(&["a", "b"], 30).is_empty(), "the two runs are too close");
        assert_eq!(due(&["a", "c"], 61), ["a"]);
        assert_eq!(due(&["a", "b", "c"], 130), ["a", "c"], "b was referred to in between");
    }
}
