//! Asks the other nodes for their uptimes, with which this node checks its own age.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{
    NodeId,
    rest::{layout::LayoutNode, storage::Contact},
};
use triton_client::{ClientError, NodeClient};
use triton_http::background::BackgroundWork;

use super::reconcile::other_nodes;
use crate::{blocking, node::Node};

const INTERVAL: Duration = Duration::from_secs(3600);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// Renews the contacts every hour. After a new layout, it meets the nodes that it does not know yet.
pub(crate) struct ContactKeeper {
    node: Node,
    asks_all: bool,
}

impl ContactKeeper {
    pub(crate) fn new(node: Node) -> Self {
        Self { node, asks_all: true }
    }
}

impl BackgroundWork for ContactKeeper {
    const NAME: &'static str = "comparison of uptimes";

    async fn wait(&mut self) {
        // Cancel safe: a timer and a notification.
        self.asks_all = tokio::select! {
            () = sleep(INTERVAL) => true,
            () = self.node.has_new_layout.notified() => false,
        };
    }

    async fn work(&mut self, stop: &CancellationToken) {
        let node = &self.node;
        let mut peers = other_nodes(node);
        peers.retain(|peer| self.asks_all || node.store.contact_with(peer.id).is_none());
        if !peers.is_empty() {
            stop.run_until_cancelled(join_all(peers.iter().map(|peer| meet(node, peer)))).await;
            save(node).await;
        }
    }
}

async fn meet(node: &Node, peer: &LayoutNode) {
    // After an absence, only the reconciliation may renew a contact.
    if let Ok(Ok(Some(uptime_seconds))) = timeout(ANSWER_TIMEOUT, ask_uptime(node, peer.id, &node.client(peer))).await
        && !node.presence.may_be_outdated()
    {
        node.store.record_contact(peer.id, uptime_seconds);
    }
}

/// Checks the age of this node against the uptime of another one. Returns that uptime if the contact may be renewed.
pub(super) async fn ask_uptime(node: &Node, peer: NodeId, client: &NodeClient) -> Result<Option<i64>, ClientError> {
    let info = client.info().await?;
    let Some(uptime_seconds) = info.uptime_seconds.filter(|_| info.id == peer) else { return Ok(None) };
    check_age(node, peer, uptime_seconds, info.contact).await;
    // Otherwise, the same snapshot would pass when it is restored again.
    Ok((!info.outdated).then_some(uptime_seconds))
}

pub(crate) async fn check_age(node: &Node, peer: NodeId, uptime_seconds: i64, theirs: Option<Contact>) {
    if node.store.check_age(peer, uptime_seconds, theirs) {
        save(node).await;
    }
}

pub(super) async fn save(node: &Node) {
    let store = node.store.clone();
    if let Err(error) = blocking::run(move || store.save_contacts()).await {
        tracing::warn!(%error, "cannot save the uptimes of the other nodes");
    }
}
