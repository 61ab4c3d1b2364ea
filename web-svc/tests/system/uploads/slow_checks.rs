//! Requests that arrive while the service checks a complete file.

use std::{pin::pin, time::Duration};

use futures_util::future::join_all;
use tokio::time::timeout;
use triton_api::{VideoId, rest::video::VideoState};
use triton_client::ClientError;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::RecordKey;
use triton_testkit::{PausableProgram, WebService, eventually};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        sized_clip::clip,
        tus_client::{Tus, UPLOADS, id_of},
    },
};

const JSON: [(&str, &str); 1] = [("content-type", "application/json")];

/// A service that does not transcode, and whose checks can be paused.
async fn service_with(ffprobe: &PausableProgram) -> WebService {
    let args = ["--transcode-slots", "0", "--sandbox", "off"];
    WebService::start_with(&args, |program| program.env("PATH", &ffprobe.path)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requests_for_the_offset_do_not_wait_for_a_long_check_and_start_no_other_one() {
    let (ffprobe, content) = (PausableProgram::ffprobe(), clip(300_000));
    let web = service_with(&ffprobe).await;
    let (tus, client) = (Tus::new(&web), web.client());
    let path = tus.create(content.len(), &[]).await;
    ffprobe.pause();
    let mut last = tus.begin_patch(&path, 0, content.len()).await;
    last.send(&content).await;
    eventually(SETTLE_DEADLINE, || async { ffprobe.paused_runs() == 1 }).await;
    drop(last);

    let requests = join_all((0..5).map(|_| tus.head(&path)));
    let answers = timeout(Duration::from_secs(30), requests).await.unwrap();
    assert!(answers.iter().all(|answer| answer.offset() == 300_000), "{answers:?}");
    assert_eq!(ffprobe.paused_runs(), 1, "there is a second check");

    ffprobe.resume();
    let id = id_of(&path).parse().unwrap();
    eventually(SETTLE_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Queued }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_uploads_are_answered_before_a_proxy_gives_up() {
    let (ffprobe, content) = (PausableProgram::ffprobe(), clip(300_000));
    let web = service_with(&ffprobe).await;
    let (tus, client) = (Tus::new(&web), web.client());
    let part = tus.create(content.len(), &[("upload-concat", "partial")]).await;
    assert_eq!(tus.patch(&part, 0, &content).await.status, 204);
    ffprobe.pause();
    let concatenation = format!("final;{part}");
    let joined = [("upload-concat", &*concatenation)];
    let whole = [("upload-length", "300000"), ("content-type", "application/offset+octet-stream")];
    let requests = [(&joined[..], Vec::new()), (&whole[..], content)];
    let requests = join_all(requests.map(|(headers, body)| tus.send("POST", UPLOADS, headers, body)));
    // nginx gives up after a minute.
    let answers = timeout(Duration::from_secs(60), requests).await.unwrap();
    ffprobe.resume();
    for answer in answers {
        assert_eq!((answer.status, answer.offset()), (201, 300_000), "{answer:?}");
        let id = id_of(answer.header("location").unwrap()).parse().unwrap();
        eventually(SETTLE_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Queued }).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn edits_during_the_check_are_kept_and_do_not_restart_it() {
    let (web, content) = (WebService::start(NO_ENCODING).await, clip(300_000));
    let tus = Tus::new(&web);
    let path = tus.create(content.len(), &[]).await;
    let url = format!("/api/v1/videos/{}", id_of(&path));
    let mut received = pin!(tus.patch(&path, 0, &content));
    let (mut saves, mut saved) = (tokio::time::interval(Duration::from_millis(50)), 0);
    let answer = loop {
        tokio::select! {
            answer = &mut received => break answer,
            _ = saves.tick() => {
                saved += 1;
                let edit = format!(r#"{{"title": "Title {saved}"}}"#);
                assert_eq!(tus.raw("PATCH", &url, &JSON, edit.into_bytes()).await.status, 200);
            }
        }
    };
    assert_eq!(answer.status, 204, "{answer:?}");
    let video = web.client().video(id_of(&path).parse().unwrap()).await.unwrap();
    assert_eq!((video.title, video.state), (format!("Title {saved}"), VideoState::Queued));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_is_retried_once_although_the_first_client_gives_up() {
    let (ffprobe, content) = (PausableProgram::ffprobe(), clip(300_000));
    let mut web = service_with(&ffprobe).await;
    let (tus, client) = (Tus::new(&web), web.client());
    let path = tus.create(content.len(), &[]).await;
    assert_eq!(tus.patch(&path, 0, &content).await.status, 204);
    let id = id_of(&path).parse().unwrap();
    web.process.kill();
    mark_as_failed(&web, id).await;
    web.restart().await;

    ffprobe.pause();
    tokio::select! {
        retried = client.retry(id) => panic!("the file is not checked yet: {retried:?}"),
        () = eventually(SETTLE_DEADLINE, || async { ffprobe.paused_runs() == 1 }) => {}
    }
    let (second, ()) = tokio::join!(client.retry(id), async { ffprobe.resume() });
    assert!(matches!(&second, Err(ClientError::Problem(problem)) if problem.status == 409), "{second:?}");
    assert_eq!(client.video(id).await.unwrap().state, VideoState::Queued);
}

/// Changes the record of a video while the service is stopped.
async fn mark_as_failed(web: &WebService, id: VideoId) {
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    let mut video = store.video(id).await.unwrap().unwrap().value;
    video = triton_testkit::patched(&video, serde_json::json!({"state": "failed"}));
    let change = Change::new().put_imported(RecordKey::video(id), Expect::Anything, &video).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
}
