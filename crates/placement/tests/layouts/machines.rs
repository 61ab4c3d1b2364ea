//! Tests that copies take different machines, and that closed nodes get nothing.

use std::collections::BTreeSet;

use proptest::{prelude::*, test_runner::RngSeed};
use triton_api::{
    NodeId,
    rest::layout::{Layout, LayoutNode, NodeState},
};
use triton_placement::{
    build::{self, Hints},
    crowded_partitions, movement, quotas,
};

fn disk(number: u16, machine: u16) -> LayoutNode {
    let url = format!("http://node-{number}:8090").parse().unwrap();
    let node = LayoutNode::active(NodeId::from_u128(number.into()), url, "default", 100);
    LayoutNode { machine: Some(machine.to_string()), ..node }
}

fn machines(count: u16, disks: u16) -> Vec<LayoutNode> {
    (0..count * disks).map(|number| disk(number, number / disks)).collect()
}

fn without_machines(nodes: &[LayoutNode]) -> Vec<LayoutNode> {
    nodes.iter().map(|node| LayoutNode { machine: None, ..node.clone() }).collect()
}

/// The lowest number of different values among the replicas of a partition.
fn fewest<T: Ord>(layout: &Layout, value: impl Fn(&LayoutNode) -> T) -> usize {
    layout.partitions().map(|p| layout.replicas_of(p).map(&value).collect::<BTreeSet<_>>().len()).min().unwrap()
}

#[test]
fn table_that_ignores_machines_is_crowded_until_it_is_changed() {
    let nodes = machines(4, 3);
    let unaware = build::first(without_machines(&nodes), 3).unwrap();
    assert!(crowded_partitions(&unaware, &nodes) > 400);
    let mended = build::change(&unaware, nodes.clone(), 3).unwrap();
    assert_eq!(crowded_partitions(&mended, &nodes), 0);
    assert_eq!(fewest(&mended, |node| node.machine.clone()), 3);
}

#[test]
fn new_node_moves_no_more_than_in_a_table_without_machines() {
    let moved = |nodes: Vec<LayoutNode>| {
        let before = build::first(nodes[..nodes.len() - 1].to_vec(), 3).unwrap();
        movement(&before, &build::change(&before, nodes, 3).unwrap()).replicas
    };
    for (count, disks, new_machine) in [(4, 3, 0), (4, 3, 9), (3, 2, 0), (3, 2, 9), (5, 1, 9), (1, 4, 0)] {
        let mut nodes = machines(count, disks);
        nodes.push(disk(99, new_machine));
        assert!(moved(nodes.clone()) <= moved(without_machines(&nodes)), "{count} machines with {disks} disks");
    }
}

#[test]
fn closed_nodes_get_nothing_and_the_others_share_their_part() {
    let mut nodes = machines(4, 3);
    let before = build::first(nodes.clone(), 3).unwrap();
    nodes[0].state = NodeState::Down;
    let hints = Hints { closed: [nodes[1].id, nodes[2].id].into(), ..Hints::default() };
    let after = build::change_with(&before, nodes, 3, &hints).unwrap();
    let arriving = movement(&before, &after).arriving;
    assert!(hints.closed.iter().all(|id| !arriving.contains_key(id)), "{arriving:?}");
    assert!(arriving.values().all(|copies| *copies < 2 * 256 / 9), "{arriving:?}");
    assert_eq!(fewest(&after, |node| node.machine.clone()), 3);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(1000) })]

    #[test]
    fn copies_take_all_zones_and_machines_within_the_quotas(
        disks in prop::collection::vec((0..6_u16, prop_oneof![Just(100), 1..2000_u32]), 1..12),
        zones in 1..4_u16,
        replicas in 1..8_u8,
    ) {
        let node = |(number, (machine, weight))| {
            LayoutNode { zone: format!("z{}", machine % zones), weight, ..disk(number, machine) }
        };
        let nodes: Vec<LayoutNode> = (0..).zip(disks).map(node).collect();
        let layout = build::first_sized(nodes.clone(), replicas, 12).unwrap();
        let possible = |values: BTreeSet<&str>| values.len().min(replicas.into());
        let all_zones = nodes.iter().map(|node| node.zone.as_str()).collect();
        prop_assert_eq!(fewest(&layout, |node| node.zone.clone()), possible(all_zones));
        // With more copies, an even spread over zones can leave a machine out.
        if replicas <= 3 || zones == 1 {
            let all_machines = nodes.iter().map(LayoutNode::machine_or_host).collect();
            prop_assert_eq!(fewest(&layout, |node| node.machine.clone()), possible(all_machines));
        }
        prop_assert_eq!(crowded_partitions(&layout, &nodes), 0);
        for (id, quota) in quotas(&nodes, replicas, 12) {
            prop_assert!((quota.saturating_sub(1)..=quota).contains(&layout.partitions_of(id)));
        }
    }
}
