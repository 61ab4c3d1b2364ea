//! Tests resumable uploads whose requests reach different web services.

use triton_testkit::eventually;

use super::installation::Installation;
use crate::{
    SETTLE_DEADLINE,
    support::{
        sized_clip::clip,
        tus_client::{Tus, UPLOADS, id_of},
    },
};

/// The size of a stored part.
const PART: usize = 8 << 20;
/// The size of one request: less than a part, so parts are joined from several requests.
const CHUNK: usize = 3_000_001;

async fn wait_for_offset(tus: &Tus, path: &str, offset: usize) {
    eventually(SETTLE_DEADLINE, || async {
        let head = tus.head(path).await;
        head.status == 200 && head.offset() == offset as u64
    })
    .await;
}

async fn assert_download(origin: &str, id: &str, content: &[u8]) {
    let answer = reqwest::get(format!("{origin}/api/v1/videos/{id}/download")).await.unwrap();
    assert_eq!(answer.status(), 200);
    assert!(*answer.bytes().await.unwrap() == *content, "the download from {origin} differs from the upload");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_continues_at_either_web_service_after_one_dies() {
    let mut installation = Installation::start(1, &["--transcode-slots", "0"]).await;
    let content = clip(5 * PART / 2 + 4 * CHUNK);
    let both = [Tus::new(&installation.webs[0]), Tus::new(&installation.webs[1])];
    let path = both[0].create(content.len(), &[]).await;
    let mut offset = 0;
    for round in 0..4 {
        // Each web service sees the commits of the other one.
        for tus in &both {
            wait_for_offset(tus, &path, offset).await;
        }
        let end = offset + CHUNK;
        let answer = both[(round + 1) % 2].patch(&path, offset as u64, &content[offset..end]).await;
        assert_eq!((answer.status, answer.offset()), (204, end as u64), "{answer:?}");
        offset = end;
    }
    wait_for_offset(&both[0], &path, offset).await;

    // One web service dies during a request, after some complete parts were stored.
    let mut interrupted = both[0].begin_patch(&path, offset as u64, content.len() - offset).await;
    interrupted.send(&content[offset..offset + 3 * PART / 2]).await;
    let before = offset as u64;
    eventually(SETTLE_DEADLINE, || async { both[1].head(&path).await.offset() > before }).await;
    installation.webs[0].process.kill();
    drop(interrupted);

    let resumed = usize::try_from(both[1].head(&path).await.offset()).unwrap();
    assert!(resumed > offset && resumed < content.len(), "{resumed} of {}", content.len());
    let middle = resumed + CHUNK;
    let answer = both[1].patch(&path, resumed as u64, &content[resumed..middle]).await;
    assert_eq!(answer.status, 204, "{answer:?}");
    installation.webs[0].restart().await;
    wait_for_offset(&both[0], &path, middle).await;
    let answer = both[1].patch(&path, middle as u64, &content[middle..]).await;
    assert_eq!((answer.status, answer.offset()), (204, content.len() as u64), "{answer:?}");
    wait_for_offset(&both[0], &path, content.len()).await;
    let id = id_of(&path);
    assert_download(&installation.webs[1].origin, id, &content).await;
    installation.wait_for_video(0, id.parse().unwrap()).await;
    assert_download(&installation.webs[0].origin, id, &content).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_of_a_new_upload_exists_at_once_at_the_other_web_service() {
    let installation = Installation::start(1, &["--transcode-slots", "0"]).await;
    let [one, other] = [Tus::new(&installation.webs[0]), Tus::new(&installation.webs[1])];
    for _ in 0..50 {
        let upload = one.create(1_000, &[]).await;
        let video = other.send("GET", &format!("/api/v1/videos/{}", id_of(&upload)), &[], Vec::new()).await;
        assert_eq!(video.status, 200, "{video:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn partial_upload_with_checksums_continues_at_once_at_the_other_web_service() {
    let installation = Installation::start(1, &["--transcode-slots", "0"]).await;
    let [one, other] = [Tus::new(&installation.webs[0]), Tus::new(&installation.webs[1])];
    // The checksum of `a`.
    let checksum = [("upload-checksum", "sha1 hvfkN/qlp/zhXR3cuerq6jd2Z7g=")];
    for _ in 0..50 {
        let part = one.create(2, &[("upload-concat", "partial")]).await;
        for (tus, offset) in [(&one, 0), (&other, 1)] {
            let answer = tus.patch_with(&part, offset, &checksum, b"a").await;
            assert_eq!(answer.status, 204, "{answer:?}");
        }
        let concatenation = format!("final;{part}");
        let joined = one.send("POST", UPLOADS, &[("upload-concat", &concatenation)], Vec::new()).await;
        assert_eq!(joined.status, 422, "two letters are not a video: {joined:?}");
    }
}
