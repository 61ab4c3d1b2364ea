//! An installation with people, and a collection with one video of ten seconds.

use std::path::PathBuf;

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::{Program, Work, clips, eventually};

use crate::{
    READY_DEADLINE,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

pub(crate) struct Course {
    pub(crate) web: TestApp,
    pub(crate) people: People,
    pub(crate) clip: PathBuf,
    pub(crate) id: String,
    /// The paths of the video and of its home in the API.
    pub(crate) video: String,
    pub(crate) collection: String,
    dir: TempDir,
}

impl Course {
    /// The video and the collection belong to `people.owner`.
    pub(crate) async fn on(web: TestApp, visibility: &str) -> Self {
        let (people, dir) = (People::of(&web).await, tempfile::tempdir().unwrap());
        let clip = clips::clip(dir.path(), "clip.mp4", 10, "160x90");
        let home = people.owner.add_collection(json!({"title": "Safety", "visibility": visibility})).await;
        let id = web.video().of(&people.owner).seconds(10).within(&home).create().await;
        let (video, collection) = (format!("/api/v1/videos/{id}"), format!("/api/v1/collections/{home}"));
        Self { web, people, clip, id, video, collection, dir }
    }

    /// Reports a view of the video.
    pub(crate) async fn watch(&self, caller: &Caller, ranges_ms: &[[u64; 2]]) {
        let path = played_path(&caller.json(&self.video).await);
        caller.send(Method::POST, &path, view(ranges_ms), 204).await;
    }

    /// Commits the reports, checks that the video has this many views, and returns its statistics.
    pub(crate) async fn figures(&self, views: u64) -> Value {
        let read = async || self.people.owner.json(&format!("{}/statistics", self.video)).await;
        self.web.round(Work::Statistics).await;
        // The commits of other web services arrive through etcd.
        eventually(READY_DEADLINE, async || read().await["views"].as_u64() >= Some(views)).await;
        let figures = read().await;
        assert_eq!(figures["views"], views);
        figures
    }

    /// Commits all reports with a clean stop.
    pub(crate) async fn restart(&mut self) {
        self.web.restart().await;
    }

    /// All records that an export can have.
    pub(crate) async fn export(&self) -> String {
        text_at(&self.people.admin, "/api/v1/admin/metadata?people=true&positions=true").await
    }

    pub(crate) async fn admin_token(&self) -> String {
        let new = json!({"name": "script", "scopes": ["read", "upload", "manage", "admin"]});
        text(&self.people.admin.send(Method::POST, "/api/v1/tokens", new, 201).await["secret"])
    }

    /// Runs `tritonctl` as the administrator. The word `VIDEO` or `COLLECTION` stands for its id.
    pub(crate) async fn tritonctl(&self, command: &str) -> String {
        let home = self.collection.rsplit('/').next().unwrap();
        let command = command.replace("VIDEO", &self.id).replace("COLLECTION", home);
        let log = tempfile::tempdir().unwrap();
        let program = Program::ours("tritonctl", log.path().join("log")).args(["--server", &self.web.origin]);
        let program = program.env("TRITON_TOKEN", self.admin_token().await).env("XDG_CONFIG_HOME", self.dir.path());
        let (status, output) = tokio::task::block_in_place(|| program.args(command.split(' ')).run(READY_DEADLINE));
        assert!(status.success(), "{output}");
        output
    }
}

/// The first report of a view.
pub(crate) fn view(ranges_ms: &[[u64; 2]]) -> Value {
    let played: Vec<Value> = ranges_ms.iter().map(|[start, end]| json!({"start_ms": start, "end_ms": end})).collect();
    json!({"begins_view": true, "played": played})
}

pub(crate) fn played_path(video: &Value) -> String {
    text(&video["playback"]["played"])
}

pub(crate) fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

pub(crate) async fn text_at(caller: &Caller, path: &str) -> String {
    let (status, body) = caller.get(path).await;
    assert_eq!(status, 200, "{path}");
    String::from_utf8(body).unwrap()
}

/// The plays of the first moment from each of these times on.
pub(crate) fn plays_at<const N: usize>(figures: &Value, times_ms: [u64; N]) -> [u64; N] {
    let points = figures["retention"].as_array().unwrap();
    let point = |ms| points.iter().find(|point| point["time_ms"].as_u64() >= Some(ms)).unwrap();
    times_ms.map(|ms| point(ms)["plays"].as_u64().unwrap())
}
