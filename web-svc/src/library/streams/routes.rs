//! Lists, creates, shows, edits and deletes streams.

use std::cmp::Reverse;

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION, uri::Uri};
use triton_accounts::{Identity, Unaudited, finds, may_manage_stream};
use triton_api::{
    Page, StreamId,
    rest::stream::{NewStream, Stream, StreamKey, StreamPatch, StreamQuery, route},
};
use triton_http::{
    ApiError,
    public_url::{own_origin, page_address},
    request::extract::{Json, Path, Query},
    routes,
};
use triton_metadata::store::StoreError;
use triton_records::{People, RecordKey, StreamRecord};
use utoipa_axum::router::OpenApiRouter;

use crate::{
    base::http::etag::Precondition,
    library::{
        Library,
        access::{
            stream_access::{ManagedStream, find_visible},
            visible_video,
        },
        channels,
        collections::people,
        streams,
    },
};

/// Streams per page.
const PAGE: usize = 200;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(list, create))
        .routes(routes!(show, edit, delete))
        .routes(routes!(replace_key))
        .routes(routes!(reopen))
}

/// List streams.
///
/// The list contains the streams that you manage: your own, or all if you are an administrator. An API token needs the
/// scope `manage`.
#[utoipa::path(
    get, path = route::STREAMS, tag = "live", operation_id = "listStreams", params(StreamQuery),
    responses(
        (status = 200, description = "A page of streams, newest first.", body = Page<Stream>),
        (status = 401, description = "You are not signed in."),
    )
)]
async fn list(
    State(app): State<Library>,
    caller: Identity,
    Query(query): Query<StreamQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Stream>>, ApiError> {
    if matches!(caller, Identity::Anonymous { .. }) {
        return Err(caller.refusal("Only people with an account have streams."));
    }
    let first: Option<StreamId> =
        query.cursor.as_deref().map(str::parse).transpose().map_err(|_| {
            ApiError::bad_request("The cursor is not valid. Use the `next_cursor` of the previous page.")
        })?;
    let is_of_everybody =
        may_manage_stream(&caller, &StreamRecord::new(StreamId::generate(), None, app.now()), app.now());
    let mut ids = if is_of_everybody {
        app.store.all_streams().await?
    } else {
        app.store.streams_owned_by(caller.user_id()).await?
    };
    ids.retain(|id| first.is_none_or(|first| *id <= first));
    ids.sort_unstable_by_key(|id| Reverse(*id));
    let mut items = Vec::new();
    for id in ids.iter().take(PAGE) {
        // Unlike `get`, `list` leaves out a record that only a newer version can read.
        for (_, stream) in app.store.list::<StreamRecord>(RecordKey::stream(*id).as_str(), 1).await? {
            if may_manage_stream(&caller, &stream.value, app.now()) {
                items.push(view(&app, &caller, &headers, &stream.value, None).await?);
            }
        }
    }
    Ok(Json(Page { items, next_cursor: ids.get(PAGE).map(StreamId::to_string) }))
}

/// Create a stream.
///
/// Keep the `key` of the answer, because it cannot be shown again. Everybody who has it can broadcast in your name.
#[utoipa::path(
    post, path = route::STREAMS, tag = "live", operation_id = "createStream", request_body = NewStream,
    responses(
        (status = 201, description = "The new stream, with its key.", body = Stream,
         headers(("location" = String, description = "The path of the stream."))),
        (status = 403, description = "You may not upload videos, or not into this collection."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "You have too many streams, or an older version is still running."),
        (status = 422, description = "The title is not allowed, or a person does not exist."),
    )
)]
async fn create(
    State(app): State<Library>,
    caller: Identity,
    headers: HeaderMap,
    new: Result<Json<NewStream>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    caller.require_upload()?;
    let (stream, key) = streams::create(&app, &caller, new?.0).await?;
    let location = route::STREAM.replace("{id}", &stream.id.to_string());
    let stream = view(&app, &caller, &headers, &stream, Some(key)).await?;
    Ok((StatusCode::CREATED, Extension(Unaudited), [(LOCATION, location)], Json(stream)))
}

/// Show a stream.
///
/// Everybody who could watch its next broadcast can see it. Ask every few seconds to learn when a broadcast begins.
#[utoipa::path(
    get, path = route::STREAM, tag = "live", operation_id = "showStream", params(("id" = StreamId, Path, description = "The id of the stream.")),
    responses(
        (status = 200, description = "The stream.", body = Stream),
        (status = 404, description = "The stream does not exist."),
    )
)]
async fn show(
    State(app): State<Library>,
    caller: Identity,
    Path(id): Path<StreamId>,
    headers: HeaderMap,
) -> Result<Json<Stream>, ApiError> {
    let stream = find_visible(&app, &caller, id).await?.value;
    Ok(Json(view(&app, &caller, &headers, &stream, None).await?))
}

/// Change a stream.
///
/// People who lose the stream also lose its running broadcast, and that video leaves a collection that the stream leaves. New
/// people get only the next broadcast, so a sender that returns then begins a new video. Earlier videos stay as they are.
#[utoipa::path(
    patch, path = route::STREAM, tag = "live", operation_id = "editStream", params(("id" = StreamId, Path, description = "The id of the stream."), Precondition),
    request_body = StreamPatch,
    responses(
        (status = 200, description = "The changed stream.", body = Stream),
        (status = 403, description = "You do not manage the stream, or may not upload into the collection."),
        (status = 404, description = "The stream or the collection does not exist."),
        (status = 412, description = "The stream has a newer version."),
        (status = 422, description = "The title is not allowed, a person does not exist, or the owner may not upload into the collection."),
    )
)]
async fn edit(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    precondition: Precondition,
    headers: HeaderMap,
    Json(patch): Json<StreamPatch>,
) -> Result<Json<Stream>, ApiError> {
    let stream = streams::edit(&app, &caller, stream.id, &patch, &precondition).await?;
    Ok(Json(view(&app, &caller, &headers, &stream, None).await?))
}

