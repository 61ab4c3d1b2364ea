//! The records of likes and of reports.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{CommentId, Generation, ReportId, UserId, VideoId};

use crate::RecordKey;

/// Web services commit likes later. A withdrawal stays this long, so that it also wins against a like that arrives after it.
const WITHDRAWAL_KEPT_FOR: SignedDuration = SignedDuration::from_hours(24);

/// A like, or its withdrawal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LikeRecord {
    /// The version of this shape.
    pub v: u32,
    pub video_id: VideoId,
    pub at: Timestamp,
    /// Only a withdrawal has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
}

impl LikeRecord {
    pub fn new(video_id: VideoId, is_liked: bool, now: Timestamp) -> Self {
        Self { v: 1, video_id, at: now, expires_at: (!is_liked).then(|| now + WITHDRAWAL_KEPT_FOR) }
    }

    pub fn key(video: VideoId, person: UserId) -> RecordKey {
        RecordKey::from_stored(format!("like/{video}/{person}"))
    }

    pub fn is_liked(&self) -> bool {
        self.expires_at.is_none()
    }
}

/// A complaint about a video or a comment. A person has at most one about each.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: ReportId,
    pub reporter: UserId,
    pub video_id: VideoId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment_id: Option<CommentId>,
    /// The text of the comment, or the title and the description of the video, at the time of the report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The generation that a reported video was playing, unless that was a broadcast.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generation: Option<Generation>,
    pub message: String,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
}

impl ReportRecord {
    pub fn key(&self) -> RecordKey {
        let comment = self.comment_id.map_or_default(|id| format!("/{id}"));
        RecordKey::from_stored(format!("report/{}/{}{comment}", self.reporter, self.video_id))
    }
}
