//! Works out which failure the cluster would survive now.

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{
    NodeId, PartitionId,
    rest::{
        layout::{Layout, LayoutNode, NodeState},
        storage::DiskState,
    },
};
use triton_placement::quotas;

use super::{
    disks::{Margin, partition_counts},
    situation::Situation,
};
use crate::{
    changes::change_plan::effective_replicas,
    nodes::{
        machines::named,
        replacement::{Decision, Obstacle},
    },
};

/// A group of nodes that fail together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    /// Disks count only if there is just one machine.
    Disk,
    Machine,
    Zone,
}

/// The worst result of the failure of any one machine or disk. Each list has the nodes whose failure would cause it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Survival {
    /// Videos would be lost.
    Loses(Unit, Vec<NodeId>),
    /// Content is being copied, so nobody can tell.
    Incomplete,
    /// Nothing would be lost, but too few nodes would be left for uploads.
    UploadsStop(Unit, Vec<NodeId>),
    /// Everything would work, but the others lack this many bytes for new copies.
    NoRoom(Unit, Vec<NodeId>, u64),
    /// Everything would work, but too few others are left for all copies.
    NoSpare(Unit),
    /// The others would make new copies. With [`Unit::Zone`], that holds for a machine, and a whole zone may fail, too.
    Heals(Unit),
}

type Group = Vec<NodeId>;

/// The verdict for one further failure, while silent nodes stay away. `is_in_flux` marks partitions whose copies differ
/// only because of a write in progress.
pub(super) fn of(situation: &Situation, is_in_flux: &dyn Fn(PartitionId) -> bool) -> Survival {
    let layout = &situation.record.current;
    let mut groups = groups_by(situation, |node| situation.machine(node.id).to_owned());
    let unit = if groups.len() > 1 { Unit::Machine } else { Unit::Disk };
    if unit == Unit::Disk {
        let disks = situation.disks();
        groups = groups_by(situation, |node| disks.iter().position(|disk| disk.nodes.contains(&node.id)));
    }
    let culprits = |is_bad: &dyn Fn(&Group) -> bool| -> Group {
        groups.iter().filter(|group| is_bad(group)).flatten().copied().collect()
    };
    let vital = culprits(&|group| !keeps_replicas(situation, layout, group));
    if !vital.is_empty() {
        return Survival::Loses(unit, vital);
    }
    let versions = versions(situation, is_in_flux);
    let has_only_copy = |group: &Group| versions.iter().any(|nodes| nodes.iter().all(|id| group.contains(id)));
    let is_unlisted = |node: &LayoutNode| situation.answers(node.id) && !situation.comparison.lists_all(node.id);
    if situation.migration.is_some() || layout.active_nodes().any(is_unlisted) || groups.iter().any(has_only_copy) {
        return Survival::Incomplete;
    }
    let needed = culprits(&|group| !keeps_quorum(situation, group));
    if !needed.is_empty() {
        return Survival::UploadsStop(unit, needed);
    }
    if let Some(limit) = healing_limit(situation, unit, &groups) {
        return limit;
    }
    let zones = groups_by(situation, |node| node.zone.clone());
    let may_fail =
        |zone: &Group| keeps_replicas(situation, layout, zone) && keeps_quorum(situation, zone) && !has_only_copy(zone);
    Survival::Heals(if unit == Unit::Machine && zones.iter().all(may_fail) { Unit::Zone } else { unit })
}

/// Groups the nodes that have partitions or other content.
fn groups_by<K: Ord>(situation: &Situation, key: impl Fn(&LayoutNode) -> K) -> Vec<Group> {
    let mut groups: BTreeMap<K, Group> = BTreeMap::new();
    for node in &situation.record.current.nodes {
        if node.state == NodeState::Active || situation.comparison.disk_bytes_on(node.id).any(|(_, bytes)| bytes > 0) {
            groups.entry(key(node)).or_default().push(node.id);
        }
    }
    groups.into_values().collect()
}

/// Returns true if each partition of the group has a replica outside of it that answers.
pub(crate) fn keeps_replicas(situation: &Situation, layout: &Layout, group: &[NodeId]) -> bool {
    layout.partitions().all(|partition| {
        let replicas = || layout.replicas_of(partition).map(|node| node.id);
        !replicas().any(|id| group.contains(&id)) || replicas().any(|id| !group.contains(&id) && situation.serves(id))
    })
}

fn keeps_quorum(situation: &Situation, group: &[NodeId]) -> bool {
    let layout = &situation.record.current;
    let is_writable = |id| situation.infos.get(&id).is_some_and(|info| info.disk == DiskState::Ok);
    let others = layout.active_nodes().filter(|node| !group.contains(&node.id) && is_writable(node.id));
    others.count() > usize::from(effective_replicas(layout)) / 2
}

/// The sets of nodes that have equal content of some partition. Each set may have a blob that no other node has.
fn versions(situation: &Situation, is_in_flux: &dyn Fn(PartitionId) -> bool) -> Vec<BTreeSet<NodeId>> {
    let partitions = situation.record.current.partitions().filter(|partition| !is_in_flux(*partition));
    partitions.flat_map(|partition| situation.comparison.equal_nodes(partition)).collect()
}

/// The reason why the copies of some group could not be made again.
fn healing_limit(situation: &Situation, unit: Unit, groups: &[Group]) -> Option<Survival> {
    let layout = &situation.record.current;
    let answering = groups.iter().filter(|group| group.iter().any(|id| situation.answers(*id)));
    let has_spare = answering.count() > usize::from(layout.replicas);
    for group in groups {
        let lost = layout.active_nodes().map(|node| node.id).filter(|id| group.contains(id) || !situation.answers(*id));
        let lost: Group = lost.collect();
        if lost.is_empty() || clearly_fits(situation, &lost) {
            continue;
        }
        match Decision::Replace(lost).plan(situation) {
            Ok(_) => {}
            Err(Obstacle::NoRoom(bytes)) if has_spare => return Some(Survival::NoRoom(unit, group.clone(), bytes)),
            Err(_) => return Some(Survival::NoSpare(unit)),
        }
    }
    None
}

/// Returns true if each disk has room for twice the growth of its share. This saves computing a table for each machine.
fn clearly_fits(situation: &Situation, lost: &[NodeId]) -> bool {
    let layout = &situation.record.current;
    let others: Vec<LayoutNode> = layout.active_nodes().filter(|node| !lost.contains(&node.id)).cloned().collect();
    if others.len() < usize::from(layout.replicas) {
        return false;
    }
    let before = partition_counts(layout);
    let largest_bytes = layout.partitions().map(|p| situation.comparison.largest_disk_bytes(p)).max().unwrap_or(0);
    let disks = situation.disks();
    // The plan uses either the machines of the layout or the real ones.
    [named(&others, &situation.machines), others].iter().all(|nodes| {
        let after = quotas(nodes, layout.replicas, layout.table.len());
        disks.iter().filter(|disk| disk.sum(&after) > 0).all(|disk| {
            let arriving = 2 * (disk.sum(&after).saturating_sub(disk.sum(&before)) + 1);
            arriving.saturating_mul(largest_bytes) <= disk.room_bytes(Margin::HEALING)
        })
    })
}
