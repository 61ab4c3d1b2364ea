//! A service with pupils, and their course. It takes attendance, and its video has a discussion.

use std::{process::Stdio, time::Duration};

use anyhow::{Context as _, anyhow};
use argon2::{Argon2, Params, PasswordHasher as _};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::{Client, Method, multipart::Form};
use serde_json::{Value, json};
use tokio::{
    process::{Child, Command},
    time::sleep,
};
use triton_api::UserId;
use triton_client::{Caller, WebClient};
use triton_testkit::{Program, WebService, clips, eventually, rtmp_argument};

use crate::{
    cases::{
        large_library::{people::account, post, write_records},
        transcode::DEADLINE,
    },
    harness::Bench,
    library,
};

pub(super) const PASSWORD: &str = "a password for the benchmark";
const GROUP: &str = "pupils";
/// More pupils get a cheap hash of their password, because the real one would take minutes.
const REAL_HASHES_MAX: u32 = 500;
const COMMENTS: u32 = 20;
const TINY_CLIP: &str =
    "-f lavfi -i testsrc2=s=64x36:r=30 -f lavfi -i anullsrc=r=48000 -t 360 -c:v libx264 -preset ultrafast -g 30";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Show {
    Lesson,
    Broadcast,
}

pub(super) struct School {
    sender: Option<Child>,
    pub(super) web: WebService,
    pub(super) pupils: u32,
    pub(super) arrival_gap: Duration,
    http: Client,
    admin: String,
}

pub(super) fn pupil_name(number: u32) -> String {
    format!("pupil{number}")
}

impl School {
    pub(super) async fn open(pupils: u32, adapt: impl FnOnce(Program) -> Program) -> anyhow::Result<Self> {
        let web = WebService::start_with(&[&rtmp_argument(), "--ladder=full"], adapt).await;
        let (admin, _) = post(&web.origin, "setup", "", &json!({"name": "admin", "password": PASSWORD})).await?;
        // Real hashes must be done before the rates are measured.
        let arrival_gap = Duration::from_millis(if pupils > REAL_HASHES_MAX { 20 } else { 100 });
        let mut school = Self { sender: None, web, pupils, arrival_gap, http: Client::new(), admin };
        if pupils > REAL_HASHES_MAX {
            school.write_pupils().await?;
        } else {
            let new =
                |number| json!({"name": pupil_name(number), "password": PASSWORD, "role": "viewer", "groups": [GROUP]});
            let created = stream::iter(0..pupils).map(|number| school.call(Method::POST, "users", new(number)));
            created.buffer_unordered(2).try_collect::<Vec<_>>().await?;
        }
        Ok(school)
    }

    /// Returns the id of a video that plays.
    pub(super) async fn begin(&mut self, bench: &Bench, show: Show) -> anyhow::Result<String> {
        let new = json!({"title": "Biology", "shared_with": {"groups": [GROUP]}});
        let course = text(&self.call(Method::POST, "collections", new).await?["id"])?;
        let settings = json!({"takes_attendance": true, "allow_comments": true});
        self.call(Method::PATCH, &format!("collections/{course}"), settings).await?;
        let clip = bench.scratch().join("audience.mp4");
        if !clip.exists() {
            clips::generate(&clip, &TINY_CLIP.split(' ').collect::<Vec<_>>());
        }
        let id = if show == Show::Lesson {
            let form = Form::new().text("collection", course).text("visibility", "private").file("file", clip).await?;
            let video: Value = self.request(Method::POST, "videos").multipart(form).send().await?.json().await?;
            let id = text(&video["id"])?;
            self.wait(&format!("videos/{id}"), |video| video["state"] == "ready").await?;
            id
        } else {
            let new = json!({"title": "Hall", "collection": course, "visibility": "private"});
            let stream = self.call(Method::POST, "streams", new).await?;
            let mut sender = Command::new("ffmpeg");
            sender.args(["-v", "error", "-re", "-i"]).arg(clip).args("-c copy -flush_packets 1 -f flv".split(' '));
            sender.arg([text(&stream["rtmp_url"])?, text(&stream["key"])?].join("/"));
            self.sender = Some(sender.stdin(Stdio::null()).kill_on_drop(true).spawn()?);
            let stream =
                self.wait(&format!("streams/{}", text(&stream["id"])?), |stream| stream["video"].is_string()).await?;
            let id = text(&stream["video"])?;
            self.wait(&format!("videos/{id}"), |video| video["playable"] == true).await?;
            // Players join two segments before the edge.
            sleep(Duration::from_secs(4)).await;
            id
        };
        for _ in 0..COMMENTS {
            self.comment(&id).await?;
        }
        Ok(id)
    }

    pub(super) async fn comment(&self, id: &str) -> anyhow::Result<Value> {
        let new = json!({"text": "Why do the leaves change their colour in autumn?"});
        self.call(Method::POST, &format!("videos/{id}/comments"), new).await
    }

    /// The number of commits so far, including two for this question.
    pub(super) async fn commits(&self) -> anyhow::Result<u32> {
        let token = self.call(Method::POST, "tokens", json!({"name": "bench", "scopes": ["read", "admin"]})).await?;
        let client = WebClient::new(Caller::untraced(None)?.with_token(&text(&token["secret"])?)?, &self.web.origin);
        Ok(library::header(&client).await?.revision.try_into()?)
    }

    async fn write_pupils(&mut self) -> anyhow::Result<()> {
        let cheap = Argon2::from(Params::new(8, 1, 1, None).map_err(|error| anyhow!("{error}"))?);
        let hash = cheap.hash_password(PASSWORD.as_bytes()).map_err(|error| anyhow!("{error}"))?.to_string();
        let records = (0..self.pupils).flat_map(|number| {
            let mut records = account(UserId::generate(), &pupil_name(number), number);
            records[0].1["groups"] = json!([GROUP]);
            records[0].1["password_hash"] = json!(hash);
            records
        });
        write_records(&mut self.web, records).await
    }

    pub(super) async fn get(&self, path: &str) -> anyhow::Result<Value> {
        Ok(self.request(Method::GET, path).send().await?.error_for_status()?.json().await?)
    }

    async fn wait(&self, path: &str, holds: impl Fn(&Value) -> bool) -> anyhow::Result<Value> {
        eventually(DEADLINE, async || self.get(path).await.is_ok_and(|value| holds(&value))).await;
        self.get(path).await
    }

    pub(super) async fn call(&self, method: Method, path: &str, body: Value) -> anyhow::Result<Value> {
        Ok(self.request(method, path).json(&body).send().await?.error_for_status()?.json().await?)
    }

    fn request(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        self.http.request(method, format!("{}/api/v1/{path}", self.web.origin)).header("cookie", &self.admin)
    }
}

fn text(value: &Value) -> anyhow::Result<String> {
    value.as_str().map(str::to_owned).context("an answer lacks a field")
}
