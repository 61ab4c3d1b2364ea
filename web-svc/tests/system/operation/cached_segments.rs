//! The segment cache: identical responses, bounded memory, and no content of deleted videos.

use std::{collections::BTreeMap, path::Path};

use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use triton_api::{BlobHash, BlobKey, Epoch, VideoId};
use triton_testkit::{StorageNode, WebService, clips, content};

use crate::{READY_DEADLINE, support::hls_viewer::Viewer};

const MIB: u64 = 1024 * 1024;

struct Fixture {
    node: StorageNode,
    web: WebService,
    id: VideoId,
    /// `/media/{id}/{generation}/{rendition}` of the current generation.
    folder: String,
    _dir: tempfile::TempDir,
}

impl Fixture {
    /// Starts a service with one node and one playable video.
    async fn start(cache_bytes: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let clip = clips::clip(dir.path(), "clip.mp4", 1, "320x180");
        let node = StorageNode::start(None).await;
        let cache = cache_bytes.to_string();
        let web = WebService::start_on(
            std::slice::from_ref(&node.url),
            &["--cache-bytes", &cache, "--log", "info,triton_http=debug"],
        )
        .await;
        let id = web.upload(&clip).await.id;
        web.ready(id, READY_DEADLINE).await;
        let segment = Viewer::new(&web.origin).paths(id).await.remove(0);
        let folder = Path::new(&segment).parent().unwrap().to_string_lossy().into_owned();
        Self { node, web, id, folder, _dir: dir }
    }

    /// Stores a blob under the key of a media path.
    async fn put(&self, media_path: &str, content: Bytes) {
        let key: BlobKey = media_path.replacen("/media/", "v/", 1).parse().unwrap();
        let epoch = self.node.client().layout().await.unwrap().map_or(Epoch::new(1), |record| record.write_epoch());
        self.node.client().put(&key, BlobHash::of(&content), content, epoch).await.unwrap();
    }

    async fn metric(&self, name: &str) -> f64 {
        let metrics = self.web.text("/metrics").await;
        let line = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        line.map_or(0.0, |value| value.parse().unwrap())
    }
}

fn resident_bytes(pid: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
    line.trim().strip_suffix(" kB").unwrap().parse::<u64>().unwrap() * 1024
}

