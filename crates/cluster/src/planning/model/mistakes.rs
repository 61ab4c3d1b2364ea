//! Lost files, forced removals and old snapshots.

use rand::{RngExt, seq::IteratorRandom};
use triton_api::{
    NodeId,
    rest::layout::{LayoutNode, NodeState},
};

use super::world::{Node, World, bits};
use crate::planning::planner::Purpose;

impl World {
    pub(super) fn random_mistake(&mut self, chosen: &Node, group: &[NodeId]) {
        let id = chosen.entry.id;
        match self.random.random_range(0..10) {
            0 | 1 => {
                self.lose_other_copies(chosen);
                if self.random.random() {
                    self.remove_by_force(&[id]);
                }
            }
            2 => self.remove_by_force(group),
            3 => self.read(),
            4 | 5 => {
                self.delete();
                if self.random.random() {
                    self.pass_days(8);
                }
            }
            6 => {
                let days = self.random.random_range(1..=8);
                self.pass_days(days);
            }
            7 => self.take_snapshot(id),
            _ => self.restore_snapshot(id),
        }
    }

    /// Some or all of the other nodes lose a file of this one. Their digests still count it.
    fn lose_other_copies(&mut self, keeper: &Node) {
        let Some((&partition, &blobs)) = keeper.content.iter().choose(&mut self.random) else { return };
        let Some(blob) = bits(blobs & !1).choose(&mut self.random) else { return };
        for id in self.select(|node| node.entry.id != keeper.entry.id && node.blobs(partition) & blob != 0) {
            if self.random.random_ratio(3, 4) {
                self.story.push(format!("node {id} loses {blob} of {partition}"));
                self.store(id, partition, self.nodes[&id].blobs(partition) & !blob);
                *self.node(id).lost_files.entry(partition).or_default() |= blob;
            }
        }
        self.accept_losses();
    }

    /// Reads of all blobs, which correct the digests.
    pub(super) fn read(&mut self) {
        self.nodes.values_mut().for_each(|node| node.lost_files.clear());
    }

    /// Gives up the running nodes among these, without `--accept-loss`.
    fn remove_by_force(&mut self, ids: &[NodeId]) {
        let running = self.serving().map(|node| node.entry.id).filter(|id| ids.contains(id));
        let entries = running.map(|id| LayoutNode { state: NodeState::Down, ..self.record.node(id).unwrap().clone() });
        let entries: Vec<LayoutNode> = entries.collect();
        if !entries.is_empty() {
            self.apply(entries, Purpose::Change);
        }
    }

    pub(super) fn take_snapshot(&mut self, id: NodeId) {
        let node = Node { snapshot: None, ..self.nodes[&id].clone() };
        self.node(id).snapshot = Some(Box::new(node));
    }

    fn restore_snapshot(&mut self, id: NodeId) {
        let node = self.node(id);
        let Some(old) = node.snapshot.clone().filter(|_| node.is_up()) else { return };
        node.content = old.content;
        node.used_bytes = old.used_bytes;
        node.memory = old.memory;
        node.lost_files.clear();
        self.story.push(format!("node {id} starts from its snapshot"));
        self.accept_losses();
    }
}
