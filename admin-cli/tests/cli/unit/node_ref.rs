//! Unit tests of `node_ref`.

use admin_cli::{failure::Failure, node_ref::pick};
use triton_api::{
    NodeId,
    rest::{
        cluster::{Node, NodeHealth},
        layout::NodeState,
    },
};

fn node(bits: u128, url: &str) -> Node {
    Node {
        id: NodeId::from_u128(bits),
        url: url.parse().unwrap(),
        zone: "default".to_owned(),
        machine: None,
        same_disk_as: None,
        weight: 100,
        tls: false,
        state: NodeState::Active,
        health: NodeHealth::Up,
        health_since: None,
        wrong_secret: false,
        found_instead: None,
        used_bytes: 0,
        capacity_bytes: 0,
        free_bytes: None,
        kept_bytes: None,
        blobs: 0,
        partitions: 0,
        staged: false,
        quarantined: 0,
        orphans: 0,
        reconciling: false,
        disk: None,
        scrub: None,
        version: None,
        commit: None,
    }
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
