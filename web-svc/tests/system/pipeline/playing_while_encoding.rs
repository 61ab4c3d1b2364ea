//! Playback of the ladder while it is still being transcoded.

use triton_api::rest::video::{FailureCause, Video, VideoState};
use triton_records::{Media, VideoRecord};
use triton_testkit::{PausableProgram, WebService, clips, eventually};

use crate::{READY_DEADLINE, support::hls_viewer::Viewer};

/// Long enough for several chunks.
const SECONDS: u32 = 50;
const SEGMENT_SECONDS: u32 = 4;
/// Sizes of a clip that gets early renditions, and of one that is too small for them.
const WITH_EARLY: &str = "640x360";
const WITHOUT_EARLY: &str = "426x240";

/// Uploads a video, and returns it as soon as it is playable. Most of it is not encoded yet.
async fn upload_until_playable(size: &str) -> (WebService, Video) {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "long.mp4", SECONDS, size);
    let web = WebService::start(&["--transcode-slots", "1"]).await;
    let id = web.upload(&clip).await.id;
    let now = async || web.client().video(id).await.unwrap();
    eventually(READY_DEADLINE, || async { now().await.playable }).await;
    let started = now().await;
    assert_eq!(started.state, VideoState::Processing, "{started:?}");
    (web, started)
}

/// The address of the first rendition's media playlist in the master playlist.
async fn playlist_path(web: &WebService, video: &Video) -> String {
    let base = format!("/media/{}", video.id);
    let master = web.text(&format!("{base}/master.m3u8")).await;
    let path = master.lines().find(|line| !line.starts_with('#') && line.contains("/index.")).unwrap();
    format!("{base}/{path}")
}

fn segments(playlist: &str) -> usize {
    playlist.lines().filter(|line| line.starts_with("seg-")).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_plays_after_its_first_chunk_and_listed_segments_never_change() {
    let (web, started) = upload_until_playable(WITHOUT_EARLY).await;
    assert!(started.progress < 0.9, "{started:?}");
    // The final duration, all renditions and the audio are already listed.
    assert!((49_900..50_200).contains(&started.duration_ms.unwrap()), "{started:?}");
    assert!(started.renditions.len() >= 3 && started.renditions.last().unwrap().name == "audio-0", "{started:?}");

    let dash = format!("/media/{}/manifest.mpd", started.id);
    let manifest = web.text(&dash).await;
    assert!(manifest.contains(r#"type="dynamic""#) && manifest.contains("<UTCTiming "), "{manifest}");
    let event = playlist_path(&web, &started).await;
    let first = web.text(&event).await;
    assert!(first.contains("#EXT-X-PLAYLIST-TYPE:EVENT") && !first.contains("#EXT-X-ENDLIST"), "{first}");
    let viewer = Viewer::new(&web.origin);
    let seen = viewer.watch(&viewer.paths(started.id).await).await.unwrap();
    let listed = segments(&first);
    assert!((1..SECONDS.div_ceil(SEGMENT_SECONDS) as usize).contains(&listed), "{first}");

    eventually(READY_DEADLINE, || async { segments(&web.text(&event).await) > listed }).await;
    let ready = web.ready(started.id, READY_DEADLINE).await;
    assert_eq!(ready.playback.as_ref().unwrap().dash, dash, "the address of the manifest changed");
    let manifest = web.text(&dash).await;
    assert!(manifest.contains(r#"type="static""#), "{manifest}");
    // A player that began early sees only further lines.
    let ended = web.text(&event).await;
    assert!(ended.starts_with(&first) && ended.contains("#EXT-X-ENDLIST"), "{first}\n{ended}");
    let last = web.text(&playlist_path(&web, &ready).await).await;
    assert!(last.contains("#EXT-X-PLAYLIST-TYPE:VOD") && last.contains("#EXT-X-ENDLIST"), "{last}");
    assert_eq!(segments(&last), SECONDS.div_ceil(SEGMENT_SECONDS) as usize);
    let complete = viewer.watch(&viewer.paths(started.id).await).await.unwrap();
    for (path, hash) in seen {
        assert_eq!(complete.get(&path), Some(&hash), "{path}");
    }
    assert_eq!(clips::complaints(&format!("{}{dash}", web.origin)), "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_video_plays_before_all_of_its_audio_is_encoded() {
    const LONG_SECONDS: u32 = 60;
    const ENCODED_SECONDS: u32 = 40;
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("long.mp4");
    // Silence is so small that it would stay in the buffer of the paused encoder.
    let input =
        format!("-f lavfi -i testsrc2=size=64x36:rate=30 -f lavfi -i anoisesrc -t {LONG_SECONDS} -preset ultrafast");
    clips::generate(&clip, &input.split(' ').collect::<Vec<_>>());
    let encoder = PausableProgram::audio_after(ENCODED_SECONDS);
    encoder.pause();
    let arguments = ["--transcode-slots", "1", "--sandbox", "off"];
    let web = WebService::start_with(&arguments, |program| program.env("PATH", &encoder.path)).await;
    let id = web.upload(&clip).await.id;
    eventually(READY_DEADLINE, || async { web.client().video(id).await.unwrap().playable }).await;
    let audio = format!("/media/{id}/1/audio-0/index.m3u8");
    let started = web.text(&audio).await;
    let listed = segments(&started);
    assert!((1..=(ENCODED_SECONDS / SEGMENT_SECONDS) as usize + 1).contains(&listed), "{started}");
    assert!(started.contains("#EXT-X-PLAYLIST-TYPE:EVENT") && !started.contains("#EXT-X-ENDLIST"), "{started}");

    encoder.resume();
    let ready = web.ready(id, READY_DEADLINE).await;
    assert_eq!(ready.state, VideoState::Ready, "{ready:?}");
    let complete = web.text(&audio).await;
    // The first and the last segment are shorter.
    assert_eq!(segments(&complete), (LONG_SECONDS / SEGMENT_SECONDS) as usize + 1);
    assert!(started.lines().filter(|line| line.starts_with("seg-")).all(|line| complete.contains(line)));
    assert_eq!(clips::complaints(&format!("{}/media/{id}/master.m3u8", web.origin)), "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_deleted_during_transcoding_leaves_nothing() {
    let (web, started) = upload_until_playable(WITH_EARLY).await;
    web.client().delete_permanently(started.id).await.unwrap();
    let manifest = reqwest::get(format!("{}/media/{}/manifest.mpd", web.origin, started.id)).await.unwrap();
    assert_eq!(manifest.status(), 404);
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_transcoding_removes_published_segments() {
    let (web, started) = upload_until_playable(WITH_EARLY).await;
    // Deletes the original, so that later chunks fail.
    let epoch = web.node().layout().await.unwrap().unwrap().current.epoch;
    for part in 0..2 {
        web.node().delete(&VideoRecord::original_part(started.id, part), epoch).await.unwrap();
    }
    let now = async || web.client().video(started.id).await.unwrap();
    eventually(READY_DEADLINE, || async { now().await.state == VideoState::Failed }).await;
    let failed = now().await;
    assert!(!failed.playable, "{failed:?}");
    assert_eq!(failed.cause, Some(FailureCause::File));
    assert_eq!(failed.reason.as_deref(), Some(Media::LOST_ORIGINAL));
    let manifest = reqwest::get(format!("{}/media/{}/manifest.mpd", web.origin, started.id)).await.unwrap();
    assert_eq!(manifest.status(), 404);
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}
