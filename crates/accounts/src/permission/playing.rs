//! Chooses the reason for a playback grant, and tells if it still holds.

use jiff::Timestamp;
use triton_api::{CollectionId, rest::feature::Feature};
use triton_metadata::store::{MediaState, Publication};
use triton_records::{VideoCollections, VideoRecord, Within, audience::Action};

use super::{may, may_borrowed, watching_ends_at};
use crate::{
    Accounts, Identity,
    grant::{Grant, Holder, Reason},
};

/// The reason why the caller may play a video, and the time at which it ends. Among loans, it prefers the one `through` which
/// they came. `None` if the media need no grant, or if the caller may not watch.
pub fn reason_to_play(
    caller: &Identity,
    video: &VideoRecord,
    collections: &VideoCollections,
    through: Option<CollectionId>,
    now: Timestamp,
) -> Option<(Reason, Option<Timestamp>)> {
    let (epoch, home) = (video.access.epoch, collections.home.as_ref());
    let (reason, within) = match home {
        _ if may(&Identity::ANYBODY, Action::Watch, video, home, now) => return None,
        _ if may(caller, Action::Watch, video, None, now) => (Reason::Epoch(epoch), Within::default()),
        Some(home) if may(caller, Action::Watch, video, Some(home), now) => {
            (Reason::Home { epoch, home_epoch: home.access.epoch }, Some(home).into())
        }
        _ => {
            let admitting = collections.borrowers.iter().filter(|borrower| may_borrowed(caller, video, borrower, now));
            let borrower = admitting.max_by_key(|borrower| Some(borrower.id) == through)?;
            let loan_epoch = video.loan_to(borrower.id)?.epoch;
            (Reason::Loan { epoch, loan_epoch, borrower_epoch: borrower.access.epoch }, Within::loan_to(borrower))
        }
    };
    Some((reason, watching_ends_at(caller, video, within, now)))
}

impl Reason {
    /// Returns true if a grant with this reason still plays the video.
    pub fn holds(self, video: &MediaState, now: Timestamp) -> bool {
        match (video.publication, self) {
            (Publication::Deleted, _) => false,
            // Another web service has just issued the grant, and the video's record has not arrived here yet.
            (Publication::Unknown, _) => true,
            (_, Self::Epoch(epoch)) => epoch == video.access_epoch,
            (_, Self::Home { epoch, home_epoch }) => {
                epoch == video.access_epoch && Some(home_epoch) == video.home_epoch
            }
            // The right to download may have come from the home, whose epoch this grant does not know.
            (_, Self::Download { epoch, .. }) => epoch == video.access_epoch && video.collection.is_none(),
            (_, Self::Loan { epoch, loan_epoch, borrower_epoch }) => {
                epoch == video.access_epoch && video.has_loan(loan_epoch, borrower_epoch)
            }
            (_, Self::Link(link)) => video.admits_link(link, now),
        }
    }
}

impl Holder {
    pub(crate) fn of(caller: &Identity) -> Option<Self> {
        let Identity::Person(person) = caller else { return None };
        Some(Self { id: person.id, epoch: person.access_epoch })
    }

    /// Returns true if the person exists, and has lost nothing since. Another web service may know a later epoch.
    pub fn counts(self, current_epoch: Option<u32>) -> bool {
        current_epoch.is_some_and(|current| current <= self.epoch)
    }
}

impl Accounts {
    /// A grant that also ends when the caller loses a right.
    pub fn grant_for(&self, caller: &Identity, reason: Reason) -> Grant {
        let holder = Holder::of(caller).filter(|_| self.membership().require(Feature::PersonalGrants).is_ok());
        Grant { reason, holder }
    }
}
