//! Records how much of a video a learner has watched, if its link counts for the gradebook of a learning platform.
//!
//! Like attendance, it has its own route, which the page calls only after it has told the learner. It does not depend on the
//! attendance, whose deletion would lower a score.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_accounts::launches::Launch;
use triton_api::{CollectionId, PlatformId, UnknownFields, UserId, VideoId, clock, rest::statistics::PlayReport};
use triton_http::ApiError;
use triton_metadata::{journal::RecordKey, records::VideoRecord};

use super::{Played, attendance};
use crate::app::App;

/// The time for which a record is kept after its last change. The platform keeps the score.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(400 * 24);

/// The parts of a video that a person has played for one column of a gradebook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GradeRecord {
    /// The version of this shape.
    v: u32,
    pub(crate) platform: PlatformId,
    pub(crate) collection: CollectionId,
    video: VideoId,
    /// The address of the column.
    pub(crate) line_item: String,
    /// One bit for each part, as in the attendance.
    parts: u64,
    /// The share that the platform has accepted. While it is lower, each report sends the score again.
    #[serde(default)]
    pub(crate) delivered_percent: u8,
    expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

impl GradeRecord {
    pub(crate) fn key(&self, person: UserId) -> RecordKey {
        RecordKey::grade(person, &[&self.platform.to_string(), &self.video.to_string(), &self.line_item])
    }

    pub(crate) fn percent(&self) -> u8 {
        attendance::percent(self.parts)
    }

    /// The time of the last report.
    pub(crate) fn watched_at(&self) -> Timestamp {
        self.expires_at - KEPT_FOR
    }

    pub(crate) fn is_owed(&self) -> bool {
        self.percent() > self.delivered_percent
    }

    /// Adds later reports.
    pub(crate) fn add(&mut self, later: &Self) {
        (self.parts, self.expires_at) = (self.parts | later.parts, later.expires_at);
        self.delivered_percent = self.delivered_percent.max(later.delivered_percent);
    }
}

/// Records a report of a learner who may watch the video.
pub(crate) fn record(
    app: &App,
    person: UserId,
    (launch, line_item): (&Launch, &str),
    video: &VideoRecord,
    report: &PlayReport,
) -> Result<(), ApiError> {
    let parts = attendance::parts_of(&Played::checked(video, report)?);
    app.reports.pending.check_room()?;
    let grade = GradeRecord {
        v: 1,
        platform: launch.platform,
        collection: launch.collection,
        video: video.id,
        line_item: line_item.to_owned(),
        parts,
        delivered_percent: 0,
        expires_at: clock::now() + KEPT_FOR,
        rest: UnknownFields::new(),
    };
    if parts != 0 {
        app.reports.pending.add_grade(person, grade);
    }
    Ok(())
}
