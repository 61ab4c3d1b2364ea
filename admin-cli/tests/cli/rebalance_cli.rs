use triton_api::{
    Epoch, NodeId, Page, ProblemType,
    rest::{
        cluster::{Node, NodeHealth},
        layout::NodeState,
        rebalance::{FinishedRebalance, LostBlob, PlannedDisk, PlannedNode, Rebalance, RebalancePhase, RebalancePlan},
        storage::DiskState,
    },
};

use crate::{run, scripted_server::Server};

pub(crate) const NODES: &str = "GET /api/v1/admin/nodes";
const ADD: &str = "POST /api/v1/admin/nodes";
pub(crate) const STATE: &str = "GET /api/v1/admin/rebalance";
pub(crate) const PLAN: &str = "POST /api/v1/admin/rebalance/plan";
pub(crate) const APPLY: &str = "POST /api/v1/admin/rebalance/apply";

pub(crate) fn node(staged: bool) -> Node {
    Node {
        id: NodeId::from_u128(0x5b7b_0000_0000_4000_8000_0000_0000_0001),
        url: "http://127.0.0.1:8095".parse().unwrap(),
        zone: "default".to_owned(),
        machine: None,
        same_disk_as: None,
        weight: 100,
        tls: false,
        state: NodeState::Active,
        health: NodeHealth::Up,
        health_since: None,
        wrong_secret: false,
        clock_differs: false,
        outdated: false,
        found_instead: None,
        used_bytes: 0,
        capacity_bytes: 1 << 30,
        free_bytes: None,
        kept_bytes: None,
        blobs: 0,
        partitions: if staged { 0 } else { 614 },
        staged,
        quarantined: 0,
        orphans: 0,
        reconciling: false,
        disk: Some(DiskState::Full),
        scrub: None,
        version: None,
        commit: None,
    }
}

pub(crate) fn nodes(items: Vec<Node>) -> Page<Node> {
    Page { items, next_cursor: None }
}

pub(crate) fn state(phase: RebalancePhase, epoch: u64) -> Rebalance {
    Rebalance {
        phase,
        epoch: Epoch::new(epoch),
        partitions_done: 5,
        partitions_total: 614,
        bytes_done: 10,
        bytes_total: 1000,
        bytes_per_second: 100,
        eta_seconds: Some(10),
        errors: Vec::new(),
        staged: Vec::new(),
        reason: None,
        aborting: false,
        full_nodes: Vec::new(),
        last: None,
    }
}

pub(crate) fn plan(changes: &[&str]) -> RebalancePlan {
    RebalancePlan {
        epoch: Epoch::new(7),
        changes: changes.iter().map(|&change| change.to_owned()).collect(),
        replicas_to_move: 614,
        replicas_to_move_min: 614,
        bytes_to_move: 1000,
        balance_before: 1.0,
        balance_after: 1.001,
        replicas_wanted: 3,
        replicas_before: 3,
        replicas_after: 3,
        partitions_lost: 0,
        videos_lost: Vec::new(),
        nodes: vec![PlannedNode {
            id: node(true).id,
            partitions_before: 0,
            partitions_after: 614,
            bytes_in: 1000,
            url: Some(node(true).url),
            disk: None,
        }],
        usable_bytes_after: None,
        warnings: Vec::new(),
    }
}

