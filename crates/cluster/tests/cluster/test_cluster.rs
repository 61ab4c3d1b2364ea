//! Storage nodes that can be killed, restarted and wiped, and the web service's part of the cluster, which can be
//! restarted.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    num::NonZeroU64,
    path::PathBuf,
    sync::Arc,
    time::Duration,
};

use tempfile::TempDir;
use tokio::task::JoinHandle;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{
    BlobHash, BlobKey, NodeId, NodeUrl, PartitionId,
    rest::{
        cluster::Worker,
        feature::Feature,
        rebalance::{Rebalance, RebalancePhase, RebalancePlan},
    },
};
use triton_client::NodeClient;
use triton_cluster::{Cluster, ClusterSettings};
use triton_metadata::{
    journal::{Journal, SqliteJournal},
    membership::Membership,
    store::{Durability, Store},
};
use triton_placement::partition_of;
use triton_ring::{Ring, RingLimits};
use triton_testkit::{caller, content, eventually, free_port};

/// Long enough for a busy machine.
pub(crate) const DEADLINE: Duration = Duration::from_secs(90);

/// A storage node.
pub(crate) struct Node {
    address: SocketAddr,
    dir: TempDir,
    running: Option<storage_svc::Running>,
    pub(crate) id: NodeId,
}

impl Node {
    pub(crate) async fn start() -> Self {
        let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
        let dir = tempfile::tempdir().unwrap();
        let mut node = Self { address, dir, running: None, id: NodeId::from_u128(0) };
        node.restart().await;
        node
    }

    pub(crate) fn data(&self) -> PathBuf {
        self.dir.path().join("data")
    }

    pub(crate) async fn restart(&mut self) {
        self.kill();
        let config = storage_svc::Config::new(self.data(), self.address);
        // The previous socket may need a moment to close.
        let mut running = None;
        for _ in 0..200 {
            match storage_svc::serve(config.clone(), CancellationToken::new()).await {
                Ok(started) => {
                    running = Some(started);
                    break;
                }
                Err(error) => {
                    tracing::debug!(%error, "not yet");
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
            }
        }
        self.running = running;
        self.id = self.running.as_ref().expect("the node starts").id();
    }

    /// Interrupts every request and closes the port.
    pub(crate) fn kill(&mut self) {
        self.running = None;
    }

    /// Deletes all blobs, like a new disk, but keeps the node's id.
    pub(crate) async fn wipe(&mut self) {
        self.kill();
        let id = std::fs::read_dir(self.data()).unwrap().map(|entry| entry.unwrap().path());
        for path in id.filter(|path| path.is_dir()) {
            std::fs::remove_dir_all(path).ok();
        }
        let before = self.id;
        self.restart().await;
        assert_eq!(self.id, before);
    }

    /// Starts again with an empty directory, at the same address but with a new id.
    pub(crate) async fn replace_disk(&mut self) {
        self.mount(tempfile::tempdir().unwrap()).await;
    }

    /// Starts again with this directory, and returns the former one.
    pub(crate) async fn mount(&mut self, dir: TempDir) -> TempDir {
        let former = std::mem::replace(&mut self.dir, dir);
        self.restart().await;
        former
    }

    pub(crate) fn move_to_another_port(&mut self) {
        self.address.set_port(free_port());
    }

    pub(crate) fn url(&self) -> NodeUrl {
        format!("http://{}", self.address).parse().unwrap()
    }

    pub(crate) fn client(&self) -> NodeClient {
        NodeClient::new(caller(), self.url())
    }

    pub(crate) async fn blobs(&self) -> u64 {
        self.client().info().await.unwrap().blobs
    }
}

pub(crate) async fn start_nodes(count: usize) -> Vec<Node> {
    let mut nodes = Vec::new();
    for _ in 0..count {
        nodes.push(Node::start().await);
    }
    nodes
}

pub(crate) fn urls(nodes: &[Node]) -> Vec<NodeUrl> {
    nodes.iter().map(Node::url).collect()
}

/// The settings of a web-svc without flags.
pub(crate) fn default_settings() -> ClusterSettings {
    ClusterSettings {
        replicas: 3,
        release_grace: Duration::from_secs(5),
        probe_interval: Duration::from_secs(2),
        repair_interval: Duration::from_secs(10),
        bootstrap_timeout: Duration::from_secs(30),
        replace_after: Some(Duration::from_secs(900)),
        replace_interval_min: Duration::from_secs(900),
        rejoin_after: None,
        file_check_interval: None,
        orphan_interval: Duration::from_secs(6 * 60 * 60),
        orphan_age: Duration::from_secs(24 * 60 * 60),
        copy_bytes_per_second: None,
    }
}

pub(crate) fn quick_settings() -> ClusterSettings {
    ClusterSettings {
        release_grace: Duration::from_millis(200),
        probe_interval: Duration::from_millis(100),
        repair_interval: Duration::from_millis(300),
        bootstrap_timeout: Duration::from_secs(5),
        ..default_settings()
    }
}

/// Settings with a rate limit, so that a test can act while content moves.
pub(crate) fn throttled_settings(bytes_per_second: u64) -> ClusterSettings {
    ClusterSettings { copy_bytes_per_second: NonZeroU64::new(bytes_per_second), ..quick_settings() }
}

/// The plan without the free space, which other programs change all the time.
pub(crate) fn without_space(mut plan: RebalancePlan) -> RebalancePlan {
    plan.usable_bytes_after = None;
    for node in &mut plan.nodes {
        node.disk = None;
    }
    plan
}

/// The membership of a single process.
pub(crate) fn single_process() -> Membership {
    Membership::alone(Worker {
        id: "test".into(),
        slots: 0,
        running: 0,
        started_at: jiff::Timestamp::now(),
        knows_accounts: true,
        features: vec![Feature::Replanning.name().to_owned()],
        ..Worker::default()
    })
}

/// The role of a web service process.
pub(crate) enum Role {
    Leader,
    Follower { degraded_file: PathBuf },
}

/// The web service's part of the cluster: database, cluster control, ring.
pub(crate) struct WebService {
    pub(crate) cluster: Cluster,
    pub(crate) ring: Ring,
    pub(crate) store: Store,
    stop: CancellationToken,
    task: JoinHandle<()>,
    tasks: TaskTracker,
}

impl WebService {
    pub(crate) async fn start(dir: &TempDir, settings: ClusterSettings, nodes: &[NodeUrl]) -> Self {
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = Arc::new(SqliteJournal::new(store.clone()));
        Self::start_on(store, settings, nodes, journal, Role::Leader).await
    }

