//! Draws a conclusion from the nodes that did not send the blob. Pure.

use triton_api::{BlobKey, NodeId};

use crate::{error::RingError, nodes::targets::Role};

/// Maximum number of node errors in an error message.
const NODE_ERRORS_MAX: usize = 8;

/// The answers so far.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    /// Replicas that should have the blob, but lack it or have a damaged copy. They go to repair if another node has
    /// the blob.
    pub(crate) lacking: Vec<NodeId>,
    /// All nodes that gave no clear answer.
    pub(crate) unknown: Vec<NodeId>,
    /// Replicas that gave no clear answer.
    replicas_unknown: usize,
    /// Other nodes that gave no clear answer.
    fallbacks_unknown: usize,
    asked: usize,
    node_errors: Vec<String>,
}

impl Tally {
    /// The node said that it does not have the blob.
    pub(crate) fn absent(&mut self, node: NodeId, role: Role) {
        self.asked += 1;
        if role == Role::EveryEpoch {
            self.lacking.push(node);
        }
    }

    /// The node did not say whether it has the blob.
    pub(crate) fn unknown(&mut self, node: NodeId, role: Role, reason: &str) {
        self.asked += 1;
        self.unknown.push(node);
        match role {
            Role::Fallback => self.fallbacks_unknown += 1,
            Role::EveryEpoch | Role::NextEpoch | Role::CurrentEpoch => self.replicas_unknown += 1,
        }
        if self.node_errors.len() < NODE_ERRORS_MAX {
            self.node_errors.push(format!("node {node}: {reason}"));
        }
    }

    /// The node has a copy that it cannot read.
    pub(crate) fn damaged(&mut self, node: NodeId, role: Role, reason: &str) {
        self.unknown(node, role, reason);
        if role != Role::Fallback {
            self.lacking.push(node);
        }
    }

    /// Returns true if no node has said that it does not have the blob.
    pub(crate) fn lacks_answers(&self) -> bool {
        self.asked == self.unknown.len()
    }

    /// Returns the error after all nodes were asked.
    ///
    /// Every acknowledged write has a copy on a replica, so the blob is absent if all replicas answer 404. If the
    /// layout has marked a replica down, the only regular copy may have been there and the others on fallback replicas.
    /// Then these must answer, too. The same goes for a migration that has changed its target.
    pub(crate) fn conclude(self, key: &BlobKey, needs_fallbacks: bool) -> RingError {
        let unknown = self.replicas_unknown > 0 || (needs_fallbacks && self.fallbacks_unknown > 0);
        if unknown || self.asked == 0 {
            let detail = if self.asked == 0 { "no node may be asked".to_owned() } else { self.node_errors.join("; ") };
            return RingError::Unavailable { operation: "read", key: key.clone(), detail };
        }
        RingError::NotFound { key: key.clone() }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn absent_needs_a_clear_answer_from_every_replica(
            answers in prop::collection::vec((0_u8..4, any::<bool>()), 0..10),
            marked_down in 0_usize..2,
        ) {
            let key: BlobKey = "a/b".parse().unwrap();
            let mut tally = Tally::default();
            let (mut replica_unknown, mut fallback_unknown) = (false, false);
            for (role, answered) in &answers {
                let role = [Role::EveryEpoch, Role::NextEpoch, Role::CurrentEpoch, Role::Fallback][usize::from(*role)];
                if *answered {
                    tally.absent(NodeId::from_u128(1), role);
                } else {
                    tally.unknown(NodeId::from_u128(1), role, "refused");
                    replica_unknown |= role != Role::Fallback;
                    fallback_unknown |= role == Role::Fallback;
                }
            }
            let unsure = replica_unknown || (marked_down > 0 && fallback_unknown);
            prop_assert_eq!(tally.conclude(&key, marked_down > 0).is_absent(), !unsure && !answers.is_empty());
        }
    }
}
