//! The record of automatic replacements.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    NodeId, UnknownFields,
    rest::{
        layout::{Layout, LayoutRecord, NodeState},
        storage::TOMBSTONE_TTL,
    },
};

use super::Decision;
use crate::migration::partition_set::PartitionSet;

/// A node that was away for longer is not used again, because it might bring back deleted content.
pub const AWAY_MAX: SignedDuration = SignedDuration::from_hours(6 * 24);
const _: () = assert!(
    AWAY_MAX.as_hours() < TOMBSTONE_TTL.as_hours(),
    "a node that returns must still find the tombstones of all deletes that it missed"
);

/// The last replacement of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replacement {
    pub id: NodeId,
    /// The start of its silence.
    pub down_since: Timestamp,
    /// The time at which it was marked down.
    pub replaced_at: Timestamp,
    /// The time at which it became a replica again.
    #[serde(default)]
    pub taken_back_at: Option<Timestamp>,
    /// Its former partitions. It gets them back, because its disk may have no room for others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partitions: Option<PartitionSet>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The record of automatic replacements: at most one entry per node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replacements {
    /// The entries, in the order of the last replacements.
    pub nodes: Vec<Replacement>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Replacements {
    /// The last entry of a node.
    pub fn entry(&self, id: NodeId) -> Option<&Replacement> {
        self.nodes.iter().find(|entry| entry.id == id)
    }

    /// Returns true if the node was marked down automatically and is not used again yet.
    pub fn is_away(&self, id: NodeId) -> bool {
        self.entry(id).is_some_and(|entry| entry.taken_back_at.is_none())
    }

    /// Forgets the nodes that were away for too long to be used again.
    pub(crate) fn forget_expired(&mut self, now: Timestamp) {
        self.nodes.retain(|entry| !is_too_old(entry, now));
    }

    /// Records a decision, and removes nodes that have left.
    #[must_use]
    pub fn after(
        mut self,
        decision: &Decision,
        record: &LayoutRecord,
        down_since: impl Fn(NodeId) -> Timestamp,
        now: Timestamp,
    ) -> Self {
        self.nodes.retain(|entry| record.node(entry.id).is_some());
        let layout = &record.current;
        match decision {
            Decision::Replace(ids) => {
                self.nodes.retain(|entry| !ids.contains(&entry.id));
                for &id in ids {
                    let partitions = layout.partitions().filter(|p| layout.replicas_of(*p).any(|node| node.id == id));
                    self.nodes.push(Replacement {
                        id,
                        down_since: down_since(id),
                        replaced_at: now,
                        taken_back_at: None,
                        partitions: Some(partitions.collect()),
                        rest: UnknownFields::new(),
                    });
                }
            }
            Decision::TakeBack(ids) => {
                for entry in self.nodes.iter_mut().filter(|entry| ids.contains(&entry.id)) {
                    entry.taken_back_at = Some(now);
                }
            }
        }
        self
    }

    /// Describes the replacements for the operator.
    pub fn describe(&self, layout: &Layout, now: Timestamp) -> Vec<String> {
        self.nodes
            .iter()
            .filter(|entry| layout.node(entry.id).is_some())
            .map(|entry| description(entry, layout, now))
            .collect()
    }
}

fn description(entry: &Replacement, layout: &Layout, now: Timestamp) -> String {
    let Replacement { id, down_since, replaced_at, taken_back_at, .. } = entry;
    let time = |time: &Timestamp| time.strftime("%F %T UTC").to_string();
    let replaced = format!(
        "Node {id} was replaced at {}, because it had not answered since {}",
        time(replaced_at),
        time(down_since)
    );
    match taken_back_at {
        Some(back) => format!("{replaced}; it answered again and was taken back at {}.", time(back)),
        None if layout.node(*id).is_some_and(|node| node.state != NodeState::Down) => {
            format!("{replaced}; it is used again.")
        }
        None if is_too_old(entry, now) => format!(
            "{replaced}. It was away too long to be used again, because its content may include deleted videos: \
             remove it, empty its disk, and add it as a new node."
        ),
        None => format!("{replaced}. It is taken back when it answers."),
    }
}

pub(super) fn is_too_old(entry: &Replacement, now: Timestamp) -> bool {
    now.duration_since(entry.down_since) > AWAY_MAX
}
