//! Computes the next layout for staged changes.

use std::collections::BTreeSet;

use triton_api::{
    NodeId,
    rest::layout::{Layout, LayoutNode, NodeState},
};
use triton_placement::{
    PlacementError,
    build::{self, Hints},
    crowded_partitions, movement,
};

use super::{
    disks::{Margin, forecast},
    situation::Situation,
    weights,
};
use crate::{
    changes::{
        change_plan::{Proposal, Start},
        staged::{StagedLayout, StagedNode},
    },
    migration::transitions,
    nodes::machines::named,
};

/// The number of further tables that are tried if the best one does not fit.
const RETRIES_MAX: usize = 4;

/// The reason for a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// An operator has staged changes, and wants this number of replicas.
    Change(u8),
    /// The same, and the layout has to suit the machines and disks afterwards.
    Spread(u8),
    /// Nodes are replaced or taken back.
    Automatic(Margin),
}

impl Purpose {
    fn margin(self) -> Margin {
        match self {
            Self::Automatic(margin) => margin,
            Self::Change(_) | Self::Spread(_) => Margin::PAUSE,
        }
    }
}

/// The layout that results from the staged changes; `None` if there is nothing to do.
///
/// # Errors
/// The reason why no valid layout exists.
pub(crate) fn propose(
    situation: &Situation,
    staged: &StagedLayout,
    purpose: Purpose,
) -> Result<Option<Proposal>, PlacementError> {
    let start = start_of(situation, staged, matches!(purpose, Purpose::Spread(_)));
    // A redirect keeps more of the running migration: an abort stays one, and readers need not ask all nodes.
    if start == Start::Replanned
        && matches!(purpose, Purpose::Change(_))
        && let Some(redirect) = propose_with(situation, staged, purpose, Start::Redirected)?
        && redirect.start == Start::Redirected
        && silent_receivers(situation, &redirect).is_empty()
        && missing_bytes(situation, &redirect, Margin::PAUSE) == 0
    {
        return Ok(Some(redirect));
    }
    propose_with(situation, staged, purpose, start)
}

fn propose_with(
    situation: &Situation,
    staged: &StagedLayout,
    purpose: Purpose,
    start: Start,
) -> Result<Option<Proposal>, PlacementError> {
    let layout = situation.record.write_layout();
    let (replicas, is_spread) = match purpose {
        Purpose::Change(replicas) => (replicas, false),
        Purpose::Spread(replicas) => (replicas, true),
        Purpose::Automatic(_) => (layout.replicas, false),
    };
    if !is_spread && replicas == layout.replicas && staged.describe(layout).is_empty() {
        return Ok(None);
    }
    let mut nodes = staged.node_list(layout);
    build::check_change(layout, &nodes, replicas)?;
    let crowded = crowded_partitions(layout, &named(&layout.nodes, &situation.machines));
    // The rule for machines can move much content and shrink the usable space, so a table must already obey it, or be
    // meant to.
    let is_meant_to = matches!(purpose, Purpose::Change(_)) && layout.active_nodes().all(|node| node.machine.is_some());
    if is_spread || is_meant_to || crowded == 0 {
        nodes = named(&nodes, &situation.machines);
    } else {
        for new in nodes.iter_mut().filter(|node| layout.node(node.id).is_none()) {
            new.machine = None;
        }
    }
    let mut described = staged.clone();
    if is_spread {
        nodes = weights::fitted(situation, nodes, replicas);
        for node in nodes.iter().filter(|node| node.state == NodeState::Active) {
            described = described.with(layout, StagedNode::new(node.clone(), false));
        }
    }
    let next = if start != Start::Replanned && !is_spread && replicas == layout.replicas && keeps_shares(layout, staged)
    {
        transitions::with_epoch(Layout { nodes: staged.node_list(layout), ..layout.clone() }, layout.epoch.next())
    } else {
        let search = Search { situation, stored: stored_layout(situation, start), nodes, replicas, start, purpose };
        search.best_table(&growing_nodes(layout, staged))?
    };
    let mut proposal = Proposal { start, ..Proposal::new(layout, next, &described) };
    if is_spread && movement(layout, &proposal.next).replicas > 0 {
        proposal.changes.push("spread the copies over the machines and disks".to_owned());
    }
    Ok((!proposal.changes.is_empty()).then(|| after_running(situation, proposal)))
}

/// The disk space that a proposal lacks.
pub(crate) fn missing_bytes(situation: &Situation, proposal: &Proposal, margin: Margin) -> u64 {
    forecast(situation, &proposal.current, &proposal.next, margin).iter().map(|(_, disk)| disk.missing_bytes).sum()
}

/// The silent nodes for which a proposal would wait, because no table can do without them.
pub(crate) fn silent_receivers(situation: &Situation, proposal: &Proposal) -> Vec<NodeId> {
    let receivers = movement(&proposal.current, &proposal.next).arriving.into_keys();
    receivers.filter(|id| !situation.answers(*id)).collect()
}

fn keeps_shares(layout: &Layout, staged: &StagedLayout) -> bool {
    staged.nodes.iter().all(|StagedNode { node, .. }| {
        layout
            .node(node.id)
            .is_some_and(|known| (known.state, known.weight, &known.zone) == (node.state, node.weight, &node.zone))
    })
}

