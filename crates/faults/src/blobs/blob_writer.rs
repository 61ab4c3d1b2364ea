//! Writers and deleters.

use std::time::{Duration, Instant};

use rand::{RngExt, rngs::StdRng};
use tokio::time::timeout;
use triton_api::{BlobHash, BlobKey};
use triton_client::ClientError;
use triton_ring::{Ring, RingError};

use super::{
    blob_content::{content, length},
    expected_blobs::{BlobRun, BlobStatus, Entry},
};
use crate::{counts::OPERATIONS, guarantee::Violation};

/// The pause between two writes of a writer, in milliseconds.
const WRITE_PAUSE_MS: std::ops::Range<u64> = 10..80;
/// The pause between two deletes of a deleter, in milliseconds.
const DELETE_PAUSE_MS: std::ops::Range<u64> = 20..120;
/// The probability that a writer abandons a write.
const ABANDON_PROBABILITY: f64 = 0.02;
/// The probability that a writer retries an unacknowledged write.
const RETRY_PROBABILITY: f64 = 0.6;
const ATTEMPTS_MAX: u32 = 4;
/// The probability of counting the copies after a write.
const COUNT_PROBABILITY: f64 = 0.2;
const COUNT_TIMEOUT: Duration = Duration::from_millis(300);
/// If a delete was faster than this, no replica timed out, because the ring waits half a second for the last one.
const ALL_REPLICAS_WITHIN: Duration = Duration::from_millis(400);
/// After this time without faults, all circuit breakers are closed again.
const CIRCUITS_CLOSED_AFTER: Duration = Duration::from_secs(12);

/// Writes blobs until the end.
pub(super) async fn write(run: BlobRun, ring: Ring, writer: u64) {
    let mut rng = run.rng(writer);
    for number in 0.. {
        if !run.sleep(Duration::from_millis(rng.random_range(WRITE_PAUSE_MS))).await {
            return;
        }
        let written = write_one(&run, &ring, (writer, number), &mut rng).await;
        if let Some(entry) = written
            && rng.random_bool(COUNT_PROBABILITY)
        {
            count_copies(&run, entry).await;
        }
    }
}

/// Writes one blob with some retries. Returns its entry if the write was acknowledged.
pub(super) async fn write_one(
    run: &BlobRun,
    ring: &Ring,
    (writer, number): (u64, u64),
    rng: &mut StdRng,
) -> Option<usize> {
    let Ok(key) = format!("v/fault-{writer}/1/{number}").parse::<BlobKey>() else { return None };
    let len_bytes = length(rng, run.records().content_bytes);
    let content = content(writer, number, len_bytes);
    let hash = BlobHash::of(&content);
    let entry = Entry { key: key.clone(), content: content.clone(), hash, status: BlobStatus::Unknown };
    let entry = run.records().add(entry);
    for _ in 0..ATTEMPTS_MAX {
        let timeout_ms = if rng.random_bool(ABANDON_PROBABILITY) { rng.random_range(0..30) } else { 60_000 };
        let written = timeout(Duration::from_millis(timeout_ms), ring.put(&key, content.clone())).await;
        match written {
            Ok(Ok(receipt)) => {
                run.count(OPERATIONS, "writes acknowledged");
                run.records().entries[entry].status = BlobStatus::Acknowledged;
                if receipt.hash != hash {
                    run.violation(Violation::WrongBytes, &format!("{key} was acknowledged with another hash"));
                }
                return Some(entry);
            }
            Ok(Err(error @ (RingError::Exists { .. } | RingError::Deleted { .. }))) => {
                run.violation(Violation::WrongBytes, &format!("{key} was written for the first time: {error}"));
                return None;
            }
            Ok(Err(error)) => run.log(&format!("write of {key}: {error}")),
            Err(_) => {}
        }
        run.count(OPERATIONS, "writes not acknowledged");
        if !rng.random_bool(RETRY_PROBABILITY) {
            return None;
        }
    }
    None
}

/// Counts the copies of a blob that was acknowledged a moment ago. A node that does not answer may have one.
async fn count_copies(run: &BlobRun, number: usize) {
    let (key, nodes) = (run.records().entries[number].key.clone(), run.nodes());
    let answers = nodes.iter().map(|node| timeout(COUNT_TIMEOUT, node.head(&key)));
    let answers = futures_util::future::join_all(answers).await;
    let may_have =
        |answer: &Result<Result<_, ClientError>, _>| !matches!(answer, Ok(Err(error)) if error.is_not_found());
    let copies_max = answers.iter().filter(|answer| may_have(answer)).count();
    let is_required = run.records().entries[number].status == BlobStatus::Acknowledged && !run.faults.is_content_lost();
    if copies_max < usize::from(run.fleet.replicas) / 2 + 1 && is_required {
        run.violation(Violation::FewCopies, &format!("{key} has at most {copies_max} copies"));
    }
}

/// Deletes acknowledged blobs until the end.
pub(super) async fn delete(run: BlobRun, ring: Ring, deleter: u64) {
    let mut rng = run.rng(200 + deleter);
    while run.sleep(Duration::from_millis(rng.random_range(DELETE_PAUSE_MS))).await {
        // Sometimes retries a delete that was not acknowledged.
        let retries = rng.random_bool(0.2);
        let wanted = |status| status == BlobStatus::Acknowledged || (retries && status == BlobStatus::Deleting);
        let Some(number) = run.records().pick(&mut rng, wanted) else { continue };
        delete_one(&run, &ring, number).await;
    }
}

/// Deletes one blob.
pub(super) async fn delete_one(run: &BlobRun, ring: &Ring, number: usize) {
    let (key, began) = (run.records().entries[number].key.clone(), Instant::now());
    run.records().entries[number].status = BlobStatus::Deleting;
    if let Err(error) = ring.delete(&key).await {
        run.count(OPERATIONS, "deletes not acknowledged");
        return run.log(&format!("delete of {key}: {error}"));
    }
    run.count(OPERATIONS, "deletes acknowledged");
    let circuits_closed = run.faults.affected_nodes(began.checked_sub(CIRCUITS_CLOSED_AFTER).unwrap_or(began)) == 0;
    let on_all_replicas = began.elapsed() < ALL_REPLICAS_WITHIN && circuits_closed;
    run.records().entries[number].status = BlobStatus::Deleted { on_all_replicas };
}
