//! The progress of a migration, and the figures of the last one.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{Epoch, NodeId, UnknownFields, rest::layout::LayoutRecord};
use triton_placement::movement;

use crate::{
    changes::change_plan::Start,
    migration::{cursor::Cursors, partition_set::PartitionSet},
};

/// The number of errors that are kept for the operator.
pub const ERRORS_MAX: usize = 20;

/// The phase of a migration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MigrationPhase {
    /// New replicas copy; reads use both epochs.
    Copying,
    /// The new epoch is committed; former replicas delete their copies. The record keeps the name of earlier versions.
    #[serde(rename = "reclaiming")]
    Releasing,
}

/// The record of a running migration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MigrationRecord {
    /// The epoch that it leaves.
    pub from: Epoch,
    /// The epoch that it goes to.
    pub to: Epoch,
    pub phase: MigrationPhase,
    /// An admin has paused it.
    #[serde(default)]
    pub paused: bool,
    /// The nodes that have no room for their remaining partitions, once nothing else can move.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub full_nodes: Vec<NodeId>,
    /// It undoes another migration. False again if the undoing is itself reversed.
    #[serde(default)]
    pub aborting: bool,
    /// Partitions that get a new replica.
    pub partitions_total: u32,
    /// Partitions whose new replicas are complete.
    pub done: PartitionSet,
    /// The progress of the pulls of unfinished partitions.
    #[serde(default, skip_serializing_if = "Cursors::is_empty")]
    pub cursors: Cursors,
    /// Payload bytes to copy, according to the plan.
    pub bytes_total: u64,
    /// Payload bytes copied.
    pub bytes_done: u64,
    /// The copy rate when the record was written.
    #[serde(default)]
    pub bytes_per_second: u64,
    /// Recent errors that are retried, the newest last.
    #[serde(default)]
    pub errors: Vec<String>,
    /// Nodes that leave the cluster at the end.
    #[serde(default)]
    pub removals: Vec<NodeId>,
    /// The reason, if the migration was started automatically.
    #[serde(default)]
    pub reason: Option<String>,
    /// The start time.
    pub started_at: Timestamp,
    /// The time of the commit. Former replicas keep their copies for a grace time after it.
    #[serde(default)]
    pub committed_at: Option<Timestamp>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The record of the last finished migration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinishedMigration {
    /// The record at its end.
    pub migration: MigrationRecord,
    /// The time of its end.
    pub ended_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl FinishedMigration {
    /// Creates the record at the end of a migration.
    pub fn new(migration: MigrationRecord, ended_at: Timestamp) -> Self {
        Self { migration, ended_at, rest: UnknownFields::new() }
    }

    /// Payload bytes copied per second, from the start to the commit.
    pub fn bytes_per_second(&self) -> u64 {
        let MigrationRecord { started_at, committed_at, bytes_done, .. } = &self.migration;
        let took = committed_at.unwrap_or(self.ended_at).duration_since(*started_at);
        let millis = u64::try_from(took.as_millis()).unwrap_or(0).max(1);
        bytes_done.saturating_mul(1000) / millis
    }
}

impl MigrationRecord {
    /// The same migration after its layouts got new epochs.
    pub(crate) fn with_epochs_of(self, record: &LayoutRecord) -> Self {
        Self { from: record.current.epoch, to: record.write_epoch(), ..self }
    }

    /// Takes over the state of the migration that this one replaces.
    pub(crate) fn inherit(&mut self, running: &Self, start: Start) {
        self.paused = running.paused;
        if start == Start::Redirected {
            self.aborting = running.aborting;
            self.reason.clone_from(&running.reason);
        }
    }

    /// Creates the record of a new migration from the current to the next layout.
    pub(super) fn starting(record: &LayoutRecord, bytes_total: u64, removals: Vec<NodeId>, now: Timestamp) -> Self {
        let target = record.write_layout();
        let moves = movement(&record.current, target).partitions;
        let partitions_total = moves.iter().filter(|change| !change.arriving.is_empty()).count();
        Self {
            from: record.current.epoch,
            to: target.epoch,
            phase: MigrationPhase::Copying,
            paused: false,
            full_nodes: Vec::new(),
            aborting: false,
            partitions_total: u32::try_from(partitions_total).unwrap_or(u32::MAX),
            done: PartitionSet::default(),
            cursors: Cursors::default(),
            bytes_total,
            bytes_done: 0,
            bytes_per_second: 0,
            errors: Vec::new(),
            removals,
            reason: None,
            started_at: now,
            committed_at: None,
            rest: UnknownFields::new(),
        }
    }
}
