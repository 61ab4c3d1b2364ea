//! Reports the state of an upload, and cancels uploads.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode};
use tokio::time::timeout;
use triton_accounts::Identity;
use triton_api::{
    VideoId,
    rest::{upload::route, video::route::VIDEO},
};
use triton_http::{ApiError, request::extract::Path};
use triton_records::{UploadKind, UploadState};

use super::tus_headers::{description, upload_id};
use crate::{
    ingest::{
        Ingest,
        uploads::{
            delete_cancelled_form, expected_files,
            own_upload::OwnUpload,
            tus::{self, TusError},
        },
    },
    library::{access::Permit, videos::lifecycle::deletion},
};

/// The longest wait for the check of a complete file. Some proxies give up after five seconds.
const CHECK_WAIT_MAX: Duration = Duration::from_secs(3);

/// Get the state of an upload.
///
/// The header `Upload-Offset` tells how many bytes are stored. Continue an interrupted upload from there.
#[utoipa::path(
    head, path = route::UPLOAD, tag = "uploads", operation_id = "showUpload",
    params(
        ("id" = VideoId, Path, description = "The id of the upload."),
        ("Tus-Resumable" = String, Header, pattern = r"^1\.0\.0$", description = "The version of the protocol: `1.0.0`."),
    ),
    responses(
        (status = 200, description = "The headers describe the upload.",
         headers(("upload-offset" = u64, description = "The number of stored bytes."),
                 ("upload-length" = u64, description = "The length of the whole file in bytes, if it is known."),
                 ("upload-defer-length" = u32, description = "`1` while the length is not known."),
                 ("upload-metadata" = String, description = "The metadata that the client sent."),
                 ("upload-concat" = String, description = "The value that the client sent."),
                 ("upload-expires" = String, description = "The time at which the upload is deleted if no more bytes arrive."))),
        (status = 404, description = "The upload does not exist."),
        (status = 410, description = "The upload was cancelled or refused, or has expired, or its video was deleted."),
    )
)]
pub(super) async fn show_upload(
    State(app): State<Ingest>,
    caller: Identity,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Response, ApiError> {
    let id = upload_id(&id)?;
    OwnUpload::check(&app, &caller, &headers, id).await?;
    let gone = |error| if matches!(error, TusError::Refused(_)) { TusError::Gone } else { error };
    let mut record = tus::find(&app, id).await.map_err(gone)?.value;
    if record.state == UploadState::Open && record.is_complete() {
        // The client gets the offset even if this fails. A check that takes longer continues in the background.
        if let Ok(Err(error)) = timeout(CHECK_WAIT_MAX, tus::queue_if_complete(&app, id)).await {
            tracing::info!(upload.id = %id, %error, "cannot queue a complete upload yet");
        }
        record = tus::find(&app, id).await.map_err(gone)?.value;
    }
    if record.state == UploadState::Finished {
        let video = app.store.video(id).await?;
        // Otherwise, clients that remember their uploads would not send the file again.
        let is_kept = match video {
            Some(video) => video.value.deleted_at.is_none(),
            None => app.store.keeps_replacement(id).await?,
        };
        if !is_kept {
            return Err(TusError::Gone.into());
        }
    }
    Ok((StatusCode::OK, description(&record)).into_response())
}

/// Cancel an upload.
///
/// The service deletes all stored bytes. If the upload has already become a video, the video is deleted, too. To cancel the
/// upload of a form, send the id of its video.
#[utoipa::path(
    delete, path = route::UPLOAD, tag = "uploads", operation_id = "deleteUpload",
    params(
        ("id" = VideoId, Path, description = "The id of the upload."),
        ("Tus-Resumable" = String, Header, pattern = r"^1\.0\.0$", description = "The version of the protocol: `1.0.0`."),
    ),
    responses(
        (status = 204, description = "The upload is deleted."),
        (status = 404, description = "The upload does not exist."),
        (status = 410, description = "The upload was already deleted."),
    )
)]
pub(super) async fn delete_upload(
    State(app): State<Ingest>,
    caller: Identity,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    let id = upload_id(&id)?;
    let replaces = app.store.video(id).await?.and_then(|upload| upload.value.replaces);
    Box::pin(cancel(&app, &caller, &headers, id)).await?;
    if let Some(video) = replaces {
        expected_files::give_up(&app, video).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

async fn cancel(app: &Ingest, caller: &Identity, headers: &HeaderMap, id: VideoId) -> Result<(), ApiError> {
    if let Some(permit) = OwnUpload::permit_for_form(app, caller, id).await? {
        deletion::delete_permanently(app, &permit, |_| Ok(())).await?;
        delete_cancelled_form(app, id);
        return Ok(());
    }
    OwnUpload::check(app, caller, headers, id).await?;
    let record = tus::find(app, id).await?.value;
    let ended = tus::end(app, id, None).await;
    if matches!(ended, Err(TusError::Finished)) && record.kind != UploadKind::Partial {
        if let Some(video) = app.store.video(id).await? {
            deletion::delete_permanently(app, &Permit::of_owner(caller, &video.value, app.now())?, |_| Ok(())).await?;
            // Log this as a deleted video: administrators look those up, but not cancelled uploads.
            app.accounts.audit(caller, "DELETE", &VIDEO.replace("{id}", &id.to_string()), None, None).await;
        }
        tus::end(app, id, None).await?;
        return Ok(());
    }
    ended?;
    Ok(())
}
