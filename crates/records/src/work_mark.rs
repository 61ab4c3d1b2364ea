//! The records that mark work of many commits from its first one to its last.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, UnknownFields, UserId,
    rest::people::{Handover, Removal},
};

use crate::RecordKey;

/// The time after which an import or a restore counts as abandoned.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The kinds of work that take many commits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WorkKind {
    /// Also the removal of a person.
    Handover,
    /// A handover or a removal that cannot continue, and waits for an administrator.
    StoppedHandover,
    /// The renaming or the deletion of a group, or the end of its shares.
    GroupChange,
    YearEnd,
    Import,
    Restore,
}

/// The fields that every mark has. Each kind of work keeps its own progress beside them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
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

/// The mark of a request that any web service can finish.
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
    /// True if its process finishes it. Version 0.4.0 drops a task when its client disconnects.
    #[serde(default)]
    pub outlives_request: bool,
    /// True if it was taken up again. It stays the first of its queue, although it has a later revision.
    #[serde(default)]
    pub is_resumed: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// A request whose steps can all be repeated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Task {
    Handover { person: UserId, handover: Handover },
    Removal { person: UserId, removal: Removal },
    YearEnd,
    Group { name: String, change: GroupChange },
}

/// A change of all records that name a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum GroupChange {
    Rename { to: String },
    Delete,
    EndShares,
}

impl Task {
    /// The common prefix of the marks of all tasks that run in order with this one.
    pub fn queue(&self) -> String {
        match self {
            Self::Group { .. } => RecordKey::GROUP_TASKS_PREFIX.to_owned(),
            Self::Handover { .. } | Self::Removal { .. } | Self::YearEnd => RecordKey::tasks_prefix(self.leaver()),
        }
    }

    /// The person who leaves. Their loans outlast their rights while the task runs.
    pub fn leaver(&self) -> Option<UserId> {
        match self {
            Self::Handover { person, .. } | Self::Removal { person, .. } => Some(*person),
            Self::YearEnd | Self::Group { .. } => None,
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
