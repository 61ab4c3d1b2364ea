//! Captions of a running broadcast.

use std::path::PathBuf;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{WebService, clips, eventually, rtmp_argument, speech_model_dir};

use super::{
    DEADLINE,
    speaking::{SHORT_TEXT, on_one_core, speech_args},
};
use crate::support::{backups::walk, callers::People, room::Room};

const SILENCE: &str = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n";

/// A clip for RTMP in which a synthetic voice reads [`SHORT_TEXT`].
pub(super) fn lecture(room: &Room) -> PathBuf {
    let clip = room.file("flv");
    let voice = format!("flite=voice=slt:text='{SHORT_TEXT}'");
    let inputs = ["-f", "lavfi", "-i", "color=s=160x90:r=25", "-f", "lavfi", "-i", &voice];
    let output = ["-af", "apad", "-t", "5", "-ar", "48000", "-c:a", "aac", "-c:v", "libx264", "-g", "25"];
    clips::generate(&clip, &[&inputs[..], &output].concat());
    clip
}

/// Waits for a segment of captions that has this word, and returns its path.
pub(super) async fn segment_with(room: &Room, video: &Value, word: &str) -> String {
    let folder = room.folder(video, "captions").await;
    let find = || async {
        for file in room
            .text(&format!("{folder}index.m3u8"))
            .await
            .lines()
            .rev()
            .filter(|line| line.starts_with("seg-"))
            .take(8)
        {
            if room.text(&format!("{folder}{file}")).await.contains(word) {
                return Some(format!("{folder}{file}"));
            }
        }
        None
    };
    let found = std::sync::OnceLock::new();
    eventually(DEADLINE, || async { find().await.is_some_and(|path| found.set(path).is_ok()) }).await;
    found.into_inner().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_has_captions_until_a_cut_removes_its_live_generation() {
    let web = WebService::start_with(&[&speech_args()[..], &[&rtmp_argument()]].concat(), on_one_core).await;
    let People { owner, viewer, .. } = People::of(&web).await;
    let room = Room::of(&owner, json!({"title": "Tides", "live_captions": true})).await;
    let _sender = room.send("-re -stream_loop -1", &lecture(&room), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let segment = segment_with(&room, &video, "ocean").await;
    assert_eq!(viewer.get(&segment[segment.find("/media/").unwrap()..]).await.0, 404);
    let number = segment.rsplit(['-', '.']).nth(1).unwrap().trim_start_matches('0');
    let for_page = video["playback"]["live_captions"]["segments"].as_str().unwrap().replace("{number}", number);
    assert_eq!(room.text(&for_page).await, room.text(&segment).await);

    owner.send(Method::PATCH, &format!("{path}/live"), json!({"live_captions": false}), 200).await;
    assert_eq!(room.text(&segment).await, SILENCE);
    assert!(owner.json(&path).await["playback"]["live_captions"].is_null());

    room.end(&path).await;
    room.ready(&path).await;
    room.wait(&path, |video| video["captions"][0]["automatic"] == true).await;
    // The tombstones of deleted blobs have the same names, in another folder.
    let is_caption =
        |file: &PathBuf| ["/blobs/", "captions", "run-"].iter().all(|part| file.to_str().unwrap().contains(part));
    let stored = || walk(&web.data_dir()).into_iter().filter(is_caption).count();
    assert!(stored() > 0);
    owner.send(Method::PUT, &format!("{path}/cuts"), json!({"keep": [{"start_ms": 0, "end_ms": 2000}]}), 202).await;
    room.ready(&path).await;
    assert_eq!(owner.get(&segment).await.0, 404);
    web.tidy_until(|| async { stored() == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_with_only_a_live_model_captions_the_broadcast_but_not_its_recording() {
    let model = format!("--live-speech-model={}", speech_model_dir().display());
    let web = WebService::start_with(&[model.as_str(), &rtmp_argument()], on_one_core).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Tides", "live_captions": true})).await;
    let _sender = room.send("-re -stream_loop -1", &lecture(&room), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    segment_with(&room, &video, "ocean").await;

    room.end(&path).await;
    room.ready(&path).await;
    assert_eq!(room.owner.json(&path).await["transcription"], Value::Null);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owner_learns_that_speech_recognition_is_off_and_players_get_empty_segments() {
    let web = WebService::start(&[&rtmp_argument()]).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Tides"})).await;
    let _sender = room.send("-re -stream_loop -1", &lecture(&room), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    assert!(!room.text(video["playback"]["hls"].as_str().unwrap()).await.contains("SUBTITLES"));

    let status = format!("{path}/live");
    assert_eq!(
        room.owner.send(Method::PATCH, &status, json!({"live_captions": true}), 200).await["live_captions"],
        true
    );
    room.wait(&status, |status| status["problems"].to_string().contains("no-captions")).await;
    let folder = room.folder(&video, "captions").await;
    assert_eq!(room.text(&format!("{folder}seg-00001.vtt")).await, SILENCE);
    assert!(room.text(&format!("{folder}index.m3u8")).await.contains("#EXT-X-PROGRAM-DATE-TIME:2"));
    assert_eq!(room.owner.get(&format!("{folder}seg-09999.vtt")).await.0, 404);
    room.end(&path).await;
    room.owner.send(Method::PATCH, &status, json!({"live_captions": false}), 409).await;
}
