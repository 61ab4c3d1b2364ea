//! Tells the operator how far a move is, and what it has done.

use std::{
    fmt,
    time::{Duration, Instant},
};

use serde::Serialize;
use triton_api::BlobKey;

use crate::config::Storage;

/// The time between two lines of progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);
const MEGABYTE: u64 = 1_000_000;

/// The result of a move. `--json` prints it.
#[derive(Debug, Default, Serialize)]
pub(super) struct MoveReport {
    from: String,
    to: String,
    pub(super) copied: Amount,
    /// The blobs that were read back before the source was deleted.
    pub(super) verified: Amount,
    /// The blobs that `--skip-damaged` has left out.
    pub(super) damaged: Vec<BlobKey>,
    /// True if the metadata names the new storage.
    pub(super) is_switched: bool,
    pub(super) is_source_deleted: bool,
}

#[derive(Debug, Default, Clone, Copy, Serialize)]
pub(super) struct Amount {
    pub(super) blobs: u64,
    pub(super) bytes: u64,
}

/// Logs the progress of one pass.
pub(super) struct Progress {
    action: &'static str,
    total: Amount,
    done: Amount,
    began: Instant,
    logged: Instant,
}

impl MoveReport {
    pub(super) fn new(from: &Storage, to: &Storage) -> Self {
        Self { from: from.to_string(), to: to.to_string(), ..Self::default() }
    }
}

impl Amount {
    pub(super) fn add(&mut self, len_bytes: u64) {
        (self.blobs, self.bytes) = (self.blobs + 1, self.bytes + len_bytes);
    }
}

impl Progress {
    pub(super) fn begin(action: &'static str, total: Amount) -> Self {
        tracing::info!("{action} {total}");
        Self { action, total, done: Amount::default(), began: Instant::now(), logged: Instant::now() }
    }

    pub(super) fn add(&mut self, len_bytes: u64) {
        self.done.add(len_bytes);
        if self.logged.elapsed() >= PROGRESS_INTERVAL {
            self.logged = Instant::now();
            let (done, left) = (self.done.bytes.max(1), self.total.bytes.saturating_sub(self.done.bytes));
            let minutes =
                (u128::from(self.began.elapsed().as_secs()) * u128::from(left) / u128::from(done)).div_ceil(60);
            tracing::info!("{}: {} of {}, about {minutes} min left", self.action, self.done, self.total);
        }
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} blob{} ({} MB)",
            self.blobs,
            if self.blobs == 1 { "" } else { "s" },
            self.bytes.div_ceil(MEGABYTE)
        )
    }
}

impl fmt::Display for MoveReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, copied, verified, .. } = self;
        writeln!(f, "Copied {copied} from {from} to {to}.")?;
        for key in &self.damaged {
            writeln!(f, "Warning: {key} is damaged, and was left out.")?;
        }
        if !self.is_switched {
            return writeln!(f, "To finish, stop all web services and workers, and run this without --copy-only.");
        }
        if self.is_source_deleted {
            writeln!(f, "Verified {verified} in {to}, and deleted the content of the former storage.")?;
        } else {
            writeln!(f, "The former storage is unchanged. To empty it, run this again with --delete-source.")?;
        }
        writeln!(f, "The installation now uses the new storage. Start web-svc with --storage {to}")
    }
}
