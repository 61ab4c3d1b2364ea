//! Decides when the next segment of a broadcast is overdue. Pure.

use std::{collections::VecDeque, time::Duration};

use tokio::time::Instant;

/// Android's players give up after 3.5 s without a new segment. A segment, this time and the making of a filler fit into that.
const GRACE: Duration = Duration::from_millis(900);
/// The slowest of this many segments counts, so a sender that sends in bursts gets no filler between them.
const RECENT_SEGMENTS: usize = 16;

#[derive(Debug, Default)]
pub struct Rhythm {
    /// The times at which the next segment is due, judged by each of the recent ones.
    due: VecDeque<Instant>,
}

impl Rhythm {
    /// Expects a segment at once.
    pub(super) fn resumed(now: Instant) -> Self {
        Self { due: [now].into() }
    }

    pub fn note_segment(&mut self, now: Instant, length: Duration) {
        self.due.push_front(now);
        self.due.truncate(RECENT_SEGMENTS);
        self.due.iter_mut().for_each(|due| *due += length);
    }

    pub fn note_filler(&mut self, now: Instant, length: Duration) {
        self.due.iter_mut().for_each(|due| *due = now.min(*due) + length);
    }

    pub fn is_overdue(&self, now: Instant) -> bool {
        self.due.iter().max().is_some_and(|due| now >= *due + GRACE)
    }
}