/// The nodes that the changes expressly give more content.
fn growing_nodes(layout: &Layout, staged: &StagedLayout) -> BTreeSet<NodeId> {
    let grows = |node: &&LayoutNode| {
        layout.node(node.id).is_none_or(|known| known.state != node.state || known.weight < node.weight)
    };
    let active = staged.nodes.iter().map(|entry| &entry.node).filter(|node| node.state == NodeState::Active);
    active.filter(grows).map(|node| node.id).collect()
}

/// Only changes that can help a running migration may interrupt it.
fn start_of(situation: &Situation, staged: &StagedLayout, is_spread: bool) -> Start {
    let Some(running) = &situation.migration else { return Start::Fresh };
    let layout = situation.record.write_layout();
    let becomes = |state| {
        let is_new = |id| layout.node(id).is_none_or(|known| known.state != state);
        staged.nodes.iter().any(|entry| entry.node.state == state && is_new(entry.node.id))
    };
    if situation.copying().is_none() {
        // Former replicas still have copies, which deletes must reach.
        return if becomes(NodeState::Active) && situation.can_replan { Start::Replanned } else { Start::Blocked };
    }
    let only_removes = !staged.removals().is_empty() && keeps_shares(layout, staged);
    let can_help = only_removes
        || is_spread
        || !running.full_nodes.is_empty()
        || becomes(NodeState::Active)
        || becomes(NodeState::Down);
    if can_help && situation.can_replan { Start::Replanned } else { Start::Redirected }
}

/// The layout whose replicas have the content. During an abort, this is the one to which the cluster returns.
fn stored_layout(situation: &Situation, start: Start) -> &Layout {
    let is_aborting = situation.copying().is_some_and(|running| running.aborting);
    if start == Start::Replanned && !is_aborting { &situation.record.current } else { situation.record.write_layout() }
}

/// Lets the proposal take the place of the running migration.
fn after_running(situation: &Situation, mut proposal: Proposal) -> Proposal {
    let Some(running) = &situation.migration else { return proposal };
    if proposal.start == Start::Redirected {
        let redirected = transitions::redirect(&situation.record, running, proposal.clone());
        return redirected.unwrap_or(Proposal { start: Start::Blocked, ..proposal });
    }
    let still_leaves = |id: &NodeId| proposal.next.node(*id).is_some_and(|node| node.state != NodeState::Active);
    let removals: BTreeSet<NodeId> =
        running.removals.iter().chain(&proposal.removals).copied().filter(still_leaves).collect();
    proposal.removals = removals.into_iter().collect();
    proposal.current = stored_layout(situation, proposal.start).clone();
    proposal
}

/// The search for a table that the disks can take.
struct Search<'a> {
    situation: &'a Situation,
    stored: &'a Layout,
    nodes: Vec<LayoutNode>,
    replicas: u8,
    start: Start,
    purpose: Purpose,
}

impl Search<'_> {
    /// The table that gives nothing to silent nodes. If it overfills some disks, and the others can take that content,
    /// they get it. The `growing` nodes always get their share.
    fn best_table(&self, growing: &BTreeSet<NodeId>) -> Result<Layout, PlacementError> {
        let active = self.nodes.iter().filter(|node| node.state == NodeState::Active).map(|node| node.id);
        let closable: BTreeSet<NodeId> = active.filter(|id| !growing.contains(id)).collect();
        let mut closed: BTreeSet<NodeId> = closable.iter().copied().filter(|id| !self.situation.answers(*id)).collect();
        let best = self.table(&closed)?;
        let mut overfilled = self.overfilled(&best);
        for _ in 0..RETRIES_MAX {
            let count = closed.len();
            closed.extend(overfilled.intersection(&closable));
            if closed.len() == count || (closed == closable && growing.is_empty()) {
                break;
            }
            let other = self.table(&closed)?;
            let waits = movement(self.stored, &other).arriving.keys().any(|id| !self.situation.answers(*id));
            if waits || crowded_partitions(&other, &self.nodes) > crowded_partitions(&best, &self.nodes) {
                break;
            }
            overfilled = self.overfilled(&other);
            if overfilled.is_empty() {
                return Ok(other);
            }
        }
        Ok(best)
    }

    fn overfilled(&self, table: &Layout) -> BTreeSet<NodeId> {
        let disks = forecast(self.situation, self.stored, table, self.purpose.margin()).into_iter();
        disks.filter(|(_, planned)| planned.missing_bytes > 0).flat_map(|(disk, _)| disk.nodes).collect()
    }

    fn table(&self, closed: &BTreeSet<NodeId>) -> Result<Layout, PlacementError> {
        let Situation { record, comparison, .. } = self.situation;
        let mut hints = Hints { stored: Some(self.stored), closed: closed.clone(), ..Hints::default() };
        for node in record.nodes() {
            if self.start != Start::Replanned && node.state != NodeState::Down {
                continue;
            }
            // A closed node has no room even for the rest of a partition.
            let factor = if closed.contains(&node.id) { 1 } else { 2 };
            let mut holdings = self.situation.holdings(node.id);
            holdings.retain(|partition, bytes| factor * *bytes >= comparison.largest_disk_bytes(*partition));
            hints.copies.insert(node.id, holdings.into_keys().collect());
        }
        build::change_with(record.write_layout(), self.nodes.clone(), self.replicas, &hints)
    }
}
