//! Finds the chapters of a video in its description.
//!
//! Authors write them as on other platforms: one line per chapter, with its start and its title. The first one starts
//! at 0:00, which distinguishes a list of chapters from other times in a text.

use triton_api::rest::video::{Chapter, TITLE_CHARS_MAX};

/// The maximum number of chapters.
const CHAPTERS_MAX: usize = 200;
/// The marks of Markdown, which people copy from chat programs.
const EMPHASIS: [char; 3] = ['*', '_', '`'];

/// A line of a description that begins a chapter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Entry<'a> {
    /// The number of the line, from 0.
    pub(crate) line: usize,
    pub(crate) start_ms: u64,
    pub(crate) title: &'a str,
}

/// The chapters that a description lists. Chapters after the end of the video are left out.
pub(crate) fn chapters(description: &str, duration_ms: Option<u64>) -> Vec<Chapter> {
    let mut chapters = Vec::<Chapter>::new();
    for Entry { start_ms, title, .. } in entries(description, duration_ms) {
        // In an outline, a part and its first section begin together. They become one chapter with both titles.
        let part = chapters.pop_if(|last| last.start_ms == start_ms);
        let title = part.map_or_else(|| title.to_owned(), |part| format!("{} – {title}", part.title));
        chapters.push(Chapter { start_ms, title: title.chars().take(TITLE_CHARS_MAX).collect() });
    }
    chapters
}

/// The lines of these chapters.
pub(crate) fn entries(description: &str, duration_ms: Option<u64>) -> Vec<Entry<'_>> {
    // The first time of a list tells if its commas are decimal.
    let after_time: fn(&str) -> Option<(u64, &str)> = if description.contains("0:00,0") {
        |line| entry_after_time(line, true)
    } else {
        |line| entry_after_time(line, false)
    };
    // All lines of a list have their times on the same side. So times in other lines do no harm.
    [after_time, entry_before_time, entry_before_two_times]
        .into_iter()
        .map(|read| {
            let entry = |(line, text)| {
                read(text).map(|(start_ms, title)| Entry { line, start_ms, title: without_emphasis(title, text) })
            };
            list(description.lines().enumerate().filter_map(entry), duration_ms)
        })
        .find(|entries| has_several_chapters(entries))
        .unwrap_or_default()
}

/// The list that begins at 0:00 and ends where the time goes back. A single 0:00 before the list does no harm.
fn list<'a>(entries: impl Iterator<Item = Entry<'a>>, duration_ms: Option<u64>) -> Vec<Entry<'a>> {
    let mut list = Vec::<Entry<'_>>::new();
    for entry in entries.skip_while(|entry| entry.start_ms > 0).take(CHAPTERS_MAX) {
        let follows_gap = list.last().is_some_and(|last| entry.line > last.line + 1);
        if entry.start_ms == 0 && !has_several_chapters(&list) && follows_gap {
            list.clear();
        }
        let is_earlier = list.last().is_some_and(|last| entry.start_ms < last.start_ms);
        if is_earlier || duration_ms.is_some_and(|duration_ms| entry.start_ms >= duration_ms) {
            break;
        }
        list.push(entry);
    }
    list
}

/// A single chapter would be the whole video.
fn has_several_chapters(list: &[Entry<'_>]) -> bool {
    list.last().is_some_and(|last| last.start_ms > 0)
}

/// Reads `0:00 Title`, also after a bullet or a number, and with the end of the chapter after its start.
fn entry_after_time(line: &str, has_decimal_commas: bool) -> Option<(u64, &str)> {
    let split_time = |text| split_time(text, has_decimal_commas);
    let line = line.trim_start_matches(is_decoration);
    let without_number = || line.trim_start_matches(is_part_of_time).trim_start_matches(is_decoration);
    let without_label = || {
        let (_, rest) = line.split_once(char::is_whitespace).filter(|(label, _)| is_outline_label(label))?;
        split_time(rest.trim_start_matches(is_decoration))
    };
    let (start_ms, rest) = split_time(line).or_else(|| split_time(without_number())).or_else(without_label)?;
    let rest = after_time(rest);
    let title = split_time(rest).map_or(rest, |(_, rest)| after_time(rest)).trim_end();
    (!title.is_empty()).then_some((start_ms, title))
}

fn after_time(text: &str) -> &str {
    text.trim_start_matches(|c: char| EMPHASIS.contains(&c) || (is_separator(c) && !c.is_whitespace()))
        .trim_start_matches(is_separator)
}

/// Removes the marks around a whole title, or a mark whose partner is elsewhere in the line. Names such as `**kwargs` stay.
fn without_emphasis<'a>(title: &'a str, line: &str) -> &'a str {
    let inner = ["**", "*", "`"].into_iter().find_map(|mark| match title.matches(mark).count() {
        1 if line.matches(mark).count().is_multiple_of(2) => title.strip_suffix(mark).or(title.strip_prefix(mark)),
        2 => title.strip_prefix(mark)?.strip_suffix(mark),
        _ => None,
    });
    inner.map_or(title, str::trim)
}

