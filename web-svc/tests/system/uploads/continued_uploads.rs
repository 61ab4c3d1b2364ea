//! Resumable uploads continue after the end of a process or of a slow request.

use std::time::Duration;

use triton_placement::partition_of;
use triton_testkit::{StorageNode, WebService, eventually};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::tus::{assert_download, assert_parts_only, resumed_uploads::PART},
    support::{
        sized_clip::clip,
        tus_client::{Tus, id_of},
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_continues_after_a_kill_from_the_last_durable_part() {
    let (mut web, content) = (WebService::start(NO_ENCODING).await, clip(4 * PART + 1_000));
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
    let (mut web, content) = (WebService::start(NO_ENCODING).await, clip(500_000));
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
    let first = WebService::start(NO_ENCODING).await;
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
    // Only etcd would tell the other service that its cached video has changed.
    assert_download(&first, id_of(&path), &content).await;
    assert_parts_only(&first, content.len()).await;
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
    let (web, content) = (WebService::start(NO_ENCODING).await, clip(500_000));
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

/// The number of times that an upload was claimed.
async fn token_of(web: &WebService, path: &str) -> u64 {
    record_of(web, path).await.token
}

async fn record_of(web: &WebService, path: &str) -> triton_records::UploadRecord {
    let store = triton_metadata::store::Store::open(
        &web.data_dir().join("catalog.db"),
        triton_metadata::store::Durability::Full,
    )
    .await
    .unwrap();
    let key = triton_records::RecordKey::upload(id_of(path).parse().unwrap());
    let record = store.get::<triton_records::UploadRecord>(&key).await.unwrap().unwrap();
    store.close().await;
    record.value
}
