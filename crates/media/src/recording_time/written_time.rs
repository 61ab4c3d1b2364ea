//! Finds a time in texts such as `PXL_20260712_141213123`, `12.07.2026` or `2026-07-12 at 2.12.13 PM`.

use jiff::{
    Timestamp,
    civil::{Date, Time},
    tz::TimeZone,
};

/// Stands for a whole day. It is the same day in nearly all time zones.
pub(super) const NOON: Time = Time::constant(12, 0, 0, 0);
/// The first hour of each half of the day, and its marks before and after a time. macOS decomposes
/// Korean syllables.
const HALVES: [(i8, [&str; 4], [&str; 4]); 2] = [
    (0, ["上午", "午前", "오전", "\u{110b}\u{1169}\u{110c}\u{1165}\u{11ab}"], ["AM", "am.", "a.m", "a. m"]),
    (12, ["下午", "午後", "오후", "\u{110b}\u{1169}\u{1112}\u{116e}"], ["PM", "pm", "p.m", "p. m"]),
];

/// Digits, and the text up to the next ones.
type Number<'a> = (&'a str, &'a str);

pub(super) fn time_in_text(text: &str) -> Option<Timestamp> {
    let numbers = numbers(text);
    let time_at = |first: usize| {
        let (date, time) = match *numbers.get(first..)? {
            [(both, _), ..] if matches!(both.len(), 14 | 17) => (day(&[both.get(..8)?])?, clock(both.get(8..14)?)),
            [(date, gap), ref rest @ ..] if date.len() == 8 => (day(&[date])?, time_of_day(gap, rest)),
            [(year, "_"), (date, gap), ref rest @ ..] if [year.len(), date.len()] == [4, 4] => {
                (day(&[year, date])?, Some(time_of_day(gap, rest)?))
            }
            [(year, _), (month, _), (date, gap), ref rest @ ..]
                if [year.len(), month.len(), date.len()] == [4, 2, 2] =>
            {
                (day(&[year, month, date])?, time_of_day(gap, rest))
            }
            _ => return None,
        };
        Some((date, time))
    };
    let with_year_last = |first: usize| {
        let [(one, mark), (two, same), (year, gap), ref rest @ ..] = *numbers.get(first..)? else { return None };
        let date = match (day(&[year, two, one]), day(&[year, one, two])) {
            _ if [one.len(), mark.len(), two.len()] != [2, 1, 2] || mark != same => return None,
            // Only points tell the order of day and month.
            (Some(one), Some(other)) if one != other && mark != "." => return None,
            (one, other) => one.or(other)?,
        };
        Some((date, time_of_day(gap, rest)))
    };
    // In `03-04-2025 11-02-14`, the year and the time would look like a date.
    let is_year_last = |at: usize| {
        let around = numbers.get(at.saturating_sub(2)..=at).unwrap_or_default();
        matches!(*around, [(one, mark), (two, same), (year, gap)]
            if one.len().max(two.len()) <= 2 && year.len() == 4 && mark == same && gap != mark
                && numbers.get(at + 1).is_none_or(|(_, next_gap)| *next_gap != gap))
    };
    let found = (0..numbers.len()).filter(|at| !is_year_last(*at)).filter_map(time_at);
    found
        .chain((0..numbers.len()).filter_map(with_year_last))
        .filter_map(|(date, time)| TimeZone::UTC.to_timestamp(date.to_datetime(time.unwrap_or(NOON))).ok())
        .filter(|time| super::is_plausible(*time))
        // Beside a recent day, an old one is the subject.
        .min_by_key(|time| *time < Timestamp::UNIX_EPOCH)
}

fn numbers(text: &str) -> Vec<Number<'_>> {
    let (mut numbers, mut rest) = (Vec::new(), text.trim_start_matches(|c: char| !c.is_ascii_digit()));
    while !rest.is_empty() {
        let (digits, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        let (gap, next) = after.split_at(after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len()));
        numbers.push((digits, gap));
        rest = next;
    }
    numbers
}

fn day(parts: &[&str]) -> Option<Date> {
    Some(parts.concat()).filter(|digits| digits.len() == 8).and_then(|digits| Date::strptime("%Y%m%d", digits).ok())
}

fn clock(digits: &str) -> Option<Time> {
    Time::strptime("%H%M%S", digits).ok()
}

/// The time at the beginning of `numbers`, which follow the text `before`.
fn time_of_day(before: &str, numbers: &[Number<'_>]) -> Option<Time> {
    let (time, after) = match *numbers {
        [(time, after), ..] if matches!(time.len(), 6 | 9) => (clock(time.get(..6)?)?, after),
        [(hour, _), (minute, _), (second, after), ..] if hour.len() <= 2 && [minute.len(), second.len()] == [2, 2] => {
            (clock(&format!("{hour:0>2}{minute}{second}"))?, after)
        }
        _ => return None,
    };
    let after = after.trim_start_matches(|c: char| !c.is_alphabetic()).replace(char::is_whitespace, " ");
    let follows = |mark: &str| {
        after.strip_prefix(mark).is_some_and(|rest| mark.ends_with('.') || !rest.starts_with(char::is_alphabetic))
    };
    let half = HALVES.iter().filter(|_| time.hour() <= 12).find(|(_, marks_before, marks_after)| {
        marks_before.iter().any(|mark| before.contains(mark)) || marks_after.iter().any(|mark| follows(mark))
    });
    half.map_or(Some(time), |(first, ..)| time.with().hour(first + time.hour() % 12).build().ok())
}
