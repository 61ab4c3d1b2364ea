//! The result of the staged changes. Pure.

use std::collections::BTreeMap;

use triton_api::{
    NodeId, PartitionId, byte_size,
    rest::{
        layout::{Layout, NodeState},
        rebalance::{PlannedNode, RebalancePlan},
    },
};
use triton_placement::{balance, movement, movement_lower_bound};

use super::staged::StagedLayout;
use crate::{
    planning::{
        disks::{self, Margin},
        planner::silent_receivers,
        situation::Situation,
    },
    repair::digest_comparison::DigestComparison,
};

/// A possible next layout.
#[derive(Debug, Clone, PartialEq)]
pub struct Proposal {
    /// The layout to start from.
    pub current: Layout,
    /// The layout of the next epoch.
    pub next: Layout,
    /// The nodes that leave once they are empty.
    pub removals: Vec<NodeId>,
    /// The changes, as text.
    pub changes: Vec<String>,
    pub start: Start,
}

/// The relation of a proposal to the running migration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Start {
    /// No migration is running.
    Fresh,
    /// It changes the target, and keeps all replicas that may have recent writes. Older processes understand this.
    Redirected,
    /// It changes the target freely.
    Replanned,
    /// It has to wait for the end of the migration.
    Blocked,
}

impl Proposal {
    /// The change from one layout to another, which results from the staged changes.
    pub(crate) fn new(current: &Layout, next: Layout, staged: &StagedLayout) -> Self {
        let mut changes = staged.describe(current);
        if next.replicas != current.replicas {
            changes.push(format!("keep {} replicas instead of {}", next.replicas, current.replicas));
        }
        Self { current: current.clone(), next, removals: staged.removals(), changes, start: Start::Fresh }
    }
}

/// The payload bytes that each node has to receive, according to the current digests.
///
/// The size of a partition is that of its largest copy on an answering node. The bytes that the new replica already has
/// are subtracted.
pub fn bytes_in(from: &Layout, to: &Layout, comparison: &DigestComparison) -> BTreeMap<NodeId, u64> {
    let mut bytes = BTreeMap::new();
    for change in movement(from, to).partitions {
        let size = partition_bytes(comparison, change.partition);
        for id in change.arriving {
            *bytes.entry(id).or_default() += size.saturating_sub(comparison.bytes(id, change.partition));
        }
    }
    bytes
}

fn partition_bytes(comparison: &DigestComparison, partition: PartitionId) -> u64 {
    comparison.nodes().map(|id| comparison.bytes(id, partition)).max().unwrap_or(0)
}

/// The plan that an operator sees before applying the changes.
pub(crate) fn plan(situation: &Situation, proposal: &Proposal, partitions_lost: usize) -> RebalancePlan {
    let Situation { record, comparison, .. } = situation;
    let Proposal { current, next, changes, .. } = proposal;
    let moves = movement(current, next);
    let bytes = bytes_in(current, next, comparison);
    let forecast = disks::forecast(situation, current, next, Margin::PAUSE);
    let added = next.nodes.iter().filter(|node| current.node(node.id).is_none());
    let nodes = current.nodes.iter().chain(added).map(|node| PlannedNode {
        id: node.id,
        partitions_before: count(current.partitions_of(node.id)),
        partitions_after: count(next.partitions_of(node.id)),
        bytes_in: bytes.get(&node.id).copied().unwrap_or(0),
        url: Some(node.url.clone()),
        disk: forecast.iter().find(|(disk, _)| disk.nodes.contains(&node.id)).map(|(_, planned)| *planned),
    });
    let nodes: Vec<PlannedNode> = nodes.collect();
    let silent = silent_receivers(situation, proposal);
    let mut warnings: Vec<String> = nodes.iter().filter_map(|node| warning(node, &silent)).collect();
    if moves.replicas > 0 && !situation.knows_sizes() {
        warnings.push("Some nodes are still counting their content, so the plan may need more space.".to_owned());
    }
    RebalancePlan {
        epoch: record.write_epoch(),
        changes: changes.clone(),
        replicas_to_move: moves.replicas,
        replicas_to_move_min: movement_lower_bound(current, &next.nodes, next.replicas),
        bytes_to_move: bytes.values().sum(),
        balance_before: balance(current),
        balance_after: balance(next),
        replicas_wanted: next.replicas,
        replicas_before: effective_replicas(current),
        replicas_after: effective_replicas(next),
        partitions_lost: count(partitions_lost),
        videos_lost: Vec::new(),
        usable_bytes_after: disks::usable_bytes(situation, &disks::partition_counts(next)),
        warnings,
        nodes,
    }
}

fn warning(node: &PlannedNode, silent: &[NodeId]) -> Option<String> {
    let url = node.url.as_ref()?;
    if silent.contains(&node.id) {
        return Some(format!("{url} does not answer, but this change needs it. The rebalance will wait for it."));
    }
    let missing_bytes = node.disk?.missing_bytes;
    let missing = byte_size::bytes(missing_bytes);
    (missing_bytes > 0 && node.bytes_in > 0)
        .then(|| format!("The disk of {url} lacks {missing}. The rebalance will pause before it is full."))
}

/// The plan if there is nothing to do.
pub(crate) fn empty_plan(situation: &Situation) -> RebalancePlan {
    let layout = situation.record.write_layout();
    plan(situation, &Proposal::new(layout, layout.clone(), &StagedLayout::default()), 0)
}

/// The number of replicas that the layout can have: at most the number of active nodes.
pub(crate) fn effective_replicas(layout: &Layout) -> u8 {
    let active = layout.nodes.iter().filter(|node| node.state == NodeState::Active).count();
    u8::try_from(active).unwrap_or(u8::MAX).min(layout.replicas)
}

pub(crate) fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
