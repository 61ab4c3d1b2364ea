//! Unit tests of `ingest::jobs::job_failure`.

use web_svc::ingest::jobs::job_failure::pause_after;

#[test]
fn pause_doubles_with_each_further_attempt_up_to_a_minute() {
    assert_eq!([1, 2, 3, 6, u32::MAX].map(|attempts| pause_after(attempts).as_secs()), [2, 4, 8, 64, 64]);
}
