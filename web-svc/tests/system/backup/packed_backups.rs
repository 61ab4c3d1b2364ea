//! Backups of videos whose records the leader has packed.

use triton_testkit::{WebService, clips, eventually};

use crate::{NO_ENCODING, READY_DEADLINE, support::backups::Backups};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn packed_video_keeps_its_files_in_the_backup_and_is_restored() {
    let (backups, dir) = (Backups::in_directory(), tempfile::tempdir().unwrap());
    let web = WebService::start(&[]).await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 6, "320x180")).await.id;
    web.ready(id, READY_DEADLINE).await;
    let manifest = format!("/media/{id}/manifest.mpd");
    let before = web.text(&manifest).await;
    backups.json(&web, "create --renditions");

    // Nothing is encoded again, so the video only plays if its renditions were restored.
    let packing = WebService::start(&[NO_ENCODING, &["--pack-after-minutes", "0"]].concat()).await;
    backups.run(&packing, "restore", 0);
    eventually(READY_DEADLINE, async || packing.text("/api/v1/admin/metadata").await.contains("\"renditions/")).await;
    assert_eq!(backups.json(&packing, "create --renditions --take-over")["copied_files"], 0);

    let restored = WebService::start(NO_ENCODING).await;
    backups.run(&restored, "restore", 0);
    assert_eq!(restored.text(&manifest).await, before);
}
