//! The notices of one change. They name roles instead of people, and ids instead of titles: rights and texts are looked up
//! when a notice is shown.

use std::fmt;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, CommentId, LinkId, UserId, VideoId};
use uuid::Uuid;

use crate::{RecordKey, VideoRecord};

/// The time for which a notice is shown.
pub const NOTICES_KEPT_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// Nothing deletes a notice before its time, even if its date has changed. So there are none for the distant future.
const AHEAD_MAX: SignedDuration = SignedDuration::from_hours(2 * 365 * 24);
/// A notice must not make its cause too large for one change. Only an edit of many videos with different times and hundreds
/// of recipients each comes near this.
const RECIPIENTS_BYTES_MAX: usize = 128 * 1024;

/// The notices that one change causes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeRecord {
    /// The version of this shape.
    pub v: u32,
    pub entries: Vec<NoticeEntry>,
    pub expires_at: Timestamp,
}

/// One notice for some recipients.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeEntry {
    pub kind: NoticeKind,
    /// The texts of [`Recipient`]s.
    pub to: Vec<String>,
    /// The time at which it appears.
    pub at: Timestamp,
    /// The person who has caused it, and so does not get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<UserId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub videos: Vec<VideoId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// The owner of the channel whose followers get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<UserId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment: Option<CommentId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<LinkId>,
    /// The due date, the time of the deletion, or the later start of a video. The notice ends if that changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<Timestamp>,
    /// The code of a finding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NoticeKind {
    NewVideo,
    Broadcast,
    Shared,
    Question,
    Reply,
    /// A comment on the recipient's hand-in.
    Feedback,
    HandIn,
    Due,
    Reminder,
    Deletion,
    Failed,
    Lost,
    Warning,
    Assignment,
    AssignmentDue,
    AssignmentReminder,
    Report,
    Takedown,
    AccountRequest,
    /// A kind that only a newer version knows.
    #[serde(other)]
    Unknown,
}

/// People who get a notice, if they have the right to see it. They are looked up when it is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Recipient<'a> {
    Person(UserId),
    /// The members of the group that has or had this name.
    Group(&'a str),
    /// The people and groups that a collection names, and the people who have pinned it.
    Audience(CollectionId),
    /// The people who follow the channel of this person.
    Followers(UserId),
    /// The owner and the editors of a collection. The administrators stand in if none of them is active.
    Managers(CollectionId),
    /// The owner of a video. The managers of its home stand in if the owner is not active.
    Owner(VideoId),
    Administrators,
}

impl Recipient<'_> {
    /// The owner of a video, in both forms. Older versions know only the person.
    pub fn owner_of(video: &VideoRecord) -> [Self; 2] {
        [Self::Owner(video.id), video.access.owner.map_or(Self::Administrators, Self::Person)]
    }
}

impl fmt::Display for Recipient<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Person(id) => write!(f, "u:{id}"),
            Self::Group(name) => write!(f, "g:{name}"),
            Self::Audience(id) => write!(f, "c:{id}"),
            Self::Followers(id) => write!(f, "f:{id}"),
            Self::Managers(id) => write!(f, "m:{id}"),
            Self::Owner(id) => write!(f, "v:{id}"),
            Self::Administrators => f.write_str("admins"),
        }
    }
}

impl NoticeEntry {
    /// A notice that appears now.
    pub fn new<'a>(kind: NoticeKind, to: impl IntoIterator<Item = Recipient<'a>>, now: Timestamp) -> Self {
        Self {
            kind,
            to: to.into_iter().map(|recipient| recipient.to_string()).collect(),
            at: now,
            by: None,
            videos: Vec::new(),
            collection: None,
            channel: None,
            comment: None,
            assignment: None,
            deadline: None,
            finding: None,
        }
    }

    /// Returns true if the two differ only in their videos, and by less than a second.
    fn can_absorb(&self, other: &Self) -> bool {
        let subject = |one: &Self| (one.kind, one.by, one.collection, one.comment, one.assignment, one.deadline);
        subject(self) == subject(other)
            && (&self.to, &self.finding) == (&other.to, &other.finding)
            && (SignedDuration::ZERO..SignedDuration::from_secs(1)).contains(&self.at.duration_until(other.at))
    }
}

impl NoticeRecord {
    /// The record with these notices, and its key. `None` if nobody would get one.
    pub fn of(notices: Vec<NoticeEntry>, now: Timestamp) -> Option<(RecordKey, Self)> {
        let (mut entries, mut bytes) = (Vec::<NoticeEntry>::new(), 0);
        for notice in notices.into_iter().filter(|notice| !notice.to.is_empty() && notice.at < now + AHEAD_MAX) {
            if let Some(same) = entries.iter_mut().find(|entry| entry.can_absorb(&notice)) {
                same.at = notice.at;
                same.videos.extend(notice.videos);
            } else if bytes < RECIPIENTS_BYTES_MAX {
                bytes += notice.to.iter().map(String::len).sum::<usize>() + size_of::<NoticeEntry>();
                entries.push(notice);
            }
        }
        let last = entries.iter().map(|entry| entry.at).max()?;
        let key = entries.iter().find_map(|entry| entry.comment).map(Self::key_of_comment);
        let key = key.unwrap_or_else(|| RecordKey::notice(&Uuid::now_v7().simple().to_string()));
        Some((key, Self { v: 1, entries, expires_at: last + NOTICES_KEPT_FOR }))
    }

    /// The notices about a comment.
    pub fn key_of_comment(id: CommentId) -> RecordKey {
        RecordKey::notice(&id.to_string())
    }
}
