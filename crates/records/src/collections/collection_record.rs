//! The records of a collection.
//!
//! Every decision about one of its videos reads the collection's record. So the long lists of videos have a record of
//! their own.

use std::collections::BTreeMap;

use jiff::{Timestamp, civil::Date, tz::TimeZone};
use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, UnknownFields, UserId, VideoId, keeps_unknown_fields,
    rest::{collection::CollectionOrder, video::Visibility},
};

use crate::{Assignments, Availability, CourseId, Follow, LinkRecord, VideoAccess, audience::Debut};

/// The record of a collection. The videos name their home in their own records.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct CollectionRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: CollectionId,
    pub title: String,
    pub description: String,
    pub order: CollectionOrder,
    pub visibility: Visibility,
    /// The owner, the audience while it is private, and the access epoch.
    pub access: VideoAccess,
    /// The people who may manage it and its videos, if they have the role for that.
    pub editors: People,
    /// The course of a learning platform whose learners watch it, and whose instructors edit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub course: Option<CourseId>,
    /// The guest links.
    pub links: Vec<LinkRecord>,
    pub hand_in_links: Assignments,
    /// The time since which it records who has watched.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attendance_since: Option<Timestamp>,
    /// True if its discussions are on.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_comments: bool,
    /// The time by which the audience should have watched.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_at: Option<Timestamp>,
    /// The time of the last reminder to those who have not watched.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminded_at: Option<Timestamp>,
    /// The time from which it admits only the people in charge of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_until: Option<Timestamp>,
    /// True if its audience does not find it in lists, and its hand-in links are closed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_archived: bool,
    /// The day on which its videos go to the trash, and its attendance is deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete_on: Option<Date>,
    /// True if that day had passed at the time of a restore, and nobody has confirmed it since.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deletion_waits: bool,
    /// The video whose poster stands for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cover: Option<VideoId>,
    /// The beginning of its widest audience so far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub debut: Option<Debut>,
    /// Set if somebody has decided if it is in its owner's channel, or if it has had another owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channel: Option<bool>,
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(CollectionRecord);

impl CollectionRecord {
    /// A private collection without a title.
    pub fn new(id: CollectionId, owner: Option<UserId>, now: Timestamp) -> Self {
        Self {
            v: 1,
            id,
            title: String::new(),
            description: String::new(),
            order: CollectionOrder::default(),
            visibility: Visibility::Private,
            access: VideoAccess { owner, ..VideoAccess::default() },
            editors: People::default(),
            course: None,
            links: Vec::new(),
            hand_in_links: Assignments::default(),
            attendance_since: None,
            allow_comments: false,
            due_at: None,
            reminded_at: None,
            available_until: None,
            is_archived: false,
            delete_on: None,
            deletion_waits: false,
            cover: None,
            debut: None,
            in_channel: None,
            created_at: now,
            rest: UnknownFields::new(),
        }
    }

    /// The collection with the saved videos of a person. Only its entries are stored.
    pub fn saved_by(person: UserId, now: Timestamp) -> Self {
        let new = Self::new(CollectionId::saved_by(person), Some(person), now);
        Self { title: "Saved".to_owned(), created_at: Timestamp::UNIX_EPOCH, ..new }
    }

    /// The time in which it admits its audience.
    pub fn availability(&self) -> Availability {
        Availability { from: None, until: self.available_until }
    }

    /// Returns true if it admits only the people in charge of it at this time.
    pub fn has_ended(&self, now: Timestamp) -> bool {
        self.available_until.is_some_and(|until| until <= now)
    }

    /// The time of the deletion, unless it waits for a confirmation.
    pub fn deletion_time(&self) -> Option<Timestamp> {
        let day = self.delete_on.filter(|_| !self.deletion_waits)?;
        TimeZone::UTC.to_timestamp(day.at(12, 0, 0, 0)).ok()
    }

    /// Returns true if its hand-in links may work.
    pub fn takes_hand_ins(&self, now: Timestamp) -> bool {
        !self.is_archived && !self.has_ended(now)
    }

    /// The person whose saved videos these are. `None` for other collections.
    pub fn saver(&self) -> Option<UserId> {
        self.access.owner.filter(|owner| CollectionId::saved_by(*owner) == self.id)
    }
}

/// Some people and groups.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct People {
    pub users: Vec<UserId>,
    pub groups: Vec<String>,
}

impl People {
    /// The people and groups with whom something is shared.
    pub fn of(access: &VideoAccess) -> Self {
        Self { users: access.users.clone(), groups: access.groups.clone() }
    }

    /// Returns true if all these people and groups are among the others.
    pub fn are_among(&self, others: &Self) -> bool {
        self.users.iter().all(|user| others.users.contains(user))
            && self.groups.iter().all(|group| others.groups.contains(group))
    }
}

/// The order and the shortcuts of a collection, or the saved videos, the pins and the followed channels of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntriesRecord {
    /// The version of this shape.
    pub v: u32,
    /// The manual order. Videos that were uploaded since its last change are missing, and come after the others. Videos
    /// that have left the collection may still be here.
    pub order: Vec<VideoId>,
    /// The videos that the collection lists, although it is not their home and they are not lent to it.
    pub shortcuts: Vec<VideoId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pinned: Vec<CollectionId>,
    /// The times of the pins. Earlier versions did not store them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub pinned_at: BTreeMap<CollectionId, Timestamp>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub follows: Vec<Follow>,
    /// The time up to which the person has read their notices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notices_read_at: Option<Timestamp>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Default for EntriesRecord {
    fn default() -> Self {
        Self {
            v: 1,
            order: Vec::new(),
            shortcuts: Vec::new(),
            pinned: Vec::new(),
            pinned_at: BTreeMap::new(),
            follows: Vec::new(),
            notices_read_at: None,
            rest: UnknownFields::new(),
        }
    }
}

/// Finds the collection of a guest link or a hand-in link. Its key contains the hash of the link's token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CollectionLinkTarget {
    /// The version of this shape.
    pub v: u32,
    pub collection_id: CollectionId,
}
