//! One recording gives one video.

use std::fs;

use serde_json::Value;
use triton_testkit::clips;

use super::shell::{Shell, assert_remark, id, new_videos};
use crate::support::test_app::TestApp;

/// A recording with audio, in the format of this extension. Each frequency gives other bytes.
fn recording(shell: &Shell, extension: &str, hertz: u32) -> Vec<u8> {
    let path = shell.path(&format!("{hertz}.{extension}"));
    let audio = format!("sine=frequency={hertz}:duration=3");
    let video = ["-f", "lavfi", "-i", "testsrc2=size=64x64:rate=5:duration=3"];
    let video = if extension == "m4a" { &[][..] } else { &video };
    clips::generate(path.as_ref(), &[&["-f", "lavfi", "-i", &audio], video, &["-c:a", "aac"]].concat());
    fs::read(path).unwrap()
}

/// Imports a folder that has only this file.
fn import_only(shell: &Shell, name: &str, content: &[u8]) -> Value {
    drop(fs::remove_dir_all(shell.path("in")));
    shell.write(&format!("in/{name}"), content);
    shell.json(&["import", &shell.path("in")], 0)
}

/// Imports the beginning of a recording as `NAME.mkv`, and returns the id of its video.
fn import_beginning(shell: &Shell, name: &str, whole: &[u8]) -> String {
    let mut beginning = whole[..whole.len() * 2 / 3].to_vec();
    // The recorder has not finished the header yet.
    let writer = beginning.windows(4).position(|word| word == b"Lavf").unwrap();
    beginning[writer] = b'l';
    id(&import_only(shell, &format!("{name}.mkv"), &beginning)["videos"][0]).to_owned()
}

#[tokio::test]
async fn each_recording_under_a_reused_name_arrives_once_in_either_format() {
    let shell = Shell::start().await;
    let files = [("mkv", 300), ("mp4", 300), ("mkv", 400), ("mp4", 400), ("mp4", 500), ("mkv", 500)];
    let uploaded = files.map(|(extension, hertz)| {
        new_videos(&import_only(&shell, &format!("talk.{extension}"), &recording(&shell, extension, hertz)))
    });
    assert_eq!(uploaded, [1, 0, 1, 0, 1, 0]);
}

#[tokio::test]
async fn remuxed_file_finds_the_video_of_its_source_without_a_history() {
    let shell = Shell::start().await;
    shell.me.upload(shell.write("in/talk.mkv", recording(&shell, "mkv", 300)).as_ref(), "private").await;
    shell.write("in/talk.mp4", recording(&shell, "mp4", 300));
    assert_eq!([(); 2].map(|()| new_videos(&shell.json(&["import", &shell.path("in")], 0))), [0, 0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rest_of_a_recording_completes_its_video() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let whole = recording(&shell, "mkv", 300);
    let video = import_beginning(&shell, "talk", &whole);
    shell.me.ready(&video).await;
    assert_remark(&import_only(&shell, "talk.mkv", &whole), "talk.mkv", "gets this file now");
    shell.me.ready(&video).await;
    assert_eq!(shell.video("talk").await["original_bytes"], whole.len());
    assert_eq!(new_videos(&shell.json(&["import", &shell.path("in")], 0)), 0);
    assert_eq!(shell.videos().await.len(), 1);
}

#[tokio::test]
async fn video_file_takes_the_place_of_its_audio_file() {
    let mut shell = Shell::start().await;
    shell.sign_in().await;
    import_only(&shell, "talk.m4a", &recording(&shell, "m4a", 300));
    assert_remark(&import_only(&shell, "talk.mp4", &recording(&shell, "mp4", 300)), "talk.mp4", "gets this file now");
    assert_eq!(shell.videos().await.len(), 1);
}

/// Asserts that the whole recording is not uploaded, neither at its place nor after a move.
#[track_caller]
fn assert_left_out(shell: &Shell, name: &str, whole: &[u8]) {
    for name in [name, "moved"] {
        assert_eq!(new_videos(&import_only(shell, &format!("{name}.mkv"), whole)), 0, "{name}");
    }
}

#[tokio::test]
async fn rest_of_a_recording_is_left_out_if_its_video_was_shared_given_away_or_deleted() {
    let mut shell = Shell::start().await;
    shell.sign_in().await;
    let decisions: [(&str, &[&str]); 5] = [
        ("edit", &["--visibility", "public"]),
        ("edit", &["--share-with", "viewer"]),
        ("edit", &["--owner", "creator"]),
        ("delete", &[]),
        ("delete", &["--now"]),
    ];
    for ((command, options), hertz) in decisions.into_iter().zip((300..).step_by(100)) {
        let name = format!("{command} {}", options.join(" "));
        let whole = recording(&shell, "mkv", hertz);
        let video = import_beginning(&shell, &name, &whole);
        shell.run(&[&["video", command, &video], options].concat(), 0);
        assert_left_out(&shell, &name, &whole);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rest_of_a_recording_undoes_no_cut_and_no_replacement() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let other = shell.write("other.mp4", shell.clip(1));
    for (command, argument, hertz) in [("cut", "--keep=1-end", 300), ("replace", &other, 400)] {
        let whole = recording(&shell, "mkv", hertz);
        let video = import_beginning(&shell, command, &whole);
        shell.me.ready(&video).await;
        shell.run(&["video", command, &video, argument], 0);
        assert_left_out(&shell, command, &whole);
    }
}
