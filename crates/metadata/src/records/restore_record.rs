//! The record of a restore.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::BlobHash;

/// The time after which an unfinished restore counts as abandoned.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The backup that is being restored, or was restored. Each step replaces the whole record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoreRecord {
    /// The version of this shape.
    pub v: u32,
    /// The hash of the backup's records.
    pub backup: BlobHash,
    /// The time of the last attempt.
    pub began_at: Timestamp,
    pub finished: bool,
}

impl RestoreRecord {
    /// Returns true while there may be blobs whose records have yet to come.
    pub fn is_running(&self, now: Timestamp) -> bool {
        !self.finished && now.duration_since(self.began_at) < ABANDONED_AFTER
    }
}
