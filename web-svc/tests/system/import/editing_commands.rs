//! `tritonctl video cut`, `replace` and `files`.

use std::fs;

use serde_json::{Value, json};

use crate::{
    support::test_app::TestApp,
    system::import::shell::{Shell, assert_fields, id, texts},
};

#[track_caller]
fn assert_lasts(video: &Value, expected_ms: u64) {
    assert_eq!(video["state"], "ready");
    assert!(video["duration_ms"].as_u64().unwrap().abs_diff(expected_ms) < 100, "{video}");
}

#[tokio::test]
async fn video_is_cut_replaced_and_brought_back_with_its_cuts() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let original = shell.clip(4);
    let video = shell.json(&["video", "upload", &shell.write("first.mp4", &original)], 0);
    let video = id(&video);
    for wrong in [&[][..], &["--keep", "1"], &["--keep", "0-1", "--undo"]] {
        shell.run(&[&["video", "cut", video], wrong].concat(), 2);
    }
    assert!(shell.run(&["video", "cut", video, "--keep", "0-2", "1-3"], 1).contains("overlap"));

    let cut = shell.json(&["video", "cut", video, "--keep", "0:00.4-0:01", "--keep", "3-end"], 0);
    assert_lasts(&cut, 1600);
    assert_eq!(cut["cuts"]["keep"][0], json!({"start_ms": 400, "end_ms": 1000}));
    assert!(shell.run(&["video", "show", video], 0).contains("0:00.400-0:01 0:03-"));
    shell.run(&["video", "download", video, "--output", &shell.path("original.mp4")], 0);
    shell.run(&["video", "download", video, "--cut", "--output", &shell.path("cut.mp4")], 0);
    assert!(fs::read(shell.path("original.mp4")).unwrap() == original);
    assert!(fs::read(shell.path("cut.mp4")).unwrap() != original);

    shell.run(&["video", "replace", video, &shell.write("text.mp4", "no video")], 1);
    let replaced = shell.json(&["video", "replace", video, &shell.write("second.mp4", shell.clip(1))], 0);
    assert_lasts(&replaced, 1000);
    assert_fields(&replaced, &json!({"id": video, "title": "first", "cuts": null}));
    let first = id(&replaced["files"]["former"][0]);
    let listed = shell.run(&["video", "files", video], 0);
    assert!(listed.lines().any(|line| line.starts_with(first) && line.contains("first.mp4")), "{listed}");

    let files = shell.json(&["video", "files", video, "--restore", first], 0);
    assert_eq!(texts(files["former"].as_array().unwrap(), "file_name"), ["second.mp4"]);
    assert_eq!(shell.json(&["video", "show", video], 0)["cuts"], cut["cuts"]);
    let files = shell.json(&["video", "files", video, "--delete", id(&files["former"][0])], 0);
    assert_fields(&files, &json!({"file_name": "first.mp4", "former": []}));
    assert_lasts(&shell.json(&["video", "cut", video, "--undo"], 0), 4000);
}
