//! Four storage nodes with three replicas. Nodes fail, join and leave while a viewer reads.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use tokio::task::JoinHandle;
use triton_api::{
    NodeUrl,
    rest::{
        cluster::NewNode,
        rebalance::{ApplyRequest, RebalancePhase},
    },
};
use triton_http::long_timer::SHORT_TIMERS;
use triton_testkit::{StorageNode, WebService, clips, eventually};

use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::hls_viewer::{Segments, Viewer},
};

/// The pause of a viewer between two files. Without it, the reads would leave the services no processor time.
const PAUSE: Duration = Duration::from_millis(5);

pub(crate) struct Fixture {
    pub(crate) nodes: Vec<StorageNode>,
    pub(crate) web: WebService,
    pub(crate) paths: Vec<String>,
    pub(crate) before: Segments,
}

/// Starts four nodes with a ready video.
pub(crate) async fn four_nodes(args: &[&str]) -> Fixture {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 14, "640x360");
    let mut nodes = Vec::new();
    for _ in 0..4 {
        nodes.push(StorageNode::start(None).await);
    }
    let urls: Vec<NodeUrl> = nodes.iter().map(|node| node.url.clone()).collect();
    let args: Vec<&str> = ["--reclaim-grace-seconds", "1"].into_iter().chain(args.iter().copied()).collect();
    let web = WebService::start_on_with(&urls, &args, |program| program.env(SHORT_TIMERS, "1")).await;
    let video = web.upload(&clip).await;
    let video = web.ready(video.id, READY_DEADLINE).await;
    let viewer = Viewer::new(&web.origin);
    let paths = viewer.paths(video.id).await;
    let before = viewer.watch(&paths).await.unwrap();
    assert!(paths.len() > 12, "{paths:?}");
    Fixture { nodes, web, paths, before }
}

/// A viewer that reads the whole video repeatedly in the background.
pub(crate) struct BackgroundViewer {
    stop: Arc<AtomicBool>,
    rounds: Arc<AtomicU64>,
    watching: JoinHandle<Vec<String>>,
}

impl BackgroundViewer {
    pub(crate) fn start(fixture: &Fixture) -> Self {
        let (stop, rounds) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicU64::new(0)));
        let (viewer, paths, before) = (Viewer::new(&fixture.web.origin), fixture.paths.clone(), fixture.before.clone());
        let (stopped, counted) = (Arc::clone(&stop), Arc::clone(&rounds));
        let watching = tokio::spawn(async move {
            let mut failures = Vec::new();
            while !stopped.load(Ordering::Relaxed) {
                for path in &paths {
                    match viewer.watch(std::slice::from_ref(path)).await {
                        Ok(now) if now[path] == before[path] => {}
                        Ok(_) => failures.push(format!("{path}: the bytes differ from the first read")),
                        Err(error) => failures.push(error),
                    }
                    tokio::time::sleep(PAUSE).await;
                }
                counted.fetch_add(1, Ordering::Relaxed);
            }
            failures
        });
        Self { stop, rounds, watching }
    }

    /// Waits for this many more complete rounds.
    pub(crate) async fn wait_rounds(&self, more: u64) {
        let goal = self.rounds.load(Ordering::Relaxed) + more + 1;
        eventually(SETTLE_DEADLINE, || async { self.rounds.load(Ordering::Relaxed) >= goal }).await;
    }

    pub(crate) async fn end(self) -> Vec<String> {
        self.stop.store(true, Ordering::Relaxed);
        self.watching.await.unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_read_fails_while_any_one_node_is_killed() {
    let mut fixture = four_nodes(&[]).await;
    let viewer = BackgroundViewer::start(&fixture);
    for node in &mut fixture.nodes {
        node.process.kill();
        viewer.wait_rounds(2).await;
        node.restart().await;
        viewer.wait_rounds(1).await;
    }
    assert_eq!(viewer.end().await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_are_added_and_drained_without_failed_reads_or_unnecessary_copies() {
    let fixture = four_nodes(&[]).await;
    let viewer = BackgroundViewer::start(&fixture);
    viewer.wait_rounds(1).await;
    let client = fixture.web.client();

    let fifth = StorageNode::start(None).await;
    client.add_node(&NewNode { url: fifth.url.clone(), zone: None, weight: None }).await.unwrap();
    migrate(&fixture.web).await;
    assert!(fifth.client().info().await.unwrap().blobs > 0, "nothing moved to the fifth node");

    let leaving = &fixture.nodes[1];
    client.drain_node(leaving.id).await.unwrap();
    migrate(&fixture.web).await;
    let drained = leaving.client().info().await.unwrap();
    assert_eq!((drained.blobs, drained.used_bytes), (0, 0), "the drained node is not empty");
    viewer.wait_rounds(1).await;
    assert_eq!(viewer.end().await, Vec::<String>::new());

    client.remove_node(leaving.id, false).await.unwrap();
    assert!(client.nodes().await.unwrap().items.iter().all(|node| node.id != leaving.id));
    let after = Viewer::new(&fixture.web.origin).watch(&fixture.paths).await.unwrap();
    assert_eq!(after, fixture.before);
}

/// Plans and runs a migration, and checks that it moves only the planned bytes.
async fn migrate(web: &WebService) {
    let client = web.client();
    let plan = client.rebalance_plan().await.unwrap();
    assert_eq!(plan.replicas_to_move, plan.replicas_to_move_min, "{plan:?}");
    assert!(plan.bytes_to_move > 0, "{plan:?}");
    let stale = client
        .rebalance_apply(ApplyRequest { epoch: Some(triton_api::Epoch::new(99)), ..ApplyRequest::default() })
        .await;
    assert!(stale.is_err(), "a plan for another epoch was applied");
    let started =
        client.rebalance_apply(ApplyRequest { epoch: Some(plan.epoch), ..ApplyRequest::default() }).await.unwrap();
    assert!(started.phase == RebalancePhase::Migrating, "{started:?}");
    let mut bytes_done = 0;
    let began = std::time::Instant::now();
    loop {
        let now = client.rebalance().await.unwrap();
        bytes_done = bytes_done.max(now.bytes_done);
        if now.phase == RebalancePhase::Stable {
            assert_eq!(now.epoch, plan.epoch.next());
            break;
        }
        assert!(began.elapsed() < SETTLE_DEADLINE, "{now:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    #[expect(clippy::cast_precision_loss, reason = "a ratio")]
    let ratio = bytes_done as f64 / plan.bytes_to_move as f64;
    assert!(ratio <= 1.02, "moved {bytes_done} of {} planned bytes", plan.bytes_to_move);
}
