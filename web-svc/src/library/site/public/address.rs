//! The addresses of the web page. Its own router is `web-svc/ui/src/utilities/routing/route.ts`, and a test compares the two.

use http::request::Parts;
use triton_accounts::{Action, links::collection_link_key, may_collection};
use triton_api::{CollectionId, StreamId, VideoId};
use triton_metadata::store::StoreError;
use triton_records::RecordKey;

use crate::library::{
    Library,
    access::{stream_access::is_stream_visible, visible_video},
    links::{link_key, stream_links},
};

/// The pages without a subject, except those that search engines should list.
const TOOLS: &str = "account activity classes history login machines moderation people platforms questions record saved search settings \
                     setup streams studio trash upload webhooks year-end";
/// The folders of pages that check the rest of their address themselves.
const TOOL_FOLDERS: &str = "confirm help invite lti password unsubscribe";

/// The page that a path leads to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Address<'a> {
    Home,
    About,
    /// The list of all videos, collections or channels.
    List(&'a str),
    /// A page for people who use the site, not for search engines.
    Tool,
    Video(VideoId),
    Collection(CollectionId),
    Stream(StreamId),
    /// A page for the managers of a video, a collection or a stream.
    ToolFor(Box<Self>),
    Channel(&'a str),
    /// A guest link or a hand-in link, with the key of its record.
    Link(RecordKey),
    Unknown,
}

impl<'a> Address<'a> {
    /// Reads a path without its leading slash.
    pub fn of(path: &'a str) -> Self {
        Self::of_parts(&path.trim_end_matches('/').split('/').collect::<Vec<_>>()).unwrap_or(Self::Unknown)
    }

    fn of_parts(parts: &[&'a str]) -> Option<Self> {
        let is_among = |names: &str, name: &str| names.split(' ').any(|known| known == name);
        Some(match *parts {
            [""] => Self::Home,
            ["about"] => Self::About,
            [list @ ("videos" | "collections" | "channels")] => Self::List(list),
            [name] if is_among(TOOLS, name) => Self::Tool,
            [folder, ..] if is_among(TOOL_FOLDERS, folder) => Self::Tool,
            [name] => Self::Channel(handle_in(name)?),
            ["v" | "embed", id] => Self::Video(id.parse().ok()?),
            ["c", id] | ["embed", "c", id] => Self::Collection(id.parse().ok()?),
            ["live", id] => Self::Stream(id.parse().ok()?),
            ["v", id, "edit" | "cut" | "statistics"] => Self::ToolFor(Box::new(Self::Video(id.parse().ok()?))),
            ["c", id, "statistics"] => Self::ToolFor(Box::new(Self::Collection(id.parse().ok()?))),
            ["streams", id] => Self::ToolFor(Box::new(Self::Stream(id.parse().ok()?))),
            ["s", token] | ["embed", "s", token] => Self::Link(link_key(token)),
            ["cs" | "hand-in", token] | ["embed", "cs", token] => Self::Link(collection_link_key(token)),
            ["l", token] => Self::Link(stream_links::target_key(token)),
            _ => return None,
        })
    }

    /// Returns true if the page has something to show to the sender of a request, although it has no public subject.
    pub(crate) async fn exists_for(&self, app: &Library, request: &Parts) -> Result<bool, StoreError> {
        let visitor = &app.accounts.visitor(request).await;
        let address = if let Self::ToolFor(subject) = self { subject } else { self };
        Ok(match address {
            Self::Home | Self::List(_) | Self::Tool => true,
            Self::Video(id) => visible_video(app, visitor, *id).await?.is_some(),
            Self::Collection(id) => {
                let collection = app.store.collection(*id).await?;
                collection.is_some_and(|found| may_collection(visitor, Action::Watch, &found.value, app.now()))
            }
            Self::Stream(id) => match app.store.stream(*id).await? {
                Some(stream) => is_stream_visible(app, visitor, &stream.value).await?,
                None => false,
            },
            Self::Link(key) => app.store.get::<serde::de::IgnoredAny>(key).await?.is_some(),
            Self::About | Self::Channel(_) | Self::ToolFor(_) | Self::Unknown => false,
        })
    }
}

/// The handle in a part of a path such as `@anna`. Some programs encode the `@`.
pub(crate) fn handle_in(part: &str) -> Option<&str> {
    let handle = part.strip_prefix('@').or_else(|| part.strip_prefix("%40"))?;
    // An address at the end of a sentence is often copied with the full stop.
    Some(handle.strip_suffix('.').unwrap_or(handle))
}
