//! Builds the facts of an installation for tests.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde_json::{from_value, json};
use triton_api::{
    NodeId,
    rest::{
        backup::LastBackup,
        cluster::{Node, NodeHealth},
        health::VideoQueue,
        layout::{Layout, LayoutRecord, PARTITIONS},
    },
};
use triton_cluster::{
    nodes::survey::{PartitionCopies, Survey},
    planning::outlook::Outlook,
};
use web_svc::operation::machines::verdicts::{Facts, Host, Services};

pub(super) const GIB: u64 = 1024 * 1024 * 1024;
/// The space that a node with a disk of 1,000 GiB keeps from uploads.
pub(super) const KEPT_BYTES: u64 = 51 * GIB;

pub(super) fn id(node: usize) -> NodeId {
    NodeId::from_u128(node as u128)
}

pub(super) fn days_ago(days: i64) -> Timestamp {
    "2026-06-01T12:00:00Z".parse::<Timestamp>().unwrap() - SignedDuration::from_hours(24 * days)
}

/// A healthy installation with one node on each of these machines, 1 GiB of content and a new backup. The website runs
/// on the machine `web`.
pub(super) fn installation(machines: &[&str], replicas: usize) -> Facts {
    let layout = layout(machines.len(), replicas);
    let copies = |row: &Vec<u16>| PartitionCopies {
        readable_on: (0..machines.len()).map(id).collect(),
        groups: vec![row.iter().map(|node| id(usize::from(*node))).collect()],
        bytes: GIB / u64::from(PARTITIONS),
        needs_repair: false,
    };
    let host = |name: &str| Host { machine: name.to_owned(), is_own: name == "web", name: name.to_owned() };
    let rebalance = json!({
        "phase": "stable", "epoch": 1, "partitions_done": 0, "partitions_total": 0, "bytes_done": 0, "bytes_total": 0,
        "bytes_per_second": 0, "errors": [], "staged": [],
    });
    Facts {
        now: days_ago(0),
        survey: Survey {
            nodes: (0..machines.len()).map(|number| node(&layout, number)).collect(),
            partitions: layout.table.iter().map(copies).collect(),
            layout: Arc::new(LayoutRecord::settled(layout)),
            replace_after: Some(Duration::from_hours(24)),
            outlook: Outlook::default(),
        },
        hosts: machines.iter().enumerate().map(|(number, name)| (id(number), host(name))).collect(),
        bucket: None,
        names: [].into(),
        rebalance: from_value(rebalance).unwrap(),
        services: Services { has_slots: true, ..Services::default() },
        queue: VideoQueue::default(),
        history: Vec::new(),
        last_backup: Some(LastBackup {
            taken_at: days_ago(1),
            destination: "/backup".into(),
            videos: 1,
            bytes: GIB,
            on_video_disk: Some(false),
        }),
        lost_originals: 0,
        losses: web_svc::operation::machines::verdicts::Losses::default(),
        gap: None,
        first_video_at: None,
        unfinished: Vec::new(),
        mail_trouble: None,
        needs_optimised_build: false,
    }
}

/// Lets a node stop answering, now.
pub(super) fn kill(facts: &mut Facts, number: usize) {
    let node = &mut facts.survey.nodes[number];
    (node.health, node.health_since) = (NodeHealth::Down, Some(facts.now));
    (node.capacity_bytes, node.free_bytes, node.disk) = (0, None, None);
    for partition in &mut facts.survey.partitions {
        partition.readable_on.remove(&id(number));
        for group in &mut partition.groups {
            group.remove(&id(number));
        }
        partition.groups.retain(|group| !group.is_empty());
    }
}

/// Gives the nodes of each group equal content of the first partition, and other content than all other nodes.
pub(super) fn let_differ(facts: &mut Facts, groups: &[&[usize]]) {
    let partition = &mut facts.survey.partitions[0];
    partition.groups = groups.iter().map(|nodes| nodes.iter().copied().map(id).collect::<BTreeSet<_>>()).collect();
    partition.needs_repair = true;
}

/// Partition `p` is on the nodes `p`, `p + 1` and so on.
fn layout(nodes: usize, replicas: usize) -> Layout {
    let row = |first: usize| (0..replicas.min(nodes)).map(|step| (first + step) % nodes).collect::<Vec<_>>();
    let table: Vec<_> = (0..usize::from(PARTITIONS)).map(row).collect();
    let node = |n| json!({"id": id(n), "url": format!("http://n:{n}"), "zone": "z", "weight": 1, "state": "active"});
    let nodes: Vec<_> = (0..nodes).map(node).collect();
    from_value(json!({"epoch": 1, "replicas": replicas, "nodes": nodes, "table": table, "digest": ""})).unwrap()
}

fn node(layout: &Layout, number: usize) -> Node {
    let node = json!({
        "id": id(number), "url": layout.nodes[number].url, "zone": "z", "weight": 1, "state": "active", "health": "up",
        "used_bytes": GIB, "capacity_bytes": 1000 * GIB, "free_bytes": KEPT_BYTES + 300 * GIB,
        "kept_bytes": KEPT_BYTES, "blobs": 1,
        "partitions": layout.partitions_of(id(number)), "staged": false, "disk": "ok",
    });
    from_value(node).unwrap()
}
