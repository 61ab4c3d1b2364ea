//! Counts the files on the disk, and saves the counts for the next process.
//!
//! `ledger.json` has the counts and digests of every partition, together with the change times of its two directories.
//! Adding or removing a name always changes that time. So a saved count is still valid if the times are unchanged.
//! After a clean stop, this holds for every partition; after a crash, for all that were not written since the file was
//! saved. The others are counted in the background. A start therefore costs about two thousand `stat` calls instead of
//! a million.
//!
//! Meanwhile `/v1/node` reports `counting`, and its sums are too low. After a crash, the node also reads the ends of
//! all files in the changed partitions, which can take hours. Until then, `/v1/partitions` marks them as `unreadable`,
//! and the leader repairs the others.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, PartitionId, rest::layout::PARTITIONS};

use super::{partition_ledger::Tally, set_digest::SetSum};
use crate::store::{
    Store, StoreError,
    disk::{
        FileIdentity, FileMetadata, Stamp,
        data_dir::{self, BLOBS, TOMBSTONES},
    },
};

const LEDGER: &str = "ledger.json";
const VERSION: u32 = 1;
/// Number of threads that visit the partitions at startup.
const THREADS: u16 = 8;
/// Attempts to count a partition, or to compute its digest, while it changes. After that, changes wait until the count
/// is done. A digest is returned but not kept.
const ATTEMPTS_MAX: usize = 3;
/// Directories that changed within this time are not saved. The file system clock advances in steps, so a later change
/// could get the same timestamp.
const RECENT_CHANGE_NANOS: i128 = 100_000_000;

