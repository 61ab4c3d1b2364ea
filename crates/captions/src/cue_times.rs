//! The times of a cue in `SubRip` and `WebVTT`.

use std::{borrow::Cow, fmt};

/// A line with times. In `WebVTT`, settings for the position of the text can follow them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Timing<'a> {
    pub(super) start_ms: u64,
    pub(super) end_ms: u64,
    pub(super) settings: &'a str,
}

pub(super) const ARROW: &str = "-->";
/// The separators of a time, also as Chinese and Arabic translations have them.
const COLONS: [char; 2] = [':', '：'];
const POINTS: [char; 6] = [',', '.', '，', '．', '\u{60c}', '\u{66b}'];
pub(super) const UNREADABLE_TIMES: &str = "the times are not readable. They look like 00:00:01,000 --> 00:00:04,000.";
pub(super) const ENDS_BEFORE_START: &str = "the caption ends before it begins.";
pub(super) const TEXT_BEFORE_FIRST_CUE: &str = "this text has no times. It comes before the first caption.";

impl<'a> Timing<'a> {
    /// Parses the times of a line with an arrow. The error describes the problem in words.
    pub(super) fn parse(line: &'a str) -> Result<Self, &'static str> {
        Self::parse_with(line, Fractions::Decimal)
    }

    pub(super) fn parse_with(line: &'a str, fractions: Fractions) -> Result<Self, &'static str> {
        let (start, end, settings) = split_times(line).ok_or(UNREADABLE_TIMES)?;
        let time = |text| fractions.milliseconds(text).ok_or(UNREADABLE_TIMES);
        let timing = Self { start_ms: time(start)?, end_ms: time(end)?, settings };
        if timing.end_ms < timing.start_ms { Err(ENDS_BEFORE_START) } else { Ok(timing) }
    }
}

/// The meaning of the digits after the seconds, if there are not three.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fractions {
    /// `3.90` is 3 s and 900 ms.
    Decimal,
    /// `3.90` is 3 s and 90 ms. Microsoft Teams writes every part of a time as a plain number.
    Counted,
    /// Like `Decimal`, but `3,1000` is 4 s. Programs that round milliseconds forget to carry them over.
    Rounded,
}

impl Fractions {
    /// Decides by all lines with times of a file. Programs that count milliseconds write no zero at the beginning of
    /// the digits. Programs that shorten a decimal write no zero at their end, and still pad the seconds.
    pub(super) fn of<'a>(lines: impl Iterator<Item = &'a str>) -> Self {
        let times = lines.filter_map(split_times).flat_map(|(start, end, _)| [start, end]);
        let (mut has_milliseconds, mut has_last_zero, mut has_short_seconds) = (false, false, false);
        let (mut has_first_zero, mut is_rounded) = (false, false);
        for (clock, digits) in times.filter_map(split_fraction) {
            if digits == "1000" {
                is_rounded = true;
                continue;
            } else if digits.len() > 3 {
                return Self::Decimal;
            }
            has_first_zero |= digits.len() > 1 && digits.starts_with('0');
            has_milliseconds |= digits.len() == 3;
            has_last_zero |= digits.len() > 1 && digits.ends_with('0');
            has_short_seconds |= clock.rsplit(COLONS).next().is_some_and(|seconds| seconds.trim().len() == 1);
        }
        if has_milliseconds && !has_first_zero && (has_last_zero || has_short_seconds) {
            Self::Counted
        } else if is_rounded && has_milliseconds {
            Self::Rounded
        } else {
            Self::Decimal
        }
    }

    fn milliseconds(self, text: &str) -> Option<u64> {
        let text = &*with_ascii_digits(text);
        let (clock, digits) = split_fraction(text).unwrap_or((text, "0"));
        if !(1..=9).contains(&digits.len()) || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let fraction_ms: u64 = match self {
            Self::Rounded if digits == "1000" => 1000,
            Self::Decimal | Self::Rounded => format!("{digits:0<3}").get(..3)?.parse().ok()?,
            Self::Counted => digits.parse().ok()?,
        };
        let mut parts = clock.rsplit(COLONS).map(str::trim);
        let (seconds, minutes) = (number(parts.next()?, 2)?, number(parts.next()?, 2)?);
        let hours = parts.next().map_or(Some(0), |hours| number(hours, 4))?;
        // Rounding also gives `00:00:60,000`.
        if seconds * 1000 + fraction_ms > 60_000 || minutes > 59 || parts.next().is_some() {
            return None;
        }
        Some(((hours * 60 + minutes) * 60 + seconds) * 1000 + fraction_ms)
    }
}

/// The texts of the start and the end in a line with an arrow, and the rest of the line.
pub(super) fn split_times(line: &str) -> Option<(&str, &str, &str)> {
    let (start, rest) = split_at_arrow(line)?;
    let (end, rest) = split_after_time(rest.trim());
    Some((start.trim(), end, rest.trim()))
}

/// Returns true if the line is meant to contain times. Ordinary text may also contain an arrow.
pub(super) fn is_timing(line: &str) -> bool {
    let Some((before, after)) = line.split_once(ARROW) else { return Timing::parse(line).is_ok() };
    let before = before.trim();
    let begins_with_time = before.starts_with(|first: char| first.is_ascii_digit())
        && before.chars().all(|c| c.is_ascii_digit() || c.is_whitespace() || matches!(c, ':' | ',' | '.' | '-'));
    begins_with_time || milliseconds(split_after_time(after.trim()).0).is_some()
}

