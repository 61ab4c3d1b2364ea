//! The content digests of the nodes that answer, per partition. Pure.

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{BlobHash, NodeId, PartitionId, rest::storage::PartitionDigest};

use crate::planning::disks::disk_bytes;

/// The digests of every node that answered.
#[derive(Debug, Clone, Default)]
pub struct DigestComparison {
    nodes: BTreeMap<NodeId, BTreeMap<PartitionId, PartitionDigest>>,
    /// The disk space of the largest copy of each partition.
    largest: BTreeMap<PartitionId, u64>,
}

impl DigestComparison {
    /// Adds the answer of a node.
    pub fn add(&mut self, id: NodeId, digests: Vec<PartitionDigest>) {
        for digest in digests.iter().filter(|digest| !digest.unreadable) {
            let largest = self.largest.entry(digest.partition).or_default();
            *largest = disk_bytes(digest.bytes, digest.blobs).max(*largest);
        }
        self.nodes.insert(id, digests.into_iter().map(|digest| (digest.partition, digest)).collect());
    }

    /// Removes the answers of all other nodes.
    pub fn retain(&mut self, nodes: &BTreeSet<NodeId>) {
        self.nodes.retain(|id, _| nodes.contains(id));
    }

    /// The nodes that answered.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.nodes.keys().copied()
    }

    /// The nodes that can list their content of the partition, even if they have none.
    pub fn nodes_listing(&self, partition: PartitionId) -> impl Iterator<Item = NodeId> + '_ {
        self.nodes().filter(move |id| self.can_list(*id, partition))
    }

    /// Returns true if the node answered and could read the partition on its disk.
    pub fn can_list(&self, id: NodeId, partition: PartitionId) -> bool {
        self.nodes.get(&id).is_some_and(|digests| digests.get(&partition).is_none_or(|digest| !digest.unreadable))
    }

    /// The node's digest of the partition; `None` if the node has no content of it, or cannot read it.
    pub fn digest(&self, id: NodeId, partition: PartitionId) -> Option<&PartitionDigest> {
        self.nodes.get(&id)?.get(&partition).filter(|digest| !digest.unreadable)
    }

    /// The payload bytes of the partition on the node.
    pub fn bytes(&self, id: NodeId, partition: PartitionId) -> u64 {
        self.digest(id, partition).map_or(0, |digest| digest.bytes)
    }

    /// The disk space of each partition on the node.
    pub fn disk_bytes_on(&self, id: NodeId) -> impl Iterator<Item = (PartitionId, u64)> + '_ {
        let digests = self.nodes.get(&id).into_iter().flat_map(BTreeMap::values).filter(|digest| !digest.unreadable);
        digests.map(|digest| (digest.partition, disk_bytes(digest.bytes, digest.blobs)))
    }

    /// The disk space of the largest copy of the partition.
    pub fn largest_disk_bytes(&self, partition: PartitionId) -> u64 {
        self.largest.get(&partition).copied().unwrap_or(0)
    }

    /// The disk space that the node needs to complete its copy of the partition.
    pub fn lacking_disk_bytes(&self, id: NodeId, partition: PartitionId) -> u64 {
        let stored = self.digest(id, partition).map_or(0, |digest| disk_bytes(digest.bytes, digest.blobs));
        self.largest_disk_bytes(partition).saturating_sub(stored)
    }

    /// The nodes that have blobs of the partition.
    pub fn nodes_with_blobs(&self, partition: PartitionId) -> impl Iterator<Item = NodeId> + '_ {
        let has = move |id: &NodeId| self.digest(*id, partition).is_some_and(|digest| digest.blobs > 0);
        self.nodes().filter(has)
    }

    /// The nodes that have blobs of the partition, in sets with equal content.
    pub fn equal_nodes(&self, partition: PartitionId) -> Vec<BTreeSet<NodeId>> {
        let mut groups: BTreeMap<Option<BlobHash>, BTreeSet<NodeId>> = BTreeMap::new();
        for id in self.nodes_with_blobs(partition) {
            groups.entry(self.digest(id, partition).map(|found| found.digest)).or_default().insert(id);
        }
        groups.into_values().collect()
    }

    /// Returns true if the node answered and could read all of its partitions.
    pub fn lists_all(&self, id: NodeId) -> bool {
        self.nodes.get(&id).is_some_and(|digests| digests.values().all(|digest| !digest.unreadable))
    }

    /// Every partition that has content on any node.
    pub fn partitions(&self) -> BTreeSet<PartitionId> {
        self.nodes.values().flat_map(|digests| digests.keys().copied()).collect()
    }

    /// The nodes with content of the partition that `to` may lack. Nodes with equal content form a group, and one node
    /// per group is enough. The first node of a group depends on the partition, which spreads the load.
    pub fn sources(&self, partition: PartitionId, to: NodeId) -> Vec<Vec<NodeId>> {
        let present = self.digest(to, partition).map(|digest| digest.digest);
        let mut groups: BTreeMap<BlobHash, Vec<NodeId>> = BTreeMap::new();
        for id in self.nodes().filter(|id| *id != to) {
            match self.digest(id, partition) {
                Some(found) if Some(found.digest) != present => groups.entry(found.digest).or_default().push(id),
                _ => {}
            }
        }
        let mut groups: Vec<Vec<NodeId>> = groups.into_values().collect();
        for group in &mut groups {
            let start = usize::from(partition.get()) % group.len();
            group.rotate_left(start);
        }
        groups
    }
}
