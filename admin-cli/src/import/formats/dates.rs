//! Reads the dates in tables, and in the files beside a video.

use jiff::{
    Timestamp,
    civil::{Date, DateTime},
    tz::TimeZone,
};
use serde_json::Value;
use triton_api::local_time::{clock_time_in, whole_day_in};

use super::text_of;
use crate::import::plan::{PlannedVideo, Remarks};

pub(super) const WITHOUT_ZONE: &str = "Its time has no zone, and counts as the local time of this computer.";
/// The form of iCloud Photos.
const SPELLED_OUT: &str = "%A %B %d,%Y %I:%M %p GMT";

/// Returns true if the time is in this year or month, such as `2019-07`, here or in UTC.
pub(crate) fn is_in_period(time: Timestamp, period: &str) -> bool {
    [TimeZone::system(), TimeZone::UTC].iter().any(|zone| zone.to_datetime(time).to_string().starts_with(period))
}

/// Gives the video the first readable one of these dates.
pub(in crate::import) fn apply(
    texts: impl IntoIterator<Item = String>,
    video: &mut PlannedVideo,
    remarks: &mut Remarks,
) {
    for text in texts.into_iter().filter(|text| !text.is_empty()) {
        let text = in_iso_form(text.replace(char::is_whitespace, " "));
        if let Some(start) = start_of_period(&text) {
            if !video.recorded_at.is_some_and(|time| is_in_period(time, &text)) {
                let reason =
                    "Its date has no day. It gets the first one, unless the video itself has a date that fits.";
                remarks.note(&video.file, reason);
                (video.recorded_at, video.recorded_in) = (Some(start), Some(text));
            }
            return;
        }
        if let Some(time) = time_of(&text) {
            if text.contains(':') && !has_zone(&text) {
                remarks.note(&video.file, WITHOUT_ZONE);
            }
            (video.recorded_at, video.recorded_in) = (Some(time), None);
            return;
        }
        let source = format!("{}: {text:.40}", video.file);
        remarks.note(source, "This date is left out. It is a placeholder, or not in the form 2024-03-01.");
    }
}

/// The time for a number of seconds since 1970. It is empty for other values.
pub(super) fn text_of_seconds(value: &Value) -> String {
    let second = text_of(value).split('.').next().and_then(|whole| whole.parse().ok());
    second.and_then(|second| Timestamp::from_second(second).ok()).map_or_default(|time| time.to_string())
}

/// Reads an ISO 8601 time or date. Times without a zone are local times of this computer.
pub(super) fn time_of(text: &str) -> Option<Timestamp> {
    time_in(&TimeZone::system(), text.trim())
}

pub fn time_in(zone: &TimeZone, text: &str) -> Option<Timestamp> {
    let time = read_as_utc(text)?;
    if has_zone(text) {
        return Some(time);
    }
    Some(if text.contains(':') { clock_time_in(zone, time) } else { whole_day_in(zone, time) })
}

fn has_zone(text: &str) -> bool {
    text.ends_with(" UTC") || text.parse::<Timestamp>().is_ok()
}

/// A date stands for noon. The first days of 1904 and 1970 mean "unknown".
fn read_as_utc(text: &str) -> Option<Timestamp> {
    let text = text.trim_end_matches(" UTC");
    let civil = || {
        if text.contains(':') {
            text.parse::<DateTime>().ok()
        } else {
            Some(text.parse::<Date>().ok()?.at(12, 0, 0, 0))
        }
    };
    let time = text.parse().ok().or_else(|| TimeZone::UTC.to_timestamp(civil()?).ok())?;
    let date = TimeZone::UTC.to_datetime(time).date();
    let is_unknown = matches!(date.year(), 1904 | 1970) && date.day_of_year() == 1;
    ((1800..2200).contains(&date.year()) && !is_unknown).then_some(time)
}

fn in_iso_form(text: String) -> String {
    if let Ok(time) = DateTime::strptime(SPELLED_OUT, &text) {
        return format!("{time}Z");
    }
    // Exif has colons in the date. The order is certain if the year comes first.
    match text.chars().nth(4) {
        Some(separator @ (':' | '/' | '.')) => text.replacen(separator, "-", 2),
        _ => text,
    }
}

/// Noon on the first day of a year or month.
fn start_of_period(text: &str) -> Option<Timestamp> {
    let first_day = match text.len() {
        4 => format!("{text}-01-01"),
        7 => format!("{text}-01"),
        _ => return None,
    };
    let date = first_day.parse::<Date>().ok().filter(|date| (1800..2200).contains(&date.year()))?;
    TimeZone::UTC.to_timestamp(date.at(12, 0, 0, 0)).ok()
}
