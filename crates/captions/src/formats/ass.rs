//! ASS and SSA, common for anime: a list of events whose text contains styling commands.

use std::collections::HashMap;

use crate::{
    Cue, Warnings,
    cue_times::{ENDS_BEFORE_START, UNREADABLE_TIMES, milliseconds},
    markup::{alignment, drawing_state, position, without_empty_lines},
};

/// The columns of an event if the file does not declare them.
const COLUMNS: [&str; 10] =
    ["layer", "start", "end", "style", "name", "marginl", "marginr", "marginv", "effect", "text"];

const NOT_AN_EVENT: &str = "it does not begin with `Dialogue:`. Each caption has one line; \\N breaks its text.";
const MISSING_COLUMNS: &str = "it has fewer columns than the line that begins with `Format:`.";

/// Returns true if the file begins like ASS or SSA.
pub(super) fn is_ass(text: &str) -> bool {
    text.trim_start().get(..13).is_some_and(|head| head.eq_ignore_ascii_case("[script info]"))
}

/// Parses the cues of an ASS or SSA file. Drawings have no text.
///
/// Animated signs consist of many events with the same text, layered or one after the other. They are merged into one
/// cue.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Vec<Cue> {
    let (mut columns, mut styles, mut section) = (Columns::default(), Styles::default(), String::new());
    let mut cues = Vec::new();
    for (at, line) in text.lines().enumerate() {
        let (name, value) = line.split_once(':').unwrap_or((line, ""));
        let is_events = section == "[events]";
        match name.trim().to_ascii_lowercase().as_str() {
            name if name.starts_with('[') && name.ends_with(']') && !(is_events && is_text(name)) => {
                name.clone_into(&mut section);
            }
            "format" if is_events => columns = Columns::read(value),
            "format" => styles.columns = names(value),
            "style" if !is_events => styles.add(value, section == "[v4 styles]"),
            "dialogue" => match columns.cue(at + 1, value, &styles) {
                Ok(cue) => cues.push(cue),
                Err(reason) => warnings.skipped(at + 1, reason),
            },
            "" if value.is_empty() => {}
            "comment" | "picture" | "sound" | "movie" | "command" => {}
            name if is_events && !name.starts_with(';') => warnings.skipped(at + 1, NOT_AN_EVENT),
            _ => {}
        }
    }
    cues.sort_by_key(|cue: &Cue| cue.start_ms);
    merge_repeated(cues)
}

/// Returns true for a text in brackets, such as `[music]`, that is not the name of a section.
fn is_text(name: &str) -> bool {
    !["[events", "[fonts", "[graphics", "[script", "[v4", "[aegisub"].iter().any(|section| name.starts_with(section))
}

fn names(format: &str) -> Vec<String> {
    format.split(',').map(|name| name.trim().to_ascii_lowercase()).collect()
}

/// The positions that the styles of a file give to their texts.
#[derive(Default)]
struct Styles {
    columns: Vec<String>,
    settings: HashMap<String, &'static str>,
}

impl Styles {
    fn add(&mut self, style: &str, is_ssa: bool) {
        let field = |wanted: &str| {
            self.columns.iter().zip(style.split(',')).find(|(name, _)| *name == wanted).map(|(_, field)| field.trim())
        };
        if let (Some(name), Some(Ok(number))) = (field("name"), field("alignment").map(str::parse)) {
            self.settings.insert(name.to_owned(), alignment(number, is_ssa));
        }
    }
}

/// The positions of the times and the style in an event.
struct Columns {
    count: usize,
    start: usize,
    end: usize,
    style: Option<usize>,
}

impl Default for Columns {
    fn default() -> Self {
        Self::read(&COLUMNS.join(","))
    }
}

impl Columns {
    fn read(format: &str) -> Self {
        let names = names(format);
        let at = |wanted: &str| names.iter().position(|name| name == wanted);
        Self { count: names.len(), start: at("start").unwrap_or(1), end: at("end").unwrap_or(2), style: at("style") }
    }

    /// The cue of an event. The text is the last column and may contain commas.
    fn cue(&self, line: usize, event: &str, styles: &Styles) -> Result<Cue, &'static str> {
        if self.count < COLUMNS.len() && has_all_columns(event) {
            return Self::default().cue(line, event, styles);
        }
        let fields: Vec<&str> = event.splitn(self.count, ',').collect();
        let time = |at: usize| fields.get(at).and_then(|field| milliseconds(field.trim())).ok_or(UNREADABLE_TIMES);
        let (start_ms, end_ms) = (time(self.start)?, time(self.end)?);
        if end_ms < start_ms {
            return Err(ENDS_BEFORE_START);
        }
        let text = fields.get(self.count - 1).ok_or(MISSING_COLUMNS)?;
        let of_style = || styles.settings.get(fields.get(self.style?)?.trim()).copied();
        let settings = position(text).or_else(of_style).unwrap_or_default().to_owned();
        Ok(Cue { payload: payload(text), settings, ..Cue::new(line, start_ms, end_ms) })
    }
}

