//! Uploads of audio files.

use std::process::Command;

use triton_testkit::{WebService, clips};

use crate::READY_DEADLINE;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audio_file_plays_with_generated_video_and_is_deleted_completely() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("radio.ogg");
    let status = Command::new("ffmpeg")
        .args(["-v", "error", "-nostdin", "-f", "lavfi", "-i", "sine=frequency=440:duration=7", "-c:a", "libvorbis"])
        .arg(&file)
        .status()
        .unwrap();
    assert!(status.success());
    // Internet radio begins a new stream with each song, and both have to play.
    let song = std::fs::read(&file).unwrap();
    std::fs::write(&file, song.repeat(2)).unwrap();
    let web = WebService::start(&["--sandbox", "required"]).await;
    let video = web.upload(&file).await;
    let video = web.ready(video.id, READY_DEADLINE).await;
    let names: Vec<&str> = video.renditions.iter().map(|rendition| rendition.name.as_str()).collect();
    assert_eq!(names, ["360p", "audio-0"]);
    assert!(video.duration_ms.unwrap().abs_diff(14_000) <= 100, "{video:?}");
    let playback = video.playback.unwrap();
    for manifest in [&playback.dash, &playback.hls] {
        assert_eq!(clips::complaints(&format!("{}{manifest}", web.origin)), "", "{manifest}");
    }
    assert!(playback.poster.is_some() && playback.storyboard.is_some());
    web.client().delete_permanently(video.id).await.unwrap();
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}
