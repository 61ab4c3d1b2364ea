//! The API for the guest links of streams.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use triton_accounts::Unaudited;
use triton_api::{
    LinkId, Page, StreamId,
    rest::{
        share::LinkPassword,
        stream::{NewStreamLink, SharedStream, StreamLink, route},
    },
};
use triton_http::{
    ApiError, ClientAddress,
    request::extract::{Json, Path},
};
use triton_records::LinkRecord;

use super::share_links::{self, LinkPath};
use crate::library::{
    Library,
    access::{stream_access::ManagedStream, view_with_link},
    channels::public_name,
    links::{
        check_password,
        stream_links::{self, OpenedLink},
    },
    videos::lifecycle::backlog,
};

fn view(app: &Library, headers: &HeaderMap, link: &LinkRecord) -> StreamLink {
    let LinkRecord { all_broadcasts, broadcast: video, .. } = *link;
    StreamLink { link: share_links::view(app, headers, "l", link), all_broadcasts, video }
}

/// List the guest links of a stream.
///
/// Ended and expired links are not included.
#[utoipa::path(
    get, path = route::LINKS, tag = "live", operation_id = "listStreamLinks", params(("id" = StreamId, Path, description = "The id of the stream.")),
    responses(
        (status = 200, description = "The links, oldest first.", body = Page<StreamLink>),
        (status = 404, description = "The stream does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    ManagedStream { stream, .. }: ManagedStream,
    headers: HeaderMap,
) -> Json<Page<StreamLink>> {
    let live = stream.links.iter().filter(|link| link.is_live(app.now()));
    Json(Page { items: live.map(|link| view(&app, &headers, link)).collect(), next_cursor: None })
}

/// Create a guest link for a stream.
///
/// Everybody who has the link can watch without an account: the running broadcast or else the next one, and its recording.
/// With `all_broadcasts`, the link moves on to each later broadcast. It also appears among the links of these videos.
#[utoipa::path(
    post, path = route::LINKS, tag = "live", operation_id = "createStreamLink", params(("id" = StreamId, Path, description = "The id of the stream.")),
    request_body = NewStreamLink,
    responses(
        (status = 201, description = "The new link.", body = StreamLink,
         headers(("location" = String, description = "The path of the link."))),
        (status = 404, description = "The stream does not exist."),
        (status = 409, description = "The stream or its running broadcast has too many links. Or the link has a password, and everybody can watch without it."),
        (status = 422, description = "The name or the end is not allowed."),
    )
)]
pub(super) async fn create(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    headers: HeaderMap,
    Json(new): Json<NewStreamLink>,
) -> Result<impl IntoResponse, ApiError> {
    let link = Box::pin(stream_links::create(&app, &caller, stream.id, new)).await?;
    let location = route::LINK.replace("{id}", &stream.id.to_string()).replace("{link_id}", &link.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(view(&app, &headers, &link))))
}

/// End a guest link of a stream.
///
/// It also ends on the videos of the stream. People who are watching with it have to stop within a few seconds.
#[utoipa::path(
    delete, path = route::LINK, tag = "live", operation_id = "deleteStreamLink",
    params(
        ("id" = StreamId, Path, description = "The id of the stream."),
        ("link_id" = LinkId, Path, description = "The id of the link."),
    ),
    responses(
        (status = 204, description = "The link has ended."),
        (status = 404, description = "The stream or the link does not exist."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    Path(LinkPath { link_id }): Path<LinkPath>,
) -> Result<StatusCode, ApiError> {
    Box::pin(stream_links::end(&app, &caller, stream.id, link_id)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Open a guest link of a stream.
///
/// Ask every few seconds to learn when a broadcast begins. The addresses in `video` work until the link ends, but at most
/// for a day.
#[utoipa::path(
    post, path = route::OPEN_LINK, tag = "live", operation_id = "openStreamLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    request_body = Option<LinkPassword>,
    responses(
        (status = 200, description = "The stream, and its broadcast if one has begun.", body = SharedStream),
        (status = 401, description = "The link needs a password, or it was wrong."),
        (status = 404, description = "The link does not exist or has ended, or its only broadcast was deleted."),
        (status = 429, description = "There were too many wrong passwords."),
    )
)]
pub(super) async fn open(
    State(app): State<Library>,
    client: ClientAddress,
    Path(token): Path<String>,
    body: Option<Json<LinkPassword>>,
) -> Result<(Extension<Unaudited>, Json<SharedStream>), ApiError> {
    let password = body.and_then(|Json(body)| body.password);
    let OpenedLink { stream, link, broadcast } = stream_links::open(&app, &token).await?;
    check_password(&app, client, &link, password.as_deref()).await?;
    let starts_at = stream.announced_start(app.now()).filter(|_| link.awaits_broadcast());
    let channel_owner = broadcast.as_ref().map_or(stream.channel_owner(), |(video, _)| video.channel_owner());
    let (title, video) = match broadcast {
        Some((video, copy)) => {
            backlog::hurry(&app, &video);
            (video.title.clone(), Some(view_with_link(&app, &video, &copy).await?))
        }
        None => (stream.title, None),
    };
    let shared_by = public_name(&app, link.created_by, channel_owner).await?;
    Ok((
        Extension(Unaudited),
        Json(SharedStream { title, shared_by, link_expires_at: link.expires_at, starts_at, video }),
    ))
}
