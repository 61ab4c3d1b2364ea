//! Converts the text of a cue to valid `WebVTT`. Converters and people mix the markup of all formats, so the same rules
//! apply to every file.

use std::borrow::Cow;

use quick_xml::escape::{partial_escape, resolve_html5_entity};

use super::cue_times::{CueTime, milliseconds};

/// The entities that every player supports.
const ENTITIES: [&str; 6] = ["&amp;", "&lt;", "&gt;", "&nbsp;", "&lrm;", "&rlm;"];
/// The length of the longest entity of HTML.
const ENTITY_BYTES_MAX: usize = 33;
/// The tags of `WebVTT` that have no annotation.
const TAGS: [&str; 6] = ["b", "c", "i", "u", "ruby", "rt"];
/// Tags of HTML that `WebVTT` cannot express.
const DROPPED_TAGS: [&str; 5] = ["font", "span", "div", "p", "s"];
/// The commands of SSA, without the digit before those for colours, and without `fn` and `r`, which a name follows.
const COMMANDS: [&str; 43] = [
    "a", "alpha", "an", "b", "be", "blur", "bord", "c", "clip", "fad", "fade", "fax", "fay", "fe", "fr", "frx", "fry",
    "frz", "fs", "fsc", "fscx", "fscy", "fsp", "i", "iclip", "k", "kf", "ko", "kt", "move", "org", "p", "pbo", "pos",
    "q", "s", "shad", "t", "u", "xbord", "xshad", "ybord", "yshad",
];

/// Keeps the tags that `WebVTT` supports, drops colours and positions, and escapes everything else. The result has no
/// empty lines.
pub(super) fn payload(marked: &str) -> String {
    // `\N` breaks a line in SSA, but not in `C:\Notes`.
    let has_path = marked.contains(":\\") || marked.contains("\\\\");
    let paired = paired_tags(marked);
    let (mut text, mut rest) = (String::with_capacity(marked.len()), marked);
    while let Some(at) = rest.find(|c| matches!(c, '&' | '<' | '>' | '{') || c == '\\' && !has_path) {
        let (plain, special) = rest.split_at(at);
        let (output, input_len) = convert_next(special, &paired);
        text.push_str(plain);
        text.push_str(&output);
        rest = &special[input_len..];
    }
    text.push_str(rest);
    without_empty_lines(&text)
}

/// The text of a [`payload`] without tags and entities. Writes the name of each new speaker before their words.
/// `speaker` is the person who spoke last.
pub(super) fn plain(payload: &str, speaker: &mut String) -> String {
    let mut text = String::with_capacity(payload.len());
    let mut parts = payload.split('<');
    text.extend(parts.next());
    for (tag, words) in parts.filter_map(|part| part.split_once('>')) {
        if let Some((_, name)) = tag.split_once(' ').filter(|(_, name)| tag.starts_with('v') && name != speaker) {
            name.clone_into(speaker);
            if !words.trim_start().starts_with(&format!("{name}:")) {
                text.extend([" ", name, ": "]);
            }
        }
        text.push_str(words);
    }
    let characters = ["&", "<", ">", " ", "", ""];
    // `&amp;` comes last, so that its result is not read again.
    ENTITIES.into_iter().zip(characters).rev().fold(text, |text, (entity, character)| {
        if text.contains(entity) { text.replace(entity, character) } else { text }
    })
}

/// Removes the times of single words from a [`payload`].
pub(super) fn without_word_times(payload: &str) -> String {
    let mut parts = payload.split('<');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once('>') {
            Some((tag, words)) if milliseconds(tag).is_some() => text.push_str(words),
            _ => text.extend(["<", part]),
        }
    }
    without_empty_lines(&text)
}

/// Removes empty lines, because they would end a cue.
pub(super) fn without_empty_lines(text: &str) -> String {
    let lines: Vec<&str> = text.lines().map(str::trim_end).filter(|line| !line.trim().is_empty()).collect();
    lines.join("\n")
}

/// The `WebVTT` setting for the first alignment command of SSA in a text, such as `{\an8}`.
pub(super) fn position(text: &str) -> Option<&'static str> {
    let blocks = text.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0));
    let mut commands = blocks.flat_map(|block| block.split('\\').skip(1)).map(str::trim);
    // With coordinates, the alignment only names the corner of the text that is placed there.
    if commands.clone().any(|command| command.starts_with("pos(") || command.starts_with("move(")) {
        return Some("");
    }
    commands.find_map(|command| match command.strip_prefix("an") {
        Some(number) => Some(alignment(number.parse().ok()?, false)),
        None => Some(alignment(command.strip_prefix('a')?.parse().ok()?, true)),
    })
}

/// The `WebVTT` setting for the height of an alignment. ASS numbers them like a keypad; the older SSA does not.
pub(super) fn alignment(number: u8, is_ssa: bool) -> &'static str {
    match (number, is_ssa) {
        (7..=9, false) | (5..=7, true) => "line:0",
        (4..=6, false) | (9..=11, true) => "line:45%",
        _ => "",
    }
}

