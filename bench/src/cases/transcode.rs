//! Measures how soon a video plays and how soon it is ready, relative to one plain ffmpeg run with the same renditions.

use std::{
    fmt::Write as _,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use triton_api::{VideoId, rest::video::VideoState};
use triton_media::{DEFAULT_PRESET, FrameRate, Rung, ladder};
use triton_testkit::{WebService, clips};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

/// The clip: a minute of 1080p at 30 frames per second.
const SECONDS: u32 = 60;
const WIDTH: u32 = 1920;
const HEIGHT: u32 = 1080;
const FRAME_RATE: &str = "30";
const GOP_FRAMES: u32 = 60;
const AUDIO_OPTIONS: &str = "-c:a aac -b:a 128k";
pub(super) const DEADLINE: Duration = Duration::from_secs(900);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Measures a minute of 1080p: the time until the first segment and until the end, relative to a plain run. Then
/// measures a video whose own bitstream can be the top rendition.
pub(super) fn one_minute(bench: &Bench) -> anyhow::Result<Outcome> {
    let size = format!("{WIDTH}x{HEIGHT}");
    let encoded = clips::clip(bench.scratch(), "minute.mp4", SECONDS, &size);
    let recorded = clips::recorded_clip(bench.scratch(), "recorded.mp4", SECONDS, &size);
    let (firsts, wholes) = relative_to_plain_run(bench, &encoded, 5)?;
    let (_, copied) = relative_to_plain_run(bench, &recorded, 3)?;
    let finding = |goal, values: Vec<f64>| Finding { goal, value: Spread::of(values) };
    let findings = vec![finding("first-play", firsts), finding("ready", wholes), finding("ready-copied", copied)];
    Ok(Outcome { findings, ..Outcome::default() })
}

/// The times until the first segment and until the end of a clip, relative to a plain run.
fn relative_to_plain_run(bench: &Bench, clip: &Path, rounds_max: u32) -> anyhow::Result<(Vec<f64>, Vec<f64>)> {
    let (mut firsts, mut wholes) = (Vec::new(), Vec::new());
    for round in 0..bench.rounds.min(rounds_max) {
        let plain = plain(bench, clip)?;
        let (first, whole) = bench.runtime.block_on(transcode_in_service(clip))?;
        let ratio = |time: Duration| time.as_secs_f64() / plain.as_secs_f64();
        println!(
            "round {round}: plain ffmpeg {:.1} s; first segment after {:.2} s ({:.3} x), ready after {:.1} s ({:.2} x)",
            plain.as_secs_f64(),
            first.as_secs_f64(),
            ratio(first),
            whole.as_secs_f64(),
            ratio(whole)
        );
        firsts.push(ratio(first));
        wholes.push(ratio(whole));
    }
    Ok((firsts, wholes))
}

/// The time of one ffmpeg run for all renditions.
pub(super) fn plain(bench: &Bench, clip: &Path) -> anyhow::Result<Duration> {
    let rate: FrameRate = FRAME_RATE.parse()?;
    let rungs = ladder(WIDTH, HEIGHT, rate);
    let mut graph = format!("[0:v]split={}", rungs.len());
    for index in 0..rungs.len() {
        write!(graph, "[s{index}]")?;
    }
    for (index, Rung { width, height, .. }) in rungs.iter().enumerate() {
        write!(graph, ";[s{index}]scale={width}:{height},format=yuv420p[v{index}]")?;
    }
    let out: PathBuf = bench.scratch().join("plain");
    std::fs::create_dir_all(&out)?;
    let mut command = ffmpeg(clip);
    command.args(["-filter_complex", &graph]);
    for (index, rung) in rungs.iter().enumerate() {
        let options = format!("-map [v{index}] {} -f mp4", options(rung));
        command.args(options.split_whitespace()).arg(out.join(format!("{index}.mp4")));
    }
    let sound = format!("-map 0:a {AUDIO_OPTIONS} -f mp4");
    command.args(sound.split_whitespace()).arg(out.join("sound.mp4"));
    let began = Instant::now();
    run(&mut command)?;
    Ok(began.elapsed())
}

/// An ffmpeg command that reads a clip.
pub(super) fn ffmpeg(clip: &Path) -> Command {
    let mut command = Command::new("ffmpeg");
    command.args(["-hide_banner", "-nostdin", "-v", "error", "-y", "-i"]).arg(clip);
    command
}

/// The encoder options of a rendition.
fn options(rung: &Rung) -> String {
    format!(
        "-c:v libx264 -profile:v high -sc_threshold 0 -flags +cgop -bf 3 -preset {DEFAULT_PRESET} -crf 23 -maxrate {} -bufsize {} \
         -g {GOP_FRAMES} -keyint_min {GOP_FRAMES}",
        rung.maxrate_bps,
        u64::from(rung.maxrate_bps) * 2,
    )
}

pub(super) fn run(command: &mut Command) -> anyhow::Result<()> {
    let status = command.status().context("cannot run ffmpeg")?;
    ensure!(status.success(), "ffmpeg ended with {status}");
    Ok(())
}

/// The time from the start of the upload until a player has the first segment, and until the video is ready. The upload
/// itself takes only a fraction of a second here.
async fn transcode_in_service(clip: &Path) -> anyhow::Result<(Duration, Duration)> {
    let web = WebService::start_with_default_preset(&[]).await;
    let began = Instant::now();
    let id = upload_until_it_plays(&web, clip).await?;
    let first = began.elapsed();
    let video = web.ready(id, DEADLINE).await;
    ensure!(video.state == VideoState::Ready, "{video:?}");
    Ok((first, began.elapsed()))
}

/// Uploads a clip, and returns when a player has its first segment.
pub(super) async fn upload_until_it_plays(web: &WebService, clip: &Path) -> anyhow::Result<VideoId> {
    let began = Instant::now();
    let id = web.upload(clip).await.id;
    while !web.client().video(id).await?.playable {
        ensure!(began.elapsed() < DEADLINE, "the video does not begin to play");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    fetch_first_segment(web, id).await?;
    Ok(id)
}

/// Fetches the master playlist, the playlist of its first rendition and the first segment, like a player.
async fn fetch_first_segment(web: &WebService, id: VideoId) -> anyhow::Result<()> {
    let base = format!("/media/{id}");
    let is_address = |line: &&str| !line.is_empty() && !line.starts_with('#');
    let master = web.text(&format!("{base}/master.m3u8")).await;
    let playlist = master.lines().find(is_address).context("a playlist of a rendition")?;
    let segments = web.text(&format!("{base}/{playlist}")).await;
    let segment = segments.lines().find(is_address).context("a segment")?;
    let folder = Path::new(playlist).parent().and_then(Path::to_str).context("its folder")?;
    let answer = reqwest::get(format!("{}{base}/{folder}/{segment}", web.origin)).await?.error_for_status()?;
    ensure!(!answer.bytes().await?.is_empty(), "the first segment is empty");
    Ok(())
}
