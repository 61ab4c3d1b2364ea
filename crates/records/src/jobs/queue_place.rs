//! The fair queue. Pure.
//!
//! Workers take jobs by their priority numbers, which count work like a clock. A video begins where the previous one of its
//! owner ends, or else at the number that is being served. So owners take turns, each owner's videos finish one after the
//! other, and choosing a job is one step in an index. Older workers follow the same order.

use std::ops::Range;

use triton_media_plan::{Grid, Plan};

use crate::{JobKind, JobRecord};

/// Six seconds of 1080p60. Smaller videos may lack early renditions, so viewers need their ladder.
const SHORT_WORK_MAX: u32 = 720;
/// This many waiting videos of a line become playable at once. Later ones do when somebody opens them.
const PLAYABLE_VIDEOS_MAX: u32 = 10;

/// Each owner has these lines of videos.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Line {
    /// Cuts and the shortest videos, which would otherwise wait hours for a few seconds of work.
    Short,
    Regular,
    /// Imports and restores. They give way to the other lines of all owners.
    Bulk,
}

impl Line {
    pub fn of(plan: &Plan, is_bulk: bool) -> Self {
        if is_bulk {
            Self::Bulk
        } else if plan.cut.is_some() || plan.work(plan.grid.frames()) <= SHORT_WORK_MAX {
            Self::Short
        } else {
            Self::Regular
        }
    }

    /// The priority numbers of its jobs, apart from the beginning of a video.
    pub fn priorities(self) -> Range<i64> {
        match self {
            Self::Short | Self::Regular => JobRecord::BEGINNING_PRIORITY_END..JobRecord::OPTIONAL_PRIORITY,
            Self::Bulk => JobRecord::BULK_PRIORITY..JobRecord::EXTRA_PRIORITY,
        }
    }
}

/// The place of a video in the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueuePlace {
    pub line: Line,
    /// The priority number at which its work begins.
    pub start: i64,
    /// The number of its owner's videos that wait in this line.
    pub videos_ahead: u32,
}

impl QueuePlace {
    /// Moves the jobs of [`JobRecord::of_plan`] to this place.
    pub fn assign(self, plan: &Plan, jobs: &mut [JobRecord]) {
        let mut next = self.start;
        let mut last = 0;
        for job in jobs.iter_mut().filter(|job| job.priority < JobRecord::OPTIONAL_PRIORITY) {
            if job.kind != JobKind::Finalize && !self.keeps_head_start(plan, job) {
                job.priority = if matches!(job.kind, JobKind::Chunk { .. }) { next + 1 } else { self.start };
            }
            next += i64::from(job.work.unwrap_or(0));
            last = last.max(job.priority);
        }
        // Before the others, this job would be examined and passed over in every choice.
        for job in jobs.iter_mut().filter(|job| job.kind == JobKind::Finalize) {
            job.priority = last;
            job.line_end = Some(next + 1);
            job.is_short = self.line == Line::Short;
        }
    }

    fn keeps_head_start(self, plan: &Plan, job: &JobRecord) -> bool {
        match self.videos_ahead {
            _ if self.line == Line::Bulk => false,
            0 => job.priority < JobRecord::BEGINNING_PRIORITY_END,
            1..PLAYABLE_VIDEOS_MAX => makes_playable(plan, job.kind),
            _ => false,
        }
    }
}

/// Returns true for the jobs that somebody waits for if they open a video that has not begun.
pub fn is_awaited_by_viewer(plan: &Plan, kind: JobKind) -> bool {
    let is_beginning = matches!(kind, JobKind::Chunk { index } if index < Grid::BEGINNING_CHUNKS);
    let needs_ladder = plan.early.is_none() && (is_beginning || Line::of(plan, false) == Line::Short);
    makes_playable(plan, kind) || (needs_ladder && kind.rules().is_needed)
}

fn makes_playable(plan: &Plan, kind: JobKind) -> bool {
    match kind {
        JobKind::Early(_) | JobKind::Poster => true,
        JobKind::Chunk { index: 0 } | JobKind::Audio { .. } => plan.early.is_none(),
        _ => false,
    }
}
