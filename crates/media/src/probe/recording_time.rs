//! Finds the time of a recording in the tags or in the name of its file.

use std::collections::HashMap;

use jiff::{
    SignedDuration, Timestamp,
    civil::{Date, Time},
    tz::TimeZone,
};

/// The tags with the time. Apple's keeps the time of the recording when a phone converts the file.
const TAGS: [&str; 2] = ["com.apple.quicktime.creationdate", "creation_time"];
/// Files without a time have the first day of 1904 or 1970, shifted by a time zone.
const EARLIEST: Timestamp = Timestamp::constant(365 * 24 * 60 * 60, 0);
/// Stands for a whole day. It is the same day in nearly all time zones.
const NOON: Time = Time::constant(12, 0, 0, 0);

pub(super) fn of_tags(tags: &HashMap<String, String>) -> Option<Timestamp> {
    TAGS.into_iter().find_map(|wanted| {
        let (_, text) = tags.iter().find(|(name, _)| name.eq_ignore_ascii_case(wanted))?;
        text.trim().parse().ok().filter(|time| is_plausible(*time))
    })
}

/// The time in names such as `PXL_20260712_141213123`, `VID-20260712-WA0003` or `2026-07-12 14.12.13`. Names have no
/// time zone, so it counts as UTC.
pub fn recording_time_in_name(name: &str) -> Option<Timestamp> {
    let numbers: Vec<&str> = name.split(|letter: char| !letter.is_ascii_digit()).filter(|n| !n.is_empty()).collect();
    (0..numbers.len()).find_map(|first| {
        let (date, time) = match numbers.get(first..)? {
            [both, ..] if both.len() == 14 => (both.get(..8)?.to_owned(), both.get(8..)?.to_owned()),
            [date, rest @ ..] if date.len() == 8 => ((*date).to_owned(), time_digits(rest)),
            [year, month, day, rest @ ..] if [year.len(), month.len(), day.len()] == [4, 2, 2] => {
                ([*year, *month, *day].concat(), time_digits(rest))
            }
            _ => return None,
        };
        let time = Time::strptime("%H%M%S", time).unwrap_or(NOON);
        let time = TimeZone::UTC.to_timestamp(Date::strptime("%Y%m%d", date).ok()?.to_datetime(time)).ok()?;
        is_plausible(time).then_some(time)
    })
}

/// The six digits of a time at the beginning of `numbers`, or none.
fn time_digits(numbers: &[&str]) -> String {
    match numbers {
        [time, ..] if matches!(time.len(), 6 | 9) => time.chars().take(6).collect(),
        [hour, minute, second, ..] if [hour.len(), minute.len(), second.len()] == [2, 2, 2] => {
            [*hour, *minute, *second].concat()
        }
        _ => String::new(),
    }
}

fn is_plausible(time: Timestamp) -> bool {
    (EARLIEST..Timestamp::now() + SignedDuration::from_hours(48)).contains(&time)
}

#[cfg(test)]
mod tests {
    use proptest::{prelude::*, test_runner::RngSeed};

    use super::*;

    #[test]
    fn names_of_phones_and_meetings_have_a_time() {
        for (name, time) in [
            ("PXL_20250712_141213123.mp4", Some("2025-07-12T14:12:13Z")),
            ("VID-20250712-WA0003.mp4", Some("2025-07-12T12:00:00Z")),
            ("GMT20250131-090012_Recording_1920x1080.mp4", Some("2025-01-31T09:00:12Z")),
            ("Class 7-20250131_090012-Meeting Recording.mp4", Some("2025-01-31T09:00:12Z")),
            ("Screen Recording 2025-07-12 at 14.12.13.mov", Some("2025-07-12T14:12:13Z")),
            ("20250712141213.m2ts", Some("2025-07-12T14:12:13Z")),
            ("1998-12-24 Christmas.avi", Some("1998-12-24T12:00:00Z")),
            ("IMG_1234.MOV", None),
            ("20251345.mp4", None),
            ("19700101_000000.mp4", None),
            ("91230712.mp4", None),
        ] {
            assert_eq!(recording_time_in_name(name), time.map(|time| time.parse().unwrap()), "{name}");
        }
    }

    #[test]
    fn tag_of_apple_comes_first_and_empty_times_are_unknown() {
        let time = |pairs: &[(&str, &str)]| {
            let tags = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
            of_tags(&tags).map(|time| time.to_string())
        };
        let converted = ("creation_time", "2025-08-01T00:00:00.000000Z");
        assert_eq!(time(&[converted, (TAGS[0], "2025-07-12T14:12:13+0200")]).unwrap(), "2025-07-12T12:12:13Z");
        assert_eq!(time(&[converted]).unwrap(), "2025-08-01T00:00:00Z");
        for unknown in ["1904-01-01T00:00:00Z", "1970-01-01T01:00:00Z", "yesterday"] {
            assert_eq!(time(&[("creation_time", unknown)]), None, "{unknown}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn time_is_found_between_any_words(second in 40_000_000_i64..1_700_000_000, before in "\\PN{0,9}", after in "\\PN.{0,9}") {
            let time = Timestamp::from_second(second).unwrap();
            for format in ["%Y%m%d_%H%M%S", "%Y-%m-%d %H.%M.%S"] {
                prop_assert_eq!(recording_time_in_name(&format!("{before}{}{after}", time.strftime(format))), Some(time));
            }
        }
    }
}
