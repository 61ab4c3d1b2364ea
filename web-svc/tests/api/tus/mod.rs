//! Resumable uploads with the tus protocol: statuses, checksums and concatenation.

mod chunkings;
pub(crate) mod ended_uploads;
mod integrity;
pub(crate) mod resumed_uploads;
mod tus_rules;

use triton_testkit::Site;

/// Checks that the download equals the uploaded file.
pub(crate) async fn assert_download(web: &Site, id: &str, content: &[u8]) {
    let answer = reqwest::get(format!("{}/api/v1/videos/{id}/download", web.origin)).await.unwrap();
    assert_eq!(answer.status(), 200);
    let bytes = answer.bytes().await.unwrap();
    assert_eq!(bytes.len(), content.len());
    assert!(&*bytes == content, "the download differs from the upload");
}

/// Checks that no videos, blobs and temporary files are left.
pub(crate) async fn assert_nothing_left(web: &Site) {
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
    assert!(web.videos().await.is_empty());
    let files = web.temporary_files();
    assert!(files.is_empty(), "{files:?}");
}

/// Checks that only the parts of the original are stored, and no incomplete tail.
pub(crate) async fn assert_parts_only(web: &Site, len: usize) {
    let parts = len.div_ceil(8 << 20) as u64;
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == parts }).await;
}
