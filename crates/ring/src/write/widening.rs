//! Puts the copies of a write on different machines and in different zones.

use std::sync::Arc;

use futures_util::StreamExt;
use tokio::time::{Instant, timeout_at};
use triton_api::{NodeId, rest::layout::LayoutNode};
use triton_placement::domains::{overlap, would_widen};

use super::{RoundError, WriteRound};
use crate::{deadline, nodes::peer::Peer};

/// The number of further nodes that a write tries. If another zone is full, all of its nodes refuse.
const ATTEMPTS_MAX: usize = 8;

impl WriteRound {
    /// Sends a copy to the fallback replica that shares the least with the other copies. Returns false if none is left.
    pub(super) fn launch_fallback(&mut self) -> bool {
        let best = self.best_candidate(|_| true);
        self.launch_candidate(best)
    }

    /// Waits until the quorum spans two machines and two zones. It gives up if no other one takes the blob in time,
    /// because copies on one machine are better than a failed upload.
    pub(super) async fn widen(&mut self, until: Instant) -> Result<(), RoundError> {
        if self.copies == 1 {
            return Ok(());
        }
        let until = until.min(deadline(self.ring.shared.limits.spread_timeout));
        let mut is_overdue = false;
        let mut attempts = 0;
        while Instant::now() < until {
            let is_on_its_way = self.waiting.keys().any(|node| self.widens(*node));
            if is_overdue || !is_on_its_way {
                let best = self.best_candidate(|node| attempts < ATTEMPTS_MAX && self.widens(node));
                attempts += 1;
                if !self.launch_candidate(best) && !is_on_its_way {
                    return Ok(());
                }
            }
            let fallback_at = until.min(deadline(self.ring.shared.limits.fallback_delay));
            let answer = timeout_at(fallback_at, self.pending.next()).await;
            is_overdue = answer.is_err();
            if let Ok(Some(result)) = answer {
                self.handle_result(result)?;
            }
        }
        Ok(())
    }

    fn widens(&self, node: NodeId) -> bool {
        self.record.node(node).is_some_and(|node| would_widen(&self.places(self.durable.iter()), node))
    }

    /// The position of the best one among the fallback candidates that are useful.
    fn best_candidate(&self, is_useful: impl Fn(NodeId) -> bool) -> Option<usize> {
        let taken = self.places(self.durable.iter().chain(self.waiting.keys()));
        let shared = |peer: &Arc<Peer>| self.record.node(peer.node).map(|node| overlap(&taken, node));
        let useful = self.fallback_candidates.iter().enumerate().filter(|(_, peer)| is_useful(peer.node));
        useful.min_by_key(|(_, peer)| shared(peer)).map(|(position, _)| position)
    }

    fn launch_candidate(&mut self, position: Option<usize>) -> bool {
        let Some(candidate) = position.and_then(|position| self.fallback_candidates.remove(position)) else {
            return false;
        };
        self.launch(candidate, false);
        true
    }

    fn places<'a>(&self, nodes: impl Iterator<Item = &'a NodeId>) -> Vec<&LayoutNode> {
        nodes.filter_map(|id| self.record.node(*id)).collect()
    }
}
