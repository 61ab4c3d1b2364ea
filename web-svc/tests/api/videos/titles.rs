//! Titles from file names and from edits.

use std::process::Command;

use triton_api::rest::video::Video;
use triton_client::ClientError;
use triton_testkit::clips;

use crate::{NO_ENCODING, support::test_app::TestApp};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn quotes_in_a_file_name_are_kept_in_the_title() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "my \"best\" clip.mp4", 1, "320x180");
    let web = TestApp::start(NO_ENCODING).await;
    // curl sends quotes as `%22`, as browsers do, and `web.upload` sends them with a backslash.
    let file = format!("file=@\"{}\"", clip.display().to_string().replace('"', "\\\""));
    let url = format!("{}/api/v1/videos", web.origin);
    // An empty title is like none.
    let answer = Command::new("curl").args(["-sS", "-F", "title=", "-F", &file, &url]).output().unwrap();
    let by_curl: Video = serde_json::from_slice(&answer.stdout).unwrap();
    assert_eq!([by_curl.title, web.upload(&clip).await.title], ["my \"best\" clip"; 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn special_characters_in_file_names_from_windows_are_kept_in_the_title() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "320x180")).unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    // Programs with .NET send the first name, and curl without Unicode sends the second one.
    let names: [&[u8]; 2] = [b"=?utf-8?B?QW5uYeKAmXMgw5xidW5nLm1wNA==?=", b"Anna\x92s \xdcbung.mp4"];
    for name in names {
        let head = b"--b\r\ncontent-disposition: form-data; name=\"file\"; filename=\"";
        let form: [&[u8]; 5] = [head, name, b"\"\r\n\r\n", &clip, b"\r\n--b--\r\n"];
        let request = reqwest::Client::new().post(format!("{}/api/v1/videos", web.origin));
        let request = request.header("content-type", "multipart/form-data; boundary=b").body(form.concat());
        let video: Video = request.send().await.unwrap().json().await.unwrap();
        assert_eq!(video.title, "Anna’s Übung");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_failed_video_can_be_retried_and_an_edit_is_found_by_search() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "320x180");
    let web = TestApp::start(NO_ENCODING).await;
    let video = web.upload(&clip).await;
    let refused = web.client().retry(video.id).await;
    assert!(matches!(refused, Err(ClientError::Problem(problem)) if problem.status == 409));
    let patched = reqwest::Client::new()
        .patch(format!("{}/api/v1/videos/{}", web.origin, video.id))
        .json(&serde_json::json!({"title": "Ärger im Büro", "description": "a \"quoted\" <b>story</b>"}))
        .send()
        .await
        .unwrap();
    assert_eq!(patched.status(), 200);
    for (words, found) in [("arger", 1), ("BÜR", 1), ("quoted story", 1), ("clip", 0), ("\" OR *", 0)] {
        let query = triton_api::rest::video::VideoQuery { q: Some(words.to_owned()), ..Default::default() };
        let page = web.client().videos(&query).await.unwrap();
        assert_eq!(page.items.len(), found, "{words}");
    }
}
