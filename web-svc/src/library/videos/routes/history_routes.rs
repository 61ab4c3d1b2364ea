//! Saves the positions at which people stop watching, and lists what they have watched.

use std::cmp::Reverse;

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use jiff::Timestamp;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    Page, VideoId,
    rest::{
        editing::VersionQuery,
        viewing::{HistoryQuery, NewPosition, WatchedVideo, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};

use super::video_list::page_limit;
use crate::{
    base::http::cursors::{cursor, fields, invalid_cursor},
    library::{
        Library,
        access::{Authorized, Viewer, Watch, view},
        videos::watch_positions::{self, Place, Watched},
    },
};

/// Save the position at which you stopped watching.
#[utoipa::path(
    put, path = route::POSITION, tag = "videos", operation_id = "putPosition", params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery),
    request_body = NewPosition,
    responses(
        (status = 204, description = "The position is saved."),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(crate) async fn put(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Watch>,
    Viewer(person): Viewer,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    Json(NewPosition { position_ms }): Json<NewPosition>,
) -> Result<impl IntoResponse, ApiError> {
    watch_positions::save(&app, person, &video.value, position_ms, generation).await?;
    // The audit log is about changes that concern others.
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Remove a video from your history.
#[utoipa::path(
    delete, path = route::POSITION, tag = "videos", operation_id = "deletePosition", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 204, description = "The video is not in your history."),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(crate) async fn delete(
    State(app): State<Library>,
    Viewer(person): Viewer,
    Path(id): Path<VideoId>,
) -> Result<impl IntoResponse, ApiError> {
    watch_positions::forget(&app, person, id).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// List the videos that you have not finished.
#[utoipa::path(
    get, path = route::CONTINUE, tag = "videos", operation_id = "listUnfinished", params(HistoryQuery),
    responses(
        (status = 200, description = "A page of videos, last watched first.", body = Page<WatchedVideo>),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(crate) async fn unfinished(
    State(app): State<Library>,
    caller: Identity,
    viewer: Viewer,
    Query(query): Query<HistoryQuery>,
) -> Result<Json<Page<WatchedVideo>>, ApiError> {
    page(&app, &caller, viewer, &query, Watched::is_unfinished).await
}

/// List the videos that you have watched.
#[utoipa::path(
    get, path = route::HISTORY, tag = "videos", operation_id = "listHistory", params(HistoryQuery),
    responses(
        (status = 200, description = "A page of videos, last watched first.", body = Page<WatchedVideo>),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(crate) async fn history(
    State(app): State<Library>,
    caller: Identity,
    viewer: Viewer,
    Query(query): Query<HistoryQuery>,
) -> Result<Json<Page<WatchedVideo>>, ApiError> {
    page(&app, &caller, viewer, &query, |_| true).await
}

async fn page(
    app: &Library,
    caller: &Identity,
    Viewer(person): Viewer,
    query: &HistoryQuery,
    filter: fn(&Watched) -> bool,
) -> Result<Json<Page<WatchedVideo>>, ApiError> {
    let limit = page_limit(query.limit)? as usize;
    let after = query.cursor.as_deref().map(|cursor| place(cursor).ok_or_else(invalid_cursor)).transpose()?;
    // Ask for one more entry than needed, to find out if there is a next page.
    let mut watched = watch_positions::watched(app, caller, person, after, limit + 1, filter).await?;
    let more = watched.len() > limit;
    watched.truncate(limit);
    let next_cursor = watched.last().filter(|_| more).map(|last| {
        let (Reverse(watched_at), id) = last.place();
        cursor(&[watched_at.as_millisecond().to_string(), id.to_string()])
    });
    let mut items = Vec::with_capacity(watched.len());
    for Watched { video, position } in &watched {
        let video = view(app, caller, video).await?;
        items.push(WatchedVideo { video, position_ms: position.position_ms, watched_at: position.watched_at });
    }
    Ok(Json(Page { items, next_cursor }))
}

fn place(cursor: &str) -> Option<Place> {
    let [watched_ms, id] = fields(cursor)?;
    Some((Reverse(Timestamp::from_millisecond(watched_ms.parse().ok()?).ok()?), id.parse().ok()?))
}
