//! Creates, shows, edits and deletes a video, and retries a failed one.

use axum::{
    Extension,
    extract::{Request, State},
    response::{IntoResponse, Response},
};
use http::{StatusCode, header};
use triton_accounts::{AuditDetail, Identity};
use triton_api::{
    ProblemType, UserId, VideoId,
    rest::{
        feature::Feature,
        video::{DeleteQuery, SharedWith, UploadQuery, Video, VideoForm, VideoPatch, Visibility, route},
    },
};
use triton_http::{
    ApiError, ClientAddress,
    request::{
        extract::{Json, Query},
        unread_body,
    },
};
use triton_metadata::{
    records::{Title, VideoRecord},
    store::{StoreError, Stored},
};

use super::{
    cross_origin,
    etag::{Precondition, Tagged},
};
use crate::{
    access::{Authorized, Manage, ManageDeleted, Watch, view},
    app::App,
    uploads::{UploadError, Uploader, check_queue, multipart::Form, shared_body, upload_form},
    videos::{self, backlog, deletion, generation, not_found, watch_positions},
};

/// The maximum number of people, and of groups, with whom a video can be shared.
const SHARED_WITH_MAX: usize = 200;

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
        (status = 401, description = "Nobody is signed in.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 403, description = "The person may not upload videos.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "Somebody cancelled the upload. Or the video is restricted, but a service is too old to keep it private.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 413, description = "The file is too large.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 422, description = "The file cannot be used as a video.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 429, description = "Too many of the person's videos are waiting for processing.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 507, description = "The file does not fit into the person's quota.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn create(
    State(app): State<App>,
    caller: Identity,
    query: Result<Query<UploadQuery>, ApiError>,
    request: Request,
) -> Result<Response, ApiError> {
    let uploader = Uploader::of(&app, &caller, ClientAddress::of(request.extensions())).await;
    let (uploader, Query(query)) = match uploader.and_then(|uploader| Ok((uploader, query?))) {
        Ok(accepted) => accepted,
        Err(refusal) => {
            unread_body::drain_request(request).await;
            return Err(refusal);
        }
    };
    let (mut form, rest) = open_form(&uploader, request).await?;
    let uploaded = upload_form(&app, &uploader, query.visibility, &mut form).await;
    if uploaded.is_err() {
        drop(form);
        unread_body::drain(rest).await;
    }
    let record = uploaded?;
    let location = route::VIDEO.replace("{id}", &record.id.to_string());
    let video = view(&app, &caller, &record).await?;
    Ok((StatusCode::ACCEPTED, [(header::LOCATION, location)], Json(video)).into_response())
}

/// Opens the form of a request. The second value can read the rest of the body if the form is abandoned halfway.
async fn open_form(uploader: &Uploader, request: Request) -> Result<(Form, shared_body::SharedBody), ApiError> {
    let declared = request.headers().get(header::CONTENT_LENGTH).and_then(|len| len.to_str().ok()?.parse::<u64>().ok());
    // Allow for the form's other fields and boundaries.
    if let Err(refusal) = uploader.size_limit.check(declared.unwrap_or_default().saturating_sub(1 << 20)) {
        unread_body::drain_request(request).await;
        return Err(refusal.into());
    }
    Form::open(request).await
}

/// Get a video.
#[utoipa::path(
    get, path = route::VIDEO, tag = "videos", operation_id = "showVideo", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The video.", body = Video,
         headers(("etag" = String, description = "The version of the video. Send it in `If-Match` with a later change."))),
        (status = 404, description = "The video does not exist.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn show(
    State(app): State<App>,
    authorized: Result<Authorized<Watch>, ApiError>,
    caller: Identity,
) -> Response {
    let mut response = with_position(&app, authorized).await.into_response();
    // A player in a sandboxed frame counts as another site, and has to read errors, too. Anonymous answers contain only
    // what everybody may see.
    if matches!(caller, Identity::Anonymous { .. }) {
        cross_origin::allow(response.headers_mut());
    }
    response
}

