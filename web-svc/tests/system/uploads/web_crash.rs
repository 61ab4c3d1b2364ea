//! Crashes and stops of the web service.

use triton_api::rest::video::VideoState;
use triton_metadata::store::{Durability, Store};
use triton_testkit::{PausableProgram, Program, WebService, clips, eventually};

use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::slow_upload::SlowUpload};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn transcoding_continues_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 30, "320x180");
    let mut web = WebService::start(&[]).await;
    let video = web.upload(&clip).await;
    let client = web.client();
    eventually(READY_DEADLINE, || async {
        let video = client.video(video.id).await.unwrap();
        video.state == VideoState::Processing && video.progress > 0.1
    })
    .await;
    web.process.kill();
    web.restart().await;
    let video = web.ready(video.id, READY_DEADLINE).await;
    let playback = video.playback.unwrap();
    assert_eq!(clips::complaints(&format!("{}{}", web.origin, playback.dash)), "");
    assert_eq!(clips::complaints(&format!("{}{}", web.origin, playback.hls)), "");
    let files = web.temporary_files();
    assert!(files.is_empty(), "{files:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stopped_service_releases_its_job_and_resumes_it_after_the_restart() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 30, "320x180");
    let mut web = WebService::start(&[]).await;
    let video = web.upload(&clip).await;
    let client = web.client();
    eventually(READY_DEADLINE, || async { client.video(video.id).await.unwrap().state == VideoState::Processing })
        .await;
    let status = web.process.terminate(SETTLE_DEADLINE);
    assert!(status.success(), "{status}");
    web.restart().await;
    web.ready(video.id, READY_DEADLINE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_interrupted_by_a_kill_leaves_nothing_after_the_restart() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 4, "640x360")).unwrap();
    let mut web = WebService::start(&[]).await;
    let mut upload = SlowUpload::begin(&web, &padded(clip, 20 << 20)).await;
    upload.send_all_but(0).await;
    eventually(SETTLE_DEADLINE, || async { web.node().info().await.unwrap().blobs >= 2 }).await;
    web.process.kill();
    web.restart().await;
    eventually(SETTLE_DEADLINE, || async { web.videos().await.is_empty() }).await;
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_that_ends_during_shutdown_is_transcoded_after_the_restart() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 2, "320x180")).unwrap();
    let mut web = WebService::start(&[]).await;
    let mut upload = SlowUpload::begin(&web, &clip).await;
    upload.send_all_but(1_000).await;
    eventually(SETTLE_DEADLINE, || async { web.videos().await.len() == 1 }).await;
    let pid = web.process.pid().to_string();
    assert!(std::process::Command::new("kill").args(["-TERM", &pid]).status().unwrap().success());
    // The service is shutting down when it accepts no new connections.
    eventually(SETTLE_DEADLINE, || async { tokio::net::TcpStream::connect(&upload.address).await.is_err() }).await;
    let answer = upload.finish().await;
    assert!(answer.starts_with("HTTP/1.1 202"), "{answer}");
    assert!(web.process.wait(SETTLE_DEADLINE).success());
    web.restart().await;
    let id = web.videos().await[0].id;
    web.ready(id, READY_DEADLINE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_cannot_be_changed_during_its_upload() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 2, "320x180")).unwrap();
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let mut upload = SlowUpload::begin(&web, &clip).await;
    upload.send_all_but(1_000).await;
    eventually(SETTLE_DEADLINE, || async { web.videos().await.len() == 1 }).await;
    let url = format!("{}/api/v1/videos/{}", web.origin, web.videos().await[0].id);
    let http = reqwest::Client::new();
    for request in [
        http.patch(&url).json(&serde_json::json!({"title": "other"})),
        http.post(format!("{url}/links")).json(&serde_json::json!({})),
        http.delete(&url),
        http.post(format!("{url}/restore")),
        http.get(format!("{url}/download")),
        http.post(format!("{url}/retry")),
    ] {
        assert_eq!(request.send().await.unwrap().status(), 409);
    }
    let answer = upload.finish().await;
    assert!(answer.starts_with("HTTP/1.1 202"), "{answer}");
}