/// Status, headers and the hash of the body, without values that differ for each request.
async fn response(url: &str, headers: &[(&str, &str)]) -> (u16, BTreeMap<String, String>, BlobHash) {
    let request =
        headers.iter().fold(reqwest::Client::new().get(url), |request, (name, value)| request.header(*name, *value));
    let response = request.send().await.unwrap();
    let fixed = |name: &str| !["x-request-id", "date", "content-length"].contains(&name);
    let text = |value: &http::HeaderValue| value.to_str().unwrap().to_owned();
    let headers = response.headers().iter().map(|(name, value)| (name.to_string(), text(value)));
    let headers = headers.filter(|(name, _)| fixed(name)).collect();
    let status = response.status().as_u16();
    let body = response.bytes().await.unwrap();
    // The body of a problem contains the id of its request.
    (status, headers, BlobHash::of(if status == 416 { &[] } else { &body }))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cached_responses_equal_those_of_the_ring_and_end_with_the_video() {
    let fixture = Fixture::start(64 * MIB).await;
    let bytes = content(7, 300_000);
    let etag = format!("\"{}\"", BlobHash::of(&bytes));
    // This generation was never published, so each request is relayed to the ring.
    let rendition = fixture.folder.rsplit('/').next().unwrap();
    let unpublished = format!("/media/{}/99/{rendition}", fixture.id);
    let [cached, relayed] = [&fixture.folder, &unpublished].map(|folder| format!("{folder}/same.m4s"));
    for path in [&cached, &relayed] {
        fixture.put(path, bytes.clone()).await;
    }
    let url = |path: &str| format!("{}{path}", fixture.web.origin);
    assert_eq!(response(&url(&cached), &[]).await.2, BlobHash::of(&bytes));
    let (hits, mut requests) = (fixture.metric("triton_hot_hits_total").await, 0.0);
    for range in [
        None,
        Some("bytes=0-0"),
        Some("bytes=70000-"),
        Some("bytes=-10"),
        Some("bytes=5-400000"),
        Some("bytes=300000-"),
        Some("bytes=9-1"),
        Some("pages=1"),
    ] {
        for condition in [
            None,
            Some(("if-none-match", etag.as_str())),
            Some(("if-none-match", "\"other\"")),
            Some(("if-range", etag.as_str())),
            Some(("if-range", "\"other\"")),
        ] {
            let headers: Vec<_> = range.map(|range| ("range", range)).into_iter().chain(condition).collect();
            let from_memory = response(&url(&cached), &headers).await;
            assert_eq!(from_memory, response(&url(&relayed), &headers).await, "{headers:?}");
            let expected = match (range, condition) {
                (_, Some(("if-none-match", tag))) if tag == etag => 304,
                (Some("bytes=300000-"), condition) if condition != Some(("if-range", "\"other\"")) => 416,
                (Some("pages=1" | "bytes=9-1") | None, _) | (_, Some(("if-range", "\"other\""))) => 200,
                (Some(_), _) => 206,
            };
            assert_eq!(from_memory.0, expected, "{headers:?}");
            requests += 1.0;
        }
    }
    assert!(
        (fixture.metric("triton_hot_hits_total").await - hits - requests).abs() < 0.5,
        "not all requests were answered from the cache"
    );
    // Plain GET requests are answered before routing, but never for relayed segments.
    let log = fixture.web.process.log();
    let answered_before_routing =
        |path: &str| log.lines().filter(|line| line.contains("answered from memory") && line.contains(path)).count();
    assert!(answered_before_routing(&cached) > 0 && answered_before_routing(&relayed) == 0, "{log}");

    fixture.web.client().delete_permanently(fixture.id).await.unwrap();
    for path in [&cached, &relayed] {
        assert_eq!(response(&url(path), &[]).await.0, 404, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cache_stays_within_its_limit() {
    const CACHE_MIB: u32 = 32;
    const CACHE_BYTES: u64 = CACHE_MIB as u64 * MIB;
    /// Far more than the cache and the allowed growth hold.
    const SEGMENTS: u64 = 128;
    let fixture = Fixture::start(CACHE_BYTES).await;
    let paths: Vec<String> = (0..SEGMENTS).map(|n| format!("{}/big-{n}.m4s", fixture.folder)).collect();
    for (n, path) in paths.iter().enumerate() {
        fixture.put(path, content(n as u64, 1024 * 1024)).await;
    }
    let before = resident_bytes(fixture.web.process.pid());
    for _ in 0..3 {
        let requests = stream::iter(paths.iter().enumerate()).map(|(n, path)| {
            let url = format!("{}{path}", fixture.web.origin);
            async move {
                let (status, _, body) = response(&url, &[]).await;
                assert_eq!(status, 200);
                assert_eq!(body, BlobHash::of(&content(n as u64, 1024 * 1024)), "{url}");
            }
        });
        requests.buffer_unordered(8).collect::<()>().await;
    }
    let cached_mib = fixture.metric("triton_hot_bytes").await / 1024.0 / 1024.0;
    assert!(cached_mib > 0.0 && cached_mib <= 1.01 * f64::from(CACHE_MIB), "{cached_mib}");
    assert!(fixture.metric("triton_hot_evictions_total").await > 0.0);
    let growth = resident_bytes(fixture.web.process.pid()).saturating_sub(before);
    // The cache, a quarter more, and the memory of the allocator and eight connections.
    assert!(growth < CACHE_BYTES * 5 / 4 + 40 * MIB, "{} MiB", growth / MIB);
}
