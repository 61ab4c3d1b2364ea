//! The worker: fills its slots with jobs until the service stops.

use std::{collections::HashMap, time::Duration};

use tokio::{
    task::{Id, JoinError, JoinSet},
    time::sleep,
};
use triton_api::RecordKind;
use triton_media::Grid;
use triton_metadata::{
    journal::RecordKey,
    records::{JobKind, JobRecord},
    store::wait_for_change,
};

use super::{lease::lease_next, run_job::run};
use crate::app::App;

/// The longest time between two searches for work. Some jobs become due without a change that would wake the worker.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Extra slots for urgent jobs, so that a new video plays soon even on a busy machine. One of them also encodes the
/// following chunks, so that playback does not stop after a few seconds.
const URGENT_SLOTS: usize = 2;

/// The number of audio tracks that are encoded without a slot, because each needs little processor time but can take
/// minutes. One video has at most this many.
const AUDIO_WITHOUT_SLOT: usize = 8;

/// The pause of a slot after a fault of this machine or full storage, so that other workers get the jobs.
const FAULT_PAUSE: Duration = Duration::from_secs(120);
/// The same pause with SQLite, where there is no other worker.
const FAULT_PAUSE_ALONE: Duration = Duration::from_secs(20);

/// Runs the transcode jobs of a process.
pub struct Worker {
    app: App,
    slots: usize,
}

/// The jobs running in this process.
#[derive(Default)]
struct Running {
    /// One task for each job and each pause. It returns true if a slot has to pause.
    tasks: JoinSet<bool>,
    /// The jobs among these tasks.
    jobs: HashMap<Id, JobKind>,
}

impl Worker {
    /// Creates a worker with this number of slots.
    pub fn new(app: App, slots: usize) -> Self {
        Self { app, slots }
    }

    /// Runs jobs until the service stops. Jobs that are running then are cancelled and returned to the queue.
    pub async fn run(self) {
        let mut changes = self.app.store.subscribe();
        let mut running = Running::default();
        while !self.app.shutdown.is_cancelled() {
            self.fill_slots(&mut running).await;
            let occupied = running.occupied_slots();
            self.app.membership.set_occupied_slots(u32::try_from(occupied).unwrap_or(u32::MAX));
            // Cancel safe: a join set, a broadcast receiver, a token and a sleep.
            tokio::select! {
                Some(joined) = running.tasks.join_next_with_id() => running.ended(&self.app, joined),
                () = wait_for_change(&mut changes, may_make_job_due), if occupied < all_slots(self.slots) => {}
                () = self.app.shutdown.cancelled() => {}
                () = sleep(POLL_INTERVAL) => {}
            }
        }
        while let Some(joined) = running.tasks.join_next_with_id().await {
            running.ended(&self.app, joined);
        }
    }

    async fn fill_slots(&self, running: &mut Running) {
        let has_av1 = self.app.pipeline.toolchain().has_av1();
        while let Some(priority_end) = running.priority_end(self.slots, has_av1) {
            match lease_next(&self.app, &self.app.process_id, priority_end).await {
                Ok(Some(leased)) => running.start(leased.job.kind, run(self.app.clone(), leased)),
                Ok(None) => return,
                Err(error) => {
                    tracing::warn!(%error, "cannot lease a job");
                    return;
                }
            }
        }
    }
}

/// The number of slots including the extra ones. A process with 0 slots runs no jobs.
fn all_slots(slots: usize) -> usize {
    if slots == 0 { 0 } else { slots + URGENT_SLOTS }
}

impl Running {
    fn start(&mut self, job: JobKind, task: impl Future<Output = bool> + Send + 'static) {
        let task = self.tasks.spawn(task);
        self.jobs.insert(task.id(), job);
    }

    fn occupied_slots(&self) -> usize {
        let audio = self.jobs.values().filter(|job| matches!(job, JobKind::Audio { .. })).count();
        self.tasks.len() - audio.min(AUDIO_WITHOUT_SLOT)
    }

