//! The benchmarks. All sides of a comparison are measured in turn on the same machine.
//!
//! `make bench` runs all cases and writes `bench/RESULTS.md`. `bench/README.md` explains how to add a case.
#![expect(clippy::print_stdout, reason = "a command-line tool")]

mod cases;
mod corpus;
mod goal;
mod harness;
mod library;
mod nginx;
mod plot;
mod process_usage;
mod replay;
mod result_tables;
mod spread;
mod wrk;

use std::path::PathBuf;

use anyhow::Context as _;
use clap::Parser;

use crate::{
    cases::{CASES, SpeechOptions},
    harness::Bench,
    library::Library,
    result_tables::Outcome,
};

/// Measures the services against nginx and plain loops, side by side
#[derive(Debug, Parser)]
struct Cli {
    /// Number of rounds per comparison; each round measures every side once
    #[arg(long, default_value_t = 7, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Duration of one measurement, in seconds
    #[arg(long, default_value_t = 2, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Run only cases whose name contains this text; print the results without writing files
    #[arg(long, value_name = "NAME")]
    only: Option<String>,
    /// Directory for RESULTS.md and its charts
    #[arg(long, default_value = "bench", value_name = "DIR")]
    out: PathBuf,
    /// List the cases
    #[arg(long)]
    list: bool,
    /// Instead of measuring, add 10,000 videos and 1,000,000 caption lines to this running installation without accounts
    #[arg(long, value_name = "URL")]
    fill: Option<String>,
    #[command(flatten)]
    speech: SpeechOptions,
}

fn main() -> anyhow::Result<()> {
    let cli = Cli::parse();
    let chosen = CASES.iter().filter(|case| cli.only.as_ref().is_none_or(|part| case.name.contains(part.as_str())));
    if cli.list {
        chosen.for_each(|case| println!("{:24} {}", case.name, case.what));
        return Ok(());
    }
    let bench = Bench::new(cli.rounds, cli.seconds, cli.speech)?;
    if let Some(origin) = cli.fill {
        return bench.runtime.block_on(Library::LARGE.fill(&origin));
    }
    let mut outcome = Outcome::default();
    for case in chosen {
        println!("\n== {}: {}", case.name, case.what);
        let more = (case.run)(&bench).with_context(|| format!("the case {}", case.name))?;
        println!("{}", result_tables::comparisons(&more.comparisons));
        outcome.extend(more);
    }
    println!("{}", result_tables::topics(&outcome.findings));
    if cli.only.is_none() {
        result_tables::write(&cli.out, &bench, &outcome)?;
    }
    Ok(())
}
