//! Creates, shows, edits and deletes a video, and retries a failed one.

use axum::{
    extract::{Request, State},
    response::{IntoResponse, Response},
};
use http::{StatusCode, header};
use triton_accounts::Identity;
use triton_api::{
    VideoId,
    rest::{
        editing::VersionQuery,
        video::{DeleteQuery, ShowQuery, UploadQuery, Video, VideoForm, VideoPatch, route},
    },
};
use triton_http::{
    ApiError, ClientAddress,
    request::{
        extract::{Json, Query},
        unread_body,
    },
};
use triton_metadata::store::Stored;
use triton_records::{Event, VideoRecord};

use crate::{
    app::App,
    base::http::{
        cross_origin,
        etag::{Precondition, Tagged},
        shared_body,
    },
    ingest::uploads::{self, SizeLimit, Uploader, multipart::Form, upload_form},
    library::{
        access::{Authorized, Manage, ManageDeleted, Permit, Watch, view, view_through},
        collections::entries,
        videos::{
            self,
            details::Edit,
            duplicates,
            lifecycle::{self, backlog, deletion, queue_limit::check_queue},
            not_found, watch_positions,
        },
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
    State(app): State<App>,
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
    app: &App,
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
    State(app): State<App>,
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
    app: &App,
    authorized: Result<Authorized<Watch>, ApiError>,
    query: Result<Query<ShowQuery>, ApiError>,
) -> Result<Tagged, ApiError> {
    let Authorized { video: Stored { value: record, revision }, collections, caller, .. } = authorized?;
    backlog::hurry(app, &record);
    let mut video = view_through(app, &caller, &record, &collections, query?.0.collection).await?;
    if let Some(person) = caller.viewer_id() {
        video.position_ms = watch_positions::find(app, person, &record).await?;
        video.saved = Some(entries::saved_by(app, person).await?.shortcuts.contains(&record.id));
    }
    Ok(Tagged { video, revision })
}

pub(super) async fn tagged(app: &App, caller: &Identity, video: &Stored<VideoRecord>) -> Result<Tagged, ApiError> {
    Ok(Tagged { video: view(app, caller, &video.value).await?, revision: video.revision })
}

/// Change a video: its details, its home, its owner, and who may watch and download it.
///
/// Fields that the body does not contain keep their values. To avoid overwriting the change of another client, send the
/// `ETag` of the video in `If-Match`. The service then refuses the change if the video has a newer version.
#[utoipa::path(
    patch, path = route::VIDEO, tag = "videos", operation_id = "editVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), VersionQuery,
        ("if-match" = Option<String>, Header, description = "The ETag of the version that you want to change. A list of ETags and `*` are allowed, too."),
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
    State(app): State<App>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    Json(patch): Json<VideoPatch>,
) -> Result<Tagged, ApiError> {
    let edit = Edit::check(&app, &caller, &[permit.id()], patch).await?.for_version(generation);
    edit.commit(|revision| precondition.check(revision)).await?;
    tagged(&app, &caller, &videos::find(&app, permit.id()).await?).await
}

/// Delete a video.
///
/// The video disappears immediately. It can be restored for 30 days; then its files are deleted. With `now=true`, they
/// are deleted a few seconds later. Only the owner and administrators may do that.
#[utoipa::path(
    delete, path = route::VIDEO, tag = "videos", operation_id = "deleteVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), DeleteQuery,
        ("if-match" = Option<String>, Header, description = "The ETag of the version that you want to delete. A list of ETags and `*` are allowed, too."),
    ),
    responses(
        (status = 204, description = "The video is deleted."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<App>,
    Authorized { permit, video, caller, .. }: Authorized<ManageDeleted>,
    Query(query): Query<DeleteQuery>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    if query.now {
        let check = |video: &Stored<VideoRecord>| {
            video.value.check_received()?;
            precondition.check(video.revision)
        };
        let permit = Permit::of_owner(&caller, &video.value, app.now())?;
        if video.value.is_on_air() {
            check(&video)?;
            crate::ingest::live::end_and_wait(&app, permit.id()).await?;
            deletion::delete_permanently(&app, &permit, |_| Ok(())).await?;
        } else {
            deletion::delete_permanently(&app, &permit, check).await?;
        }
    } else if video.value.deleted_at.is_some() {
        return Err(not_found(permit.id()));
    } else {
        deletion::delete(&app, &permit.into_manage(), |revision| precondition.check(revision)).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Restore a deleted video.
///
/// It is as before, with the same addresses and share links.
#[utoipa::path(
    post, path = route::RESTORE, tag = "videos", operation_id = "restoreVideo", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The restored video.", body = Video),
        (status = 404, description = "The video does not exist, or was deleted permanently."),
        (status = 409, description = "A form is still uploading the video."),
    )
)]
pub(super) async fn restore(
    State(app): State<App>,
    Authorized { permit, caller, .. }: Authorized<ManageDeleted>,
) -> Result<Tagged, ApiError> {
    tagged(&app, &caller, &lifecycle::apply(&app, &permit.into_manage(), Event::Undeleted).await?).await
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
    State(app): State<App>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
) -> Result<(StatusCode, Json<Video>), ApiError> {
    check_queue(&app, &caller).await?;
    let record = uploads::retry(&app, &permit).await?;
    Ok((StatusCode::ACCEPTED, Json(view(&app, &caller, &record).await?)))
}
