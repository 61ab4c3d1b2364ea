//! New files that meet a quota, the trash or a cancellation.

use reqwest::{
    Method,
    multipart::{Form, Part},
};
use serde_json::{Value, json};
use triton_api::rest::video::VideoState;
use triton_testkit::eventually;

use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{
        callers::{Caller, People},
        sized_clip::clip,
        slow_upload::SlowUpload,
        test_app::TestApp,
        tus_client::{Tus, metadata},
    },
};

pub(crate) async fn replace(sender: &Caller, id: &str, len_bytes: usize) -> u16 {
    let form = Form::new().part("file", Part::bytes(clip(len_bytes)).file_name("new.mp4"));
    let request = sender.request(Method::PUT, &format!("/api/v1/videos/{id}/file"));
    request.multipart(form).send().await.unwrap().status().as_u16()
}

/// Gives the owner a quota, and returns the bytes that count against it.
async fn set_quota(People { admin, owner, .. }: &People, bytes: u64) -> u64 {
    let path = format!("/api/v1/users/{}", owner.json("/api/v1/session").await["user"]["id"].as_str().unwrap());
    admin.send(Method::PATCH, &path, json!({"quota_bytes": bytes}), 200).await["used_bytes"].as_u64().unwrap()
}

#[tokio::test]
async fn waiting_file_counts_for_the_owner_whoever_sends_it() {
    let web = TestApp::start(NO_ENCODING).await;
    let people @ People { admin, owner, .. } = &People::of(&web).await;
    let (first, second) = (web.video().of(owner).create().await, web.video().of(owner).create().await);
    let small_bytes = set_quota(people, 2_000_000).await / 2;
    assert_eq!(replace(admin, &first, 1_400_000).await, 202);
    assert_eq!(set_quota(people, 2_000_000).await, 1_400_000 + small_bytes);
    assert_eq!((replace(owner, &second, 900_000).await, replace(admin, &second, 900_000).await), (507, 507));
    owner.send(Method::DELETE, &format!("/api/v1/videos/{first}/file"), Value::Null, 200).await;
    assert_eq!(replace(owner, &second, 900_000).await, 202);
}

#[tokio::test]
async fn smaller_file_always_fits_and_the_larger_one_needs_space_to_return() {
    let web = TestApp::start(&[]).await;
    let people @ People { owner, .. } = &People::of(&web).await;
    let dir = tempfile::tempdir().unwrap();
    let id = owner.upload(&triton_testkit::clips::padded_clip(dir.path(), "large.mp4", 1_400_000), "public").await;
    set_quota(people, 1_000_000).await;
    owner.ready(&id).await;
    assert_eq!(replace(owner, &id, 900_000).await, 202);
    owner.ready(&id).await;
    let bring_back = format!("/api/v1/videos/{id}/former-files/{id}/restore");
    owner.send(Method::POST, &bring_back, Value::Null, 507).await;
    assert_eq!(set_quota(people, 2_000_000).await, 900_000);
    owner.send(Method::POST, &bring_back, Value::Null, 200).await;
}

#[tokio::test]
async fn cancelling_ends_the_uploads_of_new_files() {
    let web = TestApp::start(NO_ENCODING).await;
    let (id, caller, tus, file) =
        (web.video().create().await, Caller::anonymous(&web.origin), Tus::new(&web), clip(900_000));
    let path = format!("/api/v1/videos/{id}");
    let resumable = tus.create(file.len(), &[("upload-metadata", &metadata(&[("replaces", &id)]))]).await;
    let other = tus.create(file.len(), &[]).await;
    let mut form = SlowUpload::begin_request(&web, &format!("PUT {path}/file"), &file).await;
    form.send_all_but(100).await;
    let uploads = async || web.running().store().count_videos_in_state(VideoState::Uploading).await.unwrap();
    eventually(READY_DEADLINE, async || uploads().await == 3).await;

    caller.send(Method::DELETE, &format!("{path}/file"), Value::Null, 200).await;
    assert_eq!((tus.patch(&resumable, 0, &file).await.status, tus.patch(&other, 0, &file).await.status), (410, 204));
    let answer = form.finish().await;
    assert!(answer.contains("Somebody has cancelled this upload"), "{answer}");
    assert_eq!(caller.json(&path).await["files"]["replacement"], Value::Null);
}

#[tokio::test]
async fn refused_file_stays_refused() {
    let web = TestApp::start(NO_ENCODING).await;
    let (id, caller, tus, file) =
        (web.video().create().await, Caller::anonymous(&web.origin), Tus::new(&web), clip(900_000));
    let path = format!("/api/v1/videos/{id}");
    let upload = tus.create(file.len(), &[("upload-metadata", &metadata(&[("replaces", &id)]))]).await;
    assert_eq!(caller.status(Method::DELETE, &path).await, 204);
    assert_eq!(tus.patch(&upload, 0, &file).await.status, 404);
    caller.send(Method::POST, &format!("{path}/restore"), Value::Null, 200).await;
    // Like the janitor, this request finishes a complete upload that is still open.
    assert_eq!(tus.head(&upload).await.status, 410);
    assert_eq!(caller.json(&path).await["files"]["replacement"], Value::Null);
}

#[tokio::test]
async fn quota_of_the_sender_does_not_limit_the_file_of_another_owner() {
    let web = TestApp::start(NO_ENCODING).await;
    let people @ People { owner, creator, .. } = &People::of(&web).await;
    let course = creator.add_collection(json!({"title": "Biology", "editors": {"users": ["owner"]}})).await;
    let video = web.video().of(creator).within(&course).create().await;
    set_quota(people, 1_000).await;
    assert_eq!(replace(owner, &video, 900_000).await, 202);
    assert_eq!(set_quota(people, 1_000).await, 0);
}
