//! Lets a node with an empty disk take the place of the node that had its address, as `tritonctl node add` does.
//!
//! The former disk may only have failed to mount, and the cluster never uses it again by itself. So the rule is stricter
//! than that for a replacement: fewer nodes than acknowledge a write may be missing, whatever their machines are.

use std::{collections::BTreeSet, time::Duration};

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::{
    NodeId,
    rest::{
        cluster::NewNode,
        layout::{LayoutNode, NodeState},
    },
};
use triton_http::background::BackgroundWork;
use triton_metadata::journal::Change;

use super::{
    change_plan::{Proposal, Start, effective_replicas},
    staged::{StagedLayout, StagedNode},
};
use crate::{
    Cluster,
    error::ClusterError,
    nodes::replacement::{Obstacle, is_locked, plan_automatic},
    planning::{disks::Margin, situation::Situation},
};

/// Looks for empty nodes while this process leads.
pub(crate) struct Rejoiner {
    cluster: Cluster,
    /// The nodes whose obstacle is already in the log.
    blocked: BTreeSet<NodeId>,
}

impl Rejoiner {
    pub(crate) fn new(cluster: Cluster) -> Self {
        Self { cluster, blocked: BTreeSet::new() }
    }

    fn pause(&self) -> Duration {
        let settings = &self.cluster.inner.settings;
        // Each attempt asks all nodes for their content.
        if self.blocked.is_empty() { settings.probe_interval } else { settings.repair_interval }
    }
}

impl BackgroundWork for Rejoiner {
    const NAME: &'static str = "let empty nodes rejoin";

    async fn wait(&mut self) {
        sleep(self.pause()).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let Some(delay) = self.cluster.inner.settings.rejoin_after else { return };
        let logged = std::mem::take(&mut self.blocked);
        for node in &self.cluster.layout_record().write_layout().nodes {
            let Some(empty) = self.cluster.inner.health.status(node).empty_node_for(delay) else { continue };
            let cause = match Box::pin(self.cluster.rejoin(node.id, empty)).await {
                Ok(None) => continue,
                Ok(Some(obstacle)) => explanation(obstacle).to_owned(),
                Err(error) => error.to_string(),
            };
            self.blocked.insert(node.id);
            if !logged.contains(&node.id) {
                tracing::warn!(url = %node.url, cause, "an empty node cannot rejoin by itself now");
            }
        }
    }
}

impl Cluster {
    /// Starts the migration from the former node to the empty one, or returns its obstacle.
    async fn rejoin(&self, former: NodeId, empty: NodeId) -> Result<Option<Obstacle>, ClusterError> {
        let state = self.records.state().await?;
        let layout = state.layout.value.write_layout();
        let Some(former) = layout.node(former) else { return Ok(None) };
        if layout.node(empty).is_some() || !is_wanted(&self.known_situation(&state).await?, &state.staged(), former) {
            return Ok(None);
        }
        let request = NewNode { url: former.url.clone(), zone: None, weight: None, tls: None };
        let new = self.identify_node(&state, request).await?;
        let swap = StagedLayout::default()
            .with(layout, StagedNode::new(LayoutNode { state: NodeState::Down, ..former.clone() }, true))
            .with(layout, StagedNode::new(new, false));
        let situation = self.situation(&state, &swap).await?;
        // The former disk may have returned since the last probe.
        if !situation.answers(empty) {
            return Ok(None);
        }
        let proposal = match tokio::task::spawn_blocking(move || plan(&situation, &swap)).await? {
            Ok(proposal) => proposal,
            Err(obstacle) => return Ok(Some(obstacle)),
        };
        let reason = format!("the node at {} has an empty disk: it takes the place of node {}", former.url, former.id);
        self.begin(&state, proposal, Some(reason.clone()), &state.staged(), Change::new()).await?;
        tracing::warn!(reason, "the layout is changed automatically");
        metrics::counter!("triton_cluster_replacements_total", "what" => "rejoin").increment(1);
        Ok(None)
    }
}

/// Returns false if an operator has drained or removed the node, or has staged a change at its address.
fn is_wanted(situation: &Situation, staged: &StagedLayout, node: &LayoutNode) -> bool {
    let is_leaving = situation.migration.as_ref().is_some_and(|running| running.removals.contains(&node.id));
    if is_leaving || staged.nodes.iter().any(|entry| entry.node.url == node.url) {
        return false;
    }
    node.state == NodeState::Active || (node.state == NodeState::Down && situation.past.is_away(node.id))
}

