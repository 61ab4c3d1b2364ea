//! The worker: fills its slots with jobs until the service stops.
//!
//! A video plays when its early renditions have begun. Their jobs have slots of their own.
//! A video without them plays when its first chunk, a single short segment, exists and all audio
//! tracks have begun. These jobs are urgent and have extra slots. While a worker encodes a first chunk, it starts only other
//! urgent jobs.
//!
//! A worker cancels its jobs for speech and slides when it leases a job that a video needs, and begins none while such a job runs. The
//! extra set comes after the ladders of all videos. A video is ready without it, and stays ready if it fails.
//!
//! Each broadcast takes a slot and ends the jobs that yield. One slot always stays, so that uploads do not wait for hours.

use std::{
    collections::HashMap,
    ops::Range,
    sync::{Arc, Weak},
    time::Duration,
};

use tokio::{
    task::{Id, JoinError, JoinSet},
    time::sleep,
};
use tokio_util::sync::CancellationToken;
use triton_api::RecordKind;
use triton_media::{EarlyPiece, EarlyTrack, Grid};
use triton_metadata::{
    journal::RecordKey,
    records::{Ability, JobKind, JobRecord},
    store::wait_for_change,
};

use super::{
    lease::{Leased, lease_next},
    run_job::run,
};
use crate::app::App;

/// The longest time between two searches for work. Some jobs become due without a change that would wake the worker.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Extra slots for urgent jobs, so that a new video plays soon even on a busy machine. One of them also encodes the
/// following chunks, so that playback does not stop after a few seconds.
const URGENT_SLOTS: usize = 2;

/// The early pieces that players have asked for may exceed the slots by this many: a jump needs video and audio while the
/// pieces of the former place still run.
const VIEWER_SLOTS: usize = 3;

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
    /// The jobs among these tasks, and the tokens that cancel them.
    jobs: HashMap<Id, (JobKind, CancellationToken)>,
    /// The pieces of early videos for players, oldest first. Those that have ended are gone.
    early_videos: Vec<Weak<Leased>>,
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
            let announced = occupied + running.count(|job| job.rules().yields);
            self.app.membership.set_occupied_slots(u32::try_from(announced).unwrap_or(u32::MAX));
            let has_room = occupied < all_slots(self.slots) || !running.early_priorities(self.slots).is_empty();
            // Cancel safe: a join set, a broadcast receiver, a token and a sleep.
            tokio::select! {
                Some(joined) = running.tasks.join_next_with_id() => running.ended(&self.app, joined),
                () = wait_for_change(&mut changes, may_make_job_due), if has_room => {}
                () = self.app.shutdown.cancelled() => {}
                () = sleep(POLL_INTERVAL) => {}
            }
        }
        while let Some(joined) = running.tasks.join_next_with_id().await {
            running.ended(&self.app, joined);
        }
    }

    async fn fill_slots(&self, running: &mut Running) {
        let broadcasts = self.app.live.run_count();
        if broadcasts > 0 {
            running.cancel_yielding();
        }
        let slots = self.slots.saturating_sub(broadcasts).max(self.slots.min(1));
        while !running.early_priorities(slots).is_empty()
            && self.start_next(running, running.early_priorities(slots)).await
        {}
        while let Some(priority_end) = running.priority_end(slots)
            && self.start_next(running, JobRecord::HEAD_PRIORITY + 1..priority_end).await
        {}
    }

    /// Returns true if there was a job to start.
    async fn start_next(&self, running: &mut Running, priorities: Range<i64>) -> bool {
        match lease_next(&self.app, priorities, &self.abilities(running)).await {
            Ok(Some(leased)) => {
                running.note_early_video(&leased, self.slots);
                running.start(leased.job.kind, leased.cancel.clone(), run(self.app.clone(), leased));
                true
            }
            Ok(None) => false,
            Err(error) => {
                tracing::warn!(%error, "cannot lease a job");
                false
            }
        }
    }

    /// The abilities that this worker offers now. It begins no job that would have to yield at once.
    fn abilities(&self, running: &Running) -> Vec<Ability> {
        let is_idle = running.count(|job| job.rules().is_needed) == 0 && self.app.live.run_count() == 0;
        let has = |ability: &Ability| match ability {
            Ability::Av1 => self.app.pipeline.toolchain().has_av1(),
            Ability::Speech => self.app.speech.is_ready() && is_idle,
            Ability::Slides => self.app.tesseract.is_some() && is_idle,
        };
        Ability::ALL.into_iter().filter(has).collect()
    }
}