/// Returns true if an event has the usual [`COLUMNS`]. Matroska stores all of them, even if the header names fewer.
fn has_all_columns(event: &str) -> bool {
    let fields: Vec<&str> = event.splitn(COLUMNS.len(), ',').collect();
    let [_, start, end, _, _, left, right, vertical, _, _] = fields[..] else { return false };
    [start, end].iter().all(|time| milliseconds(time.trim()).is_some())
        && [left, right, vertical].iter().all(|margin| margin.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Tags that exist in both ASS and `WebVTT`.
const TAGS: [&str; 3] = ["b", "i", "u"];

/// The style of a piece of text, as far as `WebVTT` supports it.
#[derive(Debug, Default)]
struct Style {
    /// One entry for each of [`TAGS`].
    is_on: [bool; TAGS.len()],
    is_drawing: bool,
}

impl Style {
    /// Applies the commands between two braces, such as `\i1\pos(10,20)`.
    fn apply(&mut self, commands: &str) {
        self.is_drawing = drawing_state(commands).unwrap_or(self.is_drawing);
        for command in commands.split('\\').skip(1).map(str::trim) {
            if command.starts_with('r') {
                self.is_on = Default::default();
            }
            for (tag, is_on) in TAGS.iter().zip(&mut self.is_on) {
                match command.strip_prefix(tag) {
                    Some("0") => *is_on = false,
                    Some("1") => *is_on = true,
                    _ => {}
                }
            }
        }
    }

    fn write(&self, text: &str, out: &mut String) {
        if self.is_drawing || text.is_empty() {
            return;
        }
        let is_shown = !text.trim().is_empty();
        let tags = TAGS.iter().zip(self.is_on).filter(|(_, is_on)| *is_on && is_shown).map(|(tag, _)| tag);
        out.extend(tags.clone().map(|tag| format!("<{tag}>")));
        let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
        out.push_str(&text.replace("\\N", "\n").replace("\\n", "\n").replace("\\h", "\u{a0}"));
        out.extend(tags.rev().map(|tag| format!("</{tag}>")));
    }
}

/// Converts the text of an event to the text of a `WebVTT` cue.
fn payload(text: &str) -> String {
    let (mut out, mut style, mut rest) = (String::with_capacity(text.len()), Style::default(), text);
    while let Some((plain, more)) = rest.split_once('{') {
        let Some((commands, after)) = more.split_once('}') else { break };
        style.write(plain, &mut out);
        style.apply(commands);
        rest = after;
    }
    style.write(rest, &mut out);
    without_empty_lines(&out)
}

/// Merges cues that have the same text and touch or overlap.
fn merge_repeated(cues: Vec<Cue>) -> Vec<Cue> {
    let mut merged: Vec<Cue> = Vec::with_capacity(cues.len());
    let mut last_index: HashMap<String, usize> = HashMap::new();
    for cue in cues {
        let earlier = last_index.get(&cue.payload).and_then(|at| merged.get_mut(*at));
        if let Some(earlier) = earlier.filter(|earlier| cue.start_ms <= earlier.end_ms) {
            earlier.end_ms = earlier.end_ms.max(cue.end_ms);
        } else {
            last_index.insert(cue.payload.clone(), merged.len());
            merged.push(cue);
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_drawings_are_removed() {
        for (event, shown) in [
            ("Hello", "Hello"),
            ("{\\p1}m 0 0 l 100 0 100 100 0 100{\\p0}", ""),
            ("{\\an7\\pos(0,0)\\p4}m 0 0 l 9 9", ""),
            ("Sign{\\p1}m 0 0 l 9 9{\\p0} here", "Sign here"),
            ("{\\pos(1,2)\\pbo3}kept", "kept"),
            ("{\\i1}a{\\b1}b{\\i0\\b0}c", "<i>a</i><b><i>b</i></b>c"),
            ("{\\k20}ka{\\k30}ra{a comment}oke", "karaoke"),
            ("one\\Ntwo\\hthree", "one\ntwo\u{a0}three"),
            ("1 < 2 & {open", "1 &lt; 2 &amp; {open"),
        ] {
            assert_eq!(payload(event), shown, "{event}");
        }
    }

    #[test]
    fn layers_and_frames_of_one_sign_become_one_cue() {
        let file = "[Script Info]\n[Events]\nFormat: Start, End, Text\n\
            Dialogue: 0:00:01.00,0:00:02.00,{\\blur3}Sign\nDialogue: 0:00:01.00,0:00:02.00,Sign\n\
            Dialogue: 0:00:02.00,0:00:02.04,Sign\nComment: 0:00:03.00,0:00:04.00,not this\n\
            Dialogue: 0:00:05.00,0:00:06.00,Sign, again\nDialogue: soon,0:00:06.00,lost\n";
        let mut warnings = Warnings::default();
        let cues = parse(file, &mut warnings);
        let cues: Vec<_> = cues.iter().map(|cue| (cue.start_ms, cue.end_ms, &*cue.payload)).collect();
        assert_eq!(cues, [(1000, 2040, "Sign"), (5000, 6000, "Sign, again")]);
        assert_eq!(warnings.first_error(), Some((9, UNREADABLE_TIMES)));
    }
}
