//! The marker of a prefix, backups beside it, orphans in it, and the recovery from it.

use std::{fs, path::Path};

use serde_json::Value;
use triton_api::ProblemType;
use triton_testkit::{WebService, eventually};

use super::s3_fixture::{Fixture, assert_original, expect, stop, wait_for_verdict};
use crate::{NO_ENCODING, READY_DEADLINE, support::hls_viewer::Viewer};

const STORAGE: &str = "s3://bucket/school/videos";
const START: &str = "--storage s3://bucket/school/videos";
const TAKE_OVER: &str = "take-over --storage s3://bucket/school/videos";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_owner_starts_and_backups_stay_apart() {
    let Some(fixture) = Fixture::start().await else { return };
    let mut owner = fixture.web(STORAGE, NO_ENCODING).await;
    let original = fixture.upload(&owner, "a.mp4", 1000).await;
    let other = fixture.dir.path().join("other");
    expect(fixture.web_svc(&other, START), 1, "belongs to another installation");
    expect(fixture.web_svc(&other, "--storage s3://bucket/school"), 1, "already contains other objects");
    expect(fixture.web_svc(&other, &format!("{START}/inner")), 1, "overlaps with the storage");

    for destination in [STORAGE, "s3://bucket/school/videos/backup", "s3://bucket"] {
        expect(fixture.tritonctl(&owner, &format!("backup create {destination}")), 1, "overlaps with the storage");
    }
    // One name begins with the other, but neither prefix contains the other.
    expect(fixture.tritonctl(&owner, "backup create s3://bucket/school/videos-backup"), 0, "");
    for storage in ["school", "school/videos-backup", "school/videos-backup/inner"] {
        expect(fixture.web_svc(&other, &format!("--storage s3://bucket/{storage}")), 1, "overlaps with the backups");
    }

    // A new installation takes the prefix while its owner still runs, and restores the backup there.
    expect(fixture.web_svc(&other, TAKE_OVER), 1, "this metadata was never used");
    expect(fixture.web_svc(&other, &format!("{TAKE_OVER} --empty-metadata")), 0, "now belongs");
    wait_for_verdict(&owner, "s3-refuses-writes").await;
    let form = reqwest::multipart::Part::bytes(fs::read(&original.1).unwrap()).file_name("late.mp4");
    let refused = owner.client().upload(None, None, form).await.unwrap_err();
    assert_eq!(refused.problem_type(), Some(ProblemType::Unavailable));
    stop(&mut owner);
    expect(fixture.web_svc(&owner.data_dir(), START), 1, "belongs to another installation");
    expect(fixture.web_svc(&owner.data_dir(), ""), 1, "Start it with --storage s3://bucket/school/videos");
    expect(fixture.web_svc(&owner.data_dir(), "--storage s3://bucket/typo"), 1, "keeps its videos in s3://bucket/sch");
    expect(fixture.web_svc(&owner.data_dir(), "take-over --storage s3://bucket/typo"), 1, "nothing to take over");

    let catalog = format!("sqlite:{}", other.join("catalog.db").display());
    let restored = fixture.web(STORAGE, &["--metadata", &catalog, "--transcode-slots", "0"]).await;
    expect(fixture.tritonctl(&restored, "backup restore s3://bucket/school/videos-backup"), 0, "");
    assert_original(&restored, &original).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_catalog_needs_a_takeover_and_orphans_come_back() {
    let Some(fixture) = Fixture::start().await else { return };
    let mut web = fixture.web(STORAGE, &["--orphan-interval-seconds", "1", "--orphan-age-seconds", "0"]).await;
    let (without_video, with_video) = (fixture.dir.path().join("without"), fixture.dir.path().join("with"));
    stop(&mut web);
    copy_catalog(&web.data_dir(), &without_video);
    web.restart().await;
    let original = fixture.upload(&web, "a.mp4", 1000).await;
    web.ready(original.0, READY_DEADLINE).await;
    let viewer = Viewer::new(&web.origin);
    let paths = viewer.paths(original.0).await;
    let segments = viewer.watch(&paths).await.unwrap();
    // By now, the marker has been renewed.
    eventually(READY_DEADLINE, || async { web.client().health().await.unwrap().space.used_bytes > 0 }).await;
    stop(&mut web);
    copy_catalog(&web.data_dir(), &with_video);

    // The storage of 0.6.0 has no watermark, so no recovery begins by itself.
    fixture.s3.request("DELETE", "/school/videos/tritontube-watermark.json", b"").unwrap();
    restore(&fixture, &mut web, &without_video, "is a restored one").await;
    let encoded = |folder| fixture.keys(&format!("school/videos/{folder}/v/{}/1/", original.0));
    let files = encoded("blobs").len() + encoded("orphans").len();
    eventually(READY_DEADLINE, || async { encoded("blobs").is_empty() }).await;
    wait_for_verdict(&web, "lost-originals").await;
    assert!(encoded("orphans").len() >= paths.len() && encoded("orphans").len() <= files);
    assert_eq!(fixture.keys("school/videos/blobs/").len(), 1, "the original is never an orphan");
    stop(&mut web);

    restore(&fixture, &mut web, &with_video, "belongs to another installation").await;
    eventually(READY_DEADLINE, || async { encoded("orphans").is_empty() }).await;
    assert_eq!(viewer.watch(&paths).await.unwrap(), segments);

    // The whole data directory is lost, after a video was deleted on purpose.
    let deleted = fixture.upload(&web, "deleted.mp4", 1000).await;
    web.client().delete_permanently(deleted.0).await.unwrap();
    let part = format!("/school/videos/blobs/v/{}/0/", deleted.0);
    let part = format!("{part}{}", fixture.keys(&part[1..]).pop().unwrap());
    eventually(READY_DEADLINE, || async { fixture.s3.request("GET", &part, b"").is_some_and(|body| body.is_empty()) })
        .await;
    stop(&mut web);
    fs::remove_dir_all(web.data_dir()).unwrap();
    fs::create_dir(web.data_dir()).unwrap();
    expect(fixture.web_svc(&web.data_dir(), START), 1, "run `web-svc recover`");
    let report = expect(fixture.web_svc(&web.data_dir(), &format!("recover {START}")), 0, "1 original became");
    assert!(report.contains("web-svc take-over"), "{report}");
    expect(fixture.web_svc(&web.data_dir(), TAKE_OVER), 0, "now belongs");
    web.restart().await;
    web.ready(original.0, READY_DEADLINE).await;
    assert_original(&web, &original).await;
    let marker = fixture.s3.request("GET", "/school/videos/tritontube-storage.json", b"").unwrap();
    assert!(serde_json::from_slice::<Value>(&marker).unwrap()["owner"].is_string());
}

/// Puts a copy of the catalog in place. The service refuses it until the takeover.
async fn restore(fixture: &Fixture, web: &mut WebService, copy: &Path, refusal: &str) {
    copy_catalog(copy, &web.data_dir());
    expect(fixture.web_svc(&web.data_dir(), START), 1, refusal);
    expect(fixture.web_svc(&web.data_dir(), TAKE_OVER), 0, "now belongs");
    web.restart().await;
}

fn copy_catalog(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for name in ["catalog.db", "catalog.db-wal", "catalog.db-shm"] {
        fs::remove_file(to.join(name)).ok();
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_bucket_gets_neither_videos_nor_backups_until_it_is_closed() {
    let Some(fixture) = Fixture::start().await else { return };
    let policy = r#"{"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*"}]}"#;
    fixture.s3.request("PUT", "?policy=", policy.as_bytes()).unwrap();
    let advice = "Remove the bucket's public policy";
    expect(fixture.web_svc(&fixture.dir.path().join("data"), START), 1, advice);
    let web = WebService::start(NO_ENCODING).await;
    expect(fixture.tritonctl(&web, "backup create s3://bucket/backups"), 1, advice);
    assert_eq!(fixture.keys("backups/"), ["tritontube-backup.json"]);

    fixture.s3.request("DELETE", "?policy=", b"").unwrap();
    expect(fixture.tritonctl(&web, "backup create s3://bucket/backups"), 0, "");
    fixture.web(STORAGE, NO_ENCODING).await;
}
