//! The steps of a layout change, as transitions between records. Pure.
//!
//! ```text
//!            begin                    commit             without_empty_nodes
//!  {A, -} ----------> {A, B} copying --------> {B, -} releasing ------> {B', -} no migration record
//!                        | reverse
//!                        v
//!                     {B, A'} copying ---> as above
//! ```
//!
//! If a node is lost or added while {A, B} copies, the migration continues with {A, B'}. Recent writes are on the
//! replicas of B, so the record is marked as `replanned`, and readers ask all nodes. While older processes run, only a
//! [`redirect`] is possible, which keeps these replicas.
//!
//! Epochs only grow, because nodes compare them to find the newer layout. So an aborted migration is reversed by
//! another one. While B was the write epoch, new content went to B's replicas only, so restoring A alone would lose it.
//! The table of A returns as A' with a new epoch. Content that B's replicas received is copied; everything else is
//! still in its place.

use std::{collections::BTreeSet, time::Duration};

use jiff::Timestamp;
use triton_api::{
    Epoch, NodeId,
    rest::layout::{Layout, LayoutNode, LayoutRecord, NodeState},
};
use triton_placement::{PartitionMove, movement};

use super::{MigrationPhase, MigrationRecord, cursor::Cursors};
use crate::{
    changes::change_plan::{Proposal, Start},
    repair::partition_tasks::moving_partitions,
};

/// Starts the migration to a proposal.
pub fn begin(
    before: &LayoutRecord,
    proposal: Proposal,
    bytes_total: u64,
    now: Timestamp,
) -> (LayoutRecord, MigrationRecord) {
    let record = LayoutRecord {
        current: proposal.current,
        next: Some(proposal.next),
        replanned: before.replanned || proposal.start == Start::Replanned,
        rest: before.rest.clone(),
    };
    let migration = MigrationRecord::starting(&record, bytes_total, proposal.removals, now);
    (record, migration)
}

/// Reverses a migration while it copies. `None` once the new epoch is committed, because old copies may be gone.
pub fn reverse(
    record: &LayoutRecord,
    running: &MigrationRecord,
    now: Timestamp,
) -> Option<(LayoutRecord, MigrationRecord)> {
    let abandoned = record.next.clone()?;
    let mut restored = record.current.clone();
    let new_nodes = abandoned.nodes.iter().filter(|node| restored.node(node.id).is_none());
    // They may have the only copies of recent writes, so they stay until they are empty.
    let new_nodes: Vec<LayoutNode> =
        new_nodes.map(|node| LayoutNode { state: state_while_leaving(node.state), ..node.clone() }).collect();
    let removals = new_nodes.iter().map(|node| node.id).collect();
    restored.nodes.extend(new_nodes);
    let restored = with_epoch(restored, abandoned.epoch.next());
    let record = LayoutRecord {
        current: abandoned,
        next: Some(restored),
        replanned: record.replanned,
        rest: record.rest.clone(),
    };
    let mut migration = MigrationRecord::starting(&record, 0, removals, now);
    migration.aborting = !running.aborting;
    Some((record, migration))
}

/// Changes the target of a migration while it copies: {A, B} becomes {A, B'}. The proposal starts from B. It may only
/// mark nodes as down and add others.
///
/// `None` if recent writes could disappear. In the partitions that B moves, only replicas of B have them. There, B'
/// must keep all replicas of B that are not marked down. All other partitions have the same replicas in A and B.
pub fn redirect(record: &LayoutRecord, running: &MigrationRecord, proposal: Proposal) -> Option<Proposal> {
    let is_copying = |next: &&Layout| running.phase == MigrationPhase::Copying && running.to == next.epoch;
    let next = record.next.as_ref().filter(is_copying)?;
    let is_down = |id: NodeId| proposal.next.node(id).is_some_and(|node| node.state == NodeState::Down);
    let is_same =
        |node: &LayoutNode, new: &LayoutNode| *node == LayoutNode { machine: node.machine.clone(), ..new.clone() };
    let is_allowed =
        |node: &LayoutNode| proposal.next.node(node.id).is_some_and(|new| is_same(node, new)) || is_down(node.id);
    let moving = moving_partitions(record);
    let keeps_writes = |change: &PartitionMove| {
        !moving.contains(&change.partition) || change.leaving.iter().all(|replica| is_down(*replica))
    };
    if !next.nodes.iter().all(is_allowed) || !movement(next, &proposal.next).partitions.iter().all(keeps_writes) {
        return None;
    }
    let removals: BTreeSet<NodeId> = running.removals.iter().chain(&proposal.removals).copied().collect();
    Some(Proposal { current: record.current.clone(), removals: removals.into_iter().collect(), ..proposal })
}

