//! The rule of how much of a video a person has watched. Attendance and grades both follow it.
//!
//! A video has 50 equal parts, and a part counts if its middle was played. A report is measured against the version that was
//! played, so the time of its arrival does not matter. A broadcast has no length until its end, so its ranges wait for that.

use std::ops::Range;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    Generation, VideoId,
    rest::{
        editing::TimeRange,
        statistics::{FINISHED_PERCENT, PlayReport},
    },
    timeline::Timeline,
};
use triton_http::ApiError;
use triton_metadata::store::{Store, StoreError};
use triton_records::VideoRecord;

use super::{checked_ranges, middle_ms, playing_duration_ms};

/// The number of equal parts of a video. Their bits fit into a number that every reader of JSON keeps exact.
const PARTS: usize = 50;
/// The number of separate ranges that one person has in a broadcast.
pub const LIVE_RANGES_MAX: usize = 100;

/// The contribution of one report.
#[derive(Debug)]
pub struct Watched {
    /// One bit for each part that counts.
    pub parts: u64,
    pub live: Option<LiveRanges>,
}

/// The ranges of a broadcast that a person has played, in the time of its live generation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveRanges {
    /// They are sorted, and do not touch.
    ranges: Vec<TimeRange>,
    pub(super) reported_at: Timestamp,
}

impl Watched {
    pub(super) fn of_report(
        video: &VideoRecord,
        report: &PlayReport,
        generation: Option<Generation>,
        now: Timestamp,
    ) -> Result<Self, ApiError> {
        let playing_ms = playing_duration_ms(video, now)?;
        let ranges_ms = checked_ranges(report)?;
        if video.is_live_generation(generation) {
            return Ok(Self { parts: 0, live: Some(LiveRanges::new(&report.played, now)) });
        }
        let former_ms = generation.and_then(|generation| video.former_duration_ms(generation));
        let duration_ms = former_ms.or_else(|| video.watched_version(generation).duration_ms());
        Ok(Self { parts: parts_of(&ranges_ms, duration_ms.unwrap_or(playing_ms)), live: None })
    }
}

impl LiveRanges {
    pub fn new(ranges: &[TimeRange], reported_at: Timestamp) -> Self {
        Self { ranges: merged(ranges.to_vec()), reported_at }
    }

    /// Adding the same ranges twice changes nothing.
    pub fn add(&mut self, other: &Self) {
        self.ranges = merged([self.ranges.as_slice(), &other.ranges].concat());
        self.reported_at = self.reported_at.max(other.reported_at);
    }

    pub fn ranges(&self) -> &[TimeRange] {
        &self.ranges
    }

    /// The parts that count, or `None` while the broadcast has no length. Nobody has to watch the times without a signal.
    pub(crate) async fn parts(&self, store: &Store, id: VideoId) -> Result<Option<u64>, StoreError> {
        let Some(video) = store.video(id).await?.map(|video| video.value) else { return Ok(Some(0)) };
        let recorded = video.broadcast.as_ref().and_then(|broadcast| broadcast.recorded_parts.as_deref());
        let recorded = Timeline(recorded.unwrap_or_default());
        let without_gaps = |range: &TimeRange| recorded.to_cut(range.start_ms)..recorded.to_cut(range.end_ms);
        let ranges_ms: Vec<_> = self.ranges.iter().map(without_gaps).collect();
        Ok(video.aired_ms().map(|duration_ms| parts_of(&ranges_ms, duration_ms)))
    }
}

pub(crate) fn percent(parts: u64) -> u8 {
    u8::try_from((parts.count_ones() as usize * 100 / PARTS).min(100)).unwrap_or(100)
}

pub(crate) fn is_finished(percent: u8) -> bool {
    percent >= FINISHED_PERCENT
}

/// The start of the first part that was not played.
pub(super) fn first_gap_ms(parts: u64, duration_ms: u64) -> Option<u64> {
    let part = u64::from(parts.trailing_ones());
    (part < PARTS as u64).then(|| duration_ms.saturating_mul(part) / PARTS as u64)
}

fn parts_of(ranges_ms: &[Range<u64>], duration_ms: u64) -> u64 {
    let was_played = |part: &usize| {
        let middle_ms = middle_ms(*part, PARTS, duration_ms);
        middle_ms < duration_ms && ranges_ms.iter().any(|range| range.contains(&middle_ms))
    };
    (0..PARTS).filter(was_played).map(|part| 1_u64 << part).sum()
}

/// Joins ranges that touch. Above the limit, it closes the shortest gaps, which a player on a weak connection leaves.
fn merged(mut ranges: Vec<TimeRange>) -> Vec<TimeRange> {
    ranges.sort_unstable_by_key(|range| range.start_ms);
    ranges.dedup_by(|later, earlier| {
        let touches = later.start_ms <= earlier.end_ms;
        if touches {
            earlier.end_ms = earlier.end_ms.max(later.end_ms);
        }
        touches
    });
    while ranges.len() > LIVE_RANGES_MAX
        && let Some(later) = (1..ranges.len()).min_by_key(|&at| ranges[at].start_ms - ranges[at - 1].end_ms)
    {
        ranges[later - 1].end_ms = ranges.remove(later).end_ms;
    }
    ranges
}
