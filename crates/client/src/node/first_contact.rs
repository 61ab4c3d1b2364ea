//! Finds out if a storage node gets TLS, when no layout tells it.

use triton_api::{NodeUrl, ProblemType, rest::storage::NodeInfo};

use crate::{Caller, ClientError, NodeClient};

impl Caller {
    /// Returns true if a new node at this address gets TLS by default. Loopback traffic never leaves the machine.
    pub fn encrypts_new_node(&self, url: &NodeUrl) -> bool {
        self.has_secret() && !url.is_local()
    }
}

impl NodeClient {
    /// Asks a node that is new to the cluster for its description: with TLS if `tls` is true, or if the node demands it.
    /// Also returns true if TLS was used.
    pub async fn greet(caller: &Caller, url: &NodeUrl, tls: bool) -> Result<(NodeInfo, bool), ClientError> {
        let client = Self::new(caller.clone(), url.clone()).with_tls(tls);
        match client.info().await {
            Err(error) if requires_tls(&error) => Ok((client.with_tls(true).info().await?, true)),
            answer => Ok((answer?, tls)),
        }
    }

    /// A client for commands that get the layout from the nodes. It uses TLS if the node can, and always if the node's
    /// own layout says so.
    pub async fn preferring_tls(caller: &Caller, url: &NodeUrl) -> Result<Self, ClientError> {
        let plain = Self::new(caller.clone(), url.clone());
        let encrypted = plain.clone().with_tls(true);
        let Err(failure) = encrypted.info().await else { return Ok(encrypted) };
        let id = match plain.info().await {
            Err(error) if requires_tls(&error) => return Err(failure),
            answer => answer?.id,
        };
        let has_tls = plain.layout().await?.is_some_and(|record| record.node(id).is_some_and(|node| node.tls));
        if has_tls { Err(failure) } else { Ok(plain) }
    }
}

/// Nodes forbid nothing else to our clients.
fn requires_tls(error: &ClientError) -> bool {
    error.problem_type() == Some(ProblemType::Forbidden)
}
