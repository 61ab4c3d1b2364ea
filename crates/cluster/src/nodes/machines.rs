//! Decides which nodes share a machine. Pure, except for a variable of the tests.

use std::{collections::BTreeMap, net::IpAddr};

use triton_api::{
    NodeId,
    rest::{
        layout::LayoutNode,
        storage::{MACHINE_FINGERPRINT_MARK, NodeInfo},
    },
};

/// If this variable is set, each loopback address from 127.0.0.2 counts as a machine of its own. So a test can run
/// several machines on one.
const LOOPBACK_MACHINES: &str = "TRITON_TEST_LOOPBACK_MACHINES";

/// The machine of each node.
pub(crate) type Machines = BTreeMap<NodeId, String>;

/// Returns true if a test uses this address for another machine.
pub fn is_simulated(address: IpAddr) -> bool {
    address.is_loopback() && address != IpAddr::from([127, 0, 0, 1]) && std::env::var_os(LOOPBACK_MACHINES).is_some()
}

/// Returns true if an operator has chosen this name, which a node reports.
pub fn is_chosen(name: &str) -> bool {
    !name.contains(MACHINE_FINGERPRINT_MARK)
}

/// The machines of the nodes, from their last answers.
///
/// A chosen name always counts. Other nodes at one host are on one machine, even if they run in separate containers, or
/// are too old to tell. A node without an answer stays with the nodes that the layout has on its machine.
pub(crate) fn locate(nodes: &[&LayoutNode], infos: &BTreeMap<NodeId, NodeInfo>) -> Machines {
    let reported = |node: &LayoutNode| {
        let name = infos.get(&node.id)?.machine.as_deref()?;
        (is_chosen(name) || !node.url.host().parse().is_ok_and(is_simulated)).then_some(name)
    };
    let mut reports: Vec<_> = nodes.iter().filter_map(|node| Some((*node, reported(node)?))).collect();
    reports.sort_by_key(|(_, name)| (!is_chosen(name), *name));
    let mut by_host = BTreeMap::new();
    let mut by_former_name = BTreeMap::new();
    let mut machines = Machines::new();
    for (node, name) in reports {
        let of_host = *by_host.entry(node.url.host()).or_insert(name);
        let name = if is_chosen(name) { name } else { of_host };
        by_former_name.entry(node.machine_or_host()).or_insert(name);
        machines.insert(node.id, name.to_owned());
    }
    for node in nodes {
        let former = node.machine_or_host();
        let name = by_former_name.get(former).or_else(|| by_host.get(former)).unwrap_or(&former);
        machines.entry(node.id).or_insert_with(|| (*name).to_owned());
    }
    machines
}

/// The nodes with the names of their machines.
pub(crate) fn named(nodes: &[LayoutNode], machines: &Machines) -> Vec<LayoutNode> {
    nodes.iter().map(|node| LayoutNode { machine: machines.get(&node.id).cloned(), ..node.clone() }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{info, node};

    /// The machines of nodes with a host, a name in the layout, and a reported name.
    fn located(facts: &[(&str, Option<&str>, Option<&str>)]) -> Vec<String> {
        let mut nodes = Vec::new();
        let mut infos = BTreeMap::new();
        for (n, (host, stored, reported)) in (1..).zip(facts) {
            let url = format!("http://{host}:{n}").parse().unwrap();
            nodes.push(LayoutNode { url, machine: stored.map(str::to_owned), ..node(n) });
            infos.insert(node(n).id, NodeInfo { machine: reported.map(str::to_owned), ..info(node(n).id) });
        }
        locate(&nodes.iter().collect::<Vec<_>>(), &infos).into_values().collect()
    }

    #[test]
    fn older_nodes_and_unnamed_containers_join_the_others_at_their_host() {
        let nodes = [("a", None, Some("x+1")), ("a", None, Some("y+2")), ("a", None, None), ("[::2]", None, None)];
        assert_eq!(located(&nodes), ["x+1", "x+1", "x+1", "[::2]"]);
    }

    #[test]
    fn reported_names_count_more_than_addresses() {
        assert_eq!(located(&[("a", None, Some("x")), ("a", None, Some("y"))]), ["x", "y"]);
        assert_eq!(located(&[("a", None, Some("x+1")), ("b", None, Some("x+1"))]), ["x+1", "x+1"]);
    }

    #[test]
    fn silent_node_follows_its_renamed_machine() {
        let nodes = [("a", Some("old"), Some("new")), ("b", Some("old"), None), ("a", Some("other"), None)];
        assert_eq!(located(&nodes), ["new", "new", "other"]);
    }
}
