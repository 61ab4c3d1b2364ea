//! Decides whether silent nodes may hide content from a migration. Pure.

use std::collections::BTreeSet;

use triton_api::{
    NodeId, PartitionId,
    rest::layout::{LayoutNode, LayoutRecord, NodeState},
};
use triton_placement::domains::may_hide_writes;

/// Returns true if the nodes in `answering` are enough for the partition. Then each blob that was acknowledged in the
/// older epoch is on at least one of them, and the silent nodes alone cannot acknowledge a write of that epoch.
///
/// A write is acknowledged by `floor(R / 2) + 1` nodes, at least one of them a replica. So it is safe if fewer nodes
/// than that are silent, or only one machine or zone, or no replica. After a change of the target, any node may have
/// been a replica.
///
/// A node that answers but cannot store the newer epoch counts as silent: it may accept writes of the older epoch,
/// which the others refuse. Nodes that the newer epoch marks down do not count, because that change accepted to
/// continue without them. But at least one of the remaining replicas must answer, because the silent ones may have the
/// only copy of the whole partition.
pub(crate) fn is_safe(record: &LayoutRecord, partition: PartitionId, answering: &BTreeSet<NodeId>) -> bool {
    let silent: Vec<&LayoutNode> = silent(record, answering).collect();
    let replicas: Vec<NodeId> = record.current.replicas_of(partition).map(|node| node.id).collect();
    let remaining = replicas.iter().filter(|replica| !is_marked_down(record, **replica)).count();
    let silent_replicas = replicas.iter().filter(|replica| silent.iter().any(|node| node.id == **replica)).count();
    if silent_replicas == 0 && !record.replanned {
        return true;
    }
    (silent_replicas == 0 || silent_replicas < remaining) && !may_hide_writes(&record.current, &silent)
}

/// The nodes of older epochs that do not answer and are not marked down.
pub(crate) fn silent<'a>(
    record: &'a LayoutRecord,
    answering: &'a BTreeSet<NodeId>,
) -> impl Iterator<Item = &'a LayoutNode> + 'a {
    let older = if record.replanned { record.write_layout() } else { &record.current };
    older.nodes.iter().filter(|node| !answering.contains(&node.id) && !is_marked_down(record, node.id))
}

/// Returns true if the node has left the layout or is marked down.
pub(crate) fn is_marked_down(record: &LayoutRecord, id: NodeId) -> bool {
    record.node(id).is_none_or(|node| node.state == NodeState::Down)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{layout_of, node};

    fn answering(nodes: &[u16]) -> BTreeSet<NodeId> {
        nodes.iter().map(|n| node(*n).id).collect()
    }

    fn safe_everywhere(record: &LayoutRecord, nodes: &[u16]) -> bool {
        (0..1024).map(PartitionId::new).all(|partition| is_safe(record, partition, &answering(nodes)))
    }

    #[test]
    fn a_minority_may_be_silent_and_a_majority_may_not() {
        let three = LayoutRecord::settled(layout_of(5, 3));
        assert!(safe_everywhere(&three, &[1, 2, 3, 4]));
        assert!(!safe_everywhere(&three, &[1, 2, 3]));
        let alone = LayoutRecord::settled(layout_of(1, 3));
        assert!(safe_everywhere(&alone, &[1]) && !safe_everywhere(&alone, &[]));
        let two = LayoutRecord::settled(layout_of(2, 2));
        assert!(safe_everywhere(&two, &[1]) && !safe_everywhere(&two, &[]));
    }

    #[test]
    fn node_that_is_marked_down_does_not_block_a_migration() {
        let current = layout_of(5, 3);
        let mut nodes = current.nodes.clone();
        nodes[4].state = NodeState::Down;
        let next = triton_placement::build::change(&current, nodes, 3).unwrap();
        let record = LayoutRecord::migrating(current, next);
        assert!(safe_everywhere(&record, &[1, 2, 3]) && !safe_everywhere(&record, &[1, 2]));
    }

    #[test]
    fn last_replica_that_is_not_marked_down_must_answer() {
        let current = layout_of(4, 2);
        let mut nodes = current.nodes.clone();
        nodes[3].state = NodeState::Down;
        let next = triton_placement::build::change(&current, nodes, 2).unwrap();
        let record = LayoutRecord::migrating(current, next);
        assert!(safe_everywhere(&record, &[1, 2, 3]) && !safe_everywhere(&record, &[1, 2]));
    }
}
