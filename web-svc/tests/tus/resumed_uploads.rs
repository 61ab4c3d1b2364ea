//! Uploads that continue after a broken connection or a crash, or at another web service.

use std::time::Duration;

use triton_api::rest::video::{VideoState, Visibility};
use triton_placement::partition_of;
use triton_testkit::{StorageNode, WebService, eventually};

use crate::{
    SETTLE_DEADLINE, assert_download, assert_parts_only,
    client::{Tus, id_of},
    clip, service,
};

const PART: usize = 8 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_received_bytes_are_kept_after_a_broken_connection() {
    let (web, content) = (service().await, clip(2 * PART + 500_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    let mut slow = tus.begin_patch(&path, 0, content.len()).await;
    slow.send(&content[..PART + 123_456]).await;
    drop(slow);
    let received = (PART + 123_456) as u64;
    eventually(SETTLE_DEADLINE, || async { tus.head(&path).await.offset() == received }).await;
    assert_eq!(tus.patch(&path, received, &content[PART + 123_456..]).await.status, 204);
    assert_download(&web, id_of(&path), &content).await;
    assert_parts_only(&web, content.len()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn details_changed_during_the_upload_are_kept() {
    let (web, content) = (service().await, clip(500_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..300_000]).await.status, 204);
    let (url, json) = (format!("/api/v1/videos/{}", id_of(&path)), [("content-type", "application/json")]);
    let change = br#"{"title": "Summer concert", "visibility": "unlisted"}"#.to_vec();
    assert_eq!(tus.raw("PATCH", &url, &json, change).await.status, 200);
    assert_eq!(tus.patch(&path, 300_000, &content[300_000..]).await.status, 204);
    let video = web.client().video(id_of(&path).parse().unwrap()).await.unwrap();
    assert_eq!((video.title.as_str(), video.visibility), ("Summer concert", Visibility::Unlisted));
    assert_eq!(video.state, VideoState::Queued);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_continues_after_a_kill_from_the_last_durable_part() {
    let (mut web, content) = (service().await, clip(4 * PART + 1_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..700_000]).await.status, 204);
    let mut slow = tus.begin_patch(&path, 700_000, content.len() - 700_000).await;
    slow.send(&content[700_000..3 * PART + 1_000]).await;
    // The offset of durable parts is visible during the request.
    eventually(SETTLE_DEADLINE, || async { tus.head(&path).await.offset() >= 2 * PART as u64 }).await;
    web.process.kill();
    web.restart().await;
    let offset = tus.head(&path).await.offset();
    assert!(offset >= 2 * PART as u64 && offset % PART as u64 == 0, "{offset}");
    let from = usize::try_from(offset).unwrap();
    assert_eq!(tus.patch(&path, offset, &content[from..]).await.status, 204);
    assert_download(&web, id_of(&path), &content).await;
    assert_parts_only(&web, content.len()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn received_bytes_are_kept_when_the_service_stops() {
    let (mut web, content) = (service().await, clip(500_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    let mut slow = tus.begin_patch(&path, 0, content.len()).await;
    slow.send(&content[..123_456]).await;
    // The service has claimed the upload, so it is receiving the bytes.
    eventually(SETTLE_DEADLINE, || async { token_of(&web, &path).await == 1 }).await;
    assert!(web.process.terminate(SETTLE_DEADLINE).success());
    assert_eq!(slow.status(&[]).await, 503);
    web.restart().await;
    let offset = tus.head(&path).await.offset();
    assert!(offset <= 123_456, "{offset}");
    let from = usize::try_from(offset).unwrap();
    assert_eq!(tus.patch(&path, offset, &content[from..]).await.status, 204);
    assert_download(&web, id_of(&path), &content).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_continues_at_another_web_service_and_the_old_request_fails() {
    let first = service().await;
    // The second service uses the same journal and ring, but a separate data directory.
    let metadata = format!("sqlite:{}", first.data_dir().join("catalog.db").display());
    let args = ["--transcode-slots", "0", "--metadata", &metadata];
    let second = WebService::start_on(std::slice::from_ref(&first.node_url), &args).await;
    let content = clip(3 * PART + 77);
    let (first_tus, second_tus) = (Tus::new(&first), Tus::new(&second));
    let path = first_tus.create(content.len(), &[]).await;
    assert_eq!(second_tus.patch(&path, 0, &content[..300_000]).await.status, 204);

    let mut old_request = first_tus.begin_patch(&path, 300_000, content.len() - 300_000).await;
    old_request.send(&content[300_000..PART + 300_000]).await;
    eventually(SETTLE_DEADLINE, || async { second_tus.head(&path).await.offset() == PART as u64 }).await;
    // The client continues at the other service, as if the first connection had been lost.
    let answer = second_tus.patch(&path, PART as u64, &content[PART..2 * PART]).await;
    assert_eq!((answer.status, answer.offset()), (204, 2 * PART as u64));
    assert_eq!(old_request.status(&content[PART + 300_000..]).await, 409);
    assert_eq!(first_tus.head(&path).await.offset(), 2 * PART as u64);
    assert_eq!(first_tus.patch(&path, 2 * PART as u64, &content[2 * PART..]).await.status, 204);
    assert_download(&second, id_of(&path), &content).await;
    assert_parts_only(&first, content.len()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn different_bytes_for_a_stored_part_are_a_conflict() {
    let (web, content) = (service().await, clip(3 * PART));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    let key = format!("v/{}/0/original-000000", id_of(&path)).parse().unwrap();
    let other = bytes::Bytes::from(vec![1; PART]);
    let epoch = web.client().rebalance().await.unwrap().epoch;
    // The client learns the node's secret when its first request is refused. This has to be a small request: the node
    // refuses a part without reading it, so the client could get a connection error instead.
    web.node().info().await.unwrap();
    web.node().put(&key, triton_api::BlobHash::of(&other), other, epoch).await.unwrap();
    let answer = tus.patch(&path, 0, &content).await;
    assert_eq!(answer.status, 409, "{answer:?}");
    assert!(answer.problem.unwrap()["detail"].as_str().unwrap().contains("Other bytes"));
    // The later parts may have been stored, but they do not count.
    assert_eq!(tus.head(&path).await.offset(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parts_are_sent_again_from_the_first_one_that_was_not_stored() {
    let mut nodes = [StorageNode::start(None).await, StorageNode::start(None).await];
    let urls = [nodes[0].url.clone(), nodes[1].url.clone()];
    let web = WebService::start_on(&urls, &["--transcode-slots", "0", "--replicas", "1"]).await;
    let (tus, content) = (Tus::new(&web), clip(4 * PART + 1_000));
    let layout = nodes[0].client().layout().await.unwrap().unwrap().current;
    // An upload whose second part belongs on the node that dies, and whose other parts do not.
    let expected = [1, 0, 1, 1, 1].map(|node| nodes[node].id);
    let path = loop {
        let path = tus.create(content.len(), &[]).await;
        let key = |part| format!("v/{}/0/original-{part:06}", id_of(&path)).parse().unwrap();
        let replica = |part| layout.replicas_of(partition_of(&key(part))).next().unwrap().id;
        if [0, 1, 2, 3, 4].map(replica) == expected {
            break path;
        }
    };
    nodes[0].process.kill();
    let answer = tus.patch(&path, 0, &content).await;
    assert_eq!(answer.status, 503, "{answer:?}");
    let offset = tus.head(&path).await.offset();
    assert!(offset <= PART as u64, "{offset}: the second part was never written");
    nodes[0].restart().await;
    // The service needs a moment to detect that the node is available again.
    eventually(SETTLE_DEADLINE, || async {
        let from = tus.head(&path).await.offset();
        tus.patch(&path, from, &content[usize::try_from(from).unwrap()..]).await.status == 204
    })
    .await;
    assert_download(&web, id_of(&path), &content).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_request_keeps_its_claim_until_it_times_out() {
    let (web, content) = (service().await, clip(500_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    let mut slow = tus.begin_patch(&path, 0, content.len()).await;
    slow.send(&content[..123_456]).await;
    eventually(SETTLE_DEADLINE, || async { token_of(&web, &path).await == 1 }).await;
    let claimed = record_of(&web, &path).await.touched_at;
    // Otherwise, another process would take over the upload after a minute.
    eventually(Duration::from_secs(24), || async { record_of(&web, &path).await.touched_at > claimed }).await;
    // Many clients would not continue after a 408.
    assert_eq!(slow.status(&[]).await, 503);
    assert_eq!(tus.patch(&path, 123_456, &content[123_456..]).await.status, 204);
    assert_download(&web, id_of(&path), &content).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn memory_does_not_grow_with_a_resumable_upload() {
    let (web, content) = (service().await, clip(300 << 20));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    // The pages of the program itself count as resident, and a debug build has many.
    let before_kib = peak_kib(&web);
    let mut slow = tus.begin_patch(&path, 0, content.len()).await;
    slow.send(&content).await;
    assert_eq!(slow.status(&[]).await, 204);
    let grown_kib = peak_kib(&web) - before_kib;
    assert!(grown_kib < 120 * 1024, "the resident memory grew by {grown_kib} KiB");
}

fn peak_kib(web: &WebService) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", web.process.pid())).unwrap();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    peak.trim().trim_end_matches(" kB").parse().unwrap()
}

/// The number of times that an upload was claimed.
async fn token_of(web: &WebService, path: &str) -> u64 {
    record_of(web, path).await.token
}

async fn record_of(web: &WebService, path: &str) -> triton_metadata::records::UploadRecord {
    let store = triton_metadata::store::Store::open(
        &web.data_dir().join("catalog.db"),
        triton_metadata::store::Durability::Full,
    )
    .await
    .unwrap();
    let key = triton_metadata::journal::RecordKey::upload(id_of(path).parse().unwrap());
    let record = store.get::<triton_metadata::records::UploadRecord>(&key).await.unwrap().unwrap();
    store.close().await;
    record.value
}
