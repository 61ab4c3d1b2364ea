//! Cancelled, expired and interrupted uploads.

use jiff::SignedDuration;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::Store,
};
use triton_records::{RecordKey, UploadRecord};
use triton_testkit::{Site, eventually};

use super::assert_nothing_left;
use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        sized_clip::clip,
        test_app::TestApp,
        tus_client::{Answer, Tus, id_of},
    },
};

pub(crate) const PART: usize = 8 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn termination_deletes_all_blobs_even_during_a_request() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(3 * PART));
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
    web.tidy_until(|| async { tus.send("DELETE", &path, &[], Vec::new()).await.status == 404 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_is_gone_while_its_video_is_deleted() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(100_000));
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
fn hours_left(web: &TestApp, answer: &Answer) -> i64 {
    let expires_at = jiff::fmt::rfc2822::parse(answer.header("upload-expires").unwrap()).unwrap().timestamp();
    // A few seconds have passed since the response was written.
    (expires_at.duration_since(web.now()) + SignedDuration::from_mins(5)).as_hours()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_expires_a_day_after_its_last_byte() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(200_000));
    let tus = Tus::new(&web);
    for headers in [vec![], vec![("upload-concat", "partial")]] {
        let path = tus.create(content.len(), &headers).await;
        for (from, to) in [(0, 100_000), (100_000, 150_000)] {
            web.pass_hours(23);
            assert_eq!(hours_left(&web, &tus.head(&path).await), 1);
            let answer = tus.patch(&path, from as u64, &content[from..to]).await;
            assert_eq!((answer.status, hours_left(&web, &answer)), (204, 24), "{headers:?} {from}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expired_upload_is_deleted_completely() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(PART + 100_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..PART + 5]).await.status, 204);
    web.pass_hours(12);
    let other = tus.create(content.len(), &[]).await;
    web.pass_hours(13);
    web.tidy_until(|| async { tus.head(&path).await.status == 404 }).await;
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
    let remaining: Vec<_> = web.videos().await.iter().map(|video| video.id.to_string()).collect();
    assert_eq!(remaining, [id_of(&other)]);
    assert_eq!(tus.head(&other).await.status, 200);
}

/// Changes the record of an upload while no request is working on it.
pub(crate) async fn edit(web: &Site, path: &str, change: impl Fn(&mut UploadRecord)) {
    let store =
        Store::open(&web.data_dir().join("catalog.db"), triton_metadata::store::Durability::Full).await.unwrap();
    let key = RecordKey::upload(id_of(path).parse().unwrap());
    let mut record = store.get::<UploadRecord>(&key).await.unwrap().unwrap().value;
    change(&mut record);
    let change = Change::new().put(key, Expect::Anything, &record).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
}
