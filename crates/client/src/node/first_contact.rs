//! Finds out if a storage node needs TLS, when no layout tells it.

use triton_api::{NodeUrl, ProblemType, rest::storage::NodeInfo};

use crate::{Caller, ClientError, NodeClient};

impl NodeClient {
    /// Asks a node that is new to the cluster for its description. Also returns true if it accepts only TLS.
    pub async fn greet(caller: &Caller, url: &NodeUrl) -> Result<(NodeInfo, bool), ClientError> {
        let plain = Self::new(caller.clone(), url.clone());
        match plain.info().await {
            Err(error) if requires_tls(&error) => Ok((plain.with_tls(true).info().await?, true)),
            answer => Ok((answer?, false)),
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
