//! The parts of the home page that introduce the site.

use axum::extract::State;
use http::HeaderMap;
use triton_accounts::{Identity, finds, is_in_charge_of, list_viewer};
use triton_api::{
    CollectionId, Language, VideoId,
    rest::{
        collection::Collection,
        site::{FrontPage, route},
        video::Video,
    },
};
use triton_http::{ApiError, request::extract::Json};
use triton_metadata::store::{EntryListing, VideoListing};

use crate::library::{
    Library,
    access::view,
    collections::{collection_view::Visit, entries, routes::collection_routes::pins},
    site::{self, front_page},
    streams::announcements,
    videos::routes::video_list::language,
};

/// The number of tags on the home page.
const TAGS_MAX: u32 = 12;
/// The tags come from this many of the newest videos, so that the time does not grow with the library.
const TAGGED_VIDEOS: u32 = 200;

/// Get the front page of the site.
///
/// Administrators also get the featured videos and collections that others do not find.
#[utoipa::path(
    get, path = route::FRONT_PAGE, tag = "site", operation_id = "showFrontPage",
    responses((status = 200, description = "The front page.", body = FrontPage))
)]
pub(super) async fn show(
    State(app): State<Library>,
    caller: Identity,
    headers: HeaderMap,
) -> Result<Json<FrontPage>, ApiError> {
    let chosen = front_page::read(&app.store).await?;
    let mut tags = Vec::new();
    if site::read(&app.store).await?.description.is_some() {
        let newest =
            VideoListing { viewer: list_viewer(&caller, false), limit: TAGGED_VIDEOS, ..VideoListing::default() };
        tags = app.store.tags_of(&newest, TAGS_MAX).await?;
    }
    Ok(Json(FrontPage {
        featured_videos: videos(&app, &caller, &chosen.featured_videos).await?,
        featured_collections: collections(&app, &caller, &chosen.featured_collections, language(&headers)).await?,
        upcoming: announcements::upcoming(&app, &caller, None).await?,
        about: chosen.about,
        tags,
    }))
}

async fn videos(app: &Library, caller: &Identity, ids: &[VideoId]) -> Result<Vec<Video>, ApiError> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let viewer = list_viewer(caller, caller.is_admin());
    let listing = VideoListing { viewer, among: Some(ids.to_vec()), limit: u32::MAX, ..VideoListing::default() };
    let mut found = app.store.videos(&listing).await?;
    found.sort_by_key(|(video, _)| ids.iter().position(|id| *id == video.id));
    let mut videos = Vec::with_capacity(found.len());
    for (video, _) in &found {
        videos.push(view(app, caller, video).await?);
    }
    Ok(videos)
}

async fn collections(
    app: &Library,
    caller: &Identity,
    ids: &[CollectionId],
    language: Option<Language>,
) -> Result<Vec<Collection>, ApiError> {
    let mut collections = Vec::with_capacity(ids.len());
    for id in ids {
        let Some(collection) = &app.store.collection(*id).await?.map(|stored| stored.value) else { continue };
        let is_put_away = collection.is_archived && !is_in_charge_of(caller, collection, app.now());
        if is_put_away || !finds(caller, collection, app.now()) {
            continue;
        }
        let filter = EntryListing { language: language.clone(), ..EntryListing::default() };
        let videos = entries::listed(app, caller, collection, filter).await?;
        collections
            .push(Visit { app, caller, collection, link: None }.summary(&videos, &pins(app, caller).await?).await?);
    }
    Ok(collections)
}