fn state_while_leaving(state: NodeState) -> NodeState {
    if state == NodeState::Down { NodeState::Down } else { NodeState::Draining }
}

/// Commits the next epoch; `None` if there is none.
pub fn commit(
    record: &LayoutRecord,
    running: &MigrationRecord,
    now: Timestamp,
) -> Option<(LayoutRecord, MigrationRecord)> {
    let next = record.next.clone()?;
    let migration = MigrationRecord {
        phase: MigrationPhase::Releasing,
        bytes_per_second: 0,
        cursors: Cursors::default(),
        full_nodes: Vec::new(),
        committed_at: Some(now),
        ..running.clone()
    };
    Some((LayoutRecord { current: next, next: None, replanned: false, rest: record.rest.clone() }, migration))
}

/// The remaining time that former replicas keep their copies. It never exceeds the grace time, because the clock of the
/// committing process may have been far ahead of this one.
pub fn remaining_grace(running: &MigrationRecord, grace: Duration, now: Timestamp) -> Duration {
    let since = now.duration_since(running.committed_at.unwrap_or(running.started_at));
    grace.saturating_sub(Duration::try_from(since).unwrap_or_default())
}

/// The layout without those of the nodes in `leaving` that have no partitions, at the next epoch; `None` if there are
/// none.
pub fn without_empty_nodes(layout: &Layout, leaving: &[NodeId]) -> Option<Layout> {
    let is_removed = |node: &LayoutNode| leaving.contains(&node.id) && layout.partitions_of(node.id) == 0;
    let is_kept: Vec<bool> = layout.nodes.iter().map(|node| !is_removed(node)).collect();
    if is_kept.iter().all(|is_kept| *is_kept) {
        return None;
    }
    let mut new_positions = Vec::with_capacity(is_kept.len());
    let mut next: u16 = 0;
    for is_kept in &is_kept {
        new_positions.push(next);
        next += u16::from(*is_kept);
    }
    let new_position = |position: &u16| new_positions.get(usize::from(*position)).copied().unwrap_or(*position);
    let kept = layout.nodes.iter().zip(&is_kept).filter(|(_, is_kept)| **is_kept);
    let smaller = Layout {
        nodes: kept.map(|(node, _)| node.clone()).collect(),
        table: layout.table.iter().map(|replicas| replicas.iter().map(new_position).collect()).collect(),
        ..layout.clone()
    };
    Some(with_epoch(smaller, layout.epoch.next()))
}

/// The record with corrected node addresses and new epochs; `None` if nothing changes.
///
/// If another node had one of these addresses, the two nodes trade theirs, because two nodes in use cannot have the
/// same address.
pub fn with_node_addresses(record: &LayoutRecord, addresses: &[(NodeId, triton_api::NodeUrl)]) -> Option<LayoutRecord> {
    let mut record = record.clone();
    let mut changed = false;
    for layout in std::iter::once(&mut record.current).chain(record.next.as_mut()) {
        for (id, url) in addresses {
            let Some(node) = layout.nodes.iter_mut().find(|node| node.id == *id && node.url != *url) else { continue };
            let former = std::mem::replace(&mut node.url, url.clone());
            let is_used = node.state != NodeState::Down;
            for other in layout.nodes.iter_mut().filter(|other| is_used && other.id != *id && other.url == *url) {
                other.url = former.clone();
            }
            changed = true;
        }
    }
    let newest = record.write_epoch();
    changed.then(|| with_epochs_after(record, newest))
}

