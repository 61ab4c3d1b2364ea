//! Finds the weights that fit the disks.

use std::collections::BTreeMap;

use triton_api::rest::layout::{LayoutNode, NodeState};
use triton_placement::quotas;

use super::{disks::usable_bytes, situation::Situation};
use crate::changes::staged::{WEIGHT_DEFAULT, WEIGHT_MAX};

/// A smaller gain of usable space is not worth a migration.
const GAIN_PERCENT_MIN: u64 = 10;

/// Returns true if the usable space grows enough.
pub(super) fn is_gain(before_bytes: u64, after_bytes: u64) -> bool {
    after_bytes.saturating_sub(before_bytes) > before_bytes / 100 * GAIN_PERCENT_MIN
}

/// The usable space of a table for these nodes.
pub(super) fn usable_with(situation: &Situation, nodes: &[LayoutNode], replicas: u8) -> u64 {
    usable_bytes(situation, &quotas(nodes, replicas, situation.record.current.table.len())).unwrap_or(0)
}

/// The nodes with weights in proportion to their disks. They keep their weights if that gains little, or if the disk of
/// one is unknown.
pub(super) fn fitted(situation: &Situation, nodes: Vec<LayoutNode>, replicas: u8) -> Vec<LayoutNode> {
    let active: Vec<_> = nodes.iter().filter(|node| node.state == NodeState::Active).map(|node| node.id).collect();
    if !active.iter().all(|id| situation.infos.get(id).is_some_and(|info| !info.counting)) {
        return nodes;
    }
    let mut sizes = BTreeMap::new();
    for disk in situation.disks() {
        let sharing: Vec<_> = disk.nodes.iter().filter(|id| active.contains(id)).collect();
        sizes.extend(sharing.iter().map(|id| (**id, disk.usable_bytes() / sharing.len() as u64)));
    }
    let mut sorted: Vec<u64> = sizes.values().copied().collect();
    sorted.sort_unstable();
    // The usual disk gets the default weight, so that another one of its size needs none.
    let unit_bytes = sorted.get(sorted.len() / 2).map_or(0, |median| median / u64::from(WEIGHT_DEFAULT)).max(1);
    let mut fitted = nodes.clone();
    for node in &mut fitted {
        if let Some(size_bytes) = sizes.get(&node.id) {
            let units = (size_bytes + unit_bytes / 2) / unit_bytes;
            node.weight = u32::try_from(units).unwrap_or(WEIGHT_MAX).clamp(1, WEIGHT_MAX);
        }
    }
    if is_gain(usable_with(situation, &nodes, replicas), usable_with(situation, &fitted, replicas)) {
        fitted
    } else {
        nodes
    }
}
