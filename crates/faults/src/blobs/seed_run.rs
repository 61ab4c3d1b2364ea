//! Runs one seed: the clients and the nemesis in parallel, then the final check.

use std::{path::PathBuf, sync::Arc, time::Duration};

use anyhow::Context as _;
use tokio::{task::JoinSet, time::Instant};

use super::{
    blob_reader, blob_writer,
    expected_blobs::{BlobRun, BlobStatus, Entry},
    fault_report::ReadLimits,
    final_blob_check,
    ring_client::Client,
    ring_nemesis,
    scenario::{FaultKind, Scenario},
    script::Script,
    seed_result::SeedResult,
};
use crate::{
    admin::administer,
    fleet::{Fleet, Processes, ProcessesOptions},
    guarantee::Violation,
    test_run::Run,
};

const WRITERS: u64 = 4;
const READERS: u64 = 6;
const DELETERS: u64 = 2;
/// Number of blobs that exist from the beginning, and how many of them are deleted before the faults begin.
const INITIAL_BLOBS: u64 = 150;
const INITIAL_DELETES: usize = 30;
/// Default duration of the faults. It is long enough for several layout changes.
const FAULT_DURATION: Duration = Duration::from_secs(12);
/// Intervals at which the two clients check for a new layout.
const FOLLOW_INTERVALS: [Duration; 2] = [Duration::from_millis(40), Duration::from_millis(250)];
/// The arguments of the web service, which only leads the storage nodes.
const WEB_ARGS: &[&str] =
    &["--transcode-slots=0", "--replace-after-seconds=0", "--reclaim-grace-seconds=1", "--repair-interval-seconds=1"];
/// The pause between two actions of the admin, in milliseconds.
const ADMIN_PAUSE_MS: std::ops::Range<u64> = 200..1_200;

/// The settings for one seed.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Determines everything random.
    pub seed: u64,
    /// The kinds of faults.
    pub scenario: Scenario,
    /// The duration of the faults.
    pub duration: Duration,
    /// Time limit for the ring to become stable afterwards.
    pub settle_deadline: Duration,
    /// The limits for reads.
    pub reads: ReadLimits,
    /// The directory for the logs of a run that violated a guarantee.
    pub logs: Option<PathBuf>,
    /// Keeps the logs of every run.
    pub keeps_logs: bool,
}

impl Plan {
    /// The default settings of a seed.
    pub fn of_seed(seed: u64) -> Self {
        Self {
            seed,
            scenario: Scenario::of_seed(seed),
            duration: FAULT_DURATION,
            settle_deadline: Duration::from_secs(90),
            reads: ReadLimits { p99_max: Duration::from_millis(300), max: Duration::from_secs(1) },
            logs: None,
            keeps_logs: false,
        }
    }
}

/// Runs a seed with its own processes. Only one run per process is possible at a time, because the proxies identify
/// clients by their process.
pub async fn run(plan: &Plan) -> anyhow::Result<SeedResult> {
    let (scenario, left_out) = plan.scenario.supported();
    let began = Instant::now();
    let fleet =
        if scenario.has(FaultKind::Machine) { ProcessesOptions::machines() } else { ProcessesOptions::sqlite() };
    let options =
        ProcessesOptions { web_args: WEB_ARGS, clocks: scenario.has(FaultKind::Clock), small_disks: true, ..fleet };
    let mut processes = Processes::start(&options).await?;
    // Without layout changes, no fault affects the spare node.
    let faulty_nodes = options.storage + if scenario.has(FaultKind::Reconfigure) { options.spares } else { 0 };
    let script = Script::of(plan.seed, &scenario, faulty_nodes, plan.duration);
    let run: BlobRun = Run::new(processes.info(), plan.seed).await?;
    let clients = [Client::start(&run, FOLLOW_INTERVALS[0]).await?, Client::start(&run, FOLLOW_INTERVALS[1]).await?];
    let overlapping = if script.overlapping { ", overlapping" } else { "" };
    run.log(&format!("seed {}, scenario {scenario}{overlapping}", plan.seed));
    write_initial_blobs(&run, &clients).await?;

    let mut actors = JoinSet::new();
    spawn_actors(&mut actors, &run, &clients);
    if scenario.has(FaultKind::Reconfigure) {
        actors.spawn(administer(Arc::clone(&run), ADMIN_PAUSE_MS));
    }
    let nemesis = ring_nemesis::inject_faults(&mut processes, &run, &script);
    let (injected, ()) = tokio::join!(nemesis, tokio::time::sleep(plan.duration));
    run.stop.cancel();
    injected?;
    while let Some(ended) = actors.join_next().await {
        ended.context("an actor failed")?;
    }
    let replicas = final_blob_check::wait_and_check(&run, &clients[1].ring, plan.settle_deadline).await;
    check_latencies(plan, &run);
    let result = SeedResult::of(plan, &script, left_out, &run, &replicas, began.elapsed());
    if (plan.keeps_logs || !result.violations.is_clean())
        && let Some(logs) = &plan.logs
    {
        processes.keep_logs(logs)?;
    }
    Ok(result)
}

/// Creates blobs while everything works, and deletes some of them. Every replica records these deletes.
async fn write_initial_blobs(run: &BlobRun, clients: &[Client; 2]) -> anyhow::Result<()> {
    let mut rng = run.rng(400);
    for number in 0..INITIAL_BLOBS {
        blob_writer::write_one(run, &clients[0].ring, (400, number), &mut rng).await;
    }
    let is_acknowledged = |entry: &&Entry| entry.status == BlobStatus::Acknowledged;
    let acknowledged = run.records().entries.iter().filter(is_acknowledged).count();
    anyhow::ensure!(acknowledged > INITIAL_DELETES, "too few writes succeeded before the faults began");
    for _ in 0..INITIAL_DELETES {
        let picked = run.records().pick(&mut rng, |status| status == BlobStatus::Acknowledged);
        if let Some(number) = picked {
            blob_writer::delete_one(run, &clients[1].ring, number).await;
        }
    }
    Ok(())
}

fn spawn_actors(actors: &mut JoinSet<()>, run: &BlobRun, clients: &[Client; 2]) {
    let ring = |number: u64| clients[usize::from(number % 2 == 1)].ring.clone();
    for number in 0..WRITERS {
        actors.spawn(blob_writer::write(Arc::clone(run), ring(number), number));
    }
    for number in 0..READERS {
        actors.spawn(blob_reader::read(Arc::clone(run), ring(number), number));
    }
    for number in 0..DELETERS {
        actors.spawn(blob_writer::delete(Arc::clone(run), ring(number), number));
    }
}

fn check_latencies(plan: &Plan, run: &BlobRun) {
    let reads = run.records().judged_reads.clone();
    let (p99, max) = (reads.quantile(0.99), reads.max);
    if p99 > plan.reads.p99_max || max > plan.reads.max {
        run.violation(Violation::SlowRead, &format!("p99 {p99:?}, longest {max:?}: {}", reads.slowest));
    }
}
