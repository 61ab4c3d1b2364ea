//! Decides when silent nodes are replaced, and when returning nodes are used again. Pure.
//!
//! Replacing marks nodes as down: other nodes become replicas of their partitions and copy from the remaining ones.
//! This loses nothing, but copies much. So it happens late, and only if the others keep room for uploads.
//!
//! A returning node becomes a replica again through a migration. If its replacement is still running, it ends that.

mod history;

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};
use triton_api::{
    Epoch, NodeId,
    rest::{
        cluster::NodeHealth,
        layout::{LayoutNode, NodeState},
    },
};
use triton_placement::domains::{DOMAINS, may_hide_writes};

pub use self::history::{AWAY_MAX, Replacement, Replacements};
use crate::{
    changes::{
        change_plan::Proposal,
        staged::{StagedLayout, StagedNode},
    },
    planning::{
        disks::{Margin, forecast},
        planner::{self, Purpose},
        situation::Situation,
        survival::keeps_replicas,
    },
};

/// After this many answers in a row, a node counts as back.
pub const ANSWERS_MIN: u32 = 5;

/// The observed health of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeObservation {
    /// The result of the recent probes.
    pub health: NodeHealth,
    /// The time since its last answer.
    pub silent_for: Duration,
    /// The number of answers in a row.
    pub answers: u32,
    /// True if its disk accepts writes.
    pub writable: bool,
    /// The newest epoch that the node knows.
    pub epoch: Option<Epoch>,
}

/// The waiting times for replacements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplacementDelays {
    /// The time that a node may be down before it is replaced.
    pub replace_after: Duration,
    /// The minimum time between two changes of one node, so that an unstable node does not move content each time.
    pub change_interval_min: Duration,
}

/// An automatic change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    /// Mark the nodes as down.
    Replace(Vec<NodeId>),
    /// Make them replicas again.
    TakeBack(Vec<NodeId>),
}

/// The reason why an automatic change does not start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Obstacle {
    /// Fewer nodes than replicas answer.
    TooFewNodes,
    /// The silent nodes may have the only copies of something. Only an operator may decide to lose content.
    MayLoseContent,
    /// A migration cannot be changed: an operator has paused it, or an older process runs.
    Migration,
    /// Nodes are still counting their content, so nobody knows if it fits.
    Counting,
    /// The disks lack this many bytes.
    NoRoom(u64),
}

impl Decision {
    pub(crate) fn nodes(&self) -> &[NodeId] {
        let (Self::Replace(ids) | Self::TakeBack(ids)) = self;
        ids
    }

    /// The layout that carries out the decision, if it fits; `None` if it changes nothing.
    pub(crate) fn plan(&self, situation: &Situation) -> Result<Option<Proposal>, Obstacle> {
        if let Self::Replace(ids) = self {
            check_enough_others(situation, ids)?;
        }
        let (staged, margin) = self.changes(situation);
        plan_automatic(situation, &staged, margin)
    }

    /// The nodes whose disks lack the room for the decision.
    pub(crate) fn full_nodes(&self, situation: &Situation) -> Vec<NodeId> {
        let (staged, margin) = self.changes(situation);
        let Ok(Some(proposal)) = planner::propose(situation, &staged, Purpose::Automatic(margin)) else {
            return Vec::new();
        };
        let disks = forecast(situation, &proposal.current, &proposal.next, margin).into_iter();
        disks.filter(|(_, planned)| planned.missing_bytes > 0).flat_map(|(disk, _)| disk.nodes).collect()
    }

    fn changes(&self, situation: &Situation) -> (StagedLayout, Margin) {
        let (state, margin) = match self {
            Self::Replace(_) => (NodeState::Down, Margin::HEALING),
            Self::TakeBack(_) => (NodeState::Active, Margin::PAUSE),
        };
        let layout = situation.record.write_layout();
        let mut staged = StagedLayout::default();
        for node in self.nodes().iter().filter_map(|id| layout.node(*id)) {
            staged = staged.with(layout, StagedNode::new(LayoutNode { state, ..node.clone() }, false));
        }
        (staged, margin)
    }
}

/// The layout for changes that no operator has checked, if it fits; `None` if it changes nothing.
pub(crate) fn plan_automatic(
    situation: &Situation,
    staged: &StagedLayout,
    margin: Margin,
) -> Result<Option<Proposal>, Obstacle> {
    if !situation.knows_sizes() {
        return Err(Obstacle::Counting);
    }
    let proposed = planner::propose(situation, staged, Purpose::Automatic(margin));
    let Some(proposal) = proposed.map_err(|_| Obstacle::TooFewNodes)? else { return Ok(None) };
    if !planner::silent_receivers(situation, &proposal).is_empty() {
        return Err(Obstacle::TooFewNodes);
    }
    match planner::missing_bytes(situation, &proposal, margin) {
        0 => Ok(Some(proposal)),
        bytes => Err(Obstacle::NoRoom(bytes)),
    }
}

