//! TTML, also called DFXP: the XML format of caption services and broadcasters. Each `<p>` is a cue.

use std::{collections::HashMap, time::Duration};

use quick_xml::{
    Reader,
    events::{BytesStart, Event},
};
use triton_api::rest::caption::{CaptionWarning, CaptionWarningKind, CaptionWarningReason};

use crate::{
    Cue, Warnings,
    cue_times::{ENDS_BEFORE_START, milliseconds},
};

/// Later times are errors. The limit also keeps sums of times small.
const TIME_MS_MAX: u64 = 1000 * 3_600_000;
/// A region is at the top if it begins in this many percent of the picture's height.
const TOP_PERCENT_MAX: f64 = 25.0;

const UNREADABLE_TIMES: &str = "the times are missing or not readable. They look like begin=\"00:00:01.000\" \
                                end=\"00:00:04.000\".";
const OUTSIDE_PARAGRAPH: &str = "this text is not inside a <p> with times.";
const DAMAGED: &str = "the XML is damaged here, so the rest of the file was left out. Correct it and send it again. \
                       In the text of a caption, write < as &lt;.";

/// Returns true if the root element of the file is that of TTML.
pub(super) fn is_ttml(text: &str) -> bool {
    let mut reader = Reader::from_str(text);
    loop {
        match reader.read_event() {
            Ok(Event::Start(root) | Event::Empty(root)) => return root.local_name().into_inner() == "tt",
            Ok(Event::Text(text)) if text.trim().is_empty() => {}
            Ok(Event::Decl(_) | Event::Comment(_) | Event::PI(_) | Event::DocType(_)) => {}
            _ => return false,
        }
    }
}

/// Parses the cues of a TTML file, up to the first damage in its XML.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Vec<Cue> {
    let text = with_escaped_less_than(text);
    let mut reader = Reader::from_str(&text);
    reader.config_mut().allow_dangling_amp = true;
    reader.config_mut().expand_empty_elements = true;
    let (mut parser, mut line, mut position) = (Parser::default(), 1, 0);
    loop {
        let is_intact = match reader.read_event() {
            Ok(Event::Eof) => break,
            Ok(event) => parser.add(&event, line, warnings).is_some(),
            Err(_) => false,
        };
        if !is_intact {
            let (kind, reason) = (CaptionWarningKind::LineOmitted, Some(CaptionWarningReason::RestOmitted));
            warnings.add_error(line, DAMAGED);
            warnings
                .add_with_details(CaptionWarning { kind, line: Some(line), reason }, format!("Line {line}: {DAMAGED}"));
            break;
        }
        let next = usize::try_from(reader.buffer_position()).unwrap_or(text.len());
        line += text.get(position..next).unwrap_or_default().matches('\n').count();
        position = next;
    }
    parser.end_paragraph(warnings);
    parser.cues
}

/// Escapes each `<` that cannot begin a tag, as in `p < 0.05`.
fn with_escaped_less_than(text: &str) -> String {
    let mut parts = text.split('<');
    let mut escaped = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_tag = part.starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '/' | '!' | '?'));
        escaped.extend([if is_tag { "<" } else { "&lt;" }, part]);
    }
    escaped
}

/// The attributes of an element, by their names without a prefix.
type Attributes = HashMap<String, String>;

/// The properties that an element passes on to its children.
#[derive(Debug, Clone, Copy, Default)]
struct Scope {
    /// The times of children count from here.
    begin_ms: u64,
    end_ms: Option<u64>,
    has_unreadable_times: bool,
    style: Style,
    /// The element contains styles or descriptions.
    is_hidden: bool,
    is_in_paragraph: bool,
}

#[derive(Debug, Clone, Copy, Default)]
struct Style {
    is_italic: bool,
    is_at_top: bool,
    keeps_line_ends: bool,
}

/// The paragraph that is being read.
#[derive(Debug)]
struct Paragraph {
    line: usize,
    text: String,
    /// Words can have times of their own. The cue lasts from the earliest to the latest of them.
    begin_ms: u64,
    end_ms: Option<u64>,
    has_unreadable_times: bool,
    is_at_top: bool,
}

