//! The leader's task that replaces nodes that stay away, and uses them again when they return.

use std::time::Duration;

use jiff::Timestamp;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::NodeId;
use triton_http::background::BackgroundWork;
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::replacement::{Decision, Obstacle, ReplacementDelays, decide};
use crate::{
    Cluster,
    changes::{change_plan::Proposal, staged::StagedLayout},
    cluster_records::State,
    error::ClusterError,
    migration::backoff::Backoff,
    planning::situation::Situation,
};

/// Checks the nodes' health while this process leads, and carries out the decisions of [`decide`].
pub(crate) struct NodeReplacer {
    cluster: Cluster,
    backoff: Backoff,
    pause: Duration,
    /// True if the log already says why the due change does not start.
    has_warned: bool,
}

impl NodeReplacer {
    pub(crate) fn new(cluster: Cluster) -> Self {
        let pause = cluster.inner.settings.probe_interval;
        Self { cluster, backoff: Backoff::default(), pause, has_warned: false }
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
            Ok(None) => {
                self.backoff.reset();
                self.has_warned = false;
            }
            Ok(Some(obstacle)) => {
                if !std::mem::replace(&mut self.has_warned, true) {
                    tracing::warn!(
                        ?obstacle,
                        "nodes are not replaced or taken back: `tritonctl doctor` says what to do"
                    );
                }
                // Each attempt asks all nodes for their content.
                self.pause = settings.repair_interval;
            }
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
    /// Starts a change if one is due. Returns the obstacle if none of the due ones can start.
    async fn replace_once(&self, delays: ReplacementDelays) -> Result<Option<Obstacle>, ClusterError> {
        let state = self.records.state().await?;
        let due = |situation: &Situation| {
            let nodes = situation.record.nodes().into_iter();
            let observations = nodes.map(|node| (node.id, self.inner.health.status(node).observation())).collect();
            decide(situation, &state.staged(), &observations, delays, self.records.now())
        };
        if due(&self.known_situation(&state).await?).is_empty() {
            return Ok(None);
        }
        let situation = self.situation(&state, &StagedLayout::default()).await?;
        let mut obstacle = None;
        for decision in due(&situation) {
            let input = (decision.clone(), situation.clone());
            match tokio::task::spawn_blocking(move || input.0.plan(&input.1)).await? {
                Ok(Some(proposal)) => return self.carry_out(&decision, proposal, &state).await.map(|()| None),
                Ok(None) => {}
                Err(found) => obstacle = Some(found),
            }
        }
        Ok(obstacle)
    }

    async fn carry_out(&self, decision: &Decision, proposal: Proposal, state: &State) -> Result<(), ClusterError> {
        let record = &state.layout.value;
        let now = self.records.now();
        let since_of = |id| record.node(id).and_then(|node| self.inner.health.status(node).since).unwrap_or(now);
        let since = decision.nodes().iter().copied().map(since_of).max().unwrap_or(now);
        let past = self.records.replacements().await?;
        let expect = past.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let known = past.map_or_default(|stored| stored.value).after(decision, record, since_of, now);
        let reason = reason(decision, since);
        tracing::warn!(reason, "the layout is changed automatically");
        metrics::counter!("triton_cluster_replacements_total", "what" => metric_label(decision))
            .increment(decision.nodes().len() as u64);
        let change = Change::new().put(RecordKey::replacements(), expect, &known)?;
        let staged = decision.nodes().iter().copied().fold(state.staged(), StagedLayout::after_automatic_change);
        self.begin(state, proposal, Some(reason), &staged, change).await
    }
}

fn reason(decision: &Decision, since: Timestamp) -> String {
    let since = since.strftime("%F %T UTC");
    let ids = decision.nodes().iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
    match (decision, decision.nodes().len()) {
        (Decision::Replace(_), 1) => {
            format!("node {ids} has not answered since {since}: its content is copied to other nodes")
        }
        (Decision::Replace(_), _) => {
            format!("nodes {ids} have not answered since {since}: their content is copied to other nodes")
        }
        (Decision::TakeBack(_), 1) => format!("node {ids} answers again: it copies what it lacks and is used again"),
        (Decision::TakeBack(_), _) => format!("nodes {ids} answer again: they copy what they lack and are used again"),
    }
}

const fn metric_label(decision: &Decision) -> &'static str {
    match decision {
        Decision::Replace(_) => "replace",
        Decision::TakeBack(_) => "take_back",
    }
}
