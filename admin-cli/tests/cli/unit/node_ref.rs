//! Unit tests of `node_ref`.

use admin_cli::{failure::Failure, node_ref::pick};
use triton_api::{NodeId, rest::cluster::Node};

use crate::rebalance_cli;

fn node(bits: u128, url: &str) -> Node {
    Node { id: NodeId::from_u128(bits), url: url.parse().unwrap(), ..rebalance_cli::node(false) }
}

#[test]
fn prefix_or_url_names_one_node() {
    let nodes = [node(0xab_u128 << 120, "http://a:1"), node(0xac_u128 << 120, "http://b:1")];
    let id = |name| pick(&nodes, name).map(|node| node.id);
    assert_eq!(id("AB"), Ok(nodes[0].id));
    assert_eq!(id("http://b:1/"), Ok(nodes[1].id));
    assert!(matches!(id("a"), Err(Failure::Usage(_))));
    assert!(matches!(id("http://c:1"), Err(Failure::NotFound(_))));
    assert!(matches!(id(""), Err(Failure::NotFound(_))), "an empty name must not match every node");
}
