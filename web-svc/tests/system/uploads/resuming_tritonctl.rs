//! `tritonctl` sends large files through a proxy with a limit, and continues after an interruption.

use std::{fs, io::Write as _};

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::{Process, Program, eventually};
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

use super::limiting_proxy::LimitingProxy;
use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{
        callers::{Caller, People},
        sized_clip::clip,
        test_app::TestApp,
    },
};

/// The size of the requests of `tritonctl`.
const PART: usize = 16 << 20;
const LARGE: usize = PART + 100_000;
const UPLOAD: &str = "video upload a.mp4 --no-wait";
const LIKE_OLDER_SERVER: &str = "location ~ ^/api/v1/uploads/.*/video { return 404; }";

struct Setup {
    web: TestApp,
    proxy: LimitingProxy,
    me: Caller,
    token: String,
    content: Vec<u8>,
    dir: TempDir,
}

impl Setup {
    async fn start() -> Self {
        Self::with(LARGE, "16m", "").await
    }

    async fn with(len_bytes: usize, limit: &str, rules: &str) -> Self {
        let web = TestApp::start(NO_ENCODING).await;
        let proxy = LimitingProxy::start(&web.origin, limit, rules).await;
        let me = Caller::anonymous(&web.origin);
        let dir = tempfile::tempdir().unwrap();
        let content = clip(len_bytes);
        fs::write(dir.path().join("a.mp4"), &content).unwrap();
        Self { web, proxy, me, token: String::new(), content, dir }
    }

    async fn use_upload_token(&mut self) {
        self.me = People::of(&self.web).await.owner;
        let token = self.me.send(Method::POST, "/api/v1/tokens", json!({"name": "a", "scopes": ["upload"]}), 201).await;
        token["secret"].as_str().unwrap().clone_into(&mut self.token);
    }

    fn command(&self, line: &str) -> Program {
        let dir = self.dir.path();
        let log = tempfile::NamedTempFile::new_in(dir).unwrap().keep().unwrap().1;
        Program::ours("tritonctl", log)
            .args(line.split(' ').map(|word| if word.starts_with("a.") { dir.join(word) } else { word.into() }))
            .args(["--json", "--server", &self.proxy.origin])
            .env("TRITON_TOKEN", self.token.as_str())
            .env("XDG_STATE_HOME", dir)
    }

    /// The whole output must be one JSON document.
    #[track_caller]
    fn run(&self, line: &str) -> Value {
        let (status, output) = self.command(line).run(READY_DEADLINE);
        assert!(status.success(), "{output}");
        serde_json::from_str(&output).unwrap()
    }

    #[track_caller]
    fn assert_fails(&self, line: &str, reason: &str) {
        let (status, output) = self.command(line).run(READY_DEADLINE);
        assert!(!status.success() && output.contains(reason), "{output}");
    }

    async fn after_first_part(&self, line: &str) -> Process {
        self.proxy.suspend_at(PART, self.command(line)).await
    }

    async fn kill_after_last_byte(&self, line: &str) {
        let mut waiting = self.command(line).start();
        eventually(READY_DEADLINE, || async { self.proxy.accepted_bytes() == LARGE }).await;
        waiting.kill();
    }

    async fn videos(&self) -> Vec<Value> {
        self.me.json("/api/v1/videos?all=true").await["items"].as_array().unwrap().clone()
    }

