//! Ties collections and people to the courses of learning platforms.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, PlatformId, UnknownFields, VideoId};

use crate::{RecordKey, audience::Principal};

/// The number of graded videos that a course remembers.
const GRADED_VIDEOS_MAX: usize = 1000;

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
    /// The platform's latest title. The collection follows it as long as both are equal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The videos whose graded links were picked or opened. A platform does not tell when it deletes a link.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub graded_videos: BTreeSet<VideoId>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl CourseRecord {
    pub fn new(collection: CollectionId, now: Timestamp) -> Self {
        Self {
            v: 1,
            collection,
            members_url: None,
            checked_at: now,
            title: None,
            graded_videos: BTreeSet::new(),
            rest: UnknownFields::new(),
        }
    }

    /// Adds as many of these videos as fit.
    pub fn add_graded(&mut self, videos: &[VideoId]) {
        let room = GRADED_VIDEOS_MAX.saturating_sub(self.graded_videos.len());
        self.graded_videos.extend(videos.iter().take(room));
    }
}

/// Makes a person a member of a course. It is a part of the person's record, apart from their groups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "these facts are independent")]
pub struct Enrolment {
    pub collection: CollectionId,
    pub platform: PlatformId,
    /// True for an instructor, who edits the collection.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub teaches: bool,
    /// True for an instructor who administers the platform. They need not be in the list of members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub administers: bool,
    /// True for an instructor whom no list of members has named yet, such as a manager in Moodle.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unlisted: bool,
    /// True for an instructor whose role only launches have shown. Moodle lists its non-editing teachers as learners.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_assist: bool,
    /// The time of the first launch with this role.
    pub since: Timestamp,
    /// The picked videos whose links the person has opened, each with the time of the first launch.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub opened: BTreeMap<VideoId, Timestamp>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Enrolment {
    /// The enrolment that a launch makes now.
    pub fn new(collection: CollectionId, platform: PlatformId, teaches: bool, now: Timestamp) -> Self {
        Self {
            collection,
            platform,
            teaches,
            administers: false,
            is_unlisted: teaches,
            may_assist: teaches,
            since: now,
            opened: BTreeMap::new(),
            rest: UnknownFields::new(),
        }
    }

    /// The principals to which it adds its person. Instructors are members, too.
    pub fn principals<'a>(&self) -> impl Iterator<Item = Principal<'a>> + use<'a> {
        let instructors = self.teaches.then_some(Principal::Instructors(self.collection));
        std::iter::once(Principal::Learners(self.collection)).chain(instructors)
    }

    /// These principals and those of the opened links, each with the time since which the person belongs to it.
    pub fn memberships(&self) -> impl Iterator<Item = (Principal<'_>, Timestamp)> {
        let openers = self.opened.iter().map(|(video, at)| (Principal::Openers(self.collection, *video), *at));
        self.principals().map(|who| (who, self.since)).chain(openers)
    }
}
