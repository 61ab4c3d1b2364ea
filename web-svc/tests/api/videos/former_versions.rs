//! Requests with the times of a version that no longer plays.

use reqwest::Method;
use serde_json::{Value, json};

use super::replacements::replace;
use crate::support::{
    callers::{Caller, People},
    test_app::TestApp,
};

const TEXTS: &str = "WEBVTT\n\n00:00:00.200 --> 00:00:00.800\nMarks\n\n00:00:03.000 --> 00:00:03.500\nHeron\n";
const CHAPTERS: &str = "0:00 Marks\n0:02 Lake\n0:03 Heron";

/// A page that was opened before the video changed.
struct Page {
    _web: TestApp,
    owner: Caller,
    id: String,
    generation: Value,
}

impl Page {
    async fn open() -> Self {
        let web = TestApp::start(&[]).await;
        let owner = People::of(&web).await.owner;
        let id = web.video().of(&owner).seconds(4).create().await;
        let video =
            owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"allow_comments": true}), 200).await;
        Self { _web: web, owner, id, generation: video["playback"]["generation"].clone() }
    }

    fn path(&self, rest: &str) -> String {
        format!("/api/v1/videos/{}{rest}?generation={}", self.id, self.generation)
    }

    async fn send(&self, method: Method, rest: &str, body: Value, expected: u16) -> Value {
        self.owner.send(method, &self.path(rest), body, expected).await
    }

    async fn put_texts(&self, rest: &str) -> u16 {
        self.owner.request(Method::PUT, &self.path(rest)).body(TEXTS).send().await.unwrap().status().as_u16()
    }

    async fn described(&self, video: &Value) -> String {
        String::from_utf8(self.owner.get(video["descriptions"][0]["url"].as_str().unwrap()).await.1).unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn times_from_before_a_cut_move_with_it_and_return_with_its_undo() {
    let page = Page::open().await;
    page.send(Method::PUT, "/cuts", json!({"keep": [{"start_ms": 2000, "end_ms": 4000}]}), 202).await;
    page.owner.ready(&page.id).await;

    assert_eq!(page.put_texts("/descriptions/en").await, 201);
    page.send(Method::PATCH, "", json!({"description": CHAPTERS}), 200).await;
    page.send(Method::PUT, "/position", json!({"position_ms": 3000}), 204).await;
    page.send(Method::PUT, "/poster", json!({"time_ms": 500}), 409).await;
    page.send(Method::PUT, "/poster", json!({"time_ms": 3000}), 200).await;
    let comment = page.send(Method::POST, "/comments", json!({"text": "Why?", "at_ms": 3000}), 201).await;
    let cut = page.owner.ready(&page.id).await;
    assert_eq!(page.described(&cut).await, "WEBVTT\n\n00:00:01.000 --> 00:00:01.500\nHeron\n");
    assert_eq!(cut["description"], "0:00 Lake\n0:01 Heron");
    assert_eq!(cut["position_ms"], 1000);
    assert_eq!(comment["at_ms"], 1000);

    let whole = page.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    assert_eq!(page.described(&whole).await, TEXTS);
    assert_eq!(whole["description"], CHAPTERS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_file_takes_neither_the_times_nor_the_audio_description_of_the_former_one() {
    let page = Page::open().await;
    assert_eq!(page.put_texts("/descriptions/en").await, 201);
    assert_eq!(replace(&page.owner, &page.id, 900_000).await, 202);
    assert_eq!(page.owner.ready(&page.id).await["descriptions"], Value::Null);

    assert_eq!(page.put_texts("/captions/en").await, 409);
    for (method, rest, body) in [
        (Method::PATCH, "", json!({"description": CHAPTERS})),
        (Method::PUT, "/poster", json!({"time_ms": 500})),
        (Method::PUT, "/cuts", json!({"keep": [{"start_ms": 0, "end_ms": 500}]})),
        (Method::POST, "/comments", json!({"text": "Why?", "at_ms": 500})),
    ] {
        let problem = page.send(method, rest, body, 409).await;
        assert!(problem["detail"].as_str().unwrap().contains("another file"), "{problem}");
    }
    page.send(Method::PATCH, "", json!({"description": "No chapters"}), 200).await;
    page.send(Method::PUT, "/position", json!({"position_ms": 500}), 204).await;

    let former = page.send(Method::POST, &format!("/former-files/{}/restore", page.id), Value::Null, 200).await;
    assert_eq!(page.described(&former).await, TEXTS);
}
