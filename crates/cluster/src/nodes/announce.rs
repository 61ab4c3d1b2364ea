//! Sends the layout to the nodes, and collects their health and digests.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, PoisonError},
    time::Duration,
};

use futures_util::{StreamExt, stream};
use tokio::time::timeout;
use triton_api::{
    NodeId, ProblemType,
    rest::{
        cluster::NodeHealth,
        layout::{LayoutNode, LayoutRecord},
        storage::{DiskState, NodeInfo, PartitionDigest},
    },
};
use triton_client::{Caller, ClientError, NodeClient};
use triton_http::MigrationStep;

use super::node_health::{HealthBoard, Miss, PROBE_TIMEOUT};
use crate::{migration::fence::is_marked_down, repair::digest_comparison::DigestComparison};

/// The number of nodes that are asked at once.
const NODES_IN_FLIGHT: usize = 16;
/// The longest wait for a node's digests. Normally, it answers within a few seconds.
const DIGESTS_TIMEOUT: Duration = Duration::from_secs(60);

/// The response of a node to a new layout.
#[derive(Debug, Clone, PartialEq, Eq)]
enum LayoutResponse {
    Accepted,
    NoAnswer,
    /// It answers, but cannot store the layout; the text says why. Until it can, it counts as silent.
    CannotStore(String),
    /// It answers, but refuses the layout; the text says why.
    Refused(String),
}

/// The responses of all nodes to a new layout.
#[derive(Debug, Default)]
pub(crate) struct Announcement {
    /// The nodes that have stored it.
    pub(crate) accepted_by: BTreeSet<NodeId>,
    /// The errors of nodes that refuse it.
    pub(crate) refused: Vec<String>,
    /// The errors of nodes that cannot store it.
    pub(crate) cannot_store: Vec<String>,
}

/// Communicates with all nodes at once.
#[derive(Debug)]
pub(crate) struct Announcer {
    caller: Caller,
    /// The digest of the last record that each node accepted from this process.
    accepted: Mutex<BTreeMap<NodeId, String>>,
    /// Nodes whose missing digests are already in the log.
    warned: Mutex<BTreeSet<NodeId>>,
}

impl Announcer {
    pub(crate) fn new(caller: Caller) -> Self {
        Self { caller, accepted: Mutex::default(), warned: Mutex::default() }
    }

    fn client(&self, node: &LayoutNode) -> NodeClient {
        NodeClient::of(&self.caller, node)
    }

    /// The node's information about itself; `None` if it does not answer, or another node does.
    pub(crate) async fn probe(&self, node: &LayoutNode) -> Option<NodeInfo> {
        self.ask_info(node).await.ok()
    }

    async fn ask_info(&self, node: &LayoutNode) -> Result<NodeInfo, Miss> {
        match timeout(PROBE_TIMEOUT, self.client(node).info()).await {
            Ok(Ok(info)) if info.id == node.id && info.outdated => Err(Miss::Outdated),
            Ok(Ok(info)) if info.id == node.id => Ok(info),
            Ok(Ok(info)) => {
                tracing::warn!(
                    node.id = %node.id, url = %node.url, found = %info.id,
                    "another node answers at the address of this node: check its configuration, or run `tritonctl node \
                     add` if its disk was replaced"
                );
                let is_unused = info.epoch.is_none() && info.is_empty() && info.disk == DiskState::Ok;
                Err(if is_unused { Miss::EmptyNode(info.id) } else { Miss::OtherNode(info.id) })
            }
            Ok(Err(error)) if error.is_wrong_clock() => Err(Miss::WrongClock),
            Ok(Err(error)) => {
                tracing::debug!(node.id = %node.id, %error, "a node does not answer");
                Err(if error.is_wrong_secret() { Miss::WrongSecret } else { Miss::Silence })
            }
            Err(_) => Err(Miss::Silence),
        }
    }

    /// Probes the nodes, even those that are marked down: one may be used again when it answers.
    pub(crate) async fn probe_each(&self, nodes: Vec<&LayoutNode>) -> Vec<(NodeId, Result<NodeInfo, Miss>)> {
        ask_nodes(nodes, |node| async move { (node.id, self.ask_info(node).await) }).await
    }

    /// Sends the layout to every node that does not know it yet.
    pub(crate) async fn announce(&self, record: &LayoutRecord) -> Announcement {
        let mut announced = Announcement::default();
        let responses = ask_layout_nodes(record, |node| async move { (node, self.send_layout(node, record).await) });
        for (node, response) in responses.await {
            match response {
                LayoutResponse::Accepted => drop(announced.accepted_by.insert(node.id)),
                LayoutResponse::NoAnswer => {}
                LayoutResponse::CannotStore(reason) => {
                    announced.cannot_store.push(format!("node {}: {reason}", node.id));
                }
                LayoutResponse::Refused(reason) => {
                    announced.refused.push(format!("node {} refuses the layout: {reason}", node.id));
                }
            }
        }
        announced
    }

