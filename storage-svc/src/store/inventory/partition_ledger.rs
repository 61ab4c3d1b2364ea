//! In-memory counts and digests per partition, and the lock that orders the changes of a partition.
//!
//! After startup, a partition is uncounted until it has been counted, or until a valid count of an earlier process has
//! been loaded.

use std::{
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use jiff::Timestamp;
use triton_api::{BlobHash, BlobKey, PartitionId, rest::layout::PARTITIONS};

use super::{file_counts::Stamps, set_digest::SetSum};
use crate::store::{
    format::file_name::file_name,
    index::{Entry, Kind, Listing, PendingChanges, Summary},
};

/// How long to wait before computing a failed digest again, because a failing read can take many seconds. The wait
/// starts short, so that a brief fault does not delay the repair for minutes. It doubles with every failure.
pub(crate) const RETRY_DELAY_MIN: Duration = Duration::from_secs(10);
pub(crate) const RETRY_DELAY_MAX: Duration = Duration::from_secs(300);

/// A failed attempt to compute a digest.
#[derive(Debug, Clone, Copy)]
struct FailedDigest {
    tried_at: Instant,
    /// The partition's change count at that time.
    changes: u64,
    retry_delay: Duration,
}

/// The amount of data in a partition or a store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) blobs: u64,
    /// Payload bytes of all blobs.
    pub(crate) bytes: u64,
    pub(crate) tombstones: u64,
}

/// The state of one partition.
#[derive(Debug, Default)]
pub(crate) struct PartitionLedger {
    tally: Option<Tally>,
    /// Grows with every change. Results computed at an older count are discarded.
    changes: u64,
    blob_sum: Option<SetSum>,
    /// The digest of the tombstones alone.
    tombstone_sum: Option<SetSum>,
    /// Set if the last attempt to compute the digest failed.
    unreadable: Option<FailedDigest>,
    /// Renames whose directory has not been synced yet.
    unsynced: u32,
    /// Changes whenever caches must check their blobs again. Also read without the lock.
    invalidations: Arc<AtomicU64>,
    pending_blobs: PendingChanges,
    pending_tombstones: PendingChanges,
    /// The time of the oldest delete with a tombstone, in seconds since the Unix epoch. 0 if it is unknown.
    pub(crate) oldest_delete: i64,
    /// The stamps with which the directories last agreed with the counts.
    pub(super) checked_stamps: Option<Stamps>,
    /// The blobs from before this time are part of a saved count, so they were on the disk before any crash.
    pub(super) intact_until: Timestamp,
}

impl PartitionLedger {
    pub(crate) fn pending(&mut self, kind: Kind) -> &mut PendingChanges {
        match kind {
            Kind::Blob => &mut self.pending_blobs,
            Kind::Tombstone => &mut self.pending_tombstones,
        }
    }

    /// Takes the counts and the digest from a current listing of the blobs, if it has all summaries. So an error in them
    /// does not last, and a file that another program has removed gets repaired.
    pub(crate) fn check_against(&mut self, listing: &Listing) {
        let mut sum = SetSum::default();
        let mut bytes = 0;
        for (key, entry) in &listing.entries {
            let Some(summary) = entry.summary else { return };
            sum = sum.plus(SetSum::of_blob(key, summary.hash));
            bytes += summary.len_bytes;
        }
        self.blob_sum = Some(sum);
        if listing.keyless.is_empty() {
            self.tally = self.tally.map(|tally| Tally { blobs: listing.entries.len() as u64, bytes, ..tally });
        }
    }

    pub(super) fn forget_counts(&mut self) {
        self.forget_blob_sum();
        self.tally = None;
        self.tombstone_sum = None;
        self.invalidate_caches();
    }

    pub(crate) fn forget_blob_sum(&mut self) {
        self.changes += 1;
        self.blob_sum = None;
    }

    /// The amount of data, or `None` if the partition has not been counted yet.
    pub(crate) fn tally(&self) -> Option<Tally> {
        self.tally
    }

    pub(crate) fn changes(&self) -> u64 {
        self.changes
    }

    /// The digest of the blobs, or `None` if the files must be read first.
    pub(crate) fn blob_sum(&self) -> Option<SetSum> {
        self.blob_sum
    }

    pub(crate) fn store_tally(&mut self, tally: Tally) {
        self.tally = Some(tally);
    }

    /// The digest of the tombstones, or `None` if the files must be read first.
    pub(crate) fn tombstone_sum(&self) -> Option<SetSum> {
        self.tombstone_sum
    }

    pub(crate) fn store_blob_sum(&mut self, sum: SetSum) {
        self.blob_sum = Some(sum);
    }

    /// Stores a digest of the tombstones made at change count `changes`. Returns false if the partition has changed
    /// since.
    pub(crate) fn store_tombstone_sum(&mut self, sum: SetSum, changes: u64) -> bool {
        let is_current = self.changes == changes;
        if is_current {
            self.tombstone_sum = Some(sum);
        }
        is_current
    }

    /// Records if the digest could be computed at time `now` and change count `changes`. Returns true if this is the
    /// first failure after a success.
    pub(crate) fn set_unreadable(&mut self, is_unreadable: bool, now: Instant, changes: u64) -> bool {
        let before = self.unreadable.take();
        let retry_delay = before.map_or(RETRY_DELAY_MIN, |before| (before.retry_delay * 2).min(RETRY_DELAY_MAX));
        self.unreadable = is_unreadable.then_some(FailedDigest { tried_at: now, changes, retry_delay });
        before.is_none() && is_unreadable
    }

