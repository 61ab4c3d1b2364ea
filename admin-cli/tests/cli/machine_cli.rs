use serde_json::json;
use triton_api::{
    NodeId,
    rest::{
        cluster::{Node, NodeHealth},
        rebalance::{Rebalance, RebalancePhase, RebalancePlan},
    },
};

use crate::{
    doctor_cli::{HEALTH, health},
    rebalance_cli::{APPLY, NODES, PLAN, STATE, node, nodes, plan, state},
    run,
    scripted_server::Server,
};

/// Two cloned machines with the same host name. The first one has two disks.
fn disks() -> Vec<Node> {
    let disk = |first_byte: u128, url: &str, machine: &str| Node {
        id: NodeId::from_u128(first_byte << 120),
        url: url.parse().unwrap(),
        machine: Some(machine.to_owned()),
        ..node(false)
    };
    vec![
        disk(0xda, "http://one.test:8091", "debian+11"),
        disk(0xdb, "http://two.test:8091", "debian+22"),
        disk(0xdc, "http://one.test:8092", "debian+11"),
    ]
}

fn machine_path(disk: usize) -> String {
    format!("/api/v1/admin/nodes/{}/machine", disks()[disk].id)
}

/// The Machines page of this server calls the second machine "gym".
async fn cluster() -> Server {
    let server = Server::start().await;
    let mut verdicts = health("good");
    verdicts["machines"][0]["nodes"] = json!([disks()[1]]);
    server.on(NODES, 200, &nodes(disks())).on(HEALTH, 200, &verdicts);
    server
}

/// Scripts the removal of "gym", whose rebalance reaches the state `end`.
async fn removal(end: &Rebalance) -> Server {
    let server = cluster().await;
    let mut remaining = disks();
    let removed = remaining.remove(1);
    server.on(&format!("DELETE {}", machine_path(1)), 202, &nodes(vec![removed])).on(NODES, 200, &nodes(remaining));
    let warnings = vec!["A disk lacks 6 MiB.".to_owned()];
    server.on(PLAN, 200, &RebalancePlan { nodes: Vec::new(), warnings, ..plan(&["remove"]) });
    server.on(APPLY, 202, &state(RebalancePhase::Migrating, 7)).on(STATE, 200, end);
    server
}

#[tokio::test]
async fn node_list_groups_the_nodes_by_machine() {
    let listed = run(&cluster().await.url, &["node", "list"]).await;
    let last_column: Vec<_> = listed.stdout.lines().filter_map(|line| line.split(' ').next_back()).collect();
    assert_eq!(last_column, ["MACHINE", "debian+11", "debian+11", "debian+22"]);
}

#[tokio::test]
async fn node_list_says_why_a_node_is_down() {
    let server = Server::start().await;
    let down = Node { health: NodeHealth::Down, ..node(false) };
    let replaced = Node { found_instead: Some(disks()[0].id), ..down.clone() };
    server.on(NODES, 200, &nodes(vec![Node { wrong_secret: true, ..down }, replaced]));
    let listed = run(&server.url, &["node", "list"]).await;
    for part in ["down (wrong secret)", "down (node da000000"] {
        assert_eq!(listed.stdout.matches(part).count(), 1, "{part} in {}", listed.stdout);
    }
}

#[tokio::test]
async fn every_name_of_a_machine_finds_it() {
    for (name, disk) in [("debian+11", 0), ("one.test", 0), ("gym", 1), ("DB000000", 1), ("http://one.test:8092", 2)] {
        let server = cluster().await;
        let drain = format!("POST {}/drain", machine_path(disk));
        server.on(&drain, 200, &plan(&["drain"]));
        let dry = run(&server.url, &["machine", "drain", name, "--dry-run"]).await;
        assert_eq!(dry.code, 0, "{name}: {}", dry.stderr);
        assert_eq!(server.changes(), [format!("{drain}?dry_run=true")]);
    }
}

#[tokio::test]
async fn ambiguous_or_unknown_name_changes_nothing() {
    let server = cluster().await;
    for (name, code) in [("debian", 2), ("db", 3), ("", 3)] {
        assert_eq!(run(&server.url, &["machine", "remove", name]).await.code, code, "{name}");
    }
    assert!(server.changes().is_empty());
}

#[tokio::test]
async fn one_command_removes_a_machine() {
    let server = removal(&state(RebalancePhase::Stable, 8)).await;
    let removed = run(&server.url, &["machine", "remove", "gym", "--force"]).await;
    assert_eq!(removed.stdout, "Removed machine gym.\n", "{}", removed.stderr);
    assert_eq!(server.changes(), [&format!("DELETE {}?force=true", machine_path(1)), PLAN, APPLY]);
}

#[tokio::test]
async fn applying_prints_the_warnings_even_with_json() {
    let server = removal(&state(RebalancePhase::Stable, 8)).await;
    let removed = run(&server.url, &["--json", "machine", "remove", "gym"]).await;
    assert_eq!(removed.stderr, "warning: A disk lacks 6 MiB.\n");
}

#[tokio::test]
async fn removal_that_pauses_for_room_fails_and_names_the_full_node() {
    let server = removal(&Rebalance { full_nodes: vec![disks()[2].id], ..state(RebalancePhase::Paused, 7) }).await;
    let stuck = run(&server.url, &["machine", "remove", "gym"]).await;
    assert_eq!((stuck.code, stuck.stdout.as_str()), (1, ""));
    assert!(stuck.stderr.contains("no room on http://one.test:8092."), "{}", stuck.stderr);
}
