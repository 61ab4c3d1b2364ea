//! Deletes any video. The route is here because a permanent deletion first ends a broadcast.

use axum::extract::State;
use http::StatusCode;
use triton_api::{
    VideoId,
    rest::video::{DeleteQuery, route},
};
use triton_http::{ApiError, request::extract::Query};
use triton_metadata::store::Stored;
use triton_records::VideoRecord;

use crate::{
    base::http::etag::Precondition,
    ingest::{Ingest, live::end_and_wait},
    library::{
        access::{Authorized, ManageDeleted, Permit},
        videos::{lifecycle::deletion, not_found, takedown},
    },
};

/// Delete a video.
///
/// The video disappears immediately. It can be restored for 30 days; then its files are deleted. With `now=true`, they
/// are deleted a few seconds later. Only the owner and administrators may do that.
///
/// If an administrator deletes the reported video of somebody else, only administrators can restore it.
#[utoipa::path(
    delete, path = route::VIDEO, tag = "videos", operation_id = "deleteVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), DeleteQuery,
        Precondition,
    ),
    responses(
        (status = 204, description = "The video is deleted."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<Ingest>,
    Authorized { permit, video, caller, .. }: Authorized<ManageDeleted>,
    Query(query): Query<DeleteQuery>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    if query.now {
        let check = |video: &Stored<VideoRecord>| {
            video.value.check_received()?;
            precondition.check(&video.value.etag())
        };
        let permit = Permit::of_owner(&caller, &video.value, app.now())?;
        if video.value.is_on_air() {
            check(&video)?;
            end_and_wait(&app, permit.id()).await?;
            deletion::delete_permanently(&app, &permit, |_| Ok(())).await?;
        } else {
            deletion::delete_permanently(&app, &permit, check).await?;
        }
    } else if video.value.deleted_at.is_some() {
        return Err(not_found(permit.id()));
    } else {
        deletion::delete(&app, &permit.into_manage().only_if(precondition)).await?;
        Box::pin(takedown::follow_deletion(&app, &caller, &video.value)).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}
