//! Collects as many records as fit into one change.

use triton_api::metadata::MetadataRecord;
use triton_metadata::journal::{CHANGE_BYTES_MAX, CHANGE_OPS_MAX};

/// The number of records in one change. One more operation is for the progress, and the journal needs a few of its own.
const BATCH_RECORDS_MAX: usize = CHANGE_OPS_MAX - 8;
/// The size of all records in one change; the rest is for the progress. A single larger record is written alone.
const BATCH_BYTES_MAX: usize = CHANGE_BYTES_MAX - 4096;

#[derive(Default)]
pub(crate) struct Batch {
    records: Vec<MetadataRecord>,
    bytes: usize,
}

impl Batch {
    pub(crate) fn fits(&self, record: &MetadataRecord) -> bool {
        let fits = self.bytes + record.value.get().len() <= BATCH_BYTES_MAX;
        self.records.is_empty() || (fits && self.records.len() < BATCH_RECORDS_MAX)
    }

    pub(crate) fn push(&mut self, record: MetadataRecord) {
        self.bytes += record.value.get().len();
        self.records.push(record);
    }

    /// Returns the records, and begins a new batch.
    pub(crate) fn take(&mut self) -> Vec<MetadataRecord> {
        std::mem::take(self).records
    }
}
