//! The steps of docs/run/cluster-secret.md, while viewers watch at every running web service.

use std::{fs, path::Path};

use triton_api::{NodeUrl, ProblemType, secret::ClusterSecret};
use triton_client::{Caller, NodeClient, WebClient};
use triton_testkit::{Etcd, Process, Program, WebService, clips, free_port};

use super::changing_cluster::{BackgroundViewer, Fixture};
use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::hls_viewer::Viewer};

const OLD: &str = "the old secret of this cluster";
const NEW: &str = "the new secret of this cluster";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn secret_changes_during_playback_from_nodes_with_tls() {
    let temporary = tempfile::tempdir().unwrap();
    let dir = temporary.path();
    write_settings(dir, OLD, None);
    let etcd = Etcd::start(1).await;
    let mut nodes = [TlsNode::start(dir, "a").await, TlsNode::start(dir, "b").await];
    let [mut early, mut late] = sites_with_video(dir, &etcd, &nodes).await;

    // One web service takes each step before the nodes, and the other one after them.
    for (first, second) in [(OLD, Some(NEW)), (NEW, Some(OLD)), (NEW, None)] {
        write_settings(dir, first, second);
        let late_viewer = BackgroundViewer::start(&late);
        restart(&mut early.web).await;
        let early_viewer = BackgroundViewer::start(&early);
        early_viewer.wait_rounds(0).await;
        for node in &mut nodes {
            node.restart().await;
            tokio::join!(early_viewer.wait_rounds(1), late_viewer.wait_rounds(1));
        }
        assert_eq!(late_viewer.end().await, Vec::<String>::new(), "{first}, {second:?}");
        WebClient::new(caller(first), &late.web.origin).nodes().await.unwrap();
        restart(&mut late.web).await;
        assert_eq!(early_viewer.end().await, Vec::<String>::new(), "{first}, {second:?}");
    }

    for site in [&early, &late] {
        assert_eq!(Viewer::new(&site.web.origin).watch(&site.paths).await.unwrap(), site.before);
        let refusal = WebClient::new(caller(OLD), &site.web.origin).nodes().await.unwrap_err();
        assert_eq!(refusal.problem_type(), Some(ProblemType::Unauthorized));
    }
    // This caller trusts the new certificates, so its old signature reaches the nodes.
    let outdated = OLD.parse::<ClusterSecret>().unwrap().also_accepting(&NEW.parse().unwrap());
    let outdated = Caller::untraced(Some(outdated)).unwrap();
    for node in &nodes {
        let refusal = NodeClient::new(outdated.clone(), node.url.clone()).with_tls(true).info().await.unwrap_err();
        assert_eq!(refusal.problem_type(), Some(ProblemType::Unauthorized));
    }
}

struct TlsNode {
    url: NodeUrl,
    process: Process,
}

impl TlsNode {
    async fn start(dir: &Path, name: &str) -> Self {
        let listen = format!("127.0.0.1:{}", free_port());
        let url: NodeUrl = format!("http://{listen}").parse().unwrap();
        let program = Program::ours("storage-svc", dir.join(format!("{name}.log"))).arg(dir.join(name));
        let mut process = with_settings(dir, program.args(["--require-tls", "--listen", &listen])).start();
        process.wait_ready(&url.join("/readyz"), SETTLE_DEADLINE).await;
        Self { url, process }
    }

    async fn restart(&mut self) {
        self.process.terminate(SETTLE_DEADLINE);
        self.process.restart();
        self.process.wait_ready(&self.url.join("/readyz"), SETTLE_DEADLINE).await;
    }
}

/// Two web services without a cache, so that every read reaches a node.
async fn sites_with_video(dir: &Path, etcd: &Etcd, nodes: &[TlsNode]) -> [Fixture; 2] {
    let urls: Vec<NodeUrl> = nodes.iter().map(|node| node.url.clone()).collect();
    let args = ["--metadata", &etcd.url(), "--cache-bytes", "0"];
    let start = || WebService::start_on_with(&urls, &args, |program| with_settings(dir, program));
    let first = start().await;
    let id = first.upload(&clips::clip(dir, "clip.mp4", 1, "160x90")).await.id;
    first.ready(id, READY_DEADLINE).await;
    let viewer = Viewer::new(&first.origin);
    let paths = viewer.paths(id).await;
    let before = viewer.watch(&paths).await.unwrap();
    assert!(!before.is_empty());
    [first, start().await].map(|web| Fixture { nodes: Vec::new(), web, paths: paths.clone(), before: before.clone() })
}

async fn restart(web: &mut WebService) {
    web.process.terminate(SETTLE_DEADLINE);
    web.restart().await;
}

fn write_settings(dir: &Path, first: &str, second: Option<&str>) {
    fs::write(dir.join("cluster.secret"), first).unwrap();
    let mut settings = String::from("export TRITON_CLUSTER_SECRET_FILE=cluster.secret");
    if let Some(second) = second {
        fs::write(dir.join("second.secret"), second).unwrap();
        settings.push_str(" TRITON_SECOND_SECRET_FILE=second.secret");
    }
    fs::write(dir.join("settings"), settings).unwrap();
}

/// Lets the program read its settings at each start, like a unit of systemd.
fn with_settings(dir: &Path, program: Program) -> Program {
    program.under("sh", ["-c", r#"cd "$0" && . ./settings && exec "$@""#, dir.to_str().unwrap()])
}

fn caller(secret: &str) -> Caller {
    Caller::untraced(Some(secret.parse().unwrap())).unwrap()
}
