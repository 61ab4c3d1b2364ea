//! With `--encode when-watched`, a video is ready with one quality, and gets the others when people watch it.
#![allow(clippy::single_range_in_vec_init, reason = "lists of kept parts often have one entry")]

use std::fs;

use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use triton_testkit::{Site, eventually};

use super::copied_videos::{self, copied_clip, copied_video, replace_file, top_quality};
use crate::{
    READY_DEADLINE,
    support::{
        backups::Backups,
        callers::Caller,
        fixture::{frame_numbers, make, numbered},
        test_app::TestApp,
    },
    system::edits::edited_video::EditedVideo,
};

const WHEN_WATCHED: &[&str] = &["--encode", "when-watched"];
/// Shorter videos with such small frames are encoded at once.
const FRAMES: u32 = 121 * 5;

/// A video that cannot be copied.
async fn video_on_request(web: &Site) -> EditedVideo {
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("long.mkv");
    make(&clip, &numbered("5", FRAMES, "64:36"), "-c:v libx264 -preset ultrafast -g 10");
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    assert_eq!(missing(&video).await, json!({"ordered": false, "on_request": true}));
    video
}

async fn missing(video: &EditedVideo) -> Value {
    video.owner.json(&video.path("")).await["missing_qualities"].clone()
}

async fn until_complete(video: &EditedVideo) -> Value {
    eventually(READY_DEADLINE, async || missing(video).await.is_null()).await;
    video.owner.ready(&video.id).await
}

/// Loads the first segments as a program with this header would.
async fn load(video: &EditedVideo, segments: u32, (name, value): (&str, &str)) {
    for number in 1..=segments {
        let path = format!("/media/{}/1/early/seg-{number:05}.m4s", video.id);
        let answer = video.owner.request(Method::GET, &path).header(name, value).send().await.unwrap();
        answer.error_for_status().unwrap().bytes().await.unwrap();
    }
}

async fn report(video: &EditedVideo, end_ms: u64) {
    let report = json!({"begins_view": true, "played": [{"start_ms": 0, "end_ms": end_ms}]});
    video.owner.send(Method::POST, &format!("/media/{}/played", video.id), report, 204).await;
}

