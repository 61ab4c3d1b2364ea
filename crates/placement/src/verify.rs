//! Checks that a layout is valid, both for layouts built here and for received ones.

use std::collections::{HashMap, HashSet};

use triton_api::{
    PartitionId,
    rest::layout::{Layout, LayoutNode, NodeState, PARTITIONS},
};

use crate::PlacementError;

/// Maximum number of nodes in a layout. A table index is a `u16`, and the time of a change grows with the number of
/// nodes.
pub(crate) const NODES_MAX: usize = 1000;

/// Checks that a layout can be used: one row per partition, each with the right number of distinct active nodes, and a
/// correct digest. The input may be untrusted, so every index is checked before it is used.
///
/// It does not check that quotas and zones are optimal, because an older version may have built the table.
///
/// # Errors
/// Returns the first problem found.
pub fn verify(layout: &Layout) -> Result<(), PlacementError> {
    verify_sized(layout, usize::from(PARTITIONS))
}

/// Like [`verify`], for a table with the `expected` number of partitions.
pub(crate) fn verify_sized(layout: &Layout, expected: usize) -> Result<(), PlacementError> {
    check_nodes(&layout.nodes, layout.replicas)?;
    if layout.table.len() != expected {
        return Err(PlacementError::WrongTableLength { found: layout.table.len(), expected });
    }
    for (partition, row) in (0..PARTITIONS).map(PartitionId::new).zip(&layout.table) {
        check_row(layout, partition, row)?;
    }
    let expected = digest(layout);
    if layout.digest != expected {
        // A digest has 64 characters. The limit prevents a longer one from filling the log.
        let found = layout.digest.chars().take(expected.len()).collect();
        return Err(PlacementError::WrongDigest { found, expected });
    }
    Ok(())
}

/// The number of copies of each partition: the requested replicas, or one per active node if there are fewer nodes.
pub(crate) fn effective_replicas(nodes: &[LayoutNode], replicas: u8) -> usize {
    active_count(nodes).min(usize::from(replicas))
}

pub(crate) fn active_count(nodes: &[LayoutNode]) -> usize {
    nodes.iter().filter(|node| node.state == NodeState::Active).count()
}

pub(crate) fn check_nodes(nodes: &[LayoutNode], replicas: u8) -> Result<(), PlacementError> {
    if replicas == 0 {
        return Err(PlacementError::NoReplicas);
    }
    if nodes.len() > NODES_MAX {
        return Err(PlacementError::TooManyNodes { nodes: nodes.len(), limit: NODES_MAX });
    }
    let mut ids = HashSet::new();
    let mut urls = HashMap::new();
    for node in nodes {
        if !ids.insert(node.id) {
            return Err(PlacementError::DuplicateId { id: node.id });
        }
        if node.state == NodeState::Active && node.weight == 0 {
            return Err(PlacementError::ZeroWeight { id: node.id });
        }
        // A node that is down gets no requests, and its replacement may have the same address.
        if node.state != NodeState::Down
            && let Some(first) = urls.insert(&node.url, node.id)
        {
            return Err(PlacementError::DuplicateUrl { url: node.url.clone(), first, second: node.id });
        }
    }
    if active_count(nodes) == 0 {
        return Err(PlacementError::NoActiveNodes);
    }
    Ok(())
}

fn check_row(layout: &Layout, partition: PartitionId, row: &[u16]) -> Result<(), PlacementError> {
    let expected = effective_replicas(&layout.nodes, layout.replicas);
    if row.len() != expected {
        return Err(PlacementError::WrongReplicaCount { partition, found: row.len(), expected });
    }
    for (earlier, &position) in row.iter().enumerate() {
        let Some(node) = layout.nodes.get(usize::from(position)) else {
            return Err(PlacementError::UnknownReplica { partition, position, nodes: layout.nodes.len() });
        };
        if node.state != NodeState::Active {
            return Err(PlacementError::InactiveReplica { partition, id: node.id });
        }
        if row.iter().take(earlier).any(|other| *other == position) {
            return Err(PlacementError::RepeatedReplica { partition, id: node.id });
        }
    }
    Ok(())
}

/// The digest of a layout's epoch, replicas, nodes and table: BLAKE3 in hexadecimal digits. It ignores the field
/// `digest`.
///
/// The hashed encoding begins with its own name and version. Numbers are little-endian. Texts and lists are preceded by
/// their length as a `u64`, so that no two layouts have the same encoding.
pub fn digest(layout: &Layout) -> String {
    let mut hasher = blake3::Hasher::new_derive_key("TritonTube layout digest, version 1");
    hasher.update(&layout.epoch.get().to_le_bytes());
    hasher.update(&[layout.replicas]);
    hash_length(&mut hasher, layout.nodes.len());
    for node in &layout.nodes {
        hash_text(&mut hasher, &node.id.to_string());
        hash_text(&mut hasher, node.url.as_str());
        hash_text(&mut hasher, &node.zone);
        hasher.update(&node.weight.to_le_bytes());
        hasher.update(&[match node.state {
            NodeState::Active => 0,
            NodeState::Draining => 1,
            NodeState::Down => 2,
            NodeState::Unknown => 3,
        }]);
    }
    hash_length(&mut hasher, layout.table.len());
    for row in &layout.table {
        hash_length(&mut hasher, row.len());
        for position in row {
            hasher.update(&position.to_le_bytes());
        }
    }
    hasher.finalize().to_hex().to_string()
}

