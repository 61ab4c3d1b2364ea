//! Open event streams end when their reader may not see the video any more.

use std::time::Duration;

use reqwest::{Method, Response};
use serde_json::json;
use tokio::time::timeout;
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

/// The longest time for which a stream may stay open.
const END_MAX: Duration = Duration::from_secs(5);

/// Opens the events of a video and reads the first one.
async fn follow(caller: &Caller, id: &str) -> Response {
    let path = format!("/api/v1/videos/{id}/events");
    let mut events = caller.request(Method::GET, &path).send().await.unwrap();
    assert_eq!(events.status(), 200, "{}", caller.name);
    assert_eq!(events.headers()["x-accel-buffering"], "no", "nginx would delay the events");
    assert!(events.chunk().await.unwrap().is_some_and(|event| event.starts_with(b"event: video")), "{}", caller.name);
    events
}

/// The events until the end of the stream.
async fn rest(events: Response, what: &str) -> String {
    timeout(END_MAX, events.text()).await.unwrap_or_else(|_| panic!("open after {what}")).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn events_end_when_the_reader_signs_out_or_loses_access() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let (public, private) = (owner.upload(&clip, "public").await, owner.upload(&clip, "private").await);
    let (public_path, private_path) = (format!("/api/v1/videos/{public}"), format!("/api/v1/videos/{private}"));
    let mut own = follow(&owner, &public).await;

    let shared = json!({"shared_with": {"users": ["viewer", "creator"], "groups": []}});
    owner.send(Method::PATCH, &private_path, shared, 200).await;
    let (of_viewer, of_creator) = (follow(&viewer, &private).await, follow(&creator, &private).await);
    owner.send(Method::PATCH, &private_path, json!({"shared_with": {"users": ["creator"], "groups": []}}), 200).await;
    assert!(rest(of_viewer, "the end of sharing").await.contains("event: deleted"));

    let creator_id = creator.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
    admin.send(Method::PATCH, &format!("/api/v1/users/{creator_id}"), json!({"disabled": true}), 200).await;
    rest(of_creator, "the end of the account").await;

    // The video is public, but the next request of this person would be anonymous.
    let events = follow(&viewer, &public).await;
    assert_eq!(viewer.status(Method::DELETE, "/api/v1/session").await, 204);
    rest(events, "signing out").await;

    let token = json!({"name": "script", "scopes": ["read"]});
    let token = owner.send(Method::POST, "/api/v1/tokens", token, 201).await;
    let script = anonymous.with("script", "authorization", format!("Bearer {}", token["secret"].as_str().unwrap()));
    let events = follow(&script, &private).await;
    let token_path = format!("/api/v1/tokens/{}", token["id"].as_str().unwrap());
    assert_eq!(owner.status(Method::DELETE, &token_path).await, 204);
    rest(events, "revoking the token").await;

    let events = follow(&anonymous, &public).await;
    owner.send(Method::PATCH, &public_path, json!({"visibility": "internal"}), 200).await;
    assert!(rest(events, "the video became internal").await.contains("event: deleted"));

    // The owner has seen all of it, and nothing else.
    owner.send(Method::PATCH, &public_path, json!({"title": "The last one"}), 200).await;
    let mut seen = String::new();
    while !seen.contains("The last one") {
        let chunk = timeout(END_MAX, own.chunk()).await.expect("no event arrived").unwrap().expect("the stream ended");
        seen.push_str(&String::from_utf8_lossy(&chunk));
    }
    assert!(!seen.contains("event: deleted"), "{seen}");
}
