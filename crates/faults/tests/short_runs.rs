//! Runs one seed of the fault suite and of the chaos test. `make test-release` runs more and longer ones.
//!
//! Each test needs its own process, because the proxies identify clients by their process.

use std::{path::Path, time::Duration};

use triton_faults::{
    blobs::{self, ReadLimits},
    fleet::{Processes, ProcessesOptions},
    videos,
};

/// The guaranteed limit for every read. The lower one for the 99th percentile needs the optimised build of `make fault`.
const READ_TIME_MAX: Duration = Duration::from_secs(1);
/// The default seed, so that every run has the same faults. `TRITON_CHAOS_SEED` selects another one.
const CHAOS_SEED: u64 = 3;

#[tokio::test(flavor = "multi_thread")]
async fn every_promise_of_the_ring_is_kept_when_links_break_and_the_layout_changes() {
    let plan = blobs::Plan {
        scenario: "cpr".parse().unwrap(),
        duration: Duration::from_secs(6),
        reads: ReadLimits { p99_max: READ_TIME_MAX, max: READ_TIME_MAX },
        logs: Some(Path::new(env!("CARGO_TARGET_TMPDIR")).join("fault-seed-2")),
        ..blobs::Plan::of_seed(2)
    };
    let result = blobs::run(&plan).await.unwrap();
    println!("{result:#?}");
    assert!(result.violations.is_clean(), "{:#?}\nto repeat: {}", result.violations.descriptions, result.command());
}

#[tokio::test(flavor = "multi_thread")]
async fn every_promise_is_kept_by_several_services_over_etcd() {
    let seed = std::env::var("TRITON_CHAOS_SEED").map_or(CHAOS_SEED, |seed| seed.parse().unwrap());
    let mut fleet = Processes::start(&ProcessesOptions::etcd()).await.unwrap();
    let outcome = videos::run(&mut fleet, &videos::Plan::short(seed)).await.unwrap();
    println!("{}", outcome.report);
    assert!(outcome.violations.is_clean(), "{}", outcome.report);
}
