//! The progress of an import, as a record that each of its changes updates. An interrupted import continues from there,
//! even if its records were changed since. The record also prevents two imports at once.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::UnknownFields;
use triton_metadata::{
    journal::{Change, Expect, JournalError, Revision},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

/// The mark of a running import.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct ImportRecord {
    /// The version of this shape.
    v: u32,
    /// The time of the last change.
    began_at: Option<Timestamp>,
    /// The hash of the file.
    blake3: String,
    /// The number of records that are imported, from the beginning of the file.
    records_done: u64,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// The record, and the condition for its next change.
#[derive(Debug)]
pub(super) struct Progress {
    record: ImportRecord,
    expect: Expect,
}

impl Progress {
    /// Continues an interrupted import of the same file, or starts a new one.
    pub(super) async fn find(store: &Store, blake3: &str) -> Result<Self, StoreError> {
        let stored = store.get::<ImportRecord>(&RecordKey::metadata_import()).await?;
        let expect = stored.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let same = stored.map(|stored| stored.value).filter(|record| record.blake3 == blake3);
        let new = || ImportRecord {
            v: 1,
            began_at: None,
            blake3: blake3.to_owned(),
            records_done: 0,
            rest: UnknownFields::new(),
        };
        Ok(Self { record: same.unwrap_or_else(new), expect })
    }

    /// The number of records that are imported, from the beginning of the file.
    pub(super) fn records_done(&self) -> u64 {
        self.record.records_done
    }

    /// Adds the new position of the import to a change.
    pub(super) fn add_position(
        &mut self,
        change: Change,
        records_done: u64,
        now: Timestamp,
    ) -> Result<Change, JournalError> {
        self.record.records_done = records_done;
        self.record.began_at = Some(now);
        change.put(RecordKey::metadata_import(), self.expect, &self.record)
    }

    /// Records that the change was committed at this revision.
    pub(super) fn set_revision(&mut self, revision: Revision) {
        self.expect = Expect::At(revision);
    }

    /// The change that ends the import; `None` if the import has changed nothing.
    pub(super) fn end(self) -> Option<Change> {
        let key = RecordKey::metadata_import();
        (self.expect != Expect::Absent).then(|| Change::new().delete(key, self.expect))
    }
}
