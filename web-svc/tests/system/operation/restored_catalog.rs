//! An installation whose catalog is older than its blobs.

use std::{fs, path::Path, time::Duration};

use jiff::Timestamp;
use serde_json::json;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{RecordKey, VideoRecord};
use triton_testkit::{Program, WebService, clips, eventually, patched};

use crate::{READY_DEADLINE, SETTLE_DEADLINE};

/// Replaces the catalog in `to` by that in `from`. No service may be running.
fn copy_catalog(from: &Path, to: &Path) {
    for name in ["catalog.db", "catalog.db-wal", "catalog.db-shm"] {
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        } else if to.join(name).exists() {
            fs::remove_file(to.join(name)).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn newer_originals_survive_an_older_catalog_that_no_watermark_exposes() {
    let [older, newer] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let mut web = WebService::start(&["--orphan-interval-seconds", "1", "--orphan-age-seconds", "1"]).await;
    web.process.kill();
    copy_catalog(&web.data_dir(), older.path());
    web.restart().await;
    let clip = clips::clip(newer.path(), "clip.mp4", 1, "160x90");
    let id = web.upload(&clip).await.id;
    web.ready(id, READY_DEADLINE).await;
    web.process.kill();
    copy_catalog(&web.data_dir(), newer.path());

    copy_catalog(older.path(), &web.data_dir());
    fs::remove_file(web.data_dir().join("node/watermark.json")).ok();
    web.restart().await;
    let (client, node) = (web.client(), web.node());
    assert!(web.videos().await.is_empty());
    // The search moves one blob after the other aside, until it finds no more.
    eventually(SETTLE_DEADLINE, || async {
        web.text("/metrics").await.contains("triton_orphans_sighted 0\n") && node.info().await.unwrap().orphans > 0
    })
    .await;
    assert_eq!(node.info().await.unwrap().blobs, 1, "only the original stays in place");
    let warning = format!("the originals of 1 video that the metadata does not know ({id})");
    assert!(web.process.log().contains(&warning));
    let status = Program::ours("tritonctl", older.path().join("status")).args(["--server", &web.origin]);
    let (_, status) = status.args(["cluster", "status"]).run(Duration::from_secs(60));
    assert!(status.contains(&warning), "{status}");

    web.process.kill();
    copy_catalog(newer.path(), &web.data_dir());
    fs::remove_file(web.data_dir().join("node/watermark.json")).ok();
    web.restart().await;
    let download = reqwest::get(format!("{}/api/v1/videos/{id}/download", web.origin)).await.unwrap();
    assert!(download.bytes().await.unwrap() == fs::read(clip).unwrap());
    eventually(SETTLE_DEADLINE, || async { node.info().await.unwrap().orphans == 0 }).await;
    assert_eq!(client.cluster().await.unwrap().warnings, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploads_that_were_completed_after_the_backup_keep_their_originals() {
    let dir = tempfile::tempdir().unwrap();
    let mut web = WebService::start(&[]).await;
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (form, resumable) = (web.upload(&clip).await.id, web.upload(&clip).await.id);
    for id in [form, resumable] {
        web.ready(id, READY_DEADLINE).await;
    }
    web.process.kill();

    // These are the records of a backup from the middle of both uploads.
    let receiving =
        patched(&VideoRecord::uploading(form, None, "a", jiff::Timestamp::now()), json!({"uploader": "gone"}));
    let upload = json!({"v": 1, "id": resumable, "kind": "single", "state": "open", "offset_bytes": 0, "token": 1,
        "len_bytes": fs::metadata(&clip).unwrap().len(), "touched_at": Timestamp::now(), "expires_at": Timestamp::now()});
    let change = Change::new().put_imported(RecordKey::video(form), Expect::Anything, &receiving).unwrap();
    let change = change.put(RecordKey::upload(resumable), Expect::Anything, &upload).unwrap();
    let waiting = VideoRecord::uploading(resumable, None, "b", jiff::Timestamp::now());
    let change = change.put_imported(RecordKey::video(resumable), Expect::Anything, &waiting).unwrap();
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;

    web.restart().await;
    eventually(SETTLE_DEADLINE, || async { web.videos().await.is_empty() }).await;
    web.process.kill();
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    assert!(store.list::<serde_json::Value>("trash/", 9).await.unwrap().is_empty());
    store.close().await;
    web.restart().await;
    for id in [form, resumable] {
        web.node().get(&VideoRecord::original_part(id, 0), None).await.unwrap();
    }
}
