//! Layouts and answers of nodes for the unit tests of this crate.

use triton_api::{
    NodeId,
    rest::{
        layout::{Layout, LayoutNode},
        storage::{DiskState, NodeInfo, PartitionDigest, Scrub},
    },
};

use crate::{
    changes::{change_plan::Proposal, staged::StagedLayout},
    repair::digest_comparison::DigestComparison,
};

/// Node number `n`.
pub(super) fn node(n: u16) -> LayoutNode {
    LayoutNode::active(
        NodeId::from_u128(u128::from(n)),
        format!("http://node-{n}:8090").parse().unwrap(),
        "default".to_owned(),
        100,
    )
}

/// The answer of an empty node.
pub(super) fn info(id: NodeId) -> NodeInfo {
    NodeInfo {
        id,
        version: String::new(),
        commit: None,
        epoch: None,
        machine: None,
        device: None,
        capacity_bytes: 1 << 40,
        free_bytes: 1 << 40,
        kept_bytes: None,
        used_bytes: 0,
        blobs: 0,
        quarantined: 0,
        orphans: 0,
        disk: DiskState::Ok,
        counting: false,
        reconciling: false,
        outdated: false,
        uptime_seconds: None,
        contact: None,
        now: None,
        scrub: Scrub::default(),
        watermark: None,
    }
}

/// The plain change from a layout to the staged one.
pub(super) fn proposal(current: &Layout, staged: &StagedLayout) -> Proposal {
    Proposal::new(current, triton_placement::build::change(current, staged.node_list(current), 3).unwrap(), staged)
}

/// The first layout of the nodes 1 to `nodes`.
pub(super) fn layout_of(nodes: u16, replicas: u8) -> Layout {
    triton_placement::build::first((1..=nodes).map(node).collect(), replicas).unwrap()
}

/// The comparison of these answers.
pub(super) fn compare(answers: &[(NodeId, Vec<PartitionDigest>)]) -> DigestComparison {
    let mut comparison = DigestComparison::default();
    for (id, digests) in answers {
        comparison.add(*id, digests.clone());
    }
    comparison
}
