//! Recordings: uploads of unknown length whose bytes are worth a video even if their sender never returns.
//!
//! The page appends a piece every few seconds. The janitor finishes an abandoned recording instead of deleting it.

use std::time::Duration;

use triton_api::BlobKey;
use triton_records::{PART_BYTES, UploadKind, UploadRecord, VideoRecord};
use triton_ring::{Ring, RingError};

/// The name in `Upload-Metadata` that marks a recording.
const METADATA_NAME: &str = "recording";

/// A recording is abandoned if its record has not changed for this time. During a pause, its sender appends empty
/// chunks.
pub(super) const ABANDONED_AFTER: Duration = Duration::from_secs(300);

/// Returns true for a recording whose length is still unknown. The mark is read from the metadata, because older web
/// services keep that, too.
pub(super) fn is_running(record: &UploadRecord) -> bool {
    let mut names = record.metadata.split(',').filter_map(|pair| pair.split(' ').next());
    record.kind == UploadKind::Single
        && record.is_length_deferred
        && names.any(|name| name.eq_ignore_ascii_case(METADATA_NAME))
}

/// Returns the record of a recording that ends with its last stored byte. The caller has to commit it.
///
/// The storage decides, because it can be ahead of the record: after a crash between a part and its commit, or if the
/// metadata comes from a backup. A stored part can never be replaced by a shorter one.
pub(super) async fn with_stored_length(ring: &Ring, mut record: UploadRecord) -> Result<UploadRecord, RingError> {
    let mut part = record.offset_bytes / PART_BYTES;
    while let Some(len_bytes) = length_of(ring, &VideoRecord::original_part(record.id, part)).await? {
        (record.offset_bytes, record.tail) = (part * PART_BYTES + len_bytes, None);
        part += 1;
    }
    if let Some(token) = record.tail
        && length_of(ring, &VideoRecord::original_tail(record.id, token)).await?.is_none()
    {
        (record.offset_bytes, record.tail) = (part * PART_BYTES, None);
    }
    // A new token ends the claim of a request that is still running somewhere.
    Ok(UploadRecord { len_bytes: record.offset_bytes, is_length_deferred: false, token: record.token + 1, ..record })
}

async fn length_of(ring: &Ring, key: &BlobKey) -> Result<Option<u64>, RingError> {
    match ring.head(key).await {
        Ok(head) => Ok(Some(head.total_bytes)),
        Err(error) if error.is_absent() => Ok(None),
        Err(error) => Err(error),
    }
}
