//! The routes that a restore uses.

use axum::{
    Extension,
    extract::{Request, State},
};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use http::StatusCode;
use serde::de::IgnoredAny;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    BlobHash, BlobKey, ProblemType,
    metadata::BACKUP_FORMAT,
    rest::{
        backup::{BATCH_BLOBS_MAX, BlobSum, Restore, RestoreQuery, Restored, route},
        schema::Binary,
        storage::BLOB_BYTES_MAX,
    },
};
use triton_http::{
    ApiError,
    request::{
        extract::{Json, Query},
        unread_body,
    },
};
use triton_metadata::journal::{Change, Expect};
use triton_records::{RecordKey, RestoreRecord};
use triton_ring::RingError;

use crate::operation::{
    Operations,
    backup::restore_records,
    transfer::{routes::TransferState, spool},
};

/// The longest body with blobs: the largest blob, and the list before it.
const BATCH_BYTES_MAX: u64 = BLOB_BYTES_MAX + 1024 * 1024;
/// The number of blobs of one request that are written at once.
const WRITES_IN_FLIGHT: usize = 8;

/// Begin or continue a restore.
///
/// `tritonctl backup restore` uses this route and the next ones. They need the cluster secret, or an installation without
/// accounts on the same machine. It must have no videos and no people, except those of this backup.
#[utoipa::path(
    put, path = route::RESTORE, tag = "cluster", operation_id = "beginRestore", params(RestoreQuery),
    responses(
        (status = 200, description = "The state of the restore.", body = Restore),
        (status = 409, description = "The installation is not empty."),
    )
)]
pub(super) async fn begin(
    State(TransferState { app, .. }): State<TransferState>,
    caller: Identity,
    Query(RestoreQuery { backup }): Query<RestoreQuery>,
) -> Result<Json<Restore>, ApiError> {
    match find(&app, &caller, backup).await? {
        Some(restore) if restore.finished => return Ok(Json(Restore { finished: true })),
        Some(_) => {}
        None => check_empty(&app).await?,
    }
    let restore = RestoreRecord { v: 1, backup, began_at: app.now(), finished: false };
    app.journal.commit(Change::new().put(RecordKey::restore(), Expect::Anything, &restore)?).await?;
    Ok(Json(Restore { finished: false }))
}

/// Restore blobs.
///
/// The first line of the body is a JSON list of at most 256 blobs, each with `key`, `len_bytes` and `blake3`. Their
/// contents follow. The last blob is written after all others.
#[utoipa::path(
    post, path = route::RESTORE_BLOBS, tag = "cluster", operation_id = "restoreBlobs", params(RestoreQuery),
    request_body(content = Binary, content_type = "application/octet-stream", description = "The list and the contents."),
    responses(
        (status = 204, description = "All blobs are stored."),
        (status = 409, description = "No restore of this backup is running, or a key was used here before."),
        (status = 422, description = "The contents do not match the list."),
    )
)]
pub(super) async fn blobs(
    State(state): State<TransferState>,
    caller: Identity,
    Query(RestoreQuery { backup }): Query<RestoreQuery>,
    request: Request,
) -> Result<(Extension<Unaudited>, StatusCode), ApiError> {
    let (_, request) = running(&state.app, &caller, backup, request).await?;
    let _permit = state.restored_batches.acquire().await.map_err(ApiError::internal)?;
    let body = axum::body::to_bytes(request.into_body(), usize::try_from(BATCH_BYTES_MAX).unwrap_or(usize::MAX)).await;
    let body = body.map_err(|error| ApiError::bad_request(format!("The body cannot be read: {error}.")))?;
    let invalid = || ApiError::new(ProblemType::Unprocessable, "The blobs do not match the list in the first line.");
    let mut blobs = split_batch(body).ok_or_else(invalid)?;
    // A repeated restore skips every file whose last blob exists.
    let last = blobs.pop();
    let writes = stream::iter(blobs).map(|blob| write(&state.app, blob));
    writes.buffer_unordered(WRITES_IN_FLIGHT).try_collect::<()>().await?;
    if let Some(last) = last {
        write(&state.app, last).await?;
    }
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Restore the records, and end the restore.
///
/// The body has the records of the backup. Its `backup-file/` records name the files whose blobs were restored. Videos
/// without their original are left out, and videos without their encoded files are encoded again. People come last.
#[utoipa::path(
    post, path = route::RESTORE_RECORDS, tag = "cluster", operation_id = "restoreRecords", params(RestoreQuery),
    request_body(content = String, content_type = "application/x-ndjson", description = "The records of a backup."),
    responses(
        (status = 200, description = "The restore is complete.", body = Restored),
        (status = 409, description = "No restore of this backup is running, or another request writes its records."),
        (status = 413, description = "The body is too large."),
        (status = 422, description = "The records are incomplete or invalid."),
    )
)]
pub(super) async fn records(
    State(state): State<TransferState>,
    caller: Identity,
    Query(RestoreQuery { backup }): Query<RestoreQuery>,
    request: Request,
) -> Result<Json<Restored>, ApiError> {
    let (restore, request) = running(&state.app, &caller, backup, request).await?;
    let mut spool = spool::receive(&state.app.work_dir, request, BACKUP_FORMAT).await?;
    let busy = |_| ApiError::new(ProblemType::Conflict, "Another restore or import is running: wait until it ends.");
    let _permit = state.imports.try_acquire().map_err(busy)?;
    Ok(Json(restore_records::restore(&state.app, &mut spool, restore).await?))
}

