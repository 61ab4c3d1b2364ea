//! Splits a `SubRip` or `WebVTT` file into lines, so that times always have a line of their own.
//!
//! Files that were copied from a web page have lost line breaks. Speech recognisers write the text beside the times:
//! `[00:00:01.000 --> 00:00:04.000]  Hello`.

use std::borrow::Cow;

use super::is_webvtt;
use crate::{
    Cue,
    cue_times::{
        ARROW, Fractions, Timing, has_fraction, is_timing, milliseconds, split_times, with_ascii_digits,
        without_invisible,
    },
};

/// The settings of `WebVTT`.
const SETTINGS: [&str; 6] = ["align", "line", "position", "region", "size", "vertical"];
/// The coordinates of `SubRip`, and the settings of early drafts of `WebVTT`.
const DROPPED_SETTINGS: [&str; 9] = ["X1", "X2", "Y1", "Y2", "A", "D", "L", "S", "T"];

/// A line, or a part of one.
#[derive(Debug)]
pub(super) struct Line<'a> {
    /// The number in the file, from 1.
    pub(super) number: usize,
    pub(super) text: Cow<'a, str>,
    /// The line is meant to contain times. They may be unreadable.
    pub(super) has_times: bool,
}

impl Line<'_> {
    /// Some editors leave spaces or invisible marks in empty lines.
    pub(super) fn is_blank(&self) -> bool {
        without_invisible(&self.text).trim().is_empty()
    }

    /// The number that is the only content of the line.
    pub(super) fn cue_number(&self) -> Option<u64> {
        number(&without_invisible(&self.text))
    }

    /// The cue that has the times of this line and this text.
    pub(super) fn cue(&self, text: &[Self], fractions: Fractions) -> Result<Cue, &'static str> {
        let Timing { start_ms, end_ms, settings } = Timing::parse_with(&self.text, fractions)?;
        let lines: Vec<&str> = text.iter().filter(|line| !line.is_blank()).map(|line| &*line.text).collect();
        let cue = Cue { settings: settings.to_owned(), ..Cue::new(self.number, start_ms, end_ms) };
        Ok(cue.with_text(&lines.join("\n")))
    }
}

/// The lines of a file, and the meaning of the fractions in its times.
pub(super) fn split(text: &str) -> (Vec<Line<'_>>, Fractions) {
    let (has_arrows, is_webvtt) = (text.contains(ARROW), is_webvtt(text));
    let mut splitter = Splitter { lines: Vec::new(), has_arrows, is_webvtt, cue_number: None };
    for (at, line) in text.lines().enumerate() {
        splitter.add(at + 1, line);
    }
    let fractions = Fractions::of(splitter.lines.iter().filter(|line| line.has_times).map(|line| &*line.text));
    (splitter.lines, fractions)
}

struct Splitter<'a> {
    lines: Vec<Line<'a>>,
    /// The file has the usual arrows.
    has_arrows: bool,
    is_webvtt: bool,
    /// The number before the last times.
    cue_number: Option<u64>,
}

impl<'a> Splitter<'a> {
    fn add(&mut self, number: usize, line: &'a str) {
        let visible = without_invisible(line);
        // Among the usual arrows, `12:10 -> 12:30` is a text. `WebVTT` also writes an arrow in a text as `--&gt;`.
        let is_text =
            |start: &str| self.has_arrows && !visible.contains(ARROW) && (self.is_webvtt || !has_fraction(start));
        let at_start = split_times(&visible)
            .filter(|(start, end, _)| milliseconds(start).is_some() && milliseconds(end).is_some() && !is_text(start));
        let mut next = at_start.map(|(start, end, after)| ("", start, end, after)).or_else(|| find_times(&visible));
        if next.is_none() {
            let in_brackets = visible.trim_start().strip_prefix('[').and_then(|rest| rest.split_once(']'));
            let has_times = visible.contains(ARROW) && is_timing(in_brackets.map_or(&visible, |(times, _)| times));
            self.lines.push(Line { number, text: line.into(), has_times });
        }
        while let Some((before, start, end, after)) = next {
            self.add_before_times(number, before);
            let (settings, text) = split_settings(after);
            let times = with_ascii_digits(&format!("{start} {ARROW} {end}"));
            self.lines.push(Line { number, text: (times + &settings).into(), has_times: true });
            next = find_times(text);
            if next.is_none() {
                self.add_text(number, text);
            }
        }
    }