/// Replace the key of a stream.
///
/// The former key stops working, and a sender that uses it is stopped. If the owner was deleted, you become the owner.
#[utoipa::path(
    post, path = route::KEY, tag = "live", operation_id = "replaceStreamKey", params(("id" = StreamId, Path, description = "The id of the stream.")),
    responses(
        (status = 200, description = "The stream, with its new key.", body = Stream),
        (status = 403, description = "You do not manage the stream, or may not upload videos."),
        (status = 404, description = "The stream does not exist."),
    )
)]
async fn replace_key(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    headers: HeaderMap,
) -> Result<(Extension<Unaudited>, Json<Stream>), ApiError> {
    let (stream, key) = streams::replace_key(&app, &caller, stream.id).await?;
    Ok((Extension(Unaudited), Json(view(&app, &caller, &headers, &stream, Some(key)).await?)))
}

/// Reopen a stream.
///
/// After the end of a broadcast, a stream refuses its encoder's automatic reconnects. This lets encoders in at once, so one that
/// is still running begins a new broadcast. It also clears `last_refusal`. Reopening an open stream is harmless.
#[utoipa::path(
    post, path = route::REOPEN, tag = "live", operation_id = "reopenStream", params(("id" = StreamId, Path, description = "The id of the stream.")),
    responses(
        (status = 200, description = "The stream.", body = Stream),
        (status = 403, description = "You do not manage the stream."),
        (status = 404, description = "The stream does not exist."),
    )
)]
async fn reopen(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    headers: HeaderMap,
) -> Result<Json<Stream>, ApiError> {
    let stream = streams::reopen(&app, &caller, stream.id).await?;
    Ok(Json(view(&app, &caller, &headers, &stream, None).await?))
}

/// Delete a stream.
///
/// Its key and its guest links stop working, and a running broadcast ends. Its videos stay.
#[utoipa::path(
    delete, path = route::STREAM, tag = "live", operation_id = "deleteStream", params(("id" = StreamId, Path, description = "The id of the stream."), Precondition),
    responses(
        (status = 204, description = "The stream is deleted."),
        (status = 403, description = "You do not manage the stream."),
        (status = 404, description = "The stream does not exist."),
        (status = 412, description = "The stream has a newer version."),
    )
)]
async fn delete(
    State(app): State<Library>,
    ManagedStream { stream, caller }: ManagedStream,
    precondition: Precondition,
) -> Result<(StatusCode, Extension<Unaudited>), ApiError> {
    streams::delete(&app, &caller, stream.id, &precondition).await?;
    Ok((StatusCode::NO_CONTENT, Extension(Unaudited)))
}

/// Converts a stream to its API type for a caller who may see it. `key` is a key that they have just created.
async fn view(
    app: &Library,
    caller: &Identity,
    headers: &HeaderMap,
    stream: &StreamRecord,
    key: Option<StreamKey>,
) -> Result<Stream, StoreError> {
    let can_manage = may_manage_stream(caller, stream, app.now());
    let home = app.store.home_of(&stream.as_video(app.now())).await?;
    let video = match stream.video {
        Some(id) => visible_video(app, caller, id).await?,
        None => None,
    };
    // The broadcast may be in the trash.
    let last = match stream.video.filter(|_| can_manage && stream.sender_stopped_at.is_some()) {
        Some(id) => app.store.video(id).await?.map(|video| video.value),
        None => None,
    };
    let ports = &app.rtmp_ports;
    // An API token that may only upload gets a key, too, and needs the server for it.
    let host = ports.host.clone().or_else(|| own_host(app, headers)).filter(|_| can_manage || key.is_some());
    let server = |scheme: &str, port: Option<u16>| Some(format!("{scheme}://{}:{}/live", host.as_ref()?, port?));
    Ok(Stream {
        id: stream.id,
        etag: can_manage.then(|| stream.etag()),
        title: stream.title.clone(),
        visibility: stream.visibility,
        shared_with: if can_manage { Some(people::names(app, People::of(&stream.access)).await?) } else { None },
        collection: home.filter(|home| finds(caller, home, app.now())).map(|home| home.id),
        owner: people::owner_name(app, caller, &stream.access).await?,
        live_captions: stream.live_captions,
        low_latency: stream.low_latency,
        starts_at: stream.announced_start(app.now()),
        channel: channels::name_of(app, stream.channel_owner()).await?,
        can_manage,
        url: page_address(app.public_url.as_deref(), headers, &format!("/live/{}", stream.id)),
        rtmp_url: server("rtmp", ports.rtmp),
        rtmps_url: server("rtmps", ports.rtmps),
        key,
        is_live: video.as_ref().is_some_and(|video| video.is_on_air()),
        video: video.map(|video| video.id),
        closed_until: stream.closed_until(last.as_ref(), app.now()).filter(|_| can_manage),
        last_refusal: stream.last_refusal.clone().filter(|_| can_manage),
        created_at: stream.created_at,
    })
}

/// The host of the public URL, or the one that the client used.
fn own_host(app: &Library, headers: &HeaderMap) -> Option<String> {
    let origin: Uri = own_origin(app.public_url.as_deref(), headers)?.parse().ok()?;
    origin.host().map(str::to_owned)
}
