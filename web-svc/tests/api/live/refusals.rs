//! Senders that are refused or stopped.

use std::{path::PathBuf, time::Duration};

use reqwest::Method;
use serde_json::json;
use triton_api::clock;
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
    room.assert_refused(&room.clip(2, "128:72", "-c:v flv"), "not H.264").await;
    room.assert_refused(&room.clip(2, "128:72", "-c:a pcm_s16le -ar 44100"), "neither AAC nor MP3").await;
    let key = room.stream["key"].take();
    room.stream["key"] = json!(format!("{}{}", &key.as_str().unwrap()[..32], "0".repeat(32)));
    room.assert_refused(&clip, "key is wrong").await;
    room.stream["key"] = key;

    assert!(room.owner.json(&room.path()).await["video"].is_null(), "a refused sender leaves no video");

    let sender = room.send(ENDLESS, &clip, "").await;
    let path = room.next_video("").await;
    room.assert_refused(&clip, "already sending").await;
    Room::of(&people.creator, json!({"title": "Gym"})).await.assert_refused(&clip, "its limit").await;
    room.end(&path).await;
    assert_stopped(sender, "was ended");
    // Each attempt begins the minute anew.
    for _ in 0..2 {
        clock::advance(Duration::from_secs(40));
        room.assert_refused(&clip, "for a minute").await;
    }
    clock::advance(Duration::from_secs(60));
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
    room.assert_refused(&clip, "may no longer upload").await;
    assert_kept(&room, &second, "not-allowed").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn limits_end_a_broadcast_and_keep_its_video() {
    let (_web, people, room) = start(&["--broadcast-bitrate-max=500000", "--broadcast-minutes-max=1"]).await;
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
    clock::advance(Duration::from_secs(60));
    room.assert_refused(&small, "space is full").await;

    // A broadcast without any slice leaves nothing behind.
    let empty = people.owner.send(Method::POST, "/api/v1/broadcasts", json!({}), 201).await;
    let path = format!("/api/v1/videos/{}", empty["id"].as_str().unwrap());
    people.owner.send(Method::POST, &format!("{path}/end"), json!({}), 200).await;
    eventually(SETTLE_DEADLINE, || async { people.owner.get(&path).await.0 == 404 }).await;
}
