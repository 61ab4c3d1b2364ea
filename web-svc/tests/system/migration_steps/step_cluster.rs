//! A cluster of real processes with simulated users, and the file that selects the next step to fail.

use std::{path::PathBuf, sync::Arc, time::Duration};

use tempfile::TempDir;
use tokio::{sync::watch, task::JoinHandle, time::Instant};
use triton_api::{
    NodeUrl,
    rest::{layout::LayoutRecord, rebalance::RebalancePhase},
};
use triton_client::{ClientError, NodeClient, WebClient};
use triton_http::{
    MigrationStep,
    migration_step::{FAIL_FILE, Side},
};
use triton_testkit::{StorageNode, WebService, caller, eventually};

use super::blob_users::BlobUsers;

/// Long enough for a busy machine.
pub(crate) const DEADLINE: Duration = Duration::from_secs(180);
/// The pause between two checks.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The pause between two reads of the layout, each from the next node. Parsing it takes long in a debug build.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(60);
/// The number of blobs before the first migration.
const BLOBS: u64 = 160;
/// A rate limit with which a migration takes a few seconds, so that processes can be killed during it.
const PULL_BYTES_PER_SECOND: &str = "400000";

/// Four nodes in the layout, one spare node, and one web service.
pub(crate) struct StepCluster {
    pub(crate) nodes: Vec<StorageNode>,
    pub(crate) users: BlobUsers,
    web: WebService,
    fail_file: PathBuf,
    armed: Option<MigrationStep>,
    follower: JoinHandle<()>,
    _dir: TempDir,
}

impl StepCluster {
    pub(crate) async fn start() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let fail_file = dir.path().join("fail");
        let mut nodes = Vec::new();
        for _ in 0..5 {
            nodes.push(StorageNode::start_with(None, |program| program.env(FAIL_FILE, &fail_file)).await);
        }
        let urls: Vec<&str> = nodes[..4].iter().map(|node| node.url.as_str()).collect();
        let storage = urls.join(",");
        let arguments = [
            ["--storage", &storage],
            ["--transcode-slots", "0"],
            ["--reclaim-grace-seconds", "1"],
            ["--replace-after-seconds", "0"],
            ["--rebalance-bytes-per-second", PULL_BYTES_PER_SECOND],
        ];
        let web = WebService::start_with(arguments.as_flattened(), |program| program.env(FAIL_FILE, &fail_file)).await;
        let known = nodes[0].client().layout().await.unwrap().unwrap();
        let (sender, layout) = watch::channel(Arc::new(known));
        let follower = tokio::spawn(follow(nodes.iter().map(|node| node.url.clone()).collect(), sender));
        let users = BlobUsers::start(layout, BLOBS).await;
        Self { nodes, users, web, fail_file, armed: None, follower, _dir: dir }
    }

    /// A client of the web service.
    pub(crate) fn web(&self) -> WebClient {
        self.web.client()
    }

    /// Arms a step: the first process that reaches it dies there.
    pub(crate) fn arm(&mut self, step: MigrationStep) {
        assert!(!self.fail_file.exists(), "{:?} was never reached", self.armed);
        let draft = self.fail_file.with_extension("draft");
        std::fs::write(&draft, step.name()).unwrap();
        std::fs::rename(draft, &self.fail_file).unwrap();
        self.armed = Some(step);
    }

    /// Sends a request during which the web service dies. `next` is explained at [`Self::wait_for_kill`].
    pub(crate) async fn request_during_kill<T>(
        &mut self,
        next: Option<MigrationStep>,
        request: impl AsyncFnOnce(WebClient) -> Result<T, ClientError>,
    ) {
        assert!(request(self.web()).await.is_err(), "no process died at {:?}", self.armed);
        self.wait_for_kill(next).await;
    }

    /// Waits until a process has died at the armed step, and restarts it.
    ///
    /// The `next` step is armed before the web service restarts, because the service may reach it before it answers any
    /// request.
    pub(crate) async fn wait_for_kill(&mut self, next: Option<MigrationStep>) {
        let step = self.armed.take().expect("a step is armed");
        let began = Instant::now();
        while self.fail_file.exists() {
            assert!(began.elapsed() < DEADLINE, "no process reached {step}");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        loop {
            if self.web.process.has_ended() {
                assert_eq!(step.side(), Side::Leader, "{step}");
                if let Some(next) = next {
                    self.arm(next);
                    self.web.process.restart();
                } else {
                    self.web.restart().await;
                }
                return;
            }
            if let Some(node) = self.nodes.iter_mut().find_map(|node| node.process.has_ended().then_some(node)) {
                assert_eq!(step.side(), Side::Node, "{step}");
                node.restart().await;
                return next.into_iter().for_each(|next| self.arm(next));
            }
            assert!(began.elapsed() < DEADLINE, "{step} was reached, but no process died");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub(crate) async fn wait_until_copying(&self) {
        let web = self.web();
        eventually(DEADLINE, || async { web.rebalance().await.is_ok_and(|state| state.bytes_done > 0) }).await;
    }

    pub(crate) async fn wait_until_stable(&self) {
        let web = self.web();
        let is_stable = || async { web.rebalance().await.is_ok_and(|state| state.phase == RebalancePhase::Stable) };
        eventually(DEADLINE, is_stable).await;
    }

    /// Stops the users and checks that no operation failed.
    pub(crate) async fn end(self) {
        self.users.end().await;
        self.follower.abort();
    }
}

/// Reads the layout from the nodes, because the web service may be dead, and passes it to the users.
async fn follow(nodes: Vec<NodeUrl>, known: watch::Sender<Arc<LayoutRecord>>) {
    let clients: Vec<_> = nodes.into_iter().map(|url| NodeClient::new(caller(), url)).collect();
    for client in clients.iter().cycle() {
        if let Ok(Some(record)) = client.layout().await {
            known.send_if_modified(|known| {
                let is_newer = record.rank() > known.rank();
                if is_newer {
                    *known = Arc::new(record);
                }
                is_newer
            });
        }
        tokio::time::sleep(FOLLOW_INTERVAL).await;
    }
}
