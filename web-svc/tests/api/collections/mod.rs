//! Collections: every way to reach a video through one, and what their editors can do.

mod arranging;
mod assignments;
mod audiences;
mod deletion_day;
pub(crate) mod hand_ins;
mod later_audiences;
mod lent_downloads;
mod links;
pub(crate) mod loans;
mod many_videos;
pub(crate) mod notices;
pub(crate) mod pending_edits;
mod podcasts;
pub(crate) mod ways_to_watch;

use std::{
    io::{Cursor, Read as _},
    path::{Path, PathBuf},
};

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::clips;

use crate::support::{
    callers::{Caller, People},
    test_app::TestApp,
};

pub(crate) const VIDEOS: &str = "/api/v1/videos";

/// An installation with a private course. `people.owner` owns it, `editor` edits it, and `pupil` is in its audience.
pub(crate) struct School {
    pub(crate) web: TestApp,
    dir: TempDir,
    pub(crate) clip: PathBuf,
    pub(crate) people: People,
    pub(crate) editor: Caller,
    pub(crate) pupil: Caller,
    pub(crate) course: String,
}

impl School {
    pub(crate) async fn start(args: &[&str]) -> Self {
        Self::at(TestApp::start(args).await).await
    }

    pub(crate) async fn at(web: TestApp) -> Self {
        let (people, [editor, pupil]) =
            People::with(&web, [("editor", "creator", &["teachers"]), ("pupil", "viewer", &["7b"])]).await;
        let course =
            json!({"title": "Biology", "shared_with": {"groups": ["7b"]}, "editors": {"groups": ["teachers"]}});
        let course = people.owner.add_collection(course).await;
        let dir = tempfile::tempdir().unwrap();
        Self { web, clip: clips::clip(dir.path(), "clip.mp4", 1, "160x90"), dir, people, editor, pupil, course }
    }

    /// A ready video of the owner in the course.
    pub(crate) async fn lecture(&self, title: &str) -> String {
        self.web.video().of(&self.people.owner).title(title).within(&self.course).create().await
    }

    pub(crate) async fn edit_course(&self, patch: Value) {
        self.people.owner.send(Method::PATCH, &collection(&self.course, ""), patch, 200).await;
    }

    pub(crate) async fn edit(&self, video: &str, patch: Value) -> Value {
        self.people.owner.send(Method::PATCH, &format!("{VIDEOS}/{video}"), patch, 200).await
    }

    async fn edit_person(&self, person: &Caller, patch: Value) {
        let path = format!("/api/v1/users/{}", id(&person.json("/api/v1/session").await["user"]));
        self.people.admin.send(Method::PATCH, &path, patch, 200).await;
    }
}

pub(crate) fn collection(id: &str, rest: &str) -> String {
    format!("/api/v1/collections/{id}{rest}")
}

fn id(value: &Value) -> String {
    value["id"].as_str().unwrap_or_else(|| panic!("{value}")).to_owned()
}

pub(crate) fn token(link: &Value) -> String {
    link["url"].as_str().unwrap().rsplit('/').next().unwrap().to_owned()
}

pub(crate) fn titles(page: &Value) -> Vec<&str> {
    page["items"].as_array().unwrap().iter().map(|item| item["title"].as_str().unwrap()).collect()
}

/// Outside of a collection, the video is public unless the fields say otherwise.
async fn upload(caller: &Caller, file: &Path, fields: &[(&'static str, &str)], status: u16) -> Value {
    let has_home = fields.iter().any(|(name, _)| *name == "collection");
    let path = if has_home { VIDEOS.to_owned() } else { format!("{VIDEOS}?visibility=public") };
    let form = fields.iter().fold(Form::new(), |form, (name, text)| form.text(*name, (*text).to_owned()));
    let answer =
        caller.request(Method::POST, &path).multipart(form.file("file", file).await.unwrap()).send().await.unwrap();
    let (found, body) = (answer.status(), answer.json().await.unwrap());
    assert_eq!(found, status, "{}: {body}", caller.name);
    body
}

/// The names and contents in a ZIP file; none if the service refuses it.
pub(crate) async fn unzip(caller: &Caller, path: &str) -> Vec<(String, Vec<u8>)> {
    let (status, bytes) = caller.get(path).await;
    if !status.is_success() {
        return Vec::new();
    }
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).unwrap();
    let count = archive.len();
    let file = |index| {
        let (mut file, mut content) = (archive.by_index(index).unwrap(), Vec::new());
        file.read_to_end(&mut content).unwrap();
        (file.enclosed_name().unwrap().display().to_string(), content)
    };
    (0..count).map(file).collect()
}

/// The address of a segment, next to the manifest of a video.
pub(crate) fn segment(video: &Value) -> String {
    video["playback"]["dash"].as_str().unwrap().replace("manifest.mpd", "1/audio-0/init.mp4")
}

/// Returns true if the segment plays. The second request finds it in memory, and takes the fast path.
pub(crate) async fn plays(at: &Caller, segment: &str) -> bool {
    let statuses = [at.get(segment).await.0.as_u16(), at.get(segment).await.0.as_u16()];
    assert!(statuses == [200; 2] || statuses == [404; 2], "{statuses:?}");
    statuses == [200; 2]
}