/// The text before and after the arrow. Word processors and translation programs write `–>`, `- >` or `--&gt;`, for
/// example. Such an arrow only counts between two valid times.
fn split_at_arrow(line: &str) -> Option<(&str, &str)> {
    let damaged_arrow = || {
        let (before, after) = line.split_once("&gt;").or_else(|| line.split_once('>'))?;
        let start = before.trim_end_matches(|c: char| c.is_whitespace() || matches!(c, '-' | '–' | '—'));
        (start.len() < before.trim_end().len()).then_some((start, after))
    };
    line.split_once(ARROW).or_else(|| line.split_once('→')).or_else(damaged_arrow)
}

/// The time at the beginning of a text, and the rest. Translation programs put spaces around colons and commas.
fn split_after_time(text: &str) -> (&str, &str) {
    let is_separator = |c: char| COLONS.contains(&c) || POINTS.contains(&c);
    let (mut last, mut space) = (' ', None);
    for (at, c) in text.char_indices() {
        if c.is_whitespace() {
            space.get_or_insert(at);
            continue;
        }
        if let Some(space) = space.take()
            && !is_separator(last)
            && !is_separator(c)
        {
            return text.split_at(space);
        }
        last = c;
    }
    (text, "")
}

/// Parses `01:02:03,004`, `02:03.004`, `2:03`, and also `01:02:03:004` or `01: 02: 03, 004`, as some programs write.
pub(super) fn milliseconds(text: &str) -> Option<u64> {
    Fractions::Decimal.milliseconds(text)
}

/// Returns true if a time has digits after its seconds. The times that people mention in a text have none.
pub(super) fn has_fraction(time: &str) -> bool {
    split_fraction(time).is_some()
}

fn split_fraction(time: &str) -> Option<(&str, &str)> {
    let by_colon =
        || time.rsplit_once(COLONS).filter(|(clock, ms)| ms.trim().len() == 3 && clock.matches(COLONS).count() == 2);
    time.split_once(POINTS).or_else(by_colon).map(|(clock, digits)| (clock, digits.trim()))
}

/// Removes the marks that editors put around numbers and times in texts that run from right to left.
pub(super) fn without_invisible(line: &str) -> Cow<'_, str> {
    if line.contains(is_invisible) { line.replace(is_invisible, "").into() } else { line.into() }
}

/// Replaces the digits that Arabic, Persian, Indian, Thai, Burmese, Khmer and East Asian keyboards write.
pub(super) fn with_ascii_digits(text: &str) -> String {
    const ZEROS: [u32; 16] = [
        0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xe50, 0xed0, 0x1040, 0x17e0,
        0xff10,
    ];
    let digit = |c: char| ZEROS.iter().find_map(|zero| char::from_digit(u32::from(c).checked_sub(*zero)?, 10));
    text.chars().map(|c| if c < '\u{660}' { c } else { digit(c).unwrap_or(c) }).collect()
}

pub(super) fn is_invisible(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}')
}

fn number(text: &str, digits_max: usize) -> Option<u64> {
    let is_number = (1..=digits_max).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| is_number)
}

/// Formats a time for `WebVTT`.
pub(super) struct CueTime(pub(super) u64);

impl fmt::Display for CueTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ms = self.0;
        write!(f, "{:02}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60, ms % 1000)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn times_are_parsed_in_all_common_forms() {
        let times = |line| Timing::parse(line).map(|timing| (timing.start_ms, timing.end_ms));
        assert_eq!(times("00:00:01,000 --> 00:00:04,250"), Ok((1000, 4250)));
        assert_eq!(times("0:00:01.5-->100:00:00.05"), Ok((1500, 360_000_050)));
        assert_eq!(times("  01:02.003 -->  01:03 "), Ok((62_003, 63_000)));
        assert_eq!(times("00:00:01:500 -> 00:00:02.123456"), Ok((1500, 2123)));
        for line in ["00:01.000 --> 00:02.000 line:0  align:start", "00: 01.000 -> 00 : 02, 000  line:0  align:start"] {
            assert_eq!(
                Timing::parse(line),
                Ok(Timing { start_ms: 1000, end_ms: 2000, settings: "line:0  align:start" })
            );
        }
        for translated in [
            "00: 00: 01,000 -> 00: 00: 02,000",
            "00 : 00 : 01, 000 - > 00 : 00 : 02, 000",
            "00: 00: 01: 000 - -> 00: 00: 02: 000",
            "00: 00: 01,000 --&gt; 00: 00: 02,000",
            "00：00：01，000 —> 00：00：02，000",
            "00:00:01\u{60c}000 --> 00:00:02\u{60c}000",
        ] {
            assert_eq!(times(translated), Ok((1000, 2000)), "{translated}");
            assert!(is_timing(translated), "{translated}");
        }
        for bad in
            ["1 --> 2", "00:00:61,000 --> 00:02:00,000", "00:00:01,0x --> 00:00:02,000", "00:01 -->", " --> ", "a"]
        {
            assert_eq!(times(bad), Err(UNREADABLE_TIMES), "{bad}");
        }
        assert_eq!(times("00:00:02,000 --> 00:00:01,000"), Err(ENDS_BEFORE_START));
    }

    #[test]
    fn arrow_in_a_text_is_not_a_timing() {
        for times in ["00:01 --> nonsense", "00:00:01,000 --> 00:00:02,000", "OO:01 --> 00:02", "00:01 –> 00:02"] {
            assert!(is_timing(times), "{times}");
        }
        for text in ["left --> right", "--> 3", "12:30", "12:30 -> home", "1 -> 2", "12:30 > 12:20", "12:30 – 12:40"]
        {
            assert!(!is_timing(text), "{text}");
        }
    }

    proptest! {
        #[test]
        fn formatted_time_can_be_parsed(ms in 0_u64..400 * 3_600_000) {
            prop_assert_eq!(milliseconds(&CueTime(ms).to_string()), Some(ms));
        }
    }
}
