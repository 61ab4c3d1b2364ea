//! The REST types of backups.

use std::{fs, os::unix::fs::MetadataExt as _, path::Path};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use uuid::Uuid;

use crate::{BlobHash, BlobKey, VideoId};

/// Paths of the API for backups.
pub mod route {
    /// Begin a backup.
    pub const BACKUPS: &str = "/api/v1/admin/backups";
    /// The records for a backup.
    pub const RECORDS: &str = "/api/v1/admin/backups/records";
    /// A blob for a backup.
    pub const BLOB: &str = "/api/v1/admin/backups/blob";
    /// Report a complete backup.
    pub const LAST: &str = "/api/v1/admin/backups/last";
    /// Begin or continue a restore.
    pub const RESTORE: &str = "/api/v1/admin/restore";
    /// Restore blobs.
    pub const RESTORE_BLOBS: &str = "/api/v1/admin/restore/blobs";
    /// Restore the records, which ends the restore.
    pub const RESTORE_RECORDS: &str = "/api/v1/admin/restore/records";
}

/// The maximum length of [`LastBackup::destination`] in characters.
pub const DESTINATION_CHARS_MAX: usize = 1024;
/// The maximum number of blobs in one request of a restore.
pub const BATCH_BLOBS_MAX: usize = 256;

/// An installation, as the destinations of its backups know it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Installation {
    /// A random id. A restored installation gets a new one.
    pub id: Uuid,
    /// The destination of its last complete backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_destination: Option<String>,
    /// An opaque id of the file system with the videos, if this web service stores them itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video_disk: Option<String>,
}

/// The value of [`Installation::video_disk`] for a directory. All processes and containers of one machine get the same
/// value until it restarts, even if they cannot see each other's files.
pub fn disk_id(dir: &Path) -> Option<String> {
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id").ok()?;
    let device = fs::metadata(dir).ok()?.dev();
    Some(BlobHash::of(format!("{boot}{device}").as_bytes()).to_string())
}

/// Options for the records of a backup.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct BackupQuery {
    /// Also list the encoded files, so that a restore does not have to encode the videos again.
    #[serde(default)]
    pub renditions: bool,
    /// Also include the private key of the local certificate authority. Only an encrypted backup should ask for it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keys: bool,
}

/// Names a blob.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct BlobQuery {
    /// The key of the blob.
    #[param(inline)]
    pub key: BlobKey,
}

/// Names the backup that is being restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct RestoreQuery {
    /// The hash in the last line of the backup's records.
    #[param(inline)]
    pub backup: BlobHash,
}

/// The state of a restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Restore {
    /// True if this backup was already restored here.
    pub finished: bool,
}

/// The result of a restore.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Restored {
    /// The number of videos.
    pub videos: u64,
    /// The number of videos that are encoded again.
    pub videos_to_encode: u64,
    /// The number of people.
    pub people: u64,
}

/// The key, the length and the hash of a blob.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlobSum {
    /// The key.
    pub key: BlobKey,
    /// The length.
    pub len_bytes: u64,
    /// The hash of the content.
    pub blake3: BlobHash,
}

/// A file of a backup: some blobs, one after the other. It is the value of a record `backup-file/VIDEO/PATH`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupFile {
    /// The id of its video.
    pub video_id: VideoId,
    /// The title of its video.
    pub title: String,
    /// Its place in the destination. One path never has two contents.
    pub path: String,
    /// True if encoding the video again makes it.
    pub is_encoded: bool,
    /// The part of its length that the records know.
    pub len_bytes_min: u64,
    /// The length of its largest blob, as far as the records know.
    pub blob_bytes_max: u64,
    /// The first blob.
    pub first: BlobKey,
    /// The further blobs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub further: Option<NumberedBlobs>,
}

/// Blobs whose keys differ only in a number, which begins at 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberedBlobs {
    /// The text before the number.
    pub prefix: String,
    /// The number is filled with zeros up to this length.
    pub digits: u8,
    /// The text after the number.
    pub suffix: String,
    /// The last number.
    pub last: u64,
}

impl BackupFile {
    /// The keys of its blobs, in their order.
    pub fn blobs(&self) -> impl Iterator<Item = BlobKey> + '_ {
        let further = self.further.iter().flat_map(|NumberedBlobs { prefix, digits, suffix, last }| {
            let digits = usize::from(*digits);
            (1..=*last).filter_map(move |number| format!("{prefix}{number:0digits$}{suffix}").parse().ok())
        });
        std::iter::once(self.first.clone()).chain(further)
    }
}

/// The last backup that contains everything. The record `cluster/last-backup` has the same form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LastBackup {
    /// The moment whose state the backup contains.
    pub taken_at: Timestamp,
    /// The directory or the address in S3.
    #[schema(max_length = 1024)]
    pub destination: String,
    /// The number of videos.
    pub videos: u64,
    /// The size of all its files.
    pub bytes: u64,
    /// True if the destination is on the file system with the videos. Absent if this is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_video_disk: Option<bool>,
}