/// Returns true if SSA commands begin a drawing (`\p1`), whose coordinates must not be shown, and false if they end one
/// (`\p0`). `None` if they do neither.
pub(super) fn drawing_state(commands: &str) -> Option<bool> {
    let mut scales = commands.rsplit('\\').filter_map(|command| command.strip_prefix('p')?.trim().parse::<u32>().ok());
    scales.next().map(|scale| scale > 0)
}

/// Those of the [`DROPPED_TAGS`] that a text opens and closes. A single one is a word, as in a lesson about HTML.
fn paired_tags(text: &str) -> Vec<&'static str> {
    if !text.contains("</") {
        return Vec::new();
    }
    let text = text.to_ascii_lowercase().replace("</ ", "</");
    let is_paired = |name: &&str| text.contains(&format!("<{name}")) && text.contains(&format!("</{name}"));
    DROPPED_TAGS.into_iter().filter(is_paired).collect()
}

/// Converts the first tag, command, entity or character of a text. Also returns its length in the text, in bytes.
fn convert_next(text: &str, paired: &[&str]) -> (String, usize) {
    let found = match text.as_bytes() {
        [b'&', ..] => entity(text),
        [b'<', ..] => tag(text, paired),
        [b'{', ..] => command(text),
        [b'\\', b'N', ..] => Some(("\n".to_owned(), 2)),
        [b'\\', b'h', next, ..] if !next.is_ascii_lowercase() => Some(("&nbsp;".to_owned(), 2)),
        _ => None,
    };
    found.unwrap_or_else(|| (partial_escape(text.get(..1).unwrap_or_default()).into_owned(), 1))
}

/// Replaces an entity of HTML by its character, because many players know only the [`ENTITIES`].
fn entity(text: &str) -> Option<(String, usize)> {
    let len = text.bytes().take(ENTITY_BYTES_MAX).position(|byte| byte == b';')? + 1;
    let entity = &text[..len];
    if ENTITIES.contains(&entity) {
        return Some((entity.to_owned(), len));
    }
    let name = &entity[1..len - 1];
    let characters = match name.strip_prefix('#') {
        Some(number) => Cow::Owned(numbered_character(number)?),
        None => Cow::Borrowed(resolve_html5_entity(name)?),
    };
    Some((partial_escape(characters).into_owned(), len))
}

fn numbered_character(number: &str) -> Option<String> {
    let (digits, radix) = number.strip_prefix(['x', 'X']).map_or((number, 10), |digits| (digits, 16));
    Some(match char::from_u32(u32::from_str_radix(digits, radix).ok()?)? {
        // HTML reads these numbers as Windows does: `&#146;` is an apostrophe.
        c @ '\u{80}'..='\u{9f}' => encoding_rs::WINDOWS_1252.decode(&[u8::try_from(c).ok()?]).0.into_owned(),
        c if c.is_control() && c != '\n' || c == '\u{feff}' => " ".to_owned(),
        c => c.to_string(),
    })
}

/// Converts a tag. Returns `None` for everything that only looks like one, such as `a <b and c> d`.
fn tag(text: &str, paired: &[&str]) -> Option<(String, usize)> {
    let inside = inside(text, b'>')?;
    let len = inside.len() + 2;
    if inside.contains('.')
        && let Some(time_ms) = milliseconds(inside)
    {
        return Some((format!("<{}>", CueTime(time_ms)), len));
    }
    // Translation programs write `</ i>`. A dash at the end would form an arrow.
    let inside = inside.trim_end_matches(|c: char| c.is_whitespace() || c == '/' || c == '-');
    let (slash, inside) = inside.strip_prefix('/').map_or(("", inside), |rest| ("/", rest.trim_start()));
    let (name, annotation) = inside.split_once(char::is_whitespace).unwrap_or((inside, ""));
    let (name, classes) = name.split_at(name.find('.').unwrap_or(name.len()));
    let is_name = |text: &str| text.chars().all(|c| c.is_alphanumeric() || matches!(c, '.' | '-' | '_' | '#'));
    let output = match (name.to_ascii_lowercase().as_str(), annotation.trim()) {
        _ if !is_name(classes) => return None,
        ("br", "") => "\n".to_owned(),
        ("em", "") => format!("<{slash}i>"),
        ("strong", "") => format!("<{slash}b>"),
        (name, "") if TAGS.contains(&name) || matches!(name, "v" | "lang") => format!("<{slash}{name}{classes}>"),
        ("lang", language) if slash.is_empty() && is_name(language) => format!("<lang{classes} {language}>"),
        ("v", speaker) if slash.is_empty() => {
            format!("<v{classes} {}>", payload(speaker).replace('\n', " ").trim_end_matches([' ', '-']))
        }
        (name, attributes) if DROPPED_TAGS.contains(&name) && attributes.contains('=') => String::new(),
        (name, "") if name == "font" || paired.contains(&name) => String::new(),
        _ => return None,
    };
    Some((output, len))
}

/// Removes a command of SSA, such as `{\an8}`, or of `MicroDVD`, such as `{y:i}`. A drawing is removed with the command
/// that begins it.
fn command(text: &str) -> Option<(String, usize)> {
    let inside = inside(text, b'}').filter(|inside| is_command(inside))?;
    let len = inside.len() + 2;
    let drawing = text.get(len..).filter(|_| drawing_state(inside) == Some(true)).unwrap_or_default();
    Some((String::new(), len + drawing.find("{\\p0").unwrap_or(drawing.len())))
}

