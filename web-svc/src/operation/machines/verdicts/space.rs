//! Works out the space that is really free, and when it will end.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use triton_api::rest::{
    cluster::Node,
    health::{SpaceSample, VideoSpace},
    layout::PARTITIONS,
    storage::DiskState,
};

use super::storage::{NodeGroup, Storage};

const DAY: SignedDuration = SignedDuration::from_hours(24);
/// The number of samples in the history.
const SAMPLES_MAX: usize = 180;
/// The forecast uses the growth in this period.
const GROWTH_PERIOD: SignedDuration = SignedDuration::from_hours(31 * 24);
/// A shorter history says little: the first uploads of an installation are often its whole archive.
const GROWTH_PERIOD_MIN: SignedDuration = SignedDuration::from_hours(7 * 24);
const DAYS_LEFT_MAX: u64 = 10 * 365;

/// A disk with one or more nodes.
pub(super) struct Disk {
    pub(super) capacity_bytes: u64,
    /// The space that uploads may use.
    pub(super) free_bytes: u64,
    partitions: u64,
}

pub(super) fn of(storage: &Storage<'_>, history: &[SpaceSample], now: Timestamp) -> VideoSpace {
    let used_bytes = storage.partitions.iter().map(|partition| partition.copies.bytes).sum();
    // Each disk receives the share of its partitions, so the first full one sets the limit.
    let room = |disk: Disk| Some(disk.free_bytes.checked_div(disk.partitions)?.saturating_mul(PARTITIONS.into()));
    let free_bytes = storage.machines.iter().flat_map(disks).filter_map(room).min();
    let days_left = free_bytes.and_then(|free_bytes| days_left(history, used_bytes, free_bytes, now));
    VideoSpace { used_bytes, free_bytes, days_left, history: history.to_vec() }
}

/// The disks of the nodes that answer.
pub(super) fn disks(machine: &NodeGroup<'_>) -> Vec<Disk> {
    let mut disks = BTreeMap::new();
    for node in &machine.nodes {
        let Some(free_bytes) = upload_bytes(node) else { continue };
        let unused = Disk { capacity_bytes: node.capacity_bytes, free_bytes, partitions: 0 };
        disks.entry(node.same_disk_as.unwrap_or(node.id)).or_insert(unused).partitions += u64::from(node.partitions);
    }
    disks.into_values().collect()
}

/// The free space of a node that uploads may use. `None` while the node is down.
pub(super) fn upload_bytes(node: &Node) -> Option<u64> {
    let free_bytes = node.free_bytes?.saturating_sub(node.kept_bytes.unwrap_or(0));
    Some(if node.disk == Some(DiskState::Full) { 0 } else { free_bytes })
}

/// The history with a new sample; `None` if the last one is less than a day old.
pub fn with_sample(history: &[SpaceSample], sample: SpaceSample) -> Option<Vec<SpaceSample>> {
    // Samples from the future come from a wrong clock, and would block all later ones.
    let mut history: Vec<_> = history.iter().copied().filter(|old| old.at.duration_since(sample.at) < DAY).collect();
    if history.last().is_some_and(|last| sample.at.duration_since(last.at) < DAY) {
        return None;
    }
    history.push(sample);
    Some(history.split_off(history.len().saturating_sub(SAMPLES_MAX)))
}

fn days_left(history: &[SpaceSample], used_bytes: u64, free_bytes: u64, now: Timestamp) -> Option<u64> {
    let age = |sample: &SpaceSample| now.duration_since(sample.at);
    let first = history.iter().find(|sample| age(sample) <= GROWTH_PERIOD);
    let first = first.filter(|first| age(first) >= GROWTH_PERIOD_MIN)?;
    let grown_bytes = u128::from(used_bytes.checked_sub(first.used_bytes)?);
    let hours = u128::from(age(first).as_hours().unsigned_abs());
    let days = (u128::from(free_bytes) * hours).checked_div(grown_bytes * 24)?;
    u64::try_from(days).ok().filter(|days| *days <= DAYS_LEFT_MAX)
}
