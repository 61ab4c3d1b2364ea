//! Measures automatic captions: their cost beside faster-whisper, their memory, and their effect on other work.

mod long_video;
mod material;
mod workers;

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use triton_api::{
    VideoId,
    rest::{transcription::TranscriptionState, video::Video},
};
use triton_testkit::WebService;

pub(crate) use self::material::{LECTURE, Material, PARAKEET, SpeechOptions};
use self::material::{MODEL, reference};
use super::transcode::DEADLINE;
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    process_usage,
    spread::Spread,
};

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The long video is this many times as long as the other.
const LONG_FACTOR: u32 = 10;

pub(super) fn captions(bench: &Bench) -> anyhow::Result<Outcome> {
    let cores = std::thread::available_parallelism()?.get();
    ensure!(cores >= 2, "two workers need two cores, this machine has {cores}");
    let material = Material::new(bench)?;
    let minutes = bench.speech.speech_minutes;
    let lecture = material.video(minutes, minutes)?;
    let one = bench.runtime.block_on(workers::transcribe(MODEL, 1, &lecture))?;
    let theirs = reference(&lecture)?;
    let two = bench.runtime.block_on(workers::transcribe(MODEL, 2, &lecture))?;
    println!(
        "processor time: {:.1} s for {} words, faster-whisper {:.1} s for {} words",
        one.cpu_time.as_secs_f64(),
        one.words,
        theirs.cpu_seconds,
        theirs.words
    );
    println!("done after {:.1?} with one worker, {:.1?} with two", one.duration, two.duration);
    ensure!(one.words.abs_diff(theirs.words) * 5 < theirs.words, "the two sides have not done the same work");

    let long = material.video(minutes, minutes * LONG_FACTOR)?;
    let long = bench.runtime.block_on(long_video::measure(bench, &long))?;
    let finding = |goal, value: f64| Finding { goal, value: Spread::of([value]) };
    let findings = vec![
        finding("speech-cpu", one.cpu_time.as_secs_f64() / theirs.cpu_seconds),
        finding("speech-two", two.duration.as_secs_f64() / one.duration.as_secs_f64()),
        finding("speech-memory", mebibytes(one.peak_bytes)?),
        finding("speech-memory-long", mebibytes(long.peak_bytes)?),
        finding("speech-first", long.first_captions.as_secs_f64()),
        Finding { goal: "speech-upload", value: Spread::of(long.upload_ratios) },
    ];
    Ok(Outcome { findings, ..Outcome::default() })
}

pub(super) fn parakeet(bench: &Bench) -> anyhow::Result<Outcome> {
    let material = Material::new(bench)?;
    let minutes = bench.speech.speech_minutes;
    let usual = bench.runtime.block_on(workers::transcribe(PARAKEET, 1, &material.video(minutes, minutes)?))?;
    ensure!(usual.words > 100 * minutes as usize, "the captions have only {} words", usual.words);
    let long = material.video(minutes, minutes * LONG_FACTOR)?;
    let long = bench.runtime.block_on(long_video::peak_bytes(PARAKEET, &long, minutes * LONG_FACTOR))?;
    let figures = [
        ("parakeet-cpu", usual.cpu_time.as_secs_f64() / f64::from(minutes * 60)),
        ("parakeet-memory", mebibytes(usual.peak_bytes)?),
        ("parakeet-memory-long", mebibytes(long)?),
    ];
    let findings = figures.map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).into();
    Ok(Outcome { findings, ..Outcome::default() })
}

/// Waits for a state of a video. Returns the peak memory of any program that the process `pid` has run meanwhile.
async fn watch(web: &WebService, id: VideoId, pid: u32, is_reached: impl Fn(&Video) -> bool) -> anyhow::Result<u64> {
    let (client, began, mut peak_bytes) = (web.client(), Instant::now(), 0);
    loop {
        let video = client.video(id).await?;
        if is_reached(&video) {
            return Ok(peak_bytes);
        }
        let transcription = video.transcription.context("the video is not being transcribed")?;
        ensure!(transcription.state.is_open() && began.elapsed() < DEADLINE, "{transcription:?}");
        peak_bytes = process_usage::descendant_peak_bytes(pid)?.into_iter().fold(peak_bytes, u64::max);
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn is_done(video: &Video) -> bool {
    video.transcription.as_ref().is_some_and(|transcription| transcription.state == TranscriptionState::Done)
}

fn mebibytes(bytes: u64) -> anyhow::Result<f64> {
    ensure!(bytes > 0, "no job was seen running");
    Ok(f64::from(u32::try_from(bytes / 1024)?) / 1024.0)
}
