//! The limits of callers who are not signed in, and of API tokens with one scope.

use reqwest::Method;
use serde_json::json;
use triton_api::rest::account::PASSWORD_BYTES_MAX;
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    support::{callers::People, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_keeps_only_a_few_kilobytes_of_an_anonymous_request() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, .. } = People::of(&web).await;
    let long = json!({"password": "x".repeat(8 * 1024)});
    for path in ["/api/v1/session", "/api/v1/setup", "/api/v1/invitations/x", "/api/v1/links/x"] {
        anonymous.send(Method::POST, path, long.clone(), 413).await;
    }
    // JSON needs six bytes for each character of this password.
    let longest = json!({"name": "😀".repeat(64), "password": "\u{1}".repeat(PASSWORD_BYTES_MAX)});
    admin.send(Method::POST, "/api/v1/users", longest.clone(), 201).await;
    anonymous.send(Method::POST, "/api/v1/session", longest, 200).await;

    let groups: Vec<String> = (0..200).map(|number| format!("/{}/{number}", "school".repeat(20))).collect();
    let person = admin.send(Method::POST, "/api/v1/users", json!({"name": "anna", "groups": groups}), 201).await;
    assert_eq!(person["groups"].as_array().unwrap().len(), 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_with_the_scope_manage_watches_the_videos_that_it_manages() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, creator, .. } = People::of(&web).await;
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (own, other) = (owner.upload(&clip, "private").await, creator.upload(&clip, "internal").await);
    let token = owner.send(Method::POST, "/api/v1/tokens", json!({"name": "x", "scopes": ["manage"]}), 201).await;
    let program = owner.with("token", "authorization", format!("Bearer {}", token["secret"].as_str().unwrap()));

    let video = program.json(&format!("/api/v1/videos/{own}")).await;
    let (status, original) = program.get(video["download"].as_str().unwrap()).await;
    assert!(status == 200 && original == std::fs::read(&clip).unwrap(), "{status}");
    assert_eq!(program.status(Method::GET, &format!("/api/v1/videos/{other}")).await, 404);
}
