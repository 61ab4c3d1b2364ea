//! The routes that a backup uses.

use std::sync::Arc;

use axum::{
    body::Body,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderName, header};
use triton_api::{
    ProblemType,
    metadata::MEDIA_TYPE,
    rest::{
        backup::{BackupQuery, BlobQuery, DESTINATION_CHARS_MAX, Installation, LastBackup, route},
        schema::Binary,
        storage::HASH_HEADER,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;
use uuid::Uuid;

use crate::operation::transfer::{
    error::ExportError,
    export::{self, Content},
    routes::TransferState,
};

/// Begin a backup.
///
/// `tritonctl backup create` uses this route and the next ones. The destination remembers the id in the answer, and
/// refuses the backups of other installations.
#[utoipa::path(
    post, path = route::BACKUPS, tag = "cluster", operation_id = "beginBackup",
    responses((status = 200, description = "The id of this installation.", body = Installation))
)]
pub(super) async fn begin(
    State(TransferState { app, .. }): State<TransferState>,
) -> Result<Json<Installation>, ApiError> {
    let installation = decide(&*app.journal, || async {
        if let Some(known) = app.store.get::<Installation>(&RecordKey::installation()).await? {
            return Ok::<_, ApiError>((known.value, None));
        }
        let new = Installation { id: Uuid::new_v4(), last_destination: None, video_disk: None };
        let change = Change::new().put(RecordKey::installation(), Expect::Absent, &new)?;
        Ok((new, Some(change)))
    });
    let last = app.store.get::<LastBackup>(&RecordKey::last_backup()).await?;
    Ok(Json(Installation {
        last_destination: last.map(|last| last.value.destination),
        video_disk: app.video_disk.as_deref().map(str::to_owned),
        ..installation.await?
    }))
}

/// Get the records for a backup.
///
/// The answer has the form of an export, and shows the state at one moment. It contains people, invitations and API
/// tokens. Records whose keys begin with `backup-file/` list the blobs of each video.
#[utoipa::path(
    get, path = route::RECORDS, tag = "cluster", operation_id = "backUpRecords", params(BackupQuery),
    responses(
        (status = 200, description = "One JSON document per line.",
         body = String, content_type = "application/x-ndjson"),
        (status = 429, description = "Other exports are running."),
    )
)]
pub(super) async fn records(
    State(state): State<TransferState>,
    Query(query): Query<BackupQuery>,
) -> Result<Response, ApiError> {
    let permit = Arc::clone(&state.exports).try_acquire_owned().map_err(|_| ExportError::Busy)?;
    let lines = export::start(&state.app, permit, Content::Backup(query)).await?;
    let headers = [(header::CONTENT_TYPE, MEDIA_TYPE), (header::CACHE_CONTROL, "no-store")];
    Ok((headers, Body::from_stream(lines)).into_response())
}

/// Get a blob for a backup.
///
/// A header has its BLAKE3 hash, as in the answers of storage nodes.
#[utoipa::path(
    get, path = route::BLOB, tag = "cluster", operation_id = "backUpBlob", params(BlobQuery),
    responses(
        (status = 200, description = "The content.", body = Binary, content_type = "application/octet-stream"),
        (status = 404, description = "The blob does not exist."),
    )
)]
pub(super) async fn blob(
    State(state): State<TransferState>,
    Query(BlobQuery { key }): Query<BlobQuery>,
) -> Result<Response, ApiError> {
    // This bypasses the hot cache, which belongs to the viewers.
    let read = state.app.ring.open(&key, None).await?;
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
        (header::CONTENT_LENGTH, read.total_bytes.to_string()),
        (header::CACHE_CONTROL, "no-store".to_owned()),
        (HeaderName::from_static(HASH_HEADER), read.hash.to_string()),
    ];
    Ok((headers, Body::from_stream(read.stream)).into_response())
}

/// Report a complete backup.
///
/// Administrators see it on the Machines page, and are warned if no further one follows.
#[utoipa::path(
    put, path = route::LAST, tag = "cluster", operation_id = "reportBackup", request_body = LastBackup,
    responses(
        (status = 200, description = "The report is saved.", body = LastBackup),
        (status = 422, description = "The destination is too long."),
    )
)]
pub(super) async fn report(
    State(state): State<TransferState>,
    Json(backup): Json<LastBackup>,
) -> Result<Json<LastBackup>, ApiError> {
    if backup.destination.chars().count() > DESTINATION_CHARS_MAX {
        let detail = format!("The destination has more than {DESTINATION_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    state.app.journal.commit(Change::new().put(RecordKey::last_backup(), Expect::Anything, &backup)?).await?;
    Ok(Json(backup))
}
