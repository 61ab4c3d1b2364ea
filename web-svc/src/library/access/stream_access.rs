//! Decides who may see and manage a stream, and shows it to them.

use axum::extract::FromRequestParts;
use http::{HeaderMap, request::Parts, uri::Uri};
use triton_accounts::{Action, Identity, finds, may, may_manage_stream};
use triton_api::{
    StreamId, clock,
    rest::stream::{Stream, StreamKey},
};
use triton_http::{
    ApiError,
    public_url::{own_origin, page_address},
};
use triton_metadata::store::{StoreError, Stored};
use triton_records::{People, RecordKey, StreamRecord};

use super::{path_id, visible_video, wait_for_record};
use crate::{app::App, library::collections::people};

/// The stream in the path of a request, if the caller manages it.
pub(crate) struct ManagedStream {
    pub(crate) stream: StreamRecord,
    pub(crate) caller: Identity,
}

impl FromRequestParts<App> for ManagedStream {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let caller = Identity::from_request_parts(parts, app).await?;
        Ok(Self { stream: find_managed(app, &caller, path_id(parts).await?).await?.value, caller })
    }
}

/// Finds a stream, also if another web service has just created it.
pub(crate) async fn find_stream(app: &App, id: StreamId) -> Result<Option<Stored<StreamRecord>>, StoreError> {
    if id.is_new() && !app.membership.is_alone() {
        wait_for_record(app, RecordKey::stream(id)).await?;
    }
    app.store.stream(id).await
}

/// Finds a stream whose next broadcast the caller could watch. To everyone else, it does not exist.
pub(crate) async fn find_visible(app: &App, caller: &Identity, id: StreamId) -> Result<Stored<StreamRecord>, ApiError> {
    let missing = || ApiError::not_found(format!("There is no stream {id}."));
    let stream = find_stream(app, id).await?.ok_or_else(missing)?;
    let video = stream.value.as_video();
    let home = app.store.home_of(&video).await?;
    if may(caller, Action::Watch, &video, home.as_ref()) { Ok(stream) } else { Err(missing()) }
}

/// Finds a stream that the caller manages.
pub(crate) async fn find_managed(app: &App, caller: &Identity, id: StreamId) -> Result<Stored<StreamRecord>, ApiError> {
    let stream = find_visible(app, caller, id).await?;
    if may_manage_stream(caller, &stream.value) {
        return Ok(stream);
    }
    Err(caller
        .refusal("Only the owner of the stream and administrators may do this. An API token needs the scope `manage`."))
}

/// Converts a stream to its API type for a caller who may see it. `key` is a key that they have just created.
pub(crate) async fn view(
    app: &App,
    caller: &Identity,
    headers: &HeaderMap,
    stream: &StreamRecord,
    key: Option<StreamKey>,
) -> Result<Stream, StoreError> {
    let can_manage = may_manage_stream(caller, stream);
    let home = app.store.home_of(&stream.as_video()).await?;
    let video = match stream.video {
        Some(id) => visible_video(app, caller, id).await?,
        None => None,
    };
    // The broadcast may be in the trash.
    let last = match stream.video.filter(|_| can_manage && stream.sender_stopped_at.is_some()) {
        Some(id) => app.store.video(id).await?.map(|video| video.value),
        None => None,
    };
    let ports = app.live.ports();
    // An API token that may only upload gets a key, too, and needs the server for it.
    let host = ports.host.or_else(|| own_host(app, headers)).filter(|_| can_manage || key.is_some());
    let server = |scheme: &str, port: Option<u16>| Some(format!("{scheme}://{}:{}/live", host.as_ref()?, port?));
    Ok(Stream {
        id: stream.id,
        title: stream.title.clone(),
        visibility: stream.visibility,
        shared_with: if can_manage { Some(people::names(app, People::of(&stream.access)).await?) } else { None },
        collection: home.filter(|home| finds(caller, home)).map(|home| home.id),
        owner: people::owner_name(app, caller, &stream.access).await?,
        live_captions: stream.live_captions,
        can_manage,
        url: page_address(app.public_url.as_deref(), headers, &format!("/live/{}", stream.id)),
        rtmp_url: server("rtmp", ports.rtmp),
        rtmps_url: server("rtmps", ports.rtmps),
        key,
        is_live: video.as_ref().is_some_and(|video| video.is_on_air()),
        video: video.map(|video| video.id),
        closed_until: stream.closed_until(last.as_ref(), clock::now()).filter(|_| can_manage),
        last_refusal: stream.last_refusal.clone().filter(|_| can_manage),
        created_at: stream.created_at,
    })
}

/// The host of the public URL, or the one that the client used.
fn own_host(app: &App, headers: &HeaderMap) -> Option<String> {
    let origin: Uri = own_origin(app.public_url.as_deref(), headers)?.parse().ok()?;
    origin.host().map(str::to_owned)
}
