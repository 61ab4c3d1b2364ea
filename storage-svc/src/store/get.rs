//! Reading a blob. The node sends only bytes whose block checksum it has verified.

use std::{
    fs::File,
    ops::Range,
    path::{Path, PathBuf},
    time::Instant,
};

use bytes::Bytes;
use triton_api::{BlobKey, PartitionId, checksum::BlockSums};

use super::{
    Store, StoreError,
    disk::{
        DiskError, FileIdentity,
        data_dir::{self, BLOBS},
    },
    format::{self, Description, Footer, FooterError},
};

/// Files up to this length are read whole with one system call. Segments of low renditions are this small.
const ONE_READ_BYTES_MAX: u64 = 256 * 1024;

/// Data that was read, or the kind of its damage.
type Verified<T> = Result<T, &'static str>;

/// The file in which a blob was found.
#[derive(Debug, Clone, Copy)]
pub(crate) struct BlobFile {
    pub(crate) partition: PartitionId,
    identity: FileIdentity,
}

/// A blob that is open for reading. Deleting the blob does not disturb its readers.
#[derive(Debug)]
pub(crate) struct OpenBlob {
    store: Store,
    partition: PartitionId,
    /// The partition's invalidation count before this blob was opened.
    invalidations: u64,
    path: PathBuf,
    file: File,
    identity: FileIdentity,
    footer: Footer,
    /// The payload, not yet verified, if the file was read whole.
    payload: Option<Bytes>,
}

/// How much of a file to read when it is opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadAhead {
    Footer,
    /// The whole file, if its payload has at most this many bytes.
    SmallFile(u64),
}

impl Store {
    /// Opens a blob to read its content.
    pub(crate) fn open_blob(&self, key: &BlobKey) -> Result<OpenBlob, StoreError> {
        self.open_with_read_ahead(key, ONE_READ_BYTES_MAX)
    }

    /// Opens a blob. One of up to `bytes_max` is read together with its footer, which saves a seek.
    pub(crate) fn open_with_read_ahead(&self, key: &BlobKey, bytes_max: u64) -> Result<OpenBlob, StoreError> {
        let blob =
            self.open_footer(key, ReadAhead::SmallFile(bytes_max)).map_err(|error| self.distinguish_deleted(error))?;
        // Checked after the invalidation count was read. If the key is withheld later, the count changes and a cache
        // checks again.
        self.withheld.ensure_not_withheld(key)?;
        Ok(blob)
    }

    /// Opens a blob so that reads verify the data on the disk instead of the page cache.
    pub(super) fn open_to_check(&self, key: &BlobKey) -> Result<OpenBlob, StoreError> {
        let path = data_dir::key_path(BLOBS, triton_placement::partition_of(key), key);
        if let Some(file) = self.disk.open(&path)? {
            self.disk.drop_page_cache(&path, &file)?;
        }
        self.open_footer(key, ReadAhead::Footer)
    }

    /// The description in a blob's file, even if the file's name is not durable yet.
    pub(crate) fn describe(&self, key: &BlobKey) -> Result<Description, StoreError> {
        Ok(self.open_footer(key, ReadAhead::Footer)?.footer.description)
    }

    /// The description in a blob's file. The name is durable when this returns, so callers may rely on the copy.
    pub(crate) fn head(&self, key: &BlobKey) -> Result<Description, StoreError> {
        let description = self.describe(key).map_err(|error| self.distinguish_deleted(error))?;
        self.ensure_reliable(key)?;
        self.sync_partition(triton_placement::partition_of(key))?;
        Ok(description)
    }

    /// Fails if other nodes must not rely on this node's copy, although it has a file.
    pub(super) fn ensure_reliable(&self, key: &BlobKey) -> Result<(), StoreError> {
        self.withheld.ensure_not_withheld(key)?;
        self.suspects.ensure_not_suspect(key)
    }

    /// Returns true if the blob has a file. Does not open it.
    pub(crate) fn has_file(&self, key: &BlobKey) -> Result<bool, StoreError> {
        Ok(self.disk.metadata_at(&data_dir::key_path(BLOBS, triton_placement::partition_of(key), key))?.is_some())
    }

