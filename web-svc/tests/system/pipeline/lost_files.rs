//! A video whose files the storage has lost offers what is left, and is whole again when they return.
#![allow(clippy::single_range_in_vec_init, reason = "lists of kept parts often have one entry")]

use std::{fs, path::PathBuf};

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Site, eventually};

use super::copied_videos::{FRAMES, copied_video, replace_file};
use crate::{
    READY_DEADLINE,
    support::{
        backups::walk,
        callers::{Caller, People},
        test_app::TestApp,
    },
    system::edits::edited_video::EditedVideo,
};

/// Removes the blobs whose file names contain this text, while the service is stopped. Returns the files with their content.
async fn lose(web: &mut TestApp, part: &str) -> Vec<(PathBuf, Vec<u8>)> {
    web.stop().await;
    let mut files = walk(&web.data_dir().join("node/blobs"));
    files.retain(|file| file.file_name().unwrap().to_str().unwrap().contains(part));
    assert!(!files.is_empty(), "no blob has {part}");
    let lost = files.iter().map(|file| (file.clone(), fs::read(file).unwrap())).collect();
    for file in files {
        fs::remove_file(file).unwrap();
    }
    web.restart_with("--file-check-seconds=86400").await;
    lost
}

async fn until(video: &EditedVideo, holds: impl Fn(&Value) -> bool) -> Value {
    eventually(READY_DEADLINE, async || holds(&video.owner.json(&video.path("")).await)).await;
    video.owner.json(&video.path("")).await
}

fn has_lost_original(video: &Value) -> bool {
    video["notices"].as_array().is_some_and(|notices| notices.iter().any(|notice| notice["kind"] == "lost-original"))
}

async fn summary(web: &Site) -> Value {
    Caller::anonymous(&web.origin).json("/api/v1/admin/health").await["summary"].clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_that_nobody_plays_fails_with_its_files_and_is_ready_when_they_return() {
    let mut web = TestApp::start(&[]).await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    let id = web.video().of(&owner).title("Lost lesson").create().await;
    web.video().of(&owner).create().await;
    let path = format!("/api/v1/videos/{id}");
    let files = lose(&mut web, &id).await;

    eventually(READY_DEADLINE, async || owner.json(&path).await["state"] == "failed").await;
    let video = owner.json(&path).await;
    assert!(has_lost_original(&video) && video["reason"].as_str().unwrap().contains("lost"), "{video}");
    assert_eq!(
        (&video["playable"], &video["playback"], &video["download"]),
        (&json!(false), &Value::Null, &Value::Null)
    );
    assert_eq!(anonymous.json("/api/v1/videos").await["items"].as_array().unwrap().len(), 1);
    assert!(!web.text("/sitemap.xml").await.contains(&id));
    assert_eq!(owner.json("/api/v1/notifications").await["items"][0]["text"], "Files of “Lost lesson” are lost");
    let finding = &admin.json("/api/v1/admin/health").await["summary"];
    assert_eq!(
        (&finding["code"], &finding["values"]["videos"]),
        (&json!("files-lost"), &json!([{"id": id, "title": "Lost lesson"}]))
    );

    for (file, content) in files {
        fs::write(file, content).unwrap();
    }
    web.restart().await;
    eventually(READY_DEADLINE, async || owner.json(&path).await["state"] == "ready").await;
    assert!(!has_lost_original(&owner.json(&path).await));
    assert_eq!(anonymous.get(&format!("{path}/download")).await.0, 200);
    assert_eq!(admin.json("/api/v1/admin/health").await["summary"]["severity"], "good");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copied_video_without_its_original_offers_the_smaller_quality_until_it_gets_a_new_file() {
    let mut web = TestApp::start(&[]).await;
    let video = copied_video(&web).await;
    let all = video.renditions().await;
    lose(&mut web, "original").await;
    let top = all.iter().find(|(name, _)| !name.starts_with("audio")).unwrap();
    video.owner.get(&top.1[1]).await;

    let damaged = until(&video, has_lost_original).await;
    assert_eq!(damaged["state"], "ready");
    assert_eq!(video.renditions().await.len(), all.len() - 1);
    video.assert_shows(&[0..FRAMES]).await;
    assert_eq!(video.owner.get(&video.path("/download")).await.0, 200);
    assert_eq!(video.owner.get(&video.path("/download?quality=original")).await.0, 404);

    video.send(Method::PUT, "/cuts", json!({"keep": [{"start_ms": 1000, "end_ms": 5000}]}), 202).await;
    let failed = until(&video, |video| video["state"] == "failed").await;
    assert!(failed["reason"].as_str().unwrap().contains("has lost the uploaded file"), "{failed}");
    replace_file(&video).await;
    assert_eq!(summary(&web).await["severity"], "good");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_rendition_is_encoded_again_with_its_cuts() {
    let mut web = TestApp::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    let generation = video.cut(&[0..8000]).await["playback"]["generation"].clone();
    lose(&mut web, "seg-00001").await;
    until(&video, |video| video["state"] == "ready" && video["playback"]["generation"] != generation).await;
    video.assert_shows(&[0..200]).await;
    assert_eq!(summary(&web).await["severity"], "good");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waiting_upload_without_its_original_fails_with_that_reason() {
    let mut web = TestApp::start(&["--transcode-slots=0"]).await;
    let (dir, owner) = (tempfile::tempdir().unwrap(), Caller::anonymous(&web.origin));
    let id = owner.upload(&triton_testkit::clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "public").await;
    lose(&mut web, "original").await;
    web.restart_with("--transcode-slots=1").await;
    let failed = until(&EditedVideo { id, owner, dir }, |video| video["state"] == "failed").await;
    assert!(failed["reason"].as_str().unwrap().contains("has lost the uploaded file"), "{failed}");
}
