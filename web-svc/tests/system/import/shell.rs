//! A web service, a folder with files to import, and `tritonctl`.

use std::{
    fs,
    io::{Cursor, Write as _},
    path::PathBuf,
    sync::atomic::{AtomicU32, Ordering},
};

use serde_json::Value;
use tempfile::TempDir;
use triton_testkit::{Process, Program, clips};
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

use crate::{
    READY_DEADLINE,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

pub(crate) const SRT: &str = "1\n00:00:00,100 --> 00:00:00,900\nHello\n";
pub(crate) const VTT: &str = "WEBVTT\n\n00:00.100 --> 00:00.900\n<v Anna>Hello\n";

/// The name and the content of a file.
pub(crate) type Entry = (String, Vec<u8>);

pub(crate) fn entry(name: impl Into<String>, content: impl Into<Vec<u8>>) -> Entry {
    (name.into(), content.into())
}

pub(crate) struct Shell {
    pub(crate) web: TestApp,
    /// The person for whom the commands act.
    pub(crate) me: Caller,
    /// An API token that replaces the sign-in, unless it is empty.
    pub(crate) token: String,
    dir: TempDir,
    count: AtomicU32,
}

impl Shell {
    /// Without accounts. Its videos are never encoded.
    pub(crate) async fn start() -> Self {
        Self::start_with(&[]).await
    }

    pub(crate) async fn start_with(args: &[&str]) -> Self {
        Self::of(TestApp::start(&[&["--transcode-slots", "0"], args].concat()).await)
    }

    pub(crate) fn of(web: TestApp) -> Self {
        let me = Caller::anonymous(&web.origin);
        Self { web, me, token: String::new(), dir: tempfile::tempdir().unwrap(), count: AtomicU32::new(0) }
    }

    /// Creates accounts, and signs in as the creator `owner`.
    pub(crate) async fn sign_in(&mut self) -> People {
        let people = People::of(&self.web).await;
        self.run(&["login", "owner", "--password-file", &self.write("password", PASSWORD)], 0);
        self.me = people.owner.clone();
        people
    }

    pub(crate) fn path(&self, name: &str) -> String {
        self.dir.path().join(name).to_str().unwrap().to_owned()
    }

    /// The content of a video that differs from all others.
    pub(crate) fn clip(&self, seconds: u32) -> Vec<u8> {
        let clip = fs::read(clips::clip(self.dir.path(), "clip.mp4", seconds, "160x90")).unwrap();
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        [&clip[..], b"\0\0\0\x0cfree", &number.to_be_bytes()].concat()
    }

    pub(crate) fn write(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        let path = PathBuf::from(self.path(name));
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
        self.path(name)
    }

    pub(crate) fn zip(&self, name: &str, entries: &[Entry]) -> String {
        self.write(name, archive(entries).finish().unwrap().into_inner())
    }

    pub(crate) fn spawn(&self, args: &[&str]) -> Process {
        let log = self.path(&format!("command-{}", self.count.fetch_add(1, Ordering::Relaxed)));
        let program = Program::ours("tritonctl", log).args(["--server", &self.web.origin]).args(args).env("TZ", "UTC");
        let program = program.env("TRITON_TOKEN", self.token.as_str());
        program.env("XDG_CONFIG_HOME", self.path("config")).env("XDG_STATE_HOME", self.path("state")).start()
    }

    /// Returns the output of a command that has to end with this code.
    #[track_caller]
    pub(crate) fn run(&self, args: &[&str], code: i32) -> String {
        let mut process = self.spawn(args);
        assert_eq!(process.wait(READY_DEADLINE).code(), Some(code), "{}", process.log());
        process.log()
    }

    #[track_caller]
    pub(crate) fn json(&self, args: &[&str], code: i32) -> Value {
        let output = self.run(&[args, &["--json"]].concat(), code);
        serde_json::from_str(output.lines().next().unwrap()).unwrap()
    }

    async fn list(&self, path: &str) -> Vec<Value> {
        self.me.json(path).await["items"].as_array().unwrap().clone()
    }

    /// Sorted by title.
    pub(crate) async fn videos(&self) -> Vec<Value> {
        self.list("/api/v1/videos?all=true&sort=title&limit=100").await
    }

    pub(crate) async fn video(&self, title: &str) -> Value {
        let found = self.videos().await.into_iter().find(|video| video["title"] == title);
        self.me.json(&format!("/api/v1/videos/{}", id(&found.unwrap_or_else(|| panic!("no video {title}"))))).await
    }

    pub(crate) async fn collections(&self) -> Vec<Value> {
        self.list("/api/v1/collections?all=true").await
    }

    /// A collection, and the titles of its videos.
    pub(crate) async fn collection(&self, title: &str) -> (Value, Vec<String>) {
        let found = self.collections().await.into_iter().find(|collection| collection["title"] == title);
        let collection = found.unwrap_or_else(|| panic!("no collection {title}"));
        let videos = self.list(&format!("/api/v1/collections/{}/videos", id(&collection))).await;
        (collection, texts(&videos, "title"))
    }
}

pub(crate) fn archive(entries: &[Entry]) -> ZipWriter<Cursor<Vec<u8>>> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in entries {
        writer.start_file(name, SimpleFileOptions::default().compression_method(CompressionMethod::Deflated)).unwrap();
        writer.write_all(content).unwrap();
    }
    writer
}

pub(crate) fn id(object: &Value) -> &str {
    object["id"].as_str().unwrap()
}

pub(crate) fn texts(objects: &[Value], field: &str) -> Vec<String> {
    objects.iter().map(|object| object[field].as_str().unwrap().to_owned()).collect()
}

pub(crate) fn languages(video: &Value) -> Vec<String> {
    texts(video["captions"].as_array().unwrap(), "language")
}

pub(crate) fn new_videos(report: &Value) -> usize {
    report["videos"].as_array().unwrap().iter().filter(|video| video["outcome"] == "new").count()
}

#[track_caller]
pub(crate) fn assert_remark(report: &Value, source: &str, reason: &str) {
    let fits = |remark: &Value| {
        remark["source"].as_str().unwrap().contains(source) && remark["reason"].as_str().unwrap().contains(reason)
    };
    assert!(report["remarks"].as_array().unwrap().iter().any(fits), "{source}: {reason}: {:#}", report["remarks"]);
}

/// Compares the fields that `expected` has.
#[track_caller]
pub(crate) fn assert_fields(object: &Value, expected: &Value) {
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(&object[name], value, "{name} of {}", object["title"]);
    }
}
