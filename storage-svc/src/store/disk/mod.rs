//! All access to the file system: the operations that the store needs, and the meaning of their results.
//!
//! All functions block. Paths are relative to the data directory. No other file of the store accesses the file system
//! directly. All calls go through the [`FileSystem`] trait, except for creating and locking the data directory. This
//! lets tests inject faults and record operations.

pub(crate) mod data_dir;
pub(crate) mod file_system;
pub(crate) mod group_commit;
mod syncs;
pub(crate) mod throttle;

use std::{
    fs::{File, Metadata, OpenOptions},
    io::{self, IoSlice},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use bytes::Bytes;
use rustix::fs::FlockOperation;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use triton_api::rest::storage::DiskState;

pub(crate) use file_system::Space;
use file_system::{DirEntry, FileSystem};
use group_commit::SharedSyncs;

/// Upper limit of the reserve if none is configured.
const RESERVE_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Upper limit of the space that uploads leave for the renditions of videos.
const RENDITIONS_BYTES_MAX: u64 = 50 * 1024 * 1024 * 1024;
/// The operation name of every read of file content. [`DiskError::is_unreadable`] compares it.
const READ: &str = "read";

/// An operation on the file system that failed.
#[derive(Debug, Error)]
#[error("cannot {operation} {}: {source}", path.display())]
pub struct DiskError {
    operation: &'static str,
    path: PathBuf,
    source: io::Error,
}

impl DiskError {
    /// Returns true if the file system was full.
    pub fn is_full(&self) -> bool {
        matches!(self.source.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
    }

    /// Returns true if the file system lacks the operation. `link` reports this as a missing permission.
    fn is_unsupported(&self) -> bool {
        use rustix::io::Errno;
        matches!(Errno::from_io_error(&self.source), Some(Errno::PERM | Errno::NOTSUP | Errno::NOSYS))
    }

    pub(crate) fn is_short(&self) -> bool {
        self.source.kind() == io::ErrorKind::UnexpectedEof
    }

    /// Returns true if the disk failed to return existing data. The usual cause is a bad sector.
    pub(crate) fn is_unreadable(&self) -> bool {
        self.operation == READ && self.source.raw_os_error() == Some(rustix::io::Errno::IO.raw_os_error())
    }
}

/// Identifies the file behind a path. A new file of the same name has another identity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FileIdentity {
    device: u64,
    pub(crate) inode: u64,
}

/// Properties of a file that are known without reading its content.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FileMetadata {
    pub(crate) identity: FileIdentity,
    pub(crate) len_bytes: u64,
}

/// Inode and change time. A directory whose stamp is unchanged still contains the same names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Stamp {
    inode: u64,
    seconds: i64,
    nanoseconds: i64,
}

impl Stamp {
    /// The change time, in nanoseconds since the Unix epoch.
    pub(crate) fn nanosecond(self) -> i128 {
        i128::from(self.seconds) * 1_000_000_000 + i128::from(self.nanoseconds)
    }
}

/// The file system below a data directory.
#[derive(Debug)]
pub(crate) struct Disk {
    root: PathBuf,
    files: Arc<dyn FileSystem>,
    syncs: SharedSyncs,
    /// Stays open, because a sync of everything reports only the errors that occurred since this was opened.
    root_dir: File,
    can_share_syncs: bool,
    pub(crate) reserve_bytes: u64,
    /// The space that uploads leave for the renditions of videos, in addition to the reserve: 5% of the disk, at most
    /// 50 GiB.
    pub(crate) renditions_bytes: u64,
    read_only: AtomicBool,
}

impl Disk {
    /// The disk below `root`, which must exist. Without a configured reserve, 1% of the disk is kept free, at most 1
    /// GiB.
    pub(crate) fn new(root: &Path, files: Arc<dyn FileSystem>, reserve_bytes: Option<u64>) -> Result<Self, DiskError> {
        let (root, syncs, read_only) = (root.to_owned(), SharedSyncs::default(), AtomicBool::new(false));
        let root_dir =
            files.open(&root).map_err(|source| DiskError { operation: "open", path: root.clone(), source })?;
        let can_share_syncs = files.can_share_syncs(&root_dir);
        let mut disk =
            Self { root, files, syncs, root_dir, can_share_syncs, reserve_bytes: 0, renditions_bytes: 0, read_only };
        metrics::gauge!("triton_disk_read_only").set(0.0);
        let one_percent = disk.space()?.capacity_bytes / 100;
        disk.reserve_bytes = reserve_bytes.unwrap_or_else(|| one_percent.min(RESERVE_BYTES_MAX));
        disk.renditions_bytes = (5 * one_percent).min(RENDITIONS_BYTES_MAX);
        Ok(disk)
    }

    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Disk space as an unprivileged process sees it.
    pub(crate) fn space(&self) -> Result<Space, DiskError> {
        self.files.space(&self.root).map_err(|source| self.error("measure", Path::new(""), source))
    }

