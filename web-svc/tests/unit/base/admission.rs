//! Unit tests of `base::http::admission`.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use web_svc::base::http::admission::{Admission, Gate};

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

/// The number of newcomers who are admitted in the minute after an overload, if each period begins with a slow tick.
fn admitted_between_bursts(period_ticks: usize) -> usize {
    let mut gate = Gate { delay_max: Some(Duration::from_millis(100)), calm_ticks: Some(0), ..Gate::default() };
    let mut waiting = 1000;
    for tick in 0..600 {
        gate.tick(Duration::from_millis(if tick % period_ticks == 0 { 400 } else { 1 }), 5000);
        waiting -= (0..waiting).filter(|_| gate.admit()).count();
    }
    1000 - waiting
}

#[test]
fn burst_with_each_live_segment_keeps_newcomers_waiting() {
    assert_eq!(admitted_between_bursts(10), 0);
}

#[test]
fn rare_bursts_only_slow_down_a_recovery() {
    assert_eq!(admitted_between_bursts(30), 1000);
}

/// A service that admits nobody until the test changes its gate.
fn overloaded() -> Admission {
    let admission = Admission::new(Some(Duration::from_millis(100)));
    admission.lock().calm_ticks = Some(0);
    admission
}

/// Returns true if a viewer who arrives after this time is admitted, and the whole seconds of their wait.
async fn arrive(admission: &Admission, after_ms: u64) -> (bool, u64) {
    sleep(Duration::from_millis(after_ms)).await;
    let arrived = Instant::now();
    (admission.admit_viewer(None).await.is_ok(), arrived.elapsed().as_secs())
}

#[tokio::test(start_paused = true)]
async fn free_place_goes_to_the_viewer_who_has_waited_longest() {
    let admission = overloaded();
    let admit_one = async {
        sleep(Duration::from_millis(2010)).await;
        admission.lock().calm_ticks = Some(14);
    };
    let (later, earlier, ()) = tokio::join!(arrive(&admission, 2020), arrive(&admission, 0), admit_one);
    assert_eq!([earlier, later], [(true, 2), (false, 7)]);
}

#[tokio::test(start_paused = true)]
async fn long_queue_refuses_newcomers_at_once_until_it_is_gone() {
    let admission = overloaded();
    let answers = tokio::join!(arrive(&admission, 0), arrive(&admission, 7000), arrive(&admission, 10_000));
    assert_eq!(answers, ((false, 7), (false, 0), (false, 7)));
}