    /// Adds the end of the previous cue, and the number of the next one.
    fn add_before_times(&mut self, line: usize, text: &str) {
        let next_number = self.cue_number.and_then(|last| last.checked_add(1));
        match text.rsplit_once(char::is_whitespace) {
            Some((text, last)) if next_number.is_some() && number(last) == next_number => {
                self.add_text(line, text);
                self.add_text(line, last);
            }
            _ => self.add_text(line, text),
        }
        self.cue_number = self.lines.last().and_then(Line::cue_number);
    }

    fn add_text(&mut self, number: usize, text: &str) {
        if !text.trim().is_empty() {
            self.lines.push(Line { number, text: text.trim().to_owned().into(), has_times: false });
        }
    }
}

/// Finds times within a text. Returns the text before them, the start, the end, and the text after them.
fn find_times(text: &str) -> Option<(&str, &str, &str, &str)> {
    let is_part = |c: char| c.is_numeric() || matches!(c, ':' | ',' | '.');
    let is_time = |time: &str| has_fraction(time) && milliseconds(time).is_some();
    text.match_indices(ARROW).find_map(|(at, _)| {
        let (left, right) = (text[..at].trim_end(), text[at + ARROW.len()..].trim_start());
        let (before, start) = left.split_at(left.trim_end_matches(is_part).len());
        let end = &right[..right.len() - right.trim_start_matches(is_part).len()];
        let (end, after) = right.split_at(end.trim_end_matches([':', ',', '.']).len());
        let (before, after) = match (before.strip_suffix(['[', '(']), after.strip_prefix([']', ')'])) {
            (Some(before), Some(after)) => (before, after),
            // A letter next to a time is a typing error.
            _ if before.ends_with(|c: char| !c.is_whitespace()) || after.starts_with(char::is_alphanumeric) => {
                return None;
            }
            _ => (before, after),
        };
        (is_time(start) && is_time(end)).then(|| (before.trim_end(), start, end, after))
    })
}

/// The length of the longest value of a setting, such as the name of a region.
const VALUE_CHARS_MAX: usize = 64;

/// Splits the settings from the text after the times. Each setting has a space before it.
fn split_settings(mut text: &str) -> (String, &str) {
    let mut settings = String::new();
    loop {
        text = text.trim_start();
        let (name, rest) = text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(text.len()));
        let Some(rest) = rest.strip_prefix(':') else { break };
        // One line can contain all cues of a file, so the search for the end of a value needs a limit.
        let tail = rest.trim_start();
        let ends = tail.char_indices().chain([(tail.len(), ' ')]).take(VALUE_CHARS_MAX);
        let Some(end) = ends.filter(|(_, c)| c.is_whitespace()).map(|(at, _)| at).next() else { break };
        let (value, after) = tail.split_at(end);
        // Translation programs put a space after the colon, but so do people in `size: enormous`.
        let is_value = !rest.starts_with(char::is_whitespace)
            || value.trim_end_matches('%').parse::<i32>().is_ok()
            || matches!(value, "start" | "center" | "middle" | "end");
        if !is_value || value.contains(ARROW) {
            break;
        }
        if SETTINGS.contains(&name) {
            settings.extend([" ", name, ":", value]);
        } else if !DROPPED_SETTINGS.contains(&name) {
            break;
        }
        text = after;
    }
    (settings, text)
}

fn number(text: &str) -> Option<u64> {
    // Word processors turn the numbers into a list.
    let text = Some(text.trim().trim_end_matches('.')).filter(|text| text.starts_with(char::is_numeric))?;
    let text = with_ascii_digits(text);
    text.bytes().all(|byte| byte.is_ascii_digit()).then(|| text.parse().ok()).flatten()
}
