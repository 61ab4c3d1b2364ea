//! Loans, and the collections through which people reach a video.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, UnknownFields, UserId};

use crate::{CollectionRecord, VideoRecord};

/// Lets the audience of a collection watch a video whose home it is not. It is a part of the video's record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoanRecord {
    pub collection: CollectionId,
    /// The loan ends when this person no longer manages the video and the collection. It is empty for operators,
    /// and for people who have set up a course without being among its members.
    pub lender: Option<UserId>,
    pub created_at: Timestamp,
    /// The time until which only the people in charge of the collection may watch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_from: Option<Timestamp>,
    /// True if the audience may also download the video. Older processes refuse these downloads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_download: bool,
    /// True if the video was picked in a learning platform, which may hide its link. Among the audience of the course, only
    /// the learners who have opened that link may watch.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_launch: bool,
    /// Changes with a later start, which ends earlier grants. It begins at a random value, so that a second loan to the same
    /// collection does not revive the grants of the first.
    pub epoch: u32,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl LoanRecord {
    pub fn new(collection: CollectionId, lender: Option<UserId>, now: Timestamp) -> Self {
        let (created_at, epoch) = (now, rand::random());
        Self {
            collection,
            lender,
            created_at,
            available_from: None,
            allow_download: false,
            needs_launch: false,
            epoch,
            rest: UnknownFields::new(),
        }
    }
}

impl VideoRecord {
    /// Returns true if the learners of this course get the video only after opening its link.
    pub fn needs_launch_in(&self, course: CollectionId) -> bool {
        self.loan_to(course).is_some_and(|loan| loan.needs_launch)
    }
}

/// The time in which an audience may watch. It includes its start, but not its end.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Availability {
    pub from: Option<Timestamp>,
    pub until: Option<Timestamp>,
}

impl Availability {
    pub fn contains(self, time: Timestamp) -> bool {
        self.has_begun(time) && self.until.is_none_or(|until| time < until)
    }

    pub fn has_begun(self, time: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= time)
    }

    /// The time that lies in both.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let until = if other.ends_before(self) { other.until } else { self.until };
        Self { from: self.from.max(other.from), until }
    }

    pub fn ends_before(self, other: Self) -> bool {
        self.until.is_some_and(|end| other.until.is_none_or(|other_end| end < other_end))
    }
}

/// The existing collections that a video names.
#[derive(Debug, Clone, Default)]
pub struct VideoCollections {
    pub home: Option<CollectionRecord>,
    /// The collections to which it is lent.
    pub borrowers: Vec<CollectionRecord>,
}

impl VideoCollections {
    /// These collections after one of them has changed, or has been deleted.
    #[must_use]
    pub fn with_changed(&self, id: CollectionId, after: Option<&CollectionRecord>) -> Self {
        let current = |one: &CollectionRecord| if one.id == id { after.cloned() } else { Some(one.clone()) };
        Self {
            home: self.home.as_ref().and_then(current),
            borrowers: self.borrowers.iter().filter_map(current).collect(),
        }
    }
}

/// The collections that a decision about a video considers. Those that it lacks grant nothing.
#[derive(Debug, Clone, Copy, Default)]
pub struct Within<'a> {
    pub home: Option<&'a CollectionRecord>,
    pub borrowers: &'a [CollectionRecord],
}

impl<'a> Within<'a> {
    /// Only one collection, which may be the home or a borrower.
    pub fn only(collection: &'a CollectionRecord) -> Self {
        Self { home: Some(collection), ..Self::loan_to(collection) }
    }

    pub(crate) fn all(self) -> impl Iterator<Item = &'a CollectionRecord> {
        self.home.into_iter().chain(self.borrowers)
    }

    /// Only one loan.
    pub fn loan_to(borrower: &'a CollectionRecord) -> Self {
        Self { home: None, borrowers: std::slice::from_ref(borrower) }
    }
}

/// Only the home. That is enough for everything except watching.
impl<'a> From<Option<&'a CollectionRecord>> for Within<'a> {
    fn from(home: Option<&'a CollectionRecord>) -> Self {
        Self { home, borrowers: &[] }
    }
}

impl<'a> From<&'a VideoCollections> for Within<'a> {
    fn from(collections: &'a VideoCollections) -> Self {
        Self { home: collections.home.as_ref(), borrowers: &collections.borrowers }
    }
}