/// Returns true for `1.2`, `b)` or `IV.`, for example.
fn is_outline_label(label: &str) -> bool {
    let is_number = label.chars().all(|c| c.is_ascii_digit() || matches!(c, '.' | ')'));
    let letters = label.strip_suffix(['.', ')']);
    is_number || letters.is_some_and(|text| text.chars().count() == 1 || text.chars().all(|c| "IVXivx".contains(c)))
}

/// Reads `Title 0:00`.
fn entry_before_time(line: &str) -> Option<(u64, &str)> {
    split_last_time(line).and_then(entry_with_title)
}

/// Reads `Title 0:00 - 1:23`, with the end of the chapter after its start. Titles can also end with a time.
fn entry_before_two_times(line: &str) -> Option<(u64, &str)> {
    let last = split_last_time(line)?;
    entry_with_title(split_last_time(last.0).unwrap_or(last))
}

fn entry_with_title((title, start_ms): (&str, u64)) -> Option<(u64, &str)> {
    let is_separate = !title.ends_with(|c: char| c.is_ascii_alphanumeric());
    let title = title.trim_end_matches(|c| EMPHASIS.contains(&c) || matches!(c, '(' | '['));
    let title = title.trim_end_matches(|c| is_separator(c) || matches!(c, '(' | '[' | '（' | '【'));
    let title = title.trim_start_matches(|c: char| c.is_whitespace() || matches!(c, '-' | '*' | '•' | '·'));
    (is_separate && !title.is_empty()).then_some((start_ms, title))
}

/// Splits a time from the end of a text.
fn split_last_time(text: &str) -> Option<(&str, u64)> {
    let text = text.trim_end_matches(is_decoration);
    let clock = text.rsplit_once(['.', ',']).filter(|(_, digits)| digits.bytes().all(|byte| byte.is_ascii_digit()));
    let rest = clock.map_or(text, |(clock, _)| clock).trim_end_matches(is_part_of_time);
    let (time_ms, _) = split_time(text.strip_prefix(rest)?, true)?;
    Some((rest, time_ms))
}

/// Splits a time such as `1:02:03`, `75:30` or `0:03.250` from the beginning of a text.
fn split_time(text: &str, has_decimal_commas: bool) -> Option<(u64, &str)> {
    let (time, rest) = text.split_at(text.find(|c| !is_part_of_time(c)).unwrap_or(text.len()));
    let time = time.trim_end_matches(':');
    let mut parts = time.rsplit(':');
    let (seconds, minutes) = (parts.next()?, parts.next()?);
    let hours = parts.next();
    let is_valid = seconds.len() == 2
        && minutes.len() <= if hours.is_some() { 2 } else { 3 }
        && hours.is_none_or(|hours| hours.len() <= 3)
        && parts.next().is_none()
        && !rest.starts_with(|c: char| c.is_ascii_alphanumeric());
    let [hours, minutes, seconds] = [hours.unwrap_or("0"), minutes, seconds].map(|part| part.parse::<u64>().ok());
    let (hours, minutes, seconds) = (hours?, minutes?, seconds.filter(|seconds| *seconds < 60)?);
    let is_valid = is_valid && (hours == 0 || minutes < 60);
    let (fraction_ms, rest) = split_fraction(rest, has_decimal_commas).unwrap_or((0, rest));
    is_valid.then_some((((hours * 60 + minutes) * 60 + seconds) * 1000 + fraction_ms, rest))
}

/// Splits `.25` or `,250` from the beginning of a text, and returns it in milliseconds.
fn split_fraction(text: &str, has_decimal_commas: bool) -> Option<(u64, &str)> {
    let after_point = text.strip_prefix(['.', ','])?;
    let rest = after_point.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = after_point.strip_suffix(rest)?;
    // In `0:30,5 tips`, the comma separates the time from the title.
    let begins_title = rest.trim_start().starts_with(|c: char| !is_separator(c) && !EMPHASIS.contains(&c));
    let digits_min = if text.starts_with(',') && begins_title && !has_decimal_commas { 3 } else { 1 };
    if digits.len() < digits_min || rest.starts_with(|c: char| c.is_ascii_alphanumeric()) {
        return None;
    }
    Some((format!("{digits:0<3}").get(..3)?.parse().ok()?, rest))
}

fn is_part_of_time(c: char) -> bool {
    c.is_ascii_digit() || c == ':'
}

/// Returns true for characters that may stand before a time, such as bullets and brackets.
fn is_decoration(c: char) -> bool {
    !c.is_alphanumeric()
}