    /// The priority below which another job may start, or `None` while there is no slot for any.
    fn priority_end(&self, slots: usize, has_av1: bool) -> Option<i64> {
        let occupied = self.occupied_slots();
        let encodes_one_of_first =
            |chunks: u32| self.jobs.values().any(|job| matches!(job, JobKind::Chunk { index } if *index < chunks));
        if occupied >= all_slots(slots) {
            None
        } else if occupied < slots && !encodes_one_of_first(1) {
            Some(if has_av1 { i64::MAX } else { JobRecord::EXTRA_PRIORITY })
        } else if occupied == slots && !encodes_one_of_first(Grid::BEGINNING_CHUNKS) {
            Some(JobRecord::BEGINNING_PRIORITY_END)
        } else {
            // No other work may take processor time from a video that is about to play.
            Some(JobRecord::URGENT_PRIORITY_END)
        }
    }

    fn ended(&mut self, app: &App, joined: Result<(Id, bool), JoinError>) {
        let (id, must_pause) = joined.unwrap_or_else(|error| {
            tracing::error!(%error, "a job panicked; it will be retried when its lease expires");
            (error.id(), false)
        });
        self.jobs.remove(&id);
        if must_pause {
            self.tasks.spawn(pause(app.clone()));
        }
    }
}

/// Occupies a slot after a fault, without delaying the jobs in other slots.
async fn pause(app: App) -> bool {
    let pause = if app.membership.is_alone() { FAULT_PAUSE_ALONE } else { FAULT_PAUSE };
    app.shutdown.run_until_cancelled(sleep(pause)).await;
    false
}

/// Jobs are written before their video is queued, and can be leased only after that. So changes of videos count, too.
fn may_make_job_due(key: &RecordKey) -> bool {
    matches!(key.kind(), RecordKind::Job | RecordKind::Video)
}

#[cfg(test)]
mod tests {
    use triton_api::{Generation, VideoId};

    use super::*;

    /// The priority end of a worker with two slots that runs these jobs.
    fn priority_end(jobs: &[JobKind]) -> Option<i64> {
        let mut running = Running::default();
        for job in jobs {
            running.start(*job, std::future::pending());
        }
        running.priority_end(2, true)
    }

    #[tokio::test]
    async fn beginning_of_a_video_has_extra_slots_and_delays_other_jobs() {
        let [first, second, later] = [0, 1, 9].map(|index| JobKind::Chunk { index });
        let urgent = Some(JobRecord::URGENT_PRIORITY_END);
        assert_eq!((priority_end(&[later]), priority_end(&[first])), (Some(i64::MAX), urgent));
        assert_eq!(priority_end(&[later; 2]), Some(JobRecord::BEGINNING_PRIORITY_END));
        assert_eq!((priority_end(&[later, second]), priority_end(&[later; 3])), (urgent, urgent));
        assert_eq!(priority_end(&[later; 4]), None);
        let idle = Running::default();
        assert_eq!((idle.priority_end(0, true), idle.priority_end(1, false)), (None, Some(JobRecord::EXTRA_PRIORITY)));
    }

    #[tokio::test]
    async fn long_recordings_of_sound_leave_the_slots_to_other_jobs() {
        let (audio, chunk) = (JobKind::Audio { index: 0 }, JobKind::Chunk { index: 9 });
        assert_eq!(priority_end(&[[audio; 8].as_slice(), &[chunk]].concat()), Some(i64::MAX));
        assert_eq!(priority_end(&[audio; 12]), None);
    }

    #[test]
    fn queueing_a_video_wakes_the_worker() {
        let id = VideoId::generate();
        assert!(may_make_job_due(&RecordKey::video(id)));
        assert!(may_make_job_due(&RecordKey::job(id, Generation::new(1), "chunk-00000")));
        assert!(!may_make_job_due(&RecordKey::plan(id, Generation::new(1))));
    }
}
