//! Gives the sender of a resumable upload the answer that a form gets.

use axum::extract::State;
use http::HeaderMap;
use triton_accounts::{Action, Identity, may};
use triton_api::{
    VideoId,
    rest::{
        upload::route,
        video::{Video, VideoState},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use super::tus_headers::upload_id;
use crate::{
    ingest::{Ingest, uploads::own_upload::OwnUpload},
    library::{
        access::view,
        videos::{self, duplicates, not_found},
    },
};

/// Get the video of an upload.
///
/// The answer is that of an upload with a form, including `duplicate_of`. It is available until an hour after the last
/// byte. The scope `upload` is enough, but only callers who may watch the video get the addresses of its media.
#[utoipa::path(
    get, path = route::UPLOAD_VIDEO, tag = "uploads", operation_id = "showUploadedVideo",
    params(("id" = VideoId, Path, description = "The id of the upload.")),
    responses(
        (status = 200, description = "The video.", body = Video),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The person may not upload videos."),
        (status = 404, description = "The upload or its video does not exist. Replacements and hand-ins get this answer, too."),
    )
)]
pub(super) async fn show(
    State(app): State<Ingest>,
    caller: Identity,
    Path(id): Path<String>,
) -> Result<Json<Video>, ApiError> {
    // Without the headers, a hand-in link grants nothing here.
    let id = OwnUpload::check(&app, &caller, &HeaderMap::new(), upload_id(&id)?).await?.id();
    let record = videos::find(&app, id).await?.value;
    let is_own = record.access.owner == caller.user_id() || caller.is_admin();
    if !is_own || record.deleted_at.is_some() || record.replaces.is_some() || record.hand_in.is_some() {
        return Err(not_found(id));
    }
    let mut video = view(&app, &caller, &record).await?;
    if !may(&caller, Action::Watch, &record, app.store.home_of(&record).await?.as_ref(), app.now()) {
        video = Video {
            playback: None,
            download: None,
            download_choices: Vec::new(),
            captions: Vec::new(),
            descriptions: Vec::new(),
            ..video
        };
    }
    if record.state != VideoState::Uploading {
        video.duplicate_of = duplicates::of_upload(&app, &caller, &record).await;
    }
    Ok(Json(video))
}