#[derive(Debug, Default)]
struct Parser {
    cues: Vec<Cue>,
    scopes: Vec<Scope>,
    paragraph: Option<Paragraph>,
    /// The styles and regions by their ids.
    styles: HashMap<String, Style>,
    frames_per_second: f64,
    ticks_per_second: f64,
}

impl Parser {
    /// Returns `None` if the XML is damaged.
    fn add(&mut self, event: &Event, line: usize, warnings: &mut Warnings) -> Option<()> {
        match event {
            Event::Start(element) => self.begin(element, line)?,
            Event::End(_) => {
                self.scopes.pop();
                if !self.scope().is_in_paragraph {
                    self.end_paragraph(warnings);
                }
            }
            Event::Text(text) => self.add_text(text, line, warnings),
            Event::CData(text) => self.add_text(text, line, warnings),
            Event::GeneralRef(name) => self.add_text(&format!("&{};", &**name), line, warnings),
            _ => {}
        }
        Some(())
    }

    fn scope(&self) -> Scope {
        self.scopes.last().copied().unwrap_or_default()
    }

    fn begin(&mut self, element: &BytesStart, line: usize) -> Option<()> {
        let mut attributes = Attributes::new();
        for attribute in element.attributes().with_checks(false) {
            let attribute = attribute.ok()?;
            attributes.insert(attribute.key.local_name().into_inner().to_owned(), attribute.value.trim().to_owned());
        }
        let name = element.local_name().into_inner();
        if name == "tt" {
            self.read_rates(&attributes);
        }
        let mut scope = self.timed(self.scope(), &attributes);
        scope.style = self.styled(scope.style, &attributes);
        scope.is_hidden |= matches!(name, "head" | "metadata" | "image" | "data");
        match (name, attributes.get("id"), &mut self.paragraph) {
            ("style" | "region", Some(id), _) => drop(self.styles.insert(id.clone(), scope.style)),
            ("br", _, Some(paragraph)) => paragraph.text.push('\n'),
            ("p", _, None) if !scope.is_hidden => {
                scope.is_in_paragraph = true;
                let (text, begin_ms, is_at_top) = (String::new(), u64::MAX, scope.style.is_at_top);
                self.paragraph =
                    Some(Paragraph { line, text, begin_ms, end_ms: None, has_unreadable_times: false, is_at_top });
            }
            _ => {}
        }
        self.scopes.push(scope);
        Some(())
    }

    fn add_text(&mut self, text: &str, line: usize, warnings: &mut Warnings) {
        let (scope, has_words) = (self.scope(), !text.trim().is_empty());
        if scope.is_hidden {
            return;
        }
        let Some(paragraph) = &mut self.paragraph else {
            if has_words {
                let indent = &text[..text.len() - text.trim_start().len()];
                warnings.skipped(line + indent.matches('\n').count(), OUTSIDE_PARAGRAPH);
            }
            return;
        };
        let text = if scope.style.keeps_line_ends { text.to_owned() } else { text.replace('\n', " ") };
        let (open, close) = if scope.style.is_italic && has_words { ("<i>", "</i>") } else { ("", "") };
        paragraph.text.extend([open, &text, close]);
        if has_words {
            paragraph.begin_ms = paragraph.begin_ms.min(scope.begin_ms);
            paragraph.end_ms = paragraph.end_ms.max(scope.end_ms);
            paragraph.has_unreadable_times |= scope.has_unreadable_times;
        }
    }

    fn end_paragraph(&mut self, warnings: &mut Warnings) {
        let Some(paragraph) = self.paragraph.take().filter(|paragraph| !paragraph.text.trim().is_empty()) else {
            return;
        };
        match paragraph.end_ms.filter(|_| !paragraph.has_unreadable_times) {
            None => warnings.skipped(paragraph.line, UNREADABLE_TIMES),
            Some(end_ms) if end_ms < paragraph.begin_ms => warnings.skipped(paragraph.line, ENDS_BEFORE_START),
            Some(end_ms) => {
                let text = paragraph.text.replace("</i><i>", "");
                let words = |line: &str| line.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
                let settings = if paragraph.is_at_top { "line:0" } else { "" }.to_owned();
                let cue = Cue { settings, ..Cue::new(paragraph.line, paragraph.begin_ms, end_ms) };
                self.cues.push(cue.with_text(&text.lines().map(words).collect::<Vec<_>>().join("\n")));
            }
        }
    }

