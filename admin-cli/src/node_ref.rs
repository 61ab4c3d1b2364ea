//! Finds a node by the beginning of its id or by its URL.

use triton_api::{NodeId, NodeUrl, rest::cluster::Node};

use crate::{connection::Session, failure::Failure};

/// The id of the only node that matches `name`.
pub(crate) async fn resolve(session: &Session, name: &str) -> Result<NodeId, Failure> {
    pick(&session.client.nodes().await?.items, name).map(|node| node.id)
}

pub fn pick<'a>(nodes: &'a [Node], name: &str) -> Result<&'a Node, Failure> {
    let url: Option<NodeUrl> = name.parse().ok();
    let prefix = name.to_ascii_lowercase();
    let fits = |node: &&Node| match &url {
        Some(url) => node.url == *url,
        None => !prefix.is_empty() && node.id.to_string().starts_with(&prefix),
    };
    let mut found = nodes.iter().filter(fits);
    match (found.next(), found.next()) {
        (Some(node), None) => Ok(node),
        (Some(_), Some(_)) => {
            Err(Failure::Usage(format!("`{name}` matches several nodes: enter more characters of the id.")))
        }
        (None, _) => Err(Failure::NotFound(format!("There is no node {name}. `tritonctl node list` shows all nodes."))),
    }
}
