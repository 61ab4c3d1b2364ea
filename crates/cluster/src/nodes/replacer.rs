//! The leader's task that replaces nodes that stay away, and uses them again when they return.

use std::{collections::BTreeMap, time::Duration};

use jiff::Timestamp;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::{
    NodeId, clock,
    rest::layout::{Layout, LayoutNode, NodeState},
};
use triton_http::background::BackgroundWork;
use triton_metadata::{
    journal::{Change, Expect, RecordKey},
    store::Stored,
};

use super::replacement::{Decision, NodeObservation, ReplacementDelays, Replacements, decide};
use crate::{
    Cluster,
    changes::{
        change_plan,
        staged::{StagedLayout, StagedNode},
    },
    cluster_records::State,
    error::ClusterError,
    migration::backoff::Backoff,
};

/// Checks the nodes' health while this process leads, and carries out the decisions of [`decide`].
pub(crate) struct NodeReplacer {
    cluster: Cluster,
    backoff: Backoff,
    pause: Duration,
}

impl NodeReplacer {
    pub(crate) fn new(cluster: Cluster) -> Self {
        let pause = cluster.inner.settings.probe_interval;
        Self { cluster, backoff: Backoff::default(), pause }
    }
}

impl BackgroundWork for NodeReplacer {
    const NAME: &'static str = "replace nodes";

    async fn wait(&mut self) {
        sleep(self.pause).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let settings = &self.cluster.inner.settings;
        self.pause = settings.probe_interval;
        // Not set if the configuration disables replacements.
        let Some(replace_after) = settings.replace_after else { return };
        let delays = ReplacementDelays { replace_after, change_interval_min: settings.replace_interval_min };
        match self.cluster.replace_once(delays).await {
            Ok(()) => self.backoff.reset(),
            // Another process changed the cluster at the same moment, so decide again on the new state.
            Err(error) if error.is_conflict() => {}
            Err(error) => {
                tracing::error!(%error, "an automatic replacement or return of a node failed and will be retried");
                self.pause = self.backoff.next().max(settings.probe_interval);
            }
        }
    }
}

impl Cluster {
    async fn replace_once(&self, delays: ReplacementDelays) -> Result<(), ClusterError> {
        let state = self.records.state().await?;
        let layout = &state.layout.value.current;
        // Only one migration can run at a time.
        if state.layout.value.next.is_some() || state.migration.is_some() {
            return Ok(());
        }
        let past = self.records.replacements().await?;
        let mut known = past.as_ref().map(|stored| stored.value.clone()).unwrap_or_default();
        // If the removal of a node is staged, do not use the node again automatically.
        let staged = state.staged();
        known.nodes.retain(|entry| staged.entry(entry.id).is_none_or(|staged| !staged.remove));
        let now = clock::now();
        match decide(layout, &self.observations(layout), &known, delays, now) {
            Some(decision) => self.carry_out(decision, &state, past, now).await,
            None => Ok(()),
        }
    }

    fn observations(&self, layout: &Layout) -> BTreeMap<NodeId, NodeObservation> {
        layout.nodes.iter().map(|node| (node.id, self.inner.health.status(node).observation())).collect()
    }

    async fn carry_out(
        &self,
        decision: Decision,
        state: &State,
        past: Option<Stored<Replacements>>,
        now: Timestamp,
    ) -> Result<(), ClusterError> {
        let (id, wanted) = match decision {
            Decision::Replace(id) => (id, NodeState::Down),
            Decision::TakeBack(id) => (id, NodeState::Active),
        };
        let layout = state.layout.value.current.clone();
        let node = layout.node(id).ok_or(ClusterError::UnknownNode(id))?.clone();
        let status = self.inner.health.status(&node);
        let since = status.since.unwrap_or(now);
        let expect = past.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let known = past.map(|stored| stored.value).unwrap_or_default().after(decision, &layout, since, now);
        let staged =
            StagedLayout::default().with(&layout, StagedNode::new(LayoutNode { state: wanted, ..node }, false));
        // Uses the current number of replicas: only an admin applies a new one.
        let proposed =
            tokio::task::spawn_blocking(move || change_plan::propose(&layout, &staged, layout.replicas)).await??;
        let Some(proposal) = proposed else { return Ok(()) };
        let reason = reason(decision, since);
        tracing::warn!(node.id = %id, reason, "the layout is changed automatically");
        metrics::counter!("triton_cluster_replacements_total", "what" => metric_label(decision)).increment(1);
        let change = Change::new().put(RecordKey::replacements(), expect, &known)?;
        self.begin(state, proposal, Some(reason), &state.staged().after_automatic_change(id), change).await
    }
}

fn reason(decision: Decision, since: Timestamp) -> String {
    match decision {
        Decision::Replace(id) => {
            let since = since.strftime("%F %T UTC");
            format!("node {id} has not answered since {since}: its content is copied to other nodes")
        }
        Decision::TakeBack(id) => format!("node {id} answers again: it copies what it lacks and is used again"),
    }
}

const fn metric_label(decision: Decision) -> &'static str {
    match decision {
        Decision::Replace(_) => "replace",
        Decision::TakeBack(_) => "take_back",
    }
}