    /// Tells nodes that they are marked down, so that they stop serving readers: they no longer receive deletes.
    pub(crate) async fn notify_marked_down(&self, nodes: Vec<&LayoutNode>, record: &LayoutRecord) {
        ask_nodes(nodes, |node| async move { drop(self.send_layout(node, record).await) }).await;
    }

    async fn send_layout(&self, node: &LayoutNode, record: &LayoutRecord) -> LayoutResponse {
        // Checks the node's id first: a node of another cluster may have taken over the address, and must not get this
        // layout.
        let Some(info) = self.probe(node).await else { return LayoutResponse::NoAnswer };
        let digest = format!("{} {}", record.current.digest, record.next.as_ref().map_or("", |next| &next.digest));
        if info.epoch == Some(record.write_epoch()) && self.lock_accepted().get(&node.id) == Some(&digest) {
            return LayoutResponse::Accepted;
        }
        match self.client(node).put_layout(record).await {
            Ok(()) => {
                self.lock_accepted().insert(node.id, digest);
                if record.next.is_some() {
                    MigrationStep::NodeAcknowledged.reached();
                }
                LayoutResponse::Accepted
            }
            Err(ClientError::Unreachable { .. } | ClientError::Timeout { .. }) => LayoutResponse::NoAnswer,
            Err(error) => {
                tracing::warn!(node.id = %node.id, %error, "a node refuses the layout");
                match error.problem_type() {
                    Some(ProblemType::InsufficientStorage | ProblemType::Unavailable) => {
                        LayoutResponse::CannotStore(error.to_string())
                    }
                    _ => LayoutResponse::Refused(error.to_string()),
                }
            }
        }
    }

    fn lock_accepted(&self) -> std::sync::MutexGuard<'_, BTreeMap<NodeId, String>> {
        // Each change is a single insertion, so a panic leaves nothing incomplete.
        self.accepted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Collects the content digests of all nodes that are up.
    pub(crate) async fn compare_digests(&self, record: &LayoutRecord, health: &HealthBoard) -> DigestComparison {
        self.compare_digests_within(record, health, DIGESTS_TIMEOUT).await
    }

    /// Like [`Self::compare_digests`], but leaves out the nodes that need longer than `limit` for their digests.
    pub(crate) async fn compare_digests_within(
        &self,
        record: &LayoutRecord,
        health: &HealthBoard,
        limit: Duration,
    ) -> DigestComparison {
        let answers = ask_layout_nodes(record, |node| async move {
            // Checks the node's id first: after its disk was replaced, another node may answer at its address, and its
            // empty digests would hide a loss.
            if health.health(node) != NodeHealth::Up || self.probe(node).await.is_none() {
                return (node.id, None);
            }
            (node.id, self.digests(node, limit).await)
        });
        let mut comparison = DigestComparison::default();
        for (id, digests) in answers.await {
            if let Some(digests) = digests {
                comparison.add(id, digests);
            }
        }
        comparison
    }

    /// The content digests of the node, per partition. If they are missing, the reason is logged once, until the node
    /// sends them again.
    async fn digests(&self, node: &LayoutNode, limit: Duration) -> Option<Vec<PartitionDigest>> {
        let reason = match timeout(limit, self.client(node).partitions()).await {
            Ok(Ok(digests)) => {
                let unreadable = digests.iter().filter(|digest| digest.unreadable).count();
                let reason = format!("it is still reading {unreadable} partitions, or its disk fails");
                self.log_missing_digests(node.id, (unreadable > 0).then_some(reason));
                return Some(digests);
            }
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("no answer within {} s", limit.as_secs()),
        };
        self.log_missing_digests(node.id, Some(reason));
        None
    }

    fn log_missing_digests(&self, id: NodeId, reason: Option<String>) {
        let mut warned = self.warned.lock().unwrap_or_else(PoisonError::into_inner);
        match reason {
            Some(reason) if warned.insert(id) => {
                tracing::warn!(
                    node.id = %id, reason,
                    "a node cannot list all of its content: the missing partitions are not repaired until it can"
                );
            }
            Some(_) => {}
            None => drop(warned.remove(&id)),
        }
    }
}

/// Runs a task for every node of the record that is not marked down, several at once.
async fn ask_layout_nodes<'a, T, F: Future<Output = T>>(
    record: &'a LayoutRecord,
    task: impl Fn(&'a LayoutNode) -> F,
) -> Vec<T> {
    let nodes = record.nodes().into_iter().filter(|node| !is_marked_down(record, node.id));
    ask_nodes(nodes.collect(), task).await
}

/// Runs a task for every given node, several at once.
async fn ask_nodes<'a, T, F: Future<Output = T>>(
    nodes: Vec<&'a LayoutNode>,
    task: impl Fn(&'a LayoutNode) -> F,
) -> Vec<T> {
    let tasks: Vec<F> = nodes.into_iter().map(task).collect();
    stream::iter(tasks).buffer_unordered(NODES_IN_FLIGHT).collect().await
}