/// The number of slots including the extra ones. A process with 0 slots runs no jobs.
fn all_slots(slots: usize) -> usize {
    if slots == 0 { 0 } else { slots + URGENT_SLOTS }
}

impl Running {
    fn start(&mut self, job: JobKind, cancel: CancellationToken, task: impl Future<Output = bool> + Send + 'static) {
        if job.rules().is_needed {
            self.cancel_yielding();
        }
        let task = self.tasks.spawn(task);
        self.jobs.insert(task.id(), (job, cancel));
    }

    /// Before a jump, cuts the other pieces of that video short, unless there are processors for all. Their viewer has
    /// probably left them.
    fn note_early_video(&mut self, leased: &Arc<Leased>, slots: usize) {
        let is_for_player = |piece: &EarlyPiece| piece.track == EarlyTrack::Video && piece.first > 1;
        let Some(piece) = leased.job.kind.early_piece().filter(is_for_player) else { return };
        self.early_videos.retain(|other| other.strong_count() > 0);
        // One piece keeps about as many processors busy as a slot has, and there is one slot more than that.
        if !piece.is_long() && self.early_videos.len() + 1 >= slots {
            let others = self.early_videos.iter().filter_map(Weak::upgrade);
            others.filter(|other| other.job.video_id == leased.job.video_id).for_each(|other| other.cut_short.cancel());
        }
        self.early_videos.push(Arc::downgrade(leased));
    }

    /// A low priority is not enough, because the threads of one core and the memory bus are shared.
    fn cancel_yielding(&self) {
        self.jobs.values().filter(|(job, _)| job.rules().yields).for_each(|(_, cancel)| cancel.cancel());
    }

    fn count(&self, is_counted: impl Fn(JobKind) -> bool) -> usize {
        self.jobs.values().filter(|(job, _)| is_counted(*job)).count()
    }

    /// The slots that a video cannot get.
    fn occupied_slots(&self) -> usize {
        let audio = self.count(|job| matches!(job, JobKind::Audio { .. }));
        let early = self.count(|job| job.early_piece().is_some());
        self.tasks.len() - audio.min(AUDIO_WITHOUT_SLOT) - self.count(|job| job.rules().yields) - early
    }

    /// The priorities of the early jobs that may start. Heads and the pieces for players each have slots of their own.
    fn early_priorities(&self, slots: usize) -> Range<i64> {
        let heads = self.count(|job| job.early_piece().is_some_and(|piece| piece.first == 1));
        let others = self.count(|job| job.early_piece().is_some_and(|piece| piece.first > 1));
        let fits_viewer = slots > 0 && others < slots + VIEWER_SLOTS;
        // The video and the audio of a head begin together.
        let fits_head = slots > 0 && heads <= slots;
        let start = if fits_viewer { JobRecord::VIEWER_PRIORITY } else { JobRecord::HEAD_PRIORITY };
        start..JobRecord::HEAD_PRIORITY + i64::from(fits_head)
    }

