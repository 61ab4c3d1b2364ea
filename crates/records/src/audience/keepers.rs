//! Tells if somebody has kept a right through a pending edit.

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::CollectionId;

use super::{
    Admission, FormerAudience, Principal, Use,
    admission::{EVERYBODY, PEOPLE},
};
use crate::Availability;

pub(super) const ADDRESS_PREFIX: &str = "a:";

/// The principals that have had one right without a break since an edit began.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Keepers<'a> {
    former: &'a FormerAudience,
    kept: Use,
    names: &'a BTreeSet<String>,
}

/// One of these principals.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Keeper<'a> {
    pub name: &'a str,
    pub until: Option<Timestamp>,
    /// True if it stands only for those of its people who count as "Everyone with an account".
    pub needs_account: bool,
}

/// The names of a person's principals, each with the time since which the person belongs to it, in milliseconds.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Memberships(Vec<(String, i64)>);

/// The name of the people who find videos because they have the address of this unlisted collection.
pub fn holders_of_address(collection: CollectionId) -> String {
    format!("{ADDRESS_PREFIX}{collection}")
}

/// The name under which an admission keeps a right.
pub(super) fn name_of(admission: &Admission<'_>, kept: Use) -> String {
    match (kept, admission.who, admission.via.collection()) {
        (Use::Find, Principal::AnyoneWithAddress, Some(collection)) => holders_of_address(collection),
        _ => admission.who.name(),
    }
}

impl FormerAudience {
    pub fn keepers(&self, kept: Use) -> Keepers<'_> {
        let names = match kept {
            Use::Find => self.finders.as_ref(),
            Use::Watch => None,
            Use::Download => self.downloaders.as_ref(),
        };
        Keepers { former: self, kept, names: names.unwrap_or(&self.principals) }
    }
}

impl<'a> Keepers<'a> {
    pub fn all(self) -> impl Iterator<Item = Keeper<'a>> {
        self.names.iter().filter_map(move |name| self.named(name))
    }

    /// Returns true if nobody waits for this right.
    pub fn are_everybody(self, now: Timestamp) -> bool {
        self.named(EVERYBODY).is_some_and(|keeper| keeper.keeps_at(now))
    }

    /// Returns true if the person already belonged to one of the principals when the edit began.
    pub fn include(self, memberships: &Memberships, is_outsider: bool, now: Timestamp) -> bool {
        let since_ms = self.former.since.as_millisecond();
        let earlier = memberships.iter(is_outsider).filter(|(_, joined_ms)| *joined_ms <= since_ms);
        let mut keepers = earlier.filter_map(|(name, _)| self.named(name));
        self.are_everybody(now) || keepers.any(|keeper| keeper.keeps_at(now) && !(is_outsider && keeper.needs_account))
    }

    /// The time in which the principal of the admission keeps the right as a whole.
    pub(super) fn times_of(self, admission: &Admission<'_>) -> Availability {
        let keepers = self.named(EVERYBODY).into_iter().chain(self.named(&name_of(admission, self.kept)));
        match keepers.max_by_key(|keeper| keeper.until.unwrap_or(Timestamp::MAX)) {
            Some(keeper) => Availability { from: None, until: keeper.until },
            None => Availability { from: Some(Timestamp::MAX), until: None },
        }
    }

    fn named(self, name: &str) -> Option<Keeper<'a>> {
        let name = self.names.get(name)?;
        let until = self.former.ends.get(name).copied();
        Some(Keeper { name, until, needs_account: self.former.need_account.contains(name) })
    }
}

impl Keeper<'_> {
    pub(super) fn keeps_at(self, time: Timestamp) -> bool {
        self.until.is_none_or(|until| time < until)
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
