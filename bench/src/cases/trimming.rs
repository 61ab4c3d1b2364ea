//! Compares the cost of trimming a video with that of its first transcode.

use std::{path::Path, time::Instant};

use anyhow::ensure;
use serde_json::json;
use triton_api::rest::{editing::route, video::VideoState};
use triton_testkit::{WebService, clips};

use super::transcode::{DEADLINE, default_preset};
use crate::{
    harness::Bench,
    process_usage::{cpu_time, ended_children_cpu_time},
    result_tables::{Finding, Outcome},
    spread::Spread,
};

const PICTURE: &str = "testsrc2=size=854x480:rate=30:duration=20";
const REPEATS: u64 = 30;
const DURATION_MS: u64 = 20_000 * REPEATS;

/// Measures once, because processor time hardly varies.
pub(super) fn both_ends(bench: &Bench) -> anyhow::Result<Outcome> {
    let (piece, clip) = (bench.scratch().join("piece.mkv"), bench.scratch().join("ten-minutes.mkv"));
    clips::generate(&piece, &["-f", "lavfi", "-i", PICTURE, "-c:v", "libx264", "-preset", "veryfast", "-g", "60"]);
    let (loops, piece) = ((REPEATS - 1).to_string(), piece.to_string_lossy());
    let rest = "-f lavfi -i anoisesrc=c=pink:a=0.1:seed=1:d=600 -c:v copy -c:a aac".split(' ');
    clips::generate(&clip, &["-stream_loop", &loops, "-i", &piece].into_iter().chain(rest).collect::<Vec<_>>());
    let value = Spread::of([bench.runtime.block_on(ratio(&clip))?]);
    Ok(Outcome { findings: vec![Finding { goal: "trim-cpu", value }], ..Outcome::default() })
}

async fn ratio(clip: &Path) -> anyhow::Result<f64> {
    let web = WebService::start(&["--x264-preset", &default_preset()]).await;
    let pid = web.process.pid();
    let used_seconds = || anyhow::Ok((cpu_time(pid)? + ended_children_cpu_time(pid)?).as_secs_f64());
    let at_start = used_seconds()?;
    let id = web.ready(web.upload(clip).await.id, DEADLINE).await.id;
    let (transcoded, began) = (used_seconds()?, Instant::now());
    let url = format!("{}{}", web.origin, route::CUTS.replace("{id}", &id.to_string()));
    let cuts = json!({"keep": [{"start_ms": 12_300, "end_ms": DURATION_MS - 12_300}]});
    reqwest::Client::new().put(url).json(&cuts).send().await?.error_for_status()?;
    let video = web.ready(id, DEADLINE).await;
    ensure!(video.state == VideoState::Ready && video.duration_ms < Some(DURATION_MS - 24_000), "{video:?}");
    let (first, trim) = (transcoded - at_start, used_seconds()? - transcoded);
    println!("processor time: {first:.0} s to transcode, {trim:.1} s to trim; trimmed after {:.1?}", began.elapsed());
    Ok(trim / first)
}
