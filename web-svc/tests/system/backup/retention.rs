//! `prune`, and directories that are not ours.

use std::fs;

use serde_json::json;
use triton_testkit::WebService;

use crate::{NO_ENCODING, support::backups::Backups};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn prune_frees_the_files_of_old_backups_but_not_after_most_videos_are_gone() {
    let (backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let mut ids = Vec::new();
    for name in ["a.mp4", "b.mp4", "c.mp4", "d.mp4"] {
        ids.push(backups.upload(&web, name, 1).await.0);
    }
    backups.run(&web, "create", 0);
    fs::write(backups.path("videos/notes.txt"), "mine").unwrap();
    for deleted in [&ids[..1], &ids[1..3]] {
        for id in deleted {
            let url = format!("{}/api/v1/videos/{id}?now=true", web.origin);
            assert_eq!(reqwest::Client::new().delete(url).send().await.unwrap().status(), 204);
        }
        backups.run(&web, "create", 0);
    }
    let stored = || ids.iter().map(|id| backups.path(&format!("videos/{id}")).exists()).collect::<Vec<_>>();
    backups.fails(&web, "prune --keep 2", "Backup 3 lacks 3 of the 4 videos in backup 1");
    assert_eq!(stored(), [true; 4]);
    assert_eq!(backups.json(&web, "prune --keep 2 --force")["kept"], json!([3, 2]));
    assert_eq!(stored(), [false, true, true, true]);
    assert_eq!(backups.json(&web, "verify")["good_files"], 3);

    fs::write(backups.path("backups/000003/records.jsonl"), "").unwrap();
    backups.fails(&web, "prune --keep 1", "The records of backup 3 are damaged");
    assert_eq!(backups.json(&web, "prune --keep 1 --force")["kept"], json!([2]), "a damaged backup does not count");
    assert!(backups.path("videos/notes.txt").exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn directory_with_other_videos_is_refused_and_stays_untouched() {
    let (mut backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let theirs = backups.path("videos/take#1");
    fs::create_dir_all(theirs.parent().unwrap()).unwrap();
    fs::write(&theirs, "theirs").unwrap();
    for command in ["create", "create --take-over"] {
        backups.fails(&web, command, "Choose an empty directory");
    }
    backups.run(&web, "prune --keep 1", 3);
    assert!(theirs.exists());
    backups.destination.push_str("/usb/backup");
    backups.fails(&web, "create", "Is the disk mounted");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_mount_point_gets_no_backup() {
    let (backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    backups.run(&web, "create", 0);
    fs::remove_dir_all(backups.path("")).unwrap();
    backups.fails(&web, "create", "not mounted");
    assert_eq!(backups.json(&web, "create --take-over")["number"], 1);
    let inside = Backups { destination: format!("{}/backups/000001", backups.destination), ..Backups::in_directory() };
    assert!(inside.run(&web, "restore", 2).contains("is a part of the backups in"));
}
