//! Fills a real etcd with the metadata of a university, and measures its size and the start of a new web service.

mod invented;
mod seed;

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use triton_testkit::{Etcd, EtcdOptions, Program, free_port};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    process_usage,
    spread::Spread,
};

/// The videos and the people of one percent of the university.
const VIDEOS_PER_PERCENT: u32 = 1_000;
const PEOPLE_PER_PERCENT: u32 = 200;
const START_DEADLINE: Duration = Duration::from_secs(20 * 60);
const MIB: f64 = 1024.0 * 1024.0;

/// The cost of one size.
struct Cost {
    file_mib: f64,
    memory_mib: f64,
    ready_seconds: f64,
}

/// Compares a hundredth and a tenth of the university.
pub(super) fn growth(bench: &Bench) -> anyhow::Result<Outcome> {
    let (small, large) = (bench.runtime.block_on(measure(1))?, bench.runtime.block_on(measure(10))?);
    Ok(outcome([
        ("etcd-file-growth", large.file_mib / small.file_mib),
        ("etcd-memory-growth", large.memory_mib / small.memory_mib),
        ("etcd-load-growth", large.ready_seconds / small.ready_seconds),
    ]))
}

/// Measures the whole university.
pub(super) fn full_size(bench: &Bench) -> anyhow::Result<Outcome> {
    let cost = bench.runtime.block_on(measure(100))?;
    Ok(outcome([("etcd-file", cost.file_mib), ("etcd-memory", cost.memory_mib), ("etcd-load", cost.ready_seconds)]))
}

fn outcome(figures: [(&'static str, f64); 3]) -> Outcome {
    let findings = figures.into_iter().map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).collect();
    Outcome { findings, ..Outcome::default() }
}

#[expect(clippy::cast_precision_loss, reason = "sizes of a few gigabytes")]
async fn measure(percent: u32) -> anyhow::Result<Cost> {
    // By default, etcd keeps its last 100,000 changes in memory. The guide recommends this value.
    let args = ["--snapshot-count", "10000"].map(str::to_owned).into();
    let mut etcd = Etcd::start_with(EtcdOptions { args, ..EtcdOptions::default() }).await;
    let (videos, people) = (percent * VIDEOS_PER_PERCENT, percent * PEOPLE_PER_PERCENT);
    let last_video = seed::fill(&etcd.url(), videos, people).await?;

    let (dir, listen) = (tempfile::tempdir()?, format!("127.0.0.1:{}", free_port()));
    let web = Program::ours("web-svc", dir.path().join("log"))
        .args(["--metadata", &etcd.url(), "--listen", &listen, "--node-listen", &format!("127.0.0.1:{}", free_port())])
        .args(["--file-check-seconds=0", "--data-dir"])
        .arg(dir.path().join("data"));
    let began = Instant::now();
    let mut web = web.start();
    web.wait_ready(&format!("http://{listen}/readyz"), START_DEADLINE).await;
    let ready_seconds = began.elapsed().as_secs_f64();
    let playlist = reqwest::get(format!("http://{listen}/media/{last_video}/master.m3u8")).await?.text().await?;
    ensure!(playlist.contains("1920x1080"), "the last video does not play: {playlist}");

    let metrics = reqwest::get(format!("http://{}/metrics", etcd.endpoints()[0])).await?.text().await?;
    let file = metrics.lines().find_map(|line| line.strip_prefix("etcd_mvcc_db_total_size_in_bytes "));
    let file_mib = file.context("etcd does not tell its size")?.parse::<f64>()? / MIB;
    let memory_mib = process_usage::peak_resident_bytes(etcd.member(0).pid())? as f64 / MIB;
    let web_mib = process_usage::peak_resident_bytes(web.pid())? as f64 / MIB;
    let copy_mib = std::fs::metadata(dir.path().join("data/replica.db"))?.len() as f64 / MIB;
    println!(
        "{percent} %: etcd has {file_mib:.0} MiB of file and {memory_mib:.0} MiB of memory; a new web service is ready \
         after {ready_seconds:.1} s, with {web_mib:.0} MiB of memory and a copy of {copy_mib:.0} MiB"
    );
    Ok(Cost { file_mib, memory_mib, ready_seconds })
}
