//! The cost and the benefit of a layout change.

use std::collections::BTreeMap;

use triton_api::{
    NodeId, PartitionId,
    rest::layout::{Layout, LayoutNode, PARTITIONS},
};

use crate::{assign::Assignment, build::replica_ids, verify::active_count};

/// The copies that a layout change adds and removes.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Movement {
    /// The partitions whose replicas change, in ascending order.
    pub partitions: Vec<PartitionMove>,
    /// The total number of partition copies to create.
    pub replicas: u32,
    /// The number of copies that each node receives. Nodes that receive none are absent.
    pub arriving: BTreeMap<NodeId, u32>,
    /// The number of copies that each node no longer stores. Nodes that lose none are absent.
    pub leaving: BTreeMap<NodeId, u32>,
}

/// The change of a single partition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionMove {
    pub partition: PartitionId,
    /// The nodes that have a copy only in the later layout.
    pub arriving: Vec<NodeId>,
    /// The nodes that have a copy only in the earlier layout.
    pub leaving: Vec<NodeId>,
}

/// Compares a layout with a later one. Nodes are identified by their id.
pub fn movement(from: &Layout, to: &Layout) -> Movement {
    let mut movement = Movement::default();
    let rows = replica_ids(from).into_iter().zip(replica_ids(to));
    for (partition, (before, after)) in (0..PARTITIONS).map(PartitionId::new).zip(rows) {
        let arriving: Vec<NodeId> = after.iter().copied().filter(|id| !before.contains(id)).collect();
        let leaving: Vec<NodeId> = before.iter().copied().filter(|id| !after.contains(id)).collect();
        for id in &arriving {
            movement.replicas += 1;
            *movement.arriving.entry(*id).or_default() += 1;
        }
        for id in &leaving {
            *movement.leaving.entry(*id).or_default() += 1;
        }
        if !arriving.is_empty() || !leaving.is_empty() {
            movement.partitions.push(PartitionMove { partition, arriving, leaving });
        }
    }
    movement
}

/// The minimum number of new copies for any table with these nodes, if each node has its quota, copies are distinct and
/// zones and machines are ignored. An actual change only moves more than this if they require it.
///
/// The quotas are those of [`crate::build`], rounded in whichever direction moves less.
pub fn movement_lower_bound(from: &Layout, to_nodes: &[LayoutNode], replicas: u8) -> u32 {
    let moves = Assignment::new(from.table.len(), to_nodes, replicas, &replica_ids(from)).fewest_moves();
    u32::try_from(moves).expect("a u16 of partitions by a u8 of replicas fits")
}

/// The most partitions that each active node would get in a table with this number of partitions.
pub fn quotas(nodes: &[LayoutNode], replicas: u8, partitions: usize) -> BTreeMap<NodeId, usize> {
    let shares = Assignment::new(partitions, nodes, replicas, &[]).shares();
    shares.into_iter().map(|(id, share)| (id, share.ceil())).collect()
}

/// The number of partitions whose copies share a machine or a zone without need. `nodes` says where the layout's nodes
/// really are.
pub fn crowded_partitions(layout: &Layout, nodes: &[LayoutNode]) -> usize {
    Assignment::new(layout.table.len(), nodes, layout.replicas, &replica_ids(layout)).crowded_partitions()
}

/// The balance of the layout: the highest ratio of stored partitions to the exact share over all active nodes. 1.0 is
/// perfect. In layouts built by this crate, higher values only come from rounding.
pub fn balance(layout: &Layout) -> f64 {
    if active_count(&layout.nodes) == 0 {
        return 1.0;
    }
    let shares = Assignment::new(layout.table.len(), &layout.nodes, layout.replicas, &[]).shares();
    let mut partition_counts: BTreeMap<NodeId, u32> = BTreeMap::new();
    for id in replica_ids(layout).into_iter().flatten() {
        *partition_counts.entry(id).or_default() += 1;
    }
    let ratio = |(id, share): (&NodeId, &crate::quota::Share)| {
        f64::from(partition_counts.get(id).copied().unwrap_or(0)) / share.as_f64()
    };
    shares.iter().map(ratio).fold(0.0, f64::max)
}
