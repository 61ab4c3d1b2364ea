//! Runs `tritonctl backup`, and compares originals.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU32, Ordering},
};

use serde_json::Value;
use tempfile::TempDir;
use triton_api::VideoId;
use triton_testkit::{Process, Program, Proxy, S3Server, Site, clips};

use crate::READY_DEADLINE;

/// A destination, and a directory for other files of the test.
pub(crate) struct Backups {
    pub(crate) destination: String,
    pub(crate) variables: Vec<(&'static str, String)>,
    pub(crate) s3: Option<S3Server>,
    pub(crate) dir: TempDir,
    pub(crate) commands: AtomicU32,
}

impl Backups {
    pub(crate) fn in_directory() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let destination = dir.path().join("Meine Sicherung #1").to_str().unwrap().to_owned();
        Self { destination, variables: Vec::new(), s3: None, dir, commands: AtomicU32::new(0) }
    }

    pub(crate) async fn in_s3() -> Option<Self> {
        let s3 = S3Server::start().await?;
        let destination = format!("s3://{}/school/videos", S3Server::BUCKET);
        Some(Self { destination, variables: s3.variables(), s3: Some(s3), ..Self::in_directory() })
    }

    /// For tests that wait for the end of a lock in S3.
    pub(crate) fn shorten_locks(&mut self) {
        self.variables.push(("TRITON_TEST_LOCK_SECONDS", "15".to_owned()));
    }

    pub(crate) fn path(&self, file: &str) -> PathBuf {
        Path::new(&self.destination).join(file)
    }

    pub(crate) fn read(&self, file: &str) -> Vec<u8> {
        match &self.s3 {
            Some(s3) => s3.request("GET", &format!("/school/videos/{file}"), b"").unwrap(),
            None => fs::read(self.path(file)).unwrap(),
        }
    }

    /// `command` is the part after `backup`, without DEST.
    pub(crate) fn start(&self, server: &str, command: &str) -> Process {
        let log = self.dir.path().join(format!("command-{}", self.commands.fetch_add(1, Ordering::Relaxed)));
        let mut words = command.split(' ');
        let program = Program::ours("tritonctl", log).args(["--server", server, "backup", words.next().unwrap()]);
        let program = program.arg(&self.destination).args(words).env("XDG_CONFIG_HOME", self.dir.path());
        self.variables.iter().fold(program, |program, (name, value)| program.env(name, value)).start()
    }

    /// Returns the output of a command that has to end with this code.
    #[track_caller]
    pub(crate) fn run(&self, web: &Site, command: &str, code: i32) -> String {
        finish(self.start(&web.origin, command), code)
    }

    #[track_caller]
    pub(crate) fn json(&self, web: &Site, command: &str) -> Value {
        serde_json::from_str(&self.run(web, &format!("{command} --json"), 0)).unwrap()
    }

    #[track_caller]
    pub(crate) fn fails(&self, web: &Site, command: &str, message: &str) {
        let output = self.run(web, command, 1);
        assert!(output.contains(message), "{output}");
    }

    /// Uploads a clip with about this size to an installation without accounts.
    pub(crate) async fn upload(&self, web: &Site, name: &str, bytes: u32) -> (VideoId, PathBuf) {
        let clip = clips::padded_clip(self.dir.path(), name, bytes);
        (web.upload(&clip).await.id, clip)
    }
}

#[track_caller]
pub(crate) fn finish(mut process: Process, code: i32) -> String {
    let status = tokio::task::block_in_place(|| process.wait(READY_DEADLINE));
    assert_eq!(status.code(), Some(code), "{}", process.log());
    process.log()
}

/// A proxy in front of a service, and its address.
pub(crate) async fn proxy(web: &Site) -> (Proxy, String) {
    let proxy = Proxy::start(web.origin.strip_prefix("http://").unwrap().parse().unwrap()).await;
    let origin = format!("http://{}", proxy.addr);
    (proxy, origin)
}

/// Checks the originals of an installation without accounts, and that it has no other videos.
pub(crate) async fn assert_originals(web: &Site, expected: &[(VideoId, PathBuf)]) {
    assert_eq!(web.videos().await.len(), expected.len());
    for (id, clip) in expected {
        let download = reqwest::get(format!("{}/api/v1/videos/{id}/download", web.origin)).await.unwrap();
        assert!(download.bytes().await.unwrap() == fs::read(clip).unwrap(), "{}", clip.display());
    }
}

/// All files and folders below a folder.
pub(crate) fn walk(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| [if path.is_dir() { walk(&path) } else { Vec::new() }, vec![path]].concat()).collect()
}
