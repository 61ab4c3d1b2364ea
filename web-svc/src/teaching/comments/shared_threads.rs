//! Reads a discussion once after each change, for all who follow it and may read the same threads.
//!
//! Each request has checked its rights before it gets here. A key has everything that the queries depend on, so entries
//! never have to be removed.

use std::{collections::HashSet, sync::Arc, time::Duration};

use moka::{future::Cache, policy::EvictionPolicy};
use triton_api::UserId;
use triton_metadata::{
    journal::Revision,
    store::{StoreError, ThreadAccess},
};
use triton_records::DiscussionId;

use super::{
    discussion::{Discussion, Visit},
    thread_list::{ThreadList, Window},
};

const LIST_BYTES_MAX: u64 = 32 << 20;
/// An estimate for a key and its place in the cache.
const ENTRY_BYTES: usize = 512;
const DISCUSSIONS_MAX: u64 = 1024;
/// Longer than the page waits between two requests.
const IDLE: Duration = Duration::from_secs(60);

/// A discussion, and the version of all comments.
type VersionedDiscussion = (DiscussionId, u64);

/// Cloning is cheap.
#[derive(Clone)]
pub(crate) struct SharedThreads(Arc<Caches>);

struct Caches {
    lists: Cache<ListKey, Arc<ThreadList>>,
    people_in_private_threads: Cache<VersionedDiscussion, Arc<HashSet<UserId>>>,
}

#[derive(PartialEq, Eq, Hash)]
struct ListKey {
    discussion: VersionedDiscussion,
    /// Cuts and new files hide threads.
    video: Revision,
    access: ThreadAccess,
    /// Set if others with the same access read other threads.
    only_for: Option<UserId>,
    watches: bool,
    window: Window,
}

impl Default for SharedThreads {
    fn default() -> Self {
        // The default policy would prefer the popular entries of former versions to new ones.
        let lists = Cache::builder().eviction_policy(EvictionPolicy::lru()).time_to_idle(IDLE);
        let lists =
            lists.weigher(|_, list: &Arc<ThreadList>| u32::try_from(ENTRY_BYTES + list.bytes).unwrap_or(u32::MAX));
        let people = Cache::builder().eviction_policy(EvictionPolicy::lru()).time_to_idle(IDLE);
        Self(Arc::new(Caches {
            lists: lists.max_capacity(LIST_BYTES_MAX).build(),
            people_in_private_threads: people.max_capacity(DISCUSSIONS_MAX).build(),
        }))
    }
}

impl SharedThreads {
    /// Like [`ThreadList::read`]. `video` is the revision of the visit's video.
    pub(super) async fn read(
        &self,
        visit: &Visit<'_>,
        video: Revision,
        discussion: &Discussion,
        window: Window,
    ) -> Result<Arc<ThreadList>, Arc<StoreError>> {
        let store = &visit.app.store;
        let read = async { Box::pin(ThreadList::read(visit, discussion, window)).await.map(Arc::new) };
        let Some(version) = store.comments_version() else { return Ok(read.await?) };
        let versioned = (discussion.id, version);
        let is_personal = match discussion.access {
            _ if visit.reader(discussion).gets_feedback => true,
            ThreadAccess::All | ThreadAccess::Public => false,
            ThreadAccess::Own => true,
            ThreadAccess::Audience => {
                let people = async { store.people_in_private_threads(discussion.id).await.map(Arc::new) };
                self.0.people_in_private_threads.try_get_with(versioned, people).await?.contains(&visit.person)
            }
        };
        let only_for = is_personal.then_some(visit.person);
        let watches = visit.reader(discussion).watches;
        let key = ListKey { discussion: versioned, video, access: discussion.access, only_for, watches, window };
        let list = self.0.lists.try_get_with(key, read).await?;
        // The person for whom the list was read may have begun a private thread meanwhile.
        if store.comments_version() != Some(version) {
            return Ok(Arc::new(Box::pin(ThreadList::read(visit, discussion, window)).await?));
        }
        Ok(list)
    }
}