/// The restore of this backup, if it has begun. Refuses people with an account, because a restore can add
/// administrators with any password.
async fn find(app: &Operations, caller: &Identity, backup: BlobHash) -> Result<Option<RestoreRecord>, ApiError> {
    if !matches!(caller, Identity::Operator { .. }) {
        return Err(
            caller.refusal("A restore needs a new, empty installation. On a server, it also needs the cluster secret.")
        );
    }
    let restore = app.store.get::<RestoreRecord>(&RecordKey::restore()).await?;
    Ok(restore.map(|restore| restore.value).filter(|restore| restore.backup == backup))
}

/// Lets a request pass if its restore is running.
async fn running(
    app: &Operations,
    caller: &Identity,
    backup: BlobHash,
    request: Request,
) -> Result<(RestoreRecord, Request), ApiError> {
    let refusal = match find(app, caller, backup).await {
        Ok(Some(restore)) if !restore.finished => return Ok((restore, request)),
        Ok(_) => ApiError::new(ProblemType::Conflict, "No restore of this backup is running here. Begin it again."),
        Err(refusal) => refusal,
    };
    unread_body::drain_request(request).await;
    Err(refusal)
}

async fn check_empty(app: &Operations) -> Result<(), ApiError> {
    for (prefix, things) in [("video/", "videos, maybe in the trash"), ("user/", "accounts")] {
        if !app.store.list::<IgnoredAny>(prefix, 1).await?.is_empty() {
            let detail = format!(
                "This installation already has {things}, and a restore needs an empty one. Start web-svc with a new \
                 data directory, and restore before anybody creates an account or uploads."
            );
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
    }
    Ok(())
}

/// The blobs in the body of a request; `None` unless all of it matches its list.
pub fn split_batch(mut body: Bytes) -> Option<Vec<(BlobKey, Bytes)>> {
    let line = body.split_to(body.iter().position(|byte| *byte == b'\n')? + 1);
    let sums = serde_json::from_slice::<Vec<BlobSum>>(&line).ok().filter(|sums| sums.len() <= BATCH_BLOBS_MAX)?;
    let blobs = sums.into_iter().map(|BlobSum { key, len_bytes, blake3 }| {
        let content = body.split_to(usize::try_from(len_bytes).ok().filter(|len| *len <= body.len())?);
        (BlobHash::of(&content) == blake3).then_some((key, content))
    });
    blobs.collect::<Option<_>>().filter(|_| body.is_empty())
}

async fn write(app: &Operations, (key, content): (BlobKey, Bytes)) -> Result<(), ApiError> {
    match app.ring.put(&key, content).await {
        Err(RingError::Deleted { .. } | RingError::Exists { .. }) => {
            let detail = format!(
                "This storage has had this video before, and cannot take {key} again. Restore into a new data \
                 directory, with new storage nodes or an empty prefix in S3."
            );
            Err(ApiError::new(ProblemType::Conflict, detail))
        }
        written => Ok(written.map(drop)?),
    }
}