    /// Distinguishes a deleted blob from a missing one. A reader must not search other nodes for a deleted blob.
    fn distinguish_deleted(&self, error: StoreError) -> StoreError {
        match error {
            StoreError::NotFound(key) => match self.is_deleted(&key) {
                Ok(true) => StoreError::Deleted(key),
                Ok(false) => {
                    self.record_miss();
                    StoreError::NotFound(key)
                }
                Err(error) => error,
            },
            error => error,
        }
    }

    /// Makes the visible names of a partition durable, including those whose writers still wait for their answer.
    pub(crate) fn sync_partition(&self, partition: PartitionId) -> Result<(), StoreError> {
        if !self.ledger.lock(partition).has_unsynced() {
            return Ok(());
        }
        if self.disk.is_read_only() {
            return Err(StoreError::ReadOnly);
        }
        Ok(self.disk.sync_dir(&data_dir::partition_path(BLOBS, partition))?)
    }

    /// The description in a file, regardless of its path. `None` if the file is gone or damaged.
    pub(super) fn description_at(&self, path: &Path) -> Result<Option<Description>, StoreError> {
        let Some(file) = self.disk.open(path)? else { return Ok(None) };
        let metadata = self.disk.metadata(path, &file)?;
        let read = self.read_footer(path, &file, metadata.len_bytes, ReadAhead::Footer)?;
        Ok(read.ok().map(|(footer, _)| footer.description))
    }

    /// Changes whenever caches must check their blobs of this partition again. While it is unchanged, every blob that
    /// was found still exists.
    pub(crate) fn invalidations(&self, partition: PartitionId) -> u64 {
        self.ledger.invalidations(partition)
    }

    /// Returns true if the blob still has the file in which it was found.
    pub(crate) fn is_current_file(&self, key: &BlobKey, file: &BlobFile) -> Result<bool, StoreError> {
        self.withheld.ensure_not_withheld(key)?;
        let metadata = self.disk.metadata_at(&data_dir::key_path(BLOBS, file.partition, key))?;
        Ok(metadata.is_some_and(|metadata| metadata.identity == file.identity))
    }

    fn open_footer(&self, key: &BlobKey, read_ahead: ReadAhead) -> Result<OpenBlob, StoreError> {
        let partition = triton_placement::partition_of(key);
        let invalidations = self.invalidations(partition);
        let path = data_dir::key_path(BLOBS, partition, key);
        let file = self.disk.open(&path)?.ok_or_else(|| StoreError::NotFound(key.clone()))?;
        let metadata = self.disk.metadata(&path, &file)?;
        let read = self.read_footer(&path, &file, metadata.len_bytes, read_ahead);
        let read = match read.inspect_err(|error| self.record_read_error(key, error))? {
            Ok((footer, _)) if footer.description.key != *key => Err("the file belongs to another key"),
            read => read,
        };
        match read {
            Ok((footer, payload)) => {
                let (store, identity) = (self.clone(), metadata.identity);
                Ok(OpenBlob { store, partition, invalidations, path, file, identity, footer, payload })
            }
            Err(reason) => {
                self.quarantine(partition, &path, metadata.identity, reason)?;
                Err(StoreError::Corrupt { key: key.clone(), reason })
            }
        }
    }

    /// Schedules another check of the copy if the disk failed to return its data.
    fn record_read_error(&self, key: &BlobKey, error: &DiskError) {
        if error.is_unreadable() {
            self.suspects.add(key, Instant::now());
        }
    }