/// Returns true for characters that may stand between a time and a title.
fn is_separator(c: char) -> bool {
    c.is_whitespace()
        || matches!(c, '-' | '–' | '—' | '|' | ':' | '.' | ',' | '~' | '=' | '>' | '•' | '·' | '→')
        || matches!(c, ')' | ']' | '）' | '】')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The chapters as `seconds title`.
    fn found(description: &str) -> Vec<String> {
        let chapters = chapters(description, None);
        chapters.iter().map(|chapter| format!("{} {}", chapter.start_ms / 1000, chapter.title)).collect()
    }

    #[test]
    fn chapters_are_found_in_all_common_styles() {
        let expected = ["0 Intro", "83 Why it floats", "3723 The end"];
        for description in [
            "0:00 Intro\n1:23 Why it floats\n1:02:03 The end",
            "A ship.\n\nChapters:\n00:00 - Intro\r\n01:23 - Why it floats\r\n01:02:03 - The end\r\n\nThanks!",
            "(0:00) Intro\n\n(1:23) Why it floats\n\n(1:02:03) The end",
            "[00:00:00] Intro\n[00:01:23] Why it floats\n[01:02:03] The end",
            "• 0:00: Intro\n• 1:23: Why it floats\n• 62:03: The end",
            "1. 0:00 Intro\n2. 1:23 Why it floats\n3. 1:02:03 The end",
            "⏱ 0:00 | Intro\n⏱ 1:23 | Why it floats\n⏱ 1:02:03 | The end",
            "0:00 - 1:23 Intro\n1:23 - 1:02:03 Why it floats\n1:02:03 - 1:10:00 The end",
            "**0:00** Intro\n- **1:23 – Why it floats**\n`1:02:03`: *The end*",
            "**[0:00]** - Intro\n**1:23 -** Why it floats\n__1:02:03__ **The end**",
            "Intro – **0:00**\n**Why it floats** (1:23)\n**The end 1:02:03**",
            "Intro 0:00\nWhy it floats 1:23\nThe end 1:02:03",
            "Intro 0:00 - 1:23\nWhy it floats 1:23 - 1:02:03\nThe end (1:02:03 – 1:10:00)",
            "0:00 Trailer\n\n0:00 Intro\n1:23 Why it floats\n1:02:03 The end",
            "- Intro (0:00)\n- Why it floats (1:23)\n- The end (1:02:03)",
            "Recorded on 3 May at 14:30.\n0:00 Intro\n1:23 Why it floats\nsee also 1:30\n1:02:03 The end\n0:10 is wrong",
        ] {
            assert_eq!(found(description), expected, "{description}");
        }
        assert_eq!(found("0:00 A*\n0:05 `let` and `mut`"), ["0 A*", "5 `let` and `mut`"]);
        assert_eq!(found("0:00 **kwargs\n0:05 `__init__`"), ["0 **kwargs", "5 __init__"]);
        assert_eq!(found("John 3:16 0:00\nMark 4:39 5:00"), ["0 John 3:16", "300 Mark 4:39"]);
        assert_eq!(found("0:00 \"Hello\" (again)\n0:05東京"), ["0 \"Hello\" (again)", "5 東京"]);
    }

    #[test]
    fn part_and_its_first_section_become_one_chapter() {
        let expected = ["0 Luz – Espejos", "60 Lentes", "120 Sonido – Eco", "180 Tono"];
        for description in [
            "0:00 Luz\n  0:00 Espejos\n  1:00 Lentes\n\n2:00 Sonido\n\n  2:00 Eco\n  3:00 Tono",
            "1 0:00 Luz\n1.1 0:00 Espejos\n1.2 1:00 Lentes\nII. 2:00 Sonido\n a) 2:00 Eco\n b) 3:00 Tono",
        ] {
            assert_eq!(found(description), expected, "{description}");
        }
    }

    #[test]
    fn milliseconds_belong_to_the_time() {
        for description in [
            "00:00:00.000 Début\n00:01:03.250 3 idées",
            "0:00,000 - 1:03,250 Début\n1:03,250 - 2:00,000 3 idées",
            "**0:00,0** Début\n**1:03,25** 3 idées",
            "0:00,0 Début\n1:03,25 3 idées",
            "Début (0:00.0)\n3 idées (1:03.25)",
            "0:00:00.000000000 Début\n0:01:03.250000000 3 idées",
        ] {
            let found: Vec<_> = chapters(description, None).into_iter().map(|one| (one.start_ms, one.title)).collect();
            assert_eq!(found, [(0, "Début".to_owned()), (63_250, "3 idées".to_owned())], "{description}");
        }
        assert_eq!(found("0:00,Début\n0:30,5 idées"), ["0 Début", "30 5 idées"]);
    }

    #[test]
    fn other_times_are_not_chapters() {
        for description in [
            "",
            "0:00 Only one",
            "10:30 Doors open\n11:00 Concert\n12:00 End",
            "0:00\n1:00\n2:00",
            "0:00 Intro\n1:75 No such time",
            "0:00 Intro\n1:75:00 No such time",
            "0:00pm Intro\n1:00pm Lunch",
            "Ratio0:00\nRatio2:00",
            "2026-12-01 00:00:00:00 Log\n0:0:1 x",
        ] {
            assert_eq!(found(description), [""; 0], "{description}");
        }
    }

    #[test]
    fn number_and_length_of_chapters_are_limited() {
        let many = (0..500).map(|minute| format!("{minute}:00 {}\n", "x".repeat(400))).collect::<Vec<_>>().concat();
        let all = chapters(&many, None);
        assert_eq!((all.len(), all[7].title.len()), (CHAPTERS_MAX, TITLE_CHARS_MAX));
        assert_eq!(chapters(&many, Some(180_000)).len(), 3, "the video lasts three minutes");
    }
}
