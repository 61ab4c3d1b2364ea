//! Keeps the latest figure of each goal in `results.json`, and writes `RESULTS.md` from it.
//!
//! A whole run takes hours. A shorter one replaces only its own figures, so no goal can drop out of the report.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
    fs, io,
    path::Path,
    process::Command,
};

use anyhow::Context as _;
use serde::{Deserialize, Serialize};

use crate::{
    case_outcome::Outcome,
    goal::{Goal, TOPICS, Topic, unit},
    harness::{Bench, Row},
    spread::Spread,
};

const DATA: &str = "results.json";
const PAGE: &str = "RESULTS.md";
const DIRTY: &str = "-dirty";

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Report {
    /// By the id of the goal.
    figures: BTreeMap<String, Measured<Spread>>,
    /// The cells of each side, by the title of the comparison.
    rates: BTreeMap<String, Measured<Vec<String>>>,
    /// The commit that each case has measured last.
    #[serde(default)]
    commits: BTreeMap<String, String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Measured<T> {
    run: String,
    value: T,
}

impl Report {
    /// A directory without figures gives an empty report.
    pub(crate) fn read(dir: &Path) -> anyhow::Result<Self> {
        let path = dir.join(DATA);
        let failure = || format!("cannot read {}", path.display());
        match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Self::default()),
            content => serde_json::from_slice(&content.with_context(failure)?).with_context(failure),
        }
    }

    pub(crate) fn write(&self, dir: &Path) -> anyhow::Result<()> {
        for (name, text) in [(DATA, serde_json::to_string_pretty(self)? + "\n"), (PAGE, self.page())] {
            let path = dir.join(name);
            fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    /// Replaces the figures that this outcome has.
    pub(crate) fn record(&mut self, run: &str, outcome: &Outcome) {
        for finding in &outcome.findings {
            self.figures.insert(finding.goal.to_owned(), Measured { run: run.to_owned(), value: finding.value });
        }
        for comparison in &outcome.comparisons {
            let value = comparison.rows.iter().map(cells).collect();
            self.rates.insert(comparison.title.clone(), Measured { run: run.to_owned(), value });
        }
    }

    pub(crate) fn note_case(&mut self, case: &str, commit: &str) {
        self.commits.insert(case.to_owned(), commit.to_owned());
    }

    /// Changes that are not committed may differ from run to run.
    pub(crate) fn has_case(&self, case: &str, commit: &str) -> bool {
        !commit.ends_with(DIRTY) && self.commits.get(case).is_some_and(|known| known == commit)
    }

    /// Only the figures that exist, each with its method.
    pub(crate) fn excerpt(&self) -> String {
        let sections = TOPICS.iter().filter_map(|topic| {
            let goals: Vec<Goal> =
                topic.goals.iter().copied().filter(|goal| self.figures.contains_key(goal.id)).collect();
            (!goals.is_empty()).then(|| self.section(topic, &goals))
        });
        [self.rates_table()].into_iter().chain(sections).collect()
    }

    fn page(&self) -> String {
        let sections: String = TOPICS.iter().map(|topic| self.section(topic, topic.goals)).collect();
        let runs: Vec<String> = self.runs().iter().map(|run| format!("{}. {run}", self.number_of(run))).collect();
        format!(
            "# Benchmark results\n\n\
             `make bench` writes this file. Each figure is the latest one from a release build, and names its \
             [run](#runs). The sides of a comparison take turns, and ratios are calculated within a round. In a \
             label, `A / B` means A divided by B, so 0.5× says that A is half of B.\n\n\
             {}\n{sections}\n\
             ## Rates and costs\n\n\
             These medians depend on the machine more than the ratios do. The memory is read after the last round. \
             A dash means that the side has no such figure.\n\n\
             {}\n## Runs\n\n{}\n",
            self.misses(),
            self.rates_table(),
            runs.join("\n"),
        )
    }

    fn misses(&self) -> String {
        let topics = TOPICS.iter().filter_map(|topic| {
            let count = topic.goals.iter().filter(|goal| self.is_missed(goal)).count();
            let anchor = topic.title.to_lowercase().replace(',', "").replace(' ', "-");
            (count > 0).then(|| format!("[{}](#{anchor}) ({count})", topic.title))
        });
        let list = topics.collect::<Vec<_>>().join("; ");
        format!("Missed goals: {}.", if list.is_empty() { "none" } else { &list })
    }

    fn is_missed(&self, goal: &Goal) -> bool {
        self.figures.get(goal.id).is_some_and(|figure| !goal.is_met(figure.value.median))
    }

    fn section(&self, topic: &Topic, goals: &[Goal]) -> String {
        let Topic { title, method, bound_heading, .. } = topic;
        let mut text = format!(
            "\n## {title}\n\n{method}\n\n| Figure | Median (lowest to highest) | Measurements | Run | \
             {bound_heading} |\n|---|---|---|---|---|\n"
        );
        for goal in goals {
            let figure = match self.figures.get(goal.id) {
                Some(Measured { run, value }) => {
                    format!("{} | {} | {}", goal.value_text(*value), value.count, self.number_of(run))
                }
                None => "**not measured** | 0 | -".to_owned(),
            };
            let missed = if self.is_missed(goal) { ", **missed**" } else { "" };
            line(&mut text, &format!("| {} | {figure} | {}{missed} |", goal.what, goal.bound_text()));
        }
        for remark in topic.remarks {
            line(&mut text, &format!("\n{remark}"));
        }
        text
    }

    /// The absolute figures of all sides.
    fn rates_table(&self) -> String {
        let mut text = String::new();
        if !self.rates.is_empty() {
            line(
                &mut text,
                "| Comparison | Side | Rate | Processor time per request | wrk's time per request | Memory | Run |",
            );
            line(&mut text, "|---|---|---|---|---|---|---|");
        }
        for (title, sides) in &self.rates {
            for side in &sides.value {
                line(&mut text, &format!("| {title} | {} | {} |", with_units(side), self.number_of(&sides.run)));
            }
        }
        text
    }

    /// The oldest comes first, because each begins with its date.
    fn runs(&self) -> BTreeSet<&str> {
        let of_rates = self.rates.values().map(|sides| sides.run.as_str());
        self.figures.values().map(|figure| figure.run.as_str()).chain(of_rates).collect()
    }

    fn number_of(&self, run: &str) -> usize {
        self.runs().range(..=run).count()
    }
}

/// The machine, date and commit in one line.
pub(crate) fn describe_run(bench: &Bench, commit: &str) -> String {
    let cpus = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = cpus.lines().find_map(|line| line.strip_prefix("model name")?.split(": ").nth(1));
    let cores = std::thread::available_parallelism().map_or(0, usize::from);
    let kernel = fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    let day = jiff::Timestamp::now().strftime("%F");
    format!(
        "{day}, commit {commit}, {cores} cores of {}, Linux {}, `--rounds {} --seconds {}`.",
        model.unwrap_or("an unknown CPU"),
        kernel.trim(),
        bench.rounds,
        bench.seconds
    )
}

/// The last commit that changed more than documents and figures.
pub(crate) fn measured_commit() -> String {
    let git = |arguments: &[&str]| {
        let code = ["--", ":/", ":/!*.md", ":/!docs", ":/!bench/results.json"];
        let output = Command::new("git").args(arguments).args(code).output();
        output.map_or_default(|output| String::from_utf8_lossy(&output.stdout).trim().to_owned())
    };
    let commit = git(&["log", "-1", "--format=%h"]);
    let is_clean = !commit.is_empty() && git(&["status", "--porcelain", "--untracked-files=no"]).is_empty();
    if is_clean { commit } else { commit + DIRTY }
}

fn cells(row: &Row) -> String {
    let rate = row.requests_per_second.median;
    let cpu = row.cpu_us_per_request.map_or_else(|| "-".to_owned(), |cpu| format!("{:.0}", cpu.median));
    let client = row.client_us_per_request.median;
    format!("{} | {rate:.0} | {cpu} | {client:.0} | {}", row.name, row.resident_bytes / (1024 * 1024))
}

/// Formats the [`cells`] of a side. They have 0 for a figure that was not measured, such as wrk's time without wrk.
fn with_units(cells: &str) -> String {
    let mut cells = cells.split(" | ");
    let mut shown = vec![cells.next().unwrap_or_default().to_owned()];
    for (cell, unit) in cells.zip([unit::REQUESTS_PER_SECOND, unit::MICROSECONDS, unit::MICROSECONDS, unit::MIB]) {
        let value = cell.parse::<f64>().ok().filter(|value| *value > 0.0);
        shown.push(value.map_or_else(|| "-".to_owned(), |value| unit.rounded(value)));
    }
    shown.join(" | ")
}

fn line(text: &mut String, line: &str) {
    // Writing to a string cannot fail.
    writeln!(text, "{line}").unwrap_or_default();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::harness::Comparison;

    fn outcome(goal: &'static str, ratios: &[f64]) -> Outcome {
        let row = Row {
            name: "node",
            requests_per_second: Spread::of([1382.0]),
            ratio: Spread::of(ratios.iter().copied()),
            cpu_us_per_request: None,
            client_us_per_request: Spread::of([0.0]),
            resident_bytes: 0,
        };
        Outcome::of(goal, Comparison { title: "writes".to_owned(), rows: vec![row] }, "node")
    }

    fn report(goal: &'static str, ratios: &[f64]) -> Report {
        let mut report = Report::default();
        report.record("2026-01-01", &outcome(goal, ratios));
        report
    }

    #[test]
    fn a_figure_stands_once_with_its_method_and_its_number_of_measurements() {
        let text = report("put-200k", &[1.16, 1.67, 2.05]).excerpt();
        assert_eq!(text.matches("1.67").count(), 1, "{text}");
        assert!(text.contains("| 1.67× (1.16 to 2.05) | 3 | 1 | ≥ 2×, **missed** |"), "{text}");
        assert!(text.contains("The *plain loop* is") && !text.contains("## Transcoding"), "{text}");
    }

    #[test]
    fn a_single_measurement_has_no_range() {
        let text = report("put-200k", &[2.5]).excerpt();
        assert!(text.contains("| 2.50× | 1 | 1 | ≥ 2× |"), "{text}");
    }

    #[test]
    fn a_rate_has_its_unit_and_an_absent_figure_has_a_dash() {
        let text = report("put-200k", &[2.5]).excerpt();
        assert!(text.contains("| writes | node | 1,380 requests/s | - | - | - | 1 |"), "{text}");
    }

    #[test]
    fn a_missed_goal_stays_after_a_run_of_other_cases() {
        let dir = tempfile::tempdir().unwrap();
        report("put-200k", &[1.5]).write(dir.path()).unwrap();
        let mut later = Report::read(dir.path()).unwrap();
        later.record("2026-02-02", &outcome("put-1m", &[0.8]));
        let text = later.page();
        assert!(text.contains("Missed goals: [Durable writes](#durable-writes) (1)."), "{text}");
        assert!(text.contains("| 1.50× | 1 | 1 |") && text.contains("| 0.80× | 1 | 2 |"), "{text}");
    }

    #[test]
    fn a_goal_without_a_figure_is_listed() {
        let goals = TOPICS.iter().flat_map(|topic| topic.goals).count();
        assert_eq!(report("put-1m", &[0.8]).page().matches("**not measured**").count(), goals - 1);
    }

    #[test]
    fn damaged_figures_are_not_taken_for_none() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join(DATA), "<<<<<<<").unwrap();
        assert!(Report::read(dir.path()).is_err());
    }

    #[test]
    fn the_committed_page_shows_all_goals_and_figures() {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR"));
        let is_current = Report::read(dir).unwrap().page() == fs::read_to_string(dir.join(PAGE)).unwrap();
        assert!(is_current, "{PAGE} is outdated: run `target/debug/triton-bench --rewrite`");
    }

    #[test]
    fn only_a_case_of_the_same_committed_code_counts_as_done() {
        let mut report = Report::default();
        report.note_case("zip", "abc");
        report.note_case("table", "abc-dirty");
        assert!(report.has_case("zip", "abc"));
        assert!(!report.has_case("zip", "def") && !report.has_case("table", "abc-dirty"));
    }
}
