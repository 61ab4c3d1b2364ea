//! Shows, edits and restores a video, and orders its qualities.

use axum::{
    extract::State,
    response::{IntoResponse, Response},
};
use http::StatusCode;
use triton_accounts::Identity;
use triton_api::{
    ProblemType, VideoId,
    rest::{
        editing::VersionQuery,
        video::{EncodeTime, ShowQuery, Video, VideoPatch, VideoState, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::Stored;
use triton_records::Event;

use crate::{
    base::http::{
        cross_origin,
        etag::{Precondition, Tagged},
    },
    library::{
        Library,
        access::{Authorized, Manage, ManageDeleted, Watch, tagged, view_through},
        collections::entries,
        videos::{
            self,
            details::Edit,
            lifecycle::{self, backlog},
            takedown, watch_positions,
        },
    },
};

/// Get a video.
#[utoipa::path(
    get, path = route::VIDEO, tag = "videos", operation_id = "showVideo", params(("id" = VideoId, Path, description = "The id of the video."), ShowQuery),
    responses(
        (status = 200, description = "The video.", body = Video,
         headers(("etag" = String, description = "The version of the video. Send it in `If-Match` with a later change."))),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Library>,
    authorized: Result<Authorized<Watch>, ApiError>,
    caller: Identity,
    query: Result<Query<ShowQuery>, ApiError>,
) -> Response {
    let mut response = with_position(&app, authorized, query).await.into_response();
    // A player in a sandboxed frame counts as another site, and has to read errors, too. Anonymous answers contain only
    // what everybody may see.
    if matches!(caller, Identity::Anonymous { .. }) {
        cross_origin::allow(response.headers_mut());
    }
    response
}

/// The video, with the position at which the caller continues.
async fn with_position(
    app: &Library,
    authorized: Result<Authorized<Watch>, ApiError>,
    query: Result<Query<ShowQuery>, ApiError>,
) -> Result<Tagged, ApiError> {
    let Authorized { video: Stored { value: record, .. }, collections, caller, .. } = authorized?;
    backlog::hurry(app, &record);
    let mut video = view_through(app, &caller, &record, &collections, query?.0.collection).await?;
    if let Some(person) = caller.viewer_id() {
        video.position_ms = watch_positions::find(app, person, &record).await?;
        video.saved = Some(entries::saved_by(app, person).await?.shortcuts.contains(&record.id));
    }
    Ok(Tagged::new(video, &record))
}

/// Change a video: its details, its home, its owner, and who may watch and download it.
///
/// Fields that the body does not contain keep their values. To avoid overwriting the change of another client, send the
/// `ETag` of the video in `If-Match`. The service then refuses the change if the video has a newer version.
#[utoipa::path(
    patch, path = route::VIDEO, tag = "videos", operation_id = "editVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), VersionQuery,
        Precondition,
    ),
    request_body = VideoPatch,
    responses(
        (status = 200, description = "The changed video.", body = Video,
         headers(("etag" = String, description = "The new version of the video."))),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "A form is still uploading the video, too many clients are changing it, or a service is too old for this change. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The video has a newer version. Get it again before you repeat the change."),
        (status = 507, description = "The video does not fit into the quota of its new owner."),
    )
)]
pub(super) async fn edit(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    Json(patch): Json<VideoPatch>,
) -> Result<Tagged, ApiError> {
    let edit = Edit::check(&app, &caller, &[permit.id()], patch).await?.for_version(generation);
    edit.commit(|tag| precondition.check(tag)).await?;
    tagged(&app, &caller, &videos::find(&app, permit.id()).await?).await
}

/// Restore a deleted video.
///
/// It is as before, with the same addresses and share links.
#[utoipa::path(
    post, path = route::RESTORE, tag = "videos", operation_id = "restoreVideo", params(("id" = VideoId, Path, description = "The id of the video."), Precondition),
    responses(
        (status = 200, description = "The restored video.", body = Video),
        (status = 403, description = "The video was taken down, and you are no administrator."),
        (status = 404, description = "The video does not exist, or was deleted permanently."),
        (status = 409, description = "A form is still uploading the video."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn restore(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<ManageDeleted>,
    precondition: Precondition,
) -> Result<Tagged, ApiError> {
    let permit = permit.into_manage().only_if(precondition);
    tagged(&app, &caller, &lifecycle::apply(&app, &permit, takedown::restoring_event(&caller)).await?).await
}

/// Order all qualities of a video.
///
/// A video with `missing_qualities` gets them as if people had watched it. It stays `ready`, and plays meanwhile. For other videos,
/// this only makes sure that their encoding never waits for viewers.
#[utoipa::path(
    post, path = route::ENCODING, tag = "videos", operation_id = "encodeVideo", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 202, description = "The qualities are ordered, or exist already.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "A form is still uploading the video, or its processing has failed."),
    )
)]
pub(super) async fn encode(
    State(app): State<Library>,
    Authorized { permit, caller, video, .. }: Authorized<Manage>,
) -> Result<(StatusCode, Tagged), ApiError> {
    if video.value.state == VideoState::Failed {
        let detail = "The video could not be processed. Process it again, or undo its last change.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let video = lifecycle::apply(&app, &permit, Event::EncodeTimeChosen(EncodeTime::Always)).await?;
    Ok((StatusCode::ACCEPTED, tagged(&app, &caller, &video).await?))
}
