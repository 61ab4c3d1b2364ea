//! The layout assigns partitions to nodes, in numbered epochs.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::{Epoch, NodeId, NodeUrl, UnknownFields};

/// The number of partitions in every layout.
pub const PARTITIONS: u16 = 1024;

/// The intended state of a node. The node's health is separate and not part of the layout.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum NodeState {
    /// The node stores partitions according to its weight.
    Active,
    /// The node stays in the cluster, but stores nothing after this epoch has been committed.
    Draining,
    /// The node is marked down: nobody reads from it or writes to it.
    Down,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A storage node in the layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LayoutNode {
    /// The node's id.
    pub id: NodeId,
    /// The node's address.
    pub url: NodeUrl,
    /// The node's failure zone. Replicas are spread over as many zones as possible.
    pub zone: String,
    /// The node's capacity relative to others. By convention, 100 is one unit.
    pub weight: u32,
    /// The node's intended state.
    pub state: NodeState,
    /// True if all requests to the node use TLS. The digest does not cover it, so older nodes accept the layout.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub tls: bool,
    /// The machine for which the table was computed. Within a zone, replicas are spread over as many machines as
    /// possible. Absent if the table ignores machines. The digest does not cover it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    #[schema(ignore)]
    pub rest: UnknownFields,
}

/// The assignment of partitions to nodes in one epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Layout {
    /// The epoch.
    pub epoch: Epoch,
    /// The configured number of replicas. The effective number is `min(replicas, active nodes)`.
    pub replicas: u8,
    /// All nodes of the cluster.
    pub nodes: Vec<LayoutNode>,
    /// For each partition, the indices in `nodes` of its distinct replicas.
    pub table: Vec<Vec<u16>>,
    /// BLAKE3 hash of epoch, replicas, nodes and table, in hexadecimal digits. Layouts with equal digests are equal.
    pub digest: String,
    /// Fields of newer versions. The digest does not cover them.
    #[serde(flatten)]
    #[schema(ignore)]
    pub rest: UnknownFields,
}

impl LayoutNode {
    /// Creates a node that stores partitions according to its weight.
    pub fn active(id: NodeId, url: NodeUrl, zone: impl Into<String>, weight: u32) -> Self {
        Self {
            id,
            url,
            zone: zone.into(),
            weight,
            state: NodeState::Active,
            tls: false,
            machine: None,
            rest: UnknownFields::new(),
        }
    }

    /// The node's machine, or its host if the layout does not name one.
    pub fn machine_or_host(&self) -> &str {
        self.machine.as_deref().unwrap_or_else(|| self.url.host())
    }
}

impl Layout {
    /// The partitions of the table.
    pub fn partitions(&self) -> impl Iterator<Item = crate::PartitionId> + use<> {
        (0..PARTITIONS).take(self.table.len()).map(crate::PartitionId::new)
    }

    /// The nodes that store partitions.
    pub fn active_nodes(&self) -> impl Iterator<Item = &LayoutNode> {
        self.nodes.iter().filter(|node| node.state == NodeState::Active)
    }

    /// The replicas of `partition` in the table's order. Empty if the partition does not exist.
    pub fn replicas_of(&self, partition: crate::PartitionId) -> impl Iterator<Item = &LayoutNode> {
        self.table
            .get(usize::from(partition.get()))
            .into_iter()
            .flatten()
            .filter_map(|position| self.nodes.get(usize::from(*position)))
    }

    /// The node with this id.
    pub fn node(&self, id: NodeId) -> Option<&LayoutNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// The number of partitions with a copy on the node.
    pub fn partitions_of(&self, id: NodeId) -> usize {
        let Some(position) = self.nodes.iter().position(|node| node.id == id) else { return 0 };
        self.table.iter().filter(|replicas| replicas.iter().any(|replica| usize::from(*replica) == position)).count()
    }
}

/// The layout record: the committed epoch and, during a migration, the next one.
///
/// Writes use `next` if it exists. Reads try `next` first and then `current`. The record is only changed by
/// compare-and-swap.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LayoutRecord {
    /// The committed epoch.
    pub current: Layout,
    /// The target epoch of a running migration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Layout>,
    /// True if the running migration had another target before. Recent writes may then be on any node.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub replanned: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    #[schema(ignore)]
    pub rest: UnknownFields,
}

impl LayoutRecord {
    /// Creates a record without a migration.
    pub fn settled(current: Layout) -> Self {
        Self { current, next: None, replanned: false, rest: UnknownFields::new() }
    }

    /// Creates a record with a migration from one epoch to the next.
    pub fn migrating(current: Layout, next: Layout) -> Self {
        Self { current, next: Some(next), replanned: false, rest: UnknownFields::new() }
    }

    /// The layout for writes.
    pub fn write_layout(&self) -> &Layout {
        self.next.as_ref().unwrap_or(&self.current)
    }

    /// The epoch that writers must use, from [`Self::write_layout`].
    pub fn write_epoch(&self) -> Epoch {
        self.write_layout().epoch
    }

    /// Of two records, the one with the greater rank is newer.
    ///
    /// Records are ordered by their write epoch, then by their current epoch. A migration from 4 to 5 is (5, 4), and
    /// its commit is (5, 5). Undoing a migration is another migration: from 5 to a new epoch 6 with the old table, so
    /// (6, 5) and then (6, 6).
    pub fn rank(&self) -> (Epoch, Epoch) {
        (self.write_epoch(), self.current.epoch)
    }

    /// The node with this id in either epoch. The newer epoch takes precedence.
    pub fn node(&self, id: NodeId) -> Option<&LayoutNode> {
        self.write_layout().node(id).or_else(|| self.current.node(id))
    }

    /// Returns true if a node is reached with TLS. Then all nodes that are not marked down accept TLS.
    pub fn has_tls(&self) -> bool {
        self.nodes().iter().any(|node| node.tls)
    }

    /// All nodes of both epochs. If a node is in both, the newer entry is returned.
    pub fn nodes(&self) -> Vec<&LayoutNode> {
        let newer = &self.write_layout().nodes;
        let leaving = self.current.nodes.iter().filter(|old| newer.iter().all(|new| new.id != old.id));
        newer.iter().chain(leaving).collect()
    }
}
