//! The command line of the fault suite. Runs one seed, or many of them with a report.

use std::{
    collections::VecDeque,
    fs::{self, File},
    path::{Path, PathBuf},
    process::Stdio,
    str::FromStr,
    time::Duration,
};

use anyhow::{Context as _, bail};
use clap::Parser;
use jiff::Timestamp;
use rustix::process::{Pid, Signal, kill_process};
use tokio::{process::Command, task::JoinSet, time::timeout};
use triton_faults::{
    blobs::{Plan, ReadLimits, Scenario, SeedResult, report, run},
    command_line::{save, show, until_signal},
};

/// Time limit for one seed, including setup and checks.
const SEED_DEADLINE: Duration = Duration::from_secs(300);

/// Write, read and delete blobs while nodes, links, clocks, disks and the leader fail
#[derive(Debug, Parser)]
#[command(version)]
struct Cli {
    /// Run a single seed, even if --seeds is given
    #[arg(long, value_name = "N", required_unless_present = "seeds")]
    seed: Option<u64>,
    /// Run many seeds, each in its own process
    #[arg(long, value_name = "FIRST..=LAST")]
    seeds: Option<Seeds>,
    /// Kinds of faults: letters of c, p, d, r, f and m, or `all` for the first five (default: chosen by the seed)
    #[arg(long, value_name = "LETTERS")]
    scenario: Option<Scenario>,
    /// Duration of the faults, in seconds
    #[arg(long, value_name = "SECONDS")]
    seconds: Option<f64>,
    /// Number of seeds to run in parallel
    #[arg(long, default_value_t = 1, value_name = "N")]
    jobs: usize,
    /// Limit for the 99th percentile of reads, in milliseconds
    #[arg(long, default_value_t = 300, value_name = "MS")]
    read_p99_ms: u64,
    /// Limit for the longest read, in milliseconds
    #[arg(long, default_value_t = 1_000, value_name = "MS")]
    read_max_ms: u64,
    /// Directory for results, and for the logs of runs that violated a guarantee
    #[arg(long, default_value = "target/fault", value_name = "DIR")]
    dir: PathBuf,
    /// Keep the logs of every run
    #[arg(long)]
    keep_logs: bool,
    /// Write a report of many seeds to this file
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
}

impl Cli {
    fn limits(&self) -> ReadLimits {
        ReadLimits { p99_max: Duration::from_millis(self.read_p99_ms), max: Duration::from_millis(self.read_max_ms) }
    }
}

/// A range of seeds.
#[derive(Debug, Clone, Copy)]
struct Seeds(u64, u64);

impl FromStr for Seeds {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (first, last) = text.split_once("..=").context("a range of seeds is written 1..=100")?;
        Ok(Self(first.parse()?, last.parse()?))
    }
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    until_signal(run_seeds(&Cli::parse())).await
}

async fn run_seeds(cli: &Cli) -> anyhow::Result<()> {
    match (cli.seed, cli.seeds) {
        (Some(seed), _) => run_one(cli, seed).await,
        (None, Some(seeds)) => run_many(cli, seeds).await,
        (None, None) => bail!("give --seed or --seeds"),
    }
}

fn dir_of(cli: &Cli, seed: u64) -> PathBuf {
    cli.dir.join(format!("seed-{seed}"))
}

async fn run_one(cli: &Cli, seed: u64) -> anyhow::Result<()> {
    let dir = dir_of(cli, seed);
    fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    let mut plan =
        Plan { reads: cli.limits(), logs: Some(dir.clone()), keeps_logs: cli.keep_logs, ..Plan::of_seed(seed) };
    if let Some(scenario) = &cli.scenario {
        plan.scenario = scenario.clone();
    }
    if let Some(seconds) = cli.seconds {
        plan.duration = Duration::try_from_secs_f64(seconds).context("--seconds must be positive")?;
    }
    let result = run(&plan).await?;
    fs::write(dir.join("tally.json"), serde_json::to_vec_pretty(&result)?).context("cannot save the result")?;
    show(&result.to_string());
    result.violations.descriptions.iter().for_each(|text| show(text));
    anyhow::ensure!(
        result.violations.is_clean(),
        "guarantees were violated; logs are in {}; to repeat: {}",
        dir.display(),
        result.command()
    );
    Ok(())
}

async fn run_many(cli: &Cli, Seeds(first, last): Seeds) -> anyhow::Result<()> {
    let began = Timestamp::now();
    let mut waiting: VecDeque<u64> = (first..=last).collect();
    let (mut running, mut results, mut crashed) = (JoinSet::new(), Vec::new(), Vec::new());
    loop {
        while running.len() < cli.jobs.max(1) {
            let Some(seed) = waiting.pop_front() else { break };
            let (command, dir) = (command_of(cli, seed)?, dir_of(cli, seed));
            running.spawn(async move { (seed, child(command, &dir).await) });
        }
        let Some(ended) = running.join_next().await else { break };
        match ended.context("a seed's task failed")? {
            (_, Ok(result)) => {
                show(&result.to_string());
                result.violations.descriptions.iter().take(3).for_each(|text| show(text));
                results.push(result);
            }
            (seed, Err(error)) => {
                show(&format!("seed {seed}: RUN FAILED: {error:#}; see {}", dir_of(cli, seed).display()));
                crashed.push((seed, format!("{error:#}")));
            }
        }
    }
    results.sort_by_key(|result| result.seed);
    save(&report(&results, began, cli.limits(), &crashed), cli.report.as_deref())?;
    let violating: Vec<_> = results.iter().filter(|result| !result.violations.is_clean()).collect();
    for result in &violating {
        show(&format!("to repeat: {}", result.command()));
    }
    anyhow::ensure!(violating.is_empty() && crashed.is_empty(), "guarantees were violated: see the report");
    Ok(())
}

fn command_of(cli: &Cli, seed: u64) -> anyhow::Result<Command> {
    let dir = dir_of(cli, seed);
    if dir.exists() {
        fs::remove_dir_all(&dir).with_context(|| format!("cannot delete {}", dir.display()))?;
    }
    fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    let log = File::create(dir.join("fault.log")).context("cannot create the log")?;
    let mut command = Command::new(std::env::current_exe().context("cannot find this program's file")?);
    // The seed takes precedence over the range in the other arguments.
    command.args(std::env::args_os().skip(1)).args(["--seed", &seed.to_string()]);
    command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
    Ok(command)
}

/// The process of a seed. It is terminated instead of killed when this is dropped, because it must clean up its own
/// processes and file systems.
struct Child(tokio::process::Child);

impl Drop for Child {
    fn drop(&mut self) {
        let pid = self.0.id().and_then(|pid| i32::try_from(pid).ok()).and_then(Pid::from_raw);
        if let Some(pid) = pid
            && let Err(error) = kill_process(pid, Signal::TERM)
        {
            show(&format!("cannot terminate a seed's process: {error}"));
        }
    }
}

async fn child(mut command: Command, dir: &Path) -> anyhow::Result<SeedResult> {
    let mut child = Child(command.spawn().context("cannot start")?);
    match timeout(SEED_DEADLINE, child.0.wait()).await {
        Ok(ended) => drop(ended?),
        Err(_) => bail!("still running after {SEED_DEADLINE:?}"),
    }
    let result = fs::read(dir.join("tally.json")).context("there is no result")?;
    serde_json::from_slice(&result).context("the result cannot be parsed")
}
