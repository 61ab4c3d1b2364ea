//! Remembers partitions in which a replica lacks a copy, until a later check finds them complete.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use serde::{Deserialize, Serialize};
use tokio::{sync::watch, time::timeout};
use tokio_util::task::TaskTracker;
use triton_api::{NodeId, PartitionId};

use super::degraded_file::DegradedFile;

/// A partition that needs repair: the missing replicas must pull it from the other replicas and the fallback replicas.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DegradedPartition {
    pub partition: PartitionId,
    /// Replicas that lack a blob or a tombstone.
    pub missing: BTreeSet<NodeId>,
    /// Fallback replicas that have a blob in place of a replica. Earlier versions call them `stand_ins`.
    #[serde(rename = "stand_ins")]
    pub fallback_replicas: BTreeSet<NodeId>,
}

impl DegradedPartition {
    pub(super) fn missing(partition: PartitionId, missing: BTreeSet<NodeId>) -> Self {
        Self { partition, missing, fallback_replicas: BTreeSet::new() }
    }
}

/// A position in the sequence of reports. The default comes before all reports.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct DegradedMark(u64);

/// The partitions that were known to lack a copy at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DegradedSnapshot {
    /// The partitions, each once.
    pub partitions: Vec<DegradedPartition>,
    /// The last report that [`Self::partitions`] includes.
    pub mark: DegradedMark,
}

/// The set of partitions that lack a copy. Its size is limited by the number of partitions times the number of nodes.
///
/// A partition stays in the set until a caller checks its nodes after the last report and finds it complete. If there
/// is a file, the set is durable when [`Self::save`] returns, and is loaded again after a crash.
#[derive(Debug)]
pub(super) struct DegradedSet {
    state: Mutex<State>,
    marks: watch::Sender<DegradedMark>,
    file: Option<DegradedFile>,
    /// The version of the set that is in the file. The writer holds the lock while it writes.
    saved_version: Arc<tokio::sync::Mutex<u64>>,
    save_timeout: Duration,
    tasks: TaskTracker,
}

#[derive(Debug, Default)]
struct State {
    /// The partitions, each with the position of its last report.
    partitions: BTreeMap<PartitionId, (DegradedPartition, DegradedMark)>,
    /// Grows with every report, even if the report contains nothing new.
    mark: DegradedMark,
    /// Grows with every change that has to be written to the file.
    version: u64,
}

impl State {
    /// Merges a report into the set.
    fn add(&mut self, degraded: DegradedPartition) {
        let DegradedPartition { partition, missing, fallback_replicas } = degraded;
        self.mark = DegradedMark(self.mark.0 + 1);
        let empty = || (DegradedPartition::missing(partition, BTreeSet::new()), self.mark);
        let (merged, mark) = self.partitions.entry(partition).or_insert_with(empty);
        let nodes_before = merged.missing.len() + merged.fallback_replicas.len();
        merged.missing.extend(missing);
        merged.fallback_replicas.extend(fallback_replicas);
        *mark = self.mark;
        if merged.missing.len() + merged.fallback_replicas.len() > nodes_before {
            self.version += 1;
        }
    }

    fn all(&self) -> Vec<DegradedPartition> {
        self.partitions.values().map(|(degraded, _)| degraded.clone()).collect()
    }
}

impl DegradedSet {
    /// Loads the set from the file, which need not exist. An unreadable file loses no copy, only time: digest
    /// comparison finds the same partitions later.
    pub(super) fn open(path: Option<PathBuf>, save_timeout: Duration, tasks: TaskTracker) -> Self {
        let file = path.map(DegradedFile::new);
        let mut state = State::default();
        match file.as_ref().map_or_else(|| Ok(Vec::new()), DegradedFile::read) {
            Ok(saved) => {
                for degraded in saved {
                    state.add(degraded);
                }
            }
            Err(error) => {
                tracing::warn!(
                    %error,
                    "cannot read the list of partitions that lack a copy; digest comparison will find them"
                );
            }
        }
        state.version = 0;
        set_gauge(state.partitions.len());
        let marks = watch::Sender::new(state.mark);
        Self { state: Mutex::new(state), marks, file, saved_version: Arc::default(), save_timeout, tasks }
    }

