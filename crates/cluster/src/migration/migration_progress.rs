//! The progress of a running migration: kept in memory, written to its record at intervals.

use std::{
    collections::VecDeque,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use triton_api::{NodeId, PartitionId};
use triton_http::MigrationStep;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use super::{
    ERRORS_MAX, MigrationRecord,
    copy_rate::Rate,
    cursor::{Cursors, Route},
    partition_set::PartitionSet,
};
use crate::{cluster_records::Records, error::ClusterError};

/// The time between two writes of the record while there is progress.
pub(crate) const WRITE_INTERVAL: Duration = Duration::from_millis(500);

/// The progress that this process has not yet written to the migration record.
#[derive(Debug)]
pub(crate) struct MigrationProgress {
    inner: Mutex<Inner>,
}

#[derive(Debug)]
struct Inner {
    done: PartitionSet,
    cursors: Cursors,
    bytes_done: u64,
    errors: VecDeque<String>,
    full_nodes: Vec<NodeId>,
    rate: Rate,
}

impl MigrationProgress {
    /// Continues from the progress in the record.
    pub(crate) fn resume(record: &MigrationRecord) -> Self {
        Self {
            inner: Mutex::new(Inner {
                done: record.done.clone(),
                cursors: record.cursors.clone(),
                bytes_done: record.bytes_done,
                errors: record.errors.iter().cloned().collect(),
                full_nodes: record.full_nodes.clone(),
                rate: Rate::starting_at(Instant::now()),
            }),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        // Each field is consistent on its own, so a panic leaves nothing incomplete.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The key after which a pull continues.
    pub(crate) fn cursor(&self, route: Route) -> Option<String> {
        self.lock().cursors.after(route).map(str::to_owned)
    }

    /// Records that a pull has reached a cursor, or is complete (`None`).
    pub(crate) fn set_cursor(&self, route: Route, cursor: Option<String>) {
        let mut inner = self.lock();
        match cursor {
            Some(after) => inner.cursors.advance(route, after),
            None => inner.cursors.forget(route),
        }
    }

    pub(crate) fn add_copied(&self, bytes: u64) {
        let mut inner = self.lock();
        inner.bytes_done += bytes;
        inner.rate.add(bytes);
        metrics::counter!("triton_rebalance_bytes_total").increment(bytes);
    }

    pub(crate) fn finish_partition(&self, partition: PartitionId) {
        let mut inner = self.lock();
        inner.cursors.finish(partition);
        if !inner.done.contains(partition) {
            inner.done.insert(partition);
            metrics::counter!("triton_rebalance_partitions_total").increment(1);
        }
    }

    pub(crate) fn set_full_nodes(&self, nodes: Vec<NodeId>) {
        self.lock().full_nodes = nodes;
    }

    pub(crate) fn is_done(&self, partition: PartitionId) -> bool {
        self.lock().done.contains(partition)
    }

    /// The number of complete partitions and copied bytes. While these grow, the migration makes progress.
    pub(crate) fn totals(&self) -> (u32, u64) {
        let inner = self.lock();
        (inner.done.len(), inner.bytes_done)
    }

    /// The most recent error.
    pub(crate) fn last_error(&self) -> Option<String> {
        self.lock().errors.back().cloned()
    }

    /// Records an error that will be retried. Repetitions of the same text count once.
    pub(crate) fn add_error(&self, text: String) {
        // A failing node causes hundreds of errors. At the default log level there is only one line per round.
        tracing::debug!(reason = text, "a step of the migration failed and will be retried");
        let mut inner = self.lock();
        if inner.errors.back() == Some(&text) {
            return;
        }
        if inner.errors.len() == ERRORS_MAX {
            inner.errors.pop_front();
        }
        inner.errors.push_back(text);
    }

    /// Returns the record with the current progress. Fields that an admin controls keep their values.
    fn applied_to(&self, record: &MigrationRecord) -> MigrationRecord {
        let mut inner = self.lock();
        MigrationRecord {
            done: inner.done.clone(),
            cursors: inner.cursors.clone(),
            bytes_done: inner.bytes_done,
            // A paused migration writes its last steps after the pause, and would otherwise show its old rate.
            bytes_per_second: if record.paused { 0 } else { inner.rate.at(Instant::now()) },
            errors: inner.errors.iter().cloned().collect(),
            full_nodes: inner.full_nodes.clone(),
            ..record.clone()
        }
    }

    /// Writes the progress to the record, unless the record belongs to another migration now.
    pub(crate) async fn write(&self, records: &Records, migration: &MigrationRecord) -> Result<(), ClusterError> {
        let is_written = decide(records.journal(), || async {
            let Some(Stored { value: current, revision }) = records.migration().await? else {
                return Ok((false, None));
            };
            let update = self.applied_to(&current);
            if !is_same_phase(&current, migration) || update == current {
                return Ok((false, None));
            }
            let change = Change::new().put(RecordKey::migration(), Expect::At(revision), &update)?;
            Ok::<_, ClusterError>((true, Some(change)))
        });
        if is_written.await? {
            MigrationStep::CursorsWritten.reached();
        }
        Ok(())
    }
}

/// Returns true if both records belong to the same phase of the same migration.
pub(crate) fn is_same_phase(one: &MigrationRecord, other: &MigrationRecord) -> bool {
    (one.to, one.phase) == (other.to, other.phase)
}
