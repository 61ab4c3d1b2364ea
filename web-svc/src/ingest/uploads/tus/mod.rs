//! Resumable uploads with the tus protocol, version 1.0.0. They survive a restart and can continue at any web service.
//!
//! No state of an upload is kept in a process: its record is in the journal, its bytes are on the ring. A request that
//! sends bytes claims the record ([`claim`]), appends complete parts and commits after each of them ([`append`]). It
//! stores the remaining bytes as a tail. Once all bytes have arrived, the upload is examined and queued ([`complete`]),
//! by a request or by the janitor. Every step can safely be repeated.

mod append;
pub mod chunk_checksum;
pub mod claim;
mod complete;
pub mod concat;
mod create;
mod end;
pub mod error;
pub mod recording;
pub mod sweep;
pub mod touch;
pub mod tus_metadata;

use std::{future::Future, time::Duration};

use claim::Claim;
use futures_util::{StreamExt, TryStreamExt};
use tokio::time::timeout;
use tracing::Instrument as _;
use triton_api::VideoId;
use triton_http::monitoring::trace::Operation;
use triton_metadata::store::Stored;
use triton_records::{RecordKey, UploadKind, UploadRecord};

use super::UploadError;
use crate::{base::http::shared_body::SharedBody, ingest::Ingest};

pub use chunk_checksum::Checksum;
pub use claim::{find, find_any};
pub(crate) use complete::FINISHED_RECORD_TTL;
pub use complete::queue_if_complete;
pub use concat::join;
pub use create::{NewUpload, create};
pub use end::end;
pub use error::TusError;
pub use sweep::{LastChanges, sweep};

/// How often a change is retried after a conflict with another one.
const CONFLICTS_MAX: u32 = 8;

/// The bytes that a request appends to an upload.
pub struct Chunk {
    /// The offset of the first byte.
    pub offset: u64,
    /// The declared number of bytes, or 0 if it is unknown.
    pub declared_bytes: u64,
    /// The length of the whole upload, if the request declares it.
    pub len_bytes: Option<u64>,
    pub body: SharedBody,
    /// The expected checksum of the bytes.
    pub checksum: Option<Checksum>,
    /// The longest wait for the check of a complete file. After that, it continues in the background.
    pub check_wait_max: Duration,
}

/// Appends a chunk, and queues the video if it was the last one. Returns the updated record.
///
/// The work continues if the caller is dropped, so that received bytes are kept.
///
/// # Errors
/// [`TusError::Offset`] leaves the upload unchanged. A refused file ends it and deletes its bytes. After any other
/// error, committed bytes are kept.
pub async fn receive(app: &Ingest, id: VideoId, chunk: Chunk) -> Result<UploadRecord, TusError> {
    // Boxed because the future is large.
    detached(app, "receive", id, Box::pin(receive_now(app.clone(), id, chunk))).await
}

/// Runs work that continues if the caller is dropped, which happens when its client disconnects.
/// It becomes a step in the trace of the upload.
async fn detached<T: Send + 'static>(
    app: &Ingest,
    step: &'static str,
    id: VideoId,
    work: impl Future<Output = Result<T, TusError>> + Send + 'static,
) -> Result<T, TusError> {
    let store = app.store.clone();
    let traced = async move {
        let stored =
            store.get::<UploadRecord>(&RecordKey::upload(id)).await?.and_then(|upload| upload.value.traceparent);
        let mut operation = Operation::step(step, id, stored.as_deref());
        let done = work.instrument(operation.span()).await;
        if let Err(error) = &done {
            operation.span().in_scope(|| tracing::info!(%error, "a step of an upload did not finish"));
            operation.fail();
        }
        done
    };
    app.tasks.spawn(traced.in_current_span()).await.map_err(TusError::Panicked)?
}

async fn receive_now(app: Ingest, id: VideoId, chunk: Chunk) -> Result<UploadRecord, TusError> {
    let Chunk { offset, declared_bytes, len_bytes, body, checksum, check_wait_max } = chunk;
    let is_current = move |record: &UploadRecord| record.offset_bytes >= offset;
    let Stored { value: mut record, .. } = claim::find_current(&app, id, is_current).await?;
    if record.kind == UploadKind::Final {
        return Err(TusError::Final);
    }
    let is_complete = record.is_complete() && record.offset_bytes == offset;
    claim::declare(&mut record, len_bytes)?;
    if offset.saturating_add(declared_bytes) > record.len_bytes {
        return Err(TusError::too_long(&record));
    }
    if !is_complete {
        let client = body.client();
        let appended = match checksum {
            None => {
                let claim = Claim::take(&app, id, Some(offset), len_bytes).await?;
                append::append(claim, client, body.map_err(interrupted).boxed()).await
            }
            Some(checksum) => {
                claim::check_offset(&record, offset)?;
                let chunk = checksum.verify(&app, body.map_err(interrupted).boxed(), &record).await?;
                let claim = Claim::take(&app, id, Some(offset), len_bytes).await?;
                append::append(claim, client, chunk).await
            }
        };
        end_if_refused(&app, id, appended).await?;
    }
    if let Ok(checked) = timeout(check_wait_max, queue_if_complete(&app, id)).await {
        checked?;
    }
    Ok(find(&app, id).await?.value)
}

/// Ends the upload if its file turned out not to be a video, does not fit into the quota, or cannot replace another.
async fn end_if_refused(app: &Ingest, id: VideoId, done: Result<(), TusError>) -> Result<(), TusError> {
    if let Err(error) = &done
        && let Some(refusal) = error.refusal()
    {
        end(app, id, Some(refusal)).await?;
    }
    done
}

#[expect(clippy::needless_pass_by_value, reason = "it is a function for map_err")]
fn interrupted(error: axum::Error) -> TusError {
    UploadError::Interrupted(error.to_string()).into()
}
