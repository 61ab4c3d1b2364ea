//! Selects the nodes that a request may go to, from the layout. Pure.

use std::{cmp::Reverse, collections::BTreeMap};

use triton_api::{
    NodeId, PartitionId,
    rest::layout::{LayoutNode, LayoutRecord, NodeState},
};
use triton_placement::domains::DOMAINS;

/// The role of a node for one partition, from a reader's point of view.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    /// A replica in the current epoch and, during a migration, in the next one: it should have all blobs.
    EveryEpoch,
    /// A replica in the next epoch only: it has new blobs and those that it has pulled.
    NextEpoch,
    /// A replica in the current epoch only: it has the blobs written before the migration.
    CurrentEpoch,
    /// Not a replica; it may have taken copies as a fallback.
    Fallback,
}

/// The nodes that may store a new blob.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct WriteTargets {
    /// The number of copies that the blob should have.
    pub(crate) copies: usize,
    /// The replicas, without those marked down.
    pub(crate) replicas: Vec<NodeId>,
    /// Nodes that may become fallback replicas, in an order that is the same for every process.
    pub(crate) fallback_candidates: Vec<NodeId>,
}

impl WriteTargets {
    pub(crate) fn of(record: &LayoutRecord, partition: PartitionId) -> Self {
        let layout = record.write_layout();
        let assigned: Vec<&LayoutNode> = layout.replicas_of(partition).collect();
        let replicas = assigned.iter().copied().filter(|node| node.state != NodeState::Down).collect();
        let fallback_candidates: Vec<&LayoutNode> = layout
            .nodes
            .iter()
            .filter(|node| node.state == NodeState::Active && assigned.iter().all(|replica| replica.id != node.id))
            .collect();
        let fallback_candidates = in_fallback_order(fallback_candidates, partition);
        let ids = |nodes: Vec<&LayoutNode>| nodes.into_iter().map(|node| node.id).collect();
        Self { copies: assigned.len(), replicas: ids(replicas), fallback_candidates: ids(fallback_candidates) }
    }

    /// The number of durable copies that make a write safe.
    pub(crate) fn quorum(&self) -> usize {
        self.copies / 2 + 1
    }
}

/// The nodes to ask for a blob.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReadTargets {
    /// Every node that may be asked; replicas of either epoch come first.
    pub(crate) nodes: Vec<(NodeId, Role)>,
    /// Replicas that the layout has marked down. Blobs that only they had are lost, or lie on a fallback replica.
    ///
    /// During a migration, these are all nodes that are marked down, because each may have been a replica of blobs that
    /// were written since the migration began.
    pub(crate) marked_down: Vec<NodeId>,
}

impl ReadTargets {
    /// The fewest copies that an acknowledged write in either epoch has.
    pub(crate) fn quorum(&self) -> usize {
        let replicas = |own| self.nodes.iter().filter(|(_, role)| [own, Role::EveryEpoch].contains(role)).count();
        replicas(Role::CurrentEpoch).min(replicas(Role::NextEpoch)) / 2 + 1
    }