    /// The number that tells this file system from the others on the machine.
    pub(crate) fn device(&self) -> Option<u64> {
        self.root.metadata().ok().as_ref().map(std::os::unix::fs::MetadataExt::dev)
    }

    /// Tells if the disk accepts writes.
    pub(crate) fn state(&self) -> Result<DiskState, DiskError> {
        if self.read_only.load(Ordering::Acquire) {
            return Ok(DiskState::ReadOnly);
        }
        let full = self.space()?.free_bytes < self.reserve_bytes;
        Ok(if full { DiskState::Full } else { DiskState::Ok })
    }

    /// The space that uploads may not use.
    pub(crate) fn kept_bytes(&self) -> u64 {
        self.reserve_bytes.saturating_add(self.renditions_bytes)
    }

    /// Returns true if `more_bytes` can be written without using the reserve.
    pub(crate) fn has_space(&self, more_bytes: u64) -> Result<bool, DiskError> {
        Ok(self.space()?.free_bytes >= self.reserve_bytes.saturating_add(more_bytes))
    }

    /// Returns true if an fsync has failed since startup, or if the kernel has made the file system read-only. Writes
    /// that were reported as successful may be lost then.
    pub(crate) fn is_read_only(&self) -> bool {
        self.read_only.load(Ordering::Acquire)
    }

    /// Creates a new file. Fails if the path exists.
    pub(crate) fn create(&self, path: &Path) -> Result<File, DiskError> {
        count_open(path);
        self.files.create(&self.root.join(path)).map_err(|source| self.error("create", path, source))
    }

    /// Opens a file for appending. Creates it if it is missing.
    pub(crate) fn open_to_append(&self, path: &Path) -> Result<File, DiskError> {
        count_open(path);
        self.files.open_to_append(&self.root.join(path)).map_err(|source| self.error("open", path, source))
    }

    /// Appends all frames with as few system calls as the kernel allows.
    pub(crate) fn append(&self, path: &Path, file: &File, frames: &[Bytes]) -> Result<(), DiskError> {
        let mut slices: Vec<IoSlice<'_>> = frames.iter().map(|frame| IoSlice::new(frame)).collect();
        let mut rest = slices.as_mut_slice();
        IoSlice::advance_slices(&mut rest, 0);
        while !rest.is_empty() {
            match self.files.write(path, file, rest) {
                Ok(0) => return Err(self.error("write", path, io::Error::from(io::ErrorKind::WriteZero))),
                Ok(written) => IoSlice::advance_slices(&mut rest, written),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(self.error("write", path, error)),
            }
        }
        Ok(())
    }

    fn mark_read_only(&self, reason: &'static str, error: &DiskError) {
        if !self.read_only.swap(true, Ordering::AcqRel) {
            tracing::error!(%error, "{reason}: writes are refused until the node restarts; check the disk");
            metrics::gauge!("triton_disk_read_only").set(1.0);
        }
    }

    /// Gives a finished file its final name. Returns false and changes nothing if the name is taken.
    pub(crate) fn publish(&self, from: &Path, to: &Path) -> Result<bool, DiskError> {
        match self.files.publish(&self.root.join(from), &self.root.join(to)) {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
            Err(error) => Err(self.error("publish", to, error)),
        }
    }

    /// Renames a file and replaces any file that has the new name.
    pub(crate) fn replace(&self, from: &Path, to: &Path) -> Result<(), DiskError> {
        let replaced = self.files.replace(&self.root.join(from), &self.root.join(to));
        replaced.map_err(|source| self.error("rename", from, source))
    }

    /// Removes a name. Returns false if it did not exist.
    pub(crate) fn unlink(&self, path: &Path) -> Result<bool, DiskError> {
        let unlinked = self.files.unlink(&self.root.join(path));
        Ok(none_if_missing(unlinked).map_err(|source| self.error("unlink", path, source))?.is_some())
    }

    /// Opens a file for reading. Returns `None` only if it does not exist. Every other failure is an error, never an
    /// absence.
    pub(crate) fn open(&self, path: &Path) -> Result<Option<File>, DiskError> {
        let file = self.files.open(&self.root.join(path)).inspect(|_| count_open(path));
        none_if_missing(file).map_err(|source| self.error("open", path, source))
    }

    /// Drops a file's clean pages from the page cache, so that the next reads go to the disk. Unwritten data stays in
    /// memory.
    pub(crate) fn drop_page_cache(&self, path: &Path, file: &File) -> Result<(), DiskError> {
        self.files.drop_page_cache(path, file).map_err(|source| self.error("drop the cached pages of", path, source))
    }

    /// Length and identity of an open file.
    pub(crate) fn metadata(&self, path: &Path, file: &File) -> Result<FileMetadata, DiskError> {
        let stat = self.files.stat(path, file);
        stat.map(|meta| file_metadata(&meta)).map_err(|source| self.error("stat", path, source))
    }

