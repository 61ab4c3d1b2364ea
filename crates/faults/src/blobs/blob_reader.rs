//! Readers get whole blobs and ranges, and compare every byte.

use std::{
    ops::Range,
    time::{Duration, Instant},
};

use bytes::{Bytes, BytesMut};
use futures_util::TryStreamExt as _;
use rand::RngExt;
use triton_api::BlobKey;
use triton_ring::{Ring, RingError};

use super::expected_blobs::{BlobRun, BlobStatus, Entry};
use crate::{counts::OPERATIONS, guarantee::Violation};

/// The pause between two reads of a reader, in milliseconds.
const PAUSE_MS: Range<u64> = 2..30;
/// Maximum number of affected nodes while reads must succeed.
const AFFECTED_MAX: usize = 1;
const UNAVAILABLE: &str = "reads not answered while more nodes were affected";

/// Reads blobs until the end.
pub(super) async fn read(run: BlobRun, ring: Ring, reader: u64) {
    let mut rng = run.rng(100 + reader);
    while run.sleep(Duration::from_millis(rng.random_range(PAUSE_MS))).await {
        let kind = rng.random_range(0..20);
        let wanted = |status| match kind {
            0 => status == BlobStatus::Unknown,
            1 => status == BlobStatus::Deleting,
            2..5 => matches!(status, BlobStatus::Deleted { .. }),
            _ => status == BlobStatus::Acknowledged,
        };
        let Some(number) = run.records().pick(&mut rng, wanted) else { continue };
        let entry = run.records().entries[number].clone();
        let range = rng.random_bool(0.3).then(|| random_part(entry.content.len(), &mut rng));
        read_one(&run, &ring, number, &entry, range).await;
    }
}

/// A random part of a blob. It sometimes extends beyond the blob's end.
fn random_part(len_bytes: usize, rng: &mut impl RngExt) -> Range<u64> {
    let len_bytes = len_bytes as u64;
    let start = rng.random_range(0..len_bytes);
    let end = rng.random_range(start + 1..=len_bytes + len_bytes / 8 + 1);
    start..end
}

/// Reads a blob or a part of it, and records violated guarantees.
async fn read_one(run: &BlobRun, ring: &Ring, number: usize, entry: &Entry, range: Option<Range<u64>>) {
    let began = Instant::now();
    let read = fetch(ring, &entry.key, range.clone()).await;
    let latency = began.elapsed();
    let is_guaranteed = run.faults.affected_nodes(began) <= AFFECTED_MAX;
    let was_acknowledged = entry.status == BlobStatus::Acknowledged;
    run.count(OPERATIONS, "reads");
    if range.is_some() {
        run.count(OPERATIONS, "of these: ranges");
    }
    if matches!(entry.status, BlobStatus::Deleted { .. }) {
        run.count(OPERATIONS, "of these: reads of deleted blobs");
    }
    match read {
        Ok(Some(bytes)) => {
            if is_guaranteed && was_acknowledged {
                let description =
                    || format!("{} B ({range:?}), during {}", entry.content.len(), run.faults.description());
                run.records().judged_reads.add(latency, description);
            }
            check_bytes(run, entry, range, &bytes);
        }
        Ok(None) if was_acknowledged && run.records().entries[number].status == BlobStatus::Acknowledged => {
            // If a disk was lost, it may have had the only copy that can currently be reached.
            if run.faults.is_content_lost() {
                run.count(OPERATIONS, UNAVAILABLE);
            } else {
                run.violation(Violation::LostBlob, &format!("{} is reported as missing", entry.key));
            }
        }
        Ok(None) => {}
        Err(error) if is_guaranteed && was_acknowledged => {
            let range = range.map_or_else(|| "whole".to_owned(), |range| format!("{range:?}"));
            let text = format!("{} ({range} of {} B) after {latency:?}: {error}", entry.key, entry.content.len());
            run.violation(Violation::FailedRead, &text);
        }
        Err(_) => run.count(OPERATIONS, UNAVAILABLE),
    }
}

fn check_bytes(run: &BlobRun, entry: &Entry, range: Option<Range<u64>>, bytes: &Bytes) {
    let len_bytes = entry.content.len();
    let range = range.map_or(0..len_bytes, |range| {
        let bound = |at: u64| usize::try_from(at).unwrap_or(usize::MAX).min(len_bytes);
        bound(range.start)..bound(range.end)
    });
    if entry.content.get(range.clone()) != Some(&bytes[..]) {
        let text = format!("{} {range:?} of {len_bytes} B: received {} B that differ", entry.key, bytes.len());
        run.violation(Violation::WrongBytes, &text);
    }
    match entry.status {
        BlobStatus::Deleted { on_all_replicas: true } => {
            let text = format!("{} is served after all replicas had deleted it", entry.key);
            run.violation(Violation::Resurrected, &text);
        }
        BlobStatus::Deleted { on_all_replicas: false } => {
            run.count(OPERATIONS, "deleted blobs served by a node that had missed the delete, before the repair");
        }
        BlobStatus::Unknown | BlobStatus::Acknowledged | BlobStatus::Deleting => {}
    }
}

/// The bytes, or `None` if the blob is reported as absent.
pub(super) async fn fetch(ring: &Ring, key: &BlobKey, range: Option<Range<u64>>) -> Result<Option<Bytes>, RingError> {
    let mut read = match ring.open(key, range).await {
        Ok(read) => read,
        Err(error) if error.is_absent() => return Ok(None),
        Err(error) => return Err(error),
    };
    let mut content = BytesMut::new();
    while let Some(chunk) = match read.stream.try_next().await {
        Ok(chunk) => chunk,
        // The blob was deleted during the read.
        Err(error) if error.is_absent() => return Ok(None),
        Err(error) => return Err(error),
    } {
        content.extend_from_slice(&chunk);
    }
    Ok(Some(content.freeze()))
}
