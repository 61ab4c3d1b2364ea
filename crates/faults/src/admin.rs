//! The admin constantly adds, drains and removes nodes. Sometimes it pauses or aborts a migration.

use std::{
    ops::Range,
    sync::Arc,
    time::{Duration, Instant},
};

use rand::{RngExt, rngs::StdRng, seq::IndexedRandom};
use triton_api::rest::{
    cluster::{NewNode, Node, NodeChange},
    layout::NodeState,
    rebalance::{ApplyRequest, RebalancePhase},
};
use triton_client::{ClientError, WebClient};

use crate::{counts::ADMIN, fleet::StorageAddress, test_run::Run};

const REWEIGHT_PROBABILITY: f64 = 0.25;
const WEIGHTS: Range<u32> = 60..160;
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Maximum time for which the admin follows a migration before it decides again.
const MIGRATION_WAIT_MAX: Duration = Duration::from_secs(120);
/// Maximum time for which the admin retries a request that no web service answers.
const RETRY_MAX: Duration = Duration::from_secs(30);

struct Admin<R> {
    run: Arc<Run<R>>,
    rng: StdRng,
    web: usize,
}

/// Changes the nodes until the end, with pauses of this many milliseconds.
pub(crate) async fn administer<R>(run: Arc<Run<R>>, pause_ms: Range<u64>) {
    let mut admin = Admin { rng: run.rng(300), run, web: 0 };
    loop {
        let pause = Duration::from_millis(admin.rng.random_range(pause_ms.clone()));
        if !admin.run.sleep(pause).await {
            return;
        }
        if let Err(error) = admin.next_action().await {
            let refusal = error.problem_type().map(|kind| format!("refused: {}", kind.title()));
            admin.run.count(ADMIN, refusal.as_deref().unwrap_or("not answered"));
        }
    }
}

impl<R> Admin<R> {
    /// Chooses the next action from the current state of the cluster, so a lost answer does no harm.
    async fn next_action(&mut self) -> Result<(), ClientError> {
        let rebalance = self.request(move |web| async move { web.rebalance().await }).await?;
        match rebalance.phase {
            RebalancePhase::Paused => {
                // This gives the migration a new target.
                let nodes = self.request(move |web| async move { web.nodes().await }).await?.items;
                if let Some(node) = self.absent(&nodes).first()
                    && self.add(node).await.is_ok()
                {
                    let apply = |web: WebClient| async move { web.rebalance_apply(ApplyRequest::default()).await };
                    self.perform("apply during a migration", apply).await?;
                }
                return self.perform("resume", move |web| async move { web.rebalance_resume().await }).await;
            }
            RebalancePhase::Migrating | RebalancePhase::Unknown => return self.follow().await,
            RebalancePhase::Stable => {}
        }
        if !rebalance.staged.is_empty() {
            return self.apply().await;
        }
        let nodes = self.request(move |web| async move { web.nodes().await }).await?.items;
        if let Some(empty) = nodes.iter().find(|node| node.state == NodeState::Draining && node.partitions == 0) {
            let id = empty.id;
            return self.perform("remove", move |web| async move { web.remove_node(id, false).await }).await;
        }
        self.stage_a_change(&nodes).await
    }

    async fn stage_a_change(&mut self, nodes: &[Node]) -> Result<(), ClientError> {
        let active: Vec<_> = nodes.iter().filter(|node| node.state == NodeState::Active).collect();
        if self.rng.random_bool(REWEIGHT_PROBABILITY)
            && let Some(node) = active.choose(&mut self.rng)
        {
            let (id, weight) = (node.id, self.rng.random_range(WEIGHTS));
            let change = NodeChange { weight: Some(weight), ..NodeChange::default() };
            self.perform("reweight", move |web| {
                let change = change.clone();
                async move { web.change_node(id, &change).await }
            })
            .await?;
            // The change stands alone or is combined with another one.
            if self.rng.random_bool(0.5) {
                return Ok(());
            }
        }
        let absent = self.absent(nodes);
        // One more than the number of replicas, so that one node may be down.
        let active_min = usize::from(self.run.fleet.replicas) + 1;
        let can_drain = active.len() > active_min && (absent.is_empty() || self.rng.random_bool(0.5));
        if can_drain && let Some(node) = active.choose(&mut self.rng) {
            let id = node.id;
            return self.perform("drain", move |web| async move { web.drain_node(id).await }).await;
        }
        let Some(node) = absent.choose(&mut self.rng) else { return Ok(()) };
        self.add(node).await
    }

    fn absent(&self, nodes: &[Node]) -> Vec<StorageAddress> {
        let is_absent = |node: &&StorageAddress| nodes.iter().all(|known| known.url != node.cluster_url);
        self.run.fleet.storage.iter().filter(is_absent).cloned().collect()
    }

    async fn add(&mut self, node: &StorageAddress) -> Result<(), ClientError> {
        let new = NewNode { url: node.cluster_url.clone(), zone: Some(node.zone.clone()), weight: None, tls: None };
        self.perform("add", move |web| {
            let new = new.clone();
            async move { web.add_node(&new).await }
        })
        .await
    }

    async fn apply(&mut self) -> Result<(), ClientError> {
        let plan = self.request(move |web| async move { web.rebalance_plan().await }).await?;
        self.run.count(ADMIN, "plan");
        let apply = ApplyRequest { epoch: Some(plan.epoch), ..ApplyRequest::default() };
        self.perform("apply", move |web| async move { web.rebalance_apply(apply).await }).await?;
        match self.rng.random_range(0..10) {
            0 | 1 => self.perform("pause", move |web| async move { web.rebalance_pause().await }).await,
            2 => self.perform("abort", move |web| async move { web.rebalance_abort().await }).await,
            _ => self.follow().await,
        }
    }

    async fn follow(&mut self) -> Result<(), ClientError> {
        let began = Instant::now();
        while began.elapsed() < MIGRATION_WAIT_MAX && self.run.sleep(POLL_INTERVAL).await {
            if self.request(move |web| async move { web.rebalance().await }).await?.phase == RebalancePhase::Stable {
                self.run.count(ADMIN, "migration finished");
                return Ok(());
            }
        }
        Ok(())
    }

    async fn perform<T, F>(&mut self, action: &str, call: impl Fn(WebClient) -> F) -> Result<(), ClientError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        self.request(call).await?;
        self.run.count(ADMIN, action);
        Ok(())
    }

    /// Sends a request to one web service after the other until one answers. A refusal counts as an answer.
    async fn request<T, F>(&mut self, call: impl Fn(WebClient) -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let began = Instant::now();
        loop {
            let error = match call(self.run.web(self.web)).await {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            };
            let refused = matches!(&error, ClientError::Problem(problem) if problem.status < 500);
            if refused || began.elapsed() > RETRY_MAX || !self.run.sleep(POLL_INTERVAL).await {
                return Err(error);
            }
            self.web += 1;
        }
    }
}
