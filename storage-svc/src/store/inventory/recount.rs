//! Notices files that another program has removed or added, so that the digests describe the disk.
//!
//! A directory is listed only if its change time differs from that of its last check. The check runs before counts are
//! saved, and before the digests are sent after a read has missed.

use std::sync::atomic::Ordering;

use triton_api::{PartitionId, rest::layout::PARTITIONS};

use super::file_counts::is_recent;
use crate::store::{
    Store, StoreError,
    index::{PartitionDir, Pass},
};

impl Store {
    /// Records that a reader has asked for a missing blob. Most such blobs were never here.
    pub(in crate::store) fn record_miss(&self) {
        self.has_missed.store(true, Ordering::Relaxed);
    }

    pub(super) fn check_counts_after_miss(&self) {
        if self.has_missed.swap(false, Ordering::Relaxed) {
            self.check_counts();
        }
    }

    /// Counts again all partitions whose directories contradict their counts.
    pub(super) fn check_counts(&self) {
        for partition in (0..PARTITIONS).map(PartitionId::new) {
            if let Err(error) = self.check_count(partition) {
                tracing::warn!(%partition, %error, "cannot compare the count of a partition with its files");
            }
        }
    }

    fn check_count(&self, partition: PartitionId) -> Result<(), StoreError> {
        let (tally, changes, stamps) = {
            let ledger = self.ledger.lock(partition);
            let Some(tally) = ledger.tally() else { return Ok(()) };
            let stamps = self.stamps(partition)?;
            if ledger.checked_stamps == Some(stamps) {
                return Ok(());
            }
            (tally, ledger.changes(), stamps)
        };
        let dirs = [PartitionDir::blobs(partition), PartitionDir::tombstones(partition)];
        // Writers must not wait for a listing. If one of them is faster, the next check tries again.
        let [blobs, tombstones] = dirs.map(|dir| self.disk.list(&dir.path()).map(|names| names.len() as u64));
        let found = (blobs?, tombstones?);
        let mut ledger = self.ledger.lock(partition);
        if ledger.changes() != changes {
            return Ok(());
        }
        if found == (tally.blobs, tally.tombstones) {
            ledger.checked_stamps = (!is_recent(stamps)).then_some(stamps);
            return Ok(());
        }
        drop(ledger);
        tracing::warn!(%partition, counted = tally.blobs, found = found.0, "another program has changed a partition");
        let listed = dirs.into_iter().try_for_each(|dir| self.with_listing(dir, Pass::Begins, |_, _| ()));
        self.ledger.lock(partition).forget_counts();
        listed?;
        self.count_partition(partition).map(drop)
    }
}
