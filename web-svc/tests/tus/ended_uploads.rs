//! Cancelled, expired and interrupted uploads.

use std::time::{Duration, Instant};

use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_api::{UserId, rest::video::VideoState};
use triton_http::long_timer::SHORT_TIMERS;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, RecordKey, SqliteJournal},
    records::{UploadRecord, UploadState},
    store::Store,
};
use triton_testkit::{StorageNode, WebService, eventually};

use crate::{
    SETTLE_DEADLINE, assert_download, assert_nothing_left, assert_parts_only,
    client::{Answer, Tus, UPLOADS, id_of},
    clip, service,
};

const PART: usize = 8 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn termination_deletes_all_blobs_even_during_a_request() {
    let (web, content) = (service().await, clip(3 * PART));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..500_000]).await.status, 204);
    let mut slow = tus.begin_patch(&path, 500_000, content.len() - 500_000).await;
    slow.send(&content[500_000..PART + 1_000]).await;
    eventually(SETTLE_DEADLINE, || async { tus.head(&path).await.offset() == PART as u64 }).await;
    assert_eq!(tus.send("DELETE", &path, &[], Vec::new()).await.status, 204);
    assert!(matches!(tus.head(&path).await.status, 404 | 410));
    assert!(matches!(tus.patch(&path, 500_000, b"x").await.status, 404 | 410));
    assert!(matches!(slow.status(&content[PART + 1_000..]).await, 404 | 409 | 410));
    assert_nothing_left(&web).await;
    eventually(SETTLE_DEADLINE, || async { tus.send("DELETE", &path, &[], Vec::new()).await.status == 404 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_is_gone_while_its_video_is_deleted() {
    let (web, content) = (service().await, clip(100_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content).await.status, 204);
    let video = format!("/api/v1/videos/{}", id_of(&path));
    assert_eq!(tus.raw("DELETE", &video, &[], Vec::new()).await.status, 204);
    assert_eq!(tus.head(&path).await.status, 410);
    assert_eq!(tus.raw("POST", &format!("{video}/restore"), &[], Vec::new()).await.status, 200);
    assert_eq!(tus.head(&path).await.status, 200);
}

/// The time until the upload expires according to a response, in hours.
fn hours_left(answer: &Answer) -> i64 {
    let expires_at = jiff::fmt::rfc2822::parse(answer.header("upload-expires").unwrap()).unwrap().timestamp();
    // A few seconds have passed since the response was written.
    (expires_at.duration_since(Timestamp::now()) + SignedDuration::from_mins(5)).as_hours()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_expires_a_day_after_its_last_byte() {
    let (web, content) = (service().await, clip(200_000));
    let tus = Tus::new(&web);
    for headers in [vec![], vec![("upload-concat", "partial")]] {
        let path = tus.create(content.len(), &headers).await;
        for (from, to) in [(0, 100_000), (100_000, 150_000)] {
            // As if nothing had arrived for 23 hours.
            edit(&web, &path, |record| record.expires_at = Timestamp::now() + SignedDuration::from_hours(1)).await;
            assert_eq!(hours_left(&tus.head(&path).await), 1);
            let answer = tus.patch(&path, from as u64, &content[from..to]).await;
            assert_eq!((answer.status, hours_left(&answer)), (204, 24), "{headers:?} {from}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expired_upload_is_deleted_completely() {
    let (mut web, content) = (service().await, clip(PART + 100_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..PART + 5]).await.status, 204);
    let other = tus.create(content.len(), &[]).await;
    web.process.kill();
    edit(&web, &path, |record| record.expires_at = Timestamp::now()).await;
    web.restart().await;
    eventually(SETTLE_DEADLINE, || async { tus.head(&path).await.status == 404 }).await;
    eventually(SETTLE_DEADLINE, || async { web.node().info().await.unwrap().blobs == 0 }).await;
    let remaining: Vec<_> = web.videos().await.iter().map(|video| video.id.to_string()).collect();
    assert_eq!(remaining, [id_of(&other)]);
    assert_eq!(tus.head(&other).await.status, 200);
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_request_finishes_a_complete_upload_after_a_crash() {
    let (mut web, content) = (service().await, clip(200_000));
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
    /// The minute after which an upload is unattended, as shortened by `SHORT_TIMERS`.
    const UNATTENDED_AFTER: Duration = Duration::from_secs(6);
    let mut web = WebService::start_with(&["--transcode-slots", "0"], |program| program.env(SHORT_TIMERS, "1")).await;
    let content = clip(200_000);
    let [path] = kill_before_the_probe(&mut web, &content).await;
    let began = Instant::now();
    web.restart().await;
    eventually(SETTLE_DEADLINE, || is_queued(&web, &path)).await;
    assert!(began.elapsed() >= UNATTENDED_AFTER, "the service trusted the clock of another process");
    assert_download(&web, id_of(&path), &content).await;
    assert_parts_only(&web, PART).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_requests_that_finish_an_upload_create_one_generation() {
    let (mut web, content) = (service().await, clip(200_000));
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
    let plans = store.list::<serde_json::Value>("plan/", 10).await.unwrap();
    let jobs = store.list::<serde_json::Value>("job/", 100).await.unwrap();
    let video = store.video(id_of(&path).parse().unwrap()).await.unwrap().unwrap().value;
    assert_eq!(plans.len(), 1, "{plans:?}");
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

/// Changes the record of an upload while no request is working on it.
pub(crate) async fn edit(web: &WebService, path: &str, change: impl Fn(&mut UploadRecord)) {
    let store =
        Store::open(&web.data_dir().join("catalog.db"), triton_metadata::store::Durability::Full).await.unwrap();
    let key = RecordKey::upload(id_of(path).parse().unwrap());
    let mut record = store.get::<UploadRecord>(&key).await.unwrap().unwrap().value;
    change(&mut record);
    let change = Change::new().put(key, Expect::Anything, &record).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
}

/// Resets the record of a video to the state before it was queued. Its owner has space for exactly this file.
async fn reset_to_uploading(web: &WebService, path: &str) {
    let store =
        Store::open(&web.data_dir().join("catalog.db"), triton_metadata::store::Durability::Full).await.unwrap();
    let id = id_of(path).parse().unwrap();
    let mut video = store.video(id).await.unwrap().unwrap().value;
    video.state = VideoState::Uploading;
    let (owner, quota_bytes) = (UserId::generate(), std::mem::take(&mut video.original.len_bytes));
    video.access.owner = Some(owner);
    let user = json!({"v": 1, "id": owner, "name": "anna", "display_name": "Anna", "role": "creator",
        "quota_bytes": quota_bytes, "created_at": video.created_at});
    let change = Change::new().put(RecordKey::video(id), Expect::Anything, &video).unwrap();
    let change = change.put(RecordKey::user(owner), Expect::Absent, &user).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
}
