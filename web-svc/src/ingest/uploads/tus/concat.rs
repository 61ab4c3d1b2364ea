//! Joins partial uploads into one original.

use std::ops::Range;

use futures_util::{StreamExt, TryStreamExt, stream};
use triton_api::VideoId;
use triton_http::ClientAddress;
use triton_metadata::store::Stored;
use triton_records::UploadRecord;
use triton_ring::RingError;

use super::{
    TusError,
    append::append,
    claim::{Claim, find, find_current},
    complete::queue_if_complete,
    detached,
    end::end,
    end_if_refused,
};
use crate::{
    ingest::{Ingest, uploads::UploadError},
    library::playback::original,
};

/// Copies the partial uploads in order into the final one and queues its video, then deletes the partial ones.
/// Continues where an earlier attempt stopped. The work continues if the caller is dropped.
pub async fn join(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    // Boxed because the future is large.
    detached(app, "join", id, Box::pin(join_now(app.clone(), id))).await
}

async fn join_now(app: Ingest, id: VideoId) -> Result<(), TusError> {
    let Stored { value: record, .. } = find(&app, id).await?;
    if !record.is_complete() {
        let copied = copy(&app, id).await;
        end_if_refused(&app, id, copied).await?;
    }
    queue_if_complete(&app, id).await?;
    for piece in &record.pieces {
        if let Err(error) = end(&app, *piece, None).await {
            tracing::warn!(upload.id = %piece, %error, "cannot remove a joined upload yet: it will expire");
        }
    }
    Ok(())
}

async fn copy(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    let claim = Claim::take(app, id, None, None).await?;
    let ranges = ranges(app, &claim.record).await?;
    let ring = app.ring.clone();
    let read = move |(piece, range)| {
        original::read(ring.clone(), piece, range).map_err(move |error| piece_error(piece, error))
    };
    let bytes = stream::iter(ranges).map(read).flatten();
    let copied = append(claim, ClientAddress::UNKNOWN, bytes.boxed()).await;
    if let Err(TusError::Piece { .. }) = &copied {
        end(app, id, None).await?;
    }
    copied
}

/// The partial uploads that still have to be copied, each with the missing range.
async fn ranges(app: &Ingest, record: &UploadRecord) -> Result<Vec<(VideoId, Range<u64>)>, TusError> {
    let mut lengths = Vec::with_capacity(record.pieces.len());
    for id in &record.pieces {
        lengths.push((*id, find_piece(app, *id).await?.len_bytes));
    }
    Ok(remaining_ranges(&lengths, record.offset_bytes))
}

/// The record of an upload that is to be joined. Only a missing upload is a [`TusError::Piece`];
/// other errors may be temporary.
pub(super) async fn find_piece(app: &Ingest, id: VideoId) -> Result<UploadRecord, TusError> {
    match find_current(app, id, is_whole).await {
        Ok(piece) => Ok(piece.value),
        Err(TusError::NotFound | TusError::Gone | TusError::Refused(_)) => Err(TusError::Piece { id }),
        Err(error) => Err(error),
    }
}

/// Returns true if all bytes of an upload are stored as parts.
pub(super) fn is_whole(piece: &UploadRecord) -> bool {
    piece.is_complete() && piece.tail.is_none()
}

/// The ranges of the pieces that remain after the first `skip_bytes` bytes.
pub fn remaining_ranges(lengths: &[(VideoId, u64)], skip_bytes: u64) -> Vec<(VideoId, Range<u64>)> {
    let mut skip_bytes = skip_bytes;
    let mut ranges = Vec::with_capacity(lengths.len());
    for (id, len_bytes) in lengths {
        let start = skip_bytes.min(*len_bytes);
        skip_bytes -= start;
        if start < *len_bytes {
            ranges.push((*id, start..*len_bytes));
        }
    }
    ranges
}

/// Turns a missing blob into a final error, because retries cannot bring a deleted partial upload back.
pub fn piece_error(piece: VideoId, error: RingError) -> TusError {
    match error {
        RingError::NotFound { .. } | RingError::Deleted { .. } => TusError::Piece { id: piece },
        other => UploadError::Ring(other).into(),
    }
}
