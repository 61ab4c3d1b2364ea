//! Concurrent edits of one video never overwrite unseen changes.

use std::sync::Arc;

use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use triton_api::{
    ProblemType, VideoId,
    rest::{
        site,
        video::{Video, VideoPatch, Visibility},
    },
};
use triton_client::WebClient;
use triton_testkit::{Site, clips};

use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{callers::Caller, test_app::TestApp},
};

/// The number of concurrent editors.
const EDITORS: usize = 50;

async fn one_video(web: &Site) -> Video {
    let dir = tempfile::tempdir().unwrap();
    web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await
}

fn marker(editor: usize) -> String {
    format!("[editor {editor:03}]")
}

fn description(text: String) -> VideoPatch {
    VideoPatch { description: Some(text), ..VideoPatch::default() }
}

/// Adds a marker to the description and retries after each conflict. Returns the number of refusals.
async fn append(client: &WebClient, id: VideoId, marker: &str) -> usize {
    let mut refusals = 0;
    loop {
        let seen = client.tagged_video(id).await.unwrap();
        let patch = description(format!("{}{marker}", seen.value.description));
        match client.edit(id, &patch, Some(&seen.tag)).await {
            Ok(edited) => {
                assert_ne!(edited.tag, seen.tag);
                return refusals;
            }
            Err(error) => {
                let kind = error.problem_type();
                assert!(matches!(kind, Some(ProblemType::PreconditionFailed | ProblemType::Conflict)), "{error}");
                refusals += 1;
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn fifty_concurrent_edits_are_all_kept() {
    let web = TestApp::start(&[]).await;
    let video = one_video(&web).await;
    let client = Arc::new(web.client());
    let mut editors = JoinSet::new();
    for editor in 0..EDITORS {
        let (client, id) = (Arc::clone(&client), video.id);
        editors.spawn(async move { append(&client, id, &marker(editor)).await });
    }
    let refusals: usize = editors.join_all().await.into_iter().sum();
    let text = client.video(video.id).await.unwrap().description;
    let lost: Vec<String> =
        (0..EDITORS).map(marker).filter(|marker| text.matches(marker.as_str()).count() != 1).collect();
    assert_eq!(lost, Vec::<String>::new(), "description: {text}");
    assert!(refusals > 0, "no edits were concurrent");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn edits_of_different_fields_without_a_tag_are_both_kept() {
    let web = TestApp::start(NO_ENCODING).await;
    let video = one_video(&web).await;
    let client = web.client();
    for round in 0..20 {
        let visibility = if round % 2 == 0 { Visibility::Unlisted } else { Visibility::Public };
        let title = VideoPatch { title: Some(format!("title {round}")), ..VideoPatch::default() };
        let text = VideoPatch { visibility: Some(visibility), ..description(format!("text {round}")) };
        let (one, other) = tokio::join!(client.edit(video.id, &title, None), client.edit(video.id, &text, None));
        one.unwrap();
        other.unwrap();
        let now = client.video(video.id).await.unwrap();
        assert_eq!((now.title, now.description), (format!("title {round}"), format!("text {round}")));
        assert_eq!(now.visibility, visibility);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn edit_with_an_outdated_tag_is_refused_and_changes_nothing() {
    let web = TestApp::start(NO_ENCODING).await;
    let video = one_video(&web).await;
    let client = web.client();
    let before = client.tagged_video(video.id).await.unwrap();
    assert_eq!(client.tagged_video(video.id).await.unwrap().tag, before.tag);
    let newer = client.edit(video.id, &description("theirs".to_owned()), Some(&before.tag)).await.unwrap();
    let refused = client.edit(video.id, &description("ours".to_owned()), Some(&before.tag)).await.unwrap_err();
    assert_eq!(refused.problem_type(), Some(ProblemType::PreconditionFailed));
    assert!(refused.to_string().contains("If-Match"), "{refused}");
    let shown = client.tagged_video(video.id).await.unwrap();
    assert_eq!((Video { saved: None, ..shown.value }, &shown.tag), (newer.value.clone(), &newer.tag));
    let either = format!("{}, {}", before.tag, newer.tag);
    client.edit(video.id, &description("mine".to_owned()), Some(&either)).await.unwrap();
    client.edit(video.id, &description("anyhow".to_owned()), Some("*")).await.unwrap();

    let url = format!("{}/api/v1/videos/{}", web.origin, video.id);
    let delete = |tag: String| reqwest::Client::new().delete(&url).header("if-match", tag).send();
    assert_eq!(delete(newer.tag).await.unwrap().status(), 412);
    let now = client.tagged_video(video.id).await.unwrap();
    assert_eq!(delete(now.tag).await.unwrap().status(), 204);
}

async fn status_if(caller: &Caller, method: Method, path: &str, seen: &Value, body: Value) -> u16 {
    let request = caller.request(method, path).header("if-match", seen["etag"].as_str().unwrap());
    request.json(&body).send().await.unwrap().status().as_u16()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_action_applies_to_a_video_that_has_changed_since_its_listing() {
    let web = TestApp::start(NO_ENCODING).await;
    let (caller, id) = (Caller::anonymous(&web.origin), web.video().create().await);
    let path = format!("/api/v1/videos/{id}");
    let seen = caller.json("/api/v1/videos").await["items"][0].take();
    let newer = caller.send(Method::PATCH, &path, json!({"recorded_at": "2020-01-01T00:00:00Z"}), 200).await;
    for (method, action, body) in [
        (Method::PATCH, String::new(), json!({"visibility": "unlisted"})),
        (Method::DELETE, "?now=true".to_owned(), Value::Null),
        (Method::POST, "/restore".to_owned(), Value::Null),
        (Method::PUT, "/cuts".to_owned(), json!({"keep": [{"start_ms": 0, "end_ms": 500}]})),
        (Method::DELETE, "/cuts".to_owned(), Value::Null),
        (Method::PUT, "/sound".to_owned(), json!({"mended": false})),
        (Method::PUT, "/poster".to_owned(), json!({"time_ms": 0})),
        (Method::DELETE, "/poster".to_owned(), Value::Null),
        (Method::DELETE, "/file".to_owned(), Value::Null),
        (Method::POST, format!("/former-files/{id}/restore"), Value::Null),
        (Method::DELETE, format!("/former-files/{id}"), Value::Null),
    ] {
        assert_eq!(
            status_if(&caller, method.clone(), &format!("{path}{action}"), &seen, body).await,
            412,
            "{method} {action}"
        );
    }
    let selection = |seen: &Value| json!({"ids": [id], "set": {"title": "Renamed"}, "if_match": [seen["etag"]]});
    caller.send(Method::PATCH, "/api/v1/videos", selection(&seen), 412).await;
    caller.send(Method::PATCH, "/api/v1/videos", selection(&newer), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_video_is_not_destroyed_from_an_old_list_of_the_trash() {
    let web = TestApp::start(NO_ENCODING).await;
    let (caller, path) = (Caller::anonymous(&web.origin), format!("/api/v1/videos/{}", web.video().create().await));
    assert_eq!(caller.status(Method::DELETE, &path).await, 204);
    let in_trash = caller.json("/api/v1/videos?deleted=true").await["items"][0].take();
    assert_eq!(status_if(&caller, Method::POST, &format!("{path}/restore"), &in_trash, Value::Null).await, 200);
    assert_eq!(status_if(&caller, Method::DELETE, &format!("{path}?now=true"), &in_trash, Value::Null).await, 412);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn featured_video_in_the_trash_outlasts_a_new_list() {
    let web = TestApp::start(NO_ENCODING).await;
    let (caller, first, second) =
        (Caller::anonymous(&web.origin), web.video().create().await, web.video().create().await);
    caller.send(Method::PATCH, "/api/v1/site", json!({"featured_videos": [first]}), 200).await;
    assert_eq!(caller.status(Method::DELETE, &format!("/api/v1/videos/{first}")).await, 204);
    caller.send(Method::PATCH, "/api/v1/site", json!({"featured_videos": [second]}), 200).await;
    caller.send(Method::POST, &format!("/api/v1/videos/{first}/restore"), Value::Null, 200).await;
    let featured = caller.json(site::route::FRONT_PAGE).await["featured_videos"].take();
    assert_eq!([&featured[0]["id"], &featured[1]["id"]], [&json!(second), &json!(first)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encoding_does_not_change_the_tag() {
    let web = TestApp::start(&[]).await;
    let queued = one_video(&web).await;
    let ready = web.ready(queued.id, READY_DEADLINE).await;
    assert_eq!(ready.etag.unwrap(), queued.etag.unwrap());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn collections_and_streams_refuse_changes_of_an_earlier_version() {
    let web = TestApp::start(NO_ENCODING).await;
    let caller = Caller::anonymous(&web.origin);
    for kind in ["/api/v1/collections", "/api/v1/streams"] {
        let seen = caller.send(Method::POST, kind, json!({"title": "Biology"}), 201).await;
        let path = format!("{kind}/{}", seen["id"].as_str().unwrap());
        assert_eq!(status_if(&caller, Method::PATCH, &path, &seen, json!({"title": "Staff only"})).await, 200);
        assert_eq!(status_if(&caller, Method::PATCH, &path, &seen, json!({"visibility": "public"})).await, 412);
        assert_eq!(status_if(&caller, Method::DELETE, &path, &seen, Value::Null).await, 412);
        assert_eq!(status_if(&caller, Method::DELETE, &path, &caller.json(&path).await, Value::Null).await, 204);
    }
}
