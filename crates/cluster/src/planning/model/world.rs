//! The simulated disks, and the answers that their nodes give.

use std::collections::BTreeMap;

use rand::{RngExt, SeedableRng, rngs::Xoshiro256PlusPlus};
use triton_api::{
    BlobHash, NodeId, PartitionId,
    rest::{
        layout::{LayoutNode, LayoutRecord, NodeState},
        storage::{NodeInfo, PartitionDigest},
    },
};

use super::deletes::Memory;
use crate::{
    migration::MigrationRecord,
    nodes::{machines, replacement::Replacements},
    planning::situation::Situation,
    repair::digest_comparison::DigestComparison,
    sample::info,
};

pub(super) const TERABYTE: u64 = 1 << 40;
pub(super) const REPLICAS: u8 = 3;
/// The size of each blob except the first one of a partition, which stands for its older content.
pub(super) const UPLOAD_BYTES: u64 = 1 << 27;

/// One bit for each blob of a partition.
pub(super) type Blobs = u64;

pub(super) fn bits(blobs: Blobs) -> impl Iterator<Item = Blobs> {
    (0..Blobs::BITS).map(|position| 1 << position).filter(move |blob| blobs & blob != 0)
}

/// Tests turn these off to prove that the model notices.
#[derive(Debug, Clone, Copy)]
pub(super) struct Safeguards {
    pub(super) lists_before_removal: bool,
    pub(super) checks_age: bool,
}

impl Safeguards {
    pub(super) const ALL: Self = Self { lists_before_removal: true, checks_age: true };
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    Up,
    Off,
    Destroyed,
}

/// A node with its own disk.
#[derive(Debug, Clone)]
pub(super) struct Node {
    pub(super) entry: LayoutNode,
    pub(super) machine: usize,
    pub(super) capacity_bytes: u64,
    pub(super) used_bytes: u64,
    pub(super) condition: Condition,
    /// The minute since which the leader has seen this condition.
    pub(super) since: u32,
    pub(super) content: BTreeMap<PartitionId, Blobs>,
    /// The blobs that only its digests still have.
    pub(super) lost_files: BTreeMap<PartitionId, Blobs>,
    /// True after a forced removal.
    pub(super) is_given_up: bool,
    pub(super) memory: Memory,
    pub(super) snapshot: Option<Box<Node>>,
}

impl Node {
    pub(super) fn new(number: usize, machine: usize, zone: &str, capacity_bytes: u64) -> Self {
        let url = format!("http://machine-{machine}:{}", 1000 + number).parse().unwrap();
        let entry = LayoutNode::active(NodeId::from_u128(number as u128), url, zone, 100);
        Self {
            entry,
            machine,
            capacity_bytes,
            used_bytes: 0,
            condition: Condition::Up,
            since: 0,
            content: BTreeMap::new(),
            lost_files: BTreeMap::new(),
            is_given_up: false,
            memory: Memory::default(),
            snapshot: None,
        }
    }

    pub(super) fn is_up(&self) -> bool {
        self.condition == Condition::Up
    }

    pub(super) fn blobs(&self, partition: PartitionId) -> Blobs {
        self.content.get(&partition).copied().unwrap_or(0)
    }

    fn kept_bytes(&self) -> u64 {
        self.capacity_bytes / 25
    }

    pub(super) fn upload_bytes(&self) -> u64 {
        (self.capacity_bytes - self.used_bytes).saturating_sub(self.kept_bytes())
    }

    fn info(&self) -> NodeInfo {
        NodeInfo {
            machine: Some(format!("clone+{}", self.machine)),
            device: self.entry.url.as_str().rsplit(':').next().and_then(|port| port.parse().ok()),
            capacity_bytes: self.capacity_bytes,
            free_bytes: self.capacity_bytes - self.used_bytes,
            kept_bytes: Some(self.kept_bytes()),
            used_bytes: self.used_bytes,
            blobs: self.content.values().map(|blobs| u64::from(blobs.count_ones())).sum(),
            ..info(self.entry.id)
        }
    }
}

