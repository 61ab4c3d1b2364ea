//! Four storage nodes with three replicas, a ready video, and a viewer that reads it.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use tokio::task::JoinHandle;
use triton_api::NodeUrl;
use triton_testkit::{StorageNode, WebService, clips, eventually};

use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::hls_viewer::{Segments, Viewer},
};

/// The pause of a viewer between two files. Without it, the reads would leave the services no processor time.
const PAUSE: Duration = Duration::from_millis(40);

pub(crate) struct Fixture {
    pub(crate) nodes: Vec<StorageNode>,
    pub(crate) web: WebService,
    pub(crate) paths: Vec<String>,
    pub(crate) before: Segments,
}

/// Starts four nodes with a ready video.
pub(crate) async fn four_nodes(args: &[&str]) -> Fixture {
    let mut nodes = Vec::new();
    for _ in 0..4 {
        nodes.push(StorageNode::start(None).await);
    }
    with_video(nodes, args).await
}

/// Starts a web service with a ready video on these nodes.
pub(crate) async fn with_video(nodes: Vec<StorageNode>, args: &[&str]) -> Fixture {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 14, "640x360");
    let urls: Vec<NodeUrl> = nodes.iter().map(|node| node.url.clone()).collect();
    let args: Vec<&str> = ["--reclaim-grace-seconds", "1"].into_iter().chain(args.iter().copied()).collect();
    let web = WebService::start_on(&urls, &args).await;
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
