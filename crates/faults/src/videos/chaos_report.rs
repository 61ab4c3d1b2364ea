//! The report in Markdown.

use std::{collections::BTreeMap, time::Duration};

use crate::{
    counts::{ADMIN, Counts, UPLOADS},
    fleet::Parts,
    guarantee::Violation,
    markdown::{document, figures, list, pair, pairs, row, table, verdict},
    read_times::median,
    videos::clients::archive_viewer::ARCHIVE,
    videos::{
        chaos_run::Plan,
        final_check::FinalState,
        run_records::{FaultRecord, Records, VideoRun},
    },
};

const GUARANTEES: [Violation; 14] = [
    Violation::FailedRead,
    Violation::WrongBytes,
    Violation::FailedListing,
    Violation::LostUpload,
    Violation::RefusedUpload,
    Violation::StuckVideo,
    Violation::MissingReplica,
    Violation::NotStable,
    Violation::ConflictingLayouts,
    Violation::LostUpdate,
    Violation::WrongOutageResponse,
    Violation::LateWrites,
    Violation::NotRecovered,
    Violation::FalseAlarm,
];

/// Writes the report of a run.
pub(crate) fn write(plan: &Plan, parts: Parts, run: &VideoRun, final_state: &FinalState) -> String {
    let (violations, records) = (run.violations(), run.records());
    let descriptions = match violations.descriptions.as_slice() {
        [] => String::new(),
        descriptions => format!("## Violations\n\n{}", list(descriptions)),
    };
    let counts = run.counts();
    document([
        head(plan, parts, run),
        verdict(&GUARANTEES, &[&violations], None),
        descriptions,
        reads(&records),
        figures(ARCHIVE, pairs(&counts.section(ARCHIVE))),
        uploads(&records, final_state, &counts),
        writes(&records, violations.count(Violation::LostUpdate)),
        figures(ADMIN, pairs(&counts.section(ADMIN))),
        outages(&records),
        faults(&records),
        cluster(&records, final_state),
        timeline(&records),
    ])
}

fn head(plan: &Plan, parts: Parts, run: &VideoRun) -> String {
    format!(
        "# Chaos report\n\nFleet: {}. {} storage nodes (including spare ones), {} web services, {} workers, \
         {} etcd members.\nSeed {}, {} s of faults, started {}.\n",
        plan.title,
        parts.storage,
        parts.webs,
        parts.workers,
        parts.etcd,
        plan.seed,
        plan.duration.as_secs(),
        run.began_at.strftime("%Y-%m-%d %H:%M UTC"),
    )
}

fn reads(records: &Records) -> String {
    let reads = &records.reads;
    let ms = |time: Duration| time.as_millis();
    let rows = [
        pair("media reads", reads.answered),
        pair("of these: ranges", reads.ranges),
        pair("of these: answered by another web service during a fault", reads.from_other_web),
        pair("bytes read and compared", reads.bytes),
        pair("median without a fault of the web service (ms)", ms(reads.latencies.quantile(0.5))),
        pair("99th percentile (ms)", ms(reads.latencies.quantile(0.99))),
        pair("longest (ms)", ms(reads.latencies.max)),
        pair("longest read", &reads.latencies.slowest),
        pair("requests for lists, searches and single videos", records.listings),
    ];
    figures("Reads", rows)
}

fn uploads(records: &Records, final_state: &FinalState, counts: &Counts) -> String {
    let mut rows = vec![pair("acknowledged", records.uploads.len())];
    let mut protocols: BTreeMap<_, u64> = BTreeMap::new();
    records.uploads.iter().for_each(|upload| *protocols.entry(upload.protocol).or_default() += 1);
    rows.extend(protocols.iter().map(|(protocol, count)| pair(&format!("of these: by {protocol}"), count)));
    rows.push(pair("played, downloaded and compared at the end, over all web services", final_state.verified));
    rows.extend(final_state.verified_after_restore.map(|count| pair("the same after a restore of etcd", count)));
    rows.extend(final_state.videos.iter().map(|(state, count)| pair(&format!("videos {state} at the end"), count)));
    rows.extend(pairs(&final_state.jobs));
    rows.extend(pairs(&counts.section(UPLOADS)));
    figures(UPLOADS, rows)
}

