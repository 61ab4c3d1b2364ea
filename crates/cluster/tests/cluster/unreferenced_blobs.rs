//! Tests blobs that no metadata refers to.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use axum::{
    body::Body,
    extract::{Request, State},
    http::{self, StatusCode},
    response::{IntoResponse as _, Response},
};
use futures_util::future::BoxFuture;
use serde_json::json;
use tokio::{net::TcpListener, sync::watch};
use triton_api::{BlobKey, Generation, NodeUrl, VideoId, rest::storage::route};
use triton_cluster::ClusterSettings;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, Revision, SqliteJournal},
    store::{Changed, Durability, Store},
};
use triton_placement::partition_of;
use triton_records::{RecordKey, VideoRecord};
use triton_testkit::{content, eventually, patched};

use crate::test_cluster::{DEADLINE, Node, Role, WebService, quick_settings, start_nodes, urls};

/// Large enough that one percent is two blobs.
const BLOBS: usize = 200;
/// The number of partitions with blobs. Each run asks every node for each of them, which takes seconds for hundreds.
const USED_PARTITIONS: u16 = 16;
const GENERATION: Generation = Generation::new(1);

fn settings() -> ClusterSettings {
    let (orphan_interval, orphan_age) = (Duration::from_millis(500), Duration::from_millis(100));
    ClusterSettings { orphan_interval, orphan_age, ..quick_settings() }
}

fn video_record(id: VideoId) -> VideoRecord {
    patched(&VideoRecord::uploading(id, None, "a.mp4", jiff::Timestamp::now()), json!({"generation": GENERATION}))
}

async fn put_video_record(store: &Store, id: VideoId) {
    let video = video_record(id);
    let change = Change::new().put_imported(RecordKey::video(id), Expect::Anything, &video).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
}

/// Writes segments of the generation that the video's record will name.
async fn write_segments(web: &WebService, id: VideoId, count: usize) -> Vec<BlobKey> {
    let segment = |number| VideoRecord::media_file(id, GENERATION, "720p", &format!("seg-{number}.m4s")).unwrap();
    let keys: Vec<_> = (0..).map(segment).filter(|key| partition_of(key).get() < USED_PARTITIONS).take(count).collect();
    for (seed, key) in keys.iter().enumerate() {
        web.ring.put(key, content(seed as u64, 500)).await.unwrap();
    }
    keys
}

/// Writes the blobs of a video, and then deletes its record. So all of them become orphans at once.
async fn write_orphans(web: &WebService, count: usize) -> (VideoId, Vec<BlobKey>) {
    let id = VideoId::generate();
    put_video_record(&web.store, id).await;
    let keys = write_segments(web, id, count).await;
    let change = Change::new().delete(RecordKey::video(id), Expect::Anything);
    SqliteJournal::new(web.store.clone()).commit(change).await.unwrap();
    (id, keys)
}

async fn orphan_counts(nodes: &[Node]) -> Vec<u64> {
    let mut counts = Vec::new();
    for node in nodes {
        counts.push(node.client().info().await.unwrap().orphans);
    }
    counts
}

