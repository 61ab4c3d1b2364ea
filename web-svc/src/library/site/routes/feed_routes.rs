//! The feeds, the sitemap and `robots.txt`.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use http::{HeaderMap, header};
use triton_api::{
    CollectionId,
    rest::{collection::route, video::Visibility},
};
use triton_http::{ApiError, public_url::page_address};
use triton_metadata::store::StoreError;

use crate::library::{
    Library,
    access::{AuthorizedCollection, Watch},
    channels,
    site::{
        self,
        public::{
            address::handle_in,
            feeds::{self, Feed, SITE_FEED},
            sitemap,
        },
    },
};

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
    let feed = Feed::of_collection(&app, &site::read(&app.store).await?, &collection).await?;
    Ok(document(feeds::MEDIA_TYPE, feed.into_xml(&app, &origin).await?))
}

/// The answer for a file that crawlers and feed readers expect at a fixed path. `path` has no leading slash.
pub(super) async fn fixed_file(app: &Library, path: &str, request: &HeaderMap) -> Result<Option<Response>, StoreError> {
    if !matches!(path.rsplit_once('.'), Some((_, "xml" | "txt" | "ico"))) {
        return Ok(None);
    }
    let site = site::read(&app.store).await?;
    let origin = page_address(app.public_url.as_deref(), request, "");
    let feed = match path.split('/').collect::<Vec<_>>()[..] {
        ["robots.txt"] => return Ok(Some(document("text/plain; charset=utf-8", sitemap::robots(&site, &origin)))),
        ["favicon.ico"] => {
            let icon = site.logo.as_ref().map_or("/app-icon-192.png", |logo| &logo.url);
            return Ok(Some(Redirect::temporary(icon).into_response()));
        }
        [SITE_FEED] => Feed::of_site(app, &site).await?,
        [name] => {
            let content = sitemap::file(app, &site, name, &origin).await?;
            return Ok(content.map(|content| document(sitemap::MEDIA_TYPE, content)));
        }
        // The feed also answers at former handles, because not all readers follow redirects.
        [folder, SITE_FEED] => match channels::with_handle(app, handle_in(folder).unwrap_or_default()).await? {
            Some(channel) => Feed::of_channel(app, &site, &channel).await?,
            None => return Ok(None),
        },
        _ => return Ok(None),
    };
    Ok(Some(document(feeds::MEDIA_TYPE, feed.into_xml(app, &origin).await?)))
}

fn document(media_type: &'static str, content: String) -> Response {
    let headers = [
        (header::CONTENT_TYPE, media_type),
        (header::CACHE_CONTROL, "no-cache"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, content).into_response()
}