    /// Length and identity of the file at this path, or `None` if there is none.
    pub(crate) fn metadata_at(&self, path: &Path) -> Result<Option<FileMetadata>, DiskError> {
        let stat = none_if_missing(self.files.stat_at(&self.root.join(path)));
        Ok(stat.map_err(|source| self.error("stat", path, source))?.map(|meta| file_metadata(&meta)))
    }

    /// The stamp of the file or directory at this path, or `None` if there is none. It uses the change time, which no
    /// program can set.
    pub(crate) fn stamp_at(&self, path: &Path) -> Result<Option<Stamp>, DiskError> {
        let stat = none_if_missing(self.files.stat_at(&self.root.join(path)));
        let stamp = |meta: Metadata| Stamp { inode: meta.ino(), seconds: meta.ctime(), nanoseconds: meta.ctime_nsec() };
        Ok(stat.map_err(|source| self.error("stat", path, source))?.map(stamp))
    }

    /// Reads exactly `len_bytes` from `offset`. A file that ends earlier is an error.
    pub(crate) fn read_at(
        &self,
        path: &Path,
        file: &File,
        offset: u64,
        len_bytes: usize,
    ) -> Result<Vec<u8>, DiskError> {
        let mut content = Vec::with_capacity(len_bytes);
        while content.len() < len_bytes {
            let at = offset + content.len() as u64;
            match self.files.read(path, file, &mut content, at) {
                Ok(0) => return Err(self.error(READ, path, io::Error::from(io::ErrorKind::UnexpectedEof))),
                Ok(_) => {}
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(self.error(READ, path, error)),
            }
        }
        // The allocator may have reserved more capacity than requested.
        content.truncate(len_bytes);
        Ok(content)
    }

    /// The whole content of a small file, or `None` if it does not exist.
    pub(crate) fn read_small(&self, path: &Path) -> Result<Option<Vec<u8>>, DiskError> {
        let Some(file) = self.open(path)? else { return Ok(None) };
        let len_bytes = self.metadata(path, &file)?.len_bytes;
        let len_bytes = usize::try_from(len_bytes).unwrap_or(usize::MAX);
        self.read_at(path, &file, 0, len_bytes).map(Some)
    }

    /// The names in a directory, unsorted. Empty if the directory does not exist.
    pub(crate) fn list(&self, path: &Path) -> Result<Vec<String>, DiskError> {
        Ok(self.entries(path)?.into_iter().map(|entry| entry.name).collect())
    }

    /// Like [`Self::list`], with the inode of each name.
    pub(crate) fn entries(&self, path: &Path) -> Result<Vec<DirEntry>, DiskError> {
        metrics::counter!("triton_directories_listed_total").increment(1);
        let names = none_if_missing(self.files.list(&self.root.join(path)));
        Ok(names.map_err(|source| self.error("list", path, source))?.unwrap_or_default())
    }

    /// Creates a directory. Returns false if it already existed.
    pub(crate) fn make_dir(&self, path: &Path) -> Result<bool, DiskError> {
        match self.files.make_dir(&self.root.join(path)) {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
            Err(error) => Err(self.error("make the directory", path, error)),
        }
    }

    /// Takes the exclusive lock on a file. The lock lasts as long as the returned file. `None` if another process holds
    /// it.
    pub(crate) fn lock(&self, path: &Path) -> Result<Option<File>, DiskError> {
        let file = OpenOptions::new().write(true).create(true).truncate(false).open(self.root.join(path));
        let file = file.map_err(|source| self.error("open", path, source))?;
        match rustix::fs::flock(&file, FlockOperation::NonBlockingLockExclusive) {
            Ok(()) => Ok(Some(file)),
            Err(rustix::io::Errno::WOULDBLOCK) => Ok(None),
            Err(errno) => Err(self.error("lock", path, errno)),
        }
    }

    /// Describes a failed operation. If the file system is read-only, also marks the disk as read-only.
    fn error(&self, operation: &'static str, path: &Path, source: impl Into<io::Error>) -> DiskError {
        let error = DiskError { operation, path: self.root.join(path), source: source.into() };
        // After an error, the kernel can make the whole file system read-only. Then writes fail before their fsync.
        if error.source.kind() == io::ErrorKind::ReadOnlyFilesystem {
            self.mark_read_only("the file system is read-only", &error);
        }
        error
    }
}

fn count_open(path: &Path) {
    let folders = [data_dir::BLOBS, data_dir::TMP, data_dir::TOMBSTONES, data_dir::INDEX];
    let folder = folders.into_iter().find(|folder| path.starts_with(folder)).unwrap_or("other");
    metrics::counter!("triton_files_opened_total", "folder" => folder).increment(1);
}

/// Only a missing name counts as absent. All other errors stay errors.
fn none_if_missing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Ok(found) => Ok(Some(found)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

fn file_metadata(meta: &Metadata) -> FileMetadata {
    FileMetadata { identity: FileIdentity { device: meta.dev(), inode: meta.ino() }, len_bytes: meta.len() }
}
