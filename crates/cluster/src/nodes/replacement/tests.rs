//! Tests of the decisions about nodes that leave and return.

use proptest::prelude::*;
use triton_api::rest::layout::{Layout, LayoutRecord};

use super::*;
use crate::sample::{compare, info, layout_of, node};

const DELAYS: ReplacementDelays =
    ReplacementDelays { replace_after: Duration::from_secs(900), change_interval_min: Duration::from_secs(900) };
const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

fn up() -> NodeObservation {
    NodeObservation {
        health: NodeHealth::Up,
        silent_for: Duration::ZERO,
        answers: 100,
        writable: true,
        epoch: Some(Epoch::new(99)),
    }
}

fn down(seconds: u64) -> NodeObservation {
    NodeObservation {
        health: NodeHealth::Down,
        silent_for: Duration::from_secs(seconds),
        answers: 0,
        writable: false,
        epoch: None,
    }
}

/// Observations of the nodes 1, 2, 3 and so on.
fn observations(observations: &[NodeObservation]) -> BTreeMap<NodeId, NodeObservation> {
    (1..).zip(observations).map(|(n, observation)| (node(n).id, *observation)).collect()
}

/// The first decision in a cluster without a migration.
fn decide(
    layout: &Layout,
    seen: &BTreeMap<NodeId, NodeObservation>,
    past: &Replacements,
    delays: ReplacementDelays,
    now: Timestamp,
) -> Option<Decision> {
    super::decide(&situation(layout, seen, past), &StagedLayout::default(), seen, delays, now).into_iter().next()
}

/// No node has listed its content.
fn situation(layout: &Layout, seen: &BTreeMap<NodeId, NodeObservation>, past: &Replacements) -> Situation {
    Situation {
        record: LayoutRecord::settled(layout.clone()),
        migration: None,
        past: past.clone(),
        infos: seen.iter().filter(|(_, seen)| seen.health == NodeHealth::Up).map(|(id, _)| (*id, info(*id))).collect(),
        machines: layout.nodes.iter().map(|node| (node.id, node.machine_or_host().to_owned())).collect(),
        comparison: compare(&[]),
        can_replan: true,
    }
}

fn ago(seconds: i64) -> Timestamp {
    NOW - SignedDuration::from_secs(seconds)
}

fn marked_down(layout: &Layout, n: u16) -> Layout {
    let nodes = layout.nodes.iter().cloned();
    let nodes =
        nodes.map(|other| if other.id == node(n).id { LayoutNode { state: NodeState::Down, ..other } } else { other });
    triton_placement::build::change(layout, nodes.collect(), layout.replicas).unwrap()
}

fn replaced(n: u16, layout: &Layout, at: Timestamp, down_since: Timestamp) -> Replacements {
    Replacements::default().after(
        &Decision::Replace(vec![node(n).id]),
        &LayoutRecord::settled(layout.clone()),
        |_| down_since,
        at,
    )
}

#[test]
fn node_is_replaced_after_a_long_silence_if_the_others_have_the_capacity() {
    let decide = |nodes: u16, seen: &[NodeObservation]| {
        decide(&layout_of(nodes, 3), &observations(seen), &Replacements::default(), DELAYS, NOW)
    };
    let replace = |n: u16| Some(Decision::Replace(vec![node(n).id]));
    assert_eq!(decide(4, &[up(), up(), up(), down(900)]), replace(4));
    assert_eq!(decide(4, &[up(), up(), up(), down(899)]), None);
    assert_eq!(decide(3, &[up(), up(), down(9000)]), None, "the others cannot store three replicas");
    assert_eq!(decide(4, &[up(), up(), down(9000), down(9000)]), None, "nor can these");
    assert_eq!(
        decide(5, &[up(), up(), up(), down(900), down(901)]),
        Some(Decision::Replace(vec![node(4).id, node(5).id]))
    );
    let suspect = NodeObservation { health: NodeHealth::Suspect, ..down(9000) };
    assert_eq!(decide(4, &[up(), up(), up(), suspect]), None);
    assert_eq!(
        decide(7, &[up(), up(), up(), down(0), suspect, suspect, down(901)]),
        None,
        "most nodes are silent, so this process may be the isolated one"
    );
}

#[test]
fn node_with_the_only_copy_is_not_replaced_automatically() {
    let decide = |replicas: u8, seen: &[NodeObservation]| {
        decide(&layout_of(4, replicas), &observations(seen), &Replacements::default(), DELAYS, NOW)
    };
    assert_eq!(decide(1, &[up(), up(), up(), down(9000)]), None);
    assert_eq!(decide(2, &[up(), up(), up(), down(9000)]), Some(Decision::Replace(vec![node(4).id])));
    assert_eq!(decide(2, &[up(), up(), down(10), down(9000)]), None, "the other replica may come back");
}

