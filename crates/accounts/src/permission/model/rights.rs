//! Follows each caller's rights through a pending edit, without reading what the video remembers.

use std::sync::Arc;

use triton_api::{
    CollectionId,
    rest::{account::Role, video::Visibility},
};
use triton_records::{
    VideoRecord,
    audience::{self, Action, Use},
};

use super::world::{Caller, World, signed_in};
use crate::{Identity, may, may_download, may_find, records::UserRecord};

/// A caller's use of a video. For finding, they may have the address of one unlisted collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Right {
    caller: Caller,
    wanted: Use,
    address: Option<CollectionId>,
}

impl World {
    /// Drops the rights that have had a break. This runs after every commit, and after time has passed.
    pub(super) fn note_breaks(&mut self) {
        for at in 0..self.videos.len() {
            if self.videos[at].is_being_edited() {
                let mut present = self.named_rights(&self.videos[at]);
                present.retain(|right| is_covered(*right, &self.unbroken[at]));
                self.unbroken[at] = present;
            }
        }
    }

    /// Nobody but managers uses the former version with a right that had a break. Returns the uses for which callers wait.
    pub(super) fn check_pending_edits(&self) -> Vec<Use> {
        let mut awaited = Vec::new();
        for (video, unbroken) in self.videos.iter().zip(&self.unbroken).filter(|(video, _)| video.is_being_edited()) {
            let present = self.rights(video);
            for right in self.rights(&without_waiting(video)) {
                if !is_covered(right, unbroken) && !self.is_exempt(right.caller, video) {
                    assert!(!present.contains(&right), "{right:?} reaches the former version {}", self.trace());
                    awaited.push(right.wanted);
                }
            }
        }
        awaited
    }

    pub(super) fn rights(&self, video: &VideoRecord) -> Vec<Right> {
        self.callers().into_iter().flat_map(|caller| self.rights_of(caller, &self.identity(caller), video)).collect()
    }

    /// The rights without the wait. An audience also names the editors who lack the role for that.
    pub(super) fn named_rights(&self, video: &VideoRecord) -> Vec<Right> {
        let video = without_waiting(video);
        let able = |caller| {
            let Caller::Person(id, _) = caller else { return Identity::ANYBODY };
            let Some(user) = self.user(id).filter(|user| !user.disabled) else { return Identity::ANYBODY };
            Identity::Person(Arc::new(signed_in(UserRecord { role: user.role.max(Role::Creator), ..user.clone() })))
        };
        self.callers().into_iter().flat_map(|caller| self.rights_of(caller, &able(caller), &video)).collect()
    }

    fn rights_of(&self, caller: Caller, identity: &Identity, video: &VideoRecord) -> Vec<Right> {
        let collections = self.collections_of(video);
        let home = collections.home.as_ref();
        let link = if let Caller::Guest(link) = caller { Some(link) } else { None };
        let is_guest = link.is_some_and(|link| audience::admits_guests(video, (&collections).into(), link, self.now()));
        let right = |wanted, address| Right { caller, wanted, address };
        let mut rights = Vec::new();
        if is_guest || may(identity, Action::Watch, video, &collections, self.now()) {
            rights.push(right(Use::Watch, None));
        }
        if link.is_some_and(|link| audience::guests_download(video, home, link, self.now()))
            || may_download(identity, video, &collections, self.now())
        {
            rights.push(right(Use::Download, None));
        }
        let unlisted =
            home.into_iter().chain(&collections.borrowers).filter(|one| one.visibility == Visibility::Unlisted);
        for address in unlisted.map(|one| Some(one.id)).chain([None]) {
            let mut known = collections.clone();
            for one in known.home.iter_mut().chain(&mut known.borrowers) {
                if one.visibility == Visibility::Unlisted && Some(one.id) != address {
                    one.visibility = Visibility::Private;
                }
            }
            if is_guest || may_find(identity, video, &known, self.now()) {
                rights.push(right(Use::Find, address));
            }
        }
        rights
    }

    fn is_exempt(&self, caller: Caller, video: &VideoRecord) -> bool {
        let identity = self.identity(caller);
        may(&identity, Action::Manage, video, &self.collections_of(video), self.now())
            || identity.user_id().is_some_and(|id| [video.access.owner, video.watching_sender()].contains(&Some(id)))
    }
}

/// The right of any visitor includes everybody's, and that of a person includes those of their launches.
fn is_covered(right: Right, rights: &[Right]) -> bool {
    let own_session = if let Caller::Person(id, _) = right.caller { Caller::Person(id, None) } else { right.caller };
    rights.iter().any(|other| {
        other.wanted == right.wanted
            && [Caller::Anybody, own_session].contains(&other.caller)
            && [None, right.address].contains(&other.address)
    })
}

pub(super) fn without_waiting(video: &VideoRecord) -> VideoRecord {
    let mut video = video.clone();
    video.former_audience = None;
    video
}
