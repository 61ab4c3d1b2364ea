//! A video from upload to deletion.

use std::{os::unix::fs::symlink, process::Command};

use triton_api::rest::{job::JobState, video::VideoState};
use triton_testkit::{WebService, clips, eventually};

use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::hls_viewer::Viewer};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_becomes_ready_plays_downloads_unchanged_and_is_deleted_completely() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "My holiday.mp4", 9, "640x360");
    let web = WebService::start(&[]).await;
    let uploaded = web.upload(&clip).await;
    assert_eq!(uploaded.title, "My holiday");
    assert!(matches!(uploaded.state, VideoState::Queued | VideoState::Processing), "{uploaded:?}");
    let video = web.ready(uploaded.id, READY_DEADLINE).await;
    assert!(video.playable && video.progress > 0.999, "{video:?}");
    assert!((8_900..9_200).contains(&video.duration_ms.unwrap()), "{video:?}");
    assert!(video.renditions.iter().filter(|rendition| rendition.height > 0).count() >= 2, "{video:?}");

    let playback = video.playback.clone().unwrap();
    for manifest in [&playback.dash, &playback.hls] {
        assert_eq!(clips::complaints(&format!("{}{manifest}", web.origin)), "", "{manifest}");
    }
    let poster = reqwest::get(format!("{}{}", web.origin, playback.poster.unwrap())).await.unwrap();
    assert_eq!(poster.headers()["content-type"], "image/jpeg");
    assert!(web.text(&playback.storyboard.unwrap()).await.starts_with("WEBVTT"));

    assert_download(&web, &format!("/api/v1/videos/{}/download", video.id), &std::fs::read(&clip).unwrap()).await;
    assert_conditional_segment(&web, &Viewer::new(&web.origin).paths(video.id).await[0]).await;

    web.client().delete_permanently(video.id).await.unwrap();
    assert!(matches!(web.client().video(video.id).await, Err(error) if error.is_not_found()));
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
    let metrics = web.text("/metrics").await;
    for name in ["triton_jobs_total{", "triton_jobs{state=\"done\"}", "http_requests_total{"] {
        assert!(metrics.contains(name), "{name} is not among {metrics}");
    }
}

async fn assert_download(web: &WebService, path: &str, original: &[u8]) {
    let http = reqwest::Client::new();
    let url = format!("{}{path}", web.origin);
    let whole = http.get(&url).send().await.unwrap();
    assert_eq!(
        whole.headers()["content-disposition"],
        "attachment; filename=\"My holiday.mp4\"; filename*=UTF-8''My%20holiday.mp4"
    );
    assert!(whole.bytes().await.unwrap() == original, "the download is not the original");
    let part = http.get(&url).header("range", "bytes=1000-1999").send().await.unwrap();
    assert_eq!(part.status(), 206);
    assert_eq!(part.headers()["content-range"], format!("bytes 1000-1999/{}", original.len()));
    assert!(part.bytes().await.unwrap() == original[1000..2000], "the range is not the original's");
}

async fn assert_conditional_segment(web: &WebService, path: &str) {
    let http = reqwest::Client::new();
    let url = format!("{}{path}", web.origin);
    let whole = http.get(&url).send().await.unwrap();
    assert!(whole.headers()["cache-control"].to_str().unwrap().contains("immutable"));
    let etag = whole.headers()["etag"].clone();
    let bytes = whole.bytes().await.unwrap();
    let again = http.get(&url).header("if-none-match", &etag).send().await.unwrap();
    assert_eq!(again.status(), 304);
    let part = http.get(&url).header("range", "bytes=-10").send().await.unwrap();
    assert_eq!((part.status().as_u16(), part.bytes().await.unwrap()), (206, bytes.slice(bytes.len() - 10..)));
    let beyond = http.get(&url).header("range", format!("bytes={}-", bytes.len())).send().await.unwrap();
    assert_eq!(beyond.status(), 416);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_does_not_fail_while_ffmpeg_is_missing() {
    let (dir, tools) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let install = |tool: &str| symlink(clips::installed(tool), tools.path().join(tool)).unwrap();
    ["ffmpeg", "ffprobe"].into_iter().for_each(install);
    let path = tools.path();
    let mut web = WebService::start_with(&["--transcode-slots", "4"], |program| program.env("PATH", path)).await;
    // A video fails after four failures that count. Here, each of the six slots pauses after its first failure. Without
    // sound, only the first chunk is urgent, so it fails in four of them.
    let (clip, silent) = (clips::clip(dir.path(), "clip.mp4", 2, "640x360"), dir.path().join("silent.mp4"));
    let copied = Command::new("ffmpeg").arg("-i").arg(&clip).args(["-an", "-c", "copy"]).arg(&silent).output().unwrap();
    assert!(copied.status.success(), "{copied:?}");
    std::fs::remove_file(path.join("ffmpeg")).unwrap();
    let (id, client) = (web.upload(&silent).await.id, web.client());
    let failures = || web.process.log().matches("an attempt failed").count();
    let is_idle = async || client.jobs(None).await.unwrap().items.iter().all(|job| job.state != JobState::Running);
    eventually(SETTLE_DEADLINE, || async { failures() >= 6 && is_idle().await }).await;
    let jobs = client.jobs(None).await.unwrap().items;
    let is_attempted = jobs.iter().any(|job| job.kind == "poster" && job.last_error.is_some());
    assert!(is_attempted, "the pause after the first chunk stopped the other jobs: {jobs:?}");
    install("ffmpeg");
    web.restart().await;
    web.ready(id, READY_DEADLINE).await;
}
