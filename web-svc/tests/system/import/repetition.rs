//! Imports that are interrupted, repeated, or have to wait.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{clips, eventually};

use super::shell::{SRT, Shell, assert_remark, id, languages, new_videos, texts};
use crate::{READY_DEADLINE, support::test_app::TestApp};

#[tokio::test]
async fn second_run_completes_captions_and_playlists_and_keeps_later_edits() {
    let mut shell = Shell::start().await;
    let people = shell.sign_in().await;
    let files = ["1", "2", "4", "5", "6"].map(|name| shell.write(&format!("Course/{name}.mp4"), shell.clip(1)));
    shell.write("Course/2.en.srt", SRT);
    // An interrupted run has left a video without its captions and its place. Somebody else's copy does not count.
    shell.me.upload(files[1].as_ref(), "private").await;
    people.creator.upload(files[0].as_ref(), "unlisted").await;
    let import = ["import", &shell.path("Course")];
    assert_eq!(new_videos(&shell.json(&import, 0)), 4);
    let (course, titles) = shell.collection("Course").await;
    assert_eq!(titles, ["1", "2", "4", "5", "6"]);
    assert_eq!(languages(&shell.video("2").await), ["en"]);

    let videos = texts(&shell.videos().await, "id");
    shell.run(&["video", "captions", "delete", &videos[1], "en"], 0);
    shell.run(&["video", "edit", &videos[1], "--title", "Two", "--visibility", "internal"], 0);
    shell.run(&["video", "edit", &videos[0], "--no-collection"], 0);
    shell.run(&["video", "delete", &videos[3]], 0);
    shell.run(&["collection", "order", id(&course), &videos[4]], 0);
    shell.run(&["collection", "edit", id(&course), "--title", "Biology", "--share-with", "viewer"], 0);
    shell.write("Course/3.mp4", shell.clip(1));
    let report = shell.json(&import, 0);
    assert_eq!(new_videos(&report), 1);
    assert_remark(&report, "2.mp4", "keeps a wider audience");
    assert_eq!(report["videos"][1]["visibility"], "internal");
    assert_remark(&report, "5.mp4", "was deleted");
    assert_remark(&report, "Course", "shortcuts");
    assert_eq!(shell.collection("Biology").await.1, ["6", "Two", "3", "4"]);
    let edited = shell.video("Two").await;
    assert_eq!((languages(&edited).len(), &edited["visibility"]), (0, &json!("internal")));
    let new = shell.video("3").await;
    assert_eq!(people.viewer.status(Method::GET, &format!("/api/v1/videos/{}", id(&new))).await, 404);

    shell.run(&["collection", "edit", id(&course), "--visibility", "public"], 0);
    let report = shell.json(&import, 0);
    assert_remark(&report, "through the collection: everyone", "keeps a wider audience");
    assert_eq!(report["videos"][3]["visibility"], "private");
    assert_eq!(report["videos"][3]["audience"]["visibility"], "public");
    assert_remark(&report, "4.mp4", "keeps a wider audience");

    shell.run(&["collection", "delete", id(&course)], 0);
    shell.run(&import, 0);
    assert!(shell.collections().await.is_empty());
}

#[tokio::test]
async fn large_files_with_the_same_size_and_beginning_are_different_videos() {
    let shell = Shell::start().await;
    let mut content = std::fs::read(clips::padded_clip(shell.path("").as_ref(), "large.mp4", 9 << 20)).unwrap();
    shell.write("in/a.mp4", &content);
    *content.last_mut().unwrap() ^= 1;
    shell.write("in/b.mp4", &content);
    let uploaded = [(); 2].map(|()| new_videos(&shell.json(&["import", &shell.path("in")], 0)));
    assert_eq!(uploaded, [2, 0]);
}

#[tokio::test]
async fn import_waits_while_the_queue_is_full_and_continues_after_it_was_killed() {
    let mut shell = Shell::start_with(&["--queued-minutes-max", "1"]).await;
    shell.sign_in().await;
    let long = shell.path("long.mp4");
    clips::generate(long.as_ref(), &["-f", "lavfi", "-i", "testsrc2=size=64x64:rate=1:duration=61"]);
    shell.write("in/1.mp4", std::fs::read(long).unwrap());
    shell.write("in/2.mp4", shell.clip(1));
    let waiting = async || {
        let process = shell.spawn(&["import", &shell.path("in")]);
        eventually(READY_DEADLINE, || async { process.log().contains("The import waits") }).await;
        process
    };
    waiting().await.kill();
    let mut import = waiting().await;
    assert!(import.log().contains("1 of 2 already there"), "{}", import.log());
    let first = shell.video("1").await;
    // Nothing is encoded here, so only this empties the queue.
    shell.run(&["video", "delete", id(&first), "--now"], 0);
    import.wait(READY_DEADLINE);
    assert_eq!(texts(&shell.videos().await, "title"), ["2"], "{}", import.log());
}

#[tokio::test]
async fn second_run_brings_back_nothing_that_was_cut_or_replaced() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let video = shell.json(&["video", "upload", &shell.write("in/talk.mp4", shell.clip(2))], 0);
    let video = id(&video);
    let assert_left_out = |source: &str, reason: &str| {
        let report = shell.json(&["import", &shell.path("in")], 0);
        assert_eq!(new_videos(&report), 0);
        assert_remark(&report, source, reason);
        assert!(languages(&shell.json(&["video", "show", video], 0)).is_empty());
    };
    shell.write("in/talk.en.srt", SRT);
    shell.run(&["video", "cut", video, "--keep", "1-end"], 0);
    assert_left_out("talk.en.srt", "is cut");

    // The new file has the same size, and only the history remembers the former one.
    let replaced = shell.json(&["video", "replace", video, &shell.write("new.mp4", shell.clip(2))], 0);
    shell.run(&["video", "files", video, "--delete", id(&replaced["files"]["former"][0])], 0);
    assert_left_out("talk.mp4", "has another file");
}

#[tokio::test]
async fn token_that_cannot_finish_an_import_does_not_begin_it() {
    let mut shell = Shell::start().await;
    shell.me = shell.sign_in().await.admin;
    shell.run(&["login", "admin", "--password-file", &shell.path("password")], 0);
    let file = shell.write("in/a.mp4", shell.clip(1));
    for (scopes, path, code, message) in [
        ("read,manage", shell.path("in"), 1, "lacks `upload`."),
        ("read,upload", shell.path("in"), 1, "lacks `manage`."),
        ("read,upload,admin", shell.path("in"), 1, "lacks `manage`."),
        ("upload", file, 0, "lacks `read` and `manage`."),
    ] {
        shell.token.clear();
        let created = shell.json(&["token", "create", scopes, "--scope", scopes], 0);
        shell.token.push_str(created["secret"].as_str().unwrap());
        let output = shell.run(&["import", &path], code);
        assert!(output.contains(message), "{output}");
        assert_eq!(shell.videos().await.len(), usize::from(code == 0));
        assert!(shell.collections().await.is_empty());
    }
}
