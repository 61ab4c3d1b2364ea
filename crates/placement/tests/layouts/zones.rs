//! Compares movement between zones with an optimum that this file derives independently from the documented properties.
//!
//! A table is a flow from each partition through zones to nodes, in which a new copy costs 1. A flow has minimum cost
//! exactly if its residual network has no cycle of negative cost (Ahuja, Magnanti and Orlin, "Network Flows", 1993,
//! theorem 9.1). So a table moves as little as possible if the network of quotas and zones, which this file builds
//! itself, has no such cycle.

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{
    NodeId,
    rest::layout::{Layout, LayoutNode, NodeState, PARTITIONS},
};
use triton_placement::{build, movement, verify};

const REPLICAS: u8 = 3;
const ZONES: u16 = 5;

fn node(number: u16, zone: u16, weight: u32) -> LayoutNode {
    LayoutNode::active(
        NodeId::from_u128(u128::from(number) + 1),
        format!("http://127.0.0.1:{}", 10_000 + number).parse().expect("an address"),
        format!("zone-{zone}"),
        weight,
    )
}

fn is_active(node: &LayoutNode) -> bool {
    node.state == NodeState::Active
}

fn rows(layout: &Layout) -> Vec<BTreeSet<NodeId>> {
    let row = |row: &Vec<u16>| row.iter().map(|position| layout.nodes[usize::from(*position)].id).collect();
    layout.table.iter().map(row).collect()
}

/// Pseudorandom numbers, reproducible by seed (`SplitMix64`).
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((z ^ (z >> 31)) % u64::try_from(limit).unwrap()).unwrap()
    }
}

/// The residual network of a table.
struct Residual {
    arcs: Vec<(usize, usize, i32)>,
    vertices: usize,
    nodes: usize,
}

impl Residual {
    /// The possible changes of `after`, given the previous table `before`.
    fn of(after: &[BTreeSet<NodeId>], before: &[BTreeSet<NodeId>], nodes: &[LayoutNode]) -> Self {
        let active: Vec<&LayoutNode> = nodes.iter().filter(|node| is_active(node)).collect();
        let zones: Vec<&str> = active.iter().map(|n| n.zone.as_str()).collect::<BTreeSet<_>>().into_iter().collect();
        let zone_of = |node: &LayoutNode| zones.binary_search(&node.zone.as_str()).unwrap();
        let (sink, first_node) = (0, 1);
        let first_partition = first_node + active.len();
        let width = 1 + zones.len();
        let mut residual =
            Self { arcs: Vec::new(), vertices: first_partition + after.len() * width, nodes: active.len() };
        for (partition, (row, old)) in after.iter().zip(before).enumerate() {
            let root = first_partition + partition * width;
            for zone in 0..zones.len() {
                let copies = active.iter().filter(|node| zone_of(node) == zone && row.contains(&node.id)).count();
                // With R copies in at least R zones, no zone has more than one.
                residual.arc(root, root + 1 + zone, copies, (0, 1), 0);
            }
            for (number, node) in active.iter().enumerate() {
                let copies = usize::from(row.contains(&node.id));
                let cost = i32::from(!old.contains(&node.id));
                residual.arc(root + 1 + zone_of(node), first_node + number, copies, (0, 1), cost);
            }
        }
        let weights: usize = active.iter().map(|node| node.weight as usize).sum();
        for (number, node) in active.iter().enumerate() {
            let weighted_copies = usize::from(PARTITIONS) * usize::from(REPLICAS) * node.weight as usize;
            let partitions = after.iter().filter(|row| row.contains(&node.id)).count();
            let quota = (weighted_copies / weights, weighted_copies.div_ceil(weights));
            residual.arc(first_node + number, sink, partitions, quota, 0);
        }
        residual
    }

    fn arc(&mut self, tail: usize, head: usize, flow: usize, (low, high): (usize, usize), cost: i32) {
        assert!((low..=high).contains(&flow), "{flow} of {low} to {high}");
        if flow < high {
            self.arcs.push((tail, head, cost));
        }
        if flow > low {
            self.arcs.push((head, tail, -cost));
        }
    }

