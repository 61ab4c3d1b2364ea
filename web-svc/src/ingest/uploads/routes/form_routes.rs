//! Receives a video as a form, and processes a failed one again.

use axum::{
    extract::{Request, State},
    response::{IntoResponse as _, Response},
};
use http::{StatusCode, header};
use triton_accounts::Identity;
use triton_api::{
    VideoId,
    rest::video::{UploadQuery, Video, VideoForm, route},
};
use triton_http::{
    ApiError, ClientAddress,
    request::{
        extract::{Json, Query},
        unread_body,
    },
};
use triton_records::VideoRecord;

use crate::{
    base::http::shared_body,
    ingest::{
        Ingest,
        uploads::{self, SizeLimit, Uploader, multipart::Form, upload_form},
    },
    library::{
        access::{Authorized, Manage, view},
        videos::{duplicates, lifecycle::queue_limit::check_queue},
    },
};

/// Upload a video.
///
/// The service stores and checks the whole file before it answers. Transcoding starts afterwards. If the file cannot
/// be used as a video, the service answers with 422 and deletes it.
#[utoipa::path(
    post, path = route::VIDEOS, tag = "videos", operation_id = "createVideo", params(UploadQuery),
    request_body(content = VideoForm, content_type = "multipart/form-data"),
    responses(
        (status = 202, description = "The video is queued.", body = Video,
         headers(("location" = String, description = "The URL of the video."))),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The person may not upload videos."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "Somebody cancelled the upload. Or the video is restricted, but a service is too old to keep it private."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The file cannot be used as a video."),
        (status = 429, description = "Too many of the person's videos are waiting for processing."),
        (status = 507, description = "The file does not fit into the person's quota."),
    )
)]
pub(super) async fn create(
    State(app): State<Ingest>,
    caller: Identity,
    query: Result<Query<UploadQuery>, ApiError>,
    request: Request,
) -> Result<Response, ApiError> {
    let record = receive_form(&app, &caller, query.map(|Query(query)| (query, None)), request).await?;
    let location = route::VIDEO.replace("{id}", &record.id.to_string());
    let mut video = view(&app, &caller, &record).await?;
    video.duplicate_of = duplicates::of_upload(&app, &caller, &record).await;
    Ok((StatusCode::ACCEPTED, [(header::LOCATION, location)], Json(video)).into_response())
}

/// Stores the file of a form. `target` has the details in the address, and the video whose file it replaces.
pub(super) async fn receive_form(
    app: &Ingest,
    caller: &Identity,
    target: Result<(UploadQuery, Option<VideoId>), ApiError>,
    request: Request,
) -> Result<VideoRecord, ApiError> {
    let uploader = Uploader::of(app, caller, ClientAddress::of(request.extensions())).await;
    let (uploader, (query, replaces)) = match uploader.and_then(|uploader| Ok((uploader, target?))) {
        Ok(accepted) => accepted,
        Err(refusal) => {
            unread_body::drain_request(request).await;
            return Err(refusal);
        }
    };
    let (mut form, rest) = open_form(SizeLimit::of(app, uploader.owner, None, replaces).await?, request).await?;
    let uploaded = upload_form(app, caller, &uploader, &query, replaces, &mut form).await;
    if uploaded.is_err() {
        drop(form);
        unread_body::drain(rest).await;
    }
    Ok(uploaded?)
}

/// Opens the form of a request. The second value can read the rest of the body if the form is abandoned halfway.
async fn open_form(limit: SizeLimit, request: Request) -> Result<(Form, shared_body::SharedBody), ApiError> {
    let declared = request.headers().get(header::CONTENT_LENGTH).and_then(|len| len.to_str().ok()?.parse::<u64>().ok());
    // Allow for the form's other fields and boundaries.
    if let Err(refusal) = limit.check(declared.unwrap_or_default().saturating_sub(1 << 20)) {
        unread_body::drain_request(request).await;
        return Err(refusal.into());
    }
    Form::open(request).await
}

/// Process a failed video again.
///
/// The service still has the original file, so you need not upload it again.
#[utoipa::path(
    post, path = route::RETRY, tag = "videos", operation_id = "retryVideo", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 202, description = "The video is queued again.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video has not failed."),
        (status = 429, description = "Too many of the person's videos are waiting for processing."),
    )
)]
pub(super) async fn retry(
    State(app): State<Ingest>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
) -> Result<(StatusCode, Json<Video>), ApiError> {
    check_queue(&app, &caller).await?;
    let record = uploads::retry(&app, &permit).await?;
    Ok((StatusCode::ACCEPTED, Json(view(&app, &caller, &record).await?)))
}
