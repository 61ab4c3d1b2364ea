//! Formats the results as tables.

use std::{fmt::Write as _, fs, path::Path, process::Command};

use anyhow::Context as _;

use crate::{
    goal::{TOPICS, Topic},
    harness::{Bench, Comparison},
    spread::Spread,
};

/// The measured value for a goal.
#[derive(Debug, Clone)]
pub(crate) struct Finding {
    /// The id of the goal.
    pub(crate) goal: &'static str,
    pub(crate) value: Spread,
}

/// The results of the cases.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    pub(crate) comparisons: Vec<Comparison>,
    pub(crate) findings: Vec<Finding>,
}

impl Outcome {
    /// The result of a comparison in which the goal refers to `side`.
    pub(crate) fn of(goal: &'static str, comparison: Comparison, side: &str) -> Self {
        let value = comparison.ratio(side);
        Self { comparisons: vec![comparison], findings: vec![Finding { goal, value }] }
    }

    pub(crate) fn extend(&mut self, more: Self) {
        self.comparisons.extend(more.comparisons);
        self.findings.extend(more.findings);
    }
}

/// The topics that have findings, each with its method, its figures and its remarks.
pub(crate) fn topics(findings: &[Finding]) -> String {
    TOPICS.iter().filter_map(|topic| section(topic, findings)).collect()
}

fn section(topic: &Topic, findings: &[Finding]) -> Option<String> {
    let mut rows = String::new();
    for goal in topic.goals {
        let Some(Finding { value, .. }) = findings.iter().find(|finding| finding.goal == goal.id) else { continue };
        let missed = if goal.is_met(value.median) { "" } else { ", **missed**" };
        line(&mut rows, &format!("| {} | {value} | {} | {}{missed} |", goal.what, value.count, goal.bound_text()));
    }
    if rows.is_empty() {
        return None;
    }
    let Topic { title, method, bound_heading, .. } = topic;
    let mut text = format!(
        "\n## {title}\n\n{method}\n\n| Figure | Median (lowest..highest) | Measurements | {bound_heading} |\n\
         |---|---|---|---|\n{rows}"
    );
    for remark in topic.remarks {
        line(&mut text, &format!("\n{remark}"));
    }
    Some(text)
}

/// The absolute figures of all sides. The ratios are in [`topics`].
pub(crate) fn comparisons(comparisons: &[Comparison]) -> String {
    let mut text = String::new();
    if !comparisons.is_empty() {
        line(&mut text, "| Comparison | Side | Requests/s | CPU µs per request | wrk's CPU µs | Resident MiB |");
        line(&mut text, "|---|---|---|---|---|---|");
    }
    for comparison in comparisons {
        for (position, row) in comparison.rows.iter().enumerate() {
            let title = if position == 0 { comparison.title.as_str() } else { "" };
            let cpu = row.cpu_us_per_request.map_or_else(|| "-".to_owned(), |cpu| format!("{:.0}", cpu.median));
            let (rate, client) = (row.requests_per_second.median, row.client_us_per_request.median);
            let (side, resident) = (row.name, row.resident_bytes / (1024 * 1024));
            line(&mut text, &format!("| {title} | {side} | {rate:.0} | {cpu} | {client:.0} | {resident} |"));
        }
    }
    text
}

/// Writes `RESULTS.md` into a directory.
pub(crate) fn write(dir: &Path, bench: &Bench, outcome: &Outcome) -> anyhow::Result<()> {
    let path = dir.join("RESULTS.md");
    let text = report(&machine(), bench.rounds, bench.seconds, outcome);
    fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))
}

fn report(machine: &str, rounds: u32, seconds: u64, outcome: &Outcome) -> String {
    format!(
        "# Benchmark results\n\n{machine}\n\n\
         `make bench BENCH=\"--rounds {rounds} --seconds {seconds}\"` measures these figures and writes this file. The \
         sides of a comparison take turns, and ratios are calculated within a round.\n{}\n\
         ## Rates and costs\n\n\
         These medians of {rounds} rounds of {seconds} s depend on the machine more than the ratios do. The memory is \
         read after the last round.\n\n{}",
        topics(&outcome.findings),
        comparisons(&outcome.comparisons),
    )
}

/// The machine, date and commit in one line.
fn machine() -> String {
    let cpus = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = cpus.lines().find_map(|line| line.strip_prefix("model name")?.split(": ").nth(1));
    let cores = std::thread::available_parallelism().map_or(0, usize::from);
    let kernel = fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    let commit = Command::new("git").args(["describe", "--always", "--dirty"]).output();
    let commit = commit.map(|output| String::from_utf8_lossy(&output.stdout).trim().to_owned()).unwrap_or_default();
    let day = jiff::Timestamp::now().strftime("%F %H:%M UTC");
    format!(
        "{day}, release build of commit {commit}, {cores} cores of {}, Linux {}.",
        model.unwrap_or("an unknown CPU"),
        kernel.trim()
    )
}

fn line(text: &mut String, line: &str) {
    // Writing to a string cannot fail.
    writeln!(text, "{line}").unwrap_or_default();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::harness::Row;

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

    #[test]
    fn a_figure_stands_once_with_its_method_and_its_number_of_measurements() {
        let text = report("A machine.", 5, 1, &outcome("put-200k", &[1.16, 1.67, 2.05]));
        assert_eq!(text.matches("1.67").count(), 1, "{text}");
        assert!(text.contains("| 1.67 (1.16..2.05) | 3 | ≥ 2 x, **missed** |"), "{text}");
        assert!(text.contains("The *plain loop* is") && !text.contains("## Transcoding"), "{text}");
    }

    #[test]
    fn a_single_measurement_has_no_range() {
        let text = topics(&outcome("put-200k", &[2.5]).findings);
        assert!(text.contains("| 2.50 | 1 | ≥ 2 x |"), "{text}");
    }
}
