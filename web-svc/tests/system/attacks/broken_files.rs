//! Files with huge frames, damaged files, and files with unsupported codecs.

use std::{path::Path, process::Command};

use futures_util::{StreamExt as _, stream};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use triton_testkit::{WebService, clips};

use super::outcome::{Outcome, assert_nothing_left, assert_readable, memory_kib, outcome};

/// Number of randomly damaged files. The test of the media crate uses more of them, but without a service.
const SEEDS: u64 = 4;
/// Number of parallel uploads.
const PARALLEL: usize = 4;

/// Creates a video without audio from an ffmpeg source filter.
fn generated(dir: &Path, name: &str, source: &str, options: &str) -> Vec<u8> {
    let file = dir.join(name);
    let status = Command::new("ffmpeg")
        .args(["-v", "error", "-nostdin", "-y", "-f", "lavfi", "-i", source])
        .args(options.split_whitespace())
        .arg(&file)
        .status();
    assert!(status.unwrap().success(), "ffmpeg could not create {name}");
    std::fs::read(file).unwrap()
}

fn broken_files(dir: &Path) -> Vec<(&'static str, Vec<u8>, &'static str)> {
    let small = "testsrc2=size=160x120:rate=25:duration=1";
    let bomb = "color=size=12000x12000:rate=1:duration=1";
    let whole = std::fs::read(clips::clip(dir, "whole.mp4", 2, "320x180")).unwrap();
    let cut = |name, keep: usize| (name, whole[..keep].to_vec(), "incomplete");
    vec![
        ("bomb.mkv", generated(dir, "bomb.mkv", bomb, "-c:v mjpeg -q:v 31 -frames:v 1"), "supported"),
        ("bomb.mov", generated(dir, "bomb.mov", bomb, "-c:v mjpeg -q:v 31 -frames:v 1"), "supported"),
        ("months.mkv", generated(dir, "months.mkv", small, "-vf setpts=N*400000/TB -fps_mode vfr -c:v mjpeg"), "long"),
        ("zmbv.avi", generated(dir, "zmbv.avi", small, "-c:v zmbv"), "zmbv"),
        ("snow.avi", generated(dir, "snow.avi", small, "-c:v snow -strict -2"), "snow"),
        cut("cut-to-half.mp4", whole.len() / 2),
        cut("cut-to-a-tenth.mp4", whole.len() / 10),
        ("first-bytes.mp4", whole[..40].to_vec(), ""),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn huge_damaged_and_unsupported_files_fail_with_a_reason() {
    let dir = tempfile::tempdir().unwrap();
    let web = WebService::start(&["--sandbox", "required"]).await;
    let files = broken_files(dir.path());
    let memory_before_kib = memory_kib(&web);
    for (name, content, word) in files {
        let Outcome::Failed(reason) = outcome(&web, name, content).await else { panic!("{name} became a video") };
        assert!(reason.contains(word), "{name}: {reason}");
        assert_readable(name, &reason);
    }
    assert_nothing_left(&web, memory_before_kib).await;
}

/// Flips up to 200 random bits.
fn with_flipped_bits(clip: &[u8], seed: u64) -> Vec<u8> {
    let (mut bytes, mut rng) = (clip.to_vec(), StdRng::seed_from_u64(seed));
    for _ in 0..rng.random_range(1..=200) {
        let at = rng.random_range(0..bytes.len());
        bytes[at] ^= 1 << rng.random_range(0..8);
    }
    bytes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn file_with_flipped_bits_becomes_a_video_or_fails_with_a_reason() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x120")).unwrap();
    let mut web = WebService::start(&["--sandbox", "required", "--x264-preset", "ultrafast"]).await;
    let memory_before_kib = memory_kib(&web);
    let (clip, service) = (&clip, &web);
    let uploads = stream::iter(0..SEEDS).map(async |seed| {
        let name = format!("seed-{seed}.mp4");
        if let Outcome::Failed(reason) = outcome(service, &name, with_flipped_bits(clip, seed)).await {
            assert_readable(&name, &reason);
        }
    });
    uploads.buffer_unordered(PARALLEL).collect::<()>().await;
    assert!(!web.process.has_ended());
    assert!(!web.process.log().contains("panicked"), "a task of the service panicked");
    assert_nothing_left(&web, memory_before_kib).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_source_is_encoded_instead_of_passed_through() {
    let dir = tempfile::tempdir().unwrap();
    let mut content = std::fs::read(clips::recorded_clip(dir.path(), "recorded.mp4", 14, "640x360")).unwrap();
    // The damage is after the first chunk, which can be passed through.
    let middle = content.len() / 2;
    content[middle..middle + 2000].fill(0);
    let web = WebService::start(&["--sandbox", "required"]).await;
    let memory_before_kib = memory_kib(&web);
    let Outcome::Ready = outcome(&web, "recorded.mp4", content).await else { panic!("the upload failed") };
    let video = web.videos().await.remove(0);
    let master = format!("{}/media/{}/master.m3u8", web.origin, video.id);
    assert_eq!(clips::complaints(&master), "");
    assert!(video.duration_ms.is_some_and(|duration_ms| (14_000..14_100).contains(&duration_ms)), "{video:?}");
    let log = web.process.log();
    assert!(log.contains("the source's own video track cannot be a rendition"), "the source was never passed through");
    let jobs = web.client().jobs(None).await.unwrap().items;
    assert!(jobs.iter().all(|job| job.id.contains("/2/")), "{jobs:?}");
    assert_nothing_left(&web, memory_before_kib).await;
}