    /// The priority below which another job may start, or `None` while there is no slot for any.
    fn priority_end(&self, slots: usize) -> Option<i64> {
        let occupied = self.occupied_slots();
        let encodes_one_of_first =
            |chunks: u32| self.count(|job| matches!(job, JobKind::Chunk { index } if index < chunks)) > 0;
        if occupied >= all_slots(slots) {
            None
        } else if occupied < slots && !encodes_one_of_first(1) {
            let is_free = occupied + self.count(|job| job.rules().yields) < slots;
            Some(if is_free { i64::MAX } else { JobRecord::OPTIONAL_PRIORITY })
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
    use triton_metadata::records::Piece;

    use super::*;

    /// The priority end of a worker with two slots that runs these jobs.
    fn priority_end(jobs: &[JobKind]) -> Option<i64> {
        let mut running = Running::default();
        for job in jobs {
            running.start(*job, CancellationToken::new(), std::future::pending());
        }
        running.priority_end(2)
    }

    #[tokio::test]
    async fn beginning_of_a_video_has_extra_slots_and_delays_other_jobs() {
        let [first, second, later] = [0, 1, 9].map(|index| JobKind::Chunk { index });
        let urgent = Some(JobRecord::URGENT_PRIORITY_END);
        assert_eq!((priority_end(&[later]), priority_end(&[first])), (Some(i64::MAX), urgent));
        assert_eq!(priority_end(&[later; 2]), Some(JobRecord::BEGINNING_PRIORITY_END));
        assert_eq!((priority_end(&[later, second]), priority_end(&[later; 3])), (urgent, urgent));
        assert_eq!(priority_end(&[later; 4]), None);
        assert_eq!(Running::default().priority_end(0), None);
    }

    #[tokio::test]
    async fn speech_takes_only_free_slots_and_yields_to_any_job_that_a_video_needs() {
        let speech = JobKind::Speech(Piece { run: 1, index: 0, start_ms: 0, end_ms: None });
        assert_eq!(
            (priority_end(&[speech]), priority_end(&[speech; 2])),
            (Some(i64::MAX), Some(JobRecord::OPTIONAL_PRIORITY))
        );
        let (mut running, cancel) = (Running::default(), CancellationToken::new());
        running.start(speech, cancel.clone(), std::future::pending());
        running.start(JobKind::Extra { index: 0 }, CancellationToken::new(), std::future::pending());
        assert!(!cancel.is_cancelled());
        running.start(JobKind::Chunk { index: 9 }, CancellationToken::new(), std::future::pending());
        assert!(cancel.is_cancelled());
    }

    #[tokio::test]
    async fn long_recordings_of_sound_leave_the_slots_to_other_jobs() {
        let (audio, chunk) = (JobKind::Audio { index: 0 }, JobKind::Chunk { index: 9 });
        assert_eq!(priority_end(&[[audio; 8].as_slice(), &[chunk]].concat()), Some(i64::MAX));
        assert_eq!(priority_end(&[audio; 12]), None);
    }

    #[tokio::test]
    async fn viewers_and_new_videos_cannot_take_the_slots_of_each_other_or_of_ladders() {
        let may_start = |first, jobs| {
            let early = JobKind::Early(EarlyPiece { track: EarlyTrack::Video, first, count: 1 });
            let mut running = Running::default();
            for _ in 0..jobs {
                running.start(early, CancellationToken::new(), std::future::pending());
            }
            assert_eq!(running.priority_end(2), Some(i64::MAX));
            [JobRecord::VIEWER_PRIORITY, JobRecord::HEAD_PRIORITY].map(|one| running.early_priorities(2).contains(&one))
        };
        assert_eq!([may_start(9, 4), may_start(9, 5)], [[true, true], [false, true]]);
        assert_eq!([may_start(1, 2), may_start(1, 3)], [[true, true], [true, false]]);
        assert!(Running::default().early_priorities(0).is_empty());
    }

    #[test]
    fn queueing_a_video_wakes_the_worker() {
        let id = VideoId::generate();
        assert!(may_make_job_due(&RecordKey::video(id)));
        assert!(may_make_job_due(&RecordKey::job(id, Generation::new(1), "chunk-00000")));
        assert!(!may_make_job_due(&RecordKey::plan(id, Generation::new(1))));
    }
}
