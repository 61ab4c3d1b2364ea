//! Ties collections and people to the courses of learning platforms.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, PlatformId, UnknownFields};

use crate::{audience::Principal, journal::RecordKey};

/// The course that a collection stands for. It is a part of the collection's record. Without it, enrolments grant nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseId {
    pub platform: PlatformId,
    pub deployment: String,
    pub context: String,
}

impl CourseId {
    /// The key of its [`CourseRecord`].
    pub fn key(&self) -> RecordKey {
        RecordKey::course(self.platform, &[&self.deployment, &self.context])
    }
}

/// Finds the collection of a course. It outlasts its platform, so that the courses return if it is connected again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseRecord {
    /// The version of this shape.
    pub v: u32,
    pub collection: CollectionId,
    /// The address of the platform's list of members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub members_url: Option<String>,
    /// The time of the last attempt to read this list, or of the first launch.
    pub checked_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// Makes a person a member of a course. It is a part of the person's record, apart from their groups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Enrolment {
    pub collection: CollectionId,
    pub platform: PlatformId,
    /// True for an instructor, who edits the collection.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub teaches: bool,
    /// True for an instructor who administers the platform. They need not be in the list of members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub administers: bool,
    /// The time of the first launch with this role.
    pub since: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Enrolment {
    /// The principals to which it adds its person. Instructors are members, too.
    pub fn principals<'a>(&self) -> impl Iterator<Item = Principal<'a>> + use<'a> {
        let instructors = self.teaches.then_some(Principal::Instructors(self.collection));
        std::iter::once(Principal::Learners(self.collection)).chain(instructors)
    }
}
