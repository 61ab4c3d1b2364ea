//! The rule of pending edits: a person keeps only the rights that they have had without a break.
//!
//! The former version plays until a cut or a new file is ready. So the video remembers who could find, watch and download
//! it when the edit began. Every later change of the video or of its collections drops those who lose a right, and nothing
//! adds anybody. People remember since when they belong to each of their principals.
//!
//! The members of groups are not looked up. So a person also waits if a right passes from one of their groups to another.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::VideoId;

use super::{
    Principal, Use,
    admission::{EVERYBODY, PEOPLE},
    for_use,
    keepers::{ADDRESS_PREFIX, holders_of_address, name_of},
    of_collection,
};
use crate::{Event, VideoRecord, Within};

/// Keeps the record small. The principals of further borrowers wait like new ones.
const PRINCIPALS_MAX: usize = 2_000;

/// The names of the principals that have a right, each with its end. [`Timestamp::MAX`] stands for none.
type Holders = BTreeMap<String, Timestamp>;

/// The principals that have had a right to a video without a break since its pending edit began.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerAudience {
    pub since: Timestamp,
    /// The names of those that watch it.
    pub principals: BTreeSet<String>,
    /// Those that find it, unless they are the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finders: Option<BTreeSet<String>>,
    /// Those that download it, unless they are the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub downloaders: Option<BTreeSet<String>>,
    /// The time at which the first right of a principal ends. No commit notes that break, so it then waits for all three.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub ends: BTreeMap<String, Timestamp>,
    /// The principals that had a right only through "Everyone with an account" for some time.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub need_account: BTreeSet<String>,
    /// The new names of the groups that are being renamed, by their old ones. A share with the old name keeps both.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub new_names: BTreeMap<String, String>,
}

impl VideoRecord {
    /// Returns true if cuts or a new file do not play yet. A replacement begins with its upload.
    pub fn is_being_edited(&self) -> bool {
        self.has_pending_edit() || self.expected_files.is_some()
    }

    /// The only viewers until the pending edit is ready. An older process may have finished it without forgetting them.
    pub fn only_viewers(&self) -> Option<&FormerAudience> {
        self.former_audience.as_ref().filter(|_| self.is_being_edited())
    }

    /// Returns true if a principal waits for a right that it would have without the pending edit.
    pub fn lets_viewers_wait(&self, within: Within<'_>, now: Timestamp) -> bool {
        let waits_for = |wanted| for_use(wanted, self, within).any(|one| one.waits(now) && one.is_in_time(now));
        self.only_viewers().is_some() && [Use::Find, Use::Watch, Use::Download].into_iter().any(waits_for)
    }

    /// Notes that this upload brings a new file.
    pub fn expect_file(&mut self, upload: VideoId) {
        self.expected_files.get_or_insert_default().push(upload);
    }

    /// Returns true if the upload of a new file has failed while viewers were waiting for it.
    pub fn has_missed_file(&self) -> bool {
        self.expected_files.as_ref().is_some_and(Vec::is_empty)
    }

    /// Notes that an upload has ended. If it has failed, waiting viewers must not get the former file by that accident.
    pub fn stop_expecting(&mut self, upload: VideoId, within: Within<'_>, now: Timestamp) {
        let is_missed =
            self.file(upload).is_none() && self.replacement.is_none() && self.lets_viewers_wait(within, now);
        if let Some(uploads) = &mut self.expected_files {
            uploads.retain(|expected| *expected != upload);
        }
        self.expected_files.take_if(|uploads| uploads.is_empty() && !is_missed);
    }

    /// The uploads that the video still expects after an event.
    pub(crate) fn files_expected_after(&self, event: &Event<'_>) -> Option<Vec<VideoId>> {
        let mut uploads = self.expected_files.clone()?;
        match event {
            Event::Replaced(file) => {
                // Earlier uploads were probably abandoned, and nobody should wait until they expire.
                let arrived = uploads.iter().position(|expected| Some(*expected) == file.upload);
                uploads.drain(..arrived.map_or(0, |at| at + 1));
            }
            Event::ReplacementCancelled | Event::BroughtBack(_) => {}
            _ => return Some(uploads),
        }
        (!uploads.is_empty()).then_some(uploads)
    }

    /// Keeps those who have had their rights before and after a change, and forgets them when no edit is pending.
    /// `Change::put_video` and `Change::put_collection` call this. An edit that an older version has begun counts from now.
    pub fn follow_edit(
        &mut self,
        before: &Self,
        former_collections: Within<'_>,
        collections: Within<'_>,
        now: Timestamp,
    ) {
        // An older process knows nothing of the upload, and has ended the wait.
        if before.former_audience.is_none() && self.expected_files == before.expected_files {
            self.expected_files = None;
        }
        let known = self.former_audience.take().filter(|_| before.is_being_edited());
        if self.is_being_edited() {
            let former = known.unwrap_or_else(|| FormerAudience::everybody(now));
            // The first step also catches a loss that an older process or a simultaneous change has not noted.
            let mut former = former.narrowed_to(before, former_collections, now);
            former.forget_spread_addresses(former_collections, collections);
            self.former_audience = Some(former.narrowed_to(self, collections, now));
        }
    }
}

