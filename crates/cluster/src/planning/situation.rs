//! Everything that a plan depends on.

use std::collections::BTreeMap;

use triton_api::{
    NodeId, PartitionId,
    rest::{
        layout::{LayoutNode, LayoutRecord, NodeState},
        storage::NodeInfo,
    },
};

use super::disks::Disk;
use crate::{
    migration::{MigrationPhase, MigrationRecord, fence::is_marked_down},
    nodes::{machines::Machines, replacement::Replacements},
    repair::digest_comparison::DigestComparison,
};

/// The records and the nodes at about one moment.
#[derive(Debug, Clone)]
pub(crate) struct Situation {
    pub(crate) record: LayoutRecord,
    pub(crate) migration: Option<MigrationRecord>,
    pub(crate) past: Replacements,
    /// The nodes that answer, including staged ones and those that are marked down.
    pub(crate) infos: BTreeMap<NodeId, NodeInfo>,
    pub(crate) machines: Machines,
    pub(crate) comparison: DigestComparison,
    /// False while an older process runs, which would not find all content after a change of a migration's target.
    pub(crate) can_replan: bool,
}

/// The disk space of the partitions on one node.
pub(crate) type Holdings = BTreeMap<PartitionId, u64>;

impl Situation {
    pub(crate) fn answers(&self, id: NodeId) -> bool {
        self.infos.contains_key(&id)
    }

    /// The nodes that do not answer and are not marked down.
    pub(crate) fn silent(&self) -> Vec<&LayoutNode> {
        let nodes = self.record.write_layout().nodes.iter();
        nodes.filter(|node| node.state != NodeState::Down && !self.answers(node.id)).collect()
    }

    pub(crate) fn machine(&self, id: NodeId) -> &str {
        self.machines.get(&id).map_or("", String::as_str)
    }

    pub(crate) fn disks(&self) -> Vec<Disk> {
        Disk::all(&self.infos, &self.machines)
    }

    /// Returns false if a partition has replicas that answer, but none of them can list it, as after a power cut.
    pub(crate) fn knows_sizes(&self) -> bool {
        let layout = &self.record.current;
        layout.partitions().all(|partition| {
            let replicas = || layout.replicas_of(partition).map(|node| node.id);
            replicas().any(|id| self.comparison.can_list(id, partition)) || !replicas().any(|id| self.serves(id))
        })
    }

    /// Returns true if the node answers and is not marked down.
    pub(crate) fn serves(&self, id: NodeId) -> bool {
        self.answers(id) && !is_marked_down(&self.record, id)
    }

    /// The running migration, until its epoch is committed.
    pub(crate) fn copying(&self) -> Option<&MigrationRecord> {
        self.migration.as_ref().filter(|running| running.phase == MigrationPhase::Copying)
    }

    /// The content of a node. One that is marked down lists nothing, so its bytes are divided among the partitions that
    /// it had.
    pub(crate) fn holdings(&self, id: NodeId) -> Holdings {
        let Some(info) = self.infos.get(&id).filter(|_| self.record.node(id).is_some() && !self.serves(id)) else {
            return self.comparison.disk_bytes_on(id).collect();
        };
        let former = self.past.entry(id).and_then(|entry| entry.partitions.as_ref());
        let had =
            self.record.current.partitions().filter(|partition| former.is_none_or(|set| set.contains(*partition)));
        let mut holdings: Holdings =
            had.map(|partition| (partition, self.comparison.largest_disk_bytes(partition))).collect();
        let complete_bytes: u64 = holdings.values().sum();
        let stored_bytes = super::disks::disk_bytes(info.used_bytes, info.blobs);
        if stored_bytes < complete_bytes {
            for bytes in holdings.values_mut() {
                let part = u128::from(*bytes) * u128::from(stored_bytes) / u128::from(complete_bytes);
                *bytes = u64::try_from(part).unwrap_or(0);
            }
        }
        holdings
    }
}
