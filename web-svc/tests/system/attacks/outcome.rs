//! The outcome of an upload, and checks that nothing is left of it.

use std::time::{Duration, Instant};

use serde_json::Value;
use triton_api::rest::video::{VideoQuery, VideoState};
use triton_testkit::{WebService, eventually};

/// Time limit for an upload on a busy machine. In the worst case, there are three attempts with pauses.
const END_DEADLINE: Duration = Duration::from_secs(240);
/// Time limit for the deletion of all content.
const SETTLE_DEADLINE: Duration = Duration::from_secs(120);
/// Maximum growth of the service's memory. Caches and the allocator keep some memory after any upload.
const MEMORY_GROWTH_KIB_MAX: u64 = 96 * 1024;

/// The outcome of an upload.
#[derive(Debug)]
pub(crate) enum Outcome {
    /// Refused at once or failed later, with this reason.
    Failed(String),
    Ready,
}

/// Uploads a file and waits for the outcome.
pub(crate) async fn outcome(web: &WebService, name: &str, content: Vec<u8>) -> Outcome {
    let file = reqwest::multipart::Part::bytes(content).file_name(name.to_owned());
    let form = reqwest::multipart::Form::new().part("file", file);
    let request = reqwest::Client::new().post(format!("{}/api/v1/videos", web.origin)).multipart(form);
    let answer = request.send().await.unwrap();
    let (status, body) = (answer.status().as_u16(), answer.json::<Value>().await.unwrap());
    if status != 202 {
        let detail = body["detail"].as_str().unwrap_or_default().to_owned();
        // Not 5xx, because the file is the cause and a retry does not help.
        assert_eq!((status, &body["type"]), (422, &"urn:tritontube:problem:not-a-video".into()), "{name}: {body}");
        return Outcome::Failed(detail);
    }
    let (id, began) = (body["id"].as_str().unwrap().parse().unwrap(), Instant::now());
    loop {
        let video = web.client().video(id).await.unwrap();
        match video.state {
            VideoState::Ready => return Outcome::Ready,
            VideoState::Failed => return Outcome::Failed(video.reason.unwrap_or_default()),
            _ => assert!(began.elapsed() < END_DEADLINE, "{name} is still not finished: {video:?}"),
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// Checks that the reason is a readable sentence without internal details.
pub(crate) fn assert_readable(name: &str, reason: &str) {
    let is_sentence = reason.chars().next().is_some_and(char::is_uppercase) && reason.split(' ').count() >= 4;
    assert!(is_sentence && reason.len() < 400, "{name}: {reason}");
    for secret in ["127.0.0.1", "/tmp", "0x", "panicked", "ffprobe", "os error"] {
        assert!(!reason.contains(secret), "{name}: {reason}");
    }
}

/// The resident memory of the service in KiB.
pub(crate) fn memory_kib(web: &WebService) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", web.process.pid())).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
    line.trim().trim_end_matches(" kB").parse().unwrap()
}

/// Deletes all videos. Waits until no blobs and temporary files are left, and the memory is free again.
pub(crate) async fn assert_nothing_left(web: &WebService, memory_before_kib: u64) {
    for video in web.client().videos(&VideoQuery { all: true, ..VideoQuery::default() }).await.unwrap().items {
        web.client().delete_permanently(video.id).await.unwrap();
    }
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
    assert!(web.videos().await.is_empty());
    eventually(SETTLE_DEADLINE, || async { web.temporary_files().is_empty() }).await;
    let growth = || memory_kib(web).saturating_sub(memory_before_kib);
    eventually(SETTLE_DEADLINE, || async { growth() < MEMORY_GROWTH_KIB_MAX }).await;
}
