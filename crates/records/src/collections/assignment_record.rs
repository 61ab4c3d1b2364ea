//! The assignments of a collection. The API calls them hand-in links.
//!
//! The collection's record lists them. Their instructions are long, so each has a record of its own.

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
};

use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use triton_api::LinkId;

use crate::{CollectionRecord, LinkRecord};

/// The assignments of a collection, the oldest first.
///
/// Every decision about a video clones the record of its collection. So clones share this list until one changes it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Assignments(Arc<Vec<LinkRecord>>);

impl Assignments {
    /// The maximum number that release 0.4.0 keeps.
    pub const FORMER_MAX: usize = 10;
}

impl Deref for Assignments {
    type Target = Vec<LinkRecord>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Assignments {
    fn deref_mut(&mut self) -> &mut Self::Target {
        Arc::make_mut(&mut self.0)
    }
}

impl Serialize for Assignments {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.as_slice().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Assignments {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(|list| Self(Arc::new(list)))
    }
}

/// The instructions of an assignment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstructionsRecord {
    /// The version of this shape.
    pub v: u32,
    pub text: String,
}

impl CollectionRecord {
    /// The assignments that nobody has removed. Their date may have passed.
    pub fn assignments(&self) -> impl Iterator<Item = &LinkRecord> {
        self.hand_in_links.iter().filter(|link| link.ended_at.is_none())
    }

    /// One of [`Self::assignments`].
    pub fn assignment(&self, id: LinkId) -> Option<&LinkRecord> {
        self.assignments().find(|link| link.id == id)
    }

    /// Returns true if the assignment is open, and the audience finds it in this collection.
    pub fn shows_assignment(&self, link: &LinkRecord, now: Timestamp) -> bool {
        link.is_listed && link.is_live(now) && self.takes_hand_ins(now)
    }

    /// The name of an assignment in notices and mails.
    pub fn title_of_assignment<'a>(&'a self, link: &'a LinkRecord) -> &'a str {
        link.name.as_deref().unwrap_or(&self.title)
    }
}