fn hash_length(hasher: &mut blake3::Hasher, length: usize) {
    hasher.update(&(length as u64).to_le_bytes());
}

fn hash_text(hasher: &mut blake3::Hasher, text: &str) {
    hash_length(hasher, text.len());
    hasher.update(text.as_bytes());
}

#[cfg(test)]
mod tests {
    use triton_api::{Epoch, NodeId};

    use triton_api::UnknownFields;

    use super::*;
    use crate::{build, test_layouts::node};

    fn valid_layout() -> Layout {
        let mut nodes: Vec<_> = (0..4).map(|number| node(number, "zone", 100)).collect();
        nodes[0].state = NodeState::Draining;
        build::first(nodes, 2).unwrap()
    }

    /// The error for a layout that was damaged and then got a matching digest.
    fn error_after(damage: impl FnOnce(&mut Layout)) -> PlacementError {
        let mut layout = valid_layout();
        damage(&mut layout);
        layout.digest = digest(&layout);
        verify(&layout).unwrap_err()
    }

    #[test]
    fn an_unchanged_layout_is_valid() {
        assert_eq!(verify(&valid_layout()), Ok(()));
    }

    #[test]
    fn every_damage_to_the_table_is_named() {
        let (partition, last) = (PartitionId::new(7), PartitionId::new(1023));
        let id = |number: u128| NodeId::from_u128(number + 1);
        let length = |found| PlacementError::WrongTableLength { found, expected: 1024 };
        let count = |found| PlacementError::WrongReplicaCount { partition, found, expected: 2 };
        assert_eq!(error_after(|l| drop(l.table.pop())), length(1023));
        assert_eq!(error_after(|l| l.table.push(vec![1, 2])), length(1025));
        assert_eq!(error_after(|l| l.table.clear()), length(0));
        assert_eq!(error_after(|l| l.table[7].clear()), count(0));
        assert_eq!(error_after(|l| l.table[7] = vec![1]), count(1));
        assert_eq!(error_after(|l| l.table[7] = vec![1, 2, 3]), count(3));
        assert_eq!(error_after(|l| l.table[7] = vec![3, 3]), PlacementError::RepeatedReplica { partition, id: id(3) });
        assert_eq!(error_after(|l| l.table[7] = vec![1, 0]), PlacementError::InactiveReplica { partition, id: id(0) });
        let unknown = PlacementError::UnknownReplica { partition: last, position: 4, nodes: 4 };
        assert_eq!(error_after(|l| l.table[1023] = vec![4, 1]), unknown);
    }

    #[test]
    fn every_damage_to_the_nodes_is_named() {
        let (first, second) = (node(1, "zone", 100), node(2, "zone", 100));
        assert_eq!(error_after(|l| l.replicas = 0), PlacementError::NoReplicas);
        assert_eq!(error_after(|l| l.nodes.clear()), PlacementError::NoActiveNodes);
        assert_eq!(error_after(|l| l.nodes[1].weight = 0), PlacementError::ZeroWeight { id: first.id });
        assert_eq!(error_after(|l| l.nodes[2].id = first.id), PlacementError::DuplicateId { id: first.id });
        let shared = PlacementError::DuplicateUrl { url: first.url.clone(), first: first.id, second: second.id };
        assert_eq!(error_after(|l| l.nodes[2].url = first.url.clone()), shared);
        let too_many = PlacementError::TooManyNodes { nodes: 1001, limit: NODES_MAX };
        assert_eq!(error_after(|l| l.nodes = (0..1001).map(|number| node(number, "zone", 100)).collect()), too_many);
    }

    #[test]
    fn every_field_is_in_the_digest() {
        let damages: [fn(&mut Layout); 9] = [
            |l| l.epoch = l.epoch.next(),
            |l| l.replicas = 200,
            |l| l.nodes[1].zone = "other".to_owned(),
            |l| l.nodes[1].weight = 101,
            |l| l.nodes[0].state = NodeState::Down,
            |l| l.nodes[1].url = "http://elsewhere:1".parse().unwrap(),
            |l| l.nodes[1].id = NodeId::from_u128(99),
            |l| l.table[5].reverse(),
            |l| l.table.swap(0, 1),
        ];
        let original = valid_layout();
        for (number, damage) in damages.into_iter().enumerate() {
            let mut layout = original.clone();
            damage(&mut layout);
            // The swapped rows may be equal. Change another one in that case.
            if layout == original {
                layout.table[0].reverse();
            }
            assert_ne!(digest(&layout), original.digest, "damage {number} does not change the digest");
        }
    }

    #[test]
    fn a_false_digest_is_refused_and_shown_in_part() {
        let mut layout = valid_layout();
        layout.digest = "f".repeat(1 << 20);
        let expected = digest(&layout);
        assert_eq!(verify(&layout), Err(PlacementError::WrongDigest { found: "f".repeat(64), expected }));
    }

    /// The expected value comes from an independent program (Python, `blake3` 1.0, the encoding written from the
    /// documentation).
    #[test]
    fn the_digest_never_changes() {
        let mut nodes = vec![node(0, "zone", 100), node(1, "zürich", 70_000)];
        nodes[0].state = NodeState::Draining;
        let (epoch, table) = (Epoch::new(7), vec![vec![1, 258], vec![0]]);
        let layout = Layout { epoch, replicas: 2, nodes, table, digest: String::new(), rest: UnknownFields::new() };
        assert_eq!(digest(&layout), "12a6a1992536459321b037f89d7084b15028dab6702cce7500da58460dfaf5a3");
    }
}
