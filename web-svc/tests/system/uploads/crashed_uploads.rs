//! Resumable uploads whose web service or storage node is killed.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_api::{UserId, rest::video::VideoState};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::Store,
};
use triton_records::{RecordKey, UploadState};
use triton_testkit::{StorageNode, WebService, Work, eventually};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::tus::{
        assert_download, assert_parts_only,
        ended_uploads::{PART, edit},
    },
    support::{
        sized_clip::clip,
        tus_client::{Tus, UPLOADS, id_of},
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_request_finishes_a_complete_upload_after_a_crash() {
    let (mut web, content) = (WebService::start(NO_ENCODING).await, clip(200_000));
    let [asked, patched] = kill_before_the_probe(&mut web, &content).await;
    web.restart().await;
    let tus = Tus::new(&web);
    assert_eq!(tus.head(&asked).await.offset(), 200_000);
    assert_eq!(tus.patch(&patched, 200_000, &[]).await.status, 204);
    assert!(is_queued(&web, &patched).await);
    // The answer to HEAD does not wait for a long check. Without any request, the service would wait for a minute.
    eventually(Duration::from_secs(40), || is_queued(&web, &asked)).await;
    for path in [asked, patched] {
        assert_download(&web, id_of(&path), &content).await;
    }
    assert_parts_only(&web, 2 * PART).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_finishes_an_unattended_upload_after_a_crash() {
    const UNATTENDED_AFTER: Duration = Duration::from_secs(60);
    let mut web = WebService::start(NO_ENCODING).await;
    let content = clip(200_000);
    let [path] = kill_before_the_probe(&mut web, &content).await;
    web.restart().await;
    web.round(Work::Janitor).await;
    let has_begun = web.process.log().contains("finishing a complete upload");
    assert!(!has_begun, "the service trusted the clock of another process");
    web.pass(UNATTENDED_AFTER).await;
    web.round(Work::Janitor).await;
    eventually(SETTLE_DEADLINE, || is_queued(&web, &path)).await;
    assert_download(&web, id_of(&path), &content).await;
    assert_parts_only(&web, PART).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_requests_that_finish_an_upload_create_one_generation() {
    let (mut web, content) = (WebService::start(NO_ENCODING).await, clip(200_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content).await.status, 204);
    web.process.kill();
    edit(&web, &path, |record| record.state = UploadState::Open).await;
    reset_to_uploading(&web, &path).await;
    web.restart().await;
    let requests = (0..6).map(|_| tus.patch(&path, 200_000, &[]));
    let answers = futures_util::future::join_all(requests).await;
    assert!(answers.iter().all(|answer| answer.status == 204), "{answers:?}");
    let store =
        Store::open(&web.data_dir().join("catalog.db"), triton_metadata::store::Durability::Full).await.unwrap();
    let jobs = store.list::<serde_json::Value>("job/", 100).await.unwrap();
    let video = store.video(id_of(&path).parse().unwrap()).await.unwrap().unwrap().value;
    assert_eq!(video.generation.get(), 2);
    // The plan from before the crash leaves through the trash.
    web.tidy_until(async || store.list::<serde_json::Value>("plan/", 10).await.unwrap().len() == 1).await;
    assert!(jobs.iter().all(|(_, job)| job.value["generation"] == video.generation.get()), "{jobs:?}");
    assert_eq!(jobs.iter().filter(|(_, job)| job.value["kind"]["name"] == "finalize").count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn storage_outage_does_not_end_a_new_upload() {
    let mut node = StorageNode::start(None).await;
    let mut web = WebService::start_on(std::slice::from_ref(&node.url), &["--transcode-slots", "0"]).await;
    let (tus, content) = (Tus::new(&web), clip(200_000));
    node.process.kill();
    let len = content.len().to_string();
    let headers = [("upload-length", len.as_str()), ("content-type", "application/offset+octet-stream")];
    let answer = tus.send("POST", UPLOADS, &headers, content.clone()).await;
    assert_eq!(answer.status, 503, "{answer:?}");
    let path = answer.header("location").unwrap().to_owned();
    assert_eq!(tus.head(&path).await.offset(), 0);
    node.restart().await;
    eventually(SETTLE_DEADLINE, || async { tus.patch(&path, 0, &content).await.status == 204 }).await;
    assert_download(&web, id_of(&path), &content).await;

    // Interrupted requests leave blobs. An upload with too many of them waits until they are deleted.
    let path = tus.create(content.len(), &[]).await;
    web.process.kill();
    edit(&web, &path, |record| {
        record.token = 40;
        record.tails = (1..=40).collect();
    })
    .await;
    web.restart().await;
    node.process.kill();
    let answer = tus.patch(&path, 0, &content).await;
    let detail = "This upload has to wait until the storage nodes have deleted old data. Continue it in a while.";
    assert_eq!((answer.status, &answer.problem.unwrap()["detail"]), (503, &detail.into()));
    node.restart().await;
    eventually(SETTLE_DEADLINE, || async { tus.patch(&path, 0, &content).await.status == 204 }).await;
}

/// Kills the service after these uploads have received their last byte, and before their probe. Returns their paths.
async fn kill_before_the_probe<const N: usize>(web: &mut WebService, content: &[u8]) -> [String; N] {
    let tus = Tus::new(web);
    let mut paths = Vec::new();
    for _ in 0..N {
        let path = tus.create(content.len(), &[]).await;
        assert_eq!(tus.patch(&path, 0, content).await.status, 204);
        paths.push(path);
    }
    web.process.kill();
    // The clock of the process was a day behind. The service was then down for longer than it keeps incomplete uploads.
    for path in &paths {
        edit(web, path, |record| {
            record.state = UploadState::Open;
            record.expires_at = Timestamp::now() - SignedDuration::from_hours(1);
            record.touched_at = Timestamp::now() - SignedDuration::from_hours(24);
        })
        .await;
        reset_to_uploading(web, path).await;
    }
    paths.try_into().unwrap()
}

async fn is_queued(web: &WebService, path: &str) -> bool {
    web.client().video(id_of(path).parse().unwrap()).await.unwrap().state == VideoState::Queued
}

/// Resets the record of a video to the state before it was queued. Its owner has space for exactly this file.
async fn reset_to_uploading(web: &WebService, path: &str) {
    let store =
        Store::open(&web.data_dir().join("catalog.db"), triton_metadata::store::Durability::Full).await.unwrap();
    let id = id_of(path).parse().unwrap();
    let mut video = store.video(id).await.unwrap().unwrap().value;
    let (owner, quota_bytes) = (UserId::generate(), video.original.len_bytes);
    video = triton_testkit::patched(&video, json!({"state": "uploading", "original": {"len_bytes": 0}}));
    video.access.owner = Some(owner);
    let user = json!({"v": 1, "id": owner, "name": "anna", "display_name": "Anna", "role": "creator",
        "quota_bytes": quota_bytes, "created_at": video.created_at});
    let change = Change::new().put_imported(RecordKey::video(id), Expect::Anything, &video).unwrap();
    let change = change.put(RecordKey::user(owner), Expect::Absent, &user).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
}
