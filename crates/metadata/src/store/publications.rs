//! Caches what plays of each video and who may play it, because every request for a segment needs both.
//!
//! An entry also has the access epochs and the links of the video's home and borrowers, so a change of one of them evicts it.

use std::{
    collections::{HashMap, HashSet},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use sqlx::Row;
use triton_api::{CollectionId, Generation, LinkId, VideoId, clock, rest::video::Visibility};

use super::{During, Store, StoreError};
use crate::{
    journal::RecordKey,
    records::{Availability, BroadcastRecord, LinkRecord, VideoCollections, VideoRecord},
};

/// The maximum number of cached videos. When it is reached, the whole cache is cleared.
const CACHED_VIDEOS_MAX: usize = 16 * 1024;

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

/// The people who may play the media of a video without a grant. This repeats the rules of `may` in
/// `crates/accounts/src/permission.rs` for people who are not signed in. A loan always needs a grant.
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
    /// The people whom the video itself admits without a grant, unless it is withheld.
    audience: MediaAudience,
    /// The same for its home, with the time in which that admits them.
    home_audience: (MediaAudience, Availability),
    availability: Availability,
    /// The home that the video names, even if it was deleted.
    pub collection: Option<CollectionId>,
    /// The access epoch of its home, if it has one.
    pub home_epoch: Option<u32>,
    /// Grants for other access epochs have ended.
    pub access_epoch: u32,
    /// The links of the video and its collections that nobody has ended, with the time in which their collection offers
    /// the video; `None` for the usual case without links. Grants end together with the expiry of their link, so that need
    /// not be checked here.
    links: Option<Arc<[(LinkId, Availability)]>>,
    loans: Option<Arc<[CachedLoan]>>,
    /// The name of the poster that somebody chose.
    pub chosen_poster: Option<Arc<str>>,
    /// True if generations other than the playing one may show removed parts or a replaced file.
    pub hides_other_generations: bool,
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

impl MediaAudience {
    fn of(visibility: Visibility) -> Self {
        match visibility {
            Visibility::Public => Self::Public,
            Visibility::Unlisted => Self::Unlisted,
            _ => Self::GrantOnly,
        }
    }
}

impl MediaState {
    /// The people who may play it without a grant now.
    pub fn audience(&self) -> MediaAudience {
        let (now, (of_home, home_availability)) = (clock::now(), self.home_audience);
        let of_home = if home_availability.contains(now) { of_home } else { MediaAudience::GrantOnly };
        if self.availability.contains(now) { self.audience.min(of_home) } else { MediaAudience::GrantOnly }
    }

    /// Returns true if guests with this link may play it now.
    pub fn admits_link(&self, link: LinkId) -> bool {
        let now = clock::now();
        let mut links = self.links.as_deref().unwrap_or_default().iter();
        self.availability.contains(now) && links.any(|(id, availability)| *id == link && availability.contains(now))
    }

    /// Returns true if it has a loan with this epoch, to a collection with this access epoch.
    pub fn has_loan(&self, epoch: u32, borrower_epoch: u32) -> bool {
        let mut loans = self.loans.as_deref().unwrap_or_default().iter();
        loans.any(|loan| loan.epoch == epoch && loan.borrower_epoch == Some(borrower_epoch))
    }

    fn depends_on(&self, collections: &HashSet<CollectionId>) -> bool {
        let borrowers = self.loans.as_deref().unwrap_or_default().iter().map(|loan| &loan.collection);
        self.collection.iter().chain(borrowers).any(|id| collections.contains(id))
    }

    /// The state of a video without a record here.
    fn without_record(publication: Publication) -> Self {
        Self {
            publication,
            audience: MediaAudience::GrantOnly,
            home_audience: (MediaAudience::GrantOnly, Availability::default()),
            availability: Availability::default(),
            collection: None,
            home_epoch: None,
            access_epoch: 0,
            links: None,
            loans: None,
            chosen_poster: None,
            hides_other_generations: false,
            broadcast: None,
        }
    }

    fn of(video: &VideoRecord, VideoCollections { home, borrowers }: &VideoCollections) -> Self {
        if video.deleted_at.is_some() {
            return Self::without_record(Publication::Deleted);
        }
        let playing = video.published.as_ref().map(|published| Publication::Playing(published.generation));
        let home = home.as_ref();
        let of_home = Availability { from: None, until: home.and_then(|home| home.available_until) };
        let (mut links, mut loans) = (Vec::new(), Vec::new());
        let mut add_links = |list: &[LinkRecord], availability: Availability| {
            links.extend(list.iter().filter(|link| link.ended_at.is_none()).map(|link| (link.id, availability)));
        };
        add_links(&video.links, Availability::default());
        add_links(home.map(|home| home.links.as_slice()).unwrap_or_default(), of_home);
        for loan in &video.loans {
            let borrower = borrowers.iter().find(|borrower| borrower.id == loan.collection);
            if let Some(borrower) = borrower {
                add_links(&borrower.links, loan.availability(borrower));
            }
            let borrower_epoch = borrower.map(|borrower| borrower.access.epoch);
            loans.push(CachedLoan { collection: loan.collection, epoch: loan.epoch, borrower_epoch });
        }
        Self {
            publication: playing.unwrap_or(Publication::Unpublished),
            audience: MediaAudience::of(video.visibility),
            home_audience: (home.map_or(MediaAudience::GrantOnly, |home| MediaAudience::of(home.visibility)), of_home),
            availability: video.availability(),
            collection: video.collection,
            home_epoch: home.map(|home| home.access.epoch),
            access_epoch: video.access.epoch,
            links: (!links.is_empty()).then(|| links.into()),
            loans: (!loans.is_empty()).then(|| loans.into()),
            chosen_poster: video.shown_poster().map(Arc::from),
            hides_other_generations: video.hides_other_generations(),
            broadcast: video.shown_broadcast().cloned().map(Arc::new),
        }
    }
}

/// The cache. It shows a change of a video's records, or of its collections, before the writer gets its answer.
#[derive(Debug, Clone, Default)]
pub(super) struct PublicationCache {
    state: Arc<Mutex<CacheState>>,
}

#[derive(Debug, Default)]
struct CacheState {
    /// Grows with every change. A value that was read before a change is not stored after it.
    changes: u64,
    videos: HashMap<VideoId, MediaState>,
    /// The videos that the current commit changes. Their values are not cached during the commit. If the commit was
    /// dropped halfway, this lasts until the next transaction begins.
    committing: Vec<VideoId>,
    /// The same for collections.
    committing_collections: HashSet<CollectionId>,
}

impl PublicationCache {
    /// Returns the cached value, or the current number of changes for [`Self::insert`].
    fn get(&self, id: VideoId) -> Result<MediaState, u64> {
        let state = self.lock();
        state.videos.get(&id).cloned().ok_or(state.changes)
    }

    fn insert(&self, id: VideoId, video: MediaState, changes_before: u64) {
        let mut state = self.lock();
        if state.changes != changes_before
            || state.committing.contains(&id)
            || video.depends_on(&state.committing_collections)
        {
            return;
        }
        if state.videos.len() >= CACHED_VIDEOS_MAX {
            state.videos.clear();
        }
        state.videos.insert(id, video);
    }

    /// Called before a transaction that changes these records is committed.
    pub(super) fn begin_commit<'a>(&self, keys: impl Iterator<Item = &'a RecordKey>) {
        let CacheState { changes, videos, committing, committing_collections } = &mut *self.lock();
        for key in keys {
            committing_collections.extend(key.collection_id());
            if let Some(id) = key.affects_playback_of() {
                *changes += 1;
                videos.remove(&id);
                committing.push(id);
            }
        }
        if !committing_collections.is_empty() {
            *changes += 1;
            videos.retain(|_, video| !video.depends_on(committing_collections));
        }
    }

    /// Called when no commit is in progress: after a successful one, and at the start of the next transaction.
    pub(super) fn finish_commit(&self) {
        let mut state = self.lock();
        if !state.committing.is_empty() || !state.committing_collections.is_empty() {
            state.changes += 1;
            state.committing.clear();
            state.committing_collections.clear();
        }
    }

    fn lock(&self) -> MutexGuard<'_, CacheState> {
        // The map is consistent between any two statements, so a panic elsewhere does not damage it.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Store {
    /// The media state of a video, if it is cached.
    pub fn cached_media_state(&self, id: VideoId) -> Option<MediaState> {
        self.feed.publications.get(id).ok()
    }

    /// The media state of a video, usually from the cache.
    pub async fn media_state(&self, id: VideoId) -> Result<MediaState, StoreError> {
        let changes = match self.feed.publications.get(id) {
            Ok(video) => return Ok(video),
            Err(changes) => changes,
        };
        let video = self.read_media_state(id).await?;
        // Anybody can request ids that do not exist. Caching them would evict the real ones.
        if video.publication != Publication::Unknown {
            self.feed.publications.insert(id, video.clone(), changes);
        }
        Ok(video)
    }

    async fn read_media_state(&self, id: VideoId) -> Result<MediaState, StoreError> {
        if let Some(video) = self.get::<VideoRecord>(&RecordKey::video(id)).await? {
            return Ok(MediaState::of(&video.value, &self.collections_of(&video.value).await?));
        }
        let prefix = RecordKey::trash_prefix(id);
        let row = sqlx::query("SELECT EXISTS (SELECT 1 FROM records WHERE key >= ? AND key < ?)")
            .bind(&prefix)
            .bind(format!("{prefix}\u{7f}"))
            .fetch_one(&self.readers)
            .await
            .during("looking for a video's trash")?;
        let is_deleted = row.get::<bool, _>(0);
        Ok(MediaState::without_record(if is_deleted { Publication::Deleted } else { Publication::Unknown }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_read_before_a_change_is_not_cached_after_it() {
        let (publications, id) = (PublicationCache::default(), VideoId::generate());
        let state = MediaState::without_record;
        let playing = state(Publication::Playing(Generation::new(1)));
        let before = publications.get(id).unwrap_err();
        publications.insert(id, playing.clone(), before);
        assert_eq!(publications.get(id), Ok(playing.clone()));

        publications.begin_commit([RecordKey::video(id)].iter());
        let during = publications.get(id).unwrap_err();
        publications.insert(id, playing.clone(), before);
        publications.insert(id, playing.clone(), during);
        assert!(publications.get(id).is_err(), "a reader may see the old state during the commit");
        publications.finish_commit();
        publications.insert(id, playing, during);
        assert!(publications.get(id).is_err(), "a value from before the change must not be cached");
        let after = publications.get(id).unwrap_err();
        publications.insert(id, state(Publication::Unpublished), after);
        assert_eq!(publications.get(id), Ok(state(Publication::Unpublished)));
    }

    #[test]
    fn job_changes_do_not_clear_the_cache() {
        let (publications, id) = (PublicationCache::default(), VideoId::generate());
        let before = publications.get(id).unwrap_err();
        publications.insert(id, MediaState::without_record(Publication::Unpublished), before);
        publications.begin_commit([RecordKey::job(id, Generation::new(1), "chunk-1"), RecordKey::layout()].iter());
        assert!(publications.get(id).is_ok());
        publications.begin_commit([RecordKey::trash(id, Generation::new(1))].iter());
        assert!(publications.get(id).is_err());
    }
}
