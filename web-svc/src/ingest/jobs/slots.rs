//! The slots of a worker: the jobs that occupy them, and the jobs that may start beside these.

use std::{
    collections::HashMap,
    ops::Range,
    sync::{Arc, Weak},
    time::Duration,
};

use tokio::{
    task::{Id, JoinSet},
    time::Instant,
};
use tokio_util::sync::CancellationToken;
use triton_media::{EarlyPiece, EarlyTrack, Grid};
use triton_records::{JobKind, JobRecord};

use super::lease::Leased;

/// Extra slots for urgent jobs, so that a new video plays soon even on a busy machine. One of them also encodes the
/// following chunks, so that playback does not stop after a few seconds.
const URGENT_SLOTS: usize = 2;

/// The early pieces that players have asked for may exceed the slots by this many: a jump needs video and audio while the
/// pieces of the former place still run.
const VIEWER_SLOTS: usize = 3;

/// The number of audio tracks that are encoded without a slot, because each needs little processor time but can take
/// minutes. One video has at most this many.
const AUDIO_WITHOUT_SLOT: usize = 8;

/// After a job of an import or a restore, the next one gets a turn after this time, or after this many times its duration. So
/// they take at most a fifth of one slot from new uploads.
pub const BULK_PAUSE_MIN: Duration = Duration::from_secs(60);
const BULK_PAUSE_FACTOR: u32 = 4;

/// The right of a job to its slot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    Regular,
    /// A job of an import or a restore in a slot that nobody else needs.
    Borrower,
    /// A job of an import or a restore that keeps its slot.
    BulkTurn,
}

struct Job {
    kind: JobKind,
    standing: Standing,
    cancel: CancellationToken,
    began: Instant,
}

impl Job {
    fn has_borrowed_slot(&self) -> bool {
        let needs_slot = !matches!(self.kind, JobKind::Audio { .. } | JobKind::Early(_));
        self.kind.rules().yields || (self.standing == Standing::Borrower && needs_slot)
    }
}

/// The jobs running in this process.
#[derive(Default)]
pub struct Running {
    /// One task for each job and each pause. It returns true if a slot has to pause.
    pub(super) tasks: JoinSet<bool>,
    /// The jobs among these tasks.
    jobs: HashMap<Id, Job>,
    /// The time from which imports and restores get a turn.
    bulk_turn_at: Option<Instant>,
    /// The pieces of early videos for players, oldest first. Those that have ended are gone.
    early_videos: Vec<Weak<Leased>>,
}

/// The number of slots including the extra ones. A process with 0 slots runs no jobs.
pub(super) fn all_slots(slots: usize) -> usize {
    if slots == 0 { 0 } else { slots + URGENT_SLOTS }
}

impl Running {
    pub fn start(
        &mut self,
        kind: JobKind,
        standing: Standing,
        cancel: CancellationToken,
        task: impl Future<Output = bool> + Send + 'static,
    ) {
        if kind.rules().is_needed && standing == Standing::Regular {
            self.cancel_yielding();
        }
        let task = self.tasks.spawn(task);
        self.jobs.insert(task.id(), Job { kind, standing, cancel, began: Instant::now() });
    }

    pub(super) fn remove(&mut self, task: Id) {
        if let Some(job) = self.jobs.remove(&task)
            && job.standing != Standing::Regular
            && !job.cancel.is_cancelled()
        {
            self.bulk_turn_at = Some(Instant::now() + BULK_PAUSE_MIN.max(job.began.elapsed() * BULK_PAUSE_FACTOR));
        }
    }

    /// Returns true if the next job should be that of an import or a restore.
    pub fn takes_bulk_turn(&mut self, slots: usize) -> bool {
        let now = Instant::now();
        let is_due = now >= *self.bulk_turn_at.get_or_insert(now + BULK_PAUSE_MIN);
        let has_room = self.occupied_slots() + self.lent_slots() < slots;
        let is_turn = is_due && has_room && self.jobs.values().all(|job| job.standing != Standing::BulkTurn);
        if is_turn {
            self.bulk_turn_at = None;
        }
        is_turn
    }

