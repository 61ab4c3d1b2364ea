//! Nodes that fail together: those of one machine, and those of one zone.
//!
//! A writer waits for a node as long as [`would_widen`] is true for it. [`may_hide_writes`] relies on that.

use triton_api::rest::layout::{Layout, LayoutNode};

use crate::verify::effective_replicas;

/// The ways to name the group with which a node fails, from the smaller to the larger one.
pub const DOMAINS: [fn(&LayoutNode) -> &str; 2] = [LayoutNode::machine_or_host, |node| &node.zone];

/// Returns true if all `copies` share a machine or a zone, and `other` lies outside of it.
pub fn would_widen(copies: &[&LayoutNode], other: &LayoutNode) -> bool {
    let Some(first) = copies.first() else { return false };
    DOMAINS
        .iter()
        .any(|domain| domain(other) != domain(first) && copies.iter().all(|copy| domain(copy) == domain(first)))
}

/// The numbers of `copies` in the zone and on the machine of `other`. The best fallback replica has the lowest ones.
pub fn overlap(copies: &[&LayoutNode], other: &LayoutNode) -> (usize, usize) {
    let [machine, zone] = DOMAINS.map(|domain| copies.iter().filter(|copy| domain(copy) == domain(other)).count());
    (zone, machine)
}

/// Returns true if the `silent` nodes may have acknowledged a write among themselves.
///
/// One machine does so only while no other one can take the write. Repair then copies the blob as soon as both answer.
pub fn may_hide_writes(layout: &Layout, silent: &[&LayoutNode]) -> bool {
    let quorum = effective_replicas(&layout.nodes, layout.replicas) / 2 + 1;
    if silent.len() < quorum {
        return false;
    }
    // Another epoch may have other names for the same machines.
    let silent: Vec<&LayoutNode> = silent.iter().map(|node| layout.node(node.id).unwrap_or(node)).collect();
    quorum == 1 || !layout.active_nodes().any(|other| would_widen(&silent, other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{build, test_layouts::node};

    /// Tells if the first `silent` nodes may hide a write. Each place has the letters of a zone and of a machine.
    fn hides(places: &[&str], replicas: u8, silent: usize) -> bool {
        let placed =
            |(n, place): (u16, &&str)| LayoutNode { machine: Some(place[1..].into()), ..node(n, &place[..1], 1) };
        let layout = build::first_sized((0..).zip(places).map(placed).collect(), replicas, 4).unwrap();
        may_hide_writes(&layout, &layout.nodes.iter().take(silent).collect::<Vec<_>>())
    }

    #[test]
    fn one_of_several_machines_or_zones_hides_no_write() {
        assert!(!hides(&["xa", "xa", "xa", "xb"], 3, 3));
        assert!(!hides(&["xa", "xb", "yc"], 3, 2));
    }

    #[test]
    fn two_machines_or_two_disks_of_the_only_machine_may_hide_a_write() {
        assert!(hides(&["xa", "xb", "xc"], 3, 2));
        assert!(hides(&["xa", "xa", "xa"], 3, 2));
    }

    #[test]
    fn any_node_may_hide_a_single_copy() {
        assert!(hides(&["xa", "xb"], 1, 1));
    }
}
