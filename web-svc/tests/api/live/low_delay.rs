//! Requests that wait for the next segment, and short segments.

use std::pin::pin;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Process, rtmp_argument};

use crate::{
    NO_ENCODING,
    support::{callers::People, room::Room, test_app::TestApp},
};

/// A segment that no test reaches.
const FAR: u32 = 9999;

/// A private broadcast that grows in real time.
struct OnAir {
    _sender: Process,
    web: TestApp,
    people: People,
    room: Room,
    path: String,
    playlist: String,
    dash: String,
}

impl OnAir {
    async fn start() -> Self {
        // The service does not measure its load, so a test can set it.
        let web = TestApp::start(&[NO_ENCODING, &[&rtmp_argument(), "--overload-delay-ms=0"]].concat()).await;
        let people = People::of(&web).await;
        let room = Room::of(&people.owner, json!({"title": "Hall"})).await;
        let sender = room.send("-re -stream_loop -1", &room.clip(4, "256:144", ""), "").await;
        let path = room.next_video("").await;
        let video = room.wait(&path, |video| video["playable"] == true).await;
        let folder = room.folder(&video, "144p").await;
        let dash = video["playback"]["dash"].as_str().unwrap().to_owned();
        Self { _sender: sender, web, people, room, path, playlist: format!("{folder}index.m3u8"), dash }
    }

    async fn listed(&self, query: &str) -> usize {
        self.room.text(&format!("{}{query}", self.playlist)).await.matches("\nseg-").count()
    }

    async fn wait_for_next_segment(&self) {
        let known = self.listed("").await;
        assert!(self.listed(&format!("?_HLS_msn={known}")).await > known);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn manifest_tells_players_while_the_service_is_busy() {
    let live = OnAir::start().await;
    for is_busy in [true, false] {
        live.web.running().admission().lock().is_busy = is_busy;
        live.wait_for_next_segment().await;
        let manifest = live.room.text(&live.dash).await;
        assert_eq!(manifest.contains(r#"schemeIdUri="urn:tritontube:busy""#), is_busy, "{manifest}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn manifests_wait_for_the_named_segment_and_at_most_a_few_seconds() {
    let live = OnAir::start().await;
    assert!(live.room.text(&live.playlist).await.contains("CAN-BLOCK-RELOAD=YES"));
    let known = live.listed("").await;
    let near = async {
        live.wait_for_next_segment().await;
        let wanted = live.listed("").await + 1;
        let manifest = live.room.text(&format!("{}?broadcast&wait_for={wanted}", live.dash)).await;
        let repeats: usize = manifest.split_once(r#" r=""#).unwrap().1.split('"').next().unwrap().parse().unwrap();
        assert!(repeats + 1 >= wanted, "{manifest}");
    };
    let far = format!("?_HLS_msn={FAR}");
    let ((), after_limit) = tokio::join!(near, live.listed(&far));
    assert!(after_limit > known);
    assert!(live.listed("?_HLS_msn=soon").await >= after_limit);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn strangers_do_not_wait_and_a_waiting_viewer_can_lose_access() {
    let live = OnAir::start().await;
    let address = format!("{}?_HLS_msn={FAR}", live.playlist);
    let without_grant = &address[address.find("/media/").unwrap()..];
    let mut waiting = pin!(live.people.owner.get(&address));
    let meanwhile = async {
        assert_eq!(live.people.anonymous.get(without_grant).await.0, 404);
        live.wait_for_next_segment().await;
    };
    tokio::select! {
        (status, _) = &mut waiting => panic!("the viewer got {status} before the stranger and the next segment"),
        () = meanwhile => {}
    }
    let deleted = live.people.owner.request(Method::DELETE, &live.path).send().await.unwrap();
    assert!(deleted.status().is_success());
    assert_eq!(waiting.await.0, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stream_with_low_latency_has_short_segments_and_an_ordinary_recording() {
    let web = TestApp::start(&[&rtmp_argument()]).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Auction"})).await;
    assert_eq!(room.stream["low_latency"], false);
    let changed = room.owner.send(Method::PATCH, &room.path(), json!({"low_latency": true}), 200).await;
    assert_eq!(changed["low_latency"], true);
    room.send_all("", &room.clip(6, "256:144", "-t 4"), "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    // A broadcast keeps its segments when its sender returns.
    room.owner.send(Method::PATCH, &room.path(), json!({"low_latency": false}), 200).await;
    room.send_all("", &room.clip(6, "256:144", "-ss 4"), "").await;
    let live = room.folder(&video, "144p").await;
    room.wait_for_segments(&live, 10).await;
    let playlist = room.text(&format!("{live}index.m3u8")).await;
    assert!(playlist.contains("#EXTINF:0.640000,"), "{playlist}");
    // The segment in which a sender leaves is filled up. So live viewers miss the frames that return for the rest of it.
    let missed = missing_frames(&room, &video, &[1, 5]).await;
    assert!(missed.iter().all(|frame| (100..112).contains(frame)), "{missed:?}");

    room.end(&path).await;
    let video = room.ready(&path).await;
    // A recording closes the small gap in the sound at the return gradually, which takes longer than this clip.
    assert!(missing_frames(&room, &video, &[1, 3]).await.is_empty());
    let recording = room.text(&format!("{}index.m3u8", room.folder(&video, "144p").await)).await;
    assert!(recording.matches("#EXTINF").count() <= 3, "{recording}");
}

async fn missing_frames(room: &Room, video: &Value, seconds_in_sync: &[u32]) -> Vec<u32> {
    let frames = room.frames(video, "144p").await;
    room.assert_in_sync(video, &frames, seconds_in_sync).await;
    assert!(frames.is_sorted(), "{frames:?}");
    (0..150).filter(|frame| !frames.contains(frame)).collect()
}