#[derive(Clone)]
pub(super) struct World {
    pub(super) random: Xoshiro256PlusPlus,
    pub(super) story: Vec<String>,
    pub(super) safeguards: Safeguards,
    pub(super) minute: u32,
    pub(super) day: u32,
    pub(super) nodes: BTreeMap<NodeId, Node>,
    pub(super) record: LayoutRecord,
    pub(super) migration: Option<MigrationRecord>,
    pub(super) past: Replacements,
    /// The number of blobs that each partition has had.
    pub(super) uploads: u32,
    /// The blobs of each partition that a writer was promised, and that no disaster has destroyed.
    pub(super) acknowledged: Vec<Blobs>,
    /// The blobs that must not come back.
    pub(super) deleted: Blobs,
    first_blob_bytes: Vec<u64>,
}

impl World {
    pub(super) fn new(seed: u64, safeguards: Safeguards) -> Self {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let nodes = random_nodes(&mut random);
        let mut entries: Vec<LayoutNode> = nodes.values().map(|node| node.entry.clone()).collect();
        let is_from_older_release = random.random_ratio(1, 4);
        if !is_from_older_release {
            let infos = nodes.iter().map(|(id, node)| (*id, node.info())).collect();
            entries = machines::named(&entries, &machines::locate(&entries.iter().collect::<Vec<_>>(), &infos));
        }
        let partitions = u16::try_from(24 + 2 * nodes.len()).unwrap();
        let layout = triton_placement::build::first_sized(entries, REPLICAS, partitions).unwrap();
        let percent = random.random_range(0..=95);
        let limit = |node: &Node| node.capacity_bytes.checked_div(layout.partitions_of(node.entry.id) as u64);
        let full_bytes = nodes.values().filter_map(limit).min().unwrap() / 100 * percent;
        let first_blob_bytes =
            layout.partitions().map(|_| random.random_range(full_bytes / 50 * 49..=full_bytes)).collect();
        let disks = nodes
            .values()
            .map(|node| format!("{}/{}:{}", node.entry.zone, node.machine, node.capacity_bytes / TERABYTE));
        let story = vec![format!(
            "{}, {percent}% full, older layout: {is_from_older_release}",
            disks.collect::<Vec<_>>().join(" ")
        )];
        let record = LayoutRecord::settled(layout.clone());
        let mut world = Self {
            random,
            story,
            safeguards,
            minute: 0,
            day: 0,
            nodes,
            record,
            migration: None,
            past: Replacements::default(),
            uploads: 2,
            acknowledged: vec![0b11; partitions.into()],
            deleted: 0,
            first_blob_bytes,
        };
        for partition in layout.partitions() {
            for replica in layout.replicas_of(partition) {
                world.store(replica.id, partition, 0b11);
            }
        }
        world.meet();
        world.select(|_| true).into_iter().for_each(|id| world.take_snapshot(id));
        world
    }

    pub(super) fn node(&mut self, id: NodeId) -> &mut Node {
        self.nodes.get_mut(&id).unwrap()
    }

    pub(super) fn bytes(&self, partition: PartitionId, blobs: Blobs) -> u64 {
        (blobs & 1) * self.first_blob_bytes[usize::from(partition.get())]
            + u64::from((blobs >> 1).count_ones()) * UPLOAD_BYTES
    }

    /// Sets the content of a partition on a node. Returns false if it does not fit.
    pub(super) fn store(&mut self, id: NodeId, partition: PartitionId, blobs: Blobs) -> bool {
        let node = &self.nodes[&id];
        let used_bytes = node.used_bytes + self.bytes(partition, blobs) - self.bytes(partition, node.blobs(partition));
        let node = self.nodes.get_mut(&id).unwrap();
        if used_bytes > node.capacity_bytes {
            return false;
        }
        node.used_bytes = used_bytes;
        if blobs == 0 {
            node.content.remove(&partition)
        } else {
            node.content.insert(partition, blobs)
        };
        true
    }

