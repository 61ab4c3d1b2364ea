//! Two storage nodes, of which one fails.

use std::{path::Path, time::Duration};

use triton_api::rest::cluster::NodeHealth;
use triton_testkit::{Program, StorageNode, WebService, clips, eventually};

use crate::SETTLE_DEADLINE;

/// Runs `tritonctl`. Returns true if it succeeds, and its output.
fn tritonctl(web: &WebService, log: &Path, command: &str) -> (bool, String) {
    let program = Program::ours("tritonctl", log).args(["--server", &web.origin]).args(command.split(' '));
    let (status, output) = program.run(Duration::from_secs(180));
    std::fs::remove_file(log).unwrap();
    (status.success(), output)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_makes_the_remaining_node_writable() {
    let dir = tempfile::tempdir().unwrap();
    let (clip, log) = (clips::clip(dir.path(), "clip.mp4", 1, "160x90"), dir.path().join("log"));
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let mut second = StorageNode::start(None).await;
    let (_, planned) = tritonctl(&web, &log, &format!("node add {} --dry-run", second.url));
    assert!(planned.contains("uploads need both") && !planned.contains("rebalance apply"), "{planned}");
    let (is_added, added) = tritonctl(&web, &log, &format!("node add {}", second.url));
    assert!(is_added && added.contains("uploads need both"), "{added}");
    let before = web.upload(&clip).await.id;
    let cluster = web.client().cluster().await.unwrap();
    assert!(cluster.room_bytes.unwrap() <= cluster.nodes[0].capacity_bytes, "two copies count once");

    let removal = format!("node remove {} --force --apply", second.url);
    let (is_removed, refusal) = tritonctl(&web, &log, &removal);
    assert!(!is_removed && refusal.contains("only 1 active"), "a node that answers keeps its copies: {refusal}");
    second.process.kill();
    let is_down = async || web.client().cluster().await.unwrap().nodes.iter().any(|n| n.health == NodeHealth::Down);
    eventually(SETTLE_DEADLINE, is_down).await;
    let (_, status) = tritonctl(&web, &log, "cluster status");
    assert!(status.contains(&format!("`tritonctl {removal}`")), "{status}");
    let (is_removed, removed) = tritonctl(&web, &log, &removal);
    assert!(is_removed, "{removed}");

    for id in [before, web.upload(&clip).await.id] {
        let download = reqwest::get(format!("{}/api/v1/videos/{id}/download", web.origin)).await.unwrap();
        assert!(download.bytes().await.unwrap() == std::fs::read(&clip).unwrap());
    }
    assert_eq!(web.client().cluster().await.unwrap().warnings, Vec::<String>::new());
}
