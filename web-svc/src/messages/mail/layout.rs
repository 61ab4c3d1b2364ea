//! Makes a message with a plain and an HTML part. Every text passes through here, so titles and names stay text.

use lettre::{
    Message,
    message::{
        Mailbox, MultiPart,
        header::{HeaderName, HeaderValue},
    },
};
use quick_xml::escape::escape;
use triton_http::ApiError;

use super::smtp::Smtp;
use crate::base::catalogue::Catalogue;

const SUBJECT_CHARS_MAX: usize = 150;
/// French has them inside of quotes and before colons.
const NO_BREAK_SPACES: [char; 2] = ['\u{a0}', '\u{202f}'];
const BODY_STYLE: &str =
    "margin:0 auto;max-width:560px;padding:24px;font:16px/1.5 system-ui,sans-serif;overflow-wrap:anywhere";
const BUTTON_STYLE: &str =
    "display:inline-block;padding:10px 20px;border-radius:8px;background:#1f2937;color:#fff;text-decoration:none";

pub(super) struct Mail {
    pub(super) to: String,
    pub(super) catalogue: &'static Catalogue,
    pub(super) subject: String,
    pub(super) blocks: Vec<Block>,
    /// The address to which mail programs post to unsubscribe.
    pub(super) one_click_url: Option<String>,
}

pub(super) enum Block {
    Text(String),
    Quote(String),
    Link {
        label: String,
        url: String,
    },
    Button {
        label: String,
        url: String,
    },
    /// Small print with a link.
    Footer {
        label: String,
        url: String,
    },
}

impl Mail {
    /// `id` is the same for each attempt, so that mail programs can drop doubles.
    pub(super) fn message(&self, smtp: &Smtp, site: &str, id: &str) -> Result<Message, ApiError> {
        let name = smtp.from.name.clone().unwrap_or_else(|| header_text(site));
        let header = |name, value: &str| HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned());
        let mut builder = Message::builder()
            .from(Mailbox::new(Some(name), smtp.from.email.clone()))
            .to(Mailbox::new(None, self.to.parse().map_err(ApiError::internal)?))
            .subject(header_text(&self.subject))
            .message_id(Some(format!("<{id}@{}>", smtp.from.email.domain())))
            .raw_header(header("Auto-Submitted", "auto-generated"));
        if let Some(url) = &self.one_click_url {
            builder = builder
                .raw_header(header("List-Unsubscribe", &format!("<{url}>")))
                .raw_header(header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click"));
        }
        builder
            .multipart(MultiPart::alternative_plain_html(self.plain(site), self.html(site)))
            .map_err(ApiError::internal)
    }

    fn plain(&self, site: &str) -> String {
        let paragraph = |block: &Block| match block {
            Block::Text(text) => one_line(text),
            Block::Quote(text) => format!("> {}", one_line(text)),
            Block::Link { label, url } | Block::Button { label, url } | Block::Footer { label, url } => {
                format!("{}\n{url}", one_line(label))
            }
        };
        let paragraphs: Vec<String> = self.blocks.iter().map(paragraph).collect();
        format!("{}\n\n-- \n{}\n", paragraphs.join("\n\n"), one_line(site))
    }

    fn html(&self, site: &str) -> String {
        let safe = |text: &str| escape(one_line(text)).into_owned();
        let link = |label: &str, url: &str, style: &str| {
            format!(r#"<a href="{}" style="{style}">{}</a>"#, safe(url), safe(label))
        };
        let paragraph = |block: &Block| match block {
            Block::Text(text) => format!("<p>{}</p>", safe(text)),
            Block::Quote(text) => {
                format!(r#"<p style="padding-left:12px;border-left:3px solid #bbb">{}</p>"#, safe(text))
            }
            Block::Link { label, url } => format!("<p>{}</p>", link(label, url, "font-weight:600")),
            Block::Button { label, url } => format!("<p>{}</p>", link(label, url, BUTTON_STYLE)),
            Block::Footer { label, url } => {
                format!(r#"<p style="margin-top:32px">{}</p>"#, link(label, url, "font-size:13px;color:#666"))
            }
        };
        let paragraphs: Vec<String> = self.blocks.iter().map(paragraph).collect();
        format!(
            "<!doctype html>\n<html lang=\"{}\">\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width\">\n\
             <body><div style=\"{BODY_STYLE}\">\n<h1 style=\"font-size:20px\">{}</h1>\n{}\n</div></body>\n</html>\n",
            self.catalogue.language(),
            safe(site),
            paragraphs.join("\n")
        )
    }
}

/// Without line breaks, a title cannot pose as a header or as a paragraph of ours.
fn one_line(text: &str) -> String {
    let separates =
        |letter: char| (letter.is_whitespace() || letter.is_control()) && !NO_BREAK_SPACES.contains(&letter);
    let words = text.split(separates);
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

fn header_text(text: &str) -> String {
    // Mail programs would decode `=?utf-8?q?…?=` in a title. A word joiner prevents this, and is invisible.
    let mut line = one_line(text).replace("=?", "=\u{2060}?");
    if let Some((end, _)) = line.char_indices().nth(SUBJECT_CHARS_MAX) {
        line.replace_range(end.., "…");
    }
    line
}
