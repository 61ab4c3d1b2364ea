//! Finds, shows and follows channels.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode, Uri};
use triton_accounts::{Identity, Unaudited, list_viewer};
use triton_api::{
    Page,
    rest::{
        channel::{Channel, ChannelQuery, route},
        schema::Binary,
        video::VideoSort,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_metadata::store::ChannelListing;
use triton_records::ChannelRecord;

use crate::library::{
    Library,
    access::Viewer,
    channels::{self, following, no_channel, pictures},
    site::{self, logo},
    streams::announcements,
    videos::routes::video_list::{cursor, language, page_limit, position},
};

/// List or search channels.
///
/// The list contains the channels in which you find a video. It is sorted by name.
#[utoipa::path(
    get, path = route::CHANNELS, tag = "channels", operation_id = "listChannels", params(ChannelQuery),
    responses((status = 200, description = "A page of channels.", body = Page<Channel>))
)]
pub(super) async fn list(
    State(app): State<Library>,
    caller: Identity,
    Query(query): Query<ChannelQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Channel>>, ApiError> {
    let limit = page_limit(query.limit)? as usize;
    let follows = following::follows(&app, &caller).await?;
    let includes_empty = query.followed || (query.all && caller.is_admin());
    let listing = ChannelListing {
        with_videos_for: (!includes_empty).then(|| list_viewer(&caller, false)),
        among: query.followed.then(|| follows.iter().map(|follow| follow.channel).collect()),
        search: query.q.unwrap_or_default(),
        language: language(&headers),
        after: query.cursor.as_deref().map(|cursor| position(cursor, VideoSort::Title)).transpose()?,
        // Ask for one more entry than needed, to find out if there is a next page.
        limit: limit + 1,
    };
    let are_on = site::read(&app.store).await?.allow_channels;
    let found = if are_on { app.store.channels(&listing).await? } else { Vec::new() };
    let next_cursor = found.get(limit - 1).filter(|_| found.len() > limit).map(|last| cursor(last, VideoSort::Title));
    let mut items = Vec::new();
    for position in found.iter().take(limit) {
        if let Some(channel) = channels::of_owner(&app, position.id.parse().ok()).await? {
            items.push(channels::view(&app, &caller, &channel, &follows).await?);
        }
    }
    Ok(Json(Page { items, next_cursor }))
}

/// Get a channel.
///
/// The lists of videos and of collections have the parameter `channel` for its content.
#[utoipa::path(
    get, path = route::CHANNEL, tag = "channels", operation_id = "showChannel",
    params(("handle" = String, Path, description = "The handle of the channel, or a former one.")),
    responses(
        (status = 200, description = "The channel, with its present handle.", body = Channel),
        (status = 404, description = "The channel does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Library>,
    caller: Identity,
    Path(handle): Path<String>,
) -> Result<Json<Channel>, ApiError> {
    let channel = find(&app, &handle).await?;
    let shown = channels::view(&app, &caller, &channel, &following::follows(&app, &caller).await?).await?;
    Ok(Json(Channel { upcoming: announcements::upcoming(&app, &caller, Some(channel.owner)).await?, ..shown }))
}

/// Get the picture of a channel.
#[utoipa::path(
    get, path = route::PICTURE, tag = "channels", operation_id = "showChannelPicture",
    params(("handle" = String, Path, description = "The handle of the channel, or a former one.")),
    responses(
        (status = 200, description = "The picture.", body = Binary, content_type = "image/jpeg"),
        (status = 404, description = "The channel does not exist, or has no picture."),
    )
)]
pub(super) async fn picture(
    State(app): State<Library>,
    Path(handle): Path<String>,
    uri: Uri,
    request: HeaderMap,
) -> Result<Response, ApiError> {
    let jpeg = pictures::read(&app, find(&app, &handle).await?.owner).await?;
    let jpeg = jpeg.ok_or_else(|| ApiError::not_found("The channel has no picture."))?;
    logo::answer(&jpeg, "image/jpeg", &uri, &request)
}

/// Follow a channel.
///
/// You get notices of its new videos and broadcasts. Its owner does not learn who follows it.
#[utoipa::path(
    put, path = route::FOLLOW, tag = "channels", operation_id = "followChannel",
    params(("handle" = String, Path, description = "The handle of the channel, or a former one.")),
    responses(
        (status = 204, description = "You follow the channel."),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The channel does not exist."),
        (status = 409, description = "You follow 500 channels."),
    )
)]
pub(super) async fn follow(
    State(app): State<Library>,
    Viewer(person): Viewer,
    Path(handle): Path<String>,
) -> Result<impl IntoResponse, ApiError> {
    following::follow(&app, person, &find(&app, &handle).await?).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Stop following a channel.
#[utoipa::path(
    delete, path = route::FOLLOW, tag = "channels", operation_id = "unfollowChannel",
    params(("handle" = String, Path, description = "The handle of the channel, or a former one.")),
    responses(
        (status = 204, description = "You do not follow the channel."),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The channel does not exist."),
    )
)]
pub(super) async fn unfollow(
    State(app): State<Library>,
    Viewer(person): Viewer,
    Path(handle): Path<String>,
) -> Result<impl IntoResponse, ApiError> {
    following::unfollow(&app, person, find(&app, &handle).await?.owner).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

async fn find(app: &Library, handle: &str) -> Result<ChannelRecord, ApiError> {
    channels::with_handle(app, handle).await?.ok_or_else(no_channel)
}
