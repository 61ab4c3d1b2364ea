//! The nginx of `deploy/` shares the segments of a restricted video, and follows its changes.

use std::time::Duration;

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_testkit::{MediaCache, WebService, eventually};

use super::edited_video::{EditedVideo, numbered_clip};
use crate::support::{
    authenticator::own_path,
    callers::{Caller, People},
};

/// A video for a class, whose first segment is in the cache.
struct Lesson {
    _web: WebService,
    cache: MediaCache,
    admin: Caller,
    pupil: Caller,
    video: EditedVideo,
    /// The path of the segment without a grant, and with that of the pupil.
    bare: String,
    granted: String,
}

impl Lesson {
    async fn start() -> Self {
        let web = WebService::start(&[]).await;
        let cache = MediaCache::start(&web.origin, &[("204 20s", "204 1s")]).await;
        let People { admin, owner, .. } = People::of(&web).await;
        let pupil = admin.add_person("pupil", "viewer", &["7a"]).await;
        let dir = tempfile::tempdir().unwrap();
        let clip = numbered_clip(&dir, "25", 100, "64:36");
        let video = EditedVideo::upload(&owner, dir, &clip).await;
        let bare = video.renditions().await[0].1[1].clone();
        video.send(Method::PATCH, "", json!({"visibility": "private", "shared_with": {"groups": ["7a"]}}), 200).await;
        let granted = grant_of(&pupil, &video).await + &bare;
        let lesson = Self { _web: web, cache, admin, pupil, video, bare, granted };
        for expected in ["200 MISS", "200 HIT"] {
            assert_eq!(lesson.outcome(&lesson.granted).await, expected);
        }
        lesson
    }

    async fn outcome(&self, path: &str) -> String {
        let answer = reqwest::get(format!("{}{path}", self.cache.origin)).await.unwrap();
        let source = answer.headers().get("x-cache").map_or("-", |value| value.to_str().unwrap());
        let outcome = format!("{} {source}", answer.status().as_u16());
        answer.bytes().await.unwrap();
        outcome
    }

    /// With the 19 s that the test takes off the configuration, the deadline stays below 30 s.
    async fn until_refused(&self) {
        eventually(Duration::from_secs(10), async || self.outcome(&self.granted).await == "404 -").await;
    }
}

async fn grant_of(person: &Caller, video: &EditedVideo) -> String {
    let shown = person.json(&video.path("")).await;
    shown["playback"]["dash"].as_str().unwrap().split_once("/media/").unwrap().0.to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cached_segment_reaches_only_people_with_a_grant() {
    let lesson = Lesson::start().await;
    let of_owner = grant_of(&lesson.video.owner, &lesson.video).await + &lesson.bare;
    assert_ne!(of_owner, lesson.granted);
    assert_eq!(lesson.outcome(&of_owner).await, "200 HIT");
    for path in [lesson.bare.clone(), format!("/g/mistyped{}", lesson.bare)] {
        assert_eq!(lesson.outcome(&path).await, "404 -", "{path}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cache_follows_a_lost_right() {
    let lesson = Lesson::start().await;
    lesson.admin.send(Method::PATCH, &own_path(&lesson.pupil).await, json!({"groups": []}), 200).await;
    lesson.until_refused().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cache_follows_a_cut() {
    let lesson = Lesson::start().await;
    lesson.video.cut(&[2000..4000]).await;
    lesson.until_refused().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cache_follows_a_replaced_file() {
    let lesson = Lesson::start().await;
    let EditedVideo { owner, id, dir } = &lesson.video;
    let form = Form::new().file("file", numbered_clip(dir, "25", 50, "64:36")).await.unwrap();
    assert_eq!(
        owner.request(Method::PUT, &lesson.video.path("/file")).multipart(form).send().await.unwrap().status(),
        202
    );
    owner.ready(id).await;
    lesson.until_refused().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cache_follows_the_trash() {
    let lesson = Lesson::start().await;
    lesson.video.send(Method::DELETE, "", Value::Null, 204).await;
    lesson.until_refused().await;
}