fn is_command(inside: &str) -> bool {
    if let Some(commands) = inside.strip_prefix('\\') {
        return commands.split('\\').map(str::trim).all(is_ssa_command);
    }
    let inside = inside.to_ascii_lowercase();
    matches!(inside.as_str(), "y:i" | "y:b" | "y:u") || inside.starts_with("c:$") && !inside.contains(' ')
}

/// Returns false for formulas, such as `\pi`, `\alpha` or `\rho`.
fn is_ssa_command(command: &str) -> bool {
    let command = command.trim_start_matches(['1', '2', '3', '4']);
    let (name, arguments) = command.split_at(command.find(|c: char| !c.is_ascii_lowercase()).unwrap_or(command.len()));
    match name {
        "" => arguments.is_empty() || arguments.starts_with('K'),
        "alpha" => !arguments.is_empty(),
        "r" => true,
        // Only the names of fonts and lists of arguments contain spaces.
        _ => {
            name.starts_with("fn") || COMMANDS.contains(&name) && (!arguments.contains(' ') || arguments.contains('('))
        }
    }
}

/// The text between the first character and the next `end` on the same line.
fn inside(text: &str, end: u8) -> Option<&str> {
    let text = text.get(1..)?;
    // The search ends at the next character that could begin a tag, so that no part of a long line is searched twice.
    let at = text.bytes().position(|byte| byte == end || matches!(byte, b'\n' | b'<' | b'{'))?;
    (text.as_bytes()[at] == end).then(|| &text[..at])
}

#[cfg(test)]
mod tests {
    use super::payload;

    #[test]
    fn tags_of_webvtt_are_kept_and_others_escaped_or_removed() {
        for (subrip, webvtt) in [
            ("<i>Hello</i>, <B>you</B>", "<i>Hello</i>, <b>you</b>"),
            ("<i>Hello</ i>, <font color=\"red\">you</ font>", "<i>Hello</i>, you"),
            ("<font color=\"#ff0000\" size=3>red</font>", "red"),
            ("{\\an8}{\\fad(200,200)}above", "above"),
            ("{\\an7\\p1}m 0 0 l 9 9{\\p0}{\\i1}text", "text"),
            ("Tom & Jerry, AT&amp;T, 1 < b > 0", "Tom &amp; Jerry, AT&amp;T, 1 &lt; b &gt; 0"),
            ("<script>alert(1)</script>", "&lt;script&gt;alert(1)&lt;/script&gt;"),
            ("<i onclick=x>a</i>", "&lt;i onclick=x&gt;a</i>"),
            ("{curly} <3 a --> b", "{curly} &lt;3 a --&gt; b"),
            ("one<br/>two", "one\ntwo"),
            ("<V.loud Sam & Kim>text</v>", "<v.loud Sam &amp; Kim>text</v>"),
            ("<c.bg_Blue><ruby>漢<rt>かん</rt></ruby></c>", "<c.bg_Blue><ruby>漢<rt>かん</rt></ruby></c>"),
            ("<lang pt-BR>um</lang><00:01.5> dois", "<lang pt-BR>um</lang><00:00:01.500> dois"),
            ("<span style=\"color:red\"><em>sì</em></span>", "<i>sì</i>"),
            ("si a <b et c> d, <font froid>", "si a &lt;b et c&gt; d, &lt;font froid&gt;"),
            ("{Y:i}{c:$0000ff}raz\\Ndwa,\\hTrzy", "raz\ndwa,&nbsp;Trzy"),
            ("C:\\Notes {\\pi ist irrational} {y:z}", "C:\\Notes {\\pi ist irrational} {y:z}"),
            ("un <div> ou un <span>, puis </p>", "un &lt;div&gt; ou un &lt;span&gt;, puis &lt;/p&gt;"),
            ("<P>e^{\\pi} = \\frac{\\alpha}{\\rho}</p>", "e^{\\pi} = \\frac{\\alpha}{\\rho}"),
            ("{\\1c&HFF&\\alpha&H80&\\fnComic Sans\\rTop\\t(0, 9,\\frz3)}tak", "tak"),
            ("L&#39;&eacute;t&#xE9; &laquo;d&#146;or&raquo;", "L'été «d’or»"),
            ("&#60;b&#62; &amp;lt; &nope; R&D; &#0;.", "&lt;b&gt; &amp;lt; &amp;nope; R&amp;D;  ."),
        ] {
            assert_eq!(payload(subrip), webvtt, "{subrip}");
        }
        // The longest possible file of nothing but opening characters. It would take many minutes to search for the end
        // of each of them.
        let longest = 2 << 20;
        assert_eq!(payload(&"<".repeat(longest)).len(), longest * "&lt;".len());
        assert_eq!(payload(&"{".repeat(longest)).len(), longest);
        assert_eq!(payload("a  \n{\\an8}\n\nb"), "a\nb");
    }
}
