//! Unit tests of `quantities`.

use admin_cli::quantities::{clock, duration, percent, position_ms, remaining, size};
use jiff::SignedDuration;
use triton_api::byte_size::bytes;

#[test]
fn bytes_have_two_digits_and_a_unit() {
    for (count, text) in [
        (0, "0 B"),
        (1023, "1023 B"),
        (1024, "1.0 KiB"),
        (10_200, "10 KiB"),
        (1_048_575, "1.0 MiB"),
        (5_000_000_000, "4.7 GiB"),
        (u64::MAX, "16 EiB"),
    ] {
        assert_eq!(bytes(count), text);
    }
}

#[test]
fn times_have_a_unit() {
    assert_eq!(duration("90m"), Ok(SignedDuration::from_mins(90)));
    assert_eq!(duration("30d"), Ok(SignedDuration::from_hours(720)));
    for bad in ["", "30", "d", "-1d", "0h", "1w", "99999999d", "ä"] {
        assert!(duration(bad).is_err(), "{bad}");
    }
}

#[test]
fn positions_are_written_like_a_clock() {
    assert_eq!(
        (position_ms("0:12"), position_ms("1:02:03"), position_ms("90")),
        (Ok(12_000), Ok(3_723_000), Ok(90_000))
    );
    for bad in ["", "0:", "1m", "-1", "99999999999999999999"] {
        assert!(position_ms(bad).is_err(), "{bad}");
    }
}

#[test]
fn sizes_have_a_unit() {
    assert_eq!((size("2K"), size("20G"), size("1t")), (Ok(Some(2048)), Ok(Some(20 << 30)), Ok(Some(1 << 40))));
    assert_eq!(size("none"), Ok(None));
    for bad in ["", "20", "G", "20X", "99999999999999T"] {
        assert!(size(bad).is_err(), "{bad}");
    }
}

#[test]
fn durations_read_like_a_clock_or_like_words() {
    assert_eq!([clock(0), clock(5_501), clock(3_723_400)], ["0:00", "0:06", "1:02:03"]);
    assert_eq!([remaining(40), remaining(290), remaining(12_000)], ["40 s", "5 min", "3 h 20 min"]);
    assert_eq!(percent(0.374), "37%");
}