    /// The outer error is a disk failure. The inner error describes damage to the file.
    fn read_footer(
        &self,
        path: &Path,
        file: &File,
        file_bytes: u64,
        read_ahead: ReadAhead,
    ) -> Result<Verified<(Footer, Option<Bytes>)>, DiskError> {
        let Some(len_bytes) = format::payload_bytes_of(file_bytes) else {
            return Ok(Err("its length is impossible for a blob"));
        };
        let whole = matches!(read_ahead, ReadAhead::SmallFile(bytes_max) if len_bytes <= bytes_max);
        let start = if whole { 0 } else { len_bytes };
        self.read_verified(path, file, || {
            let read = self.disk.read_at(path, file, start, to_usize(file_bytes - start));
            let Some(content) = none_if_short(read)? else { return Ok(Err("the file ends early")) };
            let mut content = Bytes::from(content);
            let payload = whole.then(|| content.split_to(to_usize(len_bytes)));
            Ok(Footer::decode(&content, len_bytes).map(|footer| (footer, payload)).map_err(FooterError::reason))
        })
    }

    /// Repeats a read that returned damaged data, but from the disk instead of the page cache. A single wrong bit from
    /// memory or a cable must not cost the copy, which may be the only one.
    fn read_verified<T>(
        &self,
        path: &Path,
        file: &File,
        mut read: impl FnMut() -> Result<Verified<T>, DiskError>,
    ) -> Result<Verified<T>, DiskError> {
        let first = read()?;
        if first.is_ok() {
            return Ok(first);
        }
        self.disk.drop_page_cache(path, file)?;
        let second = read()?;
        if second.is_ok() {
            let file = path.display();
            tracing::warn!(%file, "only the second read returned the right data: check the memory and the disk");
        }
        Ok(second)
    }
}

impl OpenBlob {
    /// Hash, length and age.
    pub(crate) fn description(&self) -> &Description {
        &self.footer.description
    }

    /// Identifies the open file.
    pub(crate) fn file_identity(&self) -> BlobFile {
        BlobFile { partition: self.partition, identity: self.identity }
    }

    /// The value of [`Store::invalidations`] before this blob was opened.
    pub(crate) fn invalidations(&self) -> u64 {
        self.invalidations
    }

    /// The sum of all block checksums. Readers use it to verify the transfer.
    pub(crate) fn block_sums(&self) -> u32 {
        BlockSums::of(&self.footer.sums)
    }

    /// Returns true if the file is in this partition.
    pub(super) fn is_in(&self, partition: PartitionId) -> bool {
        self.partition == partition
    }

    /// Reads a part of the payload and verifies every block that it touches. Moves a damaged copy to quarantine.
    pub(crate) fn read(&self, part: &Range<u64>) -> Result<Bytes, StoreError> {
        let aligned = format::aligned(part, self.description().len_bytes);
        // Only the first attempt uses the payload in memory. The second one reads the file again.
        let mut payload = self.payload.as_ref();
        let read = self.store.read_verified(&self.path, &self.file, || {
            let content = if let Some(payload) = payload.take() {
                Some(payload.slice(to_usize(aligned.start)..to_usize(aligned.end)))
            } else {
                let len_bytes = to_usize(aligned.end - aligned.start);
                let read = self.store.disk.read_at(&self.path, &self.file, aligned.start, len_bytes);
                let read = read.inspect_err(|error| self.store.record_read_error(&self.description().key, error));
                none_if_short(read)?.map(Bytes::from)
            };
            Ok(match content {
                Some(content) if self.footer.verify(aligned.start, &content) => Ok(content),
                Some(_) => Err("a block has a wrong checksum"),
                None => Err("the file ends early"),
            })
        });
        match read? {
            Ok(content) => {
                let start = to_usize(part.start - aligned.start);
                Ok(content.slice(start..start + to_usize(part.end - part.start)))
            }
            Err(reason) => {
                self.store.quarantine(self.partition, &self.path, self.identity, reason)?;
                Err(StoreError::Corrupt { key: self.description().key.clone(), reason })
            }
        }
    }
}

/// Converts a length. It never saturates in practice, because a blob is smaller than the file that was read.
fn to_usize(bytes: u64) -> usize {
    usize::try_from(bytes).unwrap_or(usize::MAX)
}

fn none_if_short(read: Result<Vec<u8>, DiskError>) -> Result<Option<Vec<u8>>, DiskError> {
    match read {
        Ok(content) => Ok(Some(content)),
        Err(error) if error.is_short() => Ok(None),
        Err(error) => Err(error),
    }
}