/// The same layouts with epochs after `newest`. Both epochs of a running migration get new numbers, so that one number
/// never stands for two layouts.
pub(crate) fn with_epochs_after(mut record: LayoutRecord, newest: Epoch) -> LayoutRecord {
    let mut epoch = newest;
    for layout in std::iter::once(&mut record.current).chain(record.next.as_mut()) {
        epoch = epoch.next();
        *layout = with_epoch(layout.clone(), epoch);
    }
    record
}

/// Sets the epoch of a layout, and the digest that belongs to it.
pub(crate) fn with_epoch(layout: Layout, epoch: Epoch) -> Layout {
    let mut layout = Layout { epoch, ..layout };
    layout.digest = triton_placement::digest(&layout);
    layout
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use triton_placement::verify;

    use super::*;
    use crate::{
        changes::staged::{StagedLayout, StagedNode},
        sample::{layout_of, node, proposal},
    };

    const NOW: Timestamp = Timestamp::UNIX_EPOCH;

    fn drain_migration(n: u16, nodes: u16) -> (LayoutRecord, MigrationRecord) {
        let current = layout_of(nodes, 3);
        let drained = LayoutNode { state: NodeState::Draining, ..node(n) };
        let staged = StagedLayout::default().with(&current, StagedNode::new(drained, false));
        begin(&LayoutRecord::settled(current.clone()), proposal(&current, &staged), 0, NOW)
    }

    #[test]
    fn reversal_restores_the_old_table_and_keeps_new_nodes_until_they_are_empty() {
        let current = layout_of(3, 3);
        let staged = StagedLayout::default().with(&current, StagedNode::new(node(9), false));
        let (record, running) = begin(&LayoutRecord::settled(current.clone()), proposal(&current, &staged), 7, NOW);
        let (back, reversal) = reverse(&record, &running, NOW).unwrap();
        let restored = back.next.as_ref().unwrap();
        assert_eq!((restored.epoch.get(), &restored.table), (3, &current.table));
        assert_eq!(restored.node(node(9).id).unwrap().state, NodeState::Draining);
        assert_eq!(Some(&back.current), record.next.as_ref());
        assert_eq!((reversal.removals.as_slice(), reversal.aborting), ([node(9).id].as_slice(), true));
        let (done, _) = commit(&back, &reversal, NOW).unwrap();
        let end = without_empty_nodes(&done.current, &reversal.removals).unwrap();
        assert_eq!((end.epoch.get(), &end.table, &end.nodes), (4, &current.table, &current.nodes));
    }

    #[test]
    fn lost_node_is_replaced_unless_that_takes_partitions_from_other_new_nodes() {
        let propose = |layout: &Layout, nodes: &[LayoutNode]| {
            let stage = |staged: StagedLayout, node: &LayoutNode| {
                staged.with(layout, StagedNode::new(node.clone(), node.state == NodeState::Down))
            };
            let staged = nodes.iter().fold(StagedLayout::default(), stage);
            proposal(layout, &staged)
        };
        let current = layout_of(3, 3);
        let (record, running) =
            begin(&LayoutRecord::settled(current.clone()), propose(&current, &[node(8), node(9)]), 0, NOW);
        let redirected = |nodes: &[LayoutNode]| redirect(&record, &running, propose(record.write_layout(), nodes));
        let lost = LayoutNode { state: NodeState::Down, ..node(8) };
        let replaced = redirected(&[lost.clone(), node(7)]).unwrap();
        assert_eq!((&replaced.current, replaced.next.epoch.get()), (&current, 3));
        assert_eq!((replaced.removals, replaced.next.partitions_of(node(8).id)), (vec![node(8).id], 0));
        let large = LayoutNode { weight: 300, ..node(7) };
        assert_eq!(redirected(&[lost.clone(), large]), None, "recent writes may be on node 9 only");
        assert_eq!(redirected(&[LayoutNode { state: NodeState::Draining, ..node(1) }]), None);
        let (committed, releasing) = commit(&record, &running, NOW).unwrap();
        assert_eq!(redirect(&committed, &releasing, propose(&committed.current, &[lost])), None);
    }

    #[test]
    fn clock_ahead_at_the_commit_does_not_extend_the_grace_time() {
        let (record, running) = drain_migration(1, 4);
        let (_, committed) = commit(&record, &running, NOW).unwrap();
        let (grace, second) = (Duration::from_secs(5), jiff::SignedDuration::from_secs(1));
        assert_eq!(remaining_grace(&committed, grace, NOW + second), Duration::from_secs(4));
        assert_eq!(remaining_grace(&committed, grace, NOW + second * 60), Duration::ZERO);
        assert_eq!(remaining_grace(&committed, grace, NOW - second * 3600), grace);
    }

    #[test]
    fn node_with_partitions_cannot_be_dropped() {
        assert_eq!(without_empty_nodes(&layout_of(4, 3), &[node(2).id]), None);
    }

    #[test]
    fn dropping_a_node_renumbers_the_others() {
        let (record, running) = drain_migration(1, 4);
        let (committed, _) = commit(&record, &running, NOW).unwrap();
        let smaller = without_empty_nodes(&committed.current, &[node(1).id]).unwrap();
        verify(&smaller).unwrap();
        for partition in (0..1024).map(triton_api::PartitionId::new) {
            let ids = |layout: &Layout| layout.replicas_of(partition).map(|node| node.id).collect::<Vec<_>>();
            assert_eq!(ids(&smaller), ids(&committed.current));
        }
    }

    #[test]
    fn corrected_address_gets_new_epochs() {
        let (record, _) = drain_migration(1, 4);
        let url: triton_api::NodeUrl = "http://elsewhere:1".parse().unwrap();
        let moved = with_node_addresses(&record, &[(node(2).id, url.clone())]).unwrap();
        assert_eq!((moved.current.epoch.get(), moved.write_epoch().get()), (3, 4));
        for layout in [&moved.current, moved.next.as_ref().unwrap()] {
            verify(layout).unwrap();
            assert_eq!(layout.node(node(2).id).unwrap().url, url);
        }
        assert_eq!(with_node_addresses(&moved, &[(node(2).id, url)]), None);
    }

    #[test]
    fn node_at_the_address_of_another_one_trades_places_with_it() {
        let (record, _) = drain_migration(1, 4);
        let moved = with_node_addresses(&record, &[(node(2).id, node(3).url)]).unwrap();
        for layout in [&moved.current, moved.next.as_ref().unwrap()] {
            verify(layout).unwrap();
            assert_eq!([2, 3].map(|n| &layout.node(node(n).id).unwrap().url), [&node(3).url, &node(2).url]);
        }
        let both = [(node(2).id, node(3).url), (node(3).id, node(2).url)];
        assert_eq!(with_node_addresses(&record, &both), Some(moved));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        /// Nodes find the newer record by its epochs, so every step must increase them.
        #[test]
        fn every_step_gives_a_valid_and_newer_record(
            steps in proptest::collection::vec(0..3_u8, 1..12),
            drained in 1..=5_u16,
        ) {
            let (mut record, mut running) = drain_migration(drained, 5);
            for step in steps {
                let next = match step {
                    0 => reverse(&record, &running, NOW),
                    1 => commit(&record, &running, NOW),
                    _ => {
                        let url = format!("http://moved-{}:1", record.write_epoch()).parse().unwrap();
                        with_node_addresses(&record, &[(node(1).id, url)]).map(|moved| (moved, running.clone()))
                    }
                };
                let Some((newer, migration)) = next else { continue };
                prop_assert!(newer.rank() > record.rank(), "{:?} after {:?}", newer.rank(), record.rank());
                for layout in std::iter::once(&newer.current).chain(&newer.next) {
                    verify(layout).unwrap();
                }
                prop_assert!(newer.next.as_ref().is_none_or(|next| next.epoch > newer.current.epoch));
                (record, running) = (newer, migration);
            }
        }
    }
}
