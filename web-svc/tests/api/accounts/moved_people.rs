//! People move to another installation together with their videos, if an administrator wants that.

use reqwest::{Method, StatusCode};
use serde_json::json;
use triton_api::UserId;
use triton_records::RecordKey;
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

const METADATA: &str = "/api/v1/admin/metadata";

async fn import(caller: &Caller, file: &str) -> (StatusCode, String) {
    let request = caller.request(Method::POST, &format!("{METADATA}?without_nodes=true"));
    let request = request.header("content-type", "application/x-ndjson").body(file.to_owned());
    let answer = request.send().await.unwrap();
    (answer.status(), answer.text().await.unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_keep_their_videos_and_passwords_in_another_installation() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (old, new) = (TestApp::start(NO_ENCODING).await, TestApp::start(NO_ENCODING).await);
    let People { admin, owner, .. } = People::set_up(&old).await;
    let video = format!("/api/v1/videos/{}", owner.upload(&clip, "private").await);
    let export = async |query: &str| {
        let answer = admin.request(Method::GET, &format!("{METADATA}{query}")).send().await.unwrap();
        assert!(answer.status() == 200 && answer.headers()["cache-control"] == "no-store", "{answer:?}");
        answer.text().await.unwrap()
    };
    admin.send(Method::POST, "/api/v1/groups", json!({"name": "Choir"}), 201).await;
    let stream = owner.send(Method::POST, "/api/v1/streams", json!({"title": "Hall"}), 201).await;
    let stream = format!("/api/v1/streams/{}", stream["id"].as_str().unwrap());
    let without = export("").await;
    assert!(!without.contains("Choir"), "{without}");
    assert!(without.contains("\"video/") && !without.contains("\"user/"), "{without}");
    let file = export("?people=true").await;
    assert!(file.contains("\"user/") && !file.contains("session") && !file.contains("\"access/"), "{file}");

    let local = Caller::anonymous(&new.origin);
    let (status, text) = import(&local, &file).await;
    assert_eq!(status, 200, "{text}");
    assert_eq!(local.json("/api/v1/session").await["open"], json!(false), "the installation is protected now");
    assert_eq!(import(&local, &file).await.0, 401);
    let owner = local.sign_in("owner").await;
    assert_eq!(owner.json(&video).await["can_manage"], json!(true));
    assert_eq!(owner.json(&stream).await["can_manage"], json!(true));
    let admin = local.sign_in("admin").await;
    assert_eq!(admin.json("/api/v1/groups").await["items"][0]["name"], "Choir", "a group without members moves, too");
    assert_eq!(import(&admin, &file).await.0, 200, "a second import changes nothing");

    let other = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&other.origin);
    local.send(Method::POST, "/api/v1/setup", json!({"name": "Owner", "password": PASSWORD}), 201).await;
    let (status, text) = import(&local.sign_in("Owner").await, &file).await;
    assert!(status == 409 && text.contains("same user name"), "{status} {text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_positions_move_on_request() {
    let (old, new) = (TestApp::start(&[]).await, TestApp::start(NO_ENCODING).await);
    let (here, there) = (Caller::anonymous(&old.origin), Caller::anonymous(&new.origin));
    let id = old.video().create().await;
    let video = format!("/api/v1/videos/{id}");
    let watch = async |caller: &Caller, position_ms: u64| {
        caller.send(Method::PUT, &format!("{video}/position"), json!({"position_ms": position_ms}), 204).await;
    };
    let export = async |caller: &Caller, query: &str| {
        String::from_utf8(caller.get(&format!("{METADATA}?{query}")).await.1).unwrap()
    };

    watch(&here, 300).await;
    let file = export(&here, "people=true&positions=true").await;
    assert_eq!(import(&there, &file).await.0, 200);
    assert_eq!(there.json(&video).await["position_ms"], 300);
    assert_eq!(there.json("/api/v1/session").await["open"], true, "nobody could sign in, because there are no people");

    let People { admin, viewer, .. } = People::set_up(&old).await;
    watch(&viewer, 400).await;
    assert!(!export(&admin, "people=true").await.contains("\"position/"), "an older tritonctl would refuse the file");
    let file = export(&admin, "people=true&positions=true").await;
    assert_eq!(import(&there, &file).await.0, 200);
    let viewer = there.sign_in("viewer").await;
    assert_eq!(viewer.json(&video).await["position_ms"], 400);

    watch(&viewer, 500).await;
    assert_eq!(import(&there.sign_in("admin").await, &file).await.0, 200);
    assert_eq!(viewer.json(&video).await["position_ms"], 500, "a second import keeps the newer position");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unreadable_watch_position_is_ignored_and_can_be_removed() {
    let (web, dir) = (TestApp::start(NO_ENCODING).await, tempfile::tempdir().unwrap());
    let caller = Caller::anonymous(&web.origin);
    let id = caller.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "public").await;
    let key = RecordKey::position(UserId::LOCAL, id.parse().unwrap());
    web.put_record(key, json!({"v": 1, "position_ms": "x"})).await;
    assert_eq!(caller.json(&format!("/api/v1/videos/{id}")).await["position_ms"], json!(null));
    assert_eq!(caller.status(Method::DELETE, &format!("/api/v1/videos/{id}/position")).await, 204);
}
