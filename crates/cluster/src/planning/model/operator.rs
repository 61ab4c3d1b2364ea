//! An operator who gives commands, and follows the advice of `doctor`.

use std::{collections::BTreeSet, future::ready};

use futures_util::FutureExt as _;
use triton_api::{
    NodeId,
    rest::layout::{Layout, LayoutNode, NodeState},
};

use super::world::{Condition, Node, REPLICAS, TERABYTE, World, bits};
use crate::{
    changes::{
        change_plan::Start,
        loss::{lost_partitions, nodes_marked_down},
        sole_copies::{Listing, Search, searches},
        staged::{StagedLayout, StagedNode},
    },
    planning::{
        disks::Margin,
        outlook::Outlook,
        planner::{self, Purpose},
        situation::Situation,
        survival::Survival,
    },
};

const ADVICE_STEPS_MAX: usize = 30;

impl World {
    /// Stages the entries and applies them. Nodes that stop being active are removed. Returns false after a refusal.
    pub(super) fn apply(&mut self, entries: Vec<LayoutNode>, purpose: fn(u8) -> Purpose) -> bool {
        let layout = self.record.write_layout();
        let mut staged = StagedLayout::default();
        let given_up = entries.iter().filter(|entry| entry.state == NodeState::Down).map(|entry| entry.id);
        let given_up: Vec<NodeId> = given_up.collect();
        for entry in entries {
            let remove = entry.state != NodeState::Active;
            staged = staged.with(layout, StagedNode::new(entry, remove));
        }
        let situation = self.situation_of(&staged.node_list(layout));
        let Ok(Some(proposal)) = planner::propose(&situation, &staged, purpose(REPLICAS)) else { return false };
        // The operator accepts a loss only for nodes that are out of service.
        let accepts_loss = !self.serving().any(|node| given_up.contains(&node.entry.id));
        if proposal.start == Start::Blocked || (!accepts_loss && self.reports_loss(&situation, &proposal.next)) {
            return false;
        }
        for id in given_up {
            self.node(id).is_given_up = true;
        }
        if accepts_loss {
            self.accept_losses();
        }
        self.story.push(proposal.changes.join(", "));
        if proposal.next.active_nodes().filter(|node| situation.answers(node.id)).count() >= usize::from(REPLICAS) {
            self.check_receivers_answer(&proposal);
        }
        if planner::missing_bytes(&situation, &proposal, Margin::PAUSE) == 0 && !self.has_stale_digests() {
            self.check_fit(&proposal);
        }
        self.begin(proposal);
        true
    }

    /// The real check for losses, with listings of the simulated disks.
    fn reports_loss(&self, situation: &Situation, next: &Layout) -> bool {
        let has_sole_copies = |search: &Search| {
            let list = |id: NodeId| {
                let blobs = bits(self.nodes[&id].blobs(search.partition)).collect();
                ready(Some(Listing { blobs, deleted: BTreeSet::new() }))
            };
            search.run(list).now_or_never().unwrap().is_none_or(|sole| !sole.is_empty())
        };
        let searches = searches(&nodes_marked_down(&self.record, next), &situation.comparison);
        !lost_partitions(&self.record, next, &situation.comparison).is_empty()
            || (self.safeguards.lists_before_removal && searches.iter().any(has_sole_copies))
    }

    pub(super) fn add_disks(&mut self, machine: usize, zone: &str, sizes_bytes: &[u64]) {
        let mut entries = Vec::new();
        for size_bytes in sizes_bytes {
            let node = Node::new(self.nodes.len(), machine, zone, *size_bytes);
            entries.push(node.entry.clone());
            self.nodes.insert(node.entry.id, node);
        }
        assert!(self.apply(entries, Purpose::Change), "a new node is refused");
    }

    /// Empties the nodes that answer, and removes the others with force.
    pub(super) fn remove(&mut self, ids: &[NodeId]) -> bool {
        let leaving = |id: &NodeId| {
            let is_serving = self.serving().any(|node| node.entry.id == *id);
            let state = if is_serving { NodeState::Draining } else { NodeState::Down };
            LayoutNode { state, ..self.record.node(*id).unwrap().clone() }
        };
        self.apply(ids.iter().map(leaving).collect(), Purpose::Change)
    }

    /// Acts on the warnings until none is left. It never deletes videos, which would mend any lack of room.
    pub(super) fn follow_advice(&mut self) {
        self.story.push("ADVICE".to_owned());
        self.migration.iter_mut().for_each(|running| running.paused = false);
        self.settle();
        self.set(&self.select(|node| !node.is_up()), Condition::Up);
        for _ in 0..ADVICE_STEPS_MAX {
            self.settle();
            let lost = self.select(|node| !node.is_up());
            let is_awaited = self.members().any(|(node, state)| !node.is_up() && state != NodeState::Down);
            if is_awaited || (!lost.is_empty() && self.migration.is_none()) {
                if !self.remove(&lost) {
                    self.add_machine_near(lost[0]);
                }
                continue;
            }
            let outlook = Outlook::of(&self.situation(), &|_| false);
            if outlook.mend.is_some_and(|mend| mend.missing_bytes == 0) {
                assert!(self.apply(Vec::new(), Purpose::Spread), "the advised command is refused");
            } else if let Some(id) = self.node_without_room(&outlook) {
                self.add_machine_near(id);
            } else {
                return;
            }
        }
        panic!("the advice never ends: {:?}", Outlook::of(&self.situation(), &|_| false));
    }

    /// A node that a warning about space names.
    fn node_without_room(&self, outlook: &Outlook) -> Option<NodeId> {
        if let Some(id) = self.migration.as_ref().and_then(|running| running.full_nodes.first()) {
            return Some(*id);
        }
        if let Some(blocked) = &outlook.blocked_return {
            return Some(blocked.full_nodes[0]);
        }
        let fullest = self.serving().max_by_key(|node| 1000 * node.used_bytes / node.capacity_bytes)?;
        match &outlook.survival {
            Some(Survival::NoRoom(_, ids, _)) => Some(ids[0]),
            _ => (outlook.mend.is_some() || fullest.upload_bytes() == 0).then_some(fullest.entry.id),
        }
    }

    fn add_machine_near(&mut self, id: NodeId) {
        let zone = self.nodes[&id].entry.zone.clone();
        self.add_disks(self.nodes.len(), &zone, &[8 * TERABYTE; 3]);
    }
}
