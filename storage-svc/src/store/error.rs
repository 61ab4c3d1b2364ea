//! Errors of the blob store.

use thiserror::Error;
use triton_api::{BlobHash, BlobKey, Epoch, PartitionId, rest::storage::BLOB_BYTES_MAX};

pub(crate) use super::disk::DiskError;

/// The reason why the store refused or failed an operation.
#[derive(Debug, Error)]
pub enum StoreError {
    /// This node has no copy.
    #[error("there is no blob {0} on this node")]
    NotFound(BlobKey),
    /// This node has no copy, because the blob was deleted. Sent as 404 with `triton-tombstone`; clients see
    /// `ProblemType::Gone`.
    #[error("the blob {0} was deleted")]
    Deleted(BlobKey),
    /// The key was deleted. It is refused until its tombstone expires; callers never reuse keys.
    #[error("{0} was deleted, and a deleted key must not be used again")]
    KeyWasDeleted(BlobKey),
    /// The key already has other content.
    #[error("{key} already exists with other content (hash {found}), and blobs cannot be changed")]
    Exists {
        key: BlobKey,
        /// The hash of the existing content.
        found: BlobHash,
    },
    /// The writer's layout is older than this node's.
    #[error("the request uses layout epoch {given}, but this node is at epoch {known}")]
    StaleEpoch {
        /// The epoch of the request.
        given: Epoch,
        /// The node's write epoch.
        known: Epoch,
    },
    /// The content differs from the declared hash.
    #[error("the content of {key} has the hash {found}, but the request declared {declared}")]
    Mismatch {
        key: BlobKey,
        /// The declared hash.
        declared: BlobHash,
        /// The hash of the received content.
        found: BlobHash,
    },
    /// The content is longer or shorter than declared.
    #[error("the content of {key} has {found} bytes, but the request declared {declared}")]
    Length {
        key: BlobKey,
        /// The declared length.
        declared: u64,
        /// The received length.
        found: u64,
    },
    /// The blob exceeds the size limit.
    #[error("a blob has at most {BLOB_BYTES_MAX} bytes")]
    TooLarge,
    /// No free space is left except for the reserve.
    #[error("the disk is full except for its reserve: free some space or add a node")]
    Full,
    /// An fsync has failed since the start, or the file system is read-only.
    #[error("the disk is read-only after an error: check the disk, then restart the node")]
    ReadOnly,
    /// The copy on this node was damaged and has been moved to quarantine.
    #[error("the copy of {key} on this node was damaged ({reason}) and has been moved to quarantine")]
    Corrupt {
        key: BlobKey,
        /// The kind of damage.
        reason: &'static str,
    },
    /// A read of this node's copy failed, and the copy has not been checked since. Nobody may rely on it.
    #[error("the last attempt to read the copy of {0} on this node failed")]
    Unreadable(BlobKey),
    /// There is no such partition.
    #[error("there is no partition {0}")]
    NoPartition(PartitionId),
    /// The disk failed, so it is unknown if the blob exists.
    #[error(transparent)]
    Disk(DiskError),
}

impl From<DiskError> for StoreError {
    fn from(error: DiskError) -> Self {
        if error.is_full() { Self::Full } else { Self::Disk(error) }
    }
}

/// The reason why a data directory cannot be used.
#[derive(Debug, Error)]
pub enum OpenError {
    /// Another process uses the directory.
    #[error("{0} is in use by another process (it has locked the file `lock` there): give each node its own directory")]
    Locked(std::path::PathBuf),
    /// The directory has files that do not belong to a storage node.
    #[error("{0} is neither empty nor the data directory of a storage node: choose an empty or a new directory")]
    Foreign(std::path::PathBuf),
    /// The directory has no node that belongs to a cluster.
    #[error("{0} is not the data directory of a storage node that has been in use")]
    Unused(std::path::PathBuf),
    /// The file system cannot name a file without replacing another one.
    #[error(
        "the file system of {path} has neither hard links nor RENAME_NOREPLACE, so no video could be stored there: \
         choose a disk with ext4, XFS, Btrfs or ZFS ({source})"
    )]
    Unsupported { path: std::path::PathBuf, source: DiskError },
    /// The directory was written by another version.
    #[error("{path} has format version {found}, but this program only supports version {known}")]
    Version {
        /// The file that contains the version.
        path: String,
        /// The version found.
        found: u32,
        /// The supported version.
        known: u32,
    },
    /// One of the node's own files cannot be parsed.
    #[error("{path} is damaged: {reason}")]
    Damaged {
        path: String,
        /// The parser's message.
        reason: String,
    },
    /// The directory cannot be created.
    #[error("cannot make the directory {path}: {source}")]
    Make { path: std::path::PathBuf, source: std::io::Error },
    /// An interrupted delete cannot be completed, or the node's saved state cannot be read.
    #[error("cannot recover the data directory: {0}")]
    Recover(#[source] StoreError),
    /// The blobs cannot be counted.
    #[error("cannot count the blobs: {0}")]
    Count(#[source] StoreError),
    /// The disk failed.
    #[error(transparent)]
    Disk(#[from] DiskError),
}
