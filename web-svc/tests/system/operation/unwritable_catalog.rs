//! A catalog on a full disk, or without the permission to write.

use std::{fs, os::unix::fs::PermissionsExt as _};

use triton_api::rest::video::VideoPatch;
use triton_testkit::{Program, SmallDisk, WebService, clips};

use crate::SETTLE_DEADLINE;

/// The status and the text of `/readyz`.
async fn readiness(web: &WebService) -> (u16, String) {
    let answer = reqwest::get(format!("{}/readyz", web.origin)).await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

async fn restart_unready(web: &mut WebService) {
    web.process.restart();
    web.process.wait_ready(&format!("{}/healthz", web.origin), SETTLE_DEADLINE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_disk_is_reported_and_a_deletion_frees_space() {
    let Some(disk) = SmallDisk::mount(64) else { return };
    let dir = tempfile::tempdir().unwrap();
    let mut web = WebService::start(&["--transcode-slots", "0"]).await;
    web.process.kill();
    fs::remove_dir_all(web.data_dir()).unwrap();
    fs::create_dir(disk.data()).unwrap();
    std::os::unix::fs::symlink(disk.data(), web.data_dir()).unwrap();
    web.restart().await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;

    let filler = disk.fill();
    let (status, text) = readiness(&web).await;
    assert!(status == 503 && text.contains("The disk of the server is full"), "{status} {text}");
    web.client().delete_permanently(id).await.unwrap();
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;

    fs::remove_file(filler).unwrap();
    assert_eq!(readiness(&web).await.0, 200);
    web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await;
    web.process.kill();
    disk.fill();
    restart_unready(&mut web).await;
    assert_eq!(web.videos().await.len(), 1, "the reserve was taken again, so the service starts on a full disk");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn read_only_catalog_is_reported_and_still_read() {
    let dir = tempfile::tempdir().unwrap();
    // Otherwise, root writes to every file.
    let is_root = rustix::process::geteuid().is_root();
    let as_plain_user =
        |program: Program| if is_root { program.under("setpriv", ["--bounding-set=-dac_override"]) } else { program };
    let mut web = WebService::start_with(&["--transcode-slots", "0"], as_plain_user).await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    web.process.terminate(SETTLE_DEADLINE);
    fs::set_permissions(web.data_dir().join("catalog.db"), fs::Permissions::from_mode(0o400)).unwrap();
    restart_unready(&mut web).await;

    let (status, text) = readiness(&web).await;
    assert!(status == 503 && text.contains("is read-only"), "{status} {text}");
    let patch = VideoPatch { title: Some("Lake".to_owned()), ..VideoPatch::default() };
    let refusal = web.client().edit(id, &patch, None).await.unwrap_err().to_string();
    assert!(refusal.contains("is read-only"), "{refusal}");
    assert_eq!(web.videos().await.len(), 1);
}
