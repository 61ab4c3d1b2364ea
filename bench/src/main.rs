//! The benchmarks. All sides of a comparison are measured in turn on the same machine.
//!
//! `make bench` runs the cases and writes `bench/RESULTS.md`. `bench/README.md` explains how to add a case.
#![expect(clippy::print_stdout, reason = "a command-line tool")]

mod case_outcome;
mod cases;
mod corpus;
mod goal;
mod harness;
mod library;
mod nginx;
mod process_usage;
mod results_page;
mod spread;
mod viewer;
mod wrk;

use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    path::PathBuf,
};

use anyhow::{anyhow, ensure};
use clap::Parser;

use crate::{
    case_outcome::Outcome,
    cases::{AudienceOptions, CASES, Case, LiveOptions, SpeechOptions, UNREPORTED},
    harness::Bench,
    library::Library,
    results_page::Report,
};

/// Measures the services against nginx and plain loops, side by side
#[derive(Debug, Parser)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
struct Cli {
    /// Number of rounds per comparison; each round measures every side once
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Duration of one measurement, in seconds
    #[arg(long, default_value_t = 1, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Run the cases whose name contains one of these texts, or all with `--only=`; print the results without writing a file
    #[arg(long, value_name = "NAME,...")]
    only: Option<String>,
    /// With --only, also replace the figures of these cases in the report
    #[arg(long)]
    record: bool,
    /// Skip the cases that the report has from the same code
    #[arg(long)]
    resume: bool,
    /// Instead of measuring, write RESULTS.md again from the recorded figures
    #[arg(long)]
    rewrite: bool,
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
    #[command(flatten)]
    audience: AudienceOptions,
}

impl Cli {
    /// The cases to run. Fails if they would put figures of a debug build into the report.
    fn cases(&self, is_debug_build: bool) -> anyhow::Result<Vec<&'static Case>> {
        ensure!(
            !(self.writes_report() && is_debug_build),
            "RESULTS.md needs a release build: run `make bench`, or use --only without --record"
        );
        let is_chosen = |name: &str| match &self.only {
            Some(parts) => parts.split(',').any(|part| name.contains(part)),
            None => name != UNREPORTED,
        };
        Ok(CASES.iter().filter(|case| is_chosen(case.name)).collect())
    }

    fn writes_report(&self) -> bool {
        (self.only.is_none() || self.record) && !self.list && self.fill.is_none()
    }
}

fn main() -> anyhow::Result<()> {
    let cli = Cli::parse();
    if cli.rewrite {
        return Report::read(&cli.out)?.write(&cli.out);
    }
    // The profile `quick` has no debug assertions either. The services come from the folder of this program.
    let is_in_release = std::env::current_exe()?.parent().is_some_and(|dir| dir.ends_with("release"));
    let mut chosen = cli.cases(cfg!(debug_assertions) || !is_in_release)?;
    let commit = results_page::measured_commit();
    if cli.resume {
        let report = Report::read(&cli.out)?;
        chosen.retain(|case| !report.has_case(case.name, &commit));
    }
    if cli.list {
        for case in chosen {
            println!("{:24} {}", case.name, case.what);
        }
        return Ok(());
    }
    let mut recorded = cli.writes_report().then(|| Report::read(&cli.out)).transpose()?;
    let bench = Bench::new(cli.rounds, cli.seconds, cli.speech, cli.live, cli.audience)?;
    if let Some(origin) = cli.fill {
        return bench.runtime.block_on(Library::LARGE.fill(&origin)).map(drop);
    }
    let run = results_page::describe_run(&bench, &commit);
    let mut failed = Vec::new();
    for case in chosen {
        println!("\n== {}: {}", case.name, case.what);
        let Ok(outcome) = measure(case, &bench, &run).inspect_err(|error| println!("FAILED: {error:#}")) else {
            failed.push(case.name);
            continue;
        };
        // The run may be stopped at any time.
        if let Some(report) = &mut recorded
            && case.name != UNREPORTED
            && !(outcome.findings.is_empty() && outcome.comparisons.is_empty())
        {
            report.record(&run, &outcome);
            report.note_case(case.name, &commit);
            report.write(&cli.out)?;
        }
    }
    ensure!(failed.is_empty(), "these cases failed, and keep their earlier figures: {}", failed.join(", "));
    Ok(())
}

fn measure(case: &Case, bench: &Bench, run: &str) -> anyhow::Result<Outcome> {
    // The helpers that start services panic if they fail.
    let outcome = catch_unwind(AssertUnwindSafe(|| (case.run)(bench))).map_err(|_| anyhow!("the case panicked"))??;
    let mut own = Report::default();
    own.record(run, &outcome);
    println!("{}", own.excerpt());
    // JSON has no other numbers, so the file would become unreadable.
    let is_finite = outcome.findings.iter().all(|one| one.value.low.is_finite() && one.value.high.is_finite());
    ensure!(is_finite, "a figure is not a finite number");
    Ok(outcome)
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
    fn a_debug_build_cannot_record_single_cases() {
        assert!(Cli::parse_from(["bench", "--only=zip", "--record"]).cases(true).is_err());
    }

    #[test]
    fn a_whole_run_has_every_case_with_goals_of_its_own() {
        assert_eq!(Cli::parse_from(["bench"]).cases(false).unwrap().len(), CASES.len() - 1);
    }
}
