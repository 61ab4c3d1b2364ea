use std::path::Path;

use bytes::Bytes;
use triton_api::{
    PartitionId, VideoId,
    rest::{
        caption::CaptionQuery,
        video::{VideoQuery, VideoState},
    },
};
use triton_client::{Caller, NodeClient};
use triton_testkit::{Etcd, StorageNode, clips, eventually};

use super::persistent_service::PersistentService;
use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::hls_viewer::{Segments, Viewer},
};

/// The content that a viewer received before the move. It must be the same afterwards.
struct ExpectedContent {
    videos: Vec<(VideoId, std::path::PathBuf)>,
    paths: Vec<String>,
    segments: Segments,
}

impl ExpectedContent {
    async fn of(service: &PersistentService, videos: &[(VideoId, std::path::PathBuf)]) -> Self {
        let viewer = Viewer::new(&service.origin);
        let mut paths = Vec::new();
        for (id, _) in videos {
            paths.extend(viewer.paths(*id).await);
        }
        let segments = viewer.watch(&paths).await.unwrap();
        assert!(paths.len() > 6, "{paths:?}");
        Self { videos: videos.to_vec(), paths, segments }
    }

    async fn check(&self, service: &PersistentService) {
        let viewer = Viewer::new(&service.origin);
        assert_eq!(viewer.watch(&self.paths).await.unwrap(), self.segments);
        for (id, file) in &self.videos {
            assert!(!viewer.paths(*id).await.is_empty());
            let url = format!("{}/api/v1/videos/{id}/download", service.origin);
            let original = reqwest::get(url).await.unwrap().bytes().await.unwrap();
            assert!(original == std::fs::read(file).unwrap(), "the download of {id} is not the original");
            let captions = service.client().captions(*id).await.unwrap().items;
            assert_eq!(captions.len(), 1, "{captions:?}");
            let captions = reqwest::get(format!("{}{}", service.origin, captions[0].url)).await.unwrap();
            assert!(captions.text().await.unwrap().ends_with("Hello\n"));
            let manifest = reqwest::get(format!("{}/media/{id}/manifest.mpd", service.origin)).await.unwrap();
            assert_eq!(manifest.status(), 200);
        }
    }
}

async fn wait_until_ready(service: &PersistentService, id: VideoId) {
    let client = service.client();
    eventually(READY_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Ready }).await;
}

async fn search_count(service: &PersistentService, words: &str) -> usize {
    let query = VideoQuery { q: Some(words.to_owned()), ..VideoQuery::default() };
    service.client().videos(&query).await.unwrap().items.len()
}

async fn unlist(service: &PersistentService, id: VideoId) {
    let url = format!("{}/api/v1/videos/{id}", service.origin);
    let patch = reqwest::Client::new().patch(url).json(&serde_json::json!({"visibility": "unlisted"}));
    assert_eq!(patch.send().await.unwrap().status(), 200);
}

/// The partitions with blobs on a node, with the numbers of blobs and bytes.
async fn blob_counts(node: &NodeClient) -> Vec<(PartitionId, u64, u64)> {
    let digests = node.partitions().await.unwrap().into_iter().filter(|digest| digest.blobs > 0);
    digests.map(|digest| (digest.partition, digest.blobs, digest.bytes)).collect()
}

async fn is_empty(node: &StorageNode) -> bool {
    node.client().info().await.unwrap().blobs == 0
}

