//! Copies whose last read failed. The node reads them again and moves them to quarantine if the disk still fails.
//!
//! A bad sector fails every read, while the file's name and usually its footer stay intact. Without this check, such a
//! copy would count as a valid one forever. Once it is in `quarantine/`, it counts as missing, and the repair pulls
//! another copy into a new file. Nothing is written to the bad sector, and nothing is deleted.
//!
//! At most 1% of the blobs are moved per day, but at least 16. More failures mean that the disk itself is broken.

use std::{
    collections::HashMap,
    fs::File,
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use triton_api::{BlobKey, PartitionId};

use super::{
    Store, StoreError,
    disk::{
        FileIdentity,
        data_dir::{self, BLOBS},
    },
};

/// Delay before the second read. Brief faults, such as a link reset, are over by then.
pub(super) const RETRY_DELAY: Duration = Duration::from_secs(10);
/// Delay before the next check of a copy that could not be moved.
const LATE_RETRY_DELAY: Duration = Duration::from_secs(300);
/// Maximum number of suspects. If there are more, no copy on this disk can be relied on.
pub(super) const SUSPECTS_MAX: usize = 1024;
/// Bytes per read.
const CHUNK_BYTES: u64 = 1024 * 1024;
/// The period for which [`DAILY_LIMIT_MIN`] and the percentage of [`DailyLimit`] apply.
const DAY: Duration = Duration::from_secs(24 * 60 * 60);
/// Number of copies that may be moved per day even on a small node.
pub(super) const DAILY_LIMIT_MIN: u64 = 16;

/// The suspects and the time of their next check.
#[derive(Debug, Default)]
pub(super) struct Suspects {
    list: Mutex<List>,
    /// Avoids taking the lock while there are no suspects.
    has_entries: AtomicBool,
    daily_limit: Mutex<DailyLimit>,
}

#[derive(Debug, Default)]
struct List {
    retry_at: HashMap<BlobKey, Instant>,
    /// Set if a suspect did not fit into the list. Until the list is empty, any copy could be the missing one.
    has_overflowed: bool,
}

impl Suspects {
    /// Records that a read of a copy has failed.
    pub(super) fn add(&self, key: &BlobKey, now: Instant) {
        let mut list = self.list();
        if list.retry_at.len() < SUSPECTS_MAX {
            list.retry_at.entry(key.clone()).or_insert(now + RETRY_DELAY);
            self.has_entries.store(true, Ordering::Release);
        } else if !list.retry_at.contains_key(key) {
            list.has_overflowed = true;
        }
    }

    /// Clears a suspect, because there is a new copy or the failure was temporary.
    pub(super) fn remove(&self, key: &BlobKey) {
        if self.has_entries.load(Ordering::Acquire) {
            let mut list = self.list();
            list.retry_at.remove(key);
            let has_entries = !list.retry_at.is_empty();
            list.has_overflowed &= has_entries;
            self.has_entries.store(has_entries, Ordering::Release);
        }
    }

    /// Returns an error if a read of this copy has failed, or may have failed because the list overflowed.
    pub(super) fn ensure_not_suspect(&self, key: &BlobKey) -> Result<(), StoreError> {
        if !self.has_entries.load(Ordering::Acquire) {
            return Ok(());
        }
        let list = self.list();
        let is_suspect = list.has_overflowed || list.retry_at.contains_key(key);
        if is_suspect { Err(StoreError::Unreadable(key.clone())) } else { Ok(()) }
    }

    fn list(&self) -> MutexGuard<'_, List> {
        self.list.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn daily_limit(&self) -> MutexGuard<'_, DailyLimit> {
        self.daily_limit.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn take_due(&self, now: Instant) -> Vec<BlobKey> {
        if !self.has_entries.load(Ordering::Acquire) {
            return Vec::new();
        }
        let mut list = self.list();
        let due = list.retry_at.iter_mut().filter(|(_, at)| **at <= now);
        due.map(|(key, at)| {
            *at = now + LATE_RETRY_DELAY;
            key.clone()
        })
        .collect()
    }
}

/// Limits how many unreadable copies are moved to quarantine. If more copies cannot be read, the whole disk or its
/// cable is probably at fault.
#[derive(Debug, Default)]
struct DailyLimit {
    day_start: Option<Instant>,
    used: u64,
}

impl DailyLimit {
    /// Returns true if another copy may be moved today. The limit is 1% of all blobs.
    fn is_available(&mut self, blobs: u64, now: Instant) -> bool {
        if self.day_start.is_none_or(|began| now.saturating_duration_since(began) >= DAY) {
            *self = Self { day_start: Some(now), used: 0 };
        }
        self.used < DAILY_LIMIT_MIN.max(blobs / 100)
    }

    /// Uses up one of today's moves, if any is left.
    fn take(&mut self, blobs: u64, now: Instant) -> bool {
        let is_available = self.is_available(blobs, now);
        self.used += u64::from(is_available);
        is_available
    }
}

/// A file that the disk fails to return.
#[derive(Debug)]
pub(crate) struct UnreadableCopy {
    pub(crate) key: BlobKey,
    pub(crate) partition: PartitionId,
    identity: FileIdentity,
    /// Kept open so that the kernel cannot give its inode to another file.
    _file: File,
}

impl Store {
    /// The suspects whose check is due. Each is returned again later unless it is cleared or moved.
    pub(crate) fn due_suspects(&self, now: Instant) -> Vec<BlobKey> {
        self.suspects.take_due(now)
    }

    /// Reads a suspect's copy from start to end. Returns the file if the disk still fails. Otherwise the copy is
    /// intact, gone or in quarantine, and no longer a suspect.
    pub(crate) fn retry_read(&self, key: &BlobKey) -> Result<Option<UnreadableCopy>, StoreError> {
        let partition = triton_placement::partition_of(key);
        let path = data_dir::key_path(BLOBS, partition, key);
        let file = self.disk.open(&path)?;
        match (self.read_completely(key), file) {
            (Err(StoreError::Disk(error)), Some(file)) if error.is_unreadable() => {
                let identity = self.disk.metadata(&path, &file)?.identity;
                Ok(Some(UnreadableCopy { key: key.clone(), partition, identity, _file: file }))
            }
            (Ok(()) | Err(StoreError::NotFound(_) | StoreError::Corrupt { .. }), _) => {
                self.suspects.remove(key);
                self.ledger.lock(partition).clear_unreadable();
                Ok(None)
            }
            (Err(error), _) => Err(error),
        }
    }

    fn read_completely(&self, key: &BlobKey) -> Result<(), StoreError> {
        let blob = self.open_to_check(key)?;
        let len_bytes = blob.description().len_bytes;
        let mut start = 0;
        while start < len_bytes {
            let end = len_bytes.min(start + CHUNK_BYTES);
            drop(blob.read(&(start..end))?);
            start = end;
        }
        Ok(())
    }

    /// Returns true if another copy may be moved to quarantine today. Otherwise there is no point in checking other
    /// nodes for the blob.
    pub(crate) fn may_quarantine(&self, now: Instant) -> bool {
        let blobs = self.ledger.total().0.blobs;
        !self.disk.is_read_only() && self.suspects.daily_limit().is_available(blobs, now)
    }

    /// Moves an unreadable copy to quarantine. Returns false if the daily limit is reached, because then the disk
    /// itself must be at fault.
    ///
    /// The caller has verified that another node has the blob.
    pub(crate) fn quarantine_unreadable(&self, copy: &UnreadableCopy, now: Instant) -> Result<bool, StoreError> {
        // On a read-only disk, a crash could undo the move, and no replacement could be stored.
        self.ensure_not_read_only()?;
        let blobs = self.ledger.total().0.blobs;
        if !self.suspects.daily_limit().take(blobs, now) {
            return Ok(false);
        }
        let path = data_dir::key_path(BLOBS, copy.partition, &copy.key);
        self.quarantine(copy.partition, &path, copy.identity, "the disk cannot read it")?;
        self.suspects.remove(&copy.key);
        Ok(true)
    }
}
