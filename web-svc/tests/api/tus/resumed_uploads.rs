//! Uploads that continue after a broken connection or a crash, or at another web service.

use triton_api::rest::video::{VideoState, Visibility};
use triton_testkit::eventually;

use super::{assert_download, assert_parts_only};
use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        sized_clip::clip,
        test_app::TestApp,
        tus_client::{Tus, id_of},
    },
};

pub(crate) const PART: usize = 8 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_received_bytes_are_kept_after_a_broken_connection() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(2 * PART + 500_000));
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
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(500_000));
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
async fn different_bytes_for_a_stored_part_are_a_conflict() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(3 * PART));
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
