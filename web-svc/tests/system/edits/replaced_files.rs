//! A new file behind the same address, and the way back.

use std::{fs, path::Path};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use jiff::{SignedDuration, Timestamp};
use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{RecordKey, RunningTime, VideoRecord};
use triton_testkit::WebService;

use super::edited_video::{EditedVideo, numbered_clip};
use crate::{
    READY_DEADLINE,
    support::callers::{Caller, People},
};

async fn replace(video: &EditedVideo, file: &Path, status: u16) -> Value {
    let form = Form::new().file("file", file).await.unwrap();
    let answer = video.owner.request(Method::PUT, &video.path("/file")).multipart(form).send().await.unwrap();
    assert_eq!(answer.status(), status);
    answer.json().await.unwrap()
}

async fn replace_with_tus(caller: &Caller, id: &str, file: &Path) -> reqwest::Response {
    let content = fs::read(file).unwrap();
    let request = caller.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let request =
        request.header("upload-length", content.len()).header("content-type", "application/offset+octet-stream");
    request.header("upload-metadata", format!("replaces {}", STANDARD.encode(id))).body(content).send().await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_file_keeps_the_address_and_the_former_one_returns_with_its_cuts() {
    let web = WebService::start(&["--orphan-interval-seconds", "1", "--orphan-age-seconds", "0"]).await;
    let People { anonymous, admin, owner, creator, .. } = People::of(&web).await;
    let video = EditedVideo::of(&owner).await;
    let link = video.send(Method::POST, "/links", json!({}), 201).await;
    let title = video.cut(&[2000..6000]).await["title"].clone();
    let former_segment = video.renditions().await.pop().unwrap().1.pop().unwrap();

    let (second, third) =
        (numbered_clip(&video.dir, "25", 50, "320:180"), numbered_clip(&video.dir, "25", 75, "320:180"));
    let text = video.dir.path().join("notes.txt");
    fs::write(&text, "no video").unwrap();
    replace(&video, &text, 422).await;
    assert_eq!(replace_with_tus(&creator, &video.id, &second).await.status(), 404);
    video.send(Method::PATCH, "", json!({"offer_original": true}), 200).await;
    let queued = replace(&video, &second, 202).await;
    assert_eq!((&queued["id"], &queued["duration_ms"]), (&json!(video.id), &json!(4010)), "the old one plays");
    assert_eq!(queued["files"]["replacement"], "50.mkv");
    let replaced = owner.ready(&video.id).await;
    assert_eq!((&replaced["cuts"], &replaced["title"]), (&Value::Null, &title));
    assert_eq!(owner.json(&video.path("/links")).await["items"][0]["id"], link["id"]);
    video.assert_shows(&[0..50]).await;
    assert!(owner.get(&video.path("/download")).await.1 == fs::read(&second).unwrap());
    assert_eq!(
        anonymous.get(&video.path("/download?quality=original")).await.0,
        403,
        "only the former file was offered"
    );
    assert_eq!(anonymous.get(&former_segment).await.0, 404);

    let upload = replace_with_tus(&owner, &video.id, &third).await;
    let status =
        owner.request(Method::HEAD, upload.headers()["location"].to_str().unwrap()).header("tus-resumable", "1.0.0");
    assert_eq!(status.send().await.unwrap().status(), 200);
    let files = owner.ready(&video.id).await["files"].clone();
    video.cut(&[1000..2000]).await;
    video.assert_shows(&[25..50]).await;
    assert_eq!(owner.json("/api/v1/videos?all=true").await["items"].as_array().unwrap().len(), 1);

    assert_eq!((&files["former"][0]["file_name"], &files["former"][1]["id"]), (&json!("50.mkv"), &json!(video.id)));
    let back = video.send(Method::POST, &format!("/former-files/{}/restore", video.id), Value::Null, 200).await;
    assert_eq!((&back["state"], &back["cuts"]["keep"][0]["start_ms"]), (&json!("ready"), &json!(2000)));
    video.assert_shows(&[50..150]).await;
    video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    video.assert_shows(&[0..300]).await;
    assert!(!admin.json("/api/v1/admin/health").await.to_string().contains("lost-originals"));

    assert_eq!(owner.status(Method::DELETE, &video.path("?now=true")).await, 204);
    web.tidy_until(async || web.node().info().await.unwrap().blobs == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_file_returns_with_its_own_captions_and_chapters() {
    const CAPTIONS: &str = "WEBVTT\n\n00:01.000 --> 00:02.000\nsecret\n\n00:05.000 --> 00:06.000\nHello\n";
    let web = WebService::start(&["--orphan-interval-seconds", "1", "--orphan-age-seconds", "0"]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    let describe = async |text: &str| {
        video
            .send(Method::PATCH, "", json!({"description": format!("0:00 secret\n0:04 A\n0:08 B\n{text}")}), 200)
            .await;
        let captions = video.owner.request(Method::PUT, &video.path("/captions/en")).body(CAPTIONS);
        captions.send().await.unwrap().error_for_status().unwrap();
    };
    let captions = async || video.text(&format!("/media/{}/captions/en.vtt", video.id)).await;
    describe("first").await;
    video.cut(&[4000..12_000]).await;
    let cut = captions().await;
    assert!(cut.contains("Hello") && !cut.contains("secret"), "{cut}");

    replace(&video, &numbered_clip(&video.dir, "25", 50, "320:180"), 202).await;
    video.owner.ready(&video.id).await;
    assert_eq!(captions().await, cut);
    describe("draft").await;
    let blobs = web.node().info().await.unwrap().blobs;
    assert_eq!(video.owner.status(Method::DELETE, &video.path("/captions/en")).await, 204);
    // The trash is emptied in order, so it would also have taken the text of the former file by then.
    web.tidy_until(async || web.node().info().await.unwrap().blobs < blobs).await;
    describe("second").await;

    let back = video.send(Method::POST, &format!("/former-files/{}/restore", video.id), Value::Null, 200).await;
    assert_eq!((&back["description"], captions().await), (&json!("0:00 A\n0:04 B\nsecond"), cut));
    video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    assert!(captions().await.contains("secret"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replacement_does_not_hold_up_pending_cuts() {
    let mut web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    web.process.restart_with("--transcode-slots=0");
    web.process.wait_ready(&format!("{}/readyz", web.origin), READY_DEADLINE).await;
    video.send(Method::PUT, "/cuts", json!({"keep": [{"start_ms": 0, "end_ms": 4000}]}), 202).await;
    let file = numbered_clip(&video.dir, "25", 25, "320:180");
    assert_eq!(replace_with_tus(&video.owner, &video.id, &file).await.status(), 409);
    video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    replace(&video, &file, 202).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cancelled_and_expired_files_are_deleted() {
    let mut web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    let blobs = web.node().info().await.unwrap().blobs;
    replace(&video, &numbered_clip(&video.dir, "25", 1500, "320:180"), 202).await;
    let cancelled = video.send(Method::DELETE, "/file", Value::Null, 200).await;
    assert_eq!((&cancelled["state"], &cancelled["files"]["replacement"]), (&json!("ready"), &Value::Null));
    // Only the note about the edits stays.
    web.tidy_until(async || web.node().info().await.unwrap().blobs == blobs + 1).await;

    replace(&video, &numbered_clip(&video.dir, "25", 50, "320:180"), 202).await;
    video.owner.ready(&video.id).await;
    web.process.kill();
    let (store, id) =
        (Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap(), video.id.parse().unwrap());
    let mut record = store.video(id).await.unwrap().unwrap().value;
    let mut former = record.former_files.clone();
    former[0].replaced_at = Timestamp::now() - SignedDuration::from_hours(31 * 24);
    record = triton_testkit::patched(&record, json!({"former_files": former}));
    // The site has been running for days, in which nobody has changed the video.
    let mut running = RunningTime::default();
    let days = SignedDuration::from_hours(72);
    running.advance(SignedDuration::ZERO, Timestamp::now() - days, u64::MAX);
    running.advance(days, Timestamp::now(), u64::MAX);
    let change = Change::new().put(RecordKey::running_time(), Expect::Anything, &running).unwrap();
    let change = change.put_imported(RecordKey::video(id), Expect::Anything, &record).unwrap();
    SqliteJournal::new(store).commit(change).await.unwrap();
    web.restart().await;
    web.tidy_until(async || web.node().head(&VideoRecord::original_part(id, 0)).await.is_err()).await;
    let video = EditedVideo { owner: video.owner.at(&web.origin), ..video };
    assert_eq!(video.owner.json(&video.path("")).await["files"]["former"], json!([]));
    video.cut(&[400..1600]).await;
    video.assert_shows(&[10..40]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_forgets_an_unfinished_upload_that_has_become_the_file_of_a_video() {
    let mut web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    replace(&video, &numbered_clip(&video.dir, "25", 50, "320:180"), 202).await;
    video.owner.ready(&video.id).await;
    web.process.kill();
    let catalog = web.data_dir().join("catalog.db");
    let store = Store::open(&catalog, Durability::Full).await.unwrap();
    let file = store.video(video.id.parse().unwrap()).await.unwrap().unwrap().value.file_id();
    let upload = VideoRecord::uploading(file, None, "b.mkv", Timestamp::now());
    let change = Change::new().put_imported(RecordKey::video(file), Expect::Absent, &upload).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;

    crate::system::backup::lost_catalog::run(&web, &["recover"], 0);
    let store = Store::open(&catalog, Durability::Full).await.unwrap();
    assert!(store.video(file).await.unwrap().is_none());
}
