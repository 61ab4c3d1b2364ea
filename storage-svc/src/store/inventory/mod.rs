//! The contents of a partition, as pages of entries and as a digest.

pub(crate) mod file_counts;
pub(crate) mod partition_ledger;
mod recount;
pub(crate) mod set_digest;

use std::{
    cell::OnceCell,
    collections::BTreeMap,
    time::{Duration, Instant},
};

use jiff::Timestamp;
use triton_api::{
    BlobKey, Page, PartitionId,
    rest::{
        layout::PARTITIONS,
        storage::{BlobReceipt, InventoryEntry, PartitionDigest, Tombstone as WireTombstone},
    },
};

use super::{
    Store, StoreError,
    disk::data_dir::{self, TOMBSTONES},
    format::file_name,
    index::{Entry, Kind, PartitionDir, Pass, Summary},
    remove::tombstones::age_ms,
};
use partition_ledger::Tally;
use set_digest::SetSum;

/// The longest page of an inventory.
pub(crate) const PAGE_ENTRIES_MAX: usize = 1000;
/// Time limit for the entries of a page. When it is over, the page ends with the entries that it has.
const PAGE_TIME: Duration = Duration::from_secs(2);
/// Time limit for a page including the directory listing. A pulling node waits ten seconds for the answer.
const PAGE_TIME_MAX: Duration = Duration::from_secs(8);

impl Store {
    /// At most `limit` entries after the key `after`, sorted by key, or fewer if the disk is slow. Their names are
    /// durable. If entries disappear meanwhile, a page can be empty and still have a cursor.
    pub(crate) fn inventory(
        &self,
        partition: PartitionId,
        after: Option<&BlobKey>,
        limit: usize,
    ) -> Result<Page<InventoryEntry>, StoreError> {
        // The listing's time does not count towards `PAGE_TIME`. Otherwise a page from a slow disk would have a single entry.
        let (began, listed) = (Instant::now(), OnceCell::new());
        self.inventory_while(partition, after, limit, || {
            listed.get_or_init(Instant::now).elapsed() < PAGE_TIME && began.elapsed() < PAGE_TIME_MAX
        })
    }

    /// Like [`Self::inventory`], but stops when `has_time` returns false. Returns at least one entry.
    pub(super) fn inventory_while(
        &self,
        partition: PartitionId,
        after: Option<&BlobKey>,
        limit: usize,
        has_time: impl Fn() -> bool,
    ) -> Result<Page<InventoryEntry>, StoreError> {
        let limit = limit.clamp(1, PAGE_ENTRIES_MAX);
        let mut files = BTreeMap::new();
        for dir in [PartitionDir::blobs(partition), PartitionDir::tombstones(partition)] {
            // One more entry shows if there is a further page.
            let page = self
                .throttle
                .run(|| self.with_listing(dir, Pass::at(after), |listing, _| listing.page(after, limit + 1)))?;
            files.extend(page.into_iter().map(|(key, entry)| (key, (dir, entry))));
        }
        self.sync_partition(partition)?;
        let (mut items, mut last, mut rest) = (Vec::new(), None, files.into_iter());
        for (key, (dir, entry)) in rest.by_ref().take(limit) {
            last = Some(key.to_string());
            items.extend(self.throttle.run(|| self.inventory_entry(dir, key, entry))?);
            if !has_time() {
                break;
            }
        }
        let next_cursor = last.filter(|_| rest.next().is_some());
        Ok(Page { items, next_cursor })
    }

    /// The blobs among `keys` on which other nodes may rely. With `from_files`, their hashes do not come from the index.
    pub(crate) fn confirm(
        &self,
        partition: PartitionId,
        keys: Vec<BlobKey>,
        from_files: bool,
    ) -> Result<Vec<BlobReceipt>, StoreError> {
        let dir = PartitionDir::blobs(partition);
        let entries = self.entries(dir, Pass::Continues, &keys)?;
        let mut files: Vec<_> = keys.into_iter().zip(entries).filter_map(|(key, entry)| Some((key, entry?))).collect();
        files.sort_by_key(|(_, entry)| entry.inode);
        let mut confirmed = Vec::new();
        for (key, entry) in files {
            let summary = if from_files { Self::read_summary } else { Self::summary };
            let found = self.throttle.run(|| summary(self, dir, &key, entry));
            // The caller asks for each other blob alone, and then learns the reason.
            if let Ok(Some(Summary { hash, len_bytes, .. })) = found
                && self.ensure_reliable(&key).is_ok()
            {
                confirmed.push(BlobReceipt { key, hash, len_bytes });
            }
        }
        self.sync_partition(partition)?;
        Ok(confirmed)
    }

