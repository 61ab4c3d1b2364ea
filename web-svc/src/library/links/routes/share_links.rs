//! The API for share links.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use serde::Deserialize;
use triton_accounts::Unaudited;
use triton_api::{
    LinkId, Page, VideoId,
    rest::share::{LinkPassword, NewShareLink, ShareLink, SharedVideo, route},
};
use triton_http::{
    ApiError, ClientAddress,
    public_url::page_address,
    request::extract::{Json, Path},
};
use triton_records::LinkRecord;

use crate::library::{
    Library,
    access::{Authorized, Manage, view_with_link},
    channels::public_name,
    links::{Links, check_password, open_video},
    videos::lifecycle::backlog,
};

#[derive(Debug, Deserialize)]
pub(crate) struct LinkPath {
    pub(crate) link_id: LinkId,
}

/// Converts a link to its API type. Its page is in `folder`.
pub(super) fn view(app: &Library, headers: &HeaderMap, folder: &str, link: &LinkRecord) -> ShareLink {
    ShareLink {
        id: link.id,
        name: link.name.clone(),
        url: page_address(app.public_url.as_deref(), headers, &format!("/{folder}/{}", link.token)),
        has_password: link.password_hash.is_some(),
        download: link.download,
        expires_at: link.expires_at,
        created_at: link.created_at,
    }
}

/// List the share links of a video.
///
/// Ended and expired links are not included.
#[utoipa::path(
    get, path = route::LINKS, tag = "videos", operation_id = "listLinks", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The links, oldest first.", body = Page<ShareLink>),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Manage>,
    headers: HeaderMap,
) -> Json<Page<ShareLink>> {
    let now = app.now();
    let live = video.value.links.iter().filter(|link| link.is_live(now));
    Json(Page { items: live.map(|link| view(&app, &headers, "s", link)).collect(), next_cursor: None })
}

/// Create a share link.
///
/// Everybody who has the link can watch the video without an account, whatever its visibility is.
#[utoipa::path(
    post, path = route::LINKS, tag = "videos", operation_id = "createLink", params(("id" = VideoId, Path, description = "The id of the video.")),
    request_body = NewShareLink,
    responses(
        (status = 201, description = "The new link.", body = ShareLink,
         headers(("location" = String, description = "The path of the link."))),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video has too many links, or a form is still uploading it. Or the link has a password, and everybody can watch without it."),
        (status = 422, description = "The name or the end is not allowed."),
    )
)]
pub(super) async fn create(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    headers: HeaderMap,
    Json(new): Json<NewShareLink>,
) -> Result<impl IntoResponse, ApiError> {
    let link = Links::Video(&permit).create(&app, &caller, new).await?;
    let location = route::LINK.replace("{id}", &permit.id().to_string()).replace("{link_id}", &link.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(view(&app, &headers, "s", &link))))
}

/// End a share link.
///
/// People who are watching with it have to stop within a few seconds.
#[utoipa::path(
    delete, path = route::LINK, tag = "videos", operation_id = "deleteLink",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("link_id" = LinkId, Path, description = "The id of the link."),
    ),
    responses(
        (status = 204, description = "The link has ended."),
        (status = 404, description = "The video or the link does not exist."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
) -> Result<StatusCode, ApiError> {
    Links::Video(&permit).set_ended(&app, &caller, link_id, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Make an ended share link work again.
///
/// It has the same address and password as before.
#[utoipa::path(
    post, path = route::RESTORE_LINK, tag = "videos", operation_id = "restoreLink",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("link_id" = LinkId, Path, description = "The id of the link."),
    ),
    responses(
        (status = 200, description = "The link works again.", body = ShareLink),
        (status = 404, description = "The video or the link does not exist."),
    )
)]
pub(super) async fn restore(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
    headers: HeaderMap,
) -> Result<Json<ShareLink>, ApiError> {
    let link = Links::Video(&permit).set_ended(&app, &caller, link_id, false).await?;
    Ok(Json(view(&app, &headers, "s", &link)))
}

/// Open a share link.
///
/// The answer is the video with addresses that play without an account. They work until the link ends, but at most for a
/// day. Open the link again to get new ones.
#[utoipa::path(
    post, path = route::OPEN_LINK, tag = "videos", operation_id = "openLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    request_body = Option<LinkPassword>,
    responses(
        (status = 200, description = "The video.", body = SharedVideo),
        (status = 401, description = "The link needs a password, or it was wrong."),
        (status = 404, description = "The link does not exist or has ended."),
        (status = 429, description = "There were too many wrong passwords."),
    )
)]
pub(super) async fn open(
    State(app): State<Library>,
    client: ClientAddress,
    Path(token): Path<String>,
    body: Option<Json<LinkPassword>>,
) -> Result<(Extension<Unaudited>, Json<SharedVideo>), ApiError> {
    let password = body.and_then(|Json(body)| body.password);
    let (video, link) = open_video(&app, &token).await?;
    check_password(&app, client, &link, password.as_deref()).await?;
    backlog::hurry(&app, &video);
    let shared_by = public_name(&app, link.created_by, video.channel_owner()).await?;
    let video = view_with_link(&app, &video, &link).await?;
    Ok((Extension(Unaudited), Json(SharedVideo { video, shared_by, link_expires_at: link.expires_at })))
}
