//! Unit tests of `import::formats::dates`.

use admin_cli::import::formats::dates::time_in;
use jiff::tz::TimeZone;

#[test]
fn times_are_read_in_the_forms_of_all_exports() {
    let california = TimeZone::fixed(jiff::tz::offset(-8));
    for (text, time) in [
        ("2024-03-01T09:30:00.123456789+01:00", Some("2024-03-01T08:30:00.123456789Z")),
        ("2020-01-02 03:04:05 UTC", Some("2020-01-02T03:04:05Z")),
        ("2025-12-25 07:30:12", Some("2025-12-25T15:30:12Z")),
        ("20240301", Some("2024-03-01T12:00:00Z")),
        ("1965-07-12", Some("1965-07-12T12:00:00Z")),
        ("1970-01-01T00:00:00+00:00", None),
        ("0001-01-01", None),
        ("01/02/2024", None),
    ] {
        assert_eq!(time_in(&california, text).map(|time| time.to_string()).as_deref(), time, "{text}");
    }
}
