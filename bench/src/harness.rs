//! Measures the sides of a comparison in turn, round by round.

use std::{path::Path, time::Duration};

use anyhow::{Context as _, ensure};
use tokio::runtime::Runtime;

use crate::{
    cases::{AudienceOptions, LiveOptions, SpeechOptions},
    process_usage,
    spread::Spread,
};

/// Duration of the warm-up of each side.
const WARM_UP: Duration = Duration::from_secs(1);

/// The shared state of all cases.
#[derive(Debug)]
pub(crate) struct Bench {
    pub(crate) rounds: u32,
    pub(crate) seconds: u64,
    pub(crate) speech: SpeechOptions,
    pub(crate) live: LiveOptions,
    pub(crate) audience: AudienceOptions,
    /// Runs asynchronous code: starting and filling services, and our own load generators.
    pub(crate) runtime: Runtime,
    scratch: tempfile::TempDir,
}

impl Bench {
    pub(crate) fn new(
        rounds: u32,
        seconds: u64,
        speech: SpeechOptions,
        live: LiveOptions,
        audience: AudienceOptions,
    ) -> anyhow::Result<Self> {
        let scratch = tempfile::tempdir().context("cannot make a directory for the data")?;
        Ok(Self { rounds, seconds, speech, live, audience, runtime: Runtime::new()?, scratch })
    }

    /// A temporary directory on the disk that all measurements use.
    pub(crate) fn scratch(&self) -> &Path {
        self.scratch.path()
    }
}

/// The result of one load run.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sample {
    pub(crate) requests: u64,
    pub(crate) seconds: f64,
}

/// Puts a side under load for the given duration.
pub(crate) type Load<'a> = Box<dyn FnMut(Duration) -> anyhow::Result<Sample> + 'a>;

/// One of several programs that do the same work.
pub(crate) struct Side<'a> {
    pub(crate) name: &'static str,
    /// The serving processes without their children. Empty if this process does the work itself.
    pub(crate) pids: Vec<u32>,
    pub(crate) load: Load<'a>,
}

/// The results of one side.
#[derive(Debug, Clone)]
pub(crate) struct Row {
    pub(crate) name: &'static str,
    pub(crate) requests_per_second: Spread,
    /// Relative to the first side, per round.
    pub(crate) ratio: Spread,
    /// Processor time of the serving processes. `None` if there are none.
    pub(crate) cpu_us_per_request: Option<Spread>,
    /// Processor time of the load generator.
    pub(crate) client_us_per_request: Spread,
    pub(crate) resident_bytes: u64,
}

/// The results of all sides.
#[derive(Debug, Clone)]
pub(crate) struct Comparison {
    pub(crate) title: String,
    pub(crate) rows: Vec<Row>,
}

impl Comparison {
    /// The ratio of a side to the first one.
    ///
    /// # Panics
    ///
    /// If no side has this name.
    pub(crate) fn ratio(&self, name: &str) -> Spread {
        self.rows.iter().find(|row| row.name == name).expect("the name of a side").ratio
    }
}

/// Measures all sides in turn. The first one is the reference for the others.
pub(crate) fn compare(bench: &Bench, title: &str, mut sides: Vec<Side<'_>>) -> anyhow::Result<Comparison> {
    for side in &mut sides {
        (side.load)(WARM_UP).with_context(|| format!("{} warming up", side.name))?;
    }
    let mut measured: Vec<Vec<Measured>> = vec![Vec::new(); sides.len()];
    for round in 0..bench.rounds {
        for offset in 0..sides.len() {
            // Each round starts with another side, so that the order varies.
            let at = (offset + round as usize) % sides.len();
            measured[at].push(sides[at].measure(Duration::from_secs(bench.seconds))?);
        }
    }
    let rows = sides.iter().zip(&measured).map(|(side, runs)| side.row(runs, &measured[0]));
    Ok(Comparison { title: title.to_owned(), rows: rows.collect::<anyhow::Result<_>>()? })
}

#[derive(Debug, Clone, Copy)]
struct Measured {
    requests_per_second: f64,
    cpu_us_per_request: f64,
    client_us_per_request: f64,
}

impl Side<'_> {
    fn measure(&mut self, duration: Duration) -> anyhow::Result<Measured> {
        let (before, client_before) = (self.cpu_time()?, process_usage::ended_children_cpu_time(std::process::id())?);
        let sample = (self.load)(duration).with_context(|| self.name.to_owned())?;
        ensure!(sample.requests > 0 && sample.seconds > 0.0, "{} has answered no request", self.name);
        let cpu = self.cpu_time()?.saturating_sub(before);
        let client = process_usage::ended_children_cpu_time(std::process::id())?.saturating_sub(client_before);
        let requests = u32::try_from(sample.requests).context("too many requests for a u32")?;
        Ok(Measured {
            requests_per_second: f64::from(requests) / sample.seconds,
            cpu_us_per_request: cpu.as_secs_f64() * 1e6 / f64::from(requests),
            client_us_per_request: client.as_secs_f64() * 1e6 / f64::from(requests),
        })
    }

    fn cpu_time(&self) -> anyhow::Result<Duration> {
        self.pids.iter().map(|pid| process_usage::cpu_time(*pid)).sum()
    }

    fn row(&self, runs: &[Measured], first: &[Measured]) -> anyhow::Result<Row> {
        let resident: anyhow::Result<u64> = self.pids.iter().map(|pid| process_usage::resident_bytes(*pid)).sum();
        let ratios = runs.iter().zip(first).map(|(own, first)| own.requests_per_second / first.requests_per_second);
        Ok(Row {
            name: self.name,
            requests_per_second: Spread::of(runs.iter().map(|m| m.requests_per_second)),
            ratio: Spread::of(ratios),
            cpu_us_per_request: (!self.pids.is_empty()).then(|| Spread::of(runs.iter().map(|m| m.cpu_us_per_request))),
            client_us_per_request: Spread::of(runs.iter().map(|m| m.client_us_per_request)),
            resident_bytes: resident?,
        })
    }
}
