//! Simple formats without an arrow between the times: SBV, LRC, and the transcripts of Adobe Premiere.

use triton_api::rest::caption::CAPTION_BYTES_MAX;

use crate::{
    Cue, Warnings,
    cue::add_ends,
    cue_times::{ENDS_BEFORE_START, TEXT_BEFORE_FIRST_CUE, has_fraction, milliseconds, split_times, without_invisible},
    markup::without_word_times,
};

/// The usual numbers of frames per second.
const FRAME_RATES: [u64; 4] = [25, 30, 50, 60];
/// The tags of LRC that describe the song or the file.
const LYRICS_TAGS: [&str; 12] = ["al", "ar", "au", "by", "id", "la", "length", "lr", "re", "ti", "tool", "ve"];

const UNREADABLE_TIMES: &str = "the times are not readable. Write them like the others in the file.";
const NO_TIME: &str = "it has no time. A line looks like [01:02.50]Hello.";
const TOO_MANY_REPEATS: &str = "it repeats too much text. Give it fewer times.";

/// Parses the file. Returns `None` if most of its times are in none of these formats.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Option<Vec<Cue>> {
    let count = |has_times: fn(&str) -> bool| text.lines().filter(|line| has_times(&without_invisible(line))).count();
    let arrows =
        count(|line| split_times(line).is_some_and(|(start, end, _)| start.contains(':') && end.contains(':')));
    let sbv = count(|line| sbv_times(line).is_some());
    let premiere = count(|line| timecodes(line).is_some());
    let lyrics = count(|line| split_lyrics_time(line).is_some());
    match sbv.max(premiere).max(lyrics) {
        most if most <= arrows => None,
        most if most == sbv => Some(parse_paragraphs(text, sbv_times, warnings)),
        most if most == premiere => Some(parse_premiere(text, warnings)),
        _ => Some(parse_lyrics(text, warnings)),
    }
}

/// Parses a file in which each line with times is followed by its text.
fn parse_paragraphs(text: &str, times: impl Fn(&str) -> Option<Times<'_>>, warnings: &mut Warnings) -> Vec<Cue> {
    let mut paragraphs: Vec<(Result<Cue, usize>, String)> = Vec::new();
    for (at, line) in text.lines().enumerate() {
        if let Some((start_ms, end_ms, beside)) = times(&without_invisible(line)) {
            paragraphs.push((Ok(Cue::new(at + 1, start_ms, end_ms)), beside.to_owned()));
        } else if resembles_times(line) {
            paragraphs.push((Err(at + 1), String::new()));
        } else if let Some((_, text)) = paragraphs.last_mut() {
            text.extend(["\n", line]);
        } else if !line.trim().is_empty() {
            warnings.skipped(at + 1, TEXT_BEFORE_FIRST_CUE);
        }
    }
    let mut cues = Vec::with_capacity(paragraphs.len());
    for (cue, text) in paragraphs {
        match cue {
            Err(line) => warnings.skipped(line, UNREADABLE_TIMES),
            Ok(cue) if cue.end_ms < cue.start_ms => warnings.skipped(cue.line, ENDS_BEFORE_START),
            Ok(cue) => cues.push(cue.with_text(&text.replace("[br]", "\n"))),
        }
    }
    cues
}

/// Returns true if a line begins with two times that have hours, even if they contain errors.
fn resembles_times(line: &str) -> bool {
    let parts = line.split([',', ' ', '-', '–']).filter(|part| !part.is_empty()).take(2);
    parts.filter(|part| part.starts_with(char::is_numeric) && part.matches([':', ';']).count() >= 2).count() == 2
}

/// The start and the end in milliseconds, and the text beside them.
type Times<'a> = (u64, u64, &'a str);

/// Reads `0:00:01.000,0:00:03.500`.
fn sbv_times(line: &str) -> Option<Times<'_>> {
    let (start, rest) = line.split_once(',')?;
    let (end, beside) = split_word(rest);
    let time = |text: &str| milliseconds(text.trim()).filter(|_| has_fraction(text));
    Some((time(start)?, time(end)?, beside))
}