    /// Returns true if the last attempt failed recently and nothing has changed since.
    pub(crate) fn is_unreadable(&self, now: Instant) -> bool {
        self.unreadable.is_some_and(|FailedDigest { tried_at, changes, retry_delay }| {
            changes == self.changes && now.saturating_duration_since(tried_at) < retry_delay
        })
    }

    /// Clears the failure, because the data can be read again.
    pub(crate) fn clear_unreadable(&mut self) {
        self.unreadable = None;
    }

    pub(crate) fn has_unsynced(&self) -> bool {
        self.unsynced > 0
    }

    /// Counts a blob whose directory is not synced yet. [`Self::names_synced`] must follow.
    pub(crate) fn blob_published(&mut self, key: &BlobKey, inode: u64, summary: Summary) {
        self.pending_blobs.added(key, Entry { inode, summary: Some(summary) });
        self.update_tally(|tally| {
            tally.blobs += 1;
            tally.bytes += summary.len_bytes;
        });
        self.blob_sum = self.blob_sum.map(|sum| sum.plus(SetSum::of_blob(key, summary.hash)));
        self.unsynced += 1;
    }

    pub(crate) fn names_synced(&mut self, names: u32) {
        self.unsynced = self.unsynced.saturating_sub(names);
    }

    /// Makes caches check their blobs of this partition again.
    pub(crate) fn invalidate_caches(&mut self) {
        self.invalidations.fetch_add(1, Ordering::AcqRel);
    }

    /// Removes a blob from the counts and invalidates caches. `known` has its key and hash if its file could still be
    /// read.
    pub(crate) fn blob_removed(&mut self, name: &str, known: Option<(&BlobKey, BlobHash)>, len_bytes: u64) {
        self.pending_blobs.removed(name);
        self.update_tally(|tally| {
            tally.blobs = tally.blobs.saturating_sub(1);
            tally.bytes = tally.bytes.saturating_sub(len_bytes);
        });
        self.invalidate_caches();
        self.blob_sum = self.blob_sum.zip(known).map(|(sum, (key, hash))| sum.minus(SetSum::of_blob(key, hash)));
    }

    pub(crate) fn tombstone_added(&mut self, key: &BlobKey, inode: u64, summary: Summary) {
        self.pending_tombstones.added(key, Entry { inode, summary: Some(summary) });
        self.oldest_delete = self.oldest_delete.min(summary.at.as_second());
        self.update_tally(|tally| tally.tombstones += 1);
        self.tombstone_sum = self.tombstone_sum.map(|sum| sum.plus(SetSum::of_tombstone(key)));
    }

    pub(crate) fn tombstone_removed(&mut self, key: &BlobKey) {
        self.pending_tombstones.removed(&file_name(key));
        self.update_tally(|tally| tally.tombstones = tally.tombstones.saturating_sub(1));
        self.tombstone_sum = self.tombstone_sum.map(|sum| sum.minus(SetSum::of_tombstone(key)));
    }

    fn update_tally(&mut self, change: impl FnOnce(&mut Tally)) {
        self.changes += 1;
        self.tally.as_mut().map(change);
    }
}

/// The ledgers of all partitions.
#[derive(Debug)]
pub(crate) struct Ledger {
    partitions: Vec<Mutex<PartitionLedger>>,
    /// The invalidation counters of the partitions, in the same order.
    invalidations: Vec<Arc<AtomicU64>>,
}

impl Ledger {
    pub(crate) fn new() -> Self {
        let invalidations: Vec<Arc<AtomicU64>> = (0..PARTITIONS).map(|_| Arc::default()).collect();
        let ledger = |count| Mutex::new(PartitionLedger { invalidations: Arc::clone(count), ..Default::default() });
        Self { partitions: invalidations.iter().map(ledger).collect(), invalidations }
    }

    /// Locks a partition. Every operation that publishes or removes one of its names holds this lock.
    ///
    /// # Panics
    /// Panics if the partition is not below `PARTITIONS`. Callers use `check_partition` first.
    pub(crate) fn lock(&self, partition: PartitionId) -> MutexGuard<'_, PartitionLedger> {
        self.partitions[usize::from(partition.get())].lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes whenever caches must check their blobs of this partition again.
    pub(crate) fn invalidations(&self, partition: PartitionId) -> u64 {
        self.invalidations.get(usize::from(partition.get())).map_or(0, |count| count.load(Ordering::Acquire))
    }

    /// The sum over all counted partitions, and the number of uncounted ones.
    pub(crate) fn total(&self) -> (Tally, u16) {
        (0..PARTITIONS).fold((Tally::default(), 0), |(sum, uncounted), partition| {
            let Some(tally) = self.lock(PartitionId::new(partition)).tally() else { return (sum, uncounted + 1) };
            let blobs = sum.blobs + tally.blobs;
            let bytes = sum.bytes + tally.bytes;
            (Tally { blobs, bytes, tombstones: sum.tombstones + tally.tombstones }, uncounted)
        })
    }

    /// The number of changes in all partitions since startup.
    pub(crate) fn changes(&self) -> u64 {
        (0..PARTITIONS).map(|partition| self.lock(PartitionId::new(partition)).changes()).sum()
    }
}