/// Waits for this many runs; each run writes its record.
async fn wait_for_runs(web: &WebService, count: u64) {
    let revision = || async {
        let run = web.store.get::<serde_json::Value>(&RecordKey::orphan_run()).await.unwrap();
        run.map_or(0, |run| run.revision.get())
    };
    for _ in 0..count {
        let before = revision().await;
        eventually(DEADLINE, || async { revision().await > before }).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn orphans_are_moved_aside_in_small_steps_and_restored_when_referenced_again() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, settings(), &urls(&nodes)).await;
    let kept = VideoId::generate();
    put_video_record(&web.store, kept).await;
    let referenced = write_segments(&web, kept, BLOBS - 6).await;
    let (lost, orphans) = write_orphans(&web, 6).await;
    let mut changes = web.store.subscribe();
    eventually(DEADLINE, || async { orphan_counts(&nodes).await == [6, 6, 6] }).await;
    let is_run = |change: &Changed| change.keys.contains(&RecordKey::orphan_run());
    let runs_so_far = std::iter::from_fn(|| changes.try_recv().ok()).filter(is_run).count();
    // Each run moves at most two, one percent of 200, and writes its record twice.
    assert!(runs_so_far >= 2 * 3, "{runs_so_far}");
    for key in &orphans {
        assert!(web.ring.head(key).await.is_err_and(|error| error.is_absent()), "{key}");
    }
    wait_for_runs(&web, 3).await;
    for key in &referenced {
        assert!(web.ring.head(key).await.is_ok(), "{key} of a known video is gone");
    }
    put_video_record(&web.store, lost).await;
    eventually(DEADLINE, || async { orphan_counts(&nodes).await == [0, 0, 0] }).await;
    for (seed, key) in orphans.iter().enumerate() {
        assert_eq!(web.ring.read_all(key, 1 << 20).await.unwrap(), content(seed as u64, 500), "{key}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_orphan_is_moved_while_a_node_is_silent_or_the_blob_is_young() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let old = ClusterSettings { orphan_age: Duration::from_secs(3600), ..settings() };
    let web = WebService::start(&dir, old, &urls(&nodes)).await;
    write_segments(&web, VideoId::generate(), 120).await;
    wait_for_runs(&web, 4).await;
    assert_eq!(orphan_counts(&nodes).await, [0, 0, 0], "the blobs are too young");
    web.crash().await;
    nodes[2].kill();
    let web = WebService::start(&dir, settings(), &urls(&nodes)).await;
    tokio::time::sleep(4 * settings().orphan_interval).await;
    assert_eq!(orphan_counts(&nodes[..2]).await, [0, 0], "the content of the silent node is unknown");
    nodes[2].restart().await;
    eventually(DEADLINE, || async { orphan_counts(&nodes).await.iter().all(|count| *count > 0) }).await;
    drop(web);
}

/// Commits to another store, so the local store does not see the change, like in a process that lags behind etcd.
struct OtherStoreJournal(SqliteJournal);

impl Journal for OtherStoreJournal {
    fn commit(&self, change: Change) -> BoxFuture<'_, Result<Revision, JournalError>> {
        self.0.commit(change)
    }

    fn obstacle(&self) -> Option<String> {
        self.0.obstacle()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_orphan_is_moved_while_the_metadata_lags() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    write_segments(&web, VideoId::generate(), 120).await;
    web.crash().await;
    let other_store = Store::open(&dir.path().join("other.db"), Durability::Full).await.unwrap();
    let other_journal = SqliteJournal::new(other_store.clone());
    for _ in 0..100 {
        other_journal.commit(Change::new().put(RecordKey::worker("x"), Expect::Anything, &1).unwrap()).await.unwrap();
    }
    let journal = Arc::new(OtherStoreJournal(other_journal));
    let web = WebService::start_with_journal(&dir, settings(), &urls(&nodes), journal).await;
    let last_run = || async { other_store.get::<serde_json::Value>(&RecordKey::orphan_run()).await.unwrap() };
    for _ in 0..4 {
        let before = last_run().await.map(|run| run.revision);
        eventually(DEADLINE, || async { last_run().await.map(|run| run.revision) > before }).await;
    }
    assert_eq!(orphan_counts(&nodes).await, [0, 0, 0]);
    drop(web);
}

/// A proxy in front of a node that delays requests to move orphans aside.
struct DelayingProxy {
    node: NodeUrl,
    http: reqwest::Client,
    released: watch::Sender<bool>,
}

impl DelayingProxy {
    async fn start(node: &Node) -> (Arc<Self>, NodeUrl) {
        let http = reqwest::Client::builder().no_proxy().build().unwrap();
        let proxy = Arc::new(Self { node: node.url(), http, released: watch::Sender::new(false) });
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
        let router = axum::Router::new().fallback(Self::forward).with_state(Arc::clone(&proxy));
        // The task ends with the test.
        tokio::spawn(async move { axum::serve(listener, router).await });
        (proxy, url)
    }

    async fn forward(State(proxy): State<Arc<Self>>, request: Request) -> Response {
        let (head, body) = request.into_parts();
        if head.uri.path() == route::ORPHANS_COLLECT {
            proxy.released.subscribe().wait_for(|released| *released).await.unwrap();
        }
        let body = axum::body::to_bytes(body, 1 << 20).await.unwrap();
        let url = proxy.node.join(head.uri.path_and_query().unwrap().as_str());
        let answer = proxy.http.request(head.method, url).headers(head.headers).body(body).send().await;
        answer.map_or_else(
            |_| StatusCode::BAD_GATEWAY.into_response(),
            |answer| http::Response::from(answer).map(Body::new),
        )
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn repair_restores_no_orphans_while_only_some_nodes_have_moved_them() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    // The nodes are asked in this order.
    nodes.sort_by_key(|node| node.id);
    let (proxy, url) = DelayingProxy::start(&nodes[1]).await;
    let web = WebService::start(&dir, settings(), &[nodes[0].url(), url, nodes[2].url()]).await;
    write_orphans(&web, BLOBS).await;
    let counts = |node: usize| {
        let client = nodes[node].client();
        async move { client.info().await.map(|info| (info.blobs, info.orphans)).unwrap() }
    };
    eventually(DEADLINE, || async { proxy.released.receiver_count() > 0 }).await;
    // The first node has moved its copies. The run now waits for the second node, longer than several sweeps take.
    let (kept, moved) = counts(0).await;
    assert!(moved > 0);
    let until = tokio::time::Instant::now() + Duration::from_secs(4);
    while tokio::time::Instant::now() < until {
        assert_eq!(counts(0).await, (kept, moved), "a repair brought orphans back");
        assert_eq!((counts(1).await.1, counts(2).await.1), (0, 0));
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    proxy.released.send_replace(true);
    eventually(DEADLINE, || async {
        let all = [counts(0).await, counts(1).await, counts(2).await];
        all[0].1 >= moved && all.iter().all(|count| *count == all[0])
    })
    .await;
    drop(web);
}

/// Writes the record of a video just before the run record is written for the third time.
struct LateReferenceJournal {
    journal: SqliteJournal,
    runs: Arc<AtomicU64>,
    id: VideoId,
}

impl Journal for LateReferenceJournal {
    fn commit(&self, change: Change) -> BoxFuture<'_, Result<Revision, JournalError>> {
        let is_run = format!("{change:?}").contains(RecordKey::orphan_run().as_str());
        let is_third = is_run && self.runs.fetch_add(1, Ordering::SeqCst) == 2;
        Box::pin(async move {
            if is_third {
                let video = video_record(self.id);
                let change = Change::new().put_imported(RecordKey::video(self.id), Expect::Absent, &video).unwrap();
                self.journal.commit(change).await.unwrap();
            }
            self.journal.commit(change).await
        })
    }

    fn obstacle(&self) -> Option<String> {
        None
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn blob_that_is_referenced_after_the_first_check_is_not_moved() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let (id, runs_started) = (VideoId::generate(), Arc::new(AtomicU64::new(0)));
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let keys = write_segments(&web, id, 120).await;
    let on_all = |infos: &[u64]| infos.iter().all(|blobs| *blobs == 120);
    eventually(DEADLINE, || async {
        on_all(&[nodes[0].blobs().await, nodes[1].blobs().await, nodes[2].blobs().await])
    })
    .await;
    web.crash().await;
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    // The first run reads the metadata once. The second run reads it, finds orphans that are due, and reads it again
    // before it moves them.
    let journal = SqliteJournal::new(store.clone());
    let journal = LateReferenceJournal { journal, runs: Arc::clone(&runs_started), id };
    let web = WebService::start_on(store, settings(), &urls(&nodes), Arc::new(journal), Role::Leader).await;
    eventually(DEADLINE, || async {
        assert_eq!(orphan_counts(&nodes).await, [0, 0, 0]);
        runs_started.load(Ordering::SeqCst) >= 6
    })
    .await;
    assert!(web.ring.head(&keys[0]).await.is_ok());
    drop(web);
}

#[tokio::test(flavor = "multi_thread")]
async fn search_continues_after_a_partition_that_cannot_be_listed() {
    let dir = tempfile::tempdir().unwrap();
    let nodes = start_nodes(3).await;
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let (_, keys) = write_orphans(&web, 20).await;
    web.crash().await;
    let first = keys.iter().map(partition_of).min().unwrap();
    let broken = nodes[0].data().join(format!("tombstones/{:04}", first.get()));
    eventually(DEADLINE, || async { nodes[0].blobs().await == 20 && broken.exists() }).await;
    std::fs::remove_dir(&broken).unwrap();
    std::fs::write(&broken, "not a directory").unwrap();
    assert!(nodes[0].client().inventory(first, None).await.is_err());
    let _web = WebService::start(&dir, settings(), &urls(&nodes)).await;
    eventually(DEADLINE, || async { orphan_counts(&nodes).await.iter().all(|count| *count > 0) }).await;
}
