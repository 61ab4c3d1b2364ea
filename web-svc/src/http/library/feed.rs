//! The RSS feed of a public collection.

use axum::{extract::State, response::IntoResponse};
use http::{HeaderMap, header};
use jiff::{fmt::rfc2822, tz::TimeZone};
use quick_xml::escape::escape;
use triton_accounts::Identity;
use triton_api::{
    CollectionId, Problem,
    rest::{collection::route, video::Visibility},
};
use triton_http::{ApiError, public_url::page_address};
use triton_metadata::{
    records::{VideoRecord, api_view},
    store::EntryListing,
};

use crate::{
    access::{AuthorizedCollection, Watch, visible_video},
    app::App,
    collections::entries,
    playback::download_file::DownloadFile,
};

/// The number of videos in a feed.
const ITEMS_MAX: usize = 200;

/// Get the RSS feed of a public collection.
///
/// It has the 200 newest videos that everybody finds in the collection. Podcast apps get the originals that allow downloads.
#[utoipa::path(
    get, path = route::FEED, tag = "collections", operation_id = "showFeed", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The feed.", content_type = "application/rss+xml", body = String),
        (status = 404, description = "The collection does not exist, or is not public.", body = Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn feed(
    State(app): State<App>,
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
    let mut items = String::new();
    for listed in videos.iter().rev().take(ITEMS_MAX) {
        items.extend(visible_video(&app, &Identity::ANYBODY, listed.id).await?.map(|video| item(&video, &origin)));
    }
    let (id, title, description) = (collection.id, text(&collection.title), text(&collection.description));
    let (origin, own_path) = (text(&origin), route::FEED.replace("{id}", &id.to_string()));
    let feed = format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<rss version="2.0" xmlns:atom="http://www.w3.org/2005/Atom" xmlns:media="http://search.yahoo.com/mrss/">
<channel>
<title>{title}</title>
<link>{origin}/c/{id}</link>
<description>{description}</description>
<atom:link href="{origin}{own_path}" rel="self" type="application/rss+xml"/>
{items}</channel>
</rss>
"#
    );
    Ok(([(header::CONTENT_TYPE, "application/rss+xml; charset=utf-8"), (header::CACHE_CONTROL, "no-cache")], feed))
}

fn item(video: &VideoRecord, origin: &str) -> String {
    let (id, title, origin) = (video.id, text(&video.title), text(origin));
    // Readers take a description for HTML.
    let description = text(&text(&video.description).replace('\n', "<br>"));
    let published_at = video.available_from.unwrap_or(video.created_at).max(video.created_at);
    let date = rfc2822::to_string(&published_at.to_zoned(TimeZone::UTC)).unwrap_or_default();
    let poster = video.poster_path().map(|path| format!(r#"<media:thumbnail url="{origin}{}"/>"#, text(&path)));
    let file = DownloadFile::for_viewers(video).filter(|_| !video.downloads_off).map(|file| {
        let (path, bytes) = (api_view::download_path(video), file.len_bytes);
        let media_type = mime_guess::from_path(&file.name).first_or_octet_stream();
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
