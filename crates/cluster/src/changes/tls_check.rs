//! Checks that a node's TLS setting cuts off no node, and that no process would ignore it.

use futures_util::future::try_join_all;
use triton_api::{
    NodeUrl,
    rest::{
        feature::Feature,
        layout::{LayoutNode, NodeState},
        storage::NodeInfo,
    },
};
use triton_client::NodeClient;

use crate::{Cluster, error::ClusterError};

impl Cluster {
    /// Checks a node that joins or changes its setting. `wanted` lists the nodes after the change.
    ///
    /// A node without the cluster secret could not pull from a node with TLS. So as soon as one node has TLS, those on
    /// loopback addresses have to accept it. The others do not start without the secret.
    pub(crate) async fn check_tls(&self, node: &LayoutNode, wanted: &[LayoutNode]) -> Result<(), ClusterError> {
        if node.tls {
            if !self.inner.caller.has_secret() {
                return Err(ClusterError::TlsWithoutSecret);
            }
            self.inner.membership.require(Feature::NodeTls)?;
        }
        self.expect_answer(node, node.tls).await?;
        let used = || wanted.iter().filter(|other| other.state != NodeState::Down);
        let is_affected = |other: &&LayoutNode| !other.tls && other.url.is_local() && (node.tls || other.id == node.id);
        if node.tls || used().any(|other| other.tls) {
            try_join_all(used().filter(is_affected).map(|other| self.expect_tls_support(other))).await?;
        }
        Ok(())
    }

    /// Calls [`NodeClient::greet`].
    pub(crate) async fn greet(&self, url: &NodeUrl, tls: bool) -> Result<(NodeInfo, bool), ClusterError> {
        let answer = NodeClient::greet(&self.inner.caller, url, tls).await;
        answer.map_err(|source| ClusterError::NoAnswer { url: url.clone(), source: Box::new(source) })
    }

    async fn expect_tls_support(&self, node: &LayoutNode) -> Result<(), ClusterError> {
        self.expect_answer(node, true).await.map_err(|error| {
            ClusterError::Refused(format!(
                "All nodes must be ready for TLS if one uses it, because they copy from each other. {error} If node {} \
                 is lost, remove it first.",
                node.id
            ))
        })
    }

    async fn expect_answer(&self, node: &LayoutNode, tls: bool) -> Result<(), ClusterError> {
        match NodeClient::of(&self.inner.caller, node).with_tls(tls).info().await {
            Ok(info) if info.id == node.id => Ok(()),
            Ok(info) => Err(ClusterError::Invalid(format!(
                "{} is the address of node {}, but node {} answers there.",
                node.url, node.id, info.id
            ))),
            Err(source) => Err(ClusterError::NoAnswer { url: node.url.clone(), source: Box::new(source) }),
        }
    }
}
