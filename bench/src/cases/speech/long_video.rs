//! Follows the start of a long transcription in an all-in-one service, and uploads other videos meanwhile.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use anyhow::ensure;
use triton_api::{
    VideoId,
    rest::{transcription::NewTranscription, video::Video},
};
use triton_testkit::{WebService, clips};

use super::{DEADLINE, POLL_INTERVAL, material::MODEL, watch};
use crate::{cases::transcode::upload_until_it_plays, harness::Bench, process_usage};

/// Memory is watched until this much of the video has captions, which takes about four jobs.
const WATCHED_SECONDS: f32 = 200.0;
/// The time that a transcription runs before an upload. By then, every slot has a speech job.
const HEAD_START: Duration = Duration::from_secs(3);

pub(super) struct LongVideo {
    pub(super) first_captions: Duration,
    pub(super) peak_bytes: u64,
    /// For each round, the time until an upload plays during a transcription, relative to the time without one.
    pub(super) upload_ratios: Vec<f64>,
}

pub(super) async fn measure(bench: &Bench, video: &Path) -> anyhow::Result<LongVideo> {
    let clip = clips::clip(bench.scratch(), "upload.mp4", 20, "1920x1080");
    let web = WebService::start_with_default_preset(&["--speech-model", MODEL]).await;
    let (client, pid) = (web.client(), web.process.pid());
    let id = web.upload(video).await.id;
    web.ready(id, DEADLINE).await;
    let began = Instant::now();
    let first_peak = watch(&web, id, pid, |video| !video.captions.is_empty()).await?;
    let first_captions = began.elapsed();
    let minutes = bench.speech.speech_minutes * super::LONG_FACTOR;
    let peak_bytes = watch_first_jobs(&web, id, minutes).await?.max(first_peak);

    let mut upload_ratios = Vec::new();
    for round in 0..bench.rounds {
        client.cancel_transcription(id).await?;
        wait_until_idle(pid).await?;
        let alone = time_until_it_plays(&web, &clip).await?;
        wait_until_idle(pid).await?;
        client.transcribe(id, &NewTranscription::default()).await?;
        tokio::time::sleep(HEAD_START).await;
        ensure!(!process_usage::descendant_peak_bytes(pid)?.is_empty(), "the transcription does not run");
        let beside = time_until_it_plays(&web, &clip).await?;
        println!("round {round}: an upload plays after {alone:.2?} alone, {beside:.2?} during a transcription");
        upload_ratios.push(beside.as_secs_f64() / alone.as_secs_f64());
    }
    Ok(LongVideo { first_captions, peak_bytes, upload_ratios })
}

/// The peak memory of the first jobs of a video with this many minutes.
pub(super) async fn peak_bytes(model: &str, video: &Path, minutes: u32) -> anyhow::Result<u64> {
    let web = WebService::start(&["--speech-model", model]).await;
    let id = web.upload(video).await.id;
    web.ready(id, DEADLINE).await;
    watch_first_jobs(&web, id, minutes).await
}

async fn watch_first_jobs(web: &WebService, id: VideoId, minutes: u32) -> anyhow::Result<u64> {
    let seconds = f32::from(u16::try_from(minutes * 60)?);
    let is_far = |video: &Video| video.transcription.as_ref().is_some_and(|t| t.progress * seconds >= WATCHED_SECONDS);
    watch(web, id, web.process.pid(), is_far).await
}

async fn time_until_it_plays(web: &WebService, clip: &Path) -> anyhow::Result<Duration> {
    let began = Instant::now();
    let id = upload_until_it_plays(web, clip).await?;
    let time = began.elapsed();
    web.client().delete_permanently(id).await?;
    Ok(time)
}

/// Waits until the service has run no program for a second.
async fn wait_until_idle(pid: u32) -> anyhow::Result<()> {
    let (began, mut last_busy) = (Instant::now(), Instant::now());
    while last_busy.elapsed() < Duration::from_secs(1) {
        ensure!(began.elapsed() < DEADLINE, "the service does not stop its jobs");
        if !process_usage::descendant_peak_bytes(pid)?.is_empty() {
            last_busy = Instant::now();
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
