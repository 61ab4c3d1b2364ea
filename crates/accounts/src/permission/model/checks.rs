//! The claims that hold after every step.

use triton_api::rest::video::Visibility;
use triton_metadata::store::{MediaAudience, MediaState};
use triton_records::{
    VideoRecord,
    audience::{self, Action},
};

use super::{
    rights::without_waiting,
    world::{Caller, Issued, World},
};
use crate::{
    finds,
    grant::{Grant, Holder, Reason},
    may, may_know_id, reason_to_play,
};

impl World {
    /// Gives every caller the address of each video that they may watch. It has to play.
    pub(super) fn issue_grants(&mut self) {
        let mut new = Vec::new();
        for (at, video) in self.videos.iter().enumerate() {
            let collections = self.collections_of(video);
            let state = MediaState::of(video, &collections);
            let is_open = state.audience(self.now()) != MediaAudience::GrantOnly;
            for caller in self.callers() {
                let identity = self.identity(caller);
                let reason = match caller {
                    Caller::Guest(link) if audience::admits_guests(video, (&collections).into(), link, self.now()) => {
                        Some((Reason::Link(link), None))
                    }
                    _ => reason_to_play(&identity, video, &collections, None, self.now()),
                };
                let plays = is_open || reason.is_some_and(|(reason, _)| reason.holds(&state, self.now()));
                assert_eq!(plays, self.watches(caller, video), "the player of {caller:?} {}", self.trace());
                if let Some((reason, ends_at)) = reason {
                    new.push(Issued {
                        caller,
                        video: at,
                        grant: Grant { reason, holder: Holder::of(&identity) },
                        ends_at,
                    });
                }
            }
        }
        new.retain(|issued| !self.grants.contains(issued));
        self.grants.extend(new);
    }

    /// No earlier grant outlives its right. Forgets the grants that have ended, and returns their number.
    pub(super) fn check_grants(&mut self) -> usize {
        let states: Vec<_> =
            self.videos.iter().map(|video| MediaState::of(video, &self.collections_of(video))).collect();
        let mut grants = std::mem::take(&mut self.grants);
        let count = grants.len();
        grants.retain(|Issued { video, grant, ends_at, .. }| {
            let counts = |holder: Holder| holder.counts(self.user(holder.id).map(|user| user.access_epoch));
            ends_at.is_none_or(|end| end > self.now())
                && grant.holder.is_none_or(counts)
                && grant.reason.holds(&states[*video], self.now())
        });
        // The holder of a grant could watch the former version, so a pending edit takes nothing from them.
        let videos: Vec<VideoRecord> = self.videos.iter().map(without_waiting).collect();
        for issued in &grants {
            assert!(self.watches(issued.caller, &videos[issued.video]), "{issued:?} still plays {}", self.trace());
        }
        self.grants = grants;
        count - self.grants.len()
    }

    /// No answer names an id that opens more than the caller may watch without it.
    pub(super) fn check_ids(&self) {
        for unlisted in self.collections.iter().filter(|one| one.visibility == Visibility::Unlisted) {
            let identities = self.callers().into_iter().map(|caller| self.identity(caller));
            for identity in
                identities.filter(|one| may_know_id(one, unlisted, self.now()) || finds(one, unlisted, self.now()))
            {
                for video in &self.videos {
                    let known = self.collections_of(video);
                    let mut unknown = known.clone();
                    for one in unknown.home.iter_mut().chain(&mut unknown.borrowers).filter(|one| one.id == unlisted.id)
                    {
                        one.visibility = Visibility::Private;
                    }
                    let watches = |collections| may(&identity, Action::Watch, video, collections, self.now());
                    assert!(!watches(&known) || watches(&unknown), "{identity:?} learns an id {}", self.trace());
                }
            }
        }
    }
}