/// The video, with the position at which the caller continues.
async fn with_position(app: &App, authorized: Result<Authorized<Watch>, ApiError>) -> Result<Tagged, ApiError> {
    let Authorized { video, caller, .. } = authorized?;
    backlog::hurry(app, &video.value);
    let mut shown = tagged(app, &caller, &video).await?;
    if let Some(person) = caller.viewer_id() {
        shown.video.position_ms = watch_positions::find(app, person, video.value.id).await?;
    }
    Ok(shown)
}

pub(super) async fn tagged(app: &App, caller: &Identity, video: &Stored<VideoRecord>) -> Result<Tagged, ApiError> {
    Ok(Tagged { video: view(app, caller, &video.value).await?, revision: video.revision })
}

/// Change a video: its title, its description, and who may watch and download it.
///
/// Fields that the body does not contain keep their values. To avoid overwriting the change of another client, send the
/// `ETag` of the video in `If-Match`. The service then refuses the change if the video has a newer version.
#[utoipa::path(
    patch, path = route::VIDEO, tag = "videos", operation_id = "editVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("if-match" = Option<String>, Header, description = "The ETag of the version that you want to change. A list of ETags and `*` are allowed, too."),
    ),
    request_body = VideoPatch,
    responses(
        (status = 200, description = "The changed video.", body = Video,
         headers(("etag" = String, description = "The new version of the video."))),
        (status = 404, description = "The video does not exist.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "A form is still uploading the video, too many clients are changing it, or a service is too old for this change.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 412, description = "The video has a newer version. Get it again before you repeat the change.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn edit(
    State(app): State<App>,
    Authorized { permit, caller, mut video }: Authorized<Manage>,
    precondition: Precondition,
    Json(patch): Json<VideoPatch>,
) -> Result<impl IntoResponse, ApiError> {
    let title =
        patch.title.as_deref().map(Title::parse).transpose().map_err(UploadError::from)?.map(Title::into_string);
    patch.description.as_deref().map(Title::check_description).transpose().map_err(UploadError::from)?;
    let shared_with = match &patch.shared_with {
        Some(shared_with) => {
            let groups = checked_groups(&app, shared_with, &video.value).await?;
            Some((app.accounts.ids_of(&shared_with.users).await?, groups))
        }
        None => None,
    };
    let is_new = patch.visibility != Some(video.value.visibility);
    if is_new && patch.visibility.is_some_and(Visibility::is_restricted) {
        app.membership.require(Feature::Accounts)?;
    }
    if patch.allow_download == Some(false) && !video.value.downloads_off {
        app.membership.require(Feature::DownloadSwitch)?;
    }
    // Clients never see deleted people, so a new list without them takes access from nobody.
    let deleted = deleted_people(&app, &video.value).await?;
    let remove_deleted = |video: &mut VideoRecord| video.access.users.retain(|id| !deleted.contains(id));
    remove_deleted(&mut video.value);
    let changed = videos::change(&app, &permit, |record, revision| {
        precondition.check(revision)?;
        record.title = title.clone().unwrap_or_else(|| record.title.clone());
        record.description = patch.description.clone().unwrap_or_else(|| record.description.clone());
        record.downloads_off = patch.allow_download.map_or(record.downloads_off, |is_allowed| !is_allowed);
        let mut before = record.clone();
        remove_deleted(&mut before);
        record.visibility = patch.visibility.unwrap_or(record.visibility);
        if let Some((users, groups)) = shared_with.clone() {
            record.access.users = users;
            record.access.groups = groups;
        }
        if excludes_anybody(&before, record) {
            record.access.epoch += 1;
        }
        Ok(())
    })
    .await?;
    let (before, after) = (&video.value, &changed.value);
    // Another request may have changed the audience at the same time, so only the fields in this one count.
    let has_new_audience = (patch.visibility.is_some() && before.visibility != after.visibility)
        || (patch.shared_with.is_some() && before.access != after.access);
    let visibility = has_new_audience.then(|| Extension(AuditDetail::new(&after.visibility)));
    Ok((visibility, tagged(&app, &caller, &changed).await?))
}

/// People with whom the video is shared, and whose accounts were deleted.
async fn deleted_people(app: &App, video: &VideoRecord) -> Result<Vec<UserId>, StoreError> {
    let mut deleted = Vec::new();
    for id in &video.access.users {
        if app.accounts.user(*id).await?.is_none() {
            deleted.push(*id);
        }
    }
    Ok(deleted)
}

/// Checks the number of people and groups, and the names of the groups that the video does not have yet.
async fn checked_groups(app: &App, shared_with: &SharedWith, video: &VideoRecord) -> Result<Vec<String>, ApiError> {
    let SharedWith { users, groups } = shared_with;
    if users.len() > SHARED_WITH_MAX || groups.len() > SHARED_WITH_MAX {
        let detail =
            format!("A video can be shared with at most {SHARED_WITH_MAX} people and {SHARED_WITH_MAX} groups.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    app.accounts.check_groups(groups, &video.access.groups).await?;
    Ok(groups.iter().map(|group| group.trim().to_owned()).collect())
}

/// Returns true if somebody could watch the video before a change, and may not do so after it.
fn excludes_anybody(before: &VideoRecord, after: &VideoRecord) -> bool {
    let openness = |video: &VideoRecord| match video.visibility {
        Visibility::Public => 3,
        Visibility::Unlisted => 2,
        Visibility::Internal => 1,
        Visibility::Private | Visibility::Unknown => 0,
    };
    let has_lost = |user| !after.access.users.contains(user);
    let has_lost_group = |group| !after.access.groups.contains(group);
    openness(after) < openness(before)
        || before.access.users.iter().any(has_lost)
        || before.access.groups.iter().any(has_lost_group)
}

/// Delete a video.
///
/// The video disappears immediately. It can be restored for 30 days; then its files are deleted. With `now=true`, they
/// are deleted a few seconds later.
#[utoipa::path(
    delete, path = route::VIDEO, tag = "videos", operation_id = "deleteVideo",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), DeleteQuery,
        ("if-match" = Option<String>, Header, description = "The ETag of the version that you want to delete. A list of ETags and `*` are allowed, too."),
    ),
    responses(
        (status = 204, description = "The video is deleted."),
        (status = 404, description = "The video does not exist.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "The video is still being uploaded.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 412, description = "The video has a newer version.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn delete(
    State(app): State<App>,
    Authorized { permit, video, .. }: Authorized<ManageDeleted>,
    Query(query): Query<DeleteQuery>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    if query.now {
        let check = |video: &Stored<VideoRecord>| {
            videos::check_received(&video.value)?;
            precondition.check(video.revision)
        };
        deletion::delete_permanently(&app, &permit, check).await?;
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
        (status = 404, description = "The video does not exist, or was deleted permanently.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "A form is still uploading the video.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn restore(
    State(app): State<App>,
    Authorized { permit, caller, .. }: Authorized<ManageDeleted>,
) -> Result<Tagged, ApiError> {
    tagged(&app, &caller, &deletion::restore(&app, &permit).await?).await
}

/// Process a failed video again.
///
/// The service still has the original file, so you need not upload it again.
#[utoipa::path(
    post, path = route::RETRY, tag = "videos", operation_id = "retryVideo", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 202, description = "The video is queued again.", body = Video),
        (status = 404, description = "The video does not exist.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "The video has not failed.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 429, description = "Too many of the person's videos are waiting for processing.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn retry(
    State(app): State<App>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
) -> Result<(StatusCode, Json<Video>), ApiError> {
    check_queue(&app, &caller).await?;
    let record = generation::retry(&app, &permit).await?;
    Ok((StatusCode::ACCEPTED, Json(view(&app, &caller, &record).await?)))
}
