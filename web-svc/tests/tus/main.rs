//! Tests resumable uploads with the tus protocol and real processes: statuses, crashes, checksums and concatenation.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod chunkings;
mod client;
mod clip;
mod deferred_length;
mod ended_uploads;
mod integrity;
mod recordings;
mod resumed_uploads;
mod slow_checks;
mod tus_rules;

use std::time::Duration;

use triton_testkit::{WebService, eventually};

use self::clip::clip;

/// Time limit for the service to clean up.
const SETTLE_DEADLINE: Duration = Duration::from_secs(120);

/// A service that does not transcode. Uploads end with a queued video.
async fn service() -> WebService {
    WebService::start(&["--transcode-slots", "0"]).await
}

/// Checks that the download equals the uploaded file.
async fn assert_download(web: &WebService, id: &str, content: &[u8]) {
    let answer = reqwest::get(format!("{}/api/v1/videos/{id}/download", web.origin)).await.unwrap();
    assert_eq!(answer.status(), 200);
    let bytes = answer.bytes().await.unwrap();
    assert_eq!(bytes.len(), content.len());
    assert!(&*bytes == content, "the download differs from the upload");
}

/// Checks that no videos, blobs and temporary files are left.
async fn assert_nothing_left(web: &WebService) {
    eventually(SETTLE_DEADLINE, || async { web.node().info().await.unwrap().blobs == 0 }).await;
    assert!(web.videos().await.is_empty());
    let files: Vec<_> = std::fs::read_dir(web.data_dir().join("work")).unwrap().collect();
    assert!(files.is_empty(), "{files:?}");
}

/// Checks that only the parts of the original are stored, and no incomplete tail.
async fn assert_parts_only(web: &WebService, len: usize) {
    let parts = len.div_ceil(8 << 20) as u64;
    eventually(SETTLE_DEADLINE, || async { web.node().info().await.unwrap().blobs == parts }).await;
}
