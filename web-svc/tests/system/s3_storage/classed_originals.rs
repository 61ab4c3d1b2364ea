//! `--originals-storage-class` with uploads and moves.

use super::s3_fixture::{Fixture, assert_original, expect, stop};
use crate::{MIB, NO_ENCODING, READY_DEADLINE, system::pipeline::copied_videos::copied_clip};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn moved_and_uploaded_originals_get_the_class_but_partial_uploads_do_not() {
    let Some(fixture) = Fixture::start().await else { return };
    let args = [NO_ENCODING, &["--originals-storage-class", "STANDARD_IA"]].concat();
    let mut web = fixture.web("embedded", &args).await;
    let moved = fixture.upload(&web, "moved.mp4", MIB).await;
    stop(&mut web);
    assert!(web.process.log().contains("--originals-storage-class has no effect"));

    let node = web.node_url.as_str().trim_start_matches("http://").trim_end_matches('/');
    let command = format!("move-storage --node-listen {node} --to s3://bucket/videos");
    let move_to = |class: &str| fixture.web_svc(&web.data_dir(), &command).env("TRITON_ORIGINALS_STORAGE_CLASS", class);
    expect(move_to("GLACIER"), 2, "cannot be read at once");
    expect(move_to("UNKNOWN"), 1, "storage class UNKNOWN");
    expect(move_to("STANDARD_IA"), 0, "");
    assert_eq!(objects_in_class(&fixture), 1);

    let in_s3 = fixture.web_after(&web, "s3://bucket/videos", &args).await;
    let uploaded = fixture.upload(&in_s3, "uploaded.mp4", 9 * MIB).await;
    assert_eq!(objects_in_class(&fixture), 3);
    assert_original(&in_s3, &moved).await;
    assert_original(&in_s3, &uploaded).await;

    let partial = reqwest::Client::new()
        .post(format!("{}/api/v1/uploads", in_s3.origin))
        .header("tus-resumable", "1.0.0")
        .header("upload-concat", "partial")
        .header("upload-length", "200000")
        .header("content-type", "application/offset+octet-stream")
        .body(vec![0; 200_000]);
    assert_eq!(partial.send().await.unwrap().headers()["upload-offset"], "200000");
    assert_eq!(objects_in_class(&fixture), 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_of_an_original_with_a_class_is_stored_whole() {
    let Some(fixture) = Fixture::start().await else { return };
    let web = fixture.web("s3://bucket/videos", &["--originals-storage-class", "STANDARD_IA"]).await;
    let dir = tempfile::tempdir().unwrap();
    let id = web.upload(&copied_clip(dir.path())).await.id;
    web.ready(id, READY_DEADLINE).await;
    let served = reqwest::get(format!("{}/media/{id}/1/240p/seg-00002.m4s", web.origin)).await.unwrap();
    let listing = String::from_utf8(fixture.s3.request("GET", "?list-type=2", b"").unwrap()).unwrap();
    assert!(listing.contains(&format!("<Size>{}<", served.bytes().await.unwrap().len())), "{listing}");
}

fn objects_in_class(fixture: &Fixture) -> usize {
    let listing = fixture.s3.request("GET", "?list-type=2", b"").unwrap();
    String::from_utf8(listing).unwrap().matches("<StorageClass>STANDARD_IA<").count()
}
