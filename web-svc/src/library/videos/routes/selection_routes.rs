//! Edits many videos at once, sums up a person's videos, and finds duplicates.

use axum::{Extension, extract::State};
use triton_accounts::{Identity, Unaudited, list_viewer};
use triton_api::{
    Page, ProblemType, VideoId,
    rest::{
        library::{
            ChangedVideos, FileIdentity, FindFileQuery, OwnVideos, OwnVideosQuery, PART_HASHES_MAX, SelectionPatch,
            route,
        },
        video::{self, Video},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::ListViewer;

use super::video_list::owner_viewer;
use crate::{
    base::http::etag::outdated,
    library::{
        Library,
        access::{Authorized, Manage, Viewer, view},
        videos::{
            details::{Edit, checked_selection},
            duplicates::{self, File},
        },
    },
};

/// Change several videos.
///
/// The service checks all videos first: if you may not change one of them, nothing changes.
#[utoipa::path(
    patch, path = video::route::VIDEOS, tag = "videos", operation_id = "editVideos", request_body = SelectionPatch,
    responses(
        (status = 200, description = "The changed videos.", body = ChangedVideos),
        (status = 403, description = "You may not make this change to one of the videos."),
        (status = 404, description = "One of the videos, or the collection, does not exist."),
        (status = 409, description = "The collection is full, a video is still being uploaded, or a service is too old for this change."),
        (status = 412, description = "One of the videos has a newer version."),
        (status = 507, description = "The videos do not fit into the quota of their new owner."),
    )
)]
pub(super) async fn edit(
    State(app): State<Library>,
    caller: Identity,
    patch: Result<Json<SelectionPatch>, ApiError>,
) -> Result<(Option<Extension<Unaudited>>, Json<ChangedVideos>), ApiError> {
    if matches!(caller, Identity::Anonymous { .. }) {
        return Err(caller.refusal(""));
    }
    let SelectionPatch { ids, set, if_match, dry_run } = patch?.0;
    let ids = checked_selection(ids)?;
    let edit = Edit::check(&app, &caller, &ids, set).await?;
    let more_visible = edit.more_visible();
    if dry_run {
        return Ok((Some(Extension(Unaudited)), Json(ChangedVideos { items: Vec::new(), more_visible })));
    }
    let is_expected = |tag: &str| if_match.as_ref().is_none_or(|tags| tags.iter().any(|expected| expected == tag));
    edit.commit(|tag| if is_expected(tag) { Ok(()) } else { Err(outdated()) }).await?;
    Ok((None, Json(ChangedVideos { items: views(&app, &caller, ids).await?, more_visible })))
}

/// Get the figures and tags of your videos.
///
/// For administrators, they include the videos from the time before accounts.
#[utoipa::path(
    get, path = route::OWN_VIDEOS, tag = "videos", operation_id = "showOwnVideos", params(OwnVideosQuery),
    responses(
        (status = 200, description = "The figures.", body = OwnVideos),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(super) async fn own_videos(
    State(app): State<Library>,
    caller: Identity,
    Viewer(person): Viewer,
    Query(OwnVideosQuery { inherited }): Query<OwnVideosQuery>,
) -> Result<Json<OwnVideos>, ApiError> {
    caller.owner_id().ok_or_else(|| caller.refusal("A learner's launch reaches only its course."))?;
    let viewer = owner_viewer(person, list_viewer(&caller, true) == ListViewer::Administrator, inherited);
    Ok(Json(app.store.summary(&viewer).await?))
}

/// Find the videos that have a file.
///
/// Ask this before an upload. The answer has at most 10 videos, and only those that you find in lists.
#[utoipa::path(
    post, path = route::FIND_FILE, tag = "videos", operation_id = "findFile", request_body = FileIdentity,
    params(FindFileQuery),
    responses(
        (status = 200, description = "The videos, newest first.", body = Page<Video>),
        (status = 403, description = "The person may not upload videos."),
    )
)]
pub(super) async fn find_file(
    State(app): State<Library>,
    caller: Identity,
    query: Result<Query<FindFileQuery>, ApiError>,
    file: Result<Json<FileIdentity>, ApiError>,
) -> Result<(Extension<Unaudited>, Json<Page<Video>>), ApiError> {
    caller.require_upload()?;
    let FileIdentity { len_bytes, part_hashes } = file?.0;
    if part_hashes.len() > PART_HASHES_MAX {
        return Err(ApiError::new(
            ProblemType::Unprocessable,
            format!("Send only the first {PART_HASHES_MAX} hashes."),
        ));
    }
    let file = File::Hashed(len_bytes, &part_hashes);
    let ids = if query?.0.removed {
        duplicates::find_removed(&app, &caller, file).await?
    } else {
        duplicates::find(&app, &caller, file).await?
    };
    Ok((Extension(Unaudited), Json(Page { items: views(&app, &caller, ids).await?, next_cursor: None })))
}

/// Find other videos with the same file.
///
/// The answer has at most 10 videos, and only those that you find in lists.
#[utoipa::path(
    get, path = route::DUPLICATES, tag = "videos", operation_id = "listDuplicates",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The videos, newest first.", body = Page<Video>),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded."),
    )
)]
pub(super) async fn duplicates_of(
    State(app): State<Library>,
    Authorized { video, caller, .. }: Authorized<Manage>,
) -> Result<Json<Page<Video>>, ApiError> {
    video.value.check_has_original()?;
    let ids = duplicates::find(&app, &caller, File::Stored(&video.value)).await?;
    Ok(Json(Page { items: views(&app, &caller, ids).await?, next_cursor: None }))
}

pub(super) async fn views(app: &Library, caller: &Identity, ids: Vec<VideoId>) -> Result<Vec<Video>, ApiError> {
    let mut videos = Vec::with_capacity(ids.len());
    for id in ids {
        if let Some(video) = app.store.video(id).await? {
            videos.push(view(app, caller, &video.value).await?);
        }
    }
    Ok(videos)
}
