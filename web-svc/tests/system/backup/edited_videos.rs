//! Cuts and replaced files survive a restore and the loss of the catalog.

use std::fs;

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_testkit::{WebService, clips, eventually};

use super::lost_catalog::{files_named, make_a_copy, run};
use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{backups::Backups, callers::Caller},
};

const CAPTIONS: &str = "WEBVTT\n\n00:00.000 --> 00:00.900\nsecret\n\n00:01.500 --> 00:02.000\nHello\n";

/// A video of six seconds with captions.
async fn upload(web: &WebService) -> String {
    let (dir, caller) = (tempfile::tempdir().unwrap(), Caller::anonymous(&web.origin));
    let id = caller.upload(&clips::clip(dir.path(), "first.mp4", 6, "160x90"), "public").await;
    caller.ready(&id).await;
    let captions = caller.request(Method::PUT, &format!("/api/v1/videos/{id}/captions/en"));
    captions.body(CAPTIONS).send().await.unwrap().error_for_status().unwrap();
    id
}

/// Replaces the file with a wider one of four seconds, and cuts off its first second.
async fn edit(web: &WebService, id: &str) {
    let (dir, caller) = (tempfile::tempdir().unwrap(), Caller::anonymous(&web.origin));
    let form = Form::new().file("file", clips::clip(dir.path(), "second.mp4", 4, "240x90")).await.unwrap();
    caller.request(Method::PUT, &format!("/api/v1/videos/{id}/file")).multipart(form).send().await.unwrap();
    caller.ready(id).await;
    let cuts = json!({"keep": [{"start_ms": 1000, "end_ms": 4000}]});
    caller.send(Method::PUT, &format!("/api/v1/videos/{id}/cuts"), cuts, 202).await;
    caller.ready(id).await;
}

/// Loses the catalog when the trash is empty, and starts again. Returns the report of the recovery.
async fn recover(web: &mut WebService, keeps_copy: bool) -> String {
    web.tidy_until(async || !web.text("/api/v1/admin/metadata").await.contains("\"trash/")).await;
    web.process.kill();
    for file in files_named(web, if keeps_copy { "/catalog.db" } else { "/catalog" }) {
        fs::remove_file(file).unwrap();
    }
    let report = run(web, &["recover"], 0);
    web.restart().await;
    report
}