    /// Another process with the same metadata that is not the leader.
    pub(crate) async fn follow(&self, settings: ClusterSettings, nodes: &[NodeUrl], degraded_file: PathBuf) -> Self {
        let journal = Arc::new(SqliteJournal::new(self.store.clone()));
        Self::start_on(self.store.clone(), settings, nodes, journal, Role::Follower { degraded_file }).await
    }

    /// Starts with a journal that may write to another store.
    pub(crate) async fn start_with_journal(
        dir: &TempDir,
        settings: ClusterSettings,
        nodes: &[NodeUrl],
        journal: Arc<dyn Journal>,
    ) -> Self {
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        Self::start_on(store, settings, nodes, journal, Role::Leader).await
    }

    /// Starts with the given store, journal and role.
    pub(crate) async fn start_on(
        store: Store,
        settings: ClusterSettings,
        nodes: &[NodeUrl],
        journal: Arc<dyn Journal>,
        role: Role,
    ) -> Self {
        let (leads, degraded_file) = match role {
            Role::Leader => (true, None),
            Role::Follower { degraded_file } => (false, Some(degraded_file)),
        };
        let cluster = Cluster::start(journal, store.clone(), caller(), settings, single_process(), nodes);
        let cluster = cluster.await.unwrap();
        let (stop, tasks) = (CancellationToken::new(), TaskTracker::new());
        let limits = RingLimits { degraded_file, ..RingLimits::default() };
        let ring = Ring::new(caller(), cluster.layout(), limits, tasks.clone(), stop.clone());
        let task = {
            let (cluster, ring, stop) = (cluster.clone(), ring.clone(), stop.clone());
            tokio::spawn(async move {
                let lead = async {
                    if leads {
                        Box::pin(cluster.lead(ring.clone(), stop.clone())).await;
                    }
                };
                tokio::join!(cluster.follow(ring.clone(), stop.clone()), lead);
            })
        };
        Self { cluster, ring, store, stop, task, tasks }
    }

