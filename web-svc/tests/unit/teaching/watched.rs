//! Unit tests of `teaching::statistics::watched`.

use jiff::Timestamp;
use triton_api::rest::editing::TimeRange;
use web_svc::teaching::statistics::watched::{LIVE_RANGES_MAX, LiveRanges};

fn live(start_ms: u64, end_ms: u64) -> LiveRanges {
    LiveRanges::new(&[TimeRange { start_ms, end_ms }], Timestamp::UNIX_EPOCH)
}

#[test]
fn ranges_of_a_broadcast_join_in_any_order() {
    let mut sum = live(20, 30);
    for report in [live(0, 10), live(22, 25), live(10, 20), live(0, 10)] {
        sum.add(&report);
    }
    assert_eq!(sum, live(0, 30));
}

#[test]
fn many_stalls_do_not_close_a_long_absence() {
    let mut sum = live(0, 1000);
    for second in 600..900 {
        sum.add(&live(second * 1000, second * 1000 + 950));
    }
    assert_eq!(sum.ranges().len(), LIVE_RANGES_MAX);
    assert_eq!(sum.ranges()[0].end_ms, 1000);
    assert_eq!(sum.ranges().last().unwrap().end_ms, 899_950);
}