impl FormerAudience {
    /// Lets the new name of a group count exactly if the old one does. An earlier group may have had it.
    pub fn rename_group(&mut self, old: &str, new: &str) {
        let old = Principal::Group(old).name();
        let new = Principal::Group(new).name();
        let sets = [&mut self.principals, &mut self.need_account];
        for names in sets.into_iter().chain(&mut self.finders).chain(&mut self.downloaders) {
            if names.contains(&old) {
                names.insert(new.clone());
            } else {
                names.remove(&new);
            }
        }
        self.ends.remove(&new);
        if let Some(end) = self.ends.get(&old) {
            self.ends.insert(new.clone(), *end);
        }
        self.new_names.remove(&new);
        self.new_names.insert(old, new);
    }

    /// New viewers and editors of an unlisted collection learn its address, which then proves no earlier right.
    fn forget_spread_addresses(&mut self, before: Within<'_>, after: Within<'_>) {
        let Some(finders) = &mut self.finders else { return };
        for collection in after.all() {
            let Some(former) = before.all().find(|former| former.id == collection.id) else { continue };
            let is_new = |who| of_collection(former).all(|known| known.who != who);
            if former != collection && of_collection(collection).any(|one| is_new(one.who)) {
                finders.remove(&holders_of_address(collection.id));
            }
        }
    }

    fn everybody(since: Timestamp) -> Self {
        Self { since, principals: BTreeSet::from([EVERYBODY.to_owned()]), ..Self::default() }
    }

    /// Those of them who also have their rights to this record now.
    fn narrowed_to(&self, video: &VideoRecord, within: Within<'_>, now: Timestamp) -> Self {
        let mut next = Self { since: self.since, ..Self::default() };
        let [finders, watchers, downloaders] = [Use::Find, Use::Watch, Use::Download].map(|kept| {
            let holders = self.with_new_names(holders(kept, video, within, now));
            next.take_common(self, kept, &holders, now)
        });
        next.finders = (finders != watchers).then_some(finders);
        next.downloaders = (downloaders != watchers).then_some(downloaders);
        next.new_names.clone_from(&self.new_names);
        next.new_names.retain(|old, _| watchers.contains(old));
        next.principals = watchers;
        next
    }

    /// Returns the principals that have kept a right so far, and are among its holders. Notes their conditions.
    fn take_common(&mut self, former: &Self, kept: Use, holders: &Holders, now: Timestamp) -> BTreeSet<String> {
        let keepers = former.keepers(kept).all().filter(|keeper| keeper.keeps_at(now));
        let keepers: BTreeSet<&str> = keepers.map(|keeper| keeper.name).collect();
        // The address of a collection is no secret any more once lists have shown it.
        let known = keepers.iter().copied().filter(|name| !name.starts_with(ADDRESS_PREFIX));
        let wide = [EVERYBODY, PEOPLE].into_iter().filter(|name| holders.contains_key(*name));
        let mut common = BTreeSet::new();
        for name in wide.chain(known).chain(holders.keys().map(String::as_str)) {
            let Some(keeper) = covering(name).find(|wider| keepers.contains(wider)) else { continue };
            let Some(holder) = covering(name).find(|wider| holders.contains_key(*wider)) else { continue };
            if common.len() == PRINCIPALS_MAX {
                break;
            }
            common.insert(name.to_owned());
            if former.need_account.contains(keeper) || (name != PEOPLE && [keeper, holder].contains(&PEOPLE)) {
                self.need_account.insert(name.to_owned());
            }
            let end = holders.get(name).map_or(holders[holder], |own| holders[holder].max(*own));
            if end < self.ends.get(name).copied().unwrap_or(Timestamp::MAX) {
                self.ends.insert(name.to_owned(), end);
            }
        }
        common
    }

    fn with_new_names(&self, mut holders: Holders) -> Holders {
        for (old, new) in &self.new_names {
            if let Some(end) = holders.get(old).copied() {
                holders.entry(new.clone()).or_insert(end);
            }
        }
        holders
    }
}

/// The principals that have a right now, if the pending edit is ignored.
fn holders(kept: Use, video: &VideoRecord, within: Within<'_>, now: Timestamp) -> Holders {
    let mut holders = Holders::new();
    // Managers never wait. Their groups may include viewers, who have had nothing.
    if video.deleted_at.is_some() || (kept == Use::Download && video.downloads_off) {
        return holders;
    }
    for admission in for_use(kept, video, within).filter(|one| one.is_in_time(now)) {
        let end = admission.share_times.and(admission.own_times).until.unwrap_or(Timestamp::MAX);
        let latest = holders.entry(name_of(&admission, kept)).or_insert(end);
        *latest = end.max(*latest);
    }
    holders
}

/// The names that stand for the people of this one. The last lacks those who do not count as people with an account.
fn covering(name: &str) -> impl Iterator<Item = &str> {
    let has_accounts = ["u:", "g:", "l:", "o:", "t:"].iter().any(|prefix| name.starts_with(prefix));
    [EVERYBODY, name].into_iter().chain(has_accounts.then_some(PEOPLE))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Original;

    #[test]
    fn arrived_file_ends_the_wait_for_earlier_uploads_only() {
        let mut video = VideoRecord::uploading(VideoId::generate(), None, "a.mp4", Timestamp::now());
        let [abandoned, arrived, later] = [(); 3].map(|()| VideoId::generate());
        video.expected_files = Some(vec![abandoned, arrived, later]);
        let event = Event::Replaced(Original { upload: Some(arrived), ..video.original.clone() });
        assert_eq!(video.files_expected_after(&event), Some(vec![later]));
    }
}
