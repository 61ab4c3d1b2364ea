//! Counts the files on the disk, and saves the counts for the next process.
//!
//! `ledger.json` has the counts and digests of every partition, together with the change times of its two directories.
//! Adding or removing a name always changes that time. So a saved count is still valid if the times are unchanged.
//! After a clean stop, this holds for every partition; after a crash, for all that were not written since the file was
//! saved. The others are counted in the background. A start therefore costs about two thousand `stat` calls instead of
//! a million.
//!
//! The index does not know that a crash has emptied a file. So a count also checks the lengths of the blobs that are
//! newer than the saved count, or of all blobs if there is none.
//!
//! Meanwhile `/v1/node` reports `counting`, and its sums are too low. The node also reads the ends of the files that the
//! index lacks. Until then, `/v1/partitions` marks their partitions as `unreadable`, and the leader repairs the others.

use std::{
    collections::HashMap,
    path::Path,
    time::{Duration, Instant},
};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, BlobKey, PartitionId, rest::layout::PARTITIONS};

use super::{partition_ledger::Tally, set_digest::SetSum};
use crate::store::{
    Store, StoreError,
    disk::{
        FileMetadata, Stamp,
        data_dir::{self, BLOBS, LEDGER, TOMBSTONES},
    },
    format::{file_name::file_name, payload_bytes_of},
    index::{Entry, Listing, PartitionDir, Pass, Summary},
};

const VERSION: u32 = 1;
/// Number of threads that visit the partitions at startup.
const THREADS: u16 = 8;
/// With up to this many unread files, a count also computes the digest, which would otherwise need a second listing.
const UNREAD_FILES_MAX: usize = 32;
/// Directories that changed within this time are not saved. The file system clock advances in steps, so a later change
/// could get the same timestamp.
const RECENT_CHANGE_NANOS: i128 = 100_000_000;

#[derive(Debug, Serialize, Deserialize)]
struct LedgerFile {
    v: u32,
    #[serde(default)]
    saved_at: Timestamp,
    partitions: Vec<LedgerEntry>,
}

/// The saved state of one partition.
#[derive(Debug, Serialize, Deserialize)]
struct LedgerEntry {
    partition: PartitionId,
    blobs: u64,
    bytes: u64,
    tombstones: u64,
    /// The digest of the blobs, or `None` if it has not been computed yet.
    #[serde(rename = "sum")]
    blob_sum: Option<BlobHash>,
    /// The digest of the tombstones.
    #[serde(rename = "graves")]
    tombstone_sum: Option<BlobHash>,
    blobs_changed: Option<Stamp>,
    tombstones_changed: Option<Stamp>,
}

/// The stamps of the directories of a partition: of its blobs, and of its tombstones.
pub(super) type Stamps = (Option<Stamp>, Option<Stamp>);

/// An operation that runs on every partition.
type PartitionTask<'a> = &'a (dyn Fn(PartitionId) -> Result<(), StoreError> + Sync);

impl Store {
    /// Loads the saved counts that are still valid.
    pub(crate) fn load_ledger(&self) -> Result<(), StoreError> {
        let Some(content) = self.disk.read_small(Path::new(LEDGER))? else { return Ok(()) };
        // An unreadable ledger only means that the partitions must be counted again.
        let Ok(file) = serde_json::from_slice::<LedgerFile>(&content) else { return Ok(()) };
        for entry in file.partitions.iter().filter(|entry| file.v == VERSION && entry.partition.get() < PARTITIONS) {
            let stamps = self.stamps(entry.partition)?;
            let mut ledger = self.ledger.lock(entry.partition);
            ledger.intact_until = file.saved_at;
            if stamps == (entry.blobs_changed, entry.tombstones_changed) {
                let changes = ledger.changes();
                let LedgerEntry { blobs, bytes, tombstones, .. } = *entry;
                ledger.store_tally(Tally { blobs, bytes, tombstones });
                ledger.checked_stamps = Some(stamps);
                if let Some(sum) = entry.blob_sum {
                    ledger.store_blob_sum(SetSum::from_digest(sum));
                }
                entry.tombstone_sum.map(|sum| ledger.store_tombstone_sum(SetSum::from_digest(sum), changes));
            }
        }
        Ok(())
    }

    /// Counts uncounted partitions for about `budget`. Returns false if some are left.
    pub(crate) fn count_for(&self, budget: Duration) -> Result<bool, StoreError> {
        let began = Instant::now();
        Self::for_each_partition(&|partition| {
            let is_counted = self.ledger.lock(partition).tally().is_some();
            if is_counted
                || began.elapsed() >= budget
                || self.throttle.run(|| self.count_partition(partition))?.blobs == 0
            {
                return Ok(());
            }
            let dir = PartitionDir::blobs(partition);
            if self.with_listing(dir, Pass::Continues, |listing, _| listing.unread().count())? <= UNREAD_FILES_MAX {
                self.digest(partition, Instant::now());
            }
            Ok(())
        })?;
        Ok(self.ledger.total().1 == 0)
    }

