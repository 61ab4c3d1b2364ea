//! The report about many seeds, in Markdown.

use std::{collections::BTreeMap, time::Duration};

use jiff::Timestamp;
use triton_http::MigrationStep;

use super::seed_result::SeedResult;
use crate::{
    counts::{ABORTS, ADMIN, Counts, FAULTS, OPERATIONS},
    guarantee::Violation,
    markdown::{document, figures, list, pair, pairs, row, table, verdict},
    read_times::{Latencies, whole_ms},
};

/// The introduction of the report.
const HEAD: &str = "\
Storage nodes and their leader, a web service, are real processes. Blobs of 1 B to 8 MiB are written, read (whole and in
ranges) and deleted through the product's ring client, with R = 3, four nodes and a spare one. Each script depends only
on its seed: about ten seconds of faults, then a check of every key on every node and through the ring. Letters of a
scenario: c = nodes are killed or stopped, p = links are cut, slow or broken, d = clocks jump, r = the layout changes
and the leader is killed, f = disks are full, fail, have flipped bits, lose files, return to a snapshot or are
replaced. While at most one node is
affected, every read must succeed within the limits below. While more nodes are affected, reads may fail.
";

const GUARANTEES: [Violation; 9] = [
    Violation::LostBlob,
    Violation::FewCopies,
    Violation::WrongBytes,
    Violation::Resurrected,
    Violation::FailedRead,
    Violation::SlowRead,
    Violation::NotRecovered,
    Violation::NotStable,
    Violation::MissingReplica,
];

/// The limits for reads while at most one node is affected.
#[derive(Debug, Clone, Copy)]
pub struct ReadLimits {
    /// Limit for the 99th percentile.
    pub p99_max: Duration,
    /// Limit for the longest read.
    pub max: Duration,
}

/// Writes the report about these seeds.
pub fn report(results: &[SeedResult], began: Timestamp, limits: ReadLimits, crashed: &[(u64, String)]) -> String {
    let mut counts = Counts::default();
    // A step at which no process aborted must be visible, too.
    for &step in MigrationStep::ALL {
        counts.add(ABORTS, &step_name(step), 0);
    }
    for result in results {
        counts.add_all(&result.counts);
    }
    let violations: Vec<_> = results.iter().map(|result| &result.violations).collect();
    let sections = [
        head(results, began, limits, crashed.len()),
        verdict(&GUARANTEES, &violations, Some(crashed.len())),
        list(&crashed.iter().map(|(seed, error)| format!("seed {seed}: {error}")).collect::<Vec<_>>()),
        violating_seeds(results),
        reads(results),
    ];
    let counted = [OPERATIONS, FAULTS, ABORTS, ADMIN].map(|section| figures(section, pairs(&counts.section(section))));
    document(sections.into_iter().chain(counted).chain([left_out(results), by_seed(results)]))
}

/// The name of a step in the reports, which sorts by its number.
pub(super) fn step_name(step: MigrationStep) -> String {
    format!("{:02} {}", step.number(), step.name())
}

fn head(results: &[SeedResult], began: Timestamp, limits: ReadLimits, crashed: usize) -> String {
    let overlapping = results.iter().filter(|result| result.overlapping).count();
    format!(
        "# Fault report\n\n{HEAD}\n{} seeds, started {}. In {overlapping} of them, two nodes were affected at once. \
         Limits for reads: {:?} for the 99th percentile, and {:?} for each read.\n",
        results.len() + crashed,
        began.strftime("%Y-%m-%d %H:%M UTC"),
        limits.p99_max,
        limits.max
    )
}

fn violating_seeds(results: &[SeedResult]) -> String {
    let violating = results.iter().filter(|result| !result.violations.is_clean());
    let sections = violating.map(|result| {
        let (title, lines) = (result.title(), list(&result.violations.descriptions));
        format!("### Seed {} {title}\n\n`{}`\n\n{lines}", result.seed, result.command())
    });
    sections.collect::<Vec<_>>().join("\n")
}

fn reads(results: &[SeedResult]) -> String {
    let mut all = Latencies::default();
    for result in results {
        all.add_all(&result.judged_reads);
    }
    let slowest = results.iter().max_by_key(|result| result.judged_reads.max).map_or(0, |result| result.seed);
    let rows = [
        pair("judged, with at most one node of four affected", all.count()),
        pair("median (ms)", whole_ms(all.quantile(0.5))),
        pair("99th percentile (ms)", whole_ms(all.quantile(0.99))),
        pair("99.9th percentile (ms)", whole_ms(all.quantile(0.999))),
        pair("longest (ms)", whole_ms(all.max)),
        pair(&format!("longest read, in seed {slowest}"), &all.slowest),
    ];
    figures("Reads", rows)
}

fn left_out(results: &[SeedResult]) -> String {
    let mut reasons: BTreeMap<&str, u64> = BTreeMap::new();
    for reason in results.iter().flat_map(|result| &result.left_out) {
        *reasons.entry(reason).or_default() += 1;
    }
    let lines: Vec<String> =
        reasons.iter().map(|(reason, seeds)| format!("Skipped in {seeds} seeds: {reason}.\n")).collect();
    lines.concat()
}

fn by_seed(results: &[SeedResult]) -> String {
    let columns =
        "seed, scenario, faults, epochs, writes, deletes, reads, judged, p99 ms, longest ms, stable after ms, kept";
    let columns: Vec<_> = columns.split(", ").collect();
    let rows = results.iter().map(|result| {
        row(&[
            result.seed.to_string(),
            result.title(),
            result.faults().to_string(),
            result.last_epoch.to_string(),
            result.operations("writes acknowledged").to_string(),
            result.operations("deletes acknowledged").to_string(),
            result.operations("reads").to_string(),
            result.judged_reads.count().to_string(),
            whole_ms(result.judged_reads.quantile(0.99)).to_string(),
            whole_ms(result.judged_reads.max).to_string(),
            whole_ms(result.settled_after).to_string(),
            if result.violations.is_clean() { "yes" } else { "NO" }.to_owned(),
        ])
    });
    format!("## Seeds\n\n{}", table(&columns, rows))
}
