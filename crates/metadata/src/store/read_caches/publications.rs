//! Caches what plays of each video and who may play it, because every request for a segment needs both.
//!
//! An entry also has the access epochs and the links of the video's home and borrowers, so a change of one of them evicts it.
//! The access epochs of people have entries of their own.

use std::{
    collections::{HashMap, HashSet},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use sqlx::Row;
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::{RecordKey, VideoRecord};

use crate::store::{During, MediaState, Publication, Store, StoreError};

/// The maximum number of cached videos. When it is reached, the whole cache is cleared.
const CACHED_VIDEOS_MAX: usize = 16 * 1024;
/// The same for people.
const CACHED_PEOPLE_MAX: usize = 128 * 1024;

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
    people: HashMap<UserId, u32>,
    committing_people: Vec<UserId>,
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

    /// Like [`Self::get`], for the access epoch of a person.
    fn get_person(&self, id: UserId) -> Result<u32, u64> {
        let state = self.lock();
        state.people.get(&id).copied().ok_or(state.changes)
    }

    fn insert_person(&self, id: UserId, epoch: u32, changes_before: u64) {
        let mut state = self.lock();
        if state.changes != changes_before || state.committing_people.contains(&id) {
            return;
        }
        if state.people.len() >= CACHED_PEOPLE_MAX {
            state.people.clear();
        }
        state.people.insert(id, epoch);
    }

    /// Called before a transaction that changes these records is committed.
    pub(super) fn begin_commit<'a>(&self, keys: impl Iterator<Item = &'a RecordKey>) {
        let CacheState { changes, videos, committing, committing_collections, people, committing_people } =
            &mut *self.lock();
        for key in keys {
            committing_collections.extend(key.collection_id());
            if let Some(id) = key.affects_playback_of() {
                *changes += 1;
                videos.remove(&id);
                committing.push(id);
            }
            if let Some(id) = key.user_id() {
                *changes += 1;
                people.remove(&id);
                committing_people.push(id);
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
        if !state.committing.is_empty()
            || !state.committing_collections.is_empty()
            || !state.committing_people.is_empty()
        {
            state.changes += 1;
            state.committing.clear();
            state.committing_collections.clear();
            state.committing_people.clear();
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
        self.feed.caches.publications.get(id).ok()
    }

    /// The media state of a video, usually from the cache.
    pub async fn media_state(&self, id: VideoId) -> Result<MediaState, StoreError> {
        let changes = match self.feed.caches.publications.get(id) {
            Ok(video) => return Ok(video),
            Err(changes) => changes,
        };
        let video = self.read_media_state(id).await?;
        // Anybody can request ids that do not exist. Caching them would evict the real ones.
        if video.publication != Publication::Unknown {
            self.feed.caches.publications.insert(id, video.clone(), changes);
        }
        Ok(video)
    }

    /// The access epoch of a person, if it is cached.
    pub fn cached_access_epoch(&self, id: UserId) -> Option<u32> {
        self.feed.caches.publications.get_person(id).ok()
    }

    /// The access epoch of a person, usually from the cache. `None` if they have no account.
    pub async fn access_epoch(&self, id: UserId) -> Result<Option<u32>, StoreError> {
        let changes = match self.feed.caches.publications.get_person(id) {
            Ok(epoch) => return Ok(Some(epoch)),
            Err(changes) => changes,
        };
        let query = sqlx::query_scalar("SELECT ifnull(value ->> 'access_epoch', 0) FROM records WHERE key = ?");
        let epoch = query.bind(RecordKey::user(id).to_string()).fetch_optional(&self.readers).await;
        let epoch = epoch.during("reading the access epoch of a person")?;
        Ok(epoch.inspect(|epoch| self.feed.caches.publications.insert_person(id, *epoch, changes)))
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
    use triton_api::Generation;

    use super::*;

    #[test]
    fn value_read_before_a_change_is_not_cached_after_it() {
        let (publications, id) = (PublicationCache::default(), VideoId::generate());
        let state = MediaState::without_record;
        let playing = state(Publication::Playing(Generation::new(1)));
        let before = publications.get(id).unwrap_err();
        publications.insert(id, playing.clone(), before);
        assert_eq!(publications.get(id), Ok(playing.clone()));

        publications.begin_commit([RecordKey::video(id).into()].iter());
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
