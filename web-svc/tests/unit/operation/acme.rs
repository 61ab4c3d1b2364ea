//! Unit tests of `operation::https::acme`.

use jiff::SignedDuration;
use web_svc::operation::https::acme::pause;

#[test]
fn pauses_grow_to_a_day_unless_the_certificate_is_about_to_end() {
    for (hours_left, expected_hours) in [(None, 24), (Some(700), 24), (Some(20), 5), (Some(2), 1), (Some(-1), 24)] {
        assert_eq!(pause(50, hours_left.map(SignedDuration::from_hours)).as_hours(), expected_hours);
    }
}
