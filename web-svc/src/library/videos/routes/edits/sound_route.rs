//! Undoes the mending of a video's sound, and brings it back.

use axum::extract::State;
use http::StatusCode;
use triton_api::{
    VideoId,
    rest::{
        editing::{SoundChoice, route},
        feature::Feature,
        video::Video,
    },
};
use triton_http::{ApiError, request::extract::Json};
use triton_records::Event;

use crate::{
    base::http::etag::{Precondition, Tagged},
    library::{
        Library,
        access::{Authorized, Manage, tagged},
        videos::lifecycle::{self, queue_limit::check_queue},
    },
};

/// Choose between mended sound and that of the recording.
///
/// The `notices` of a video tell if its sound was mended. Another choice encodes it again, with its cuts. Viewers
/// get the former sound meanwhile. The choice belongs to the file, so a replacement is mended again.
#[utoipa::path(
    put, path = route::SOUND, tag = "videos", operation_id = "putSound", params(("id" = VideoId, Path, description = "The id of the video."), Precondition),
    request_body = SoundChoice,
    responses(
        (status = 202, description = "The choice is saved.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The file is still arriving or is being replaced, or a service is too old."),
        (status = 412, description = "The video has a newer version."),
        (status = 429, description = "Too many of the person's videos are waiting for processing."),
    )
)]
pub(super) async fn put(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Json(choice): Json<SoundChoice>,
) -> Result<(StatusCode, Tagged), ApiError> {
    app.membership.require(Feature::TunedEncoding)?;
    check_queue(&app, &caller).await?;
    let video = Box::pin(lifecycle::apply(
        &app,
        &permit.only_if(precondition),
        Event::SoundChosen { is_mended: choice.mended },
    ))
    .await?;
    Ok((StatusCode::ACCEPTED, tagged(&app, &caller, &video).await?))
}