    /// Runs `step` on every partition, on several threads.
    pub(crate) fn for_each_partition(step: PartitionTask<'_>) -> Result<(), StoreError> {
        let run_thread = |thread: u16| {
            let mut partitions = (thread..PARTITIONS).step_by(usize::from(THREADS));
            partitions.try_for_each(|partition| step(PartitionId::new(partition)))
        };
        std::thread::scope(|scope| {
            let threads: Vec<_> = (0..THREADS).map(|thread| scope.spawn(move || run_thread(thread))).collect();
            let done = threads.into_iter().map(|thread| thread.join().unwrap_or_else(|p| std::panic::resume_unwind(p)));
            done.collect::<Result<Vec<()>, _>>().map(drop)
        })
    }

    /// Counts a partition if that has not been done yet. Moves files that cannot be blobs to quarantine.
    pub(crate) fn count_partition(&self, partition: PartitionId) -> Result<Tally, StoreError> {
        let dir = PartitionDir::blobs(partition);
        let count_tombstones = || self.tombstone_files(partition).map(|names| names.len() as u64);
        let mut measured: HashMap<String, Option<u64>> = HashMap::new();
        self.check_recent_lengths(partition)?;
        // Each round measures the files that the index lacks. New files are in the index, so changes add no rounds.
        loop {
            let changes = {
                let ledger = self.ledger.lock(partition);
                if let Some(tally) = ledger.tally() {
                    return Ok(tally);
                }
                ledger.changes()
            };
            let tombstones = count_tombstones()?;
            let unmeasured = self.with_listing(dir, Pass::Continues, |listing, ledger| {
                let (tally, unmeasured) = tally_of(listing, &measured);
                if unmeasured.is_empty() {
                    let tombstones = if ledger.changes() == changes { tombstones } else { count_tombstones()? };
                    ledger.store_tally(Tally { tombstones, ..tally });
                }
                Ok::<_, StoreError>(unmeasured)
            })??;
            for name in unmeasured {
                let len_bytes = self.measure(partition, &name)?;
                measured.insert(name, len_bytes);
            }
        }
    }

    /// Moves the indexed files to quarantine that a crash has emptied.
    fn check_recent_lengths(&self, partition: PartitionId) -> Result<(), StoreError> {
        if self.ledger.lock(partition).tally().is_some() {
            return Ok(());
        }
        let names = self.with_listing(PartitionDir::blobs(partition), Pass::Continues, |listing, ledger| {
            let is_recent = |entry: &Entry| entry.summary.is_some_and(|summary| summary.at >= ledger.intact_until);
            let recent = listing.entries.iter().filter(|(_, entry)| is_recent(entry));
            recent.map(|(key, _)| file_name(key)).collect::<Vec<_>>()
        })?;
        names.iter().try_for_each(|name| self.measure(partition, name).map(drop))
    }

    /// The length of a file's payload. `None` if the file is gone, or is in quarantine now.
    fn measure(&self, partition: PartitionId, name: &str) -> Result<Option<u64>, StoreError> {
        let path = data_dir::partition_path(BLOBS, partition).join(name);
        let Some(FileMetadata { identity, len_bytes }) = self.disk.metadata_at(&path)? else { return Ok(None) };
        let payload_bytes = payload_bytes_of(len_bytes);
        if payload_bytes.is_none() {
            self.quarantine(partition, &path, identity, "its length is impossible for a blob")?;
        }
        Ok(payload_bytes)
    }

    /// Saves the index, and writes `ledger.json` unless nothing has changed since change count `saved_changes`. Returns
    /// the change count that was saved.
    pub(crate) fn save_ledger(&self, saved_changes: Option<u64>) -> Result<u64, StoreError> {
        self.check_counts();
        self.save_index(1);
        let changes = self.ledger.changes();
        if saved_changes == Some(changes) || self.disk.is_read_only() {
            return Ok(changes);
        }
        let saved_at = Timestamp::now();
        let entries = (0..PARTITIONS).map(|partition| self.ledger_entry(PartitionId::new(partition)));
        let partitions = entries.filter_map(Result::transpose).collect::<Result<Vec<_>, _>>()?;
        let json =
            serde_json::to_vec(&LedgerFile { v: VERSION, saved_at, partitions }).expect("a ledger is plain JSON");
        data_dir::write_durably(&self.disk, Path::new(LEDGER), json)?;
        Ok(changes)
    }