/// Checks that the last segments arrive with their frames, and that nobody may keep them.
async fn assert_end_plays_unstored(video: &EditedVideo) {
    let (_, paths) = video.renditions().await.pop().unwrap();
    let end = &paths[paths.len() - 4..];
    let answer =
        video.owner.request(Method::GET, &end[0]).header("sec-fetch-site", "same-origin").send().await.unwrap();
    assert_eq!(answer.headers()["cache-control"], "private, no-store");
    answer.error_for_status().unwrap().bytes().await.unwrap();
    let frames = frame_numbers(&video.save(&video.owner, &[&paths[..1], end].concat()).await);
    assert!(frames.len() > 4 && frames.iter().copied().eq(frames[0]..FRAMES), "{frames:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unwatched_part_plays_on_a_full_disk() {
    let mut web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    web.restart_with(&format!("--reserve-bytes={}", u64::MAX / 4)).await;
    assert_end_plays_unstored(&video).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unwatched_part_plays_without_etcd_and_too_many_requests_are_refused_at_once() {
    let mut etcd = triton_testkit::Etcd::start(1).await;
    let web = TestApp::start(&[WHEN_WATCHED, &["--metadata", &etcd.url(), "--transcode-slots=1"]].concat()).await;
    let video = video_on_request(&web).await;
    etcd.stop_all();
    assert_end_plays_unstored(&video).await;

    let (_, paths) = video.renditions().await.pop().unwrap();
    let requests = paths.iter().skip(12).map(async |path| video.owner.status(Method::GET, path).await.as_u16());
    let statuses = futures_util::future::join_all(requests).await;
    assert!(statuses.contains(&200) && statuses.contains(&503), "{statuses:?}");
    assert!(statuses.iter().all(|status| [200, 503].contains(status)), "{statuses:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn order_adds_the_other_qualities_to_an_unchanged_copy() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let video = copied_video(&web).await;
    let before = video.owner.json(&video.path("")).await;
    assert_eq!(before["missing_qualities"], json!({"ordered": false, "on_request": false}));
    assert_eq!(video.renditions().await.len(), 2, "the copy and the audio");
    assert!(before["playback"]["poster"].is_string() && before["playback"]["storyboard"].is_null(), "{before}");
    let copy = top_quality(&video, &video.owner).await;

    let ordered = video.send(Method::POST, "/encoding", Value::Null, 202).await;
    assert_eq!((&ordered["state"], &ordered["missing_qualities"]["ordered"]), (&json!("ready"), &json!(true)));
    assert!(until_complete(&video).await["playback"]["storyboard"].is_string());
    assert_eq!(video.renditions().await.len(), 3);
    video.assert_shows(&[0..copied_videos::FRAMES]).await;
    assert!(top_quality(&video, &video.owner).await == copy);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_player_gets_every_frame_days_later_and_orders_the_ladder() {
    let mut web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    web.pass_hours(48);
    web.tidy_until(async || true).await;
    web.restart().await;
    let master = format!("{}/media/{}/master.m3u8", web.origin, video.id);
    assert_eq!(frame_numbers(&master), (0..FRAMES).collect::<Vec<_>>());
    until_complete(&video).await;
    assert!(video.renditions().await.iter().all(|(name, _)| name != "early"));
    video.assert_shows(&[0..FRAMES]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_minute_of_real_watching_orders_the_ladder() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    load(&video, 40, ("user-agent", "Mozilla/5.0 (compatible; Googlebot/2.1)")).await;
    load(&video, 40, ("sec-fetch-site", "same-origin")).await;
    load(&video, 5, ("user-agent", "VLC/3.0")).await;
    for number in 100..140 {
        for generation in [1, 7] {
            video.owner.get(&format!("/media/{}/{generation}/early/seg-{number:05}.m4s", video.id)).await;
        }
    }
    report(&video, 40_000).await;
    assert_eq!(missing(&video).await["ordered"], false);
    report(&video, 20_000).await;
    until_complete(&video).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn podcast_app_is_asked_to_return_and_then_gets_the_file() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    let episode = video.path("/podcast/episode.mp4");
    let refused = video.owner.request(Method::GET, &episode).send().await.unwrap();
    assert!(refused.status() == 503 && refused.headers().contains_key("retry-after"));
    until_complete(&video).await;
    assert_eq!(frame_numbers(&format!("{}{episode}", web.origin)), (0..FRAMES).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn download_orders_the_ladder_and_then_has_every_frame() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    let download = video.path("/download?quality=best");
    for path in [&download, &format!("/api/v1/download?ids={}&quality=best", video.id)] {
        let request = video.owner.request(Method::GET, path).header("user-agent", "Googlebot/2.1");
        assert_eq!(request.send().await.unwrap().json::<Value>().await.unwrap()["code"], "being-encoded", "{path}");
    }
    assert_eq!(missing(&video).await["ordered"], false);
    assert_eq!(video.owner.get(&download).await.0, 503);
    until_complete(&video).await;
    assert_eq!(frame_numbers(&format!("{}{download}", web.origin)), (0..FRAMES).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cut_hides_the_parts_of_a_video_that_waits_for_viewers() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let (copied, on_request) = (copied_video(&web).await, video_on_request(&web).await);
    for (video, rendition, fps, frames) in
        [(copied, "240p", 10, copied_videos::FRAMES), (on_request, "early", 5, FRAMES)]
    {
        assert_eq!(video.cut(&[4000..14_000]).await["missing_qualities"], Value::Null);
        video.assert_shows(&[4 * fps..14 * fps]).await;
        assert_eq!(video.owner.get(&format!("/media/{}/1/{rendition}/seg-00001.m4s", video.id)).await.0, 404);
        video.owner.request(Method::DELETE, &video.path("/cuts")).send().await.unwrap().error_for_status().unwrap();
        video.owner.ready(&video.id).await;
        video.assert_shows(&[0..frames]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replaced_file_that_played_on_request_is_hidden_and_can_return() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let video = video_on_request(&web).await;
    replace_file(&video).await;
    video.assert_shows(&[0..50]).await;
    for number in [1, 30] {
        assert_eq!(video.owner.get(&format!("/media/{}/1/early/seg-{number:05}.m4s", video.id)).await.0, 404);
    }
    let restore = video.owner.request(Method::POST, &video.path(&format!("/former-files/{}/restore", video.id)));
    restore.send().await.unwrap().error_for_status().unwrap();
    video.owner.ready(&video.id).await;
    video.assert_shows(&[0..FRAMES]).await;
    web.client().delete_permanently(video.id.parse().unwrap()).await.unwrap();
    web.tidy_until(async || web.node().info().await.unwrap().blobs == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_videos_still_wait_for_viewers_and_can_be_completed() {
    let (old, new) = (TestApp::start(WHEN_WATCHED).await, TestApp::start(WHEN_WATCHED).await);
    let videos = [(copied_video(&old).await, copied_videos::FRAMES), (video_on_request(&old).await, FRAMES)];
    let backups = Backups::in_directory();
    backups.run(&old, "create --renditions", 0);
    backups.run(&new, "restore", 0);
    for (video, frames) in videos {
        let video = EditedVideo { owner: Caller::anonymous(&new.origin), ..video };
        assert_eq!(video.owner.ready(&video.id).await["missing_qualities"]["ordered"], false);
        video.send(Method::POST, "/encoding", Value::Null, 202).await;
        until_complete(&video).await;
        video.assert_shows(&[0..frames]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ladder_that_finds_damaged_frames_replaces_the_copy() {
    let web = TestApp::start(WHEN_WATCHED).await;
    let dir = tempfile::tempdir().unwrap();
    let clip = copied_clip(dir.path());
    let mut bytes = fs::read(&clip).unwrap();
    // The first frame is a keyframe of many kilobytes.
    bytes[3000..4000].fill(0xff);
    fs::write(&clip, bytes).unwrap();
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    let copy = top_quality(&video, &video.owner).await;
    video.send(Method::POST, "/encoding", Value::Null, 202).await;
    until_complete(&video).await;
    assert!(top_quality(&video, &video.owner).await != copy);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn crowd_at_unencoded_videos_is_refused_while_a_copy_plays() {
    let mut web = TestApp::start(WHEN_WATCHED).await;
    let copied = copied_video(&web).await;
    let first = video_on_request(&web).await;
    let mut ids = Vec::new();
    for _ in 0..6 {
        let id = first.owner.upload(&first.dir.path().join("long.mkv"), "public").await;
        first.owner.ready(&id).await;
        ids.push(id);
    }
    web.restart_with("--transcode-slots=0").await;
    let caller = Caller::anonymous(&web.origin);
    // With a range, the head waits for the segment.
    let jump = |id: &str| {
        caller.request(Method::GET, &format!("/media/{id}/1/early/seg-00020.m4s")).header("range", "bytes=0-9").send()
    };
    let _viewers: JoinSet<_> = ids.iter().map(|id| jump(id)).collect();
    let queued = async || web.text("/api/v1/admin/jobs?state=waiting").await.matches("from segment 20").count();
    eventually(READY_DEADLINE, async || queued().await == ids.len()).await;
    let refused = jump(&first.id).await.unwrap();
    assert!(refused.status() == 503 && refused.headers().contains_key("retry-after"));
    assert!(refused.text().await.unwrap().contains("too many videos"));
    EditedVideo { owner: caller.clone(), ..copied }.assert_shows(&[0..copied_videos::FRAMES]).await;
}
