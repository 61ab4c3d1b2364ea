//! Formats quantities for people.

use jiff::{
    SignedDuration, Timestamp,
    civil::{DateTime, Time},
    tz::TimeZone,
};
use triton_api::id::ParseIdError;

pub(crate) use triton_api::byte_size::bytes;

/// `2:05`, `1:02:03`.
pub fn clock(duration_ms: u64) -> String {
    let seconds = duration_ms.saturating_add(500) / 1000;
    let (hours, minutes, seconds) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 { format!("{hours}:{minutes:02}:{seconds:02}") } else { format!("{minutes}:{seconds:02}") }
}

/// `40 s`, `5 min`, `3 h 20 min`.
pub fn remaining(seconds: u64) -> String {
    match seconds {
        0..=99 => format!("{seconds} s"),
        100..=5999 => format!("{} min", seconds.div_ceil(60)),
        _ => format!("{} h {} min", seconds / 3600, seconds / 60 % 60),
    }
}

/// Formats a fraction between 0 and 1, such as `37%`.
pub fn percent(fraction: f32) -> String {
    format!("{:.0}%", f64::from(fraction) * 100.0)
}

/// `2026-07-12 14:30 UTC`.
pub(crate) fn utc(time: Timestamp) -> String {
    time.strftime("%F %R UTC").to_string()
}

/// `1 video`, `2 videos`.
pub(crate) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Parses a time. A date stands for noon, which is the same day in most time zones.
pub(crate) fn recording_time(text: &str) -> Result<Timestamp, String> {
    time(text, Time::constant(12, 0, 0, 0))
}

/// Parses a time. A date stands for the beginning of its day.
pub(crate) fn start_time(text: &str) -> Result<Timestamp, String> {
    time(text, Time::midnight())
}

/// Parses a deadline. A day alone means its end.
pub(crate) fn end_time(text: &str) -> Result<Timestamp, String> {
    time(text, Time::constant(23, 59, 59, 0))
}

/// A time without an offset is in the time zone of this computer.
fn time(text: &str, without_clock: Time) -> Result<Timestamp, String> {
    let local = || {
        let time: DateTime = text.parse()?;
        TimeZone::system().to_timestamp(if text.contains(':') { time } else { time.date().to_datetime(without_clock) })
    };
    let wrong = |_| format!("`{text}` is not a time such as 2026-07-12, \"2026-07-12 14:30\" or 2026-07-12T14:30:00Z");
    text.parse().or_else(|_| local()).map_err(wrong)
}

/// Parses an id. Clap's own error message would only say "invalid value".
pub(crate) fn id<T: std::str::FromStr<Err = ParseIdError>>(text: &str) -> Result<T, String> {
    text.parse().map_err(|error: ParseIdError| error.to_string())
}

/// Parses a number with one of the units m, h and d.
pub fn duration(text: &str) -> Result<SignedDuration, String> {
    let wrong = || format!("`{text}` is not a time such as 90m, 12h or 30d");
    let unit = text.chars().last().ok_or_else(wrong)?;
    let count: i32 = text.strip_suffix(unit).and_then(|count| count.parse().ok()).ok_or_else(wrong)?;
    let minutes = match unit {
        'm' => 1,
        'h' => 60,
        'd' => 24 * 60,
        _ => return Err(wrong()),
    };
    if (1..=36_500).contains(&count) { Ok(SignedDuration::from_mins(i64::from(count) * minutes)) } else { Err(wrong()) }
}

/// Parses a position in a video, such as `0:12` or `1:02:03`.
pub fn position_ms(text: &str) -> Result<u64, String> {
    let seconds = text.split(':').try_fold(0_u64, |sum, part| {
        let part: u64 = part.parse().ok()?;
        sum.checked_mul(60)?.checked_add(part)
    });
    let position_ms = seconds.and_then(|seconds| seconds.checked_mul(1000));
    position_ms.ok_or_else(|| format!("`{text}` is not a time such as 0:12 or 1:02:03"))
}

/// Parses a size such as `500G`, or `none`.
pub fn size(text: &str) -> Result<Option<u64>, String> {
    let wrong = || format!("`{text}` is neither a size such as 500M, 20G or 1T, nor `none`");
    if text == "none" {
        return Ok(None);
    }
    let unit = text.chars().last().ok_or_else(wrong)?;
    let exponent = "KMGT".find(unit.to_ascii_uppercase()).ok_or_else(wrong)?;
    let count: u64 = text.strip_suffix(unit).and_then(|count| count.parse().ok()).ok_or_else(wrong)?;
    let unit_bytes = 1024_u64 << (10 * exponent);
    count.checked_mul(unit_bytes).map(Some).ok_or_else(wrong)
}
