//! Statistics of videos, and the attendance of collections.
//!
//! Players report what they have played. Each web service adds the reports up in memory (`pending`), and commits the sums in
//! batches (`committer`). The records contain only counters, except those of `attendance` and `grades`.
//!
//! A report requires only `Playable`, so guest links and embeds count, too. Older processes ignore the records, so they
//! need no `Feature`.

mod allowance;
pub mod attendance;
mod committer;
pub mod counters;
mod curve;
pub mod grades;
mod pending;
pub mod periods;
pub(crate) mod routes;
pub(crate) mod summary;
mod sweeper;
pub mod watched;

use std::{collections::BTreeMap, ops::Range, sync::Arc};

use jiff::{Timestamp, civil::Date, tz::TimeZone};
use triton_api::{
    Generation, ProblemType, UserId,
    rest::statistics::{PlayReport, REPORT_RANGES_MAX},
};
use triton_http::ApiError;
use triton_records::{LikeRecord, RecordKey, VideoRecord};

use self::{allowance::Allowances, pending::Pending};
pub(crate) use self::{allowance::Reporter, committer::commit_until, counters::Counters, sweeper::Sweeper};

/// The reports that this process has received. Cloning is cheap.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reports {
    pending: Pending,
    allowances: Allowances,
    open_lists: Arc<tokio::sync::Mutex<Vec<attendance::OpenList>>>,
}

impl Reports {
    /// Counts a report of somebody who may play the video.
    pub(crate) async fn count(
        &self,
        reporter: Reporter,
        video: &VideoRecord,
        report: &PlayReport,
        generation: Option<Generation>,
        now: Timestamp,
    ) -> Result<(), ApiError> {
        let played = Played::checked(video, report, generation, now)?;
        self.pending.check_room()?;
        let is_new_viewer = self.allowances.spend(reporter, video.id, &played).await?;
        self.pending.add_counters(video.id, Counters::of_report(video, &played, is_new_viewer, today(now)));
        Ok(())
    }

    /// The likes and withdrawals of a person that wait for their commit, by their keys.
    pub(crate) fn waiting_likes(&self, person: UserId) -> BTreeMap<RecordKey, LikeRecord> {
        self.pending.likes_of(person)
    }
}

/// A report whose ranges lie inside the video.
#[derive(Debug)]
pub struct Played {
    pub begins_view: bool,
    pub ranges_ms: Vec<Range<u64>>,
    /// The length of the video as viewers see it.
    pub duration_ms: u64,
    /// False for a broadcast, whose length grows, and for a version that does not fit the one that plays.
    pub fits_curve: bool,
}

impl Played {
    fn checked(
        video: &VideoRecord,
        report: &PlayReport,
        generation: Option<Generation>,
        now: Timestamp,
    ) -> Result<Self, ApiError> {
        let duration_ms = playing_duration_ms(video, now)?;
        let ranges_ms = checked_ranges(report)?.into_iter();
        let begins_view = report.begins_view;
        // The times of another file, or of a forgotten cut, cannot be converted to those that play now.
        let former = generation.filter(|_| video.version(generation).is_err());
        if let Some(duration_ms) = former.and_then(|former| video.former_duration_ms(former)) {
            let ranges_ms = ranges_ms.map(|range| range.start.min(duration_ms)..range.end.min(duration_ms)).collect();
            return Ok(Self { begins_view, ranges_ms, duration_ms, fits_curve: false });
        }
        let version = video.watched_version(generation);
        let ranges_ms = ranges_ms.flat_map(|range| version.playing_ranges(range));
        let ranges_ms = ranges_ms.map(|range| range.start.min(duration_ms)..range.end.min(duration_ms)).collect();
        Ok(Self { begins_view, ranges_ms, duration_ms, fits_curve: !video.is_live_generation(generation) })
    }

    fn total_ms(&self) -> u64 {
        self.ranges_ms.iter().map(|range| range.end - range.start).fold(0, u64::saturating_add)
    }
}

/// The length of the version that plays. A running broadcast is as long as it has lasted.
fn playing_duration_ms(video: &VideoRecord, now: Timestamp) -> Result<u64, ApiError> {
    let does_not_play = || ApiError::new(ProblemType::Conflict, "The video does not play yet.");
    let published = video.published.as_ref().ok_or_else(does_not_play)?;
    let Some(running) = video.broadcast.as_ref().filter(|_| video.is_on_air()) else {
        return Ok(published.duration_ms);
    };
    Ok(u64::try_from(now.duration_since(running.started_at).as_millis()).unwrap_or(0))
}

fn checked_ranges(PlayReport { played, .. }: &PlayReport) -> Result<Vec<Range<u64>>, ApiError> {
    if !(1..=REPORT_RANGES_MAX).contains(&played.len()) || played.iter().any(|part| part.start_ms >= part.end_ms) {
        let detail = format!("A report needs 1 to {REPORT_RANGES_MAX} ranges, and each must end after its start.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(played.iter().map(|part| part.start_ms..part.end_ms).collect())
}

/// The middle of one of `parts` equal parts of a duration.
fn middle_ms(part: usize, parts: usize, duration_ms: u64) -> u64 {
    let middle = u128::from(duration_ms) * (2 * part as u128 + 1) / (2 * parts as u128);
    u64::try_from(middle).unwrap_or(duration_ms)
}

fn today(now: Timestamp) -> Date {
    TimeZone::UTC.to_datetime(now).date()
}
