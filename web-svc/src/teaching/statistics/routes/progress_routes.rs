//! Shows people their own attendance.

use axum::extract::State;
use http::HeaderMap;
use triton_api::{
    CollectionId, ProblemType, VideoId,
    rest::{
        statistics::{OwnProgress, OwnShare, route},
        video::ShowQuery,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::EntryListing;

use super::attendance_routes::require_attendee;
use crate::{
    library::{
        access::{Authorized, AuthorizedCollection, Watch, loan_view::recording_collection},
        videos::routes::video_list::language,
    },
    teaching::{Teaching, statistics::attendance::own_progress::OwnAttendance},
};

/// Get your own progress in a collection.
///
/// It follows the same rule as the attendance list. Reports that another web service has received appear after its next batch.
#[utoipa::path(
    get, path = route::PROGRESS, tag = "collections", operation_id = "showOwnProgress", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "Your progress.", body = OwnProgress),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "The collection does not record what you watch."),
    )
)]
pub(super) async fn of_collection(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    headers: HeaderMap,
) -> Result<Json<OwnProgress>, ApiError> {
    require_attendee(&caller)?;
    let own = OwnAttendance::of(&app, &caller, &collection).await?.ok_or_else(not_recorded)?;
    Ok(Json(own.progress(EntryListing { language: language(&headers), ..EntryListing::default() }).await?))
}

/// Get the share of a video that counts for your attendance.
///
/// Take the path from the video's `attendance`.
#[utoipa::path(
    get, path = route::ATTEND, tag = "videos", operation_id = "showOwnShare", params(("id" = VideoId, Path, description = "The id of the video."), ShowQuery),
    responses(
        (status = 200, description = "Your share.", body = OwnShare),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The collection does not record what you watch."),
    )
)]
pub(super) async fn of_video(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    query: Result<Query<ShowQuery>, ApiError>,
) -> Result<Json<OwnShare>, ApiError> {
    require_attendee(&caller)?;
    let collection = recording_collection(&caller, &video.value, &collections, query?.0.collection, app.now());
    let own = OwnAttendance::of(&app, &caller, collection.ok_or_else(not_recorded)?).await?.ok_or_else(not_recorded)?;
    Ok(Json(own.share_of(&video.value)))
}

fn not_recorded() -> ApiError {
    ApiError::new(ProblemType::Conflict, "This collection does not record what you watch.")
}
