//! Records how much of a video a learner has watched, if its link counts for the gradebook of a learning platform.
//!
//! Like attendance, it has its own route, which the page calls only after it has told the learner. It does not depend on the
//! attendance, whose deletion would lower a score.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_accounts::launches::{Grading, Launch};
use triton_api::{CollectionId, Generation, PlatformId, UnknownFields, UserId, VideoId, rest::statistics::PlayReport};
use triton_http::ApiError;
use triton_metadata::store::{Store, StoreError};
use triton_records::{RecordKey, VideoRecord};

use super::watched::{self, LiveRanges, Watched};
use crate::teaching::Teaching;

/// The time for which a record is kept after its last change. The platform keeps the score.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(400 * 24);

/// The parts of a video that a person has played for one column of a gradebook. The first launch of its link creates it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradeRecord {
    /// The version of this shape.
    pub v: u32,
    pub platform: PlatformId,
    pub collection: CollectionId,
    pub video: VideoId,
    /// The address of the column.
    pub line_item: String,
    /// One bit for each part, as in the attendance.
    pub parts: u64,
    /// The ranges of a broadcast, until they have become parts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live: Option<LiveRanges>,
    /// The share that the platform has accepted. While it is lower, each report sends the score again.
    #[serde(default)]
    pub delivered_percent: u8,
    /// The share of the latest attempt, which the platform may have accepted without an answer.
    #[serde(default)]
    pub offered_percent: u8,
    /// The share that the column had when it was last read.
    #[serde(default)]
    pub column_percent: u8,
    #[serde(default)]
    pub grading: Grading,
    /// True from the start of a view until the column is read. A platform can lose a grade, as Moodle does on unenrolling.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_check: bool,
    /// True if the column had a grade that did not come from this record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_other_grade: bool,
    /// True if the platform no longer has the column. Another launch of the link resets it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_gone: bool,
    pub expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The grade that a platform has for a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColumnGrade {
    Unknown,
    Empty,
    Percent(u8),
}

impl GradeRecord {
    /// The empty record for the link of a launch, if that is graded.
    pub(crate) fn of_launch(launch: &Launch, now: Timestamp) -> Option<Self> {
        Some(Self {
            v: 1,
            platform: launch.platform,
            collection: launch.collection,
            video: launch.video?,
            line_item: launch.line_item.clone()?,
            parts: 0,
            live: None,
            delivered_percent: 0,
            offered_percent: 0,
            column_percent: 0,
            grading: launch.grading,
            needs_check: false,
            has_other_grade: false,
            is_gone: false,
            expires_at: now + KEPT_FOR,
            rest: UnknownFields::new(),
        })
    }

    pub(crate) fn key(&self, person: UserId) -> RecordKey {
        RecordKey::grade(person, &[&self.platform.to_string(), &self.video.to_string(), &self.line_item])
    }

    pub(crate) fn percent(&self) -> u8 {
        watched::percent(self.parts)
    }

    pub(crate) fn is_finished(&self) -> bool {
        watched::is_finished(self.percent())
    }

    /// Counts the ranges of a broadcast, if it has ended.
    pub(crate) async fn settle(&mut self, store: &Store) -> Result<(), StoreError> {
        if let Some(live) = &self.live
            && let Some(parts) = live.parts(store, self.video).await?
        {
            self.parts |= parts;
            self.live = None;
        }
        Ok(())
    }

    /// The time of the last report.
    pub(crate) fn watched_at(&self) -> Timestamp {
        self.expires_at - KEPT_FOR
    }

    pub(crate) fn first_gap_ms(&self, duration_ms: u64) -> Option<u64> {
        watched::first_gap_ms(self.parts, duration_ms)
    }

    /// Returns true if the platform lacks a score, or may lack one after the end of a broadcast.
    pub(crate) fn is_owed(&self) -> bool {
        let has_score = if self.grading.only_when_finished { self.is_finished() } else { self.percent() > 0 };
        let lacks_score = has_score && (self.needs_check || self.raises(ColumnGrade::Unknown));
        !self.is_gone && (lacks_score || self.live.is_some())
    }

    /// Returns true if a score would raise this grade. No other score may be sent.
    pub fn raises(&self, grade: ColumnGrade) -> bool {
        match grade {
            ColumnGrade::Unknown => self.percent() > self.delivered_percent.max(self.column_percent),
            ColumnGrade::Empty => true,
            ColumnGrade::Percent(percent) => self.percent() > percent,
        }
    }

    /// Remembers the grade that the platform has.
    pub fn note(&mut self, grade: ColumnGrade) {
        match grade {
            ColumnGrade::Unknown => {}
            ColumnGrade::Empty => {
                self.column_percent = 0;
                self.has_other_grade = false;
            }
            ColumnGrade::Percent(percent) => {
                self.column_percent = percent;
                if percent == self.offered_percent {
                    self.delivered_percent = self.delivered_percent.max(percent);
                }
                self.has_other_grade |= percent != self.delivered_percent;
            }
        }
    }

    /// Adds later reports.
    pub(crate) fn add(&mut self, later: &Self) {
        (self.parts, self.expires_at) = (self.parts | later.parts, later.expires_at);
        self.delivered_percent = self.delivered_percent.max(later.delivered_percent);
        self.needs_check |= later.needs_check;
        if let Some(live) = &later.live {
            self.live.get_or_insert_with(|| live.clone()).add(live);
        }
    }

    /// Adds the reports that wait for their commit in this process.
    pub(crate) fn add_pending(&mut self, app: &Teaching, person: UserId) {
        if let Some(pending) = app.reports.pending.grade(&self.key(person)) {
            self.add(&pending);
        }
    }
}

/// Records a report of a learner who may watch the video, for each of these columns.
pub(crate) fn record(
    app: &Teaching,
    person: UserId,
    grades: &[GradeRecord],
    video: &VideoRecord,
    report: &PlayReport,
    generation: Option<Generation>,
) -> Result<(), ApiError> {
    let Watched { parts, live } = Watched::of_report(video, report, generation, app.now())?;
    app.reports.pending.check_room()?;
    for grade in grades {
        let needs_check = report.begins_view && grade.grading.is_readable;
        if parts != 0 || live.is_some() || needs_check {
            let expires_at = app.now() + KEPT_FOR;
            let added = GradeRecord { parts, live: live.clone(), needs_check, expires_at, ..grade.clone() };
            app.reports.pending.add_grade(person, added);
        }
    }
    Ok(())
}