#[test]
fn node_is_used_again_once_it_answers_steadily() {
    let layout = marked_down(&layout_of(4, 3), 4);
    let past = replaced(4, &layout, ago(900), ago(1800));
    let decide =
        |past: &Replacements, seen: &[NodeObservation]| decide(&layout, &observations(seen), past, DELAYS, NOW);
    let back = Some(Decision::TakeBack(vec![node(4).id]));
    assert_eq!(decide(&past, &[up(), up(), up(), up()]), back);
    assert_eq!(decide(&past, &[up(), down(5), up(), up()]), back);
    assert_eq!(decide(&past, &[down(5), down(5), up(), up()]), None, "the migration would wait");
    let unsteady = NodeObservation { answers: ANSWERS_MIN - 1, ..up() };
    let read_only = NodeObservation { writable: false, ..up() };
    let outdated = NodeObservation { epoch: Some(Epoch::new(1)), ..up() };
    for not_yet in [unsteady, read_only, outdated, down(5)] {
        assert_eq!(decide(&past, &[up(), up(), up(), not_yet]), None);
    }
    assert_eq!(decide(&Replacements::default(), &[up(); 4]), None, "an admin marked it down");
    assert_eq!(decide(&replaced(4, &layout, ago(899), ago(1800)), &[up(); 4]), None, "not so soon");
    let long_ago = ago(AWAY_MAX.as_secs() + 1);
    let expired = replaced(4, &layout, ago(900), long_ago);
    assert_eq!(decide(&expired, &[up(); 4]), None, "it would bring back deleted content");
    assert!(expired.describe(&layout, NOW)[0].contains("empty its disk"));
}

#[test]
fn unstable_node_is_not_replaced_again_immediately() {
    let layout = layout_of(4, 3);
    let past = replaced(4, &layout, ago(5000), ago(6000));
    let short_delays = ReplacementDelays { replace_after: Duration::from_secs(1), ..DELAYS };
    let seen = observations(&[up(), up(), up(), down(800)]);
    let back_at = |seconds| {
        past.clone().after(
            &Decision::TakeBack(vec![node(4).id]),
            &LayoutRecord::settled(layout.clone()),
            |_| NOW,
            ago(seconds),
        )
    };
    assert_eq!(decide(&layout, &seen, &back_at(899), short_delays, NOW), None);
    assert_eq!(decide(&layout, &seen, &back_at(900), short_delays, NOW), Some(Decision::Replace(vec![node(4).id])));
}

#[test]
fn one_silent_machine_is_replaced_as_a_whole_but_two_are_not() {
    let nodes = (1..=9).map(|n| LayoutNode { machine: Some(((n - 1) / 3).to_string()), ..node(n) });
    let layout = triton_placement::build::first_sized(nodes.collect(), 3, 16).unwrap();
    let decide = |seen: &[NodeObservation]| decide(&layout, &observations(seen), &Replacements::default(), DELAYS, NOW);
    let mut seen = [up(); 9];
    seen[..3].copy_from_slice(&[down(900), down(898), down(898)]);
    assert_eq!(decide(&seen), Some(Decision::Replace([1, 2, 3].map(|n| node(n).id).into())));
    seen[3..6].fill(down(900));
    assert_eq!(decide(&seen), None);
}

#[test]
fn replacement_waits_until_the_nodes_have_counted_their_content() {
    let seen = observations(&[up(), up(), up(), down(900)]);
    let mut situation = situation(&layout_of(4, 3), &seen, &Replacements::default());
    let decision = Decision::Replace(vec![node(4).id]);
    assert_eq!(decision.plan(&situation).err(), Some(Obstacle::Counting));
    situation.comparison = compare(&[1, 2, 3].map(|n| (node(n).id, Vec::new())));
    assert!(decision.plan(&situation).unwrap().is_some());
}

fn any_observation() -> impl Strategy<Value = NodeObservation> {
    let health = prop_oneof![Just(NodeHealth::Up), Just(NodeHealth::Suspect), Just(NodeHealth::Down)];
    (health, 0..2000_u64, 0..10_u32, any::<bool>()).prop_map(|(health, seconds, answers, writable)| NodeObservation {
        health,
        silent_for: Duration::from_secs(seconds),
        answers,
        writable,
        ..up()
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// After any decision, the next layout has all replicas, and enough answering nodes to store them.
    #[test]
    fn every_decision_is_feasible(seen in proptest::collection::vec(any_observation(), 3..8), away in 0..8_u16) {
        let nodes = u16::try_from(seen.len()).unwrap();
        let (mut layout, mut past) = (layout_of(nodes, 3), Replacements::default());
        if (1..=nodes).contains(&away) && nodes > 3 {
            layout = marked_down(&layout, away);
            past = replaced(away, &layout, ago(1000), ago(2000));
        }
        let observations = observations(&seen);
        match decide(&layout, &observations, &past, DELAYS, NOW) {
            None => {}
            Some(Decision::Replace(ids)) => for id in ids {
                prop_assert_eq!(observations[&id].health, NodeHealth::Down);
                prop_assert!(observations[&id].silent_for >= DELAYS.replace_after);
                let n = (1..=nodes).find(|n| node(*n).id == id).unwrap();
                let next = marked_down(&layout, n);
                prop_assert!(next.table.iter().all(|row| row.len() == 3));
                let active = next.nodes.iter().filter(|node| node.state == NodeState::Active);
                let up = active.filter(|node| observations[&node.id].health == NodeHealth::Up);
                prop_assert!(up.count() >= 3);
            }
            Some(Decision::TakeBack(ids)) => for id in ids {
                prop_assert!(past.is_away(id) && observations[&id].answers >= ANSWERS_MIN);
                prop_assert_eq!(layout.node(id).unwrap().state, NodeState::Down);
            }
        }
    }
}
