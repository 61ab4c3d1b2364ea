//! The result of one seed, which can be saved and added up.

use std::{fmt, time::Duration};

use serde::{Deserialize, Serialize};

use super::{expected_blobs::BlobRun, script::Script, seed_run::Plan};
use crate::{
    counts::{Counts, FAULTS, OPERATIONS},
    guarantee::Violations,
    read_times::Latencies,
    replicas::Replicas,
};

/// The result of a seed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SeedResult {
    pub seed: u64,
    /// Its requested scenario.
    pub(super) scenario: String,
    /// True if more than one node could be affected at a time.
    pub(super) overlapping: bool,
    /// The faults that this machine could not simulate, with the reasons.
    pub(super) left_out: Vec<String>,
    pub(super) counts: Counts,
    /// Reads during which at most one node was affected.
    pub(super) judged_reads: Latencies,
    pub(super) last_epoch: u64,
    /// The time from the end of the last fault until every key was correct on every node.
    pub(super) settled_after: Duration,
    /// The duration of the whole run.
    pub(super) took: Duration,
    pub violations: Violations,
}

impl SeedResult {
    pub(super) fn of(
        plan: &Plan,
        script: &Script,
        left_out: Vec<String>,
        run: &BlobRun,
        replicas: &Replicas,
        took: Duration,
    ) -> Self {
        let (mut counts, records) = (run.counts(), run.records());
        counts.add(OPERATIONS, "reads judged (at most one node affected)", records.judged_reads.count());
        counts.add(OPERATIONS, "keys checked on every node at the end", records.entries.len() as u64);
        counts.add(OPERATIONS, "blobs at the end", replicas.blobs);
        counts.add(OPERATIONS, "surplus copies at the end", replicas.surplus);
        Self {
            seed: plan.seed,
            scenario: plan.scenario.to_string(),
            overlapping: script.overlapping,
            left_out,
            counts,
            judged_reads: records.judged_reads.clone(),
            last_epoch: replicas.epoch,
            settled_after: replicas.settled_after,
            took,
            violations: run.violations(),
        }
    }

    pub(super) fn operations(&self, name: &str) -> u64 {
        self.counts.get(OPERATIONS, name)
    }

    pub(super) fn faults(&self) -> u64 {
        self.counts.section(FAULTS).values().sum()
    }

    pub(super) fn title(&self) -> String {
        format!("{}{}", self.scenario, if self.overlapping { " (overlapping)" } else { "" })
    }

    /// The command that repeats this run.
    pub fn command(&self) -> String {
        format!("scripts/test.sh build-system && target/debug/fault --seed {} --scenario {}", self.seed, self.scenario)
    }
}

impl fmt::Display for SeedResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "seed {} {}: {} writes, {} deletes, {} reads, longest {} ms, {} faults, epoch {}, stable after {:.1} s, \
             {:.0} s: {}",
            self.seed,
            self.title(),
            self.operations("writes acknowledged"),
            self.operations("deletes acknowledged"),
            self.operations("reads"),
            self.judged_reads.max.as_millis(),
            self.faults(),
            self.last_epoch,
            self.settled_after.as_secs_f32(),
            self.took.as_secs_f32(),
            if self.violations.is_clean() { "ok" } else { "VIOLATED" },
        )
    }
}