/// The file does not name its frame rate, so the highest frame number decides. A wrong guess shifts a caption by a
/// fraction of a second.
fn parse_premiere(text: &str, warnings: &mut Warnings) -> Vec<Cue> {
    let frames = text.lines().filter_map(timecodes).map(|(start, end, _)| start.frame.max(end.frame));
    // Semicolons mark the timecodes of NTSC.
    let is_ntsc = text.lines().any(|line| line.get(2..3) == Some(";") && timecodes(line).is_some());
    let frames_min = frames.max().map_or(0, |frame| frame + 1).max(if is_ntsc { 30 } else { 1 });
    let rate = FRAME_RATES.into_iter().find(|rate| *rate >= frames_min).unwrap_or(frames_min);
    let ms = |time: Timecode| time.clock_ms + time.frame * 1000 / rate;
    parse_paragraphs(text, |line| timecodes(line).map(|(start, end, beside)| (ms(start), ms(end), beside)), warnings)
}

struct Timecode {
    clock_ms: u64,
    frame: u64,
}

/// Reads `00:00:01:00 - 00:00:04:12`.
fn timecodes(line: &str) -> Option<(Timecode, Timecode, &str)> {
    let timecode = |text: &str| {
        let (clock, frame) = text.trim().rsplit_once([':', ';'])?;
        let clock =
            Some(clock.replace(';', ":")).filter(|clock| clock.matches(':').count() == 2 && frame.len() == 2)?;
        Some(Timecode { clock_ms: milliseconds(&clock)?, frame: frame.parse().ok()? })
    };
    let (start, rest) = line.split_once(['-', '–'])?;
    let (end, beside) = split_word(rest);
    Some((timecode(start)?, timecode(end)?, beside))
}

fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_once(char::is_whitespace).map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

/// Parses LRC. A refrain has several times, and a time without a text ends the line before it.
fn parse_lyrics(text: &str, warnings: &mut Warnings) -> Vec<Cue> {
    let (mut cues, mut lead_ms, mut repeated_bytes) = (Vec::new(), 0_i32, 0);
    for (at, line) in text.lines().enumerate() {
        let line = without_invisible(line);
        let (mut starts, mut words) = (Vec::new(), line.trim());
        while let Some((start_ms, rest)) = split_lyrics_time(words) {
            starts.push(start_ms.saturating_add_signed(-i64::from(lead_ms)));
            words = rest;
        }
        repeated_bytes += starts.len().saturating_sub(1) * words.len();
        if starts.len() > 1 && repeated_bytes > CAPTION_BYTES_MAX {
            warnings.skipped(at + 1, TOO_MANY_REPEATS);
        } else if !starts.is_empty() {
            let payload = without_word_times(&Cue::default().with_text(words).payload).trim().to_owned();
            cues.extend(starts.iter().map(|ms| Cue { payload: payload.clone(), ..Cue::new(at + 1, *ms, *ms) }));
        } else {
            match words.strip_prefix('[').and_then(|tag| tag.strip_suffix(']')?.split_once(':')) {
                Some(("offset", value)) if value.trim().parse::<i32>().is_ok() => {
                    lead_ms = value.trim().parse().unwrap_or_default();
                }
                Some((name, _)) if LYRICS_TAGS.contains(&name) => {}
                _ if words.is_empty() => {}
                _ => warnings.skipped(at + 1, NO_TIME),
            }
        }
    }
    add_ends(&mut cues);
    cues
}

/// Splits `[01:02.50]` from the beginning of a line. The minutes may exceed 59.
fn split_lyrics_time(line: &str) -> Option<(u64, &str)> {
    let (time, rest) = line.trim_start().strip_prefix('[')?.split_once(']')?;
    let long = || {
        let (minutes, seconds) = time.split_once(':').filter(|(_, seconds)| !seconds.contains(':'))?;
        Some(u64::from(minutes.parse::<u16>().ok()?) * 60_000 + milliseconds(&format!("0:{seconds}"))?)
    };
    Some((milliseconds(time).or_else(long)?, rest))
}
