//! `tritonctl import --watch`.

use std::{fs, io::Write as _, time::Duration};

use triton_testkit::{Process, eventually};

use super::shell::{SRT, Shell, id, languages, texts};
use crate::READY_DEADLINE;

fn watch(shell: &Shell, settle_seconds: &str) -> Process {
    shell.spawn(&["import", &shell.path("Room"), "--watch", "--settle-seconds", settle_seconds])
}

/// Waits for the report that follows a complete import.
async fn wait_for_report(watcher: &Process) {
    eventually(READY_DEADLINE, || async { watcher.log().contains("Uploaded ") }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn growing_file_arrives_once_and_whole_although_the_command_is_killed() {
    let shell = Shell::start().await;
    let clip = shell.clip(1);
    let mut file = fs::File::create(shell.write("Room/Cells.mp4", "")).unwrap();
    let mut watcher = watch(&shell, "3");
    for (number, piece) in clip.chunks(clip.len() / 10).enumerate() {
        file.write_all(piece).unwrap();
        if number == 1 {
            watcher.kill();
            watcher = watch(&shell, "3");
        }
        // The copy takes longer than a file needs to settle.
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    wait_for_report(&watcher).await;
    assert!(!watcher.log().contains("Refused"), "{}", watcher.log());
    assert_eq!(shell.video("Cells").await["original_bytes"], clip.len());
    assert_eq!(shell.videos().await.len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restart_takes_later_files_and_captions_but_no_deleted_video() {
    let shell = Shell::start().await;
    for name in ["Room/1.mp4", "Room/2.mp4"] {
        shell.write(name, shell.clip(1));
    }
    wait_for_report(&watch(&shell, "1")).await;
    shell.run(&["video", "delete", id(&shell.video("1").await), "--now"], 0);
    for name in ["Room/1.de.srt", "Room/2.de.srt"] {
        shell.write(name, SRT);
    }
    shell.write("Room/3.mp4", shell.clip(1));
    wait_for_report(&watch(&shell, "1")).await;
    assert_eq!(texts(&shell.videos().await, "title"), ["2", "3"]);
    assert_eq!(shell.collection("Room").await.1, ["2", "3"]);
    assert_eq!(languages(&shell.video("2").await), ["de"]);
}