    /// Merges a report into the set.
    pub(super) fn add(&self, degraded: DegradedPartition) {
        if degraded.missing.is_empty() && degraded.fallback_replicas.is_empty() {
            return;
        }
        let mut state = self.lock();
        state.add(degraded);
        set_gauge(state.partitions.len());
        let mark = state.mark;
        drop(state);
        // Two callers at once may send in the wrong order.
        self.marks.send_modify(|last| *last = mark.max(*last));
    }

    /// Returns when all reports so far are in the file; concurrent callers share one write.
    ///
    /// If the file cannot be written, or writing takes too long, this logs a warning and the caller continues. The
    /// copies that make a write safe are durable without it, and digest comparison finds the missing ones later.
    pub(super) async fn save(&self) {
        let Some(file) = &self.file else { return };
        // Cancel safe: the write runs in a task of its own.
        if timeout(self.save_timeout, self.write(file)).await.is_err() {
            metrics::counter!("triton_ring_degraded_keep_timeouts_total").increment(1);
            tracing::warn!(
                waited = ?self.save_timeout,
                "the disk is slow: the list of partitions that lack a copy is not written yet"
            );
        }
    }

    /// Writes the file after the current writer has finished, so a hanging disk blocks one thread only.
    async fn write(&self, file: &DegradedFile) {
        let mut saved_version = Arc::clone(&self.saved_version).lock_owned().await;
        let (version, all) = {
            let state = self.lock();
            if state.version <= *saved_version {
                return;
            }
            (state.version, state.all())
        };
        let file = file.clone();
        let writing = self.tasks.spawn_blocking(move || match file.write(&all) {
            Ok(()) => *saved_version = version,
            Err(error) => {
                tracing::warn!(%error, "cannot write the list of partitions that lack a copy; check the disk");
            }
        });
        if let Err(error) = writing.await {
            tracing::error!(%error, "writing the list of partitions that lack a copy panicked");
        }
    }

    /// A copy of the current set.
    pub(super) fn snapshot(&self) -> DegradedSnapshot {
        let state = self.lock();
        DegradedSnapshot { partitions: state.all(), mark: state.mark }
    }

    /// Removes the partitions that a caller found complete when it checked the nodes after `seen`. Partitions that were
    /// reported since then stay, because the check may have been earlier.
    pub(super) fn remove(&self, complete: &BTreeSet<PartitionId>, seen: DegradedMark) {
        let mut state = self.lock();
        let before = state.partitions.len();
        state.partitions.retain(|partition, (_, mark)| *mark > seen || !complete.contains(partition));
        if state.partitions.len() < before {
            state.version += 1;
        }
        set_gauge(state.partitions.len());
    }

    /// Fallback replicas that may have a blob of the partition.
    pub(super) fn fallback_replicas(&self, partition: PartitionId) -> BTreeSet<NodeId> {
        self.lock().partitions.get(&partition).map_or_default(|(degraded, _)| degraded.fallback_replicas.clone())
    }

