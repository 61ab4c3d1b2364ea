//! Compares the default ladder with `--ladder full`, for a lecture and for camera footage.

pub(super) mod archive;
pub(super) mod slide_text;
mod sources;
mod yardsticks;

use std::{
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use triton_api::rest::video::VideoState;
use triton_testkit::{WebService, eventually};

use super::transcode::{DEADLINE, upload_until_it_plays};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    process_usage::{descendant_peak_bytes, ended_children_cpu_time},
    spread::Spread,
};
use sources::{LECTURE_SECONDS, SHORT_SECONDS};

/// The cost of one video.
struct Cost {
    cpu_seconds: f64,
    /// The size of all renditions, with the audio.
    stored_bytes: f64,
    /// The top rendition as one file.
    top: Vec<u8>,
}

/// Measures processor time, space and quality once, because they hardly vary, and the first picture in rounds.
pub(super) fn beside_full_ladder(bench: &Bench) -> anyhow::Result<Outcome> {
    let dir = bench.scratch();
    let (lecture, recorded, camera) = (sources::lecture(dir)?, sources::recorded_lecture(dir)?, sources::camera(dir));
    let costs = |clip: &Path, seconds| -> anyhow::Result<[Cost; 2]> {
        let cost = |ladder| bench.runtime.block_on(cost(clip, seconds, ladder));
        Ok([cost("auto")?, cost("full")?])
    };
    let [auto, full] = costs(&lecture, LECTURE_SECONDS)?;
    let [camera_auto, camera_full] = costs(&camera, SHORT_SECONDS)?;
    let screen = sources::shared_screen(dir)?;
    let screen_auto = bench.runtime.block_on(cost(&screen, LECTURE_SECONDS, "auto"))?;
    let (auto_db, full_db) = (psnr_db(&auto.top, &lecture)?, psnr_db(&full.top, &lecture)?);
    println!("PSNR of the lecture's top rendition: {auto_db:.2} dB, and {full_db:.2} dB with the full ladder");
    let once = |goal, value| Finding { goal, value: Spread::of([value]) };
    let mut findings = vec![
        once("lecture-cpu", auto.cpu_seconds / full.cpu_seconds),
        once("lecture-space", auto.stored_bytes / full.stored_bytes),
        once("lecture-top", size(&auto.top)? / size(&full.top)?),
        once("lecture-psnr", full_db - auto_db),
        once("camera-cpu", camera_auto.cpu_seconds / camera_full.cpu_seconds),
        once("camera-space", camera_auto.stored_bytes / camera_full.stored_bytes),
        once("camera-psnr", psnr_db(&camera_full.top, &camera)? - psnr_db(&camera_auto.top, &camera)?),
        once("camera-plain", camera_auto.cpu_seconds / yardsticks::plain_seconds(bench, &camera)?),
        once("camera-peertube", camera_auto.cpu_seconds / yardsticks::peertube_seconds(&camera)?),
        once("screen-peertube", screen_auto.cpu_seconds / yardsticks::peertube_seconds(&screen)?),
    ];
    for (goal, clip) in [("lecture-first", &lecture), ("recorded-first", &recorded), ("camera-first", &camera)] {
        findings.push(Finding { goal, value: first_picture_ratio(bench, clip)? });
    }
    Ok(Outcome { findings, ..Outcome::default() })
}

async fn service(ladder: &str) -> WebService {
    WebService::start_with_default_preset(&["--ladder", ladder]).await
}

