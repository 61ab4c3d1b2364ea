//! Deletes, their tombstones, and the check of a node's age.

use std::collections::BTreeMap;

use jiff::SignedDuration;
use rand::seq::IteratorRandom;
use triton_api::{
    NodeId,
    rest::storage::{TOMBSTONE_TTL, TOMBSTONE_UPTIME_MIN, may_have_forgotten_deletes},
};

use super::{
    leader::DELAY_MINUTES,
    world::{Blobs, Condition, Node, World, bits},
};

/// The state that a node keeps beside its blobs.
#[derive(Debug, Clone, Default)]
pub(super) struct Memory {
    uptime_days: u32,
    /// Each blob was deleted in all partitions.
    tombstones: BTreeMap<Blobs, Tombstone>,
    /// All deletes that have reached it, also those whose tombstones have expired. Only the checks read this.
    past_deletes: Blobs,
    contacts: BTreeMap<NodeId, Contact>,
}

#[derive(Debug, Clone, Copy)]
struct Tombstone {
    day: u32,
    own_uptime_days: u32,
}

#[derive(Debug, Clone, Copy)]
struct Contact {
    day: u32,
    uptime_days: u32,
    own_uptime_days: u32,
}

fn days(count: u32) -> SignedDuration {
    SignedDuration::from_hours(24 * i64::from(count))
}

impl World {
    /// Deletes an upload from all partitions.
    pub(super) fn delete(&mut self) {
        let existing = self.acknowledged.iter().fold(0, |all, blobs| all | blobs);
        let Some(blob) = bits(existing & !1).choose(&mut self.random) else { return };
        let serving: Vec<NodeId> = self.serving().map(|node| node.entry.id).collect();
        if serving.is_empty() {
            return;
        }
        self.story.push(format!("delete {blob}"));
        for id in serving {
            self.add_tombstone(id, blob, self.day);
        }
        self.acknowledged.iter_mut().for_each(|blobs| *blobs &= !blob);
        self.deleted |= blob;
    }

    pub(super) fn pass_days(&mut self, count: u32) {
        self.story.push(format!("{count} days"));
        self.lead(DELAY_MINUTES, usize::MAX);
        self.meet();
        self.minute += count * 24 * 60;
        self.day += count;
        for Node { memory, .. } in self.nodes.values_mut().filter(|node| node.is_up()) {
            memory.uptime_days += count;
            memory.tombstones.retain(|_, tombstone| {
                days(self.day - tombstone.day) < TOMBSTONE_TTL
                    || days(memory.uptime_days - tombstone.own_uptime_days) < TOMBSTONE_UPTIME_MIN
            });
        }
    }

    /// The running nodes check their ages, and those that serve take over each other's tombstones.
    pub(super) fn meet(&mut self) {
        self.forget_unwitnessed_deletes();
        let outdated = self.select(|node| self.safeguards.checks_age && node.is_up() && self.is_outdated(node));
        if !outdated.is_empty() {
            // Such a node serves nothing, and the operator empties it.
            self.set(&outdated, Condition::Destroyed);
        }
        let uptimes: Vec<(NodeId, u32)> = self.serving().map(|node| (node.entry.id, node.memory.uptime_days)).collect();
        let tombstones: BTreeMap<Blobs, Tombstone> =
            self.serving().flat_map(|node| node.memory.tombstones.clone()).collect();
        let day = self.day;
        for &(id, own_uptime_days) in &uptimes {
            for (blob, tombstone) in &tombstones {
                self.add_tombstone(id, *blob, tombstone.day);
            }
            let contact = |&(peer, uptime_days): &(NodeId, u32)| (peer, Contact { day, uptime_days, own_uptime_days });
            self.node(id).memory.contacts.extend(uptimes.iter().map(contact));
        }
    }

    fn is_outdated(&self, node: &Node) -> bool {
        let is_serving = self.serving().any(|other| other.entry.id == node.entry.id);
        self.serving().any(|peer| {
            let Some(contact) = node.memory.contacts.get(&peer.entry.id) else { return false };
            let own_days = if is_serving { node.memory.uptime_days - contact.own_uptime_days } else { 0 };
            let lead_days = peer.memory.uptime_days.saturating_sub(contact.uptime_days + own_days);
            may_have_forgotten_deletes(days(lead_days), days(self.day - contact.day))
        })
    }

    /// A node can learn of a missed delete only from a running node that it knows. Without one, nothing is promised.
    fn forget_unwitnessed_deletes(&mut self) {
        let unwitnessed = |node: &Node| {
            let known = self.serving().filter(|peer| node.memory.contacts.contains_key(&peer.entry.id));
            let witnessed = known.fold(0, |all, peer| all | peer.memory.past_deletes);
            node.content.values().fold(0, |all, blobs| all | blobs) & !witnessed
        };
        if self.deleted != 0 {
            self.deleted &= !self.serving().fold(0, |all, node| all | unwitnessed(node));
        }
    }

    fn add_tombstone(&mut self, id: NodeId, blob: Blobs, day: u32) {
        let memory = &mut self.node(id).memory;
        memory.tombstones.entry(blob).or_insert(Tombstone { day, own_uptime_days: memory.uptime_days });
        memory.past_deletes |= blob;
        for (partition, blobs) in self.nodes[&id].content.clone() {
            if blobs & blob != 0 {
                self.store(id, partition, blobs & !blob);
            }
        }
    }
}