fn writes(records: &Records, lost: u64) -> String {
    let (edits, writes) = (records.edits, records.writes);
    let rows = [
        pair("edits of one video with If-Match: acknowledged", edits.acknowledged),
        pair("answered 412, because another edit was faster", edits.conflicts),
        pair("answered 503, because no write was possible", edits.refused),
        pair("without an answer", edits.unknown),
        pair("not sent, because there was no ETag", edits.without_etag),
        pair("lost", lost),
        pair("probe writes without If-Match: acknowledged", writes.acknowledged),
        pair("answered 503 with Retry-After as problem+json", writes.refused),
        pair("of these: while all of etcd was down", writes.refused_without_etcd),
        pair("answered 409, because other writes were repeatedly faster", writes.conflicts),
        pair("not answered during a fault of the web service", writes.failed_during_fault),
        pair("not answered in time without such a fault", writes.unanswered),
    ];
    figures("Writes", rows)
}

/// Lists the time until writes succeeded again, for each kind of fault that prevents them.
fn outages(records: &Records) -> String {
    let mut kinds: BTreeMap<String, Vec<(&FaultRecord, Duration)>> = BTreeMap::new();
    for record in &records.faults {
        if let Some(writes_after) = record.writes_after {
            kinds.entry(record.fault.kind()).or_default().push((record, writes_after));
        }
    }
    let sections = kinds.iter().map(|(kind, outages)| {
        let durations: Vec<_> = outages.iter().map(|(_, writes_after)| *writes_after).collect();
        let row_of = |(record, writes_after): &(&FaultRecord, Duration)| {
            row(&[seconds(record.at), record.fault.to_string(), seconds(*writes_after)])
        };
        format!(
            "## Writes after: {kind}\n\nThis happened {} times. Writes succeeded on all web services {} s later \
             (median), and {} s later at the latest. After an outage of all of etcd, the time begins with its \
             restart.\n\n{}",
            outages.len(),
            seconds(median(&durations)),
            seconds(durations.iter().max().copied().unwrap_or_default()),
            table(&["at (s)", "fault", "writes after (s)"], outages.iter().map(row_of)),
        )
    });
    sections.collect::<Vec<_>>().join("\n")
}

fn faults(records: &Records) -> String {
    let mut kinds: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for record in &records.faults {
        kinds.entry(record.fault.kind()).or_default().push(record);
    }
    let rows = kinds.iter().map(|(kind, all)| {
        let duration: Duration = all.iter().map(|record| record.duration).sum();
        let recovery = all.iter().filter_map(|record| record.recovered_after).max().unwrap_or_default();
        row(&[kind.clone(), all.len().to_string(), seconds(duration), seconds(recovery)])
    });
    let columns = ["kind", "count", "total duration (s)", "longest recovery (s)"];
    format!("## Faults\n\n{}", table(&columns, rows))
}

/// All faults in order, one line per minute. The numbers in parentheses are durations in seconds.
fn timeline(records: &Records) -> String {
    let mut minutes: BTreeMap<u64, Vec<String>> = BTreeMap::new();
    for record in &records.faults {
        let entry = format!("{} ({})", record.fault, seconds(record.duration));
        minutes.entry(record.at.as_secs() / 60).or_default().push(entry);
    }
    let lines: Vec<_> =
        minutes.iter().map(|(minute, all)| format!("minute {}: {}", minute + 1, all.join("; "))).collect();
    format!("## Timeline\n\n{}", list(&lines))
}

fn cluster(records: &Records, final_state: &FinalState) -> String {
    let replicas = &final_state.replicas;
    let rows = [
        pair("seconds until it was stable", replicas.settled_after.as_secs()),
        pair("committed epoch", replicas.epoch),
        pair("epochs seen committed", records.epochs.len()),
        pair("layouts seen on nodes", records.layouts_seen),
        pair("active nodes", replicas.nodes),
        pair("replicas (R)", replicas.expected),
        pair("partitions with content", replicas.partitions),
        pair("blobs, each with R equal copies unless a violation is listed above", replicas.blobs),
        pair("copies on nodes that are no longer replicas", replicas.surplus),
    ];
    let leaders: Vec<_> =
        records.leaders.iter().map(|(at, leader)| format!("leader from {} s: {leader}", seconds(*at))).collect();
    figures("The cluster at the end", rows) + "\n" + &list(&leaders)
}

fn seconds(time: Duration) -> String {
    format!("{:.1}", time.as_secs_f32())
}