    /// Returns true if a table with less movement exists (Bellman-Ford). A path without a cycle saves at most one copy
    /// per node.
    fn has_negative_cycle(&self) -> bool {
        let least = -i32::try_from(self.nodes).unwrap();
        let mut costs = vec![0; self.vertices];
        loop {
            let mut changed = false;
            for &(tail, head, cost) in &self.arcs {
                if costs[tail] + cost < costs[head] {
                    costs[head] = costs[tail] + cost;
                    changed = true;
                    if costs[head] < least {
                        return true;
                    }
                }
            }
            if !changed {
                return false;
            }
        }
    }
}

/// A random change by an operator that keeps the zones balanced.
fn change(nodes: &mut Vec<LayoutNode>, number: u16, random: &mut Random) {
    let mut sizes: BTreeMap<String, usize> = (0..ZONES).map(|zone| (format!("zone-{zone}"), 0)).collect();
    for node in nodes.iter().filter(|node| is_active(node)) {
        *sizes.get_mut(&node.zone).unwrap() += 1;
    }
    let smallest = sizes.iter().min_by_key(|(_, size)| **size).unwrap().0.clone();
    let largest = sizes.iter().max_by_key(|(_, size)| **size).unwrap().0.clone();
    let new_node = LayoutNode { zone: smallest.clone(), ..node(number, 0, 100) };
    let of_largest: Vec<usize> =
        (0..nodes.len()).filter(|at| is_active(&nodes[*at]) && nodes[*at].zone == largest).collect();
    let chosen = of_largest[random.below(of_largest.len())];
    match random.below(7) {
        0 | 1 => nodes.push(new_node),
        2 if sizes[&largest] > 2 => drop(nodes.remove(chosen)),
        3 if sizes[&largest] > 2 => nodes[chosen].state = NodeState::Draining,
        4 => {
            let zone = nodes[chosen].zone.clone();
            nodes[chosen].state = NodeState::Down;
            nodes.push(LayoutNode { zone, ..new_node });
        }
        5 if sizes[&largest] > 2 => nodes[chosen].zone = smallest,
        _ => nodes[chosen].weight = u32::try_from(90 + random.below(20)).unwrap(),
    }
}

#[test]
fn two_hundred_random_changes_among_zones_move_as_little_as_possible() {
    let mut random = Random(20_261_125);
    let mut nodes: Vec<LayoutNode> = (0..10).map(|number| node(number, number % ZONES, 100)).collect();
    let mut layout = build::first(nodes.clone(), REPLICAS).unwrap();
    let mut moved = 0;
    for number in 100..300 {
        change(&mut nodes, number, &mut random);
        // Nodes that have been gone for a while are removed from the list, as an operator would do.
        nodes.retain(|node| is_active(node) || layout.partitions_of(node.id) > 0);
        let next = build::change(&layout, nodes.clone(), REPLICAS).unwrap();
        assert_eq!(verify(&next), Ok(()));
        let residual = Residual::of(&rows(&next), &rows(&layout), &nodes);
        assert!(!residual.has_negative_cycle(), "change {number} moves more than it must");
        moved += movement(&layout, &next).replicas;
        layout = next;
    }
    assert!(moved > 20_000, "{moved}");
}

#[test]
fn a_table_with_one_unnecessary_move_is_detected() {
    let mut nodes: Vec<LayoutNode> = (0..10).map(|number| node(number, number % ZONES, 100)).collect();
    let first = build::first(nodes.clone(), REPLICAS).unwrap();
    nodes.push(node(10, 0, 100));
    let before = rows(&first);
    let mut after = rows(&build::change(&first, nodes.clone(), REPLICAS).unwrap());
    assert!(!Residual::of(&after, &before, &nodes).has_negative_cycle());
    // Two nodes of a zone exchange a copy. All quotas hold, but two unnecessary copies are made.
    let pair = [nodes[1].id, nodes[6].id];
    let find_partition = |rows: &[BTreeSet<NodeId>], id: usize| {
        (0..rows.len()).find(|p| rows[*p].contains(&pair[id]) && before[*p].contains(&pair[id])).unwrap()
    };
    let (one, other) = (find_partition(&after, 0), find_partition(&after, 1));
    for (partition, removed, added) in [(one, pair[0], pair[1]), (other, pair[1], pair[0])] {
        after[partition].remove(&removed);
        after[partition].insert(added);
    }
    assert!(Residual::of(&after, &before, &nodes).has_negative_cycle());
}
