//! Lets new viewers wait for a cut or a new file.
//!
//! The former version plays until the edit is ready, but only for those who could watch it anyway. So the video remembers its
//! principals when an edit begins, and people remember since when they belong to each of theirs. That covers every way of
//! gaining access: a change of the video, of a collection or of a person, and a start that comes.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::clock;

use super::{
    Principal,
    admission::{EVERYBODY, PEOPLE},
    of_video,
};
use crate::{VideoRecord, Within};

/// Keeps the record small. The principals of further borrowers wait like new ones.
const PRINCIPALS_MAX: usize = 2_000;

/// The people who could watch a video when its pending edit began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerAudience {
    pub since: Timestamp,
    /// The names of their principals.
    pub principals: BTreeSet<String>,
}

/// The names of a person's principals, each with the time since which the person belongs to it, in milliseconds.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Memberships(Vec<(String, i64)>);

impl VideoRecord {
    /// Remembers the audience if an edit has begun since `before`, and forgets it when none is pending. A further edit keeps
    /// only those who can still watch. An edit that an older version has begun counts from now.
    pub fn follow_edit(&mut self, before: &Self, within: Within<'_>) {
        let parts = |video: &Self| video.cuts.as_ref().map(|cuts| cuts.keep.clone());
        let is_same_edit =
            before.has_pending_edit() && self.replacement == before.replacement && parts(self) == parts(before);
        if !self.has_pending_edit() {
            self.former_audience = None;
        } else if !is_same_edit || self.former_audience.is_none() {
            let now = clock::now();
            let mut principals = BTreeSet::new();
            for admission in of_video(before, within).filter(|one| one.holds_at(now)) {
                if principals.len() < PRINCIPALS_MAX {
                    principals.insert(admission.who.name());
                }
            }
            let since = before.only_viewers().map_or(now, |former| former.since);
            self.former_audience = Some(FormerAudience { since, principals });
        }
    }

    /// The only viewers until the pending edit is ready. An older process may have finished it without forgetting them.
    pub fn only_viewers(&self) -> Option<&FormerAudience> {
        self.former_audience.as_ref().filter(|former| self.has_pending_edit() && !former.principals.contains(EVERYBODY))
    }
}

impl FormerAudience {
    /// Lets the new name of a group count exactly if the old one does. An earlier group may have had it.
    pub fn rename_group(&mut self, old: &str, new: &str) {
        let new = Principal::Group(new).name();
        if self.names(Principal::Group(old)) {
            self.principals.insert(new);
        } else {
            self.principals.remove(&new);
        }
    }

    pub(super) fn names(&self, who: Principal<'_>) -> bool {
        self.principals.contains(&who.name())
    }

    /// Returns true if the person already belonged to one of the principals.
    pub fn includes(&self, memberships: &Memberships, is_outsider: bool) -> bool {
        let since_ms = self.since.as_millisecond();
        memberships.iter(is_outsider).any(|(name, joined_ms)| joined_ms <= since_ms && self.principals.contains(name))
    }
}

impl Memberships {
    /// Returns true if they have all principals of the others.
    pub fn contain(&self, others: &Self) -> bool {
        let names: BTreeSet<&String> = self.0.iter().map(|(name, _)| name).collect();
        others.0.iter().all(|(name, _)| names.contains(name))
    }

    pub fn iter(&self, is_outsider: bool) -> impl Iterator<Item = (&str, i64)> {
        let counted = self.0.iter().filter(move |(name, _)| !(is_outsider && name == PEOPLE));
        counted.map(|(name, since_ms)| (name.as_str(), *since_ms))
    }
}

impl<'a> FromIterator<(Principal<'a>, Timestamp)> for Memberships {
    fn from_iter<T: IntoIterator<Item = (Principal<'a>, Timestamp)>>(all: T) -> Self {
        Self(all.into_iter().map(|(who, since)| (who.name(), since.as_millisecond())).collect())
    }
}