    async fn assert_one_whole_video(&self, accepted_bytes: usize) {
        let videos = self.videos().await;
        assert_eq!(videos.len(), 1);
        let (_, download) =
            self.me.get(&format!("/api/v1/videos/{}/download", videos[0]["id"].as_str().unwrap())).await;
        assert!(download == self.content, "the download differs from the file");
        assert_eq!(self.proxy.accepted_bytes(), accepted_bytes);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_upload_continues_with_a_token_that_can_only_upload() {
    let mut setup = Setup::start().await;
    setup.use_upload_token().await;
    let line = format!("{UPLOAD} --visibility private --tag ä,b");
    setup.after_first_part(&line).await.kill();
    let video = setup.run(&line);
    assert_eq!(
        json!([video["state"], video["visibility"], video["tags"], video["download"]]),
        json!(["queued", "private", ["ä,b"], null])
    );
    setup.assert_one_whole_video(LARGE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_continues_after_a_lost_connection() {
    let mut setup = Setup::start().await;
    let mut upload = setup.after_first_part(UPLOAD).await;
    setup.proxy.process.kill();
    upload.resume();
    setup.proxy.process.restart();
    assert!(upload.wait(READY_DEADLINE).success(), "{}", upload.log());
    setup.assert_one_whole_video(LARGE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changed_file_starts_again() {
    let mut setup = Setup::start().await;
    setup.after_first_part(UPLOAD).await.kill();
    setup.content[PART - 1] ^= 1;
    fs::write(setup.dir.path().join("a.mp4"), &setup.content).unwrap();
    setup.run(UPLOAD);
    setup.assert_one_whole_video(PART + LARGE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn narrower_audience_of_the_second_start_applies() {
    let setup = Setup::start().await;
    setup.after_first_part(UPLOAD).await.kill();
    assert_eq!(setup.run(&format!("{UPLOAD} --visibility unlisted"))["visibility"], "unlisted");
    setup.assert_one_whole_video(PART + LARGE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expired_upload_starts_again() {
    let setup = Setup::start().await;
    setup.after_first_part(UPLOAD).await.kill();
    setup.web.pass_hours(25);
    assert_eq!(setup.run(UPLOAD)["state"], "queued");
    assert_eq!(setup.proxy.accepted_bytes(), PART + LARGE);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_finished_command_uploads_a_second_copy() {
    let setup = Setup::with(LARGE, "16m", LIKE_OLDER_SERVER).await;
    setup.kill_after_last_byte("video upload a.mp4").await;
    let first = setup.run(UPLOAD);
    setup.assert_one_whole_video(LARGE).await;
    assert_eq!(setup.run(UPLOAD)["duplicate_of"], first["id"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_audience_after_the_last_byte_is_reported() {
    let setup = Setup::start().await;
    setup.kill_after_last_byte("video upload a.mp4").await;
    setup.assert_fails(&format!("{UPLOAD} --visibility unlisted"), "keeps the audience");
    setup.assert_one_whole_video(LARGE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_processes_do_not_share_an_upload() {
    let setup = Setup::start().await;
    let mut first = setup.after_first_part(UPLOAD).await;
    let second = setup.run(&format!("{UPLOAD} --title Second"));
    first.resume();
    assert!(first.wait(READY_DEADLINE).success(), "{}", first.log());
    assert_eq!(serde_json::from_str::<Value>(&first.log()).unwrap()["duplicate_of"], second["id"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_replacement_continues() {
    let setup = Setup::start().await;
    let line = format!("video replace {} a.mp4 --no-wait", setup.web.video().create().await);
    setup.after_first_part(&line).await.kill();
    assert_eq!(setup.run(&line)["files"]["replacement"], "a.mp4");
    assert_eq!(setup.proxy.accepted_bytes(), LARGE);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_import_continues_inside_an_archive() {
    let setup = Setup::start().await;
    let mut archive = ZipWriter::new(fs::File::create(setup.dir.path().join("a.zip")).unwrap());
    archive.start_file("b.mp4", SimpleFileOptions::default().compression_method(CompressionMethod::Stored)).unwrap();
    archive.write_all(&setup.content).unwrap();
    archive.finish().unwrap();
    setup.after_first_part("import a.zip").await.kill();
    setup.run("import a.zip");
    setup.assert_one_whole_video(LARGE).await;
    assert!(setup.proxy.requests().contains("bulk=true POST 201"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requests_shrink_to_the_limit_of_the_proxy() {
    let setup = Setup::with(3_000_000, "1m", "").await;
    setup.run(UPLOAD);
    setup.assert_one_whole_video(3_000_000).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cut_form_continues_in_smaller_requests() {
    // Traefik answers like this at its time limit. Without a text, nginx would only close the connection.
    let setup = Setup::with(1_500_000, "0", r#"if ($content_length ~ "^\d{7}") { return 499 "cut"; }"#).await;
    setup.run(UPLOAD);
    setup.assert_one_whole_video(1_500_000).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn limit_below_the_smallest_request_is_named() {
    Setup::with(300_000, "100k", "").await.assert_fails(UPLOAD, "client_max_body_size");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn field_that_a_resumable_upload_would_ignore_is_refused() {
    let setup = Setup::start().await;
    setup.assert_fails(&format!("{UPLOAD} --tag {}", "x".repeat(301)), "tag");
    assert!(setup.videos().await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_server_gets_a_form_if_the_token_cannot_read_the_video() {
    let mut setup = Setup::with(LARGE, "0", LIKE_OLDER_SERVER).await;
    setup.use_upload_token().await;
    assert_eq!(setup.run(&format!("{UPLOAD} --visibility private"))["visibility"], "private");
    setup.assert_one_whole_video(0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proxy_that_forbids_chunks_gets_a_form() {
    let setup = Setup::with(LARGE, "0", "if ($request_method = PATCH) { return 405; }").await;
    setup.run(UPLOAD);
    setup.assert_one_whole_video(0).await;
}