/// Creates an installation with two playable videos and one with waiting jobs, and exports its metadata to `file`.
async fn export_laptop(dir: &Path, file: &str) -> (ExpectedContent, VideoId) {
    let clips =
        ["Red holiday.mp4", "Blue holiday.mp4", "Green holiday.mp4"].map(|name| clips::clip(dir, name, 5, "320x180"));
    let laptop = PersistentService::embedded(&dir.join("laptop"), 1).await;
    let mut videos = Vec::new();
    for clip in &clips[..2] {
        videos.push((laptop.upload(clip).await.id, clip.clone()));
    }
    let text = Bytes::from_static(b"1\n00:00:00,000 --> 00:00:01,000\nHello\n");
    for (id, _) in &videos {
        wait_until_ready(&laptop, *id).await;
        let (language, query) = ("en".parse().unwrap(), CaptionQuery::default());
        laptop.client().put_captions(*id, &language, &query, text.clone()).await.unwrap();
    }
    unlist(&laptop, videos[1].0).await;
    let expected = ExpectedContent::of(&laptop, &videos).await;
    laptop.stop();
    let laptop = PersistentService::embedded(&dir.join("laptop"), 0).await;
    let unfinished = laptop.upload(&clips[2]).await.id;
    let exported = laptop.ctl_ok(&["metadata", "export", file]);
    assert!(exported.contains("Exported"), "{exported}");
    laptop.stop();
    (expected, unfinished)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn installation_moves_to_a_cluster_and_back_without_new_uploads() {
    let temporary = tempfile::tempdir().unwrap();
    let (dir, file) = (temporary.path(), temporary.path().join("export.jsonl").display().to_string());
    let (expected, unfinished) = export_laptop(dir, &file).await;

    let old = StorageNode::start(Some(&dir.join("laptop/node"))).await;
    let blobs = old.client().info().await.unwrap().blobs;
    let mut nodes = Vec::new();
    for _ in 0..3 {
        nodes.push(StorageNode::start(None).await);
    }
    let etcd = Etcd::start(1).await;
    let urls: Vec<_> = nodes.iter().map(|node| node.url.clone()).collect();
    let (metadata, dirs) = (etcd.url(), ["cluster 1", "cluster 2"].map(|name| dir.join(name)));
    let (cluster, other) = tokio::join!(
        PersistentService::of_cluster(&metadata, &urls, &dirs[0], 1),
        PersistentService::of_cluster(&metadata, &urls, &dirs[1], 0)
    );
    let (ok, refusal) = cluster.ctl(&["metadata", "import", &file]);
    assert!(!ok && refusal.contains("does not answer") && refusal.contains("--node URL"), "{refusal}");
    assert_eq!((cluster.titles().await.len(), cluster.client().nodes().await.unwrap().items.len()), (0, 3));

    // Only one web service is the leader, but both accept the file.
    let imported = other.ctl_ok(&["metadata", "import", &file, "--node", old.url.as_str()]);
    assert!(imported.contains("Storage nodes added: 1."), "{imported}");
    for service in [&cluster, &other] {
        eventually(SETTLE_DEADLINE, || async { service.titles().await.len() == 3 }).await;
        expected.check(service).await;
        assert_eq!(service.titles().await, ["Blue holiday", "Green holiday", "Red holiday"]);
        let counts = (search_count(service, "red").await, search_count(service, "blue").await);
        assert_eq!(counts, (1, 0), "one is unlisted");
    }
    wait_until_ready(&cluster, unfinished).await;

    eventually(SETTLE_DEADLINE, || is_empty(&old)).await;
    expected.check(&cluster).await;
    eventually(SETTLE_DEADLINE, || async {
        let first = blob_counts(&nodes[0].client()).await;
        first == blob_counts(&nodes[1].client()).await && first == blob_counts(&nodes[2].client()).await
    })
    .await;
    for node in &nodes {
        assert!(node.client().info().await.unwrap().blobs >= blobs, "a replica is missing");
    }
    cluster.client().remove_node(old.id, false).await.unwrap();
    assert_eq!(cluster.client().nodes().await.unwrap().items.len(), 3);
    drop(old);
    expected.check(&cluster).await;
    expected.check(&other).await;
    other.stop();
    move_to_new_laptop(dir, cluster, &nodes, &expected).await;
}

/// Moves from the nodes of a cluster to the embedded node of a new installation.
async fn move_to_new_laptop(dir: &Path, cluster: PersistentService, nodes: &[StorageNode], expected: &ExpectedContent) {
    let file = dir.join("back.jsonl").display().to_string();
    cluster.ctl_ok(&["metadata", "export", &file]);
    cluster.stop();
    let partitions = blob_counts(&nodes[0].client()).await;
    let laptop = PersistentService::embedded(&dir.join("fresh laptop"), 0).await;
    let imported = laptop.ctl_ok(&["metadata", "import", &file]);
    assert!(imported.contains("Storage nodes added: 3."), "{imported}");
    expected.check(&laptop).await;
    assert_eq!(search_count(&laptop, "holiday").await, 2);
    for node in nodes {
        eventually(SETTLE_DEADLINE, || is_empty(node)).await;
        laptop.client().remove_node(node.id, false).await.unwrap();
    }
    let remaining = laptop.client().nodes().await.unwrap().items;
    assert_eq!(remaining.len(), 1);
    let embedded = NodeClient::new(Caller::untraced(None).unwrap(), remaining[0].url.clone());
    assert_eq!(blob_counts(&embedded).await, partitions);
    expected.check(&laptop).await;
}
