//! Carries out the leader's decisions on the simulated nodes.

use std::time::Duration;

use jiff::Timestamp;
use triton_api::{
    PartitionId,
    rest::{cluster::NodeHealth, layout::NodeState},
};

use super::world::{Node, World};
use crate::{
    changes::{change_plan::Proposal, staged::StagedLayout},
    migration::{MigrationPhase, round_plan::plan_round, transitions},
    nodes::replacement::{NodeObservation, ReplacementDelays, decide},
    repair::partition_tasks::{Pull, moving_partitions, repair_tasks},
};

pub(super) const DELAY_MINUTES: u32 = 15;
const DELAY: Duration = Duration::from_mins(DELAY_MINUTES as u64);

impl World {
    pub(super) fn now(&self) -> Timestamp {
        Timestamp::from_second(i64::from(self.minute) * 60).unwrap()
    }

    /// Lets time pass, in which at most this many partitions move. Returns true if anything has changed.
    pub(super) fn lead(&mut self, minutes: u32, partitions_max: usize) -> bool {
        self.minute += minutes;
        self.read();
        self.meet();
        let has_replaced = self.replace();
        if has_replaced {
            self.meet();
        }
        let stored = |world: &Self| world.union(world.serving());
        let before = stored(self);
        let changes = [has_replaced, self.migrate(partitions_max), self.repair()];
        assert!(before.iter().zip(stored(self)).all(|(before, after)| before & !after == 0), "the leader lost a blob");
        changes.contains(&true)
    }

    /// Lets the leader work until it has nothing left to do.
    pub(super) fn settle(&mut self) {
        assert!((0..30).any(|_| !self.lead(DELAY_MINUTES, usize::MAX)), "the leader never comes to rest");
    }

    pub(super) fn begin(&mut self, proposal: Proposal) {
        let start = proposal.start;
        let (record, mut migration) = transitions::begin(&self.record, proposal, 0, self.now());
        assert!(record.rank() > self.record.rank() && record.write_epoch() > record.current.epoch);
        if let Some(running) = &self.migration {
            migration.inherit(running, start);
        }
        self.record = record;
        self.migration = Some(migration);
    }

    fn observation(&self, node: &Node) -> NodeObservation {
        let minutes = self.minute - node.since;
        NodeObservation {
            health: if node.is_up() { NodeHealth::Up } else { NodeHealth::Down },
            silent_for: Duration::from_mins(if node.is_up() { 0 } else { minutes.into() }),
            answers: if node.is_up() { 1 + 30 * minutes } else { 0 },
            writable: true,
            epoch: Some(self.record.write_epoch()),
        }
    }

    fn replace(&mut self) -> bool {
        let situation = self.situation();
        let observations = self.members().map(|(node, _)| (node.entry.id, self.observation(node))).collect();
        let delays = ReplacementDelays { replace_after: DELAY, change_interval_min: DELAY };
        for decision in decide(&situation, &StagedLayout::default(), &observations, delays, self.now()) {
            let Ok(Some(proposal)) = decision.plan(&situation) else { continue };
            self.story.push(format!("{decision:?}"));
            self.check_receivers_answer(&proposal);
            self.check_fit(&proposal);
            self.past = self.past.clone().after(&decision, &self.record, |_| self.now(), self.now());
            self.begin(proposal);
            return true;
        }
        false
    }

    fn migrate(&mut self, partitions_max: usize) -> bool {
        let Some(mut running) = self.migration.clone().filter(|running| !running.paused) else { return false };
        if running.phase == MigrationPhase::Releasing {
            self.repair();
            running.removals.retain(|id| {
                self.nodes[id].content.is_empty() || self.record.node(*id).unwrap().state == NodeState::Down
            });
            if let Some(smaller) = transitions::without_empty_nodes(&self.record.current, &running.removals) {
                self.record.current = smaller;
            }
            self.migration = None;
            return true;
        }
        let situation = self.situation();
        let disks = if running.aborting { Vec::new() } else { situation.disks() };
        let round = plan_round(&self.record, &situation.comparison, |_| false);
        let mut is_complete = round.wait_reasons.is_empty();
        let mut started = Vec::new();
        running.full_nodes.clear();
        for task in &round.tasks {
            let full = round.full_nodes(task.partition, &started, &disks);
            if !full.is_empty() || started.len() >= partitions_max {
                running.full_nodes.extend(full);
                is_complete = false;
                continue;
            }
            for pull in &task.pulls {
                let copied = self.pull(task.partition, pull);
                is_complete &= copied.is_some();
                if copied == Some(true) {
                    let is_limited = round.moves(task.partition) && !running.aborting;
                    assert!(!is_limited || self.nodes[&pull.to].upload_bytes() > 0, "a migration has filled a disk");
                    started.push(task.partition);
                    started.dedup();
                }
            }
        }
        if is_complete {
            self.check_commit();
            (self.record, running) = transitions::commit(&self.record, &running, self.now()).unwrap();
        }
        self.migration = Some(running);
        is_complete || !started.is_empty()
    }

    /// Tells if the node has received anything; `None` if its disk is full.
    fn pull(&mut self, partition: PartitionId, Pull { to, sources }: &Pull) -> Option<bool> {
        let before = self.nodes[to].blobs(partition);
        let after = sources.iter().fold(before, |all, group| all | self.nodes[&group[0]].blobs(partition));
        self.store(*to, partition, after).then_some(after != before)
    }

    fn repair(&mut self) -> bool {
        let moving = moving_partitions(&self.record);
        let mut has_changed = false;
        let tasks = repair_tasks(&self.record.current, &self.comparison());
        for task in tasks.iter().filter(|task| !moving.contains(&task.partition)) {
            let pulled: Vec<_> = task.pulls.iter().map(|pull| self.pull(task.partition, pull)).collect();
            has_changed |= pulled.contains(&Some(true));
            if self.record.next.is_none() && !pulled.contains(&None) {
                for id in &task.releases {
                    has_changed |= self.store(*id, task.partition, 0);
                }
            }
        }
        has_changed
    }
}