    /// Cancels the latest borrowers whose slots are needed.
    pub fn reclaim_slots(&self, slots: usize) {
        let is_borrower = |job: &&Job| job.standing == Standing::Borrower && job.has_borrowed_slot();
        let mut borrowers: Vec<_> = self.jobs.values().filter(is_borrower).collect();
        borrowers.sort_by_key(|job| (job.cancel.is_cancelled(), job.began));
        borrowers.iter().skip(slots.saturating_sub(self.occupied_slots())).for_each(|job| job.cancel.cancel());
    }

    /// Returns true if a job runs that a new upload needs.
    pub(super) fn encodes_upload(&self) -> bool {
        self.runs_regular(|kind| kind.rules().is_needed)
    }

    fn runs_regular(&self, is_wanted: impl Fn(JobKind) -> bool) -> bool {
        self.jobs.values().any(|job| job.standing == Standing::Regular && is_wanted(job.kind))
    }

    /// The slots that a new upload gets back at once.
    pub(super) fn lent_slots(&self) -> usize {
        self.jobs.values().filter(|job| job.has_borrowed_slot()).count()
    }

    /// Before a jump, cuts the other pieces of that video short, unless there are processors for all. Their viewer has
    /// probably left them.
    pub(super) fn note_early_video(&mut self, leased: &Arc<Leased>, slots: usize) {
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
    pub(super) fn cancel_yielding(&self) {
        self.jobs.values().filter(|job| job.kind.rules().yields).for_each(|job| job.cancel.cancel());
    }

    fn count(&self, is_counted: impl Fn(JobKind) -> bool) -> usize {
        self.jobs.values().filter(|job| is_counted(job.kind)).count()
    }

    /// The slots that a video cannot get.
    pub(super) fn occupied_slots(&self) -> usize {
        let audio = self.count(|job| matches!(job, JobKind::Audio { .. }));
        let early = self.count(|job| job.early_piece().is_some());
        self.tasks.len() - audio.min(AUDIO_WITHOUT_SLOT) - self.lent_slots() - early
    }

    /// The priorities of the early jobs that may start. Heads and the pieces for players each have slots of their own.
    pub fn early_priorities(&self, slots: usize) -> Range<i64> {
        let heads = self.count(|job| job.early_piece().is_some_and(|piece| piece.first == 1));
        let others = self.count(|job| job.early_piece().is_some_and(|piece| piece.first > 1));
        let fits_viewer = slots > 0 && others < slots + VIEWER_SLOTS;
        // The video and the audio of a head begin together.
        let fits_head = slots > 0 && heads <= slots;
        let start = if fits_viewer { JobRecord::VIEWER_PRIORITY } else { JobRecord::HEAD_PRIORITY };
        start..JobRecord::HEAD_PRIORITY + i64::from(fits_head)
    }

    /// The priority below which another job may start, or `None` while there is no slot for any.
    pub fn priority_end(&self, slots: usize) -> Option<i64> {
        let occupied = self.occupied_slots();
        let encodes_one_of_first =
            |chunks: u32| self.runs_regular(|job| matches!(job, JobKind::Chunk { index } if index < chunks));
        if occupied >= all_slots(slots) {
            None
        } else if occupied < slots && !encodes_one_of_first(1) {
            let is_free = occupied + self.lent_slots() < slots;
            Some(if is_free { i64::MAX } else { JobRecord::OPTIONAL_PRIORITY })
        } else if occupied == slots && !encodes_one_of_first(Grid::BEGINNING_CHUNKS) {
            Some(JobRecord::BEGINNING_PRIORITY_END)
        } else {
            // No other work may take processor time from a video that is about to play.
            Some(JobRecord::URGENT_PRIORITY_END)
        }
    }
}
