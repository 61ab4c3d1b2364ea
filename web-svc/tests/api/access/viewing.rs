//! Search, watch positions and history: everybody sees only what they may watch.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{clips, eventually};

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

/// The longest time until new captions can be found.
const FOUND_WITHIN: Duration = Duration::from_secs(5);

/// Uploads a video in which somebody says `text`.
async fn video_that_says(owner: &Caller, clip: &std::path::Path, visibility: &str, text: &str) -> String {
    let id = owner.upload(clip, visibility).await;
    let captions = format!("1\n00:00:01,000 --> 00:00:02,000\n{text}\n");
    let put = owner.request(Method::PUT, &format!("/api/v1/videos/{id}/captions/en")).body(captions);
    assert_eq!(put.send().await.unwrap().status(), 201);
    id
}

fn ids(page: &Value) -> Vec<&str> {
    page["items"].as_array().unwrap().iter().filter_map(|one| one["video"]["id"].as_str()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_finds_a_sentence_of_a_video_that_they_may_not_watch() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 3, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let public = video_that_says(&owner, &clip, "public", "The password of the sea is salt.").await;
    let private = video_that_says(&owner, &clip, "private", "The password of the door is 1234. A password!").await;
    let unlisted = video_that_says(&owner, &clip, "unlisted", "A third password.").await;

    let search = "/api/v1/search?q=password";
    eventually(FOUND_WITHIN, || async { ids(&owner.json(search).await).len() == 3 }).await;
    assert_eq!(ids(&admin.json(search).await).len(), 3);
    for stranger in [&anonymous, &creator, &viewer] {
        let found = stranger.json(search).await;
        assert_eq!(ids(&found), [&public], "{}", stranger.name);
        assert_eq!(found["items"][0]["matches"], 1);
        // A next page would tell that there is more.
        assert_eq!(stranger.json(&format!("{search}&limit=1")).await["next_cursor"], json!(null));
        assert_eq!(ids(&stranger.json("/api/v1/search?q=door").await), [""; 0]);
        assert_eq!(ids(&stranger.json(&format!("{search}&video={private}")).await), [""; 0]);
        assert_eq!(
            ids(&stranger.json(&format!("{search}&video={unlisted}")).await),
            [&unlisted],
            "they know the address"
        );
    }
    let first = owner.json(&format!("{search}&limit=2")).await;
    let second = owner.json(&format!("{search}&limit=2&cursor={}", first["next_cursor"].as_str().unwrap())).await;
    let mut all = [ids(&first), ids(&second)].concat();
    all.sort_unstable();
    let mut expected = [&*public, &*private, &*unlisted];
    expected.sort_unstable();
    assert_eq!(all, expected);

    // Sharing shows the sentence, and deleting the video hides it at once.
    let share = json!({"shared_with": {"users": ["viewer"], "groups": []}});
    owner.send(Method::PATCH, &format!("/api/v1/videos/{private}"), share, 200).await;
    let found = viewer.json("/api/v1/search?q=door").await;
    assert_eq!(found["items"][0]["sentences"][0]["start_ms"], 1000, "{found}");
    assert_eq!(owner.status(Method::DELETE, &format!("/api/v1/videos/{private}")).await, 204);
    assert_eq!(ids(&owner.json("/api/v1/search?q=door").await), [""; 0]);
    for bad in ["", "?q=a&limit=0", "?q=a&sentences=101", "?q=a&cursor=x"] {
        assert_eq!(anonymous.status(Method::GET, &format!("/api/v1/search{bad}")).await, 400, "{bad}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn history_belongs_to_one_person_and_follows_permissions() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let (before, queued) = (web.video().seconds(10).create().await, local.upload(&clip, "unlisted").await);
    let watch = async |caller: &Caller, id: &str, position_ms: u64, expected: u16| {
        let path = format!("/api/v1/videos/{id}/position");
        caller.send(Method::PUT, &path, json!({"position_ms": position_ms}), expected).await
    };
    watch(&local, &queued, 1, 409).await;
    watch(&local, &before, 3000, 204).await;
    let People { anonymous, admin, owner, viewer, .. } = People::set_up(&web).await;
    assert_eq!(ids(&admin.json("/api/v1/history").await), [&before], "the first administrator was the local one");

    let private = web.video().of(&owner).seconds(10).visibility("private").create().await;
    owner
        .send(
            Method::PATCH,
            &format!("/api/v1/videos/{private}"),
            json!({"shared_with": {"users": ["viewer"], "groups": []}}),
            200,
        )
        .await;
    watch(&anonymous, &private, 1, 404).await;
    watch(&anonymous, &before, 1, 401).await;
    watch(&viewer, &before, 5000, 204).await;
    watch(&viewer, &private, 99_000, 204).await;
    let history = viewer.json("/api/v1/history").await;
    assert_eq!(ids(&history), [&private, &before]);
    let duration = &history["items"][0]["video"]["duration_ms"];
    assert_eq!(&history["items"][0]["position_ms"], duration, "a position after the end is the end");
    assert_eq!(ids(&viewer.json("/api/v1/continue").await), [&before], "the other one is finished");
    let first = viewer.json("/api/v1/history?limit=1").await;
    let second = viewer.json(&format!("/api/v1/history?cursor={}", first["next_cursor"].as_str().unwrap())).await;
    assert_eq!((ids(&first), ids(&second)), (vec![&*private], vec![&*before]));
    assert_eq!(viewer.json(&format!("/api/v1/videos/{before}")).await["position_ms"], 5000);
    assert_eq!(owner.json(&format!("/api/v1/videos/{before}")).await["position_ms"], json!(null));

    owner
        .send(
            Method::PATCH,
            &format!("/api/v1/videos/{private}"),
            json!({"shared_with": {"users": [], "groups": []}}),
            200,
        )
        .await;
    assert_eq!(ids(&viewer.json("/api/v1/history").await), [&before], "no longer shared");
    assert_eq!(viewer.status(Method::DELETE, &format!("/api/v1/videos/{before}/position")).await, 204);
    assert_eq!(ids(&viewer.json("/api/v1/history").await), [""; 0]);
}