    /// The nodes of the layout, with their states.
    pub(super) fn members(&self) -> impl Iterator<Item = (&Node, NodeState)> {
        self.record.write_layout().nodes.iter().map(|entry| (&self.nodes[&entry.id], entry.state))
    }

    /// The nodes that serve readers.
    pub(super) fn serving(&self) -> impl Iterator<Item = &Node> {
        self.members().filter(|(node, state)| node.is_up() && *state != NodeState::Down).map(|(node, _)| node)
    }

    /// The blobs of each partition on these nodes together.
    pub(super) fn union<'a>(&self, nodes: impl Iterator<Item = &'a Node>) -> Vec<Blobs> {
        let mut all = vec![0; self.first_blob_bytes.len()];
        for (partition, blobs) in nodes.flat_map(|node| &node.content) {
            all[usize::from(partition.get())] |= blobs;
        }
        all
    }

    /// The blobs of each partition that are still on a disk of the cluster.
    pub(super) fn kept(&self) -> Vec<Blobs> {
        let nodes = self.members().map(|(node, _)| node);
        self.union(nodes.filter(|node| node.condition != Condition::Destroyed && !node.is_given_up))
    }

    /// Ends the promise for the blobs whose last copy a disaster has just destroyed.
    pub(super) fn accept_losses(&mut self) {
        let kept = self.kept();
        self.acknowledged.iter_mut().zip(kept).for_each(|(blobs, kept)| *blobs &= kept);
    }

    pub(super) fn has_stale_digests(&self) -> bool {
        self.serving().any(|node| !node.lost_files.is_empty())
    }

    pub(super) fn comparison(&self) -> DigestComparison {
        let digest = |(partition, blobs): (PartitionId, Blobs)| PartitionDigest {
            partition,
            blobs: blobs.count_ones().into(),
            bytes: self.bytes(partition, blobs),
            tombstones: 0,
            digest: BlobHash::of(&blobs.to_le_bytes()),
            unreadable: false,
        };
        let mut comparison = DigestComparison::default();
        for node in self.serving() {
            let mut counted = node.content.clone();
            for (partition, lost) in &node.lost_files {
                *counted.entry(*partition).or_default() |= lost;
            }
            comparison.add(node.entry.id, counted.into_iter().map(digest).collect());
        }
        comparison
    }

    pub(super) fn situation(&self) -> Situation {
        self.situation_of(&self.record.write_layout().nodes)
    }

    pub(super) fn situation_of(&self, entries: &[LayoutNode]) -> Situation {
        let answering = entries.iter().map(|entry| &self.nodes[&entry.id]).filter(|node| node.is_up());
        let infos = answering.map(|node| (node.entry.id, node.info())).collect();
        Situation {
            record: self.record.clone(),
            migration: self.migration.clone(),
            past: self.past.clone(),
            machines: machines::locate(&entries.iter().collect::<Vec<_>>(), &infos),
            infos,
            comparison: self.comparison(),
            can_replan: true,
        }
    }
}

/// 1 to 12 machines with 1 to 8 disks. Most clusters are small, because those have the most special cases.
fn random_nodes(random: &mut Xoshiro256PlusPlus) -> BTreeMap<NodeId, Node> {
    let machines_max = if random.random_ratio(1, 5) { 12 } else { 6 };
    let disks_max = if random.random_ratio(1, 5) { 8 } else { 3 };
    let terabytes_max = if random.random_ratio(1, 3) { 2 } else { 8 };
    let zones = if random.random() { 1 } else { random.random_range(2..=4) };
    let mut nodes = BTreeMap::new();
    for machine in 0..random.random_range(1..=machines_max) {
        for _ in 0..random.random_range(1..=disks_max) {
            let capacity_bytes = random.random_range(2..=terabytes_max) * TERABYTE;
            let node = Node::new(nodes.len(), machine, &format!("z{}", machine % zones), capacity_bytes);
            nodes.insert(node.entry.id, node);
        }
    }
    nodes
}