/// The automatic changes that are due, the most urgent first. Usually there is none. The first one that fits starts.
pub(crate) fn decide(
    situation: &Situation,
    staged: &StagedLayout,
    observations: &BTreeMap<NodeId, NodeObservation>,
    delays: ReplacementDelays,
    now: Timestamp,
) -> Vec<Decision> {
    if is_locked(situation) || (situation.migration.is_some() && situation.copying().is_none()) {
        return Vec::new();
    }
    let Situation { record, past, .. } = situation;
    let layout = record.write_layout();
    let is_seen = |id: NodeId, holds: &dyn Fn(&NodeObservation) -> bool| observations.get(&id).is_some_and(holds);
    let may_change = |id: NodeId| past.entry(id).is_none_or(|entry| is_interval_over(entry, delays, now));
    let mut decisions = Vec::new();

    let active = layout.active_nodes().map(|node| node.id);
    let mut down: Vec<NodeId> = active.filter(|id| is_seen(*id, &|seen| seen.health != NodeHealth::Up)).collect();
    let is_overdue =
        |seen: &NodeObservation| seen.health == NodeHealth::Down && seen.silent_for >= delays.replace_after;
    let overdue = down.iter().filter(|id| may_change(**id) && is_seen(**id, &is_overdue));
    let machines: BTreeSet<&str> = overdue.map(|id| situation.machine(*id)).collect();
    down.retain(|id| !situation.answers(*id) && machines.contains(situation.machine(*id)));
    if !down.is_empty() && check_replaceable(situation, &down).is_ok() {
        decisions.push(Decision::Replace(down));
    }

    let mut leaving = staged.removals();
    leaving.extend(situation.migration.iter().flat_map(|running| &running.removals));
    let may_return = |id: NodeId| {
        let is_unfinished = record.current.node(id).is_some_and(|node| node.state == NodeState::Active);
        past.entry(id).is_some_and(|entry| entry.taken_back_at.is_none() && !history::is_too_old(entry, now))
            && !leaving.contains(&id)
            && (is_unfinished || (may_change(id) && !may_hide_writes(layout, &situation.silent())))
    };
    // A node that does not know that it was marked down would serve deleted content to readers.
    let is_back =
        |seen: &NodeObservation| seen.answers >= ANSWERS_MIN && seen.writable && seen.epoch >= Some(layout.epoch);
    let marked_down = layout.nodes.iter().filter(|node| node.state == NodeState::Down).map(|node| node.id);
    let (mut back, others): (Vec<NodeId>, Vec<NodeId>) =
        marked_down.filter(|id| may_return(*id)).partition(|id| is_seen(*id, &is_back));
    // The nodes of a machine start one after the other, and should return in one change.
    for starting in others.iter().filter(|id| is_seen(**id, &|seen| (1..ANSWERS_MIN).contains(&seen.answers))) {
        back.retain(|id| situation.machine(*id) != situation.machine(*starting));
    }
    if !back.is_empty() {
        decisions.push(Decision::TakeBack(back));
    }
    decisions
}

fn is_interval_over(entry: &Replacement, delays: ReplacementDelays, now: Timestamp) -> bool {
    let last = entry.taken_back_at.unwrap_or(entry.replaced_at).max(entry.replaced_at);
    let interval_min = SignedDuration::try_from(delays.change_interval_min).unwrap_or(SignedDuration::MAX);
    now.duration_since(last) >= interval_min
}

/// Returns true if a migration runs that must not be changed automatically.
pub(crate) fn is_locked(situation: &Situation) -> bool {
    situation.migration.as_ref().is_some_and(|running| running.paused)
        || (situation.copying().is_some() && !situation.can_replan)
}

/// Checks everything that a replacement of these nodes needs, except the space.
pub(crate) fn check_replaceable(situation: &Situation, ids: &[NodeId]) -> Result<(), Obstacle> {
    check_enough_others(situation, ids)?;
    let record = &situation.record;
    let silent = situation.silent();
    // Beside one lost node, machine or zone, fewer nodes than a quorum may be silent. If more are, this process may be
    // the isolated one. Older processes also acknowledge writes on one machine.
    let quorum = usize::from(record.current.replicas) / 2 + 1;
    let is_rest_harmless = |is_lost: &dyn Fn(&LayoutNode) -> bool| {
        let lost: Vec<&LayoutNode> =
            silent.iter().copied().filter(|node| ids.contains(&node.id) && is_lost(node)).collect();
        silent.len() - lost.len() < quorum
            && !may_hide_writes(&record.current, &lost)
            && (situation.can_replan || lost.len() < quorum)
    };
    let can_go_on = silent.iter().any(|first| {
        is_rest_harmless(&|node| node.id == first.id)
            || DOMAINS.iter().any(|domain| is_rest_harmless(&|node| domain(node) == domain(first)))
    });
    if !can_go_on
        || ![&record.current, record.write_layout()].iter().all(|layout| keeps_replicas(situation, layout, ids))
    {
        return Err(Obstacle::MayLoseContent);
    }
    if is_locked(situation) { Err(Obstacle::Migration) } else { Ok(()) }
}

fn check_enough_others(situation: &Situation, ids: &[NodeId]) -> Result<(), Obstacle> {
    let layout = situation.record.write_layout();
    let others = layout.active_nodes().filter(|node| !ids.contains(&node.id) && situation.answers(node.id));
    if others.count() < usize::from(layout.replicas) { Err(Obstacle::TooFewNodes) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
