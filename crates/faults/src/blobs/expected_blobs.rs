//! The records of a run: the last known state of every key from the clients' point of view.

use std::sync::Arc;

use bytes::Bytes;
use rand::RngExt;
use triton_api::{BlobHash, BlobKey};

use crate::{read_times::Latencies, test_run::Run};

/// A run with these records.
pub(super) type BlobRun = Arc<Run<Records>>;

/// The status of a key according to the last answer that a client got.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BlobStatus {
    /// The write failed or got no answer: the blob is complete or absent.
    Unknown,
    /// The write was acknowledged.
    Acknowledged,
    /// A delete has begun and has not been acknowledged yet.
    Deleting,
    /// A delete was acknowledged.
    Deleted {
        /// True if, as far as can be seen from outside, every replica recorded the delete. Then no node may serve
        /// the blob any more. Otherwise a node that missed the delete may serve it until the repair.
        on_all_replicas: bool,
    },
}

/// A key and its content.
#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub(super) key: BlobKey,
    pub(super) content: Bytes,
    pub(super) hash: BlobHash,
    pub(super) status: BlobStatus,
}

/// All keys, and the duration of reads.
#[derive(Debug, Default)]
pub(super) struct Records {
    pub(super) entries: Vec<Entry>,
    pub(super) content_bytes: usize,
    /// Reads during which at most one node was affected. Only these must meet the limits.
    pub(super) judged_reads: Latencies,
}

impl Records {
    /// Adds a key that no client has used yet. Returns its number.
    pub(super) fn add(&mut self, entry: Entry) -> usize {
        self.content_bytes += entry.content.len();
        self.entries.push(entry);
        self.entries.len() - 1
    }

    /// A random key with a wanted status, if a few attempts find one.
    pub(super) fn pick(&self, rng: &mut impl RngExt, wanted: impl Fn(BlobStatus) -> bool) -> Option<usize> {
        if self.entries.is_empty() {
            return None;
        }
        let mut numbers = (0..16).map(|_| rng.random_range(0..self.entries.len()));
        numbers.find(|number| wanted(self.entries[*number].status))
    }
}