/// The service notices this after the next part, or at the end of a short file.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn form_can_be_cancelled_like_any_other_upload_and_leaves_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 2, "320x180")).unwrap();
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    for (content, rest) in [(clip.clone(), 1_000), (padded(clip, 20 << 20), 10 << 20)] {
        let mut upload = SlowUpload::begin(&web, &content).await;
        upload.send_all_but(rest).await;
        eventually(SETTLE_DEADLINE, || async { web.videos().await.len() == 1 }).await;
        cancel_upload(&web).await;
        let answer = upload.finish().await;
        assert!(answer.starts_with("HTTP/1.1 409") && answer.contains("has cancelled this upload"), "{answer}");
        web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn form_cancelled_while_its_file_is_examined_leaves_nothing() {
    let ffprobe = PausableProgram::ffprobe();
    let (web, upload) = upload_until_check(&ffprobe).await;
    cancel_upload(&web).await;
    upload.disconnect().await;
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn received_form_becomes_a_video_although_its_client_gives_up() {
    let ffprobe = PausableProgram::ffprobe();
    let (web, upload) = upload_until_check(&ffprobe).await;
    let (id, client) = (web.videos().await[0].id, web.client());
    upload.disconnect().await;
    ffprobe.resume();
    eventually(SETTLE_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Queued }).await;
}

/// Sends a whole form to a new service, whose check of the file is then paused.
async fn upload_until_check(ffprobe: &PausableProgram) -> (WebService, SlowUpload) {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 2, "320x180")).unwrap();
    let args = ["--transcode-slots", "0", "--sandbox", "off"];
    let web = WebService::start_with(&args, |program| program.env("PATH", &ffprobe.path)).await;
    ffprobe.pause();
    let mut upload = SlowUpload::begin(&web, &clip).await;
    upload.send_all_but(0).await;
    eventually(SETTLE_DEADLINE, || async { ffprobe.paused_runs() > 0 }).await;
    (web, upload)
}

/// Cancels the only upload.
async fn cancel_upload(web: &WebService) {
    let url = format!("{}/api/v1/uploads/{}", web.origin, web.videos().await[0].id);
    let cancel = reqwest::Client::new().delete(url).header("tus-resumable", "1.0.0");
    assert_eq!(cancel.send().await.unwrap().status(), 204);
    assert!(web.videos().await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_process_with_the_same_data_directory_is_refused() {
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let second = Program::ours("web-svc", web.data_dir().join("second.log"))
        .args(["--listen", "127.0.0.1:0", "--storage", web.node_url.as_str(), "--data-dir"])
        .arg(web.data_dir());
    let (status, log) = second.run(SETTLE_DEADLINE);
    assert!(!status.success() && log.contains("--data-dir") && log.contains("in use"), "{log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_says_why_it_cannot_use_its_database() {
    let [damaged, newer] = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    std::fs::write(damaged.path().join("catalog.db"), "no database".repeat(1_000)).unwrap();
    let database = newer.path().join("catalog.db");
    Store::open(&database, Durability::Full).await.unwrap().close().await;
    let pool = sqlx::SqlitePool::connect(&format!("sqlite://{}", database.display())).await.unwrap();
    let migration = "INSERT INTO _sqlx_migrations (version, description, success, checksum, execution_time) \
                     VALUES (999, 'later', 1, x'00', 0)";
    sqlx::query(migration).execute(&pool).await.unwrap();
    pool.close().await;

    for (dir, reason) in [(damaged, "file is not a database"), (newer, "a newer version of TritonTube has changed")] {
        let args = ["--listen", "127.0.0.1:0", "--storage", "http://127.0.0.1:9", "--data-dir"];
        let program = Program::ours("web-svc", dir.path().join("log")).args(args).arg(dir.path());
        let (status, log) = program.run(SETTLE_DEADLINE);
        assert!(!status.success() && log.contains(reason), "{log}");
    }
}

/// Pads a clip to this length with a `free` box, which players skip.
fn padded(mut clip: Vec<u8>, len: usize) -> Vec<u8> {
    let free = u32::try_from(len - clip.len()).unwrap();
    clip.extend(free.to_be_bytes());
    clip.extend(b"free");
    clip.resize(len, 0);
    clip
}
