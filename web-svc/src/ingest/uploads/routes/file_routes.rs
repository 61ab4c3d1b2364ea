//! Replaces the file of a video, and brings a former one back.

use axum::extract::{Request, State};
use http::StatusCode;
use serde::Deserialize;
use triton_api::{
    VideoId,
    rest::{
        editing::{FileForm, route},
        feature::Feature,
        video::{UploadQuery, Video},
    },
};
use triton_http::{
    ApiError,
    request::{
        extract::{Json, Path},
        unread_body,
    },
};
use triton_records::Event;

use super::form_routes::receive_form;
use crate::{
    base::http::etag::{Precondition, Tagged},
    ingest::{Ingest, uploads::replacement},
    library::{
        access::{Authorized, Manage, Permit, tagged, view},
        videos::lifecycle,
    },
};

#[derive(Debug, Deserialize)]
pub(super) struct FormerFile {
    file: VideoId,
}

/// Replace the file of a video.
///
/// The video keeps its address, its details, its audience and its uploaded captions. The former file plays until the new one is
/// ready, and can be brought back for 30 days. For a resumable upload, send the id of the video as `replaces` in `Upload-Metadata`.
#[utoipa::path(
    put, path = route::FILE, tag = "videos", operation_id = "replaceFile", params(("id" = VideoId, Path, description = "The id of the video.")),
    request_body(content = FileForm, content_type = "multipart/form-data"),
    responses(
        (status = 202, description = "The new file is queued.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded or processed, has ten former files, or a service is too old for this."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The file cannot be used as a video."),
        (status = 429, description = "Too many of the person's videos are waiting for processing."),
        (status = 507, description = "The file does not fit into the owner's or the sender's quota."),
    )
)]
pub(super) async fn put(
    State(app): State<Ingest>,
    authorized: Result<Authorized<Manage>, ApiError>,
    request: Request,
) -> Result<(StatusCode, Json<Video>), ApiError> {
    let Authorized { permit, caller, .. } = match authorized {
        Ok(authorized) => authorized,
        Err(refusal) => {
            unread_body::drain_request(request).await;
            return Err(refusal);
        }
    };
    let record = receive_form(&app, &caller, Ok((UploadQuery::default(), Some(permit.id()))), request).await?;
    Ok((StatusCode::ACCEPTED, Json(view(&app, &caller, &record).await?)))
}

/// Cancel the replacement of a file.
///
/// This deletes a new file that does not play yet, or that could not be processed. It also ends the uploads of new files.
#[utoipa::path(
    delete, path = route::FILE, tag = "videos", operation_id = "cancelReplacement", params(("id" = VideoId, Path, description = "The id of the video."), Precondition),
    responses(
        (status = 200, description = "The video with its present file.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn cancel(
    State(app): State<Ingest>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
) -> Result<Tagged, ApiError> {
    tagged(
        &app,
        &caller,
        &Box::pin(replacement::cancel(&app, &permit.only_if(precondition), Event::ReplacementCancelled)).await?,
    )
    .await
}

/// Bring a former file back.
///
/// It returns with its cuts and its automatic captions. The present file becomes a former one.
#[utoipa::path(
    post, path = route::FORMER_FILE_RESTORE, tag = "videos", operation_id = "restoreFormerFile",
    params(("id" = VideoId, Path, description = "The id of the video."), ("file" = VideoId, Path, description = "The id of the former file."), Precondition),
    responses(
        (status = 200, description = "The video with that file.", body = Video),
        (status = 404, description = "The video or the file does not exist."),
        (status = 409, description = "The video is still being uploaded, or a service is too old for this."),
        (status = 412, description = "The video has a newer version."),
        (status = 507, description = "The file does not fit into the owner's quota."),
    )
)]
pub(super) async fn restore_former(
    State(app): State<Ingest>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Path(FormerFile { file }): Path<FormerFile>,
) -> Result<Tagged, ApiError> {
    app.membership.require(Feature::EditedVideos)?;
    tagged(
        &app,
        &caller,
        &Box::pin(replacement::cancel(&app, &permit.only_if(precondition), Event::BroughtBack(file))).await?,
    )
    .await
}

/// Delete a former file for good.
///
/// Only the owner of the video and administrators may do that.
#[utoipa::path(
    delete, path = route::FORMER_FILE, tag = "videos", operation_id = "deleteFormerFile",
    params(("id" = VideoId, Path, description = "The id of the video."), ("file" = VideoId, Path, description = "The id of the former file."), Precondition),
    responses(
        (status = 200, description = "The video without that file.", body = Video),
        (status = 404, description = "The video or the file does not exist."),
        (status = 409, description = "The video is still being uploaded."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn delete_former(
    State(app): State<Ingest>,
    Authorized { permit, video, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Path(FormerFile { file }): Path<FormerFile>,
) -> Result<Tagged, ApiError> {
    Permit::of_owner(&caller, &video.value, app.now())?;
    tagged(&app, &caller, &lifecycle::apply(&app, &permit.only_if(precondition), Event::FormerFileDeleted(file)).await?)
        .await
}
