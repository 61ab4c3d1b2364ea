//! The files that viewers and managers download.

use std::{fs, process::Command};

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    api::collections::{token, unzip},
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const PLACE: &[u8] = b"48.8577";

fn has_place(file: &[u8]) -> bool {
    file.windows(PLACE.len()).any(|bytes| bytes == PLACE)
}

/// The height of each track, or `audio`, and the number of stored video frames.
fn tracks(dir: &TempDir, file: &[u8]) -> Vec<String> {
    let path = dir.path().join("downloaded");
    fs::write(&path, file).unwrap();
    assert_eq!(clips::complaints(path.to_str().unwrap()), "");
    let options = "-v error -ignore_editlist 1 -show_entries stream=height,nb_frames -of json".split(' ');
    let output = Command::new("ffprobe").args(options).arg(path).output().unwrap();
    let probed: Value = serde_json::from_slice(&output.stdout).unwrap();
    let describe = |track: &Value| match track["height"].as_u64() {
        Some(height) => format!("{height}p, {} frames", track["nb_frames"].as_str().unwrap()),
        None => "audio".to_owned(),
    };
    probed["streams"].as_array().unwrap().iter().map(describe).collect()
}

async fn file(caller: &Caller, path: &str) -> Vec<u8> {
    let (status, bytes) = caller.get(path).await;
    assert_eq!(status, 200, "{} {path}: {}", caller.name, String::from_utf8_lossy(&bytes));
    bytes
}

fn qualities(video: &Value) -> Vec<&str> {
    let choices = video["download_choices"].as_array().into_iter().flatten();
    choices.map(|choice| choice["quality"].as_str().unwrap()).collect()
}