async fn cost(clip: &Path, seconds: u32, ladder: &str) -> anyhow::Result<Cost> {
    let web = service(ladder).await;
    let before = ended_children_cpu_time(web.process.pid())?;
    let video = web.ready(web.upload(clip).await.id, DEADLINE).await;
    ensure!(video.state == VideoState::Ready, "{video:?}");
    let cpu_seconds = ended_children_cpu_time(web.process.pid())?.saturating_sub(before).as_secs_f64();
    let (mut stored_bytes, mut top, mut names) = (0.0, None, Vec::new());
    for rendition in &video.renditions {
        let content = download(&web, &format!("/media/{}/1/{}", video.id, rendition.name)).await?;
        stored_bytes += size(&content)?;
        top.get_or_insert(content);
        names.push(rendition.name.as_str());
    }
    let per_hour = 3600.0 / f64::from(seconds);
    println!(
        "{} with --ladder {ladder}: {}; per hour {:.0} s of processor time and {:.0} MB of renditions",
        name(clip),
        names.join(" "),
        cpu_seconds * per_hour,
        stored_bytes * per_hour / 1e6
    );
    Ok(Cost { cpu_seconds, stored_bytes, top: top.context("a rendition")? })
}

/// Fetches the init segment and all media segments of the rendition in a folder.
async fn download(web: &WebService, folder: &str) -> anyhow::Result<Vec<u8>> {
    let playlist = web.text(&format!("{folder}/index.m3u8")).await;
    let segments = playlist.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let mut content = Vec::new();
    for file in std::iter::once(triton_media::INIT_FILE).chain(segments) {
        let answer = reqwest::get(format!("{}{folder}/{file}", web.origin)).await?.error_for_status()?;
        content.extend_from_slice(&answer.bytes().await?);
    }
    Ok(content)
}

/// The PSNR of a rendition against its source. Frames are paired by their numbers.
fn psnr_db(rendition: &[u8], source: &Path) -> anyhow::Result<f64> {
    let file = source.with_file_name("rendition.mp4");
    std::fs::write(&file, rendition)?;
    let graph = "[0:v]fps=30,settb=1/30,setpts=N[a];[1:v]settb=1/30,setpts=N[b];[a][b]psnr";
    let mut command = Command::new("ffmpeg");
    command.args(["-hide_banner", "-nostdin", "-nostats", "-i"]).arg(file).arg("-i").arg(source);
    let output = command.args(["-filter_complex", graph, "-an", "-f", "null", "-"]).output()?;
    let report = String::from_utf8_lossy(&output.stderr);
    let average = report.split_whitespace().find_map(|word| word.strip_prefix("average:"));
    Ok(average.with_context(|| format!("ffmpeg reports no PSNR: {report}"))?.parse()?)
}

/// The time until a player has the first segment, relative to the full ladder.
fn first_picture_ratio(bench: &Bench, clip: &Path) -> anyhow::Result<Spread> {
    let seconds = |ladder| bench.runtime.block_on(first_picture(clip, ladder)).map(|time| time.as_secs_f64());
    let mut ratios = Vec::new();
    for round in 0..bench.rounds.min(5) {
        let (auto, full) = if round % 2 == 0 {
            (seconds("auto")?, seconds("full")?)
        } else {
            let full = seconds("full")?;
            (seconds("auto")?, full)
        };
        println!("round {round}: {} plays after {auto:.2} s, and after {full:.2} s with the full ladder", name(clip));
        ratios.push(auto / full);
    }
    Ok(Spread::of(ratios))
}

async fn first_picture(clip: &Path, ladder: &str) -> anyhow::Result<Duration> {
    let web = service(ladder).await;
    let began = Instant::now();
    let id = upload_until_it_plays(&web, clip).await?;
    let time = began.elapsed();
    // The encoders would outlive the service and slow down the next round.
    web.client().delete_permanently(id).await?;
    let pid = web.process.pid();
    eventually(DEADLINE, || async { descendant_peak_bytes(pid).is_ok_and(|programs| programs.is_empty()) }).await;
    Ok(time)
}

fn size(content: &[u8]) -> anyhow::Result<f64> {
    Ok(f64::from(u32::try_from(content.len())?))
}

fn name(clip: &Path) -> std::ffi::os_str::Display<'_> {
    clip.file_name().unwrap_or_default().display()
}