    /// The key of a blob's or tombstone's file, or `None` if the store did not write the file.
    pub(super) fn key_of_file(
        &self,
        partition: PartitionId,
        folder: &str,
        file_name: &str,
    ) -> Result<Option<BlobKey>, StoreError> {
        match file_name::key_of(file_name) {
            Some(key) => Ok(Some(key)),
            None => self.key_in_file(partition, folder, file_name),
        }
    }

    /// The key of a file that is named after its key's hash.
    fn key_in_file(
        &self,
        partition: PartitionId,
        folder: &str,
        file_name: &str,
    ) -> Result<Option<BlobKey>, StoreError> {
        let path = data_dir::partition_path(folder, partition).join(file_name);
        let key = match folder {
            TOMBSTONES => self.read_tombstone(&path)?.map(|tombstone| tombstone.key),
            _ => self.description_at(&path)?.map(|description| description.key),
        };
        // A foreign or damaged file. No key leads to it.
        Ok(key.filter(|key| file_name::file_name(key) == file_name))
    }

    /// `None` if the blob has been removed meanwhile, or was damaged and is in quarantine now.
    fn inventory_entry(
        &self,
        dir: PartitionDir,
        key: BlobKey,
        entry: Entry,
    ) -> Result<Option<InventoryEntry>, StoreError> {
        let now = Timestamp::now();
        if dir.kind == Kind::Tombstone {
            let convert =
                |WireTombstone { key, hash, age_ms }| InventoryEntry { key, hash, len_bytes: 0, deleted: true, age_ms };
            return Ok(self.tombstone_for_others(dir, key, entry, now)?.map(convert));
        }
        let Some(Summary { hash, len_bytes, at, .. }) = self.summary(dir, &key, entry)? else { return Ok(None) };
        Ok(Some(InventoryEntry { key, hash, len_bytes, deleted: false, age_ms: age_ms(at, now) }))
    }

    /// The digests that are known without reading files. All other partitions that may have content are marked.
    pub(crate) fn known_digests(&self) -> Vec<PartitionDigest> {
        let known_digest = |partition| {
            let ledger = self.ledger.lock(partition);
            let tally = ledger.tally();
            let sum = ledger.blob_sum().zip(ledger.tombstone_sum()).map(|(blobs, tombstones)| blobs.plus(tombstones));
            let is_empty = tally == Some(Tally::default());
            (!is_empty).then(|| partition_digest(partition, tally.unwrap_or_default(), tally.and(sum)))
        };
        (0..PARTITIONS).map(PartitionId::new).filter_map(known_digest).collect()
    }

    /// Digests of all partitions that have, or may have, content. Without the index, this can take hours.
    ///
    /// A partition that the disk fails to read is marked. It is read again when something in it changes, or after ten
    /// seconds at first and then at growing intervals.
    pub(crate) fn digests(&self) -> Vec<PartitionDigest> {
        self.digests_at(Instant::now())
    }

    pub(super) fn digests_at(&self, now: Instant) -> Vec<PartitionDigest> {
        self.check_counts_after_miss();
        (0..PARTITIONS).filter_map(|partition| self.digest(PartitionId::new(partition), now)).collect()
    }

    fn digest(&self, partition: PartitionId, now: Instant) -> Option<PartitionDigest> {
        let began = Instant::now();
        let changes = {
            let ledger = self.ledger.lock(partition);
            if ledger.is_unreadable(now) {
                return Some(partition_digest(partition, ledger.tally().unwrap_or_default(), None));
            }
            ledger.changes()
        };
        let count = self.count_partition(partition);
        let tally = *count.as_ref().unwrap_or(&Tally::default());
        if count.is_ok() && tally.blobs == 0 && tally.tombstones == 0 {
            return None;
        }
        let sum = count.and_then(|_| self.partition_sum(partition));
        // The waiting time starts when the failure is known, not when the read began.
        if self.ledger.lock(partition).set_unreadable(sum.is_err(), now + began.elapsed(), changes) {
            let error = sum.as_ref().err();
            tracing::error!(%partition, error = error.map(tracing::field::display), "cannot read a partition");
        }
        Some(partition_digest(partition, tally, sum.ok()))
    }
}

fn partition_digest(partition: PartitionId, tally: Tally, sum: Option<SetSum>) -> PartitionDigest {
    let Tally { blobs, bytes, tombstones } = tally;
    let (digest, unreadable) = (sum.unwrap_or_default().digest(), sum.is_none());
    PartitionDigest { partition, blobs, bytes, tombstones, digest, unreadable }
}
