//! The findings about nodes that do not answer, and about their replacement.

use triton_api::{
    byte_size::bytes,
    rest::{
        cluster::Node,
        health::{
            Finding,
            Severity::{Advice, Warning},
        },
        layout::NodeState,
    },
};
use triton_cluster::nodes::replacement::Obstacle;

use super::{
    findings::{finding, lacking, naming},
    storage::{NodeGroup, Storage, is_down},
};

pub(super) fn all(storage: &Storage<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for machine in &storage.machines {
        let found = [wrong_secret(machine), outdated(machine), new_disk(machine), absence(storage, machine)];
        findings.extend(found.into_iter().flatten().map(|found| naming(vec![machine.name.clone()], found)));
    }
    findings.extend(blocked_healing(storage));
    findings.extend(blocked_return(storage));
    findings
}

fn down_nodes<'a>(machine: &NodeGroup<'a>, matches: fn(&Node) -> bool) -> Option<Vec<&'a Node>> {
    let nodes: Vec<&Node> = machine.nodes.iter().copied().filter(|node| is_down(node) && matches(node)).collect();
    (!nodes.is_empty()).then_some(nodes)
}

fn addresses(nodes: &[&Node]) -> String {
    nodes.iter().map(|node| node.url.as_str()).collect::<Vec<_>>().join(", ")
}

fn about(nodes: &[&Node], mut finding: Finding) -> Finding {
    finding.values.nodes = nodes.iter().map(|node| node.url.clone()).collect();
    finding
}

fn wrong_secret(machine: &NodeGroup<'_>) -> Option<Finding> {
    let nodes = down_nodes(machine, |node| node.wrong_secret)?;
    let text = format!("{} has another cluster secret", machine.name);
    let advice = format!("Restart storage-svc at {} with the secret of the web services.", addresses(&nodes));
    Some(about(&nodes, finding(Warning, "wrong-secret", &text, &advice)))
}

fn outdated(machine: &NodeGroup<'_>) -> Option<Finding> {
    let nodes = down_nodes(machine, |node| node.outdated)?;
    let text = format!("{} was away for too long, or comes from an old snapshot", machine.name);
    let advice = format!(
        "It may have deleted videos, so it serves nothing. Start storage-svc at {} with an empty directory, and add it \
         again. docs/run/failures.md has the steps.",
        addresses(&nodes)
    );
    Some(about(&nodes, finding(Warning, "disk-outdated", &text, &advice)))
}

fn new_disk(machine: &NodeGroup<'_>) -> Option<Finding> {
    let mut nodes = down_nodes(machine, |node| node.found_instead.is_some())?;
    // The new disk has joined already, and the former one leaves with that rebalance.
    nodes.retain(|node| node.state != NodeState::Down || !node.found_instead.is_some_and(|id| machine.has(id)));
    let url = &nodes.first()?.url;
    let text = format!("{} has an empty or another disk", machine.name);
    let advice =
        format!("If you have replaced the disk, run `tritonctl node add {url}`. Otherwise, check that it is mounted.");
    Some(about(&nodes, finding(Warning, "disk-replaced", &text, &advice)))
}

fn absence(storage: &Storage<'_>, machine: &NodeGroup<'_>) -> Option<Finding> {
    let nodes = down_nodes(machine, |node| {
        !(node.wrong_secret || node.outdated || node.clock_differs) && node.found_instead.is_none()
    })?;
    let node = nodes.iter().max_by_key(|node| node.partitions)?;
    let is_whole = nodes.len() == machine.nodes.len();
    let name = if is_whole { machine.name.clone() } else { format!("A disk of {}", machine.name) };
    let text = format!("{name} does not answer");
    let found = match (node.partitions, node.state) {
        (0, NodeState::Draining) => {
            finding(Advice, "machine-unused", &text, "It gets no new videos. If it was empty, you can remove it.")
        }
        (0, NodeState::Down) => {
            let removal = if is_whole { "machine" } else { "node" };
            let advice = format!(
                "The others have made new copies. Bring it back, or remove it for good: `tritonctl {removal} remove {}`.",
                node.url
            );
            finding(Warning, "machine-replaced", &format!("{name} is out of use"), &advice)
        }
        _ if is_whole => away(storage, node, &text, "Check that it is on, connected, and runs storage-svc."),
        _ => away(storage, node, &text, &format!("Check the disk and storage-svc at {}.", addresses(&nodes))),
    };
    Some(if is_whole { found } else { about(&nodes, found) })
}

fn away(storage: &Storage<'_>, node: &Node, text: &str, check: &str) -> Finding {
    let survey = storage.survey;
    if survey.layout.node(node.id).is_some_and(|node| node.state == NodeState::Down) {
        return finding(Warning, "machine-away", text, &format!("{check} The others are making new copies."));
    }
    let delay = survey.replace_after.filter(|_| survey.outlook.obstacle.is_none());
    let at = node.health_since.zip(delay).and_then(|(since, delay)| since.checked_add(delay).ok());
    let next = match at {
        Some(at) => at.strftime("From %F %R UTC, the others make new copies.").to_string(),
        None => "No new copies are made meanwhile.".to_owned(),
    };
    let mut found = finding(Warning, "machine-away", text, &format!("{check} {next}"));
    found.values.at = at;
    found
}

fn blocked_healing(storage: &Storage<'_>) -> Option<Finding> {
    let machines = storage.names(|node| is_down(node) && node.state == NodeState::Active);
    let obstacle = storage.survey.outlook.obstacle.filter(|_| !machines.is_empty())?;
    let text = format!("The missing copies of {} are not being replaced", machines.join(", "));
    let blocked = |advice| finding(Warning, "healing-blocked", &text, advice);
    let found = match obstacle {
        // A cluster with one node for each copy is meant to work like this, and counting ends by itself.
        Obstacle::TooFewNodes | Obstacle::Counting => return None,
        Obstacle::MayLoseContent => blocked(
            "The silent nodes may have the only copies of some videos, so bring them back. If they are lost, run \
             `tritonctl machine remove NAME --force`, or `node remove URL --force --apply` for one disk.",
        ),
        Obstacle::Migration => blocked(
            "A rebalance is in the way. Resume it if it is paused. Otherwise, bring the nodes back, or remove them with `--force`.",
        ),
        Obstacle::NoRoom(missing_bytes) => {
            let advice = format!(
                "New copies would leave no room for uploads, because the other disks lack {}. Bring the nodes back \
                 within six days, replace them, add a machine, or delete videos.",
                bytes(missing_bytes)
            );
            lacking(missing_bytes, finding(Warning, "healing-lacks-room", &text, &advice))
        }
    };
    Some(naming(machines, found))
}

fn blocked_return(storage: &Storage<'_>) -> Option<Finding> {
    let blocked = storage.survey.outlook.blocked_return.as_ref()?;
    let machines = storage.names(|node| blocked.nodes.contains(&node.id));
    let text = format!("{} answers again, but its share does not fit", machines.join(", "));
    let advice = format!(
        "The disks of {} lack {}. Start all nodes there, or empty the disks and add them again. Or add a machine to \
         the same zone.",
        storage.names(|node| blocked.full_nodes.contains(&node.id)).join(", "),
        bytes(blocked.missing_bytes)
    );
    Some(naming(machines, lacking(blocked.missing_bytes, finding(Warning, "return-lacks-room", &text, &advice))))
}
