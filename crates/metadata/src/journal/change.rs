//! A change of metadata as data: the records, their conditions and their new values.

use std::{collections::HashSet, fmt};

use jiff::Timestamp;
use serde::Serialize;
use triton_api::RecordKind;
use triton_records::{NoticeEntry, NoticeRecord, OutboxRecord, RecordKey};

use super::{JournalError, Term, plain_record::PlainRecord};
use crate::store::Stored;

/// The maximum number of operations in one change. etcd allows 128 per transaction by default; the receipt and the term
/// need some of them.
pub const CHANGE_OPS_MAX: usize = 120;
/// The maximum size of all values in one change: safely below etcd's default limit for a request.
pub const CHANGE_BYTES_MAX: usize = 1024 * 1024;

/// The position of a committed change in the journal. It grows with every change.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Revision(u64);

impl Revision {
    /// Before the first change.
    pub const ZERO: Self = Self(0);

    /// Wraps a stored number.
    pub const fn new(value: u64) -> Self {
        Self(value)
    }

    /// The number.
    pub const fn get(self) -> u64 {
        self.0
    }
}

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The condition of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expect {
    /// The record does not exist.
    Absent,
    /// The record was last changed at this revision.
    At(Revision),
    /// No condition.
    Anything,
}

impl Expect {
    /// The condition that a record is still as it was read.
    pub fn unchanged<T>(read: Option<&Stored<T>>) -> Self {
        read.map_or(Self::Absent, |stored| Self::At(stored.revision))
    }
}

/// The effect of an operation if all conditions of its change hold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Writes the whole record, as JSON.
    Put(String),
    /// Deletes the record. A missing record is not an error.
    Delete,
    /// Only checks the condition.
    Check,
}

/// One record of a change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    pub key: RecordKey,
    pub expect: Expect,
    pub effect: Effect,
}

/// A set of conditional puts and deletes that is committed completely or not at all.
#[derive(Debug, Clone, Default)]
pub struct Change {
    operations: Vec<Operation>,
    bytes: usize,
    term: Option<Term>,
}

impl Change {
    /// A change without operations.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a put of a whole record. Videos and collections take [`Self::put_video`] and [`Self::put_collection`] instead.
    ///
    /// # Errors
    /// [`JournalError::Encode`] if the value cannot be written as JSON. [`JournalError::Guarded`] for a video or a
    /// collection that the compiler cannot recognise, because it is plain JSON under a key from the store.
    pub fn put<T, Proof>(self, key: RecordKey, expect: Expect, value: &T) -> Result<Self, JournalError>
    where
        T: Serialize + PlainRecord<Proof>,
    {
        if matches!(key.kind(), RecordKind::Video | RecordKind::Collection) {
            return Err(JournalError::Guarded { key });
        }
        self.put_unchecked(key, expect, value)
    }

    /// Adds a put of any record exactly as it is. This is the door for imports and restores, whose records have gone
    /// through the rules in another installation. Tests use it to set up their records.
    pub fn put_imported(
        self,
        key: impl Into<RecordKey>,
        expect: Expect,
        value: &impl Serialize,
    ) -> Result<Self, JournalError> {
        self.put_unchecked(key.into(), expect, value)
    }

    pub(super) fn put_unchecked(
        self,
        key: RecordKey,
        expect: Expect,
        value: &impl Serialize,
    ) -> Result<Self, JournalError> {
        match serde_json::to_string(value) {
            Ok(json) => Ok(self.with(Operation { key, expect, effect: Effect::Put(json) })),
            Err(source) => Err(JournalError::Encode { key, source }),
        }
    }

    /// Adds the notices that the change causes. This takes at most one operation.
    pub fn with_notices(self, notices: Vec<NoticeEntry>, now: Timestamp) -> Result<Self, JournalError> {
        let Some((key, record)) = NoticeRecord::of(notices, now) else { return Ok(self) };
        self.put(key, Expect::Anything, &record)
    }

    /// Adds a message that the change causes. This takes one operation.
    pub fn with_message(self, message: &OutboxRecord) -> Result<Self, JournalError> {
        self.put(message.key(), Expect::Anything, message)
    }

    /// Adds a delete.
    #[must_use]
    pub fn delete(self, key: impl Into<RecordKey>, expect: Expect) -> Self {
        self.with(Operation { key: key.into(), expect, effect: Effect::Delete })
    }

    /// Adds a condition on a record without changing it.
    #[must_use]
    pub fn require(self, key: impl Into<RecordKey>, expect: Expect) -> Self {
        self.with(Operation { key: key.into(), expect, effect: Effect::Check })
    }

    /// Makes the commit fail unless this term still lasts.
    #[must_use]
    pub fn in_term(self, term: Term) -> Self {
        Self { term: Some(term), ..self }
    }

    pub(super) fn len_operations(&self) -> usize {
        self.operations.len()
    }

    /// The size of all values so far.
    pub fn len_bytes(&self) -> usize {
        self.bytes
    }

    /// The term that the change requires.
    pub(crate) fn term(&self) -> Option<&Term> {
        self.term.as_ref()
    }

    fn with(mut self, operation: Operation) -> Self {
        if let Effect::Put(json) = &operation.effect {
            self.bytes += json.len();
        }
        self.operations.push(operation);
        self
    }

    /// The operations, checked against the limits of a transaction.
    pub(crate) fn into_operations(self) -> Result<Vec<Operation>, JournalError> {
        if self.operations.len() > CHANGE_OPS_MAX {
            return Err(JournalError::TooManyOperations { operations: self.operations.len() });
        }
        if self.bytes > CHANGE_BYTES_MAX {
            return Err(JournalError::TooLarge { bytes: self.bytes });
        }
        let mut keys = HashSet::with_capacity(self.operations.len());
        if let Some(repeated) = self.operations.iter().find(|operation| !keys.insert(&operation.key)) {
            return Err(JournalError::Repeated { key: repeated.key.clone() });
        }
        Ok(self.operations)
    }
}
