//! A storage node as a child process.

use std::{
    path::{Path, PathBuf},
    sync::LazyLock,
    time::Duration,
};

use bytes::Bytes;
use tempfile::TempDir;
use triton_api::{NodeId, NodeUrl, rest::layout::LayoutNode};
use triton_client::{Caller, NodeClient};

use crate::{Process, Program, free_port};

/// Time limit for the start of a node on a busy machine.
const START_DEADLINE: Duration = Duration::from_secs(30);

/// A running `storage-svc`. Its data directory is deleted with it, unless the test has provided one.
#[derive(Debug)]
pub struct StorageNode {
    /// The process, which can be killed, suspended and restarted.
    pub process: Process,
    /// The node's address. It does not change after a restart.
    pub url: NodeUrl,
    pub id: NodeId,
    dir: PathBuf,
    _temporary: TempDir,
}

impl StorageNode {
    /// Starts a node on a free port. Creates a data directory if none is given.
    pub async fn start(dir: Option<&Path>) -> Self {
        Self::start_with(dir, |program| program).await
    }

    /// Starts a node after `adapt` has changed its command.
    pub async fn start_with(dir: Option<&Path>, adapt: impl FnOnce(Program) -> Program) -> Self {
        let temporary = tempfile::tempdir().unwrap();
        let dir = dir.map_or_else(|| temporary.path().join("data"), Path::to_path_buf);
        let listen = format!("127.0.0.1:{}", free_port());
        let url: NodeUrl = format!("http://{listen}").parse().unwrap();
        let program = Program::ours("storage-svc", temporary.path().join("log")).args(["--listen", &listen]).arg(&dir);
        let mut process = adapt(program).start();
        process.wait_ready(&url.join("/healthz"), START_DEADLINE).await;
        let id = NodeClient::new(caller(), url.clone()).info().await.unwrap().id;
        Self { process, url, id, dir, _temporary: temporary }
    }

    /// Restarts the node on the same port and directory, and waits until it answers.
    pub async fn restart(&mut self) {
        self.process.restart();
        self.process.wait_ready(&self.url.join("/healthz"), START_DEADLINE).await;
    }

    /// Its data directory.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// A client of the node.
    pub fn client(&self) -> NodeClient {
        NodeClient::new(caller(), self.url.clone())
    }

    /// The sum of the node's counters whose lines begin with `prefix`.
    pub async fn counter(&self, prefix: &str) -> u32 {
        static HTTP: LazyLock<reqwest::Client> =
            LazyLock::new(|| reqwest::Client::builder().no_proxy().pool_max_idle_per_host(0).build().unwrap());
        let text = HTTP.get(self.url.join("/metrics")).send().await.unwrap().text().await.unwrap();
        let lines = text.lines().filter(|line| line.starts_with(prefix));
        lines.map(|line| line.rsplit(' ').next().unwrap().parse::<u32>().unwrap()).sum()
    }

    /// The node as a layout entry: active, with the default weight.
    pub fn in_zone(&self, zone: &str) -> LayoutNode {
        let (id, url, zone) = (self.id, self.url.clone(), zone.to_owned());
        LayoutNode::active(id, url, zone, 100)
    }
}

/// The connections of this test process, without a cluster secret. All clients share them, because each new pool reads
/// the machine's certificates, which takes longer than most requests.
pub fn caller() -> Caller {
    static CALLER: LazyLock<Caller> = LazyLock::new(|| Caller::untraced(None).unwrap());
    CALLER.clone()
}

/// Pseudorandom bytes that depend only on the seed.
pub fn content(seed: u64, len: usize) -> Bytes {
    let mut bytes = vec![0; len];
    // BLAKE3 is optimised in debug builds, too, and some tests need hundreds of megabytes.
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut bytes);
    bytes.into()
}
