//! Unit tests of `ingest::speech::preparer`.

use std::time::Duration;

use tokio::time::Instant;
use web_svc::ingest::speech::preparer::Backoff;

#[test]
fn pauses_double_up_to_a_limit_and_begin_again_after_a_good_hour() {
    let (mut backoff, now) = (Backoff::default(), Instant::now());
    let seconds: Vec<_> = (0..9).map(|_| backoff.next_pause(now).as_secs()).collect();
    assert_eq!(seconds, [10, 20, 40, 80, 160, 320, 640, 900, 900]);
    assert_eq!(backoff.next_pause(now + Duration::from_hours(1)).as_secs(), 10);
}
