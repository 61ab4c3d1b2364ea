//! Compares content with the space on the disks.

use std::collections::BTreeMap;

use triton_api::{
    NodeId,
    rest::{
        layout::Layout,
        rebalance::PlannedDisk,
        storage::{DiskState, NodeInfo},
    },
};

use super::situation::Situation;
use crate::nodes::machines::Machines;

/// The space that a blob takes beyond its payload: its footer, and the rest of its last block.
const BLOB_OVERHEAD_BYTES: u64 = 4096;
/// Nodes on one disk measure it at slightly different moments.
const SAME_DISK_TOLERANCE_BYTES: u64 = 64 * 1024 * 1024;

/// The part of each disk that a plan leaves for uploads, in addition to the space that nodes keep from uploads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Margin {
    percent: u64,
}

impl Margin {
    /// Every migration pauses here.
    pub(crate) const PAUSE: Self = Self { percent: 1 };
    /// An automatic replacement starts only if it ends before this.
    pub(crate) const HEALING: Self = Self { percent: 5 };
}

/// A file system with one or more nodes that answer.
#[derive(Debug, Clone)]
pub(crate) struct Disk {
    pub(crate) nodes: Vec<NodeId>,
    capacity_bytes: u64,
    free_bytes: u64,
    kept_bytes: u64,
    content_bytes: u64,
    is_read_only: bool,
}

/// The disk space of blobs with this payload.
pub(crate) fn disk_bytes(payload_bytes: u64, blobs: u64) -> u64 {
    payload_bytes.saturating_add(blobs.saturating_mul(BLOB_OVERHEAD_BYTES))
}

impl Disk {
    pub(crate) fn all(infos: &BTreeMap<NodeId, NodeInfo>, machines: &Machines) -> Vec<Self> {
        let mut groups: Vec<(&NodeInfo, Self)> = Vec::new();
        for info in infos.values() {
            let is_same =
                |first: &NodeInfo| is_same_disk(first, info) && machines.get(&first.id) == machines.get(&info.id);
            match groups.iter_mut().find(|(first, _)| is_same(first)) {
                Some((_, disk)) => {
                    disk.nodes.push(info.id);
                    disk.content_bytes += info.used_bytes;
                }
                None => groups.push((info, Self::of(info))),
            }
        }
        groups.into_iter().map(|(_, disk)| disk).collect()
    }

    fn of(info: &NodeInfo) -> Self {
        Self {
            nodes: vec![info.id],
            capacity_bytes: info.capacity_bytes,
            free_bytes: info.free_bytes,
            kept_bytes: info.kept_bytes.unwrap_or(0),
            content_bytes: info.used_bytes,
            is_read_only: info.disk == DiskState::ReadOnly,
        }
    }

    /// The space that a plan may fill.
    pub(crate) fn room_bytes(&self, margin: Margin) -> u64 {
        if self.is_read_only {
            return 0;
        }
        self.free_bytes.saturating_sub(self.kept_bytes).saturating_sub(self.usable_bytes() / 100 * margin.percent)
    }

    /// The content that the disk can hold beside the files of other programs.
    pub(crate) fn usable_bytes(&self) -> u64 {
        self.content_bytes.saturating_add(self.free_bytes).saturating_sub(self.kept_bytes)
    }

    /// The sum of a figure over the nodes of this disk.
    pub(crate) fn sum(&self, counts: &BTreeMap<NodeId, usize>) -> u64 {
        self.nodes.iter().filter_map(|id| counts.get(id)).sum::<usize>() as u64
    }
}

/// Older nodes do not name their device. They share a disk if they report the same sizes.
fn is_same_disk(one: &NodeInfo, other: &NodeInfo) -> bool {
    match (one.device, other.device) {
        (Some(one), Some(other)) => one == other,
        _ => {
            one.capacity_bytes == other.capacity_bytes
                && one.free_bytes.abs_diff(other.free_bytes) <= SAME_DISK_TOLERANCE_BYTES
        }
    }
}

/// The effect of a migration on each disk. Former replicas keep their copies until all new ones are complete, so the
/// peak decides if it fits.
pub(crate) fn forecast(situation: &Situation, from: &Layout, to: &Layout, margin: Margin) -> Vec<(Disk, PlannedDisk)> {
    let mut surplus: BTreeMap<_, _> = situation.infos.keys().map(|id| (*id, situation.holdings(*id))).collect();
    let mut arriving: BTreeMap<NodeId, u64> = BTreeMap::new();
    for partition in to.partitions() {
        for node in to.replicas_of(partition) {
            let stored = surplus.get_mut(&node.id).and_then(|holdings| holdings.remove(&partition)).unwrap_or(0);
            if from.replicas_of(partition).all(|former| former.id != node.id) {
                *arriving.entry(node.id).or_default() +=
                    situation.comparison.largest_disk_bytes(partition).saturating_sub(stored);
            }
        }
    }
    let effect = |disk: Disk| {
        let in_bytes: u64 = disk.nodes.iter().filter_map(|id| arriving.get(id)).sum();
        let out_bytes: u64 = disk.nodes.iter().filter_map(|id| surplus.get(id)).flat_map(BTreeMap::values).sum();
        let before_bytes = disk.capacity_bytes.saturating_sub(disk.free_bytes);
        let peak_bytes = before_bytes + in_bytes;
        let planned = PlannedDisk {
            capacity_bytes: disk.capacity_bytes,
            before_bytes,
            peak_bytes,
            after_bytes: peak_bytes.saturating_sub(out_bytes),
            missing_bytes: in_bytes.saturating_sub(disk.room_bytes(margin)),
        };
        (disk, planned)
    };
    situation.disks().into_iter().map(effect).collect()
}

/// The number of partitions on each node of a layout.
pub(crate) fn partition_counts(layout: &Layout) -> BTreeMap<NodeId, usize> {
    let mut counts = BTreeMap::new();
    for node in layout.partitions().flat_map(|partition| layout.replicas_of(partition)) {
        *counts.entry(node.id).or_default() += 1;
    }
    counts
}

/// The content, counted once, at which the first disk is full if the nodes have these numbers of partitions.
pub(crate) fn usable_bytes(situation: &Situation, counts: &BTreeMap<NodeId, usize>) -> Option<u64> {
    let per_partition =
        situation.disks().iter().filter_map(|disk| disk.usable_bytes().checked_div(disk.sum(counts))).min()?;
    Some(per_partition.saturating_mul(situation.record.current.table.len() as u64))
}