    pub(crate) fn of(record: &LayoutRecord, partition: PartitionId, fallbacks_max: usize) -> Self {
        let ids =
            |layout: &triton_api::rest::layout::Layout| layout.replicas_of(partition).map(|n| n.id).collect::<Vec<_>>();
        let current = ids(&record.current);
        let next = record.next.as_ref().map_or_else(|| current.clone(), ids);
        let (mut nodes, mut marked_down) = (Vec::new(), Vec::new());
        let (mut draining, mut fallbacks) = (Vec::new(), Vec::new());
        for node in record.nodes() {
            let role = match (next.contains(&node.id), current.contains(&node.id)) {
                (true, true) => Role::EveryEpoch,
                (true, false) => Role::NextEpoch,
                (false, true) => Role::CurrentEpoch,
                (false, false) => Role::Fallback,
            };
            match (node.state, role) {
                (NodeState::Down, Role::Fallback) if record.next.is_none() => {}
                (NodeState::Down, _) => marked_down.push(node.id),
                // A draining node receives nothing new. It stays in the layout because it may have the only copy of a
                // blob, for example after an import. So all of them are asked, without a limit.
                (NodeState::Draining, Role::Fallback) => draining.push((node.id, Role::Fallback)),
                (NodeState::Active, Role::Fallback) => fallbacks.push(node),
                (_, role) => nodes.push((node.id, role)),
            }
        }
        nodes.sort_by_key(|(_, role)| *role);
        let fallbacks = in_fallback_order(fallbacks, partition);
        let fallbacks_max = if record.replanned { fallbacks.len() } else { fallbacks_max };
        nodes.extend(draining);
        nodes.extend(fallbacks.into_iter().take(fallbacks_max).map(|node| (node.id, Role::Fallback)));
        Self { nodes, marked_down }
    }
}

/// Machines and zones take turns. So the first few nodes, which readers ask, include those that writers prefer.
fn in_fallback_order(mut nodes: Vec<&LayoutNode>, partition: PartitionId) -> Vec<&LayoutNode> {
    nodes.sort_by_cached_key(|node| Reverse(affinity(node.id, partition)));
    for domain in DOMAINS {
        let mut seen: BTreeMap<&str, usize> = BTreeMap::new();
        let mut ranked = Vec::with_capacity(nodes.len());
        for node in nodes {
            let rank = seen.entry(domain(node)).or_default();
            ranked.push((*rank, node));
            *rank += 1;
        }
        ranked.sort_by_key(|(rank, _)| *rank);
        nodes = ranked.into_iter().map(|(_, node)| node).collect();
    }
    nodes
}

/// A rendezvous hash: readers try the fallback nodes in the order in which writers choose them.
fn affinity(node: NodeId, partition: PartitionId) -> u64 {
    let mut hasher = blake3::Hasher::new();
    hasher.update(node.to_string().as_bytes()).update(&partition.get().to_le_bytes());
    let mut first = [0; 8];
    hasher.finalize_xof().fill(&mut first);
    u64::from_le_bytes(first)
}

#[cfg(test)]
mod tests {
    use triton_api::UnknownFields;
    use triton_api::{Epoch, rest::layout::Layout};

    use super::*;

    fn layout(epoch: u64, states: &[NodeState], row: &[u16]) -> Layout {
        let node = |(at, state): (usize, &NodeState)| LayoutNode {
            id: NodeId::from_u128(at as u128),
            url: format!("http://127.0.0.1:{}", 9000 + at).parse().unwrap(),
            zone: "z".to_owned(),
            weight: 100,
            state: *state,
            tls: false,
            machine: None,
            rest: UnknownFields::new(),
        };
        let nodes = states.iter().enumerate().map(node).collect();
        Layout {
            epoch: Epoch::new(epoch),
            replicas: 3,
            nodes,
            table: vec![row.to_vec()],
            digest: String::new(),
            rest: UnknownFields::new(),
        }
    }

    fn id(at: u16) -> NodeId {
        NodeId::from_u128(u128::from(at))
    }

    #[test]
    fn a_node_that_is_marked_down_is_never_used() {
        use NodeState::{Active, Down, Draining};
        let record = LayoutRecord::settled(layout(1, &[Active, Down, Active, Draining, Down, Active], &[0, 1, 2]));
        let write = WriteTargets::of(&record, PartitionId::new(0));
        assert_eq!((write.copies, write.quorum()), (3, 2));
        assert_eq!(write.replicas, [id(0), id(2)]);
        assert_eq!(write.fallback_candidates, [id(5)], "a draining node takes no new copies");
        let read = ReadTargets::of(&record, PartitionId::new(0), 9);
        assert_eq!(read.marked_down, [id(1)]);
        let mut asked: Vec<_> = read.nodes.iter().map(|(id, _)| *id).collect();
        asked.sort();
        assert_eq!(asked, [id(0), id(2), id(3), id(5)]);
    }

