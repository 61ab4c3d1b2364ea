//! Bytes that once became a video are not uploaded again.

use std::fs;

use triton_api::BlobHash;

use super::shell::{Shell, assert_remark, id, new_videos};

fn import(shell: &Shell, path: &str) -> serde_json::Value {
    shell.json(&["import", &shell.path(path)], 0)
}

#[tokio::test]
async fn deleted_video_returns_under_no_name_unless_the_command_asks_for_it() {
    let shell = Shell::start().await;
    let content = shell.clip(1);
    shell.write("in/a.mp4", &content);
    import(&shell, "in");
    shell.run(&["video", "delete", id(&shell.video("a").await), "--now"], 0);
    shell.write("other/b.mp4", &content);
    shell.write("c.mp4", &content);
    shell.write("videos.csv", "file\nc.mp4");
    for path in ["in", "other", "videos.csv"] {
        assert_remark(&import(&shell, path), ".mp4", "--include-deleted");
    }
    assert!(shell.videos().await.is_empty());
    let asked = ["import", &shell.path("in"), &shell.path("other"), "--include-deleted"];
    assert_eq!([(); 2].map(|()| new_videos(&shell.json(&asked, 0))), [1, 0]);
}

#[tokio::test]
async fn video_in_the_trash_is_never_uploaded_again() {
    let shell = Shell::start().await;
    let file = shell.write("a.mp4", shell.clip(1));
    let video = shell.me.upload(file.as_ref(), "private").await;
    shell.run(&["video", "delete", &video], 0);
    assert_remark(&shell.json(&["import", &file, "--include-deleted"], 0), "a.mp4", "from the trash");
    assert!(shell.videos().await.is_empty());
}

#[tokio::test]
async fn moved_file_of_a_video_that_was_given_away_is_left_out() {
    let mut shell = Shell::start().await;
    shell.sign_in().await;
    let file = shell.write("in/a.mp4", shell.clip(1));
    shell.run(&["import", &file], 0);
    shell.run(&["video", "edit", id(&shell.video("a").await), "--owner", "creator"], 0);
    fs::rename(file, shell.path("in/done.mp4")).unwrap();
    assert_remark(&import(&shell, "in"), "done.mp4", "can no longer see");
    assert!(shell.videos().await.is_empty());
}

#[tokio::test]
async fn history_of_release_0_6_keeps_a_moved_file_from_returning() {
    let shell = Shell::start().await;
    let content = shell.clip(1);
    let video = shell.me.upload(shell.write("a.mp4", &content).as_ref(), "private").await;
    shell.run(&["video", "delete", &video, "--now"], 0);
    let name = BlobHash::of(format!("{} ", shell.web.origin).as_bytes());
    let line = format!("\nupload/{}/{} {video}", content.len(), BlobHash::of(&content));
    shell.write(&format!("state/tritonctl/imports/{name}"), line);
    assert_remark(&import(&shell, "a.mp4"), "a.mp4", "--include-deleted");
    assert!(shell.videos().await.is_empty());
}
