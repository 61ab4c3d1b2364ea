//! Senders that are refused or stopped.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{eventually, rtmp_argument};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::accounts::many_people::{token, user_id},
    support::{
        backups::walk,
        callers::People,
        fixture::make,
        room::{Room, assert_stopped},
        test_app::TestApp,
    },
};

const ENDLESS: &str = "-re -stream_loop -1";

async fn start(arguments: &[&str]) -> (TestApp, People, Room) {
    let web = TestApp::start(&[NO_ENCODING, &[&rtmp_argument()], arguments].concat()).await;
    let people = People::of(&web).await;
    let room = Room::of(&people.owner, json!({"title": "Hall"})).await;
    (web, people, room)
}

/// Checks that a sender is refused with these words, and that its stream keeps the reason.
async fn assert_refused_as(room: &Room, clip: &Path, words: &str, kind: &str) {
    room.assert_refused(clip, words).await;
    let refusal = room.owner.json(&room.path()).await["last_refusal"].take();
    assert!(refusal["kind"] == kind && refusal["message"].as_str().unwrap().contains(words), "{refusal}");
}

/// Checks that a broadcast has ended for this reason, and that its video has a file.
async fn assert_kept(room: &Room, path: &str, reason: &str) {
    let video = room.wait(path, |video| video["download"].is_string()).await;
    assert_eq!(room.owner.json(&format!("{path}/live")).await["end"]["kind"], reason);
    assert_eq!(video["notices"][0]["kind"] == "stopped", !["ended", "changed"].contains(&reason), "{video}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_sender_has_a_stream_until_somebody_ends_it() {
    let (web, people, mut room) = start(&["--broadcasts-max=1"]).await;
    let clip = room.clip(2, "128:72", "");
    assert_refused_as(&room, &room.clip(2, "128:72", "-c:v flv"), "not H.264", "video-codec").await;
    assert_refused_as(&room, &room.clip(2, "128:72", "-c:a pcm_s16le -ar 44100"), "neither AAC nor MP3", "audio-codec")
        .await;
    let key = room.stream["key"].take();
    room.stream["key"] = json!(format!("{}{}", &key.as_str().unwrap()[..32], "0".repeat(32)));
    room.assert_refused(&clip, "key is wrong").await;
    room.stream["key"] = key;
    assert_eq!(room.owner.json(&room.path()).await["last_refusal"]["kind"], "audio-codec", "strangers leave no trace");

    assert!(room.owner.json(&room.path()).await["video"].is_null(), "a refused sender leaves no video");

    let sender = room.send(ENDLESS, &clip, "").await;
    let path = room.next_video("").await;
    assert_refused_as(&room, &clip, "already sending", "busy").await;
    assert_refused_as(&Room::of(&people.creator, json!({"title": "Gym"})).await, &clip, "its limit", "server-limit")
        .await;
    room.end(&path).await;
    assert_stopped(sender, "was ended");
    web.clock().advance(Duration::from_secs(20));
    room.assert_refused(&clip, "was ended").await;
    web.clock().advance(Duration::from_secs(180));
    let sender = room.send(ENDLESS, &clip, "").await;
    let next = room.next_video(&path).await;
    assert_kept(&room, &path, "ended").await;
    room.owner.send(Method::DELETE, &format!("{path}?now=true"), json!({}), 204).await;
    room.owner.send(Method::DELETE, &format!("{next}?now=true"), json!({}), 204).await;
    assert_stopped(sender, "was ended");
    // The leader joins the slices while the video is deleted. The segments of a broadcast that never played are orphans.
    let is_original =
        |file: &PathBuf| ["0,live-", "0,original-"].iter().any(|name| file.to_str().unwrap().contains(name));
    web.tidy_until(|| async { !walk(&web.data_dir().join("node/blobs")).iter().any(is_original) }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn list_of_live_videos_has_a_broadcast_for_its_audience_until_it_ends() {
    let (web, people, room) = start(&[]).await;
    web.video().of(&people.owner).create().await;
    let sender = room.send(ENDLESS, &room.clip(2, "128:72", ""), "").await;
    let path = room.next_video("").await;
    let list = "/api/v1/videos?live=true&all=true";
    let listed = room.owner.json(list).await["items"].take();
    assert!(listed.as_array().unwrap().len() == 1 && path.ends_with(listed[0]["id"].as_str().unwrap()), "{listed}");
    assert_eq!(people.viewer.json(list).await["items"], json!([]));
    room.end(&path).await;
    assert_stopped(sender, "was ended");
    eventually(SETTLE_DEADLINE, async || room.owner.json(list).await["items"] == json!([])).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encoder_that_continues_a_broadcast_clears_the_last_refusal() {
    let (_web, _people, room) = start(&[]).await;
    let clip = room.clip(1, "128:72", "");
    let unsupported = room.clip(1, "128:72", "-c:v flv");
    room.send_all("", &clip, "").await;
    let path = room.next_video("").await;
    assert_refused_as(&room, &unsupported, "not H.264", "video-codec").await;
    room.send_all("", &clip, "").await;
    eventually(SETTLE_DEADLINE, async || room.owner.json(&room.path()).await["last_refusal"].is_null()).await;
    assert_eq!(room.next_video("").await, path);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stream_stays_closed_to_a_retrying_encoder_until_its_owner_reopens_it() {
    let (web, people, room) = start(&[]).await;
    room.owner.send(Method::PATCH, &room.path(), json!({"visibility": "public"}), 200).await;
    let clip = room.clip(2, "128:72", "");
    let sender = room.send(ENDLESS, &clip, "").await;
    let path = room.next_video("").await;
    room.end(&path).await;
    assert_stopped(sender, "was ended");
    // A broadcast from a browser does not let the encoder in.
    let other = room.owner.send(Method::POST, "/api/v1/broadcasts", json!({"stream": room.stream["id"]}), 201).await;
    let other = format!("/api/v1/videos/{}", other["id"].as_str().unwrap());
    room.end(&other).await;
    for pause_seconds in [30, 55, 90, 140] {
        web.clock().advance(Duration::from_secs(pause_seconds));
        assert_refused_as(&room, &clip, "reopen the stream", "ended").await;
    }

    let is_open = |stream: Value| stream["closed_until"].is_null() && stream["last_refusal"].is_null();
    assert!(room.owner.json(&room.path()).await["closed_until"].is_string());
    assert!(is_open(people.viewer.json(&room.path()).await), "only managers learn of refusals");
    let reopen = format!("{}/reopen", room.path());
    people.viewer.send(Method::POST, &reopen, json!({}), 403).await;
    assert!(is_open(room.owner.send(Method::POST, &reopen, json!({}), 200).await));
    room.send_all("", &clip, "").await;
    assert_ne!(room.next_video(&other).await, path);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_follows_the_audience_the_key_and_the_rights_of_its_stream() {
    let (_web, people, mut room) = start(&[]).await;
    let clip = room.clip(2, "128:72", "-c:a libmp3lame -ar 44100");
    room.send_all("", &room.clip(2, "128:72", ""), "").await;
    let with_aac = room.next_video("").await;
    room.send_all("", &clip, "").await;
    let first = room.next_video(&with_aac).await;
    room.owner.send(Method::PATCH, &room.path(), json!({"shared_with": {"users": ["viewer"]}}), 200).await;
    let link = room.owner.send(Method::POST, &format!("{}/links", room.path()), json!({}), 201).await;
    let guest = format!("/api/v1/stream-links/{}", token(&link));
    assert!(people.anonymous.send(Method::POST, &guest, json!({}), 200).await["video"].is_null(), "the former class");
    let sender = room.send(ENDLESS, &clip, "").await;
    let second = room.next_video(&first).await;
    assert_eq!((people.viewer.get(&first).await.0.as_u16(), people.viewer.get(&second).await.0.as_u16()), (404, 200));
    assert_kept(&room, &first, "changed").await;

    room.stream = room.owner.send(Method::POST, &format!("{}/key", room.path()), json!({}), 200).await;
    assert_stopped(sender, "new key");
    let status = format!("{second}/live");
    room.wait(&status, |status| status["problems"][0]["kind"] == "no-signal").await;
    let sender = room.send(ENDLESS, &clip, "").await;
    room.wait(&status, |status| status["problems"] == json!([]) && status["bitrate_bps"] != 0).await;
    let owner = format!("/api/v1/users/{}", user_id(&people.admin, "owner").await);
    people.admin.send(Method::PATCH, &owner, json!({"role": "viewer"}), 200).await;
    assert_stopped(sender, "may no longer upload");
    room.owner = people.admin;
    assert_refused_as(&room, &clip, "may no longer upload", "not-allowed").await;
    assert_kept(&room, &second, "not-allowed").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn limits_end_a_broadcast_and_keep_its_video() {
    let (web, people, room) = start(&["--broadcast-bitrate-max=500000", "--broadcast-minutes-max=1"]).await;
    let (small, large) = (room.clip(2, "64:36", "-an"), room.file("flv"));
    let noise = ["-f", "lavfi", "-i", "testsrc2=s=256x144:d=2,noise=alls=80:allf=t"].map(str::to_owned);
    make(&large, &noise, "-c:v libx264 -preset ultrafast -qp 10");
    let mut path = String::new();
    for (clip, reason, words) in [(&small, "too-long", "maximum length"), (&large, "bitrate", "bit rate")] {
        assert_stopped(room.send("-readrate 50 -stream_loop -1", clip, "").await, words);
        path = room.next_video(&path).await;
        assert_kept(&room, &path, reason).await;
    }

    let room = Room::of(&people.creator, json!({"title": "Gym"})).await;
    let creator = format!("/api/v1/users/{}", user_id(&people.admin, "creator").await);
    people.admin.send(Method::PATCH, &creator, json!({"quota_bytes": 5000}), 200).await;
    assert_stopped(room.send("-readrate 10 -stream_loop -1", &small, "").await, "space is full");
    assert_kept(&room, &room.next_video("").await, "quota").await;
    web.clock().advance(Duration::from_secs(60));
    assert_refused_as(&room, &small, "space is full", "quota").await;

    // A broadcast without any slice leaves nothing behind.
    let empty = people.owner.send(Method::POST, "/api/v1/broadcasts", json!({}), 201).await;
    let path = format!("/api/v1/videos/{}", empty["id"].as_str().unwrap());
    people.owner.send(Method::POST, &format!("{path}/end"), json!({}), 200).await;
    eventually(SETTLE_DEADLINE, || async { people.owner.get(&path).await.0 == 404 }).await;
}
