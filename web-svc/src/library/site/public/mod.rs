//! The site as programs see it that run no scripts: search engines, feed readers, and chats that show previews.
//!
//! They have no session and keep what they read. So everything here is made for a visitor without an account, and no address
//! contains a grant.

pub mod address;
pub(crate) mod feeds;
pub mod link_preview;
mod plain_page;
pub(crate) mod sitemap;
mod structured_data;
pub mod subject;

use quick_xml::escape::escape;

/// Escapes a text for XML and HTML, and drops the characters that XML forbids.
fn text(text: &str) -> String {
    let is_allowed = |letter: &char| matches!(letter, '\n' | '\t' | ' '..='\u{fffd}' | '\u{10000}'..);
    escape(text.chars().filter(is_allowed).collect::<String>()).into_owned()
}

/// An XML element with a text, or nothing.
fn element(name: &str, content: Option<&str>) -> String {
    content.map_or_default(|content| format!("<{name}>{}</{name}>", text(content)))
}

/// The beginning of a text on one line, with at most this many characters.
fn summary(text: &str, chars_max: usize) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if line.chars().count() <= chars_max {
        return line;
    }
    format!("{}…", line.chars().take(chars_max - 1).collect::<String>().trim_end())
}