fn plan(situation: &Situation, swap: &StagedLayout) -> Result<Proposal, Obstacle> {
    if may_lose_content(situation) {
        return Err(Obstacle::MayLoseContent);
    }
    if is_locked(situation) {
        return Err(Obstacle::Migration);
    }
    let proposal = plan_automatic(situation, swap, Margin::PAUSE)?;
    proposal.filter(|proposal| proposal.start != Start::Blocked).ok_or(Obstacle::Migration)
}

/// Returns true if the missing nodes may have acknowledged a write among themselves. A node is missing until its
/// partitions have moved, and also while it cannot read all of its disk.
fn may_lose_content(situation: &Situation) -> bool {
    let layouts = [&situation.record.current, situation.record.write_layout()];
    let mut missing = situation.record.nodes();
    missing.retain(|node| node.state == NodeState::Active || situation.record.current.partitions_of(node.id) > 0);
    missing.retain(|node| !situation.comparison.lists_all(node.id));
    // Two disks at one address never took the same write.
    let addresses: BTreeSet<&str> = missing.iter().map(|node| node.url.as_str()).collect();
    layouts.iter().any(|layout| addresses.len() > usize::from(effective_replicas(layout)) / 2)
}

const fn explanation(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::MayLoseContent => "the missing disks may have the only copies of some videos",
        Obstacle::TooFewNodes => "too few nodes answer",
        Obstacle::Migration => "a rebalance is in the way",
        Obstacle::Counting => "nodes are still counting their content",
        Obstacle::NoRoom(_) => "its share does not fit on the disks",
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use triton_api::rest::layout::LayoutRecord;

    use super::*;
    use crate::{
        nodes::replacement::{Decision, Replacements},
        sample::{compare, info, layout_of, node},
    };

    fn situation(record: LayoutRecord, missing: &[u16]) -> Situation {
        let mut answering: Vec<_> = record.nodes().iter().map(|node| (node.id, Vec::new())).collect();
        answering.retain(|(id, _)| missing.iter().all(|n| node(*n).id != *id));
        Situation {
            migration: None,
            past: Replacements::default(),
            infos: answering.iter().map(|(id, _)| (*id, info(*id))).collect(),
            machines: record.nodes().iter().map(|node| (node.id, node.machine_or_host().to_owned())).collect(),
            comparison: compare(&answering),
            can_replan: true,
            record,
        }
    }

    fn first_node(state: NodeState) -> LayoutNode {
        LayoutNode { state, ..node(1) }
    }

    #[test]
    fn fewer_nodes_than_a_quorum_may_be_missing() {
        for (nodes, replicas, missing_max) in [(1, 3, 0), (3, 1, 0), (2, 3, 1), (4, 3, 1), (5, 5, 2)] {
            let record = LayoutRecord::settled(layout_of(nodes, replicas));
            let may_lose = |count| may_lose_content(&situation(record.clone(), &[1, 2, 3][..count]));
            assert!(!may_lose(missing_max) && may_lose(missing_max + 1), "{nodes} nodes, {replicas} replicas");
        }
    }

    #[test]
    fn unfinished_rejoin_blocks_only_other_addresses() {
        let current = layout_of(3, 3);
        let nodes = vec![first_node(NodeState::Down), node(2), node(3), LayoutNode { id: node(4).id, ..node(1) }];
        let next = triton_placement::build::change(&current, nodes, 3).unwrap();
        let record = LayoutRecord::migrating(current, next);
        assert!(may_lose_content(&situation(record.clone(), &[1, 2])));
        assert!(!may_lose_content(&situation(record, &[1, 4])));
    }

    #[test]
    fn decisions_of_an_operator_are_not_undone() {
        let mut situation = situation(LayoutRecord::settled(layout_of(4, 3)), &[1]);
        let wanted = |situation: &Situation, staged: &StagedLayout| {
            [NodeState::Active, NodeState::Draining, NodeState::Down]
                .map(|state| is_wanted(situation, staged, &first_node(state)))
        };
        let nothing = StagedLayout::default();
        assert_eq!(wanted(&situation, &nothing), [true, false, false]);
        let now = Timestamp::now();
        situation.past = situation.past.after(&Decision::Replace(vec![node(1).id]), &situation.record, |_| now, now);
        assert_eq!(wanted(&situation, &nothing), [true, false, true]);
        let removal = nothing.with(&situation.record.current, StagedNode::new(first_node(NodeState::Down), true));
        assert_eq!(wanted(&situation, &removal), [false; 3]);
    }
}
