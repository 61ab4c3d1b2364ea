//! The benchmarks. All sides of a comparison are measured in turn on the same machine.
//!
//! `make bench` runs the reported cases and writes `bench/RESULTS.md`. `bench/README.md` explains how to add a case.
#![expect(clippy::print_stdout, reason = "a command-line tool")]

mod cases;
mod corpus;
mod goal;
mod harness;
mod library;
mod nginx;
mod process_usage;
mod result_tables;
mod spread;
mod viewer;
mod wrk;

use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use clap::Parser;

use crate::{
    cases::{CASES, Case, LiveOptions, REPORTED, SpeechOptions},
    harness::Bench,
    library::Library,
    result_tables::Outcome,
};

/// Measures the services against nginx and plain loops, side by side
#[derive(Debug, Parser)]
struct Cli {
    /// Number of rounds per comparison; each round measures every side once
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Duration of one measurement, in seconds
    #[arg(long, default_value_t = 1, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Run the cases whose name contains this text, or all with `--only=`; print the results without writing a file
    #[arg(long, value_name = "NAME")]
    only: Option<String>,
    /// Directory for RESULTS.md
    #[arg(long, default_value = "bench", value_name = "DIR")]
    out: PathBuf,
    /// List the cases that would run
    #[arg(long)]
    list: bool,
    /// Instead of measuring, add 10,000 videos and 1,000,000 caption lines to this running installation without accounts
    #[arg(long, value_name = "URL")]
    fill: Option<String>,
    #[command(flatten)]
    speech: SpeechOptions,
    #[command(flatten)]
    live: LiveOptions,
}

impl Cli {
    /// The cases to run. Fails if they would put figures of a debug build into the report.
    fn cases(&self, is_debug_build: bool) -> anyhow::Result<Vec<&'static Case>> {
        if let Some(part) = &self.only {
            return Ok(CASES.iter().filter(|case| case.name.contains(part.as_str())).collect());
        }
        let writes_report = !self.list && self.fill.is_none();
        ensure!(
            !(writes_report && is_debug_build),
            "RESULTS.md needs a release build: run `make bench`, or add --only"
        );
        Ok(CASES.iter().filter(|case| REPORTED.contains(&case.name)).collect())
    }
}

fn main() -> anyhow::Result<()> {
    let cli = Cli::parse();
    // The profile `quick` has no debug assertions either. The services come from the folder of this program.
    let is_in_release = std::env::current_exe()?.parent().is_some_and(|dir| dir.ends_with("release"));
    let chosen = cli.cases(cfg!(debug_assertions) || !is_in_release)?;
    if cli.list {
        for case in chosen {
            println!("{:24} {}", case.name, case.what);
        }
        return Ok(());
    }
    let bench = Bench::new(cli.rounds, cli.seconds, cli.speech, cli.live)?;
    if let Some(origin) = cli.fill {
        return bench.runtime.block_on(Library::LARGE.fill(&origin)).map(drop);
    }
    let mut outcome = Outcome::default();
    for case in chosen {
        println!("\n== {}: {}", case.name, case.what);
        let more = (case.run)(&bench).with_context(|| format!("the case {}", case.name))?;
        println!("{}", result_tables::comparisons(&more.comparisons));
        println!("{}", result_tables::topics(&more.findings));
        outcome.extend(more);
    }
    if cli.only.is_none() {
        result_tables::write(&cli.out, &bench, &outcome)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_debug_build_prints_figures_but_writes_no_report() {
        assert!(Cli::parse_from(["bench"]).cases(true).is_err());
        assert_eq!(Cli::parse_from(["bench", "--only="]).cases(true).unwrap().len(), CASES.len());
    }

    #[test]
    fn every_reported_case_exists() {
        assert_eq!(Cli::parse_from(["bench"]).cases(false).unwrap().len(), REPORTED.len());
    }
}
