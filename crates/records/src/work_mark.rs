//! The records that mark work of many commits from its first one to its last.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, UserId,
    rest::people::{Handover, Removal},
};

/// The time after which an import or a restore counts as abandoned.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The kinds of work that take many commits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WorkKind {
    /// Also the removal of a person.
    Handover,
    YearEnd,
    Import,
    Restore,
}

/// The fields that every mark has. Each kind of work keeps its own progress beside them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub struct WorkMark {
    /// The time of the last attempt. The imports of 0.3.0 lack it.
    #[serde(alias = "started_at")]
    pub began_at: Option<Timestamp>,
    #[serde(default)]
    finished: bool,
    ended_at: Option<Timestamp>,
}

impl WorkMark {
    /// Only a client has the file of an import or a restore. If nobody repeats them, they lapse.
    pub fn is_unfinished(self, kind: WorkKind, now: Timestamp) -> bool {
        let is_old = self.began_at.is_some_and(|time| now.duration_since(time) >= ABANDONED_AFTER);
        let is_abandoned = is_old && matches!(kind, WorkKind::Import | WorkKind::Restore);
        !self.finished && self.ended_at.is_none() && !is_abandoned
    }
}

/// The mark of a request that the leader can repeat. The request deletes it at its end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskRecord {
    /// The version of this shape.
    pub v: u32,
    pub began_at: Timestamp,
    pub task: Task,
    /// The person who has asked for it. Operators leave it empty.
    pub by: Option<UserId>,
    /// The process that runs it.
    pub process: String,
}

/// A request whose steps can all be repeated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Task {
    Handover { person: UserId, handover: Handover },
    Removal { person: UserId, removal: Removal },
    YearEnd,
}

impl Task {
    /// The person who leaves. Their loans outlast their rights while the task runs.
    pub fn leaver(&self) -> Option<UserId> {
        match self {
            Self::Handover { person, .. } | Self::Removal { person, .. } => Some(*person),
            Self::YearEnd => None,
        }
    }
}

/// The mark of the backup that is being restored, or was restored. Each step replaces the whole record.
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