    /// Applies the region, the named styles, and the element's own attributes.
    fn styled(&self, mut style: Style, attributes: &Attributes) -> Style {
        let value = |name: &str| attributes.get(name).map(String::as_str);
        let ids = [value("region"), value("style")].into_iter().flatten().flat_map(str::split_whitespace);
        for named in ids.filter_map(|id| self.styles.get(id)) {
            style.is_italic |= named.is_italic;
            style.is_at_top |= named.is_at_top;
        }
        style.is_italic = value("fontStyle").map_or(style.is_italic, |value| value != "normal");
        style.keeps_line_ends = value("space").map_or(style.keeps_line_ends, |value| value == "preserve");
        if let Some(alignment) = value("displayAlign") {
            let percent = |origin: &str| origin.split_whitespace().nth(1)?.strip_suffix('%')?.parse::<f64>().ok();
            let is_high = |origin| percent(origin).is_some_and(|percent| percent < TOP_PERCENT_MAX);
            style.is_at_top = alignment == "before" && value("origin").is_none_or(is_high);
        }
        style
    }

    fn read_rates(&mut self, attributes: &Attributes) {
        let number = |name: &str| attributes.get(name)?.parse::<f64>().ok();
        let multiplier = || {
            let (numerator, denominator) = attributes.get("frameRateMultiplier")?.split_once(' ')?;
            Some(numerator.parse::<f64>().ok()? / denominator.trim().parse::<f64>().ok()?)
        };
        let frame_rate = number("frameRate").map(|rate| rate * multiplier().unwrap_or(1.0));
        // The defaults are those of the standard.
        self.frames_per_second = frame_rate.unwrap_or(30.0);
        self.ticks_per_second = number("tickRate").or(frame_rate).unwrap_or(1.0);
    }

    fn timed(&self, parent: Scope, attributes: &Attributes) -> Scope {
        let times = ["begin", "end", "dur"].map(|name| attributes.get(name).map(|time| self.milliseconds(time)));
        let has_unreadable_times = parent.has_unreadable_times || times.contains(&Some(None));
        let [begin_ms, end_ms, duration_ms] = times.map(Option::flatten);
        let begin_ms = (parent.begin_ms + begin_ms.unwrap_or(0)).min(TIME_MS_MAX);
        let end_ms = end_ms.map(|ms| parent.begin_ms + ms).or(duration_ms.map(|ms| begin_ms + ms)).or(parent.end_ms);
        Scope { begin_ms, end_ms, has_unreadable_times, ..parent }
    }

    /// Reads `00:01:02.500`, `00:01:02:12` with frames, or a number with a unit, such as `62.5s`.
    fn milliseconds(&self, time: &str) -> Option<u64> {
        let (clock_ms, seconds) = match (time.matches(':').count(), time.rsplit_once(':')) {
            (3, Some((clock, frames))) => (milliseconds(clock)?, frames.parse::<f64>().ok()? / self.frames_per_second),
            (_, Some(_)) => (milliseconds(time)?, 0.0),
            (_, None) => {
                let (number, unit) = time.split_at(time.find(char::is_alphabetic).unwrap_or(time.len()));
                let unit_seconds = match unit {
                    "h" => 3600.0,
                    "m" => 60.0,
                    "s" | "" => 1.0,
                    "ms" => 0.001,
                    "f" => self.frames_per_second.recip(),
                    "t" => self.ticks_per_second.recip(),
                    _ => return None,
                };
                (0, number.parse::<f64>().ok()? * unit_seconds)
            }
        };
        let ms = u64::try_from(Duration::try_from_secs_f64(seconds).ok()?.as_millis()).ok()?;
        clock_ms.checked_add(ms).filter(|ms| *ms <= TIME_MS_MAX)
    }
}