/// A phone's clip of three seconds with a place. Its first second is trimmed off, but still in the file.
fn trimmed_clip(dir: &TempDir) -> std::path::PathBuf {
    let whole = dir.path().join("whole.mp4");
    let inputs = "-f lavfi -i testsrc2=s=854x480:r=5:d=3 -f lavfi -i sine=d=3 -c:v libx264 -preset ultrafast -g 100";
    clips::generate(&whole, &inputs.split(' ').collect::<Vec<_>>());
    let trimmed = dir.path().join("at home.mov");
    let input = whole.to_str().unwrap();
    clips::generate(&trimmed, &["-ss", "1", "-i", input, "-c", "copy", "-metadata", "location=+48.8577+002.2950/"]);
    trimmed
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_outlet_gives_viewers_the_place_or_the_trimmed_part() {
    let dir = tempfile::tempdir().unwrap();
    let clip = trimmed_clip(&dir);
    let original = fs::read(&clip).unwrap();
    assert!(has_place(&original) && tracks(&dir, &original) == ["480p, 15 frames", "audio"]);
    let web = TestApp::start(&[]).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let id = owner.upload(&clip, "public").await;
    let video = format!("/api/v1/videos/{id}");
    let album = owner.add_collection(json!({"title": "Album", "visibility": "public"})).await;
    owner.ready(&id).await;
    owner.send(Method::PATCH, &video, json!({"title": "Garden", "collection": album}), 200).await;
    let link = owner.send(Method::POST, &format!("{video}/links"), json!({"download": true}), 201).await;
    let shared = anonymous.send(Method::POST, &format!("/api/v1/links/{}", token(&link)), json!({}), 200).await;

    let download = format!("{video}/download");
    let best = file(&anonymous, &download).await;
    assert!(!has_place(&best));
    assert_eq!(tracks(&dir, &best), ["480p, 10 frames", "audio"]);
    for path in [&download, shared["download"].as_str().unwrap(), &format!("{video}/podcast/episode.mp4")] {
        assert!(file(&viewer, path).await == best, "{path}");
    }
    let zip = format!("/api/v1/collections/{album}/download");
    assert!(unzip(&viewer, &zip).await == [("01 Garden.mp4".to_owned(), best.clone())]);
    assert!(unzip(&viewer, &format!("/api/v1/download?ids={id}")).await == [("Garden.mp4".to_owned(), best)]);
    assert!(unzip(&owner, &zip).await == [("01 Garden.mov".to_owned(), original)]);
    let answer = anonymous.request(Method::GET, &download).send().await.unwrap();
    assert!(answer.headers()["content-disposition"].to_str().unwrap().contains("Garden.mp4"));

    let sizes = qualities(&shared);
    assert_eq!([sizes[0], sizes[sizes.len() - 1]], ["480p", "audio"]);
    let smallest = sizes[sizes.len() - 2];
    let small = file(&anonymous, &format!("{download}?quality=1p")).await;
    assert!(smallest != "480p" && tracks(&dir, &small) == [format!("{smallest}, 10 frames"), "audio".to_owned()]);
    let sound = file(&anonymous, &format!("{download}?quality=audio")).await;
    assert_eq!(tracks(&dir, &sound), ["audio"]);
    assert!(unzip(&viewer, &format!("{zip}?quality=audio")).await == [("01 Garden.m4a".to_owned(), sound)]);
    for path in [&download, &zip] {
        assert_eq!(viewer.status(Method::GET, &format!("{path}?quality=original")).await, 403, "{path}");
        assert_eq!(viewer.status(Method::GET, &format!("{path}?quality=large")).await, 400, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn script_of_a_manager_gets_the_original_with_a_token_that_only_reads() {
    let dir = tempfile::tempdir().unwrap();
    let original = fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let video = format!("/api/v1/videos/{}", web.video().of(&owner).visibility("internal").create().await);
    for (person, gets_original) in [(&owner, true), (&viewer, false)] {
        let token = person.send(Method::POST, "/api/v1/tokens", json!({"name": "x", "scopes": ["read"]}), 201).await;
        let script = person.with("script", "authorization", format!("Bearer {}", token["secret"].as_str().unwrap()));
        let address = script.json(&video).await["download"].as_str().unwrap().to_owned();
        assert_eq!(file(&script, &format!("{video}/download")).await == original, gets_original, "{}", person.name);
        assert_eq!(file(&anonymous, &address).await == original, gets_original, "{}", person.name);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewers_get_the_original_only_while_it_is_offered_and_uncut() {
    let dir = tempfile::tempdir().unwrap();
    let original = fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, .. } = People::of(&web).await;
    let video = format!("/api/v1/videos/{}", web.video().of(&owner).create().await);
    let gets_original = async || {
        let is_listed = qualities(&anonymous.json(&video).await).contains(&"original");
        assert_eq!(file(&anonymous, &format!("{video}/download")).await == original, is_listed);
        is_listed
    };
    for is_offered in [true, false, true] {
        owner.send(Method::PATCH, &video, json!({"offer_original": is_offered}), 200).await;
        assert_eq!(gets_original().await, is_offered);
    }
    let cuts = json!({"keep": [{"start_ms": 0, "end_ms": 500}]});
    owner.request(Method::PUT, &format!("{video}/cuts")).json(&cuts).send().await.unwrap().error_for_status().unwrap();
    assert!(!gets_original().await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewers_get_no_file_before_the_video_is_encoded() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, .. } = People::of(&web).await;
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "public").await;
    let video = format!("/api/v1/videos/{id}");
    assert!(anonymous.json(&video).await["download"].is_null());
    for path in [format!("{video}/download"), format!("/api/v1/download?ids={id}")] {
        assert_eq!(anonymous.status(Method::GET, &path).await, 409, "{path}");
        assert_eq!(owner.status(Method::GET, &path).await, 200, "{path}");
    }
    let album = owner.add_collection(json!({"title": "Album", "visibility": "public"})).await;
    web.video().of(&owner).within(&album).create().await;
    let zip = format!("/api/v1/collections/{album}/download");
    assert_eq!(anonymous.status(Method::GET, &zip).await, 200);
    owner.send(Method::PATCH, &video, json!({"collection": album}), 200).await;
    assert_eq!(anonymous.status(Method::GET, &zip).await, 503, "the file would lack a video");
}