    #[test]
    fn a_migration_is_read_from_both_epochs_each_node_once() {
        use NodeState::Active;
        let states = [Active; 5];
        let record = LayoutRecord::migrating(layout(1, &states, &[0, 1, 2]), layout(2, &states, &[1, 2, 3]));
        let read = ReadTargets::of(&record, PartitionId::new(0), 9);
        assert_eq!(
            read.nodes,
            [
                (id(1), Role::EveryEpoch),
                (id(2), Role::EveryEpoch),
                (id(3), Role::NextEpoch),
                (id(0), Role::CurrentEpoch),
                (id(4), Role::Fallback)
            ]
        );
        assert_eq!(WriteTargets::of(&record, PartitionId::new(0)).replicas, [id(1), id(2), id(3)]);
    }

    #[test]
    fn node_that_was_lost_while_a_migration_filled_it_counts_as_a_former_replica() {
        use NodeState::{Active, Down};
        let next = layout(3, &[Active, Active, Active, Active, Down], &[1, 2, 3]);
        let record = LayoutRecord::migrating(layout(1, &[Active; 4], &[0, 1, 2]), next.clone());
        assert_eq!(ReadTargets::of(&record, PartitionId::new(0), 9).marked_down, [id(4)]);
        assert!(ReadTargets::of(&LayoutRecord::settled(next), PartitionId::new(0), 9).marked_down.is_empty());
    }

    #[test]
    fn fallbacks_are_limited_and_in_the_order_of_writers() {
        let record = LayoutRecord::settled(layout(1, &[NodeState::Active; 40], &[0, 1, 2]));
        let fallback_candidates = WriteTargets::of(&record, PartitionId::new(0)).fallback_candidates;
        let read = ReadTargets::of(&record, PartitionId::new(0), 4);
        let fallbacks = read.nodes.iter().filter(|(_, role)| *role == Role::Fallback).map(|(id, _)| *id);
        assert_eq!(fallbacks.collect::<Vec<_>>(), fallback_candidates[..4]);
    }

    #[test]
    fn every_draining_node_is_asked_beyond_the_limit_for_fallbacks() {
        let mut states = [NodeState::Active; 40];
        states[20..].fill(NodeState::Draining);
        let record = LayoutRecord::settled(layout(1, &states, &[0, 1, 2]));
        let read = ReadTargets::of(&record, PartitionId::new(0), 4);
        let asked: Vec<_> = read.nodes.iter().map(|(id, _)| *id).collect();
        assert!((20..40).all(|at| asked.contains(&id(at))), "{asked:?}");
        assert_eq!(asked.len(), 3 + 20 + 4);
    }

    #[test]
    fn every_node_is_asked_after_a_migration_has_changed_its_target() {
        let states = [NodeState::Active; 40];
        let mut record = LayoutRecord::migrating(layout(1, &states, &[0, 1, 2]), layout(3, &states, &[0, 1, 3]));
        record.replanned = true;
        assert_eq!(ReadTargets::of(&record, PartitionId::new(0), 4).nodes.len(), 40);
    }

    #[test]
    fn readers_ask_the_only_node_of_another_machine_despite_the_limit() {
        let mut layout = layout(1, &[NodeState::Active; 40], &[0, 1, 2]);
        layout.nodes[20].machine = Some("other".to_owned());
        let read = ReadTargets::of(&LayoutRecord::settled(layout), PartitionId::new(0), 2);
        assert!(read.nodes.contains(&(id(20), Role::Fallback)));
    }

    #[test]
    fn partition_beyond_the_table_has_no_replicas() {
        let record = LayoutRecord::settled(layout(1, &[NodeState::Active], &[0]));
        assert_eq!(WriteTargets::of(&record, PartitionId::new(5)).copies, 0);
    }
}