    /// Lets the background work end as in an ordinary stop. The records can still be read.
    pub(crate) async fn end_work(&mut self) {
        self.stop.cancel();
        (&mut self.task).await.unwrap();
    }

    /// Stops immediately, like a crash.
    pub(crate) async fn crash(self) {
        self.task.abort();
        assert!(self.task.await.is_err_and(|error| error.is_cancelled()));
        self.stop.cancel();
        self.tasks.close();
        self.store.close().await;
    }

    pub(crate) async fn status(&self) -> Rebalance {
        self.cluster.rebalance().await.unwrap()
    }

    pub(crate) async fn until(&self, condition: impl Fn(&Rebalance) -> bool) {
        self.check_every(Duration::from_millis(20), condition).await;
    }

    async fn check_every(&self, pause: Duration, condition: impl Fn(&Rebalance) -> bool) {
        let mut last = None;
        let reached = tokio::time::timeout(DEADLINE, async {
            while !condition(last.insert(self.status().await)) {
                tokio::time::sleep(pause).await;
            }
            // The status comes from the records. The process publishes the layout a moment after they change.
            let epoch = last.as_ref().map(|status| status.epoch);
            self.cluster.layout().wait_for(|record| Some(record.current.epoch) >= epoch).await.unwrap();
        });
        assert!(reached.await.is_ok(), "not in time; last seen: {last:#?}");
    }

    pub(crate) async fn until_stable(&self) {
        // A status costs much processor time, and this phase lasts.
        self.check_every(Duration::from_millis(200), |status| status.phase == RebalancePhase::Stable).await;
    }

    /// Writes blobs through the ring and waits until all their replicas have them.
    pub(crate) async fn write_blobs(&self, count: u64, blob_bytes: usize) -> Content {
        self.write_keys((0..count).map(|n| format!("v/test/1/{n}").parse().unwrap()).collect(), blob_bytes).await
    }

    pub(crate) async fn write_keys(&self, keys: Vec<BlobKey>, blob_bytes: usize) -> Content {
        let mut blobs = BTreeMap::new();
        for (n, key) in (0..).zip(keys) {
            let bytes = content(n + 1, blob_bytes);
            blobs.insert(key.clone(), BlobHash::of(&bytes));
            self.ring.put(&key, bytes).await.unwrap();
        }
        let content = Content { blobs };
        eventually(DEADLINE, || async { content.missing_copies(self).await.is_empty() }).await;
        content
    }
}

/// The written blobs.
#[derive(Debug, Clone)]
pub(crate) struct Content {
    pub(crate) blobs: BTreeMap<BlobKey, BlobHash>,
}

impl Content {
    /// Lists replicas that lack a blob or have different content.
    pub(crate) async fn missing_copies(&self, web: &WebService) -> Vec<String> {
        let record = web.cluster.layout().borrow().clone();
        let mut missing = Vec::new();
        for (key, hash) in &self.blobs {
            for replica in record.current.replicas_of(partition_of(key)) {
                let found = NodeClient::new(caller(), replica.url.clone()).head(key).await;
                match found {
                    Ok((found, _)) if found == *hash => {}
                    other => missing.push(format!("{key} on {}: {other:?}", replica.id)),
                }
            }
        }
        missing
    }

    /// Lists partitions with blobs on nodes that are not their replicas.
    pub(crate) async fn surplus_copies(web: &WebService, nodes: &[Node]) -> Vec<(NodeId, PartitionId)> {
        let record = web.cluster.layout().borrow().clone();
        let mut surplus_copies = Vec::new();
        for node in nodes {
            for digest in node.client().partitions().await.unwrap().into_iter().filter(|digest| digest.blobs > 0) {
                let replicas: BTreeSet<NodeId> =
                    record.current.replicas_of(digest.partition).map(|node| node.id).collect();
                if !replicas.contains(&node.id) {
                    surplus_copies.push((node.id, digest.partition));
                }
            }
        }
        surplus_copies
    }

    /// Reads everything through the ring and checks the content.
    pub(crate) async fn read_all(&self, ring: &Ring) {
        for (key, hash) in &self.blobs {
            let bytes = ring.read_all(key, 1 << 20).await.unwrap();
            assert_eq!(BlobHash::of(&bytes), *hash, "{key}");
        }
    }
}
