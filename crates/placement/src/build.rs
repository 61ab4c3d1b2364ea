//! Builds a layout from a list of nodes, and the next layout from the current one.
//!
//! A table has these properties. Each holds as far as the ones before it allow:
//!
//! 1. **Distinct copies.** Each partition is on `min(replicas, active nodes)` different active nodes.
//! 2. **Zones, then machines.** Each partition is in as many zones as possible, and its copies are spread evenly over
//!    them: with R copies in Z zones of enough nodes, each zone has R/Z copies, rounded down or up. Within these limits,
//!    no machine has more copies than it must.
//! 3. **Quotas.** Each node stores its share by weight, rounded down or up. If a node's share exceeded the number of
//!    partitions, or that of a zone or machine were outside the limits of (2), it gets exactly the limit, and the
//!    others divide the rest by weight.
//! 4. **Least movement.** Among all tables with (1) to (3), the table adds the fewest copies. This also decides which
//!    nodes are rounded up: those that already store more.
//!
//! A hash of partition and node decides everything that is still open. As a result, the partitions of one node have
//! their other copies spread over all other nodes, which share the work when it fails.
//!
//! Zones take precedence over weights. If there are only as many zones as replicas, each zone stores a copy of
//! everything, and a small node alone in its zone fills up first. So give all zones a similar capacity, or have more
//! zones than replicas. [`crate::balance`] compares a node's load with its share under all of these rules, not just
//! with its weight. The same goes for machines.

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{
    Epoch, NodeId, PartitionId, UnknownFields,
    rest::layout::{Layout, LayoutNode, NodeState, PARTITIONS},
};

use crate::{
    PlacementError,
    assign::Assignment,
    domains::may_hide_writes,
    verify::{active_count, check_nodes, digest, verify, verify_sized},
};

/// The epoch of the first layout.
const FIRST_EPOCH: Epoch = Epoch::new(1);

/// Facts about the nodes that the current table does not show.
#[derive(Debug, Clone, Default)]
pub struct Hints<'a> {
    /// The layout that says where the content is, if that is not the current one.
    pub stored: Option<&'a Layout>,
    /// Partitions that a node can get almost for free, because it has their content.
    pub copies: BTreeMap<NodeId, BTreeSet<PartitionId>>,
    /// Nodes that get no other partitions than those, and the ones that they store. Only property (1) ranks higher.
    pub closed: BTreeSet<NodeId>,
}

/// The layout of a new cluster, at epoch 1.
///
/// # Errors
/// Returns an error if the list of nodes is invalid. Having fewer nodes than replicas is allowed: a cluster of one node
/// works and gains copies as nodes are added.
pub fn first(nodes: Vec<LayoutNode>, replicas: u8) -> Result<Layout, PlacementError> {
    first_sized(nodes, replicas, PARTITIONS)
}

/// Like [`first`], with fewer partitions. Nodes refuse such a layout, but a simulation can change it much faster.
pub fn first_sized(nodes: Vec<LayoutNode>, replicas: u8, partitions: u16) -> Result<Layout, PlacementError> {
    check_nodes(&nodes, replicas)?;
    let assignment = Assignment::new(usize::from(partitions), &nodes, replicas, &[]);
    build(FIRST_EPOCH, nodes, replicas, &assignment)
}

/// The layout for the epoch after `current` with the given nodes.
///
/// Active nodes store their share. Nodes that are draining or down store nothing but stay listed. A node that is not
/// listed is removed. Any combination of changes is one change. Nodes are identified by their id, so the order of the
/// list does not matter.
///
/// # Errors
/// - The list of nodes or `current` is invalid.
/// - [`PlacementError::TooFewNodes`] if nodes are removed and fewer than `replicas` remain. Adding nodes never causes
///   it, and neither does marking down nodes that hide no write: the others then have every blob.
pub fn change(current: &Layout, nodes: Vec<LayoutNode>, replicas: u8) -> Result<Layout, PlacementError> {
    verify(current)?;
    change_with(current, nodes, replicas, &Hints::default())
}

/// Like [`change`], with knowledge about the nodes.
pub fn change_with(
    current: &Layout,
    nodes: Vec<LayoutNode>,
    replicas: u8,
    hints: &Hints<'_>,
) -> Result<Layout, PlacementError> {
    check_change(current, &nodes, replicas)?;
    let stored = replica_ids(hints.stored.unwrap_or(current));
    let assignment = Assignment::new(stored.len(), &nodes, replicas, &stored).with_hints(hints);
    let next = build(current.epoch.next(), nodes, replicas, &assignment)?;
    Ok(Layout { rest: current.rest.clone(), ..next })
}

/// Returns the error of [`change`] without computing a table.
pub fn check_change(current: &Layout, nodes: &[LayoutNode], replicas: u8) -> Result<(), PlacementError> {
    verify_sized(current, current.table.len())?;
    check_nodes(nodes, replicas)?;
    let remaining = active_count(nodes);
    let is_down = |id| nodes.iter().any(|node| node.id == id && node.state == NodeState::Down);
    let lost: Vec<&LayoutNode> = current.active_nodes().filter(|node| is_down(node.id)).collect();
    let current_replicas = active_count(&current.nodes).min(usize::from(current.replicas));
    let tolerated = if may_hide_writes(current, &lost) { 0 } else { lost.len() };
    if remaining < usize::from(replicas) && remaining + tolerated < active_count(&current.nodes) {
        return Err(PlacementError::TooFewNodes { wanted: replicas, current: current_replicas, remaining });
    }
    if current.epoch == Epoch::new(u64::MAX) {
        return Err(PlacementError::LastEpoch { epoch: current.epoch });
    }
    Ok(())
}

fn build(
    epoch: Epoch,
    nodes: Vec<LayoutNode>,
    replicas: u8,
    assignment: &Assignment,
) -> Result<Layout, PlacementError> {
    let to_position = |position| u16::try_from(position).expect("there are fewer nodes than a u16 counts");
    let table = assignment.table().into_iter().map(|row| row.into_iter().map(to_position).collect()).collect();
    let mut layout = Layout { epoch, replicas, nodes, table, digest: String::new(), rest: UnknownFields::new() };
    layout.digest = digest(&layout);
    // A wrong table could lose data. If this crate has a bug, the change is refused instead.
    verify_sized(&layout, layout.table.len())?;
    Ok(layout)
}

/// The node ids of each partition's replicas.
pub(crate) fn replica_ids(layout: &Layout) -> Vec<Vec<NodeId>> {
    let row = |partition| layout.replicas_of(partition).map(|node| node.id).collect();
    layout.partitions().map(row).collect()
}
