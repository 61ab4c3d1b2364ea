//! Additional AV1 renditions, which an option enables.

use std::{ffi::OsString, os::unix::fs::PermissionsExt, path::Path};

use triton_api::rest::{
    job::{Job, JobState},
    video::Video,
};
use triton_testkit::{WebService, clips, eventually};

use crate::READY_DEADLINE;

/// The smallest frame size with an AV1 rendition.
const SIZE: &str = "854x480";

fn names(video: &Video) -> Vec<&str> {
    video.renditions.iter().map(|rendition| rendition.name.as_str()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_plays_in_both_codecs_and_is_deleted_completely() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 9, SIZE);
    let web = WebService::start(&["--av1"]).await;
    let video = web.upload(&clip).await;
    web.ready(video.id, READY_DEADLINE).await;
    let listed = || async { names(&web.client().video(video.id).await.unwrap()).contains(&"480p-av1") };
    eventually(READY_DEADLINE, listed).await;
    let video = web.client().video(video.id).await.unwrap();
    assert_eq!(names(&video), ["480p", "360p", "240p", "144p", "480p-av1", "audio-0"]);
    assert!(video.renditions[4].codecs.starts_with("av01."), "{video:?}");
    let playback = video.playback.unwrap();
    let master = web.text(&playback.hls).await;
    assert!(master.find("avc1.").unwrap() < master.find("av01.").unwrap(), "{master}");
    for manifest in [&playback.dash, &playback.hls] {
        assert_eq!(clips::complaints(&format!("{}{manifest}", web.origin)), "", "{manifest}");
    }
    assert!(!web.process.log().contains("unexpected box"), "a warning for every chunk");
    web.client().delete_permanently(video.id).await.unwrap();
    web.tidy_until(|| async { web.node().info().await.unwrap().blobs == 0 }).await;
}

/// Returns a `PATH` that begins with a fake ffmpeg. It lists the AV1 encoder but cannot use it, and makes no posters.
fn failing_ffmpeg(dir: &Path) -> OsString {
    let script = dir.join("ffmpeg");
    let path = std::env::var("PATH").unwrap();
    std::fs::write(
        &script,
        format!(
            "#!/bin/sh\ncase \" $* \" in *' libsvtav1 '* | *' small.jpg '*) exit 1 ;; esac\n\
             PATH={path} exec ffmpeg \"$@\"\n"
        ),
    )
    .unwrap();
    std::fs::set_permissions(&script, PermissionsExt::from_mode(0o755)).unwrap();
    format!("{}:{path}", dir.display()).into()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_becomes_ready_without_av1_and_poster_if_ffmpeg_cannot_make_them() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 2, SIZE);
    let path = failing_ffmpeg(dir.path());
    let web = WebService::start_with(&["--av1", "--sandbox", "off"], |program| program.env("PATH", path)).await;
    let video = web.upload(&clip).await;
    let video = web.ready(video.id, READY_DEADLINE).await;
    assert_eq!(names(&video), ["480p", "360p", "240p", "144p", "audio-0"]);
    assert_eq!(video.playback.unwrap().poster, None);
    let is_finished = |job: &Job| job.kind == "finalize-extra" && job.state == JobState::Done;
    eventually(READY_DEADLINE, || async { web.client().jobs(None).await.unwrap().items.iter().any(is_finished) }).await;
    assert!(web.process.log().contains("the video goes without its result"));
    let video = web.client().video(video.id).await.unwrap();
    assert_eq!(names(&video), ["480p", "360p", "240p", "144p", "audio-0"]);
}
