//! Sets and undoes the cuts of a video.

use axum::extract::State;
use http::StatusCode;
use triton_api::{
    VideoId,
    rest::{
        editing::{NewCuts, VersionQuery, route},
        video::Video,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};

use crate::{
    base::http::etag::{Precondition, Tagged},
    library::{
        Library,
        access::{Authorized, Manage, tagged},
        videos::lifecycle::{cuts, queue_limit::check_queue},
    },
};

/// Cut a video.
///
/// The parts replace earlier cuts. The original never changes. Viewers get the former version until `cuts.pending` is false, and
/// can no longer reach the removed parts afterwards. People who gain access meanwhile wait.
/// Shared caches keep the segments of public videos for five more minutes.
///
/// The parts always have the time of the original. `generation` only makes sure that the file is still the same.
#[utoipa::path(
    put, path = route::CUTS, tag = "videos", operation_id = "putCuts", params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery, Precondition),
    request_body = NewCuts,
    responses(
        (status = 202, description = "The cuts are queued.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not completely processed, its file is being replaced, or a service is too old for cuts. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The video has a newer version."),
        (status = 422, description = "The parts are empty, overlap, are out of order, or are too many."),
        (status = 429, description = "Too many of the person's videos are waiting for processing."),
    )
)]
pub(super) async fn put(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    Json(NewCuts { keep }): Json<NewCuts>,
) -> Result<(StatusCode, Tagged), ApiError> {
    check_queue(&app, &caller).await?;
    let video = Box::pin(cuts::set(&app, &permit.only_if(precondition), &keep, generation)).await?;
    Ok((StatusCode::ACCEPTED, tagged(&app, &caller, &video).await?))
}

/// Undo all cuts.
///
/// Viewers get the whole video at once.
#[utoipa::path(
    delete, path = route::CUTS, tag = "videos", operation_id = "deleteCuts", params(("id" = VideoId, Path, description = "The id of the video."), Precondition),
    responses(
        (status = 200, description = "The video without cuts.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is being uploaded, or its file is being replaced."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
) -> Result<Tagged, ApiError> {
    tagged(&app, &caller, &Box::pin(cuts::undo(&app, &permit.only_if(precondition))).await?).await
}
