//! Finds an id in the address of a page, of the API or of media.

use reqwest::Url;

/// No address of the site has more.
const SEGMENTS_MAX: usize = 16;

/// The things that an argument can name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Video,
    Collection,
    Stream,
    Comment,
    Link,
    Platform,
    Token,
    Webhook,
}

impl Kind {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Video => "a video",
            Self::Collection => "a collection",
            Self::Stream => "a stream",
            Self::Comment => "a comment",
            Self::Link => "a guest link or hand-in link",
            Self::Platform => "a platform",
            Self::Token => "an API token",
            Self::Webhook => "a webhook",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reference {
    Id(String),
    /// The secret of a guest link or hand-in link. Only the server knows the id.
    Secret(String),
    /// The id of a video on a former platform, escaped as in its address.
    OldId(String),
}

/// Reads an id or a link. The host does not matter, because a site can have several names.
pub fn parse(text: &str, wanted: Kind) -> Result<Reference, String> {
    if !text.contains('/') {
        return Ok(Reference::Id(text.to_owned()));
    }
    let unknown = || format!("this is neither the id of {} nor its address", wanted.name());
    // A link that was copied from a sentence may include its punctuation.
    let text = text.trim().trim_start_matches(['<', '(']).trim_end_matches(['.', ',', ';', ')', '>']);
    let url = Url::parse(text).ok().filter(Url::has_host);
    let url = url.or_else(|| Url::parse(&format!("http://host/{text}")).ok()).ok_or_else(unknown)?;
    let segments: Vec<&str> = url.path().split('/').filter(|segment| !segment.is_empty()).take(SEGMENTS_MAX).collect();
    let (kind, reference) = subject(&segments).ok_or_else(unknown)?;
    let parameter = |name| url.query_pairs().find(|(key, _)| key == name).map(|(_, id)| Reference::Id(id.into_owned()));
    let found = match (wanted, &segments[..]) {
        _ if wanted == kind => Some(reference),
        (Kind::Link, _) if matches!(reference, Reference::Secret(_)) => Some(reference),
        (Kind::Link, [.., "links" | "hand-in-links", id])
        | (Kind::Comment, [.., "comments", id])
        | (Kind::Video, [.., "videos", id]) => Some(Reference::Id((*id).to_owned())),
        (Kind::Comment, _) => parameter("comment"),
        (Kind::Video, _) if kind == Kind::Collection => parameter("v"),
        _ => None,
    };
    found.ok_or_else(|| format!("this is the address of {}, but the command needs {}", kind.name(), wanted.name()))
}

/// The thing that a path shows.
fn subject(path: &[&str]) -> Option<(Kind, Reference)> {
    let id = |kind, id: &str| Some((kind, Reference::Id(id.to_owned())));
    let secret = |kind, secret: &str| Some((kind, Reference::Secret(secret.to_owned())));
    match path {
        ["lti", "c", course, page @ ..] => subject(page).or_else(|| id(Kind::Collection, course)),
        ["v" | "videos" | "uploads" | "media", name, ..] | ["embed", name] => id(Kind::Video, name),
        ["old", old_id @ ..] if !old_id.is_empty() => Some((Kind::Video, Reference::OldId(old_id.join("/")))),
        ["c" | "collections", name, ..] => id(Kind::Collection, name),
        ["live" | "streams", name, ..] => id(Kind::Stream, name),
        ["platforms", name, ..] => id(Kind::Platform, name),
        ["tokens", name, ..] => id(Kind::Token, name),
        ["webhooks", name, ..] => id(Kind::Webhook, name),
        ["s" | "links", name] => secret(Kind::Video, name),
        ["cs" | "collection-links", name] => secret(Kind::Collection, name),
        ["l" | "stream-links", name] => secret(Kind::Stream, name),
        ["hand-in" | "hand-in-links", name] => secret(Kind::Link, name),
        // Prefixes such as `/api/v1`, `/embed` and the grant for restricted media.
        [_, rest @ ..] => subject(rest),
        [] => None,
    }
}
