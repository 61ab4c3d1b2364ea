//! Failures, uploads and changes of the leader.

use rand::{RngExt, seq::IteratorRandom};
use triton_api::{
    NodeId,
    rest::layout::{LayoutNode, NodeState},
};
use triton_placement::domains::{overlap, would_widen};

use super::{
    leader::DELAY_MINUTES,
    world::{Condition, Node, TERABYTE, UPLOAD_BYTES, World},
};
use crate::{migration::transitions, planning::planner::Purpose};

impl World {
    pub(super) fn random_event(&mut self) {
        let id = self.record.write_layout().nodes.iter().choose(&mut self.random).unwrap().id;
        let chosen = self.nodes[&id].clone();
        let group = match self.random.random_range(0..8) {
            0 => self.select(|node| node.entry.zone == chosen.entry.zone),
            1..4 => self.select(|node| node.machine == chosen.machine),
            _ => vec![id],
        };
        match self.random.random_range(0..32) {
            0..3 => self.set(&group, Condition::Off),
            3 => self.set(&self.select(|node| node.machine == chosen.machine), Condition::Destroyed),
            4 => self.empty_disk(&chosen),
            5 => self.set(&group, Condition::Up),
            6..8 => self.set(&self.select(|node| !node.is_up()), Condition::Up),
            8..11 => drop(self.upload()),
            11 => self.change_leader(),
            12..17 => self.random_command(&chosen, &group),
            17..25 => self.random_mistake(&chosen, &group),
            _ => {
                let minutes = self.random.random_range(1..=3 * DELAY_MINUTES);
                let partitions_max = self.random.random_range(0..self.record.current.table.len());
                self.story.push(format!("{minutes} minutes"));
                self.lead(minutes, partitions_max);
            }
        }
        self.meet();
    }

    fn random_command(&mut self, chosen: &Node, group: &[NodeId]) {
        let size_bytes = self.random.random_range(2..=8) * TERABYTE;
        let zone = &chosen.entry.zone;
        match self.random.random_range(0..9) {
            0 => self.add_disks(chosen.machine, zone, &[size_bytes]),
            1 => self.add_disks(self.nodes.len(), zone, &[size_bytes; 2]),
            2 | 3 => drop(self.remove(group)),
            4 => drop(self.remove(&self.select(|node| !node.is_up()).into_iter().take(1).collect::<Vec<_>>())),
            5 => {
                let weight = self.random.random_range(30..300);
                let entry = LayoutNode { weight, ..self.record.node(chosen.entry.id).unwrap().clone() };
                if chosen.is_up() && entry.state == NodeState::Active {
                    self.apply(vec![entry], Purpose::Change);
                }
            }
            6 => drop(self.apply(Vec::new(), Purpose::Spread)),
            7 => self.abort(),
            _ => self.migration.iter_mut().for_each(|running| running.paused = !running.paused),
        }
    }

    pub(super) fn select(&self, matches: impl Fn(&Node) -> bool) -> Vec<NodeId> {
        self.members().filter(|(node, _)| matches(node)).map(|(node, _)| node.entry.id).collect()
    }

    pub(super) fn set(&mut self, ids: &[NodeId], condition: Condition) {
        self.story.push(format!("{condition:?} {ids:?}"));
        for node in self.nodes.values_mut().filter(|node| ids.contains(&node.entry.id)) {
            if ![condition, Condition::Destroyed].contains(&node.condition) {
                node.condition = condition;
                node.since = self.minute;
            }
        }
        if condition == Condition::Destroyed {
            self.accept_losses();
        }
    }

    /// An empty disk has a new id. Half of the time, the operator adds it at once.
    fn empty_disk(&mut self, former: &Node) {
        self.set(&[former.entry.id], Condition::Destroyed);
        if former.is_up() && self.random.random() {
            let known = self.record.node(former.entry.id).unwrap().clone();
            let mut new = Node::new(self.nodes.len(), former.machine, &known.zone, former.capacity_bytes);
            new.entry.weight = known.weight;
            self.nodes.insert(new.entry.id, new.clone());
            self.apply(vec![LayoutNode { state: NodeState::Down, ..known }, new.entry], Purpose::Change);
        }
    }

    fn abort(&mut self) {
        let reversed =
            self.migration.as_ref().and_then(|running| transitions::reverse(&self.record, running, self.now()));
        if let Some((record, migration)) = reversed {
            self.story.push("abort".to_owned());
            self.record = record;
            self.migration = Some(migration);
            for id in self.record.write_layout().active_nodes().map(|node| node.id).collect::<Vec<_>>() {
                self.node(id).is_given_up = false;
            }
        }
    }

    /// The next leader knows only the records, and begins to watch the nodes anew.
    fn change_leader(&mut self) {
        self.story.push("new leader".to_owned());
        let saved = serde_json::to_string(&(&self.record, &self.migration, &self.past)).unwrap();
        (self.record, self.migration, self.past) = serde_json::from_str(&saved).unwrap();
        for node in self.nodes.values_mut() {
            node.since = self.minute;
        }
    }

    /// Writes a blob to every partition. Each gets only the copies that its acknowledgement needs, as if the writer
    /// crashed then. Returns true if all writes succeed.
    pub(super) fn upload(&mut self) -> bool {
        self.story.push("upload".to_owned());
        let layout = self.record.write_layout().clone();
        let blob = 1 << self.uploads;
        self.uploads += 1;
        let mut is_whole = true;
        for partition in layout.partitions() {
            let accepts = |entry: &&LayoutNode| {
                self.nodes[&entry.id].is_up() && self.nodes[&entry.id].upload_bytes() >= UPLOAD_BYTES
            };
            let replicas: Vec<&LayoutNode> = layout.replicas_of(partition).collect();
            let quorum = replicas.len() / 2 + 1;
            let mut copies: Vec<&LayoutNode> = replicas.iter().copied().find(accepts).into_iter().collect();
            while !copies.is_empty() && quorum > 1 {
                let unused = layout.active_nodes().filter(accepts).filter(|node| !copies.contains(node));
                let useful = unused.filter(|node| copies.len() < quorum || would_widen(&copies, node));
                let Some(next) = useful.min_by_key(|node| (!replicas.contains(node)).then(|| overlap(&copies, node)))
                else {
                    break;
                };
                copies.push(next);
            }
            if copies.len() < quorum {
                is_whole = false;
                continue;
            }
            self.acknowledged[usize::from(partition.get())] |= blob;
            for node in copies {
                self.store(node.id, partition, self.nodes[&node.id].blobs(partition) | blob);
            }
        }
        is_whole
    }
}
