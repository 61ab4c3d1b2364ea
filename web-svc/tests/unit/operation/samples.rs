//! Unit tests of `operation::experience::samples`.

use triton_api::rest::experience::{ExperienceReport, PlayerError, StartOutcome};
use web_svc::operation::experience::samples::{NETWORKS_MAX, Samples, WINDOW_ROUNDS};

#[test]
fn class_behind_one_address_keeps_its_share_of_waiting() {
    let samples = Samples::default();
    let mut counted = Vec::new();
    for _ in 0..1000 {
        // The reports of the six pupils who wait arrive last.
        for pupil in 0..30 {
            let report = ExperienceReport { waited_ms: u32::from(pupil >= 24), ..ExperienceReport::default() };
            samples.add([192, 0, 2, 1].into(), report);
        }
        counted.extend(samples.end_round());
    }
    let waiting = counted.iter().filter(|report| report.waited_ms > 0).count();
    assert_eq!(counted.len(), 5000);
    // The standard deviation is 26.
    assert!((800..1200).contains(&waiting), "{waiting}");
}

#[test]
fn ipv6_customer_adds_five_starts_and_errors_in_each_window() {
    let samples = Samples::default();
    let report = ExperienceReport {
        start: Some(StartOutcome::Failed),
        error: Some(PlayerError::Network),
        ..ExperienceReport::default()
    };
    let mut counted = Vec::new();
    for _ in 0..2 * WINDOW_ROUNDS {
        for subnet in 0..100 {
            samples.add([0x2001, 0xdb8, 1, subnet, 0, 0, 0, 1].into(), report);
        }
        counted.extend(samples.end_round());
    }
    assert_eq!(counted.iter().filter_map(|report| report.start).count(), 10);
    assert_eq!(counted.iter().filter_map(|report| report.error).count(), 10);
}

#[test]
fn number_of_networks_is_limited() {
    let samples = Samples::default();
    for address in (0_u32..).take(NETWORKS_MAX + 1) {
        samples.add(address.to_be_bytes().into(), ExperienceReport::default());
    }
    assert_eq!(samples.end_round().len(), NETWORKS_MAX);
}
