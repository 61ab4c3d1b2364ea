//! Broadcasts in which the picture, the sound or the whole sender is missing for a while.

use reqwest::Method;
use serde_json::json;
use triton_records::{CommentRecord, RecordKey};
use triton_testkit::{eventually, rtmp_argument};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        callers::People,
        fixture::{click_times, make, run, words},
        room::Room,
        test_app::TestApp,
    },
};

async fn start(arguments: &[&str]) -> (TestApp, Room) {
    let web = TestApp::start(&[arguments, &[&rtmp_argument()]].concat()).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Tablet"})).await;
    (web, room)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_track_goes_on_while_the_other_one_is_missing() {
    let (_web, room) = start(NO_ENCODING).await;
    let holes = r"-vf select=lt(n\,60)+between(n\,110\,229) -fps_mode vfr -af aselect=not(between(t\,4.6\,8.9))";
    room.send_all("", &room.clip(13, "256:144", &format!("-bf 0 -g 250 {holes}")), "").await;
    let video = room.wait(&room.next_video("").await, |video| video["playable"] == true).await;
    room.wait_for_segments(&room.folder(&video, "144p").await, 13).await;

    let mut frames = room.frames(&video, "144p").await;
    frames.dedup();
    assert_eq!(frames, (0..60).chain(110..230).collect::<Vec<_>>());
    let clicks = click_times(&room.save(&room.folder(&video, "audio-0").await).await);
    assert_eq!(clicks.len(), 9, "those of the seconds 0 to 4 and 9 to 12: {clicks:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn manifests_grow_and_keep_their_start_while_the_sender_is_away() {
    let (web, room) = start(NO_ENCODING).await;
    room.send_all("", &room.clip(6, "256:144", "-t 3"), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let live = room.folder(&video, "144p").await;
    let dash = video["playback"]["dash"].as_str().unwrap();
    let start_time = async || room.text(dash).await.split("availabilityStartTime").nth(1).unwrap()[..22].to_owned();
    let first_start_time = start_time().await;

    let fillers = async || {
        let edge = room.edge(&live).await;
        edge.number - edge.recorded
    };
    eventually(SETTLE_DEADLINE, || async { fillers().await >= 3 }).await;
    eventually(SETTLE_DEADLINE, || async { room.text(dash).await.contains("urn:tritontube:gap") }).await;
    room.send_all("", &room.clip(6, "256:144", "-ss 3"), "").await;
    room.wait_for_segments(&live, 7).await;
    assert_eq!(start_time().await, first_start_time);
    room.assert_fits_init(&live).await;
    let frames = room.frames(&video, "144p").await;
    assert!(frames.is_sorted() && frames.last() == Some(&149), "{frames:?}");
    room.assert_in_sync(&video, &frames, &[2, 5]).await;

    // A comment keeps its frame, although the recording lacks the gap.
    room.owner.send(Method::PATCH, &path, json!({"allow_comments": true}), 200).await;
    let shown_ms = frames.iter().position(|frame| *frame == 125).unwrap() * 40;
    let new = json!({"text": "Why?", "at_ms": shown_ms});
    let comment = room.owner.send(Method::POST, &format!("{path}/comments"), new, 201).await;
    assert_eq!(comment["at_ms"], shown_ms);
    room.end(&path).await;
    room.wait(&path, |video| video["live"].is_null()).await;
    assert_eq!(room.owner.json(&format!("{path}/comments")).await["marks"][0]["at_ms"], shown_ms);
    let key = RecordKey::from_stored(format!("comment/{}", comment["id"].as_str().unwrap()));
    let stored = web.running().store().get::<CommentRecord>(&key).await.unwrap().unwrap().value;
    assert!(stored.at_ms.unwrap().abs_diff(5000) < 300, "{stored:?}");

    // The record learns the same gap, for chapters and captions.
    room.wait(&path, |video| video["download"].is_string()).await;
    let record = web.running().store().video(stored.video_id).await.unwrap().unwrap().value;
    assert!(record.playing_version().original_ms(shown_ms as u64).abs_diff(stored.at_ms.unwrap()) <= 2, "{record:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sound_alone_plays_and_later_pictures_keep_their_shapes() {
    let (_web, room) = start(&[]).await;
    room.send_all("", &room.clip(6, "256:144", "-vn"), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let live = room.folder(&video, "360p").await;
    room.wait_for_segments(&live, 6).await;
    let clicks = click_times(&room.save(&room.folder(&video, "audio-0").await).await);
    assert_eq!(clicks.len(), 6, "{clicks:?}");

    for (size, segments) in [("256x144", 7), ("72x128", 8)] {
        let clip = room.file("flv");
        let white = format!("color=white:s={size}:d=1");
        make(&clip, &["-f", "lavfi", "-i", &white].map(str::to_owned), "-c:v libx264 -preset ultrafast");
        room.send_all("", &clip, "").await;
        room.wait_for_segments(&live, segments).await;
    }
    room.assert_fits_init(&live).await;
    room.end(&path).await;
    let file = room.save(&room.folder(&room.ready(&path).await, "144p").await).await;
    let thirds = words("-vf scale=3:1:flags=area,format=gray -f rawvideo -");
    let (brightness, _) = run("ffmpeg", &[&["-v", "error", "-i", &file], &thirds[..]].concat());
    let mut lit: Vec<Vec<bool>> =
        brightness.chunks(3).map(|frame| frame.iter().map(|gray| *gray > 128).collect()).collect();
    lit.dedup();
    assert_eq!(lit, [[true, true, true], [false, true, false]]);
}
