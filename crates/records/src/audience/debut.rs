//! The time at which the audience could first watch a video. It decides what is new.
//!
//! Only the first time at each breadth counts. So hiding a video and showing it again does not bring it back to the top.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::rest::video::Visibility;

use crate::{CollectionRecord, VideoAccess, VideoRecord, Within};

/// The people who find something in lists, from the fewest to the most.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Breadth {
    #[default]
    Managers = 0,
    Chosen = 1,
    Accounts = 2,
    Everyone = 3,
}

/// The widest audience that something has had, and its beginning. Records have it only after a change of their audience.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Debut {
    pub at: Timestamp,
    pub breadth: Breadth,
}

impl Breadth {
    fn of(visibility: Visibility, access: &VideoAccess) -> Self {
        match visibility {
            Visibility::Public => Self::Everyone,
            Visibility::Internal => Self::Accounts,
            Visibility::Private if !access.users.is_empty() || !access.groups.is_empty() => Self::Chosen,
            Visibility::Private | Visibility::Unlisted | Visibility::Unknown => Self::Managers,
        }
    }
}

impl CollectionRecord {
    fn breadth(&self) -> Breadth {
        let of_course = if self.course.is_some() { Breadth::Chosen } else { Breadth::Managers };
        Breadth::of(self.visibility, &self.access).max(of_course)
    }

    /// Notes the time if the collection reaches further than ever before.
    pub fn follow_debut(&mut self, before: &Self, now: Timestamp) {
        let former = before.debut.unwrap_or(Debut { at: before.created_at, breadth: before.breadth() });
        if self.breadth() > former.breadth {
            self.debut = Some(Debut { at: now, breadth: self.breadth() });
        } else if self.breadth() < former.breadth {
            self.debut = Some(former);
        }
    }
}

impl VideoRecord {
    /// The time at which its widest audience could first watch it. The SQL in `store::discovery::debut_rows` must agree.
    pub fn published_at(&self, home: Option<&CollectionRecord>) -> Timestamp {
        let own = self.own_debut();
        let of_home = home.and_then(|home| home.debut).filter(|debut| debut.breadth > own.breadth);
        of_home.map_or(own.at, |debut| debut.at.max(own.at))
    }

    /// Its debut without that of its home.
    pub fn own_debut(&self) -> Debut {
        let Debut { at, breadth } = self.debut.unwrap_or(Debut { at: self.created_at, breadth: Breadth::Managers });
        Debut {
            at: self.available_from.map_or(at, |start| start.max(at)),
            breadth: breadth.max(Breadth::of(self.visibility, &self.access)),
        }
    }

    /// Returns true if [`Self::follow_debut`] may have work. Most changes need not read the collections for it.
    pub fn may_change_debut(&self, before: &Self) -> bool {
        let audience = |video: &Self| (video.visibility, video.collection, video.withheld_until());
        // The details of a form arrive with the end of its upload.
        before.check_received().is_ok()
            && (audience(self) != audience(before) || self.access != before.access || self.loans != before.loans)
    }

    /// Notes the time if the video reaches further than ever before. Otherwise, keeps its time as it is.
    pub fn follow_debut(&mut self, before: &Self, former: Within<'_>, present: Within<'_>, now: Timestamp) {
        let widest = before.breadth(former, now).max(before.debut.map_or_default(|debut| debut.breadth));
        let breadth = self.breadth(present, now);
        if breadth > widest {
            self.debut = Some(Debut { at: now, breadth });
        } else if widest > Breadth::Managers && before.has_started(now) {
            self.debut = Some(Debut { at: before.published_at(former.home), breadth: widest });
        }
    }

    fn breadth(&self, within: Within<'_>, now: Timestamp) -> Breadth {
        if !self.has_started(now) || self.visibility == Visibility::Unlisted {
            return Breadth::Managers;
        }
        let has_begun = |borrower: &&CollectionRecord| {
            self.loan_to(borrower.id).is_some_and(|loan| loan.available_from.is_none_or(|start| start <= now))
        };
        let collections = within.home.into_iter().chain(within.borrowers.iter().filter(has_begun));
        collections.map(CollectionRecord::breadth).fold(Breadth::of(self.visibility, &self.access), Breadth::max)
    }
}
