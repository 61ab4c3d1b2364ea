//! Unit tests of `base::http::admission`.

use std::time::Duration;

use web_svc::base::http::admission::Gate;

/// The number of 1,000 newcomers who are admitted after some slow ticks and some calm ones.
fn admitted(slow_ticks: usize, calm_ticks: usize, connections: usize) -> usize {
    let mut gate = Gate { delay_max: Some(Duration::from_millis(100)), ..Gate::default() };
    for delay_s in [vec![5; slow_ticks], vec![0; calm_ticks]].concat() {
        gate.tick(Duration::from_secs(delay_s), connections);
    }
    (0..1000).filter(|_| gate.admit()).count()
}

#[test]
fn only_a_lasting_delay_refuses_newcomers() {
    assert_eq!([2, 3].map(|ticks| admitted(ticks, 0, 5000)), [1000, 0]);
}

#[test]
fn slow_machine_without_a_crowd_refuses_nobody() {
    assert_eq!(admitted(100, 0, 20), 1000);
}

#[test]
fn admissions_rise_slowly_after_an_overload() {
    assert_eq!([10, 100, 150].map(|ticks| admitted(3, ticks, 5000)), [0, 22, 1000]);
}
