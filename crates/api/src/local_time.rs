//! Times and days that people name without a time zone.

use jiff::{Timestamp, tz::TimeZone};

/// The zone with an IANA name such as `Europe/Berlin`, or else that of this machine. Browsers may know newer names
/// than this machine, so an unknown one is no error.
pub fn zone_named(name: Option<&str>) -> TimeZone {
    name.and_then(|name| TimeZone::get(name).ok()).unwrap_or_else(TimeZone::system)
}

/// Moves a time of day that was read as UTC into its real zone.
pub fn clock_time_in(zone: &TimeZone, as_utc: Timestamp) -> Timestamp {
    zone.to_timestamp(TimeZone::UTC.to_datetime(as_utc)).unwrap_or(as_utc)
}

/// The time that stands for a whole day. It stays noon UTC, unless that is another day in this zone.
pub fn whole_day_in(zone: &TimeZone, noon_utc: Timestamp) -> Timestamp {
    let is_same_day = zone.to_datetime(noon_utc).date() == TimeZone::UTC.to_datetime(noon_utc).date();
    if is_same_day { noon_utc } else { clock_time_in(zone, noon_utc) }
}
