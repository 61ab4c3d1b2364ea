//! Decides who may see and manage a stream.

use axum::extract::FromRequestParts;
use http::request::Parts;
use triton_accounts::{Action, Identity, may, may_manage_stream};
use triton_api::StreamId;
use triton_http::ApiError;
use triton_metadata::store::{StoreError, Stored};
use triton_records::{RecordKey, StreamRecord};

use super::{path_id, wait_for_record};
use crate::library::Library;

/// The stream in the path of a request, if the caller manages it.
pub(crate) struct ManagedStream {
    pub(crate) stream: StreamRecord,
    pub(crate) caller: Identity,
}

impl<S: AsRef<Library> + Sync> FromRequestParts<S> for ManagedStream {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let caller = Identity::from_request_parts(parts, app).await?;
        Ok(Self { stream: find_managed(app, &caller, path_id(parts).await?).await?.value, caller })
    }
}

/// Finds a stream, also if another web service has just created it.
pub(crate) async fn find_stream(app: &Library, id: StreamId) -> Result<Option<Stored<StreamRecord>>, StoreError> {
    if id.is_new() && !app.membership.is_alone() {
        wait_for_record(app, RecordKey::stream(id)).await?;
    }
    app.store.stream(id).await
}

/// Finds a stream whose next broadcast the caller could watch. To everyone else, it does not exist.
pub(crate) async fn find_visible(
    app: &Library,
    caller: &Identity,
    id: StreamId,
) -> Result<Stored<StreamRecord>, ApiError> {
    let missing = || ApiError::not_found(format!("There is no stream {id}."));
    let stream = find_stream(app, id).await?.ok_or_else(missing)?;
    if is_stream_visible(app, caller, &stream.value).await? { Ok(stream) } else { Err(missing()) }
}

/// Returns true if the caller could watch the next broadcast of the stream.
pub(crate) async fn is_stream_visible(
    app: &Library,
    caller: &Identity,
    stream: &StreamRecord,
) -> Result<bool, StoreError> {
    let video = stream.as_video(app.now());
    let home = app.store.home_of(&video).await?;
    Ok(may(caller, Action::Watch, &video, home.as_ref(), app.now()))
}

/// Finds a stream that the caller manages.
pub(crate) async fn find_managed(
    app: &Library,
    caller: &Identity,
    id: StreamId,
) -> Result<Stored<StreamRecord>, ApiError> {
    let stream = find_visible(app, caller, id).await?;
    if may_manage_stream(caller, &stream.value, app.now()) {
        return Ok(stream);
    }
    Err(caller
        .refusal("Only the owner of the stream and administrators may do this. An API token needs the scope `manage`."))
}
