//! The command line of the long chaos test, for containers or processes.

use std::{path::PathBuf, time::Duration};

use anyhow::Context as _;
use clap::{Args, Parser, Subcommand};
use triton_faults::{
    command_line::{save, show, until_signal},
    fleet::{Compose, Fleet, Processes, ProcessesOptions},
    videos::{Plan, run},
};

/// Watch, upload and administer while services are killed and connections are cut
#[derive(Debug, Parser)]
#[command(version)]
struct Cli {
    #[command(subcommand)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum Target {
    /// Test the running containers of compose.yaml
    Compose {
        /// Name of the compose project
        #[arg(long, default_value = "tritontube", value_name = "NAME")]
        project: String,
        /// Configured number of replicas
        #[arg(long, default_value_t = 3, value_name = "N")]
        replicas: u8,
        #[command(flatten)]
        options: Options,
    },
    /// Test processes on this machine, which are started for the test
    Processes {
        /// Use one web service with SQLite instead of several with etcd
        #[arg(long)]
        sqlite: bool,
        #[command(flatten)]
        options: Options,
    },
}

#[derive(Debug, Args)]
struct Options {
    /// Duration of the faults, in minutes
    #[arg(long, default_value_t = 10.0, value_name = "MINUTES")]
    minutes: f64,
    /// Determines everything random (default: a new one each time)
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Run the version of `make test-system`, which takes about a minute and ignores --minutes
    #[arg(long)]
    short: bool,
    /// Also write the report to this file
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    until_signal(run_on_target(Cli::parse().target)).await
}

async fn run_on_target(target: Target) -> anyhow::Result<()> {
    match target {
        Target::Compose { project, replicas, options } => {
            let mut fleet = Compose::find(&project, replicas).await?;
            run_and_report(&mut fleet, &options, "the containers of compose.yaml").await
        }
        Target::Processes { sqlite, options } => {
            let processes = if sqlite { ProcessesOptions::sqlite() } else { ProcessesOptions::etcd() };
            let mut fleet = Processes::start(&processes).await?;
            run_and_report(&mut fleet, &options, "processes of this machine").await
        }
    }
}

async fn run_and_report<F: Fleet>(fleet: &mut F, options: &Options, title: &str) -> anyhow::Result<()> {
    let duration = Duration::try_from_secs_f64(options.minutes * 60.0).context("--minutes must be positive")?;
    let seed = options.seed.unwrap_or_else(rand::random);
    let plan = if options.short { Plan::short(seed) } else { Plan::long(seed, duration, title) };
    let outcome = run(fleet, &plan).await?;
    show(&outcome.report);
    save(&outcome.report, options.report.as_deref())?;
    anyhow::ensure!(outcome.violations.is_clean(), "guarantees were violated: see the report");
    Ok(())
}
