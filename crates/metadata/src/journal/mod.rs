//! The journal: the only way to change metadata.
//!
//! A [`Change`] is a set of conditional puts and deletes of whole records. It is committed completely or not at all.
//! The journal does not serve reads: every query uses the local [`crate::store::Store`], to which each journal applies
//! the changes in the order of their revisions.

mod bulk_edit;
mod change;
mod decide;
mod disk_reserve;
mod etcd;
mod guarded_puts;
mod plain_record;
mod sqlite_journal;
mod term;

use futures_util::future::BoxFuture;
use thiserror::Error;
use triton_records::RecordKey;

pub use bulk_edit::edit_videos;
pub use change::{CHANGE_BYTES_MAX, CHANGE_OPS_MAX, Change, Effect, Expect, Operation, Revision};
pub use decide::decide;
pub use disk_reserve::DiskReserve;
pub use etcd::{
    Etcd, EtcdAddress, EtcdAddressError, EtcdCondition, EtcdError, EtcdJournal, EtcdMembers, EtcdSettings, EtcdSpace,
    EtcdTls, EtcdUser,
};
pub use sqlite_journal::SqliteJournal;
pub use term::{Fenced, Term};

use crate::store::StoreError;

/// The reasons why a change was not committed.
#[derive(Debug, Error)]
pub enum JournalError {
    /// A condition does not hold, because another writer was faster. Read the records again and decide again.
    #[error("the record {key} was changed by another writer")]
    Conflict {
        /// The first record whose condition failed.
        key: RecordKey,
    },
    /// The change has more operations than one transaction may have in any journal.
    #[error("a change of {operations} operations is more than one transaction takes ({CHANGE_OPS_MAX})")]
    TooManyOperations {
        /// The number of operations.
        operations: usize,
    },
    /// The records are larger than one transaction may be in any journal.
    #[error("a change of {bytes} bytes is more than one transaction takes ({CHANGE_BYTES_MAX})")]
    TooLarge {
        /// The size of all values.
        bytes: usize,
    },
    /// One record has two operations, whose order would be undefined.
    #[error("a change names the record {key} twice")]
    Repeated { key: RecordKey },
    /// A plain put has named a video or a collection.
    #[error("the record {key} has an audience, so a plain put cannot write it")]
    Guarded { key: RecordKey },
    /// A value cannot be written as JSON.
    #[error("the record {key} cannot be written as JSON")]
    Encode {
        key: RecordKey,
        #[source]
        source: serde_json::Error,
    },
    /// The term of the leader has ended: another process is the leader, or will be soon.
    #[error("this process is no longer the leader")]
    Deposed,
    /// The journal's store does not answer now, so it is unknown if the change was committed.
    #[error("the metadata journal is not available")]
    Unavailable(#[source] StoreError),
    /// etcd does not answer or has no quorum, so it is unknown if the change was committed.
    #[error("the metadata journal is not available")]
    Unreachable(#[source] EtcdError),
    /// The change is committed, but the local database did not receive it in time.
    #[error("the change is committed as revision {}, but this process lags behind the journal", revision.get())]
    Lagging { revision: Revision },
}

impl JournalError {
    /// Returns true if the journal itself failed. The change may be committed; for [`Self::Lagging`], it is.
    pub fn is_outage(&self) -> bool {
        matches!(self, Self::Unavailable(_) | Self::Unreachable(_) | Self::Lagging { .. })
    }
}

/// Commits changes. One implementation writes to the local database, the other one uses etcd.
pub trait Journal: Send + Sync + 'static {
    /// Commits a change completely or not at all, and returns its revision. The local store has reached this revision
    /// by then, so writers read their own changes.
    ///
    /// # Errors
    /// [`JournalError::Conflict`] if a condition does not hold. The local store knows the newer record by then, so the
    /// caller can read it and decide again. [`JournalError::Deposed`] if the term of the change has ended.
    ///
    /// # Cancel safety
    /// Dropping the future leaves the change either committed or not.
    fn commit(&self, change: Change) -> BoxFuture<'_, Result<Revision, JournalError>>;

    /// Describes the reason why changes cannot be committed now; `None` if they can.
    fn obstacle(&self) -> Option<String>;

    /// Returns true while the local store waits for newer records to replace its own. It must not decide on access then.
    fn is_outdated(&self) -> bool {
        false
    }
}
