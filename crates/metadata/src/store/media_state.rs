//! The facts about a video that every request for its media needs.

use std::{collections::HashSet, sync::Arc};

use jiff::Timestamp;
use triton_api::{CollectionId, Generation, LinkId};
use triton_records::{
    Availability, BroadcastRecord, VideoCollections, VideoRecord,
    audience::{self, Principal},
};

/// The answer of the store to a request for the media of a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Publication {
    /// This generation plays.
    Playing(Generation),
    /// Nothing plays yet.
    Unpublished,
    /// This process knows no such video. It may be new, and its record may not have arrived here yet.
    Unknown,
    /// The video was deleted. It may still be restored.
    Deleted,
}

/// The people who may play the media of a video without a grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MediaAudience {
    /// Everybody. Shared caches may keep the media for a while.
    Public,
    /// Everybody who has the address.
    Unlisted,
    /// Nobody. Every player needs a grant.
    GrantOnly,
}

/// The answers to the questions that every request for media asks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MediaState {
    /// The generation that plays, or the reason why none does.
    pub publication: Publication,
    /// The people who need no grant, with their times.
    open: Arc<[(MediaAudience, Availability)]>,
    /// The home that the video names, even if it was deleted.
    pub collection: Option<CollectionId>,
    /// The access epoch of its home, if it has one.
    pub home_epoch: Option<u32>,
    /// Grants for other access epochs have ended.
    pub access_epoch: u32,
    /// The links of the video and of its collections, with their times.
    links: Arc<[(LinkId, Availability)]>,
    loans: Option<Arc<[CachedLoan]>>,
    /// The name of the poster that somebody chose.
    pub chosen_poster: Option<Arc<str>>,
    /// True if generations other than the playing one may show removed parts or a replaced file.
    pub hides_other_generations: bool,
    /// True if watching orders its ladder.
    pub awaits_viewers: bool,
    /// The broadcast, if viewers get its live generation.
    pub broadcast: Option<Arc<BroadcastRecord>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct CachedLoan {
    collection: CollectionId,
    epoch: u32,
    /// `None` if the collection does not exist.
    borrower_epoch: Option<u32>,
}

impl MediaState {
    /// The people who may play it without a grant now.
    pub fn audience(&self, now: Timestamp) -> MediaAudience {
        let current = self.open.iter().filter(|(_, times)| times.contains(now));
        current.map(|(audience, _)| *audience).min().unwrap_or(MediaAudience::GrantOnly)
    }

    /// Returns true if guests with this link may play it now.
    pub fn admits_link(&self, link: LinkId, now: Timestamp) -> bool {
        self.links.iter().any(|(id, times)| *id == link && times.contains(now))
    }

    /// Returns true if it has a loan with this epoch, to a collection with this access epoch.
    pub fn has_loan(&self, epoch: u32, borrower_epoch: u32) -> bool {
        let mut loans = self.loans.as_deref().unwrap_or_default().iter();
        loans.any(|loan| loan.epoch == epoch && loan.borrower_epoch == Some(borrower_epoch))
    }

    pub(super) fn depends_on(&self, collections: &HashSet<CollectionId>) -> bool {
        let borrowers = self.loans.as_deref().unwrap_or_default().iter().map(|loan| &loan.collection);
        self.collection.iter().chain(borrowers).any(|id| collections.contains(id))
    }

    /// The state of a video without a record here.
    pub(super) fn without_record(publication: Publication) -> Self {
        Self {
            publication,
            open: Arc::default(),
            collection: None,
            home_epoch: None,
            access_epoch: 0,
            links: Arc::default(),
            loans: None,
            chosen_poster: None,
            hides_other_generations: false,
            awaits_viewers: false,
            broadcast: None,
        }
    }

    pub fn of(video: &VideoRecord, collections: &VideoCollections) -> Self {
        if video.deleted_at.is_some() {
            return Self::without_record(Publication::Deleted);
        }
        let playing = video.published.as_ref().map(|published| Publication::Playing(published.generation));
        let (mut open, mut links, mut loans) = (Vec::new(), Vec::new(), Vec::new());
        for admission in audience::of_video(video, collections.into()) {
            match admission.who {
                Principal::Guests(link) => links.push((link, admission.times())),
                _ if admission.via.is_only_for_playback() => {}
                Principal::Everyone => open.push((MediaAudience::Public, admission.times())),
                Principal::AnyoneWithAddress => open.push((MediaAudience::Unlisted, admission.times())),
                _ => {}
            }
        }
        for loan in &video.loans {
            let borrower = collections.borrowers.iter().find(|borrower| borrower.id == loan.collection);
            let borrower_epoch = borrower.map(|borrower| borrower.access.epoch);
            loans.push(CachedLoan { collection: loan.collection, epoch: loan.epoch, borrower_epoch });
        }
        Self {
            publication: playing.unwrap_or(Publication::Unpublished),
            open: open.into(),
            collection: video.collection,
            home_epoch: collections.home.as_ref().map(|home| home.access.epoch),
            access_epoch: video.access.epoch,
            links: links.into(),
            loans: (!loans.is_empty()).then(|| loans.into()),
            chosen_poster: video.shown_poster().map(Arc::from),
            hides_other_generations: video.hides_other_generations(),
            awaits_viewers: video.awaits_viewers(),
            broadcast: video.shown_broadcast().cloned().map(Arc::new),
        }
    }
}