/// Checks that nothing but the cut second file ever plays, and that both edits can be taken back.
async fn assert_edited(web: &WebService, id: &str) {
    let (caller, path) = (Caller::anonymous(&web.origin), format!("/api/v1/videos/{id}"));
    let seconds = |video: &Value| video["duration_ms"].as_u64().map(|ms| ms / 1000);
    eventually(READY_DEADLINE, async || {
        let video = caller.json(&path).await;
        assert!(video["playable"] == false || (seconds(&video), &video["width"]) == (Some(3), &json!(240)), "{video}");
        video["state"] == "ready"
    })
    .await;
    assert_eq!(web.videos().await.len(), 1);
    let captions = web.text(caller.json(&path).await["captions"][0]["url"].as_str().unwrap()).await;
    assert_eq!(captions, "WEBVTT\n\n00:00:00.500 --> 00:00:01.000\nHello\n");
    assert_eq!(clips::complaints(&format!("{}{path}/download?cut=true", web.origin)), "");
    assert_eq!(seconds(&caller.send(Method::DELETE, &format!("{path}/cuts"), Value::Null, 200).await), Some(4));
    assert!(web.text(caller.json(&path).await["captions"][0]["url"].as_str().unwrap()).await.contains("secret"));
    caller.send(Method::POST, &format!("{path}/former-files/{id}/restore"), Value::Null, 200).await;
    assert_eq!(seconds(&caller.ready(id).await), Some(6));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restore_applies_the_cuts_before_anything_plays() {
    let old = WebService::start(&[]).await;
    let id = upload(&old).await;
    edit(&old, &id).await;
    for command in ["create", "create --renditions"] {
        let (backups, new) = (Backups::in_directory(), WebService::start(&[]).await);
        backups.run(&old, command, 0);
        assert_eq!(backups.run(&new, "restore", 0).contains("encodes 1 video again"), command == "create");
        assert_edited(&new, &id).await;
        assert!(new.text(&format!("/media/{id}/captions/en.vtt")).await.contains("secret"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_finds_edits_that_no_catalog_knows() {
    for has_copy in [true, false] {
        let mut web = WebService::start(&[]).await;
        let id = upload(&web).await;
        if has_copy {
            make_a_copy(&mut web).await;
        }
        edit(&web, &id).await;
        assert!(!recover(&mut web, has_copy).await.contains("Withheld"));
        assert_edited(&web, &id).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_does_not_replace_deleted_cut_captions_with_the_complete_ones() {
    let mut web = WebService::start(&[]).await;
    let id = upload(&web).await;
    let (caller, path) = (Caller::anonymous(&web.origin), format!("/api/v1/videos/{id}"));
    caller.send(Method::PUT, &format!("{path}/cuts"), json!({"keep": [{"start_ms": 1000, "end_ms": 4000}]}), 202).await;
    caller.ready(&id).await;
    assert_eq!(caller.status(Method::DELETE, &format!("{path}/captions/en")).await, 204);
    recover(&mut web, false).await;
    assert_eq!(Caller::anonymous(&web.origin).ready(&id).await["captions"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_video_gets_new_addresses_and_keeps_its_cuts_in_a_recovery() {
    let (old, backups, mut new) = (WebService::start(&[]).await, Backups::in_directory(), WebService::start(&[]).await);
    let id = upload(&old).await;
    let cut = async |web: &WebService, end_ms: u64| {
        let (caller, cuts) = (Caller::anonymous(&web.origin), json!({"keep": [{"start_ms": 1000, "end_ms": end_ms}]}));
        caller.send(Method::PUT, &format!("/api/v1/videos/{id}/cuts"), cuts, 202).await;
        caller.ready(&id).await;
        web.text(&format!("/media/{id}/master.m3u8"))
            .await
            .lines()
            .find(|line| line.ends_with(".m3u8"))
            .unwrap()
            .to_owned()
    };
    let saved = cut(&old, 2000).await;
    backups.run(&old, "create --renditions", 0);
    let lost = [cut(&old, 3000).await, cut(&old, 4000).await];
    backups.run(&new, "restore", 0);
    assert_eq!(cut(&new, 2000).await, saved);
    assert!(!lost.contains(&cut(&new, 5000).await));

    new = WebService::start(NO_ENCODING).await;
    backups.run(&new, "restore", 0);
    recover(&mut new, false).await;
    let video = Caller::anonymous(&new.origin).json(&format!("/api/v1/videos/{id}")).await;
    assert_eq!(video["cuts"]["keep"], json!([{"start_ms": 1000, "end_ms": 2000}]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_with_an_uncertain_edit_is_withheld_until_its_release() {
    let mut web = WebService::start(&[]).await;
    let (id, caller) = (upload(&web).await, Caller::anonymous(&web.origin));
    let (path, public) = (format!("/api/v1/videos/{id}"), format!("/media/{id}/captions/en.vtt"));
    let visitor = caller.with("visitor", "x-forwarded-for", "192.0.2.7".to_owned());
    web.process.restart_with("--transcode-slots=0");
    web.process.wait_ready(&format!("{}/readyz", web.origin), READY_DEADLINE).await;
    make_a_copy(&mut web).await;
    caller.send(Method::PUT, &format!("{path}/cuts"), json!({"keep": [{"start_ms": 1000, "end_ms": 4000}]}), 202).await;
    assert!(recover(&mut web, true).await.contains(&format!("release it at /v/{id}")));
    caller.open_site().await;
    assert_eq!(visitor.status(Method::GET, &public).await, 404);
    assert_eq!(caller.json(&path).await["notices"][0]["kind"], "recovered");
    let released = caller.send(Method::PATCH, &path, json!({"released": true}), 200).await;
    assert_eq!(released["notices"].as_array().unwrap().len(), 1);
    assert_eq!(released["notices"][0]["kind"], "waiting");
    assert_eq!(visitor.status(Method::GET, &public).await, 404, "viewers wait for the unfinished cut");
    assert_eq!(caller.send(Method::DELETE, &format!("{path}/cuts"), json!(null), 200).await["notices"], json!([]));
    assert_eq!(visitor.status(Method::GET, &public).await, 200);
}
