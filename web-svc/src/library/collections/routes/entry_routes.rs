//! Lists and arranges the videos of a collection.

use std::collections::HashSet;

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode};
use jiff::Timestamp;
use serde::Deserialize;
use triton_accounts::{Action, Identity, Unaudited};
use triton_api::{
    CollectionId, Page, VideoId,
    rest::{
        collection::{EntryQuery, NewPlaces, Placed, route},
        video::Video,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_metadata::store::{EntryListing, ListedVideo};
use triton_records::CollectionRecord;

use crate::library::{
    Library,
    access::{Authorized, AuthorizedCollection, Watch, require_on_collection},
    collections::{collection_view::Visit, entries, loans},
    videos::{
        details::checked_selection,
        routes::video_list::{language, page_limit},
    },
};

/// Entries per page if the request sets no limit. Most collections then need one request.
pub(crate) const LIMIT_DEFAULT: u32 = 100;

#[derive(Debug, Deserialize)]
pub(super) struct ShortcutPath {
    pub(super) video_id: VideoId,
}

/// List the videos of a collection.
///
/// They come in the collection's order. A video with a `loan` is lent to it. Any other whose `collection` is not this one is a
/// shortcut. Shortcuts grant nothing, so the list has only those that you find in other lists, too.
#[utoipa::path(
    get, path = route::VIDEOS, tag = "collections", operation_id = "listCollectionVideos", params(("id" = CollectionId, Path, description = "The id of the collection."), EntryQuery),
    responses(
        (status = 200, description = "A page of videos.", body = Page<Video>),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    Query(query): Query<EntryQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Video>>, ApiError> {
    let limit = page_limit(query.limit.or(Some(LIMIT_DEFAULT)))?;
    let filter = EntryListing {
        search: query.q,
        tag: query.tag,
        unreleased: query.unreleased,
        hand_in_link: query.hand_in_link,
        language: language(&headers),
        ..EntryListing::default()
    };
    let mut videos = entries::listed(&app, &caller, &collection, filter).await?;
    if query.without_assignment {
        let assigned = app.store.assigned_videos(&collection).await?;
        videos.retain(|video| !assigned.contains(&video.id));
    }
    if let Some(after) = query.after {
        videos.drain(..videos.iter().position(|video| video.id == after).map_or(videos.len(), |at| at + 1));
    }
    let (videos, next_cursor) = page(&videos, query.cursor.as_deref(), limit)?;
    let items = Visit { app: &app, caller: &caller, collection: &collection, link: None }.videos(videos).await?;
    Ok(Json(Page { items, next_cursor }))
}

/// A page of videos, and the next cursor. A cursor names the first video of its page, and also its place, because the video
/// may leave the collection.
pub(crate) fn page<'a>(
    videos: &'a [ListedVideo],
    cursor: Option<&str>,
    limit: u32,
) -> Result<(&'a [ListedVideo], Option<String>), ApiError> {
    let start = cursor.map_or(Some(0), |cursor| {
        let (id, place) = cursor.split_once('.')?;
        let (id, place): (VideoId, usize) = (id.parse().ok()?, place.parse().ok()?);
        Some(videos.iter().position(|video| video.id == id).unwrap_or(place))
    });
    let start = start
        .ok_or_else(|| ApiError::bad_request("The cursor is invalid for this list. Start again without a cursor."))?;
    let end = start.saturating_add(limit as usize).min(videos.len());
    Ok((videos.get(start..end).unwrap_or_default(), videos.get(end).map(|next| format!("{}.{end}", next.id))))
}

/// Add shortcuts or loans, or change the order.
///
/// The videos go before another one, or to the end. Those that are not in the collection yet become shortcuts. With `lend`,
/// they are lent instead: its audience and its guests can then watch them. To make the collection their home, change the videos instead.
#[utoipa::path(
    post, path = route::VIDEOS, tag = "collections", operation_id = "placeVideos", params(("id" = CollectionId, Path, description = "The id of the collection.")), request_body = NewPlaces,
    responses(
        (status = 200, description = "The videos have their places.", body = Placed),
        (status = 403, description = "You do not edit the collection, or do not manage a video that you want to lend."),
        (status = 404, description = "The collection or one of the videos does not exist."),
        (status = 409, description = "The collection is full, a video has too many loans, or a service is too old for loans."),
    )
)]
pub(super) async fn place(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    places: Result<Json<NewPlaces>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let unaudited = require_arranging(&caller, &collection, app.now())?;
    let NewPlaces { ids, before, lend } = places?.0;
    let mut ids = checked_selection(ids)?;
    for id in ids.iter().chain(&before) {
        Authorized::<Watch>::of(&app, &caller, *id).await?;
    }
    if lend {
        Box::pin(loans::lend(&app, &caller, &collection, &ids, before)).await?;
    } else {
        entries::place(&app, &collection, &ids, before).await?;
    }
    let listed = entries::listed(&app, &caller, &collection, EntryListing::default()).await?;
    let listed: HashSet<VideoId> = listed.iter().map(|video| video.id).collect();
    ids.retain(|id| !listed.contains(id));
    Ok((unaudited, Json(Placed { hidden: ids })))
}

/// Remove a shortcut, or end a loan.
#[utoipa::path(
    delete, path = route::SHORTCUT, tag = "collections", operation_id = "removeShortcut",
    params(("id" = CollectionId, Path, description = "The id of the collection."), ("video_id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 204, description = "The collection has no shortcut to the video, and no loan of it."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "The collection is the home of the video."),
    )
)]
pub(super) async fn remove(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    Path(ShortcutPath { video_id }): Path<ShortcutPath>,
) -> Result<impl IntoResponse, ApiError> {
    let unaudited = require_arranging(&caller, &collection, app.now())?;
    loans::end(&app, &caller, video_id, collection.id).await?;
    entries::remove_shortcut(&app, &collection, video_id).await?;
    Ok((unaudited, StatusCode::NO_CONTENT))
}

/// Everybody arranges their own saved videos, and that concerns nobody else. Other collections need an editor.
fn require_arranging(
    caller: &Identity,
    collection: &CollectionRecord,
    now: Timestamp,
) -> Result<Option<Extension<Unaudited>>, ApiError> {
    if collection.saver().is_some() {
        return Ok(Some(Extension(Unaudited)));
    }
    require_on_collection(caller, Action::Manage, collection, now).map(|()| None)
}
