//! Commands that are killed, and destinations that are full.

use std::{fs, time::Duration};

use tokio::time::sleep;
use triton_testkit::{Fault, SmallDisk, WebService, eventually};

use crate::{
    MIB, NO_ENCODING, READY_DEADLINE,
    support::backups::{Backups, assert_originals, finish, proxy, walk},
};

/// Kills a command later and later, until it ends by itself. Calls `check` after each kill.
async fn kill_until_done(backups: &Backups, web: &WebService, command: &str, check: impl Fn()) {
    for attempt in 0.. {
        let mut process = backups.start(&web.origin, command);
        sleep(Duration::from_millis(5).mul_f64(1.4_f64.powi(attempt))).await;
        if process.has_ended() {
            finish(process, 0);
            assert!(attempt > 2, "too few kills");
            return;
        }
        process.kill();
        check();
    }
}

/// Kills a backup in the middle of an original.
async fn kill_while_copying(backups: &Backups, web: &WebService) {
    let (proxy, origin) = proxy(web).await;
    proxy.fault(Fault::StallAfter(u64::from(20 * MIB)));
    let mut creating = backups.start(&origin, "create");
    eventually(READY_DEADLINE, || async { proxy.answer_bytes() >= u64::from(20 * MIB) }).await;
    creating.kill();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_commands_harm_no_backup_and_are_completed_by_repeating_them() {
    let (backups, old) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let mut videos = vec![backups.upload(&old, "first.mp4", MIB).await];
    assert!(backups.run(&old, "create", 0).contains("on the same disk as the videos"));
    assert!(old.client().health().await.unwrap().findings.iter().any(|finding| finding.code == "backup-same-disk"));
    videos.push(backups.upload(&old, "large.mp4", 30 * MIB).await);
    kill_while_copying(&backups, &old).await;
    let unfinished = || walk(&backups.path("")).iter().any(|file| file.to_str().unwrap().ends_with("mp4#1"));
    assert!(unfinished());
    assert_eq!(backups.json(&old, "list")["items"].as_array().unwrap().len(), 1);
    for number in 0..4 {
        videos.push(backups.upload(&old, &format!("{number}.mp4"), 3 * number * MIB).await);
    }
    kill_until_done(&backups, &old, "create", || drop(backups.run(&old, "verify", 0))).await;
    assert!(!unfinished());

    let new = WebService::start(NO_ENCODING).await;
    kill_until_done(&backups, &new, "restore", || {}).await;
    assert_originals(&new, &videos).await;
    assert!(backups.run(&new, "restore", 0).contains("already restored"));
    backups.run(&new, "verify", 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lock_of_a_killed_command_in_s3_expires() {
    let Some(mut backups) = Backups::in_s3().await else { return };
    backups.shorten_locks();
    let old = WebService::start(NO_ENCODING).await;
    let first = backups.upload(&old, "first.mp4", MIB).await;
    backups.run(&old, "create", 0);
    let videos = [first, backups.upload(&old, "large.mp4", 30 * MIB).await];
    kill_while_copying(&backups, &old).await;
    assert_eq!(backups.json(&old, "verify")["good_files"], 1);
    assert!(backups.run(&old, "create", 0).contains("Copied 1 new file"));
    let new = WebService::start(NO_ENCODING).await;
    backups.run(&new, "restore", 0);
    assert_originals(&new, &videos).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_destination_harms_no_backup() {
    let Some(disk) = SmallDisk::mount(24) else { return };
    let (mut backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    disk.data().to_str().unwrap().clone_into(&mut backups.destination);
    backups.upload(&web, "first.mp4", MIB).await;
    assert!(!backups.run(&web, "create", 0).contains("same disk"));
    backups.upload(&web, "second.mp4", 17 * MIB).await;
    let filler = fs::File::options().write(true).open(disk.fill()).unwrap();
    for free_bytes in [0, 12 * MIB] {
        filler.set_len(filler.metadata().unwrap().len() - u64::from(free_bytes)).unwrap();
        backups.fails(&web, "create", "No space left on device");
        assert_eq!(backups.json(&web, "verify")["good_files"], 1);
    }
    filler.set_len(0).unwrap();
    assert_eq!(backups.json(&web, "create")["number"], 2);
    assert_eq!(backups.json(&web, "verify")["good_files"], 2);
}
