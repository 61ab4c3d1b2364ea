//! `tritonctl search`.

use clap::Args;
use console::style;
use jiff::{Timestamp, tz::TimeZone};
use triton_api::{
    CollectionId, Page,
    rest::viewing::{FoundVideo, Matching, SearchQuery, SentenceSource},
};
use unicode_normalization::char::is_combining_mark;

use crate::{connection::Session, failure::Failure, quantities, table};

/// Thai is the first script in Unicode that has no spaces between words.
const FIRST_UNSPACED: char = '\u{e00}';

#[derive(Debug, Args)]
pub(crate) struct SearchCommand {
    /// A question, some words, or a date such as summer 2019. Write '"two words"' for an exact phrase
    #[arg(required = true)]
    words: Vec<String>,
    /// Search only this collection
    #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
    collection: Option<CollectionId>,
    /// Search only videos that were recorded at this time or later, such as 2026-07-12
    #[arg(long, value_name = "TIME", value_parser = quantities::start_time)]
    from: Option<Timestamp>,
    /// Search only videos that were recorded before this time
    #[arg(long, value_name = "TIME", value_parser = quantities::start_time)]
    before: Option<Timestamp>,
    /// Require all words in one sentence, or in the title and the description
    #[arg(long, conflicts_with_all = ["from", "before"])]
    plain: bool,
    /// Videos per page, 1 to 100
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100))]
    limit: u32,
    /// Show all pages instead of only the first
    #[arg(long)]
    all: bool,
}

pub(super) async fn run(session: &Session, command: SearchCommand) -> Result<(), Failure> {
    let SearchCommand { words, collection, from, before, plain, limit, all } = command;
    let q = words.join(" ");
    let mut query = SearchQuery {
        q,
        matching: (!plain).then_some(Matching::Best),
        collection,
        recorded_from: from,
        recorded_before: before,
        time_zone: TimeZone::system().iana_name().map(str::to_owned),
        limit: Some(limit),
        ..SearchQuery::default()
    };
    let first = session.client.search(&query).await?;
    let next = async |cursor| {
        query.cursor = Some(cursor);
        session.client.search(&query).await
    };
    session.output.show_pages(first, all, next, render).await
}

fn render(page: &Page<FoundVideo>) -> String {
    let mut lines = Vec::new();
    let first_partial = page.items.iter().position(|found| found.is_partial);
    for (at, FoundVideo { video, sentences, matched_words, .. }) in page.items.iter().enumerate() {
        if first_partial == Some(at) {
            lines.push("\nPartial matches:".to_owned());
        }
        lines.push(format!("{}  {}", video.id, marked(&video.title, matched_words)));
        for sentence in sentences {
            let source = if matches!(sentence.source, Some(SentenceSource::Slide)) { "[slide] " } else { "" };
            let (start, text) = (quantities::clock(sentence.start_ms), marked(&sentence.text, matched_words));
            lines.push(format!("{start:>9}  {source}{text}"));
        }
    }
    if lines.is_empty() { "Nothing found.".to_owned() } else { lines.join("\n") }
}

/// The text without control characters. In a terminal, the words are bold.
fn marked(text: &str, words: &[String]) -> String {
    let text = table::plain(text);
    let is_border = |at: usize| !(text[..at].ends_with(is_spaced_letter) && text[at..].starts_with(is_spaced_letter));
    let found = words.iter().flat_map(|word| text.match_indices(word.as_str())).map(|(at, word)| at..at + word.len());
    let whole: Vec<_> = found.filter(|word| is_border(word.start) && is_border(word.end)).collect();
    let letters: Vec<_> = text.char_indices().map(|(at, c)| (whole.iter().any(|word| word.contains(&at)), c)).collect();
    let runs = letters.chunk_by(|left, right| left.0 == right.0).map(|run| {
        let part: String = run.iter().map(|(_, c)| c).collect();
        if matches!(run, [(true, _), ..]) { style(part).bold().to_string() } else { part }
    });
    runs.collect()
}

/// Returns true for a character of a word in a script with spaces.
fn is_spaced_letter(c: char) -> bool {
    if c < FIRST_UNSPACED { c.is_alphanumeric() || is_combining_mark(c) } else { c.is_lowercase() || c.is_uppercase() }
}
