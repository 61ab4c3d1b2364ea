//! The RSS feed of a public collection.

use axum::{extract::State, response::IntoResponse};
use http::{HeaderMap, header};
use jiff::{fmt::rfc2822, tz::TimeZone};
use quick_xml::escape::escape;
use triton_accounts::{Identity, is_visible, may_download};
use triton_api::{
    CollectionId,
    rest::{
        collection::route,
        video::{Visibility, route::EPISODE},
    },
};
use triton_http::{ApiError, public_url::page_address};
use triton_metadata::store::EntryListing;
use triton_records::VideoRecord;

use crate::library::{
    Library,
    access::{AuthorizedCollection, Watch, visible_video},
    collections::entries,
    playback::episode::Episode,
    site,
};

/// The number of videos in a feed.
const ITEMS_MAX: usize = 200;

/// Get the RSS feed of a public collection.
///
/// It has the 200 newest videos that everybody finds in the collection. Podcast apps get those that allow downloads,
/// as MP4, MP3 or M4A files.
#[utoipa::path(
    get, path = route::FEED, tag = "collections", operation_id = "showFeed", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The feed.", content_type = "application/rss+xml", body = String),
        (status = 404, description = "The collection does not exist, or is not public."),
    )
)]
pub(super) async fn feed(
    State(app): State<Library>,
    AuthorizedCollection { collection, .. }: AuthorizedCollection<Watch>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ApiError> {
    if collection.visibility != Visibility::Public {
        return Err(ApiError::not_found("Only public collections have a feed."));
    }
    let origin = page_address(app.public_url.as_deref(), &headers, "");
    // Feed readers have no session. So the editors see the same feed as they do.
    let mut videos = entries::listed(&app, &Identity::ANYBODY, &collection, EntryListing::default()).await?;
    videos.retain(|video| video.duration_ms.is_some());
    videos.sort_unstable_by_key(|video| video.id);
    let (mut items, mut oldest_poster) = (String::new(), None);
    for listed in videos.iter().rev().take(ITEMS_MAX) {
        let Some(video) = visible_video(&app, &Identity::ANYBODY, listed.id).await? else { continue };
        // The addresses in a feed have no grant, which a loan needs.
        let home = app.store.home_of(&video).await?;
        let is_open = is_visible(&Identity::ANYBODY, &video, home.as_ref(), app.now());
        let has_file = may_download(&Identity::ANYBODY, &video, home.as_ref(), app.now());
        items.push_str(&item(&video, is_open, has_file, &origin));
        oldest_poster = video.poster_path().filter(|_| is_open).or(oldest_poster);
    }
    let (id, title, description) = (collection.id, text(&collection.title), text(&collection.description));
    let (origin, own_path) = (text(&origin), route::FEED.replace("{id}", &id.to_string()));
    let logo = site::read(&app.store).await?.logo.map(|logo| logo.url);
    let image = oldest_poster.or(logo).map_or_else(String::new, |path| {
        let url = format!("{origin}{}", text(&path));
        format!(
            "<image><url>{url}</url><title>{title}</title><link>{origin}/c/{id}</link></image>\n\
             <itunes:image href=\"{url}\"/>\n"
        )
    });
    let feed = format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<rss version="2.0" xmlns:atom="http://www.w3.org/2005/Atom" xmlns:media="http://search.yahoo.com/mrss/" xmlns:itunes="http://www.itunes.com/dtds/podcast-1.0.dtd">
<channel>
<title>{title}</title>
<link>{origin}/c/{id}</link>
<description>{description}</description>
<atom:link href="{origin}{own_path}" rel="self" type="application/rss+xml"/>
{image}{items}</channel>
</rss>
"#
    );
    Ok(([(header::CONTENT_TYPE, "application/rss+xml; charset=utf-8"), (header::CACHE_CONTROL, "no-cache")], feed))
}

fn item(video: &VideoRecord, is_open: bool, has_file: bool, origin: &str) -> String {
    let (id, title, origin) = (video.id, text(&video.title), text(origin));
    // Readers take a description for HTML.
    let description = text(&text(&video.description).replace('\n', "<br>"));
    let published_at = video.available_from.unwrap_or(video.created_at).max(video.created_at);
    let date = rfc2822::to_string(&published_at.to_zoned(TimeZone::UTC)).unwrap_or_default();
    let poster = video
        .poster_path()
        .filter(|_| is_open)
        .map(|path| format!(r#"<media:thumbnail url="{origin}{}"/>"#, text(&path)));
    let file = Episode::of(video).filter(|_| has_file).map(|episode| {
        let path = EPISODE.replace("{id}", &id.to_string()).replace("{file}", &episode.name);
        let (bytes, media_type) = (episode.announced_bytes, episode.media_type);
        format!(r#"<enclosure url="{origin}{path}" length="{bytes}" type="{media_type}"/>"#)
    });
    let (poster, file) = (poster.unwrap_or_default(), file.unwrap_or_default());
    format!(
        "<item><title>{title}</title><link>{origin}/v/{id}</link><guid isPermaLink=\"false\">{id}</guid>\
         <pubDate>{date}</pubDate><description>{description}</description>{poster}{file}</item>\n"
    )
}

/// Escapes a text, and drops the characters that XML forbids.
fn text(text: &str) -> String {
    let is_allowed = |letter: &char| matches!(letter, '\n' | '\t' | ' '..='\u{fffd}' | '\u{10000}'..);
    escape(text.chars().filter(is_allowed).collect::<String>()).into_owned()
}
