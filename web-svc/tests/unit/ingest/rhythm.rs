//! Unit tests of `ingest::live::encoder::rhythm`.

use std::time::Duration;

use tokio::time::Instant;
use web_svc::ingest::live::encoder::rhythm::Rhythm;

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
