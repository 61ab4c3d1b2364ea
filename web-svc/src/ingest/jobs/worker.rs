//! The worker: fills its slots with jobs until the service stops.
//!
//! A video plays when its early renditions have begun. Their jobs have slots of their own.
//! A video without them plays when its first chunk, a single short segment, exists and all audio
//! tracks have begun. These jobs are urgent and have extra slots. While a worker encodes a first chunk, it starts only other
//! urgent jobs.
//!
//! A worker cancels its jobs for speech and slides when it leases a job that a new upload needs, and begins none while such a job runs. The
//! extra set comes after the ladders of all videos. A video is ready without it, and stays ready if it fails.
//!
//! Imports and restores borrow free slots, and return them to new uploads at once. Now and then, one of their jobs gets a slot
//! that it keeps, so they never starve.
//!
//! Each broadcast takes a slot and ends the jobs that yield. One slot always stays, so that uploads do not wait for hours.

use std::{ops::Range, time::Duration};

use tokio::{
    task::{Id, JoinError},
    time::sleep,
};
use triton_api::RecordKind;
use triton_metadata::store::wait_for_change;
use triton_records::{Ability, JobRecord, Line, RecordKey};

use super::{
    lease::lease_next,
    run_job::run,
    slots::{Running, Standing, all_slots},
};
use crate::ingest::Ingest;

/// The longest time between two searches for work. Some jobs become due without a change that would wake the worker.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The pause of a slot after a fault of this machine or full storage, so that other workers get the jobs.
const FAULT_PAUSE: Duration = Duration::from_secs(120);
/// The same pause with SQLite, where there is no other worker.
const FAULT_PAUSE_ALONE: Duration = Duration::from_secs(20);

/// Runs the transcode jobs of a process.
pub struct Worker {
    app: Ingest,
    slots: usize,
}

impl Worker {
    /// Creates a worker with this number of slots.
    pub fn new(app: Ingest, slots: usize) -> Self {
        Self { app, slots }
    }

    /// Runs jobs until the service stops. Jobs that are running then are cancelled and returned to the queue.
    pub async fn run(self) {
        let mut changes = self.app.store.subscribe();
        let mut running = Running::default();
        while !self.app.shutdown.is_cancelled() {
            self.fill_slots(&mut running).await;
            let occupied = running.occupied_slots();
            let announced = occupied + running.lent_slots();
            self.app.membership.set_occupied_slots(u32::try_from(announced).unwrap_or(u32::MAX));
            let has_room = occupied < all_slots(self.slots) || !running.early_priorities(self.slots).is_empty();
            // Cancel safe: a join set, a broadcast receiver, a token and a sleep.
            tokio::select! {
                Some(joined) = running.tasks.join_next_with_id() => self.ended(&mut running, joined),
                () = wait_for_change(&mut changes, may_make_job_due), if has_room => {}
                () = self.app.shutdown.cancelled() => {}
                () = sleep(POLL_INTERVAL) => {}
            }
        }
        while let Some(joined) = running.tasks.join_next_with_id().await {
            self.ended(&mut running, joined);
        }
    }

    async fn fill_slots(&self, running: &mut Running) {
        let broadcasts = self.app.live.run_count();
        if broadcasts > 0 {
            running.cancel_yielding();
        }
        let slots = self.slots.saturating_sub(broadcasts).max(self.slots.min(1));
        while !running.early_priorities(slots).is_empty()
            && self.start_next(running, running.early_priorities(slots), Standing::Borrower).await
        {}
        if running.takes_bulk_turn(slots) {
            self.start_next(running, Line::Bulk.priorities(), Standing::BulkTurn).await;
        }
        while let Some(priority_end) = running.priority_end(slots)
            && self.start_next(running, JobRecord::HEAD_PRIORITY + 1..priority_end, Standing::Borrower).await
        {
            running.reclaim_slots(slots);
        }
    }

    /// Returns true if there was a job to start. If it belongs to an import or a restore, it gets the standing `if_bulk`.
    async fn start_next(&self, running: &mut Running, priorities: Range<i64>, if_bulk: Standing) -> bool {
        match lease_next(&self.app, priorities, &self.abilities(running)).await {
            Ok(Some(leased)) => {
                running.note_early_video(&leased, self.slots);
                let standing = if leased.job.is_bulk() { if_bulk } else { Standing::Regular };
                running.start(leased.job.kind, standing, leased.cancel.clone(), run(self.app.clone(), leased));
                true
            }
            Ok(None) => false,
            Err(error) => {
                tracing::warn!(%error, "cannot lease a job");
                false
            }
        }
    }

    fn ended(&self, running: &mut Running, joined: Result<(Id, bool), JoinError>) {
        let (id, must_pause) = joined.unwrap_or_else(|error| {
            tracing::error!(%error, "a job panicked; it will be retried when its lease expires");
            (error.id(), false)
        });
        running.remove(id);
        if must_pause {
            running.tasks.spawn(pause(self.app.clone()));
        }
    }

    /// The abilities that this worker offers now. It begins no job that would have to yield at once.
    fn abilities(&self, running: &Running) -> Vec<Ability> {
        let is_idle = !running.encodes_upload() && self.app.live.run_count() == 0;
        let has = |ability: &Ability| match ability {
            Ability::Av1 => self.app.pipeline.toolchain().has_av1(),
            Ability::Speech => self.app.speech.is_ready() && is_idle,
            Ability::Slides => self.app.tesseract.is_some() && is_idle,
        };
        Ability::ALL.into_iter().filter(has).collect()
    }
}

/// Occupies a slot after a fault, without delaying the jobs in other slots.
async fn pause(app: Ingest) -> bool {
    let pause = if app.membership.is_alone() { FAULT_PAUSE_ALONE } else { FAULT_PAUSE };
    app.shutdown.run_until_cancelled(sleep(pause)).await;
    false
}

/// Jobs are written before their video is queued, and can be leased only after that. So changes of videos count, too.
pub fn may_make_job_due(key: &RecordKey) -> bool {
    matches!(key.kind(), RecordKind::Job | RecordKind::Video)
}
