//! Decides when the next segment of a broadcast is overdue. Pure.

use std::{collections::VecDeque, time::Duration};

use tokio::time::Instant;

/// Android's players give up after 3.5 s without a new segment. A segment, this time and the making of a filler fit into that.
const GRACE: Duration = Duration::from_millis(900);
/// The slowest of this many segments counts, so a sender that sends in bursts gets no filler between them.
const RECENT_SEGMENTS: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Rhythm {
    /// The times at which the next segment is due, judged by each of the recent ones.
    due: VecDeque<Instant>,
}

impl Rhythm {
    /// Expects a segment at once.
    pub(super) fn resumed(now: Instant) -> Self {
        Self { due: [now].into() }
    }

    pub(super) fn note_segment(&mut self, now: Instant, length: Duration) {
        self.due.push_front(now);
        self.due.truncate(RECENT_SEGMENTS);
        self.due.iter_mut().for_each(|due| *due += length);
    }

    pub(super) fn note_filler(&mut self, now: Instant, length: Duration) {
        self.due.iter_mut().for_each(|due| *due = now.min(*due) + length);
    }

    pub(super) fn is_overdue(&self, now: Instant) -> bool {
        self.due.iter().max().is_some_and(|due| now >= *due + GRACE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the times of the fillers in the first 40 s, between segments of a second. All times are tenths of a second.
    fn fillers(segments: &[u32]) -> Vec<u32> {
        let start = Instant::now();
        let length = Duration::from_secs(1);
        let mut rhythm = Rhythm::default();
        let needs_filler = |tenth: &u32| {
            let now = start + length / 10 * *tenth;
            segments.iter().filter(|at| *at == tenth).for_each(|_| rhythm.note_segment(now, length));
            let is_overdue = rhythm.is_overdue(now);
            if is_overdue {
                rhythm.note_filler(now, length);
            }
            is_overdue
        };
        (0..400).filter(needs_filler).collect()
    }

    #[test]
    fn gap_gets_one_filler_per_second() {
        let segments: Vec<u32> = (0..=10).chain(16..40).map(|second| second * 10).collect();
        assert_eq!(fillers(&segments), [119, 129, 139, 149, 159]);
    }

    #[test]
    fn bursts_get_no_fillers() {
        let segments: Vec<u32> = (0..42).map(|second| second / 6 * 60).collect();
        assert_eq!(fillers(&segments), [0; 0]);
    }
}