#[derive(Debug, Serialize, Deserialize)]
struct LedgerFile {
    v: u32,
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

/// The result of reading a partition's directory.
#[derive(Debug, Default)]
struct Count {
    tally: Tally,
    /// Files whose length is impossible for a blob.
    invalid_files: Vec<(PathBuf, FileIdentity)>,
}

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
            if stamps == (entry.blobs_changed, entry.tombstones_changed) {
                let mut ledger = self.ledger.lock(entry.partition);
                let changes = ledger.changes();
                let LedgerEntry { blobs, bytes, tombstones, .. } = *entry;
                ledger.store_tally(Tally { blobs, bytes, tombstones }, changes);
                entry.blob_sum.map(|sum| ledger.store_blob_sum(SetSum::from_digest(sum), changes));
                entry.tombstone_sum.map(|sum| ledger.store_tombstone_sum(SetSum::from_digest(sum), changes));
            }
        }
        Ok(())
    }

    /// Counts uncounted partitions for about `budget`. Returns false if some are left.
    pub(crate) fn count_for(&self, budget: Duration) -> Result<bool, StoreError> {
        let began = Instant::now();
        Self::for_each_partition(&|partition| {
            if began.elapsed() < budget { self.count_partition(partition).map(drop) } else { Ok(()) }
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
        for attempt in 0..=ATTEMPTS_MAX {
            let ledger = self.ledger.lock(partition);
            if let Some(tally) = ledger.tally() {
                return Ok(tally);
            }
            let changes = ledger.changes();
            // The last attempt keeps the lock, so that no change can overtake it.
            let held_lock = (attempt == ATTEMPTS_MAX).then_some(ledger);
            let count = self.count(partition)?;
            if held_lock.unwrap_or_else(|| self.ledger.lock(partition)).store_tally(count.tally, changes) {
                for (path, identity) in count.invalid_files {
                    self.quarantine(partition, &path, identity, "its length is impossible for a blob")?;
                }
            }
        }
        Ok(self.ledger.lock(partition).tally().unwrap_or_default())
    }

    fn count(&self, partition: PartitionId) -> Result<Count, StoreError> {
        let folder = data_dir::partition_path(BLOBS, partition);
        let mut count = Count::default();
        for file_name in self.disk.list(&folder)? {
            let path = folder.join(file_name);
            let Some(FileMetadata { identity, len_bytes }) = self.disk.metadata_at(&path)? else { continue };
            let payload_bytes = crate::store::format::payload_bytes_of(len_bytes);
            count.tally.blobs += 1;
            count.tally.bytes += payload_bytes.unwrap_or(0);
            if payload_bytes.is_none() {
                count.invalid_files.push((path, identity));
            }
        }
        count.tally.tombstones = self.disk.list(&data_dir::partition_path(TOMBSTONES, partition))?.len() as u64;
        Ok(count)
    }

    /// Writes `ledger.json` unless nothing has changed since change count `saved_changes`. Returns the change count
    /// that was saved.
    pub(crate) fn save_ledger(&self, saved_changes: Option<u64>) -> Result<u64, StoreError> {
        let changes = self.ledger.changes();
        if saved_changes == Some(changes) || self.disk.is_read_only() {
            return Ok(changes);
        }
        let entries = (0..PARTITIONS).map(|partition| self.ledger_entry(PartitionId::new(partition)));
        let partitions = entries.filter_map(Result::transpose).collect::<Result<Vec<_>, _>>()?;
        let json = serde_json::to_vec(&LedgerFile { v: VERSION, partitions }).expect("a ledger is plain JSON");
        data_dir::write_durably(&self.disk, Path::new(LEDGER), json)?;
        Ok(changes)
    }

    /// `None` if a later change could get the same timestamp.
    fn ledger_entry(&self, partition: PartitionId) -> Result<Option<LedgerEntry>, StoreError> {
        // While the lock is held, no name is added or removed.
        let ledger = self.ledger.lock(partition);
        let Some(tally) = ledger.tally().filter(|_| !ledger.has_unsynced()) else { return Ok(None) };
        let (blobs_changed, tombstones_changed) = self.stamps(partition)?;
        let recent_since = Timestamp::now().as_nanosecond() - RECENT_CHANGE_NANOS;
        if [blobs_changed, tombstones_changed].iter().flatten().any(|stamp| stamp.nanosecond() > recent_since) {
            return Ok(None);
        }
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

    fn stamps(&self, partition: PartitionId) -> Result<(Option<Stamp>, Option<Stamp>), StoreError> {
        let stamp = |folder| self.disk.stamp_at(&data_dir::partition_path(folder, partition));
        Ok((stamp(BLOBS)?, stamp(TOMBSTONES)?))
    }

    /// The digest of a partition's blobs and tombstones. Reads the files only if it is unknown.
    pub(crate) fn partition_sum(&self, partition: PartitionId) -> Result<SetSum, StoreError> {
        let tombstone_sum = self.tombstone_sum(partition)?;
        let (mut known_blobs, mut sum) = (HashMap::new(), SetSum::default());
        // Reading can take minutes. If the partition changes meanwhile, the next attempt reads only the new blobs.
        for _ in 0..ATTEMPTS_MAX {
            let (known, changes) = {
                let ledger = self.ledger.lock(partition);
                (ledger.blob_sum(), ledger.changes())
            };
            if let Some(known) = known {
                return Ok(known.plus(tombstone_sum));
            }
            sum = self.read_blob_sum(partition, &mut known_blobs)?;
            if self.ledger.lock(partition).store_blob_sum(sum, changes) {
                break;
            }
        }
        // If changes overtake every attempt, the digest is still a correct answer for a moment ago, but it is not kept.
        Ok(sum.plus(tombstone_sum))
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

    /// Reads the blobs that are not in `known_blobs`, and adds them to it.
    fn read_blob_sum(
        &self,
        partition: PartitionId,
        known_blobs: &mut HashMap<String, SetSum>,
    ) -> Result<SetSum, StoreError> {
        let mut sum = SetSum::default();
        for name in self.disk.list(&data_dir::partition_path(BLOBS, partition))? {
            if let Some(blob) = known_blobs.get(&name) {
                sum = sum.plus(*blob);
                continue;
            }
            let Some(key) = self.key_of_file(partition, BLOBS, &name)? else { continue };
            match self.describe(&key) {
                Ok(found) => {
                    let blob = SetSum::of_blob(&key, found.hash);
                    sum = sum.plus(blob);
                    known_blobs.insert(name, blob);
                }
                Err(StoreError::NotFound(_) | StoreError::Corrupt { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(sum)
    }
}
