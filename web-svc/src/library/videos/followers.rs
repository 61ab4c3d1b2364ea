//! Wakes the event streams that a change concerns. One task reads all changes, because waking every stream for each costs far more.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use tokio::sync::{
    Notify,
    broadcast::{Receiver, error::RecvError},
};
use triton_accounts::Identity;
use triton_api::{CollectionId, RecordKind, VideoId};
use triton_metadata::store::Changed;
use triton_records::RecordKey;

/// Cloning is cheap.
#[derive(Clone, Default)]
pub struct Followers(Arc<Mutex<Vec<Weak<Interest>>>>);

/// The records that one stream depends on.
pub struct Interest {
    video: String,
    pub(crate) caller: Identity,
    /// The home and the borrowers of the video.
    collections: Mutex<Vec<CollectionId>>,
    pub changed: Notify,
}

impl Followers {
    /// The interest lasts until it is dropped.
    pub fn add(&self, video: VideoId, collections: Vec<CollectionId>, caller: Identity) -> Arc<Interest> {
        let collections = Mutex::new(collections);
        let interest = Arc::new(Interest { video: video.to_string(), caller, collections, changed: Notify::new() });
        let mut all = lock(&self.0);
        if all.len() == all.capacity() {
            all.retain(|other| other.strong_count() > 0);
        }
        all.push(Arc::downgrade(&interest));
        interest
    }

    pub(crate) async fn dispatch(self, mut changes: Receiver<Changed>) {
        loop {
            match changes.recv().await {
                Ok(change) => self.wake_for(&change.keys),
                Err(RecvError::Lagged(_)) => self.wake(|_| true),
                Err(RecvError::Closed) => return,
            }
        }
    }

    pub fn wake_for(&self, keys: &[RecordKey]) {
        // These change all the time, and no event shows them.
        let is_shown = |key: &&RecordKey| {
            !matches!(key.kind(), RecordKind::Position | RecordKind::Statistics | RecordKind::Comment)
        };
        for key in keys.iter().filter(is_shown) {
            let collection = key.collection_id();
            self.wake(|interest| {
                key.as_str().contains(&interest.video)
                    || collection.is_some_and(|id| lock(&interest.collections).contains(&id))
                    || interest.caller.depends_on(key)
            });
        }
    }

    fn wake(&self, is_concerned: impl Fn(&Interest) -> bool) {
        for interest in lock(&self.0).iter().filter_map(Weak::upgrade).filter(|interest| is_concerned(interest)) {
            interest.changed.notify_one();
        }
    }
}

impl Interest {
    /// A new collection counts as changed, because nobody has followed it so far.
    pub(crate) fn set_collections(&self, collections: Vec<CollectionId>) {
        let mut known = lock(&self.collections);
        if *known != collections {
            *known = collections;
            self.changed.notify_one();
        }
    }
}

fn lock<T>(value: &Mutex<T>) -> MutexGuard<'_, T> {
    value.lock().unwrap_or_else(PoisonError::into_inner)
}