    /// `None` if the directories have changed since their last check.
    fn ledger_entry(&self, partition: PartitionId) -> Result<Option<LedgerEntry>, StoreError> {
        // While the lock is held, no name is added or removed.
        let ledger = self.ledger.lock(partition);
        let Some(tally) = ledger.tally().filter(|_| !ledger.has_unsynced()) else { return Ok(None) };
        let stamps = self.stamps(partition)?;
        if ledger.checked_stamps != Some(stamps) {
            return Ok(None);
        }
        let (blobs_changed, tombstones_changed) = stamps;
        let Tally { blobs, bytes, tombstones } = tally;
        Ok(Some(LedgerEntry {
            partition,
            blobs,
            bytes,
            tombstones,
            blob_sum: ledger.blob_sum().map(SetSum::digest),
            tombstone_sum: ledger.tombstone_sum().map(SetSum::digest),
            blobs_changed,
            tombstones_changed,
        }))
    }

    pub(super) fn stamps(&self, partition: PartitionId) -> Result<Stamps, StoreError> {
        let stamp = |folder| self.disk.stamp_at(&data_dir::partition_path(folder, partition));
        Ok((stamp(BLOBS)?, stamp(TOMBSTONES)?))
    }

    /// The digest of a partition's blobs and tombstones. Reads the files only if it is unknown.
    pub(crate) fn partition_sum(&self, partition: PartitionId) -> Result<SetSum, StoreError> {
        Ok(self.tombstone_sum(partition)?.plus(self.blob_sum(partition)?))
    }

    /// The digest of a partition's tombstones.
    pub(crate) fn tombstone_sum(&self, partition: PartitionId) -> Result<SetSum, StoreError> {
        let (known, changes) = {
            let ledger = self.ledger.lock(partition);
            (ledger.tombstone_sum(), ledger.changes())
        };
        if let Some(sum) = known {
            return Ok(sum);
        }
        let mut sum = SetSum::default();
        for name in self.disk.list(&data_dir::partition_path(TOMBSTONES, partition))? {
            let key = self.key_of_file(partition, TOMBSTONES, &name)?;
            sum = key.map_or(sum, |key| sum.plus(SetSum::of_tombstone(&key)));
        }
        self.ledger.lock(partition).store_tombstone_sum(sum, changes);
        Ok(sum)
    }

    fn blob_sum(&self, partition: PartitionId) -> Result<SetSum, StoreError> {
        let dir = PartitionDir::blobs(partition);
        let mut read: HashMap<BlobKey, Option<Summary>> = HashMap::new();
        // The rounds work like those of a count.
        loop {
            if let Some(sum) = self.ledger.lock(partition).blob_sum() {
                return Ok(sum);
            }
            let mut unread = self.with_listing(dir, Pass::Continues, |listing, ledger| {
                let (sum, unread) = sum_of(listing, &read);
                if unread.is_empty() {
                    ledger.store_blob_sum(sum);
                }
                unread
            })?;
            unread.sort_by_key(|(_, entry)| entry.inode);
            for (key, entry) in unread {
                let summary = self.throttle.run(|| self.read_summary(dir, &key, entry))?;
                read.insert(key, summary);
            }
        }
    }
}

/// Returns true if a later change could get the same timestamp.
pub(super) fn is_recent((blobs, tombstones): Stamps) -> bool {
    let recent_since = Timestamp::now().as_nanosecond() - RECENT_CHANGE_NANOS;
    [blobs, tombstones].iter().flatten().any(|stamp| stamp.nanosecond() > recent_since)
}

/// Counts the blobs. Also returns the names whose length is still unknown.
fn tally_of(listing: &Listing, measured: &HashMap<String, Option<u64>>) -> (Tally, Vec<String>) {
    let summaries = listing.entries.values().filter_map(|entry| entry.summary);
    let mut lengths: Vec<u64> = summaries.map(|summary| summary.len_bytes).collect();
    let mut unmeasured = Vec::new();
    for name in listing.unread().map(|(key, _)| file_name(key)).chain(listing.keyless.iter().cloned()) {
        match measured.get(&name) {
            Some(len_bytes) => lengths.extend(len_bytes),
            None => unmeasured.push(name),
        }
    }
    (Tally { blobs: lengths.len() as u64, bytes: lengths.iter().sum(), tombstones: 0 }, unmeasured)
}

/// The digest of the blobs. Also returns the entries whose hash is still unknown.
fn sum_of(listing: &Listing, read: &HashMap<BlobKey, Option<Summary>>) -> (SetSum, Vec<(BlobKey, Entry)>) {
    let mut sum = SetSum::default();
    let mut unread = Vec::new();
    for (key, entry) in &listing.entries {
        if let Some(summary) = entry.summary.or_else(|| *read.get(key)?) {
            sum = sum.plus(SetSum::of_blob(key, summary.hash));
        } else if !read.contains_key(key) {
            unread.push((key.clone(), *entry));
        }
    }
    (sum, unread)
}