#[tokio::test]
async fn adding_a_node_plans_applies_and_follows_a_rebalance() {
    let server = Server::start().await;
    server.on(ADD, 201, &node(true)).on(PLAN, 200, &plan(&["add http://127.0.0.1:8095"]));
    server.on(APPLY, 202, &state(RebalancePhase::Migrating, 7));
    server.on(STATE, 200, &state(RebalancePhase::Migrating, 7)).on(STATE, 200, &state(RebalancePhase::Paused, 7));
    // The server restarts during the rebalance, and the command keeps waiting.
    server.on_problem(STATE, ProblemType::Unavailable, "Starting.").on(STATE, 200, &state(RebalancePhase::Stable, 8));
    server.on(NODES, 200, &nodes(vec![node(false)]));
    let added = run(&server.url, &["--json", "node", "add", "http://127.0.0.1:8095", "--zone", "b"]).await;
    assert_eq!(added.code, 0, "{}", added.stderr);
    assert_eq!(added.json(), serde_json::to_value(node(false)).unwrap());
    assert_eq!(server.changes(), [ADD, PLAN, APPLY]);
    let bodies: Vec<_> = server.seen().into_iter().filter(|seen| !seen.body.is_empty()).map(|seen| seen.body).collect();
    assert_eq!(bodies, [r#"{"url":"http://127.0.0.1:8095","zone":"b"}"#, r#"{"epoch":7}"#]);
}

#[tokio::test]
async fn dry_run_prints_the_plan_and_changes_nothing() {
    let server = Server::start().await;
    let path = format!("/api/v1/admin/nodes/{}", node(false).id);
    let shown = plan(&["a change"]);
    server.on(NODES, 200, &nodes(vec![node(false)])).on(ADD, 200, &shown).on(APPLY, 200, &shown);
    for request in [format!("POST {path}/drain"), format!("PATCH {path}"), format!("DELETE {path}")] {
        server.on(&request, 200, &shown);
    }
    let lines = [
        (vec!["node", "add", "http://127.0.0.1:8095", "--dry-run"], format!("{ADD}?dry_run=true")),
        (vec!["node", "drain", "5b7b", "--dry-run"], format!("POST {path}/drain?dry_run=true")),
        (vec!["node", "set", "5b7b", "--weight", "7", "--dry-run"], format!("PATCH {path}?dry_run=true")),
        (vec!["node", "remove", "5b7b", "--dry-run"], format!("DELETE {path}?dry_run=true&force=false")),
        (vec!["rebalance", "spread", "--dry-run"], format!("{APPLY}?dry_run=true")),
        (vec!["rebalance", "apply", "--dry-run"], format!("{APPLY}?dry_run=true")),
    ];
    for (position, (line, request)) in lines.iter().enumerate() {
        let dry = run(&server.url, line).await;
        assert_eq!(dry.code, 0, "{line:?}: {}", dry.stderr);
        assert!(
            dry.stdout.contains("a change") && dry.stderr.contains("Nothing was changed"),
            "{line:?}: {}",
            dry.stdout
        );
        let json = run(&server.url, &[&["--json"], line.as_slice()].concat()).await;
        assert_eq!(json.json(), serde_json::to_value(&shown).unwrap(), "{line:?}");
        assert_eq!(server.changes()[2 * position..], [request.clone(), request.clone()]);
    }
}

#[tokio::test]
async fn losses_are_listed_and_must_be_accepted() {
    let server = Server::start().await;
    let remove = format!("DELETE /api/v1/admin/nodes/{}", node(false).id);
    let lossy = RebalancePlan { partitions_lost: 512, replicas_wanted: 1, ..plan(&["give up and remove"]) };
    let video_id = triton_api::VideoId::generate();
    let blob = LostBlob { key: format!("v/{video_id}/0/original-000001").parse().unwrap(), video_id };
    let losses = Page { items: vec![blob.clone()], next_cursor: Some("x:7".to_owned()) };
    server.on(NODES, 200, &nodes(vec![node(false)])).on(&remove, 200, &lossy).on(PLAN, 200, &lossy);
    server.on("GET /api/v1/admin/rebalance/losses", 200, &losses);
    let dry = run(&server.url, &["node", "remove", "5b7b", "--force", "--dry-run"]).await;
    assert!(dry.stdout.contains("512 partitions") && dry.stdout.contains("--accept-loss"), "{}", dry.stdout);
    assert!(dry.stderr.contains(blob.key.as_str()), "{}", dry.stderr);
    let listed = run(&server.url, &["rebalance", "losses"]).await;
    assert!(listed.stdout.contains(blob.key.as_str()) && listed.stdout.contains("--cursor x:7"), "{}", listed.stdout);
    server.on(APPLY, 202, &state(RebalancePhase::Migrating, 7));
    let begun = run(&server.url, &["rebalance", "apply", "--accept-loss", "--no-wait"]).await;
    assert_eq!(begun.code, 0, "{}", begun.stderr);
    let body = server.seen().into_iter().rev().find(|seen| seen.line == APPLY).unwrap().body;
    assert_eq!(body, r#"{"epoch":7,"accept_loss":true}"#);
}

#[tokio::test]
async fn status_shows_the_result_of_the_last_rebalance() {
    let server = Server::start().await;
    let last = FinishedRebalance {
        from: Epoch::new(6),
        to: Epoch::new(7),
        aborting: false,
        partitions_done: 614,
        partitions_total: 614,
        bytes_done: 50 << 20,
        bytes_total: 50 << 20,
        bytes_per_second: 5 << 20,
        started_at: "2026-11-24T10:00:00Z".parse().unwrap(),
        ended_at: "2026-11-24T10:00:15Z".parse().unwrap(),
        errors: Vec::new(),
        reason: None,
    };
    server.on(STATE, 200, &Rebalance { last: Some(last), ..state(RebalancePhase::Stable, 7) });
    let shown = run(&server.url, &["rebalance", "status"]).await;
    for part in ["epoch 6 to 7", "614 partitions, 50 MiB in 15 s (5.0 MiB/s)"] {
        assert!(shown.stdout.contains(part), "{part} in {}", shown.stdout);
    }
}

#[tokio::test]
async fn draining_takes_a_prefix_and_can_return_at_once() {
    let server = Server::start().await;
    let drain = format!("POST /api/v1/admin/nodes/{}/drain", node(false).id);
    server.on(NODES, 200, &nodes(vec![node(false)])).on(&drain, 200, &node(true));
    server.on(PLAN, 200, &plan(&["drain"])).on(APPLY, 202, &state(RebalancePhase::Migrating, 7));
    let drained = run(&server.url, &["node", "drain", "5b7b", "--no-wait"]).await;
    assert_eq!(drained.code, 0, "{}", drained.stderr);
    assert!(drained.stderr.contains("1000 B to move"), "{}", drained.stderr);
    assert_eq!(server.changes(), [drain.as_str(), PLAN, APPLY]);
    assert_eq!(run(&server.url, &["node", "drain", "ffff"]).await.code, 3);
    let staged = run(&server.url, &["node", "drain", "http://127.0.0.1:8095", "--stage"]).await;
    assert!(staged.code == 0 && staged.stdout.contains("active (staged)"), "{}", staged.stdout);
    assert!(staged.stdout.contains("up (disk full)"), "{}", staged.stdout);
    assert_eq!(server.changes().len(), 4, "staging alone changes nothing else");
}

#[tokio::test]
async fn aborted_rebalance_fails_the_command_that_follows_it() {
    let server = Server::start().await;
    server.on(ADD, 201, &node(true)).on(PLAN, 200, &plan(&["add"]));
    server.on(APPLY, 202, &state(RebalancePhase::Migrating, 7)).on(STATE, 200, &state(RebalancePhase::Stable, 9));
    // An abort ends in a newer epoch, and the new node stores nothing.
    server.on(NODES, 200, &nodes(vec![node(true)]));
    let added = run(&server.url, &["node", "add", "http://127.0.0.1:8095"]).await;
    assert!(added.code == 1 && added.stderr.contains("aborted"), "{}", added.stderr);
}

#[tokio::test]
async fn applying_an_empty_plan_succeeds() {
    let server = Server::start().await;
    server.on(PLAN, 200, &plan(&[])).on(STATE, 200, &state(RebalancePhase::Stable, 7));
    let applied = run(&server.url, &["rebalance", "apply"]).await;
    assert_eq!(applied.code, 0);
    assert!(applied.stderr.contains("there is nothing to do"), "{}", applied.stderr);
    assert_eq!(server.changes(), [PLAN]);
}

#[tokio::test]
async fn applying_another_epoch_than_that_of_the_plan_is_refused() {
    let server = Server::start().await;
    server.on(PLAN, 200, &plan(&["drain"])).on_problem(APPLY, ProblemType::PreconditionFailed, "Epoch 8 is in force.");
    let other = run(&server.url, &["rebalance", "apply", "--epoch", "6"]).await;
    assert!(other.code == 1 && other.stderr.contains("The plan has epoch 7, not 6"), "{}", other.stderr);
    assert_eq!(server.changes(), [PLAN]);
    let raced = run(&server.url, &["rebalance", "apply", "--epoch", "7"]).await;
    assert!(raced.code == 1 && raced.stderr.contains("rebalance plan"), "{}", raced.stderr);
    assert!(raced.stderr.contains("stay staged"), "{}", raced.stderr);
}

#[tokio::test]
async fn changes_may_be_applied_after_a_server_error() {
    let server = Server::start().await;
    server.on(PLAN, 200, &plan(&["drain"])).on_problem(APPLY, ProblemType::Internal, "Something broke.");
    let broken = run(&server.url, &["rebalance", "apply"]).await;
    assert!(broken.code == 1 && broken.stderr.contains("Something broke."), "{}", broken.stderr);
    assert!(!broken.stderr.contains("stay staged"), "{}", broken.stderr);
}

#[tokio::test]
async fn plan_shows_the_amount_to_move() {
    let server = Server::start().await;
    server.on(PLAN, 200, &plan(&["drain http://127.0.0.1:8095"]));
    let shown = run(&server.url, &["rebalance", "plan"]).await;
    for part in ["614 (at least 614)", "1000 B", "1.001 after", "rebalance apply --epoch 7"] {
        assert!(shown.stdout.contains(part), "{part} in {}", shown.stdout);
    }
}

#[tokio::test]
async fn pause_resume_and_abort_show_the_state() {
    let server = Server::start().await;
    for (word, phase) in
        [("pause", RebalancePhase::Paused), ("resume", RebalancePhase::Migrating), ("abort", RebalancePhase::Stable)]
    {
        server.on(&format!("POST /api/v1/admin/rebalance/{word}"), 200, &state(phase, 7));
        let shown = run(&server.url, &["rebalance", word]).await;
        assert_eq!(shown.code, 0, "{}", shown.stderr);
        assert!(shown.stdout.starts_with("Phase"), "{}", shown.stdout);
    }
}

#[tokio::test]
async fn removal_of_a_node_with_content_explains_the_next_step() {
    let server = Server::start().await;
    let remove = format!("DELETE /api/v1/admin/nodes/{}", node(false).id);
    server.on(NODES, 200, &nodes(vec![node(false)])).on(&remove, 204, &());
    let staged = run(&server.url, &["node", "remove", "5b7b", "--force"]).await;
    assert!(staged.code == 0 && staged.stderr.contains("rebalance apply"), "{}", staged.stderr);
    assert_eq!(server.changes(), [format!("{remove}?force=true")]);

    let server = Server::start().await;
    server.on(NODES, 200, &nodes(vec![node(false)])).on(NODES, 200, &nodes(Vec::new())).on(&remove, 204, &());
    let removed = run(&server.url, &["node", "remove", "5b7b"]).await;
    assert!(removed.stderr.starts_with("Removed node 5b7b"), "{}", removed.stderr);
}

#[tokio::test]
async fn plan_shows_how_full_each_node_will_be() {
    let server = Server::start().await;
    let mut crowded = plan(&["drain"]);
    crowded.usable_bytes_after = Some(30 << 20);
    crowded.warnings = vec!["It does not fit.".to_owned()];
    crowded.nodes[0].disk = Some(PlannedDisk {
        capacity_bytes: 200,
        before_bytes: 160,
        peak_bytes: 220,
        after_bytes: 201,
        missing_bytes: 22,
    });
    server.on(PLAN, 200, &crowded);
    let shown = run(&server.url, &["rebalance", "plan"]).await;
    let words = shown.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in ["80% 110% 101% http://127.0.0.1:8095", "Usable space 30 MiB", "warning: It does not fit."] {
        assert!(words.contains(part), "{part} in {}", shown.stdout);
    }
}

#[tokio::test]
async fn spread_applies_the_epoch_of_its_plan() {
    let server = Server::start().await;
    server.on(APPLY, 200, &plan(&["spread"])).on(APPLY, 202, &state(RebalancePhase::Migrating, 7));
    let begun = run(&server.url, &["rebalance", "spread", "--no-wait"]).await;
    assert_eq!(begun.code, 0, "{}", begun.stderr);
    let bodies: Vec<_> = server.seen().into_iter().map(|seen| seen.body).collect();
    assert_eq!(bodies, [r#"{"epoch":null,"spread":true}"#, r#"{"epoch":7,"spread":true}"#]);
}

#[tokio::test]
async fn spread_starts_nothing_if_there_is_nothing_to_mend() {
    let server = Server::start().await;
    server.on(APPLY, 200, &plan(&[])).on(STATE, 200, &state(RebalancePhase::Stable, 7));
    let spread = run(&server.url, &["rebalance", "spread"]).await;
    assert!(spread.code == 0 && spread.stderr.contains("nothing to mend"), "{}", spread.stderr);
    assert_eq!(server.changes(), [format!("{APPLY}?dry_run=true")]);
}