    /// Returns when a partition is reported after `seen`.
    pub(super) async fn wait(&self, seen: DegradedMark) {
        // The sender lives as long as this set.
        drop(self.marks.subscribe().wait_for(|mark| *mark > seen).await);
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // Each change is complete before the lock is released. After a panic, the set has one report too many at worst.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn set_gauge(partitions: usize) {
    metrics::gauge!("triton_ring_degraded_partitions").set(u32::try_from(partitions).unwrap_or(u32::MAX));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open(path: Option<PathBuf>) -> DegradedSet {
        DegradedSet::open(path, Duration::from_secs(60), TaskTracker::new())
    }

    fn node(number: u128) -> NodeId {
        NodeId::from_u128(number)
    }

    fn lacking(partition: u16, missing: u128) -> DegradedPartition {
        DegradedPartition::missing(PartitionId::new(partition), BTreeSet::from([node(missing)]))
    }

    fn with_fallback(partition: u16, fallback: u128) -> DegradedPartition {
        let fallback_replicas = BTreeSet::from([node(fallback)]);
        DegradedPartition { partition: PartitionId::new(partition), missing: BTreeSet::new(), fallback_replicas }
    }

    fn complete(partitions: &[u16]) -> BTreeSet<PartitionId> {
        partitions.iter().map(|partition| PartitionId::new(*partition)).collect()
    }

    #[tokio::test]
    async fn reports_of_a_partition_are_merged_and_stay_until_it_is_complete() {
        let set = open(None);
        set.add(lacking(7, 1));
        set.add(DegradedPartition { missing: BTreeSet::from([node(2)]), ..with_fallback(7, 9) });
        set.add(DegradedPartition::missing(PartitionId::new(8), BTreeSet::new()));
        set.wait(DegradedMark::default()).await;
        let seen = set.snapshot();
        assert_eq!(seen.partitions.len(), 1);
        assert_eq!(seen.partitions[0].missing, BTreeSet::from([node(1), node(2)]));
        set.remove(&complete(&[8]), seen.mark);
        assert_eq!(set.snapshot(), seen, "only partition 8 was found complete");
        assert_eq!(
            set.fallback_replicas(PartitionId::new(7)),
            BTreeSet::from([node(9)]),
            "a repair still needs to know the fallback replica"
        );
        set.remove(&complete(&[7]), seen.mark);
        assert!(set.snapshot().partitions.is_empty() && set.fallback_replicas(PartitionId::new(7)).is_empty());
    }

    #[tokio::test]
    async fn partition_reported_during_a_check_is_not_settled_by_it() {
        let set = open(None);
        for degraded in [lacking(7, 1), with_fallback(7, 9), lacking(8, 1)] {
            set.add(degraded);
        }
        let (first, second) = (set.snapshot(), set.snapshot());
        // The same partition and node, but perhaps another blob.
        set.add(lacking(7, 1));
        set.remove(&complete(&[7, 8]), first.mark);
        set.remove(&complete(&[7, 8]), second.mark);
        let left = set.snapshot();
        assert_eq!(left.partitions, [DegradedPartition { missing: BTreeSet::from([node(1)]), ..with_fallback(7, 9) }]);
        assert!(left.mark > second.mark);
    }

    #[tokio::test]
    async fn waiting_ends_with_the_next_report_for_everybody() {
        let set = open(None);
        set.add(lacking(7, 1));
        let seen = set.snapshot().mark;
        let report = async {
            tokio::task::yield_now().await;
            set.add(lacking(7, 1));
        };
        let limit = std::time::Duration::from_secs(30);
        let all = async { tokio::join!(set.wait(seen), set.wait(seen), report) };
        assert!(tokio::time::timeout(limit, all).await.is_ok());
        let next = set.wait(set.snapshot().mark);
        assert!(futures_util::FutureExt::now_or_never(next).is_none(), "there is nothing new");
    }

    #[tokio::test]
    async fn saved_partitions_are_loaded_after_a_crash_until_they_are_repaired() {
        let dir = tempfile::tempdir().unwrap();
        let open = || open(Some(dir.path().join("degraded.json")));
        let set = open();
        set.add(lacking(7, 1));
        set.save().await;
        set.add(lacking(8, 2));
        tokio::join!(set.save(), set.save(), set.save());
        assert_eq!(open().snapshot().partitions, [lacking(7, 1), lacking(8, 2)]);
        // The process that checked them may crash before they are repaired.
        let seen = set.snapshot();
        set.add(lacking(9, 3));
        set.save().await;
        let restarted = open();
        assert_eq!(restarted.snapshot().partitions, [lacking(7, 1), lacking(8, 2), lacking(9, 3)]);
        restarted.wait(DegradedMark::default()).await;
        set.remove(&complete(&[7, 8, 9]), seen.mark);
        set.save().await;
        assert_eq!(open().snapshot().partitions, [lacking(9, 3)]);
        restarted.remove(&complete(&[7, 8, 9]), restarted.snapshot().mark);
        restarted.save().await;
        assert!(open().snapshot().partitions.is_empty());
    }

    #[tokio::test]
    async fn repeated_report_writes_no_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("degraded.json");
        let set = open(Some(path.clone()));
        set.add(lacking(7, 1));
        set.save().await;
        std::fs::remove_file(&path).unwrap();
        set.add(lacking(7, 1));
        set.save().await;
        assert!(!path.exists());
        set.add(lacking(7, 2));
        set.save().await;
        assert!(path.exists());
    }

    #[tokio::test]
    async fn damaged_or_unwritable_file_stops_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("degraded.json");
        std::fs::write(&path, "{").unwrap();
        let set = open(Some(path.clone()));
        assert!(set.snapshot().partitions.is_empty());
        std::fs::remove_file(&path).unwrap();
        std::fs::create_dir(&path).unwrap();
        set.add(lacking(7, 1));
        set.save().await;
        assert_eq!(set.snapshot().partitions, [lacking(7, 1)]);
    }
}
