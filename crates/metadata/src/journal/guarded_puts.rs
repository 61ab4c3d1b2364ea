//! The one way to write a video or a collection.
//!
//! A put takes the old and the new record. It ends the grants that somebody has lost, and lets pending edits and the time of
//! publication follow the audience. It keeps the work of others out of a new owner's channel. It completes the new record, so the
//! caller has exactly what is committed.
//!
//! A renamed group or a joined account loses nothing. For these, the caller also puts the new name into the old record.

use futures_util::{FutureExt as _, future::BoxFuture};
use triton_api::UserId;
use triton_records::{CollectionRecord, RecordKey, VideoRecord};

use super::{CHANGE_BYTES_MAX, Change, Expect, Journal, JournalError};
use crate::store::{Store, StoreError, Stored};

/// The pending edits that follow a collection in one change. Its caller needs the rest of the room.
const FOLLOWERS_MAX: usize = 40;
const FOLLOWERS_BYTES_MAX: usize = CHANGE_BYTES_MAX / 4;

impl Change {
    /// Adds a video that does not exist yet.
    pub fn create_video(self, video: &VideoRecord) -> Result<Self, JournalError> {
        self.put_unchecked(RecordKey::video(video.id).into(), Expect::Absent, video)
    }

    /// Adds a collection that does not exist yet.
    pub fn create_collection(self, collection: &CollectionRecord) -> Result<Self, JournalError> {
        self.put_unchecked(RecordKey::collection(collection.id).into(), Expect::Absent, collection)
    }

    /// Adds a change of a video, on the condition that it is still as `before`.
    pub fn put_video<'a>(
        self,
        store: &'a Store,
        before: &'a Stored<VideoRecord>,
        after: &'a mut VideoRecord,
    ) -> BoxFuture<'a, Result<Self, JournalError>> {
        // Boxed because the records would make the future of every caller large.
        async move {
            complete_video(store, &before.value, after).await.map_err(JournalError::Unavailable)?;
            self.put_unchecked(RecordKey::video(after.id).into(), Expect::At(before.revision), after)
        }
        .boxed()
    }

    /// Adds a change of a collection, on the condition that it is still as `before`.
    ///
    /// If more pending edits follow it than one change holds, `journal` commits the others at once. So check the change
    /// first: if it fails afterwards, some viewers wait for these edits without need.
    pub fn put_collection<'a>(
        self,
        store: &'a Store,
        journal: &'a dyn Journal,
        before: &'a Stored<CollectionRecord>,
        after: &'a mut CollectionRecord,
    ) -> BoxFuture<'a, Result<Self, JournalError>> {
        async move {
            complete_collection(store, &before.value, after).await.map_err(JournalError::Unavailable)?;
            let key = RecordKey::collection(after.id).into();
            let change = self.put_unchecked(key, Expect::At(before.revision), after)?;
            change.with_followers(store, journal, &before.value, Some(after)).await
        }
        .boxed()
    }

    /// Like [`Self::put_collection`], for its end. Its grants end by themselves.
    pub fn delete_collection<'a>(
        self,
        store: &'a Store,
        journal: &'a dyn Journal,
        before: &'a Stored<CollectionRecord>,
    ) -> BoxFuture<'a, Result<Self, JournalError>> {
        let change = self.delete(RecordKey::collection(before.value.id), Expect::At(before.revision));
        change.with_followers(store, journal, &before.value, None).boxed()
    }

    /// Adds the videos whose former audience changes with the collection.
    async fn with_followers(
        mut self,
        store: &Store,
        journal: &dyn Journal,
        before: &CollectionRecord,
        after: Option<&CollectionRecord>,
    ) -> Result<Self, JournalError> {
        let followers = followers(store, before, after).await.map_err(JournalError::Unavailable)?;
        let mut followers = followers.into_iter().peekable();
        self = self.filled_from(&mut followers)?;
        while followers.peek().is_some() {
            journal.commit(Self::new().filled_from(&mut followers)?).await?;
        }
        Ok(self)
    }

    fn filled_from(mut self, videos: &mut impl Iterator<Item = Stored<VideoRecord>>) -> Result<Self, JournalError> {
        while self.len_operations() < FOLLOWERS_MAX
            && self.len_bytes() < FOLLOWERS_BYTES_MAX
            && let Some(Stored { value, revision }) = videos.next()
        {
            self = self.put_unchecked(RecordKey::video(value.id).into(), Expect::At(revision), &value)?;
        }
        Ok(self)
    }
}

async fn complete_video(store: &Store, before: &VideoRecord, after: &mut VideoRecord) -> Result<(), StoreError> {
    let mut compared = before.clone();
    compared.access.users = without_removed(store, &before.access.users, &after.access.users).await?;
    after.end_lost_grants(&compared, store.now());
    if after.access.owner != before.access.owner && after.in_channel == before.in_channel {
        after.in_channel = Some(false);
    }
    let has_edit = after.is_being_edited() || after.former_audience.is_some();
    let may_change_debut = after.may_change_debut(before);
    if !has_edit && !may_change_debut {
        return Ok(());
    }
    let former = store.collections_of(before).await?;
    let present = store.collections_of(after).await?;
    if has_edit {
        after.follow_edit(before, (&former).into(), (&present).into(), store.now());
    }
    if may_change_debut {
        after.follow_debut(before, (&former).into(), (&present).into(), store.now());
    }
    Ok(())
}

async fn complete_collection(
    store: &Store,
    before: &CollectionRecord,
    after: &mut CollectionRecord,
) -> Result<(), StoreError> {
    let mut compared = before.clone();
    compared.access.users = without_removed(store, &before.access.users, &after.access.users).await?;
    compared.editors.users = without_removed(store, &before.editors.users, &after.editors.users).await?;
    after.end_lost_grants(&compared, store.now());
    if after.access.owner != before.access.owner && after.in_channel == before.in_channel {
        after.in_channel = Some(false);
    }
    after.follow_debut(before, store.now());
    Ok(())
}

/// A removed person has no grant to lose, so dropping them from a list leaves the players of the others alone.
async fn without_removed(store: &Store, before: &[UserId], after: &[UserId]) -> Result<Vec<UserId>, StoreError> {
    let mut people = Vec::with_capacity(before.len());
    for id in before {
        if after.contains(id) || store.access_epoch(*id).await?.is_some() {
            people.push(*id);
        }
    }
    Ok(people)
}

/// The new records of the collection's videos whose former audience changes, each with the revision that it replaces.
async fn followers(
    store: &Store,
    before: &CollectionRecord,
    after: Option<&CollectionRecord>,
) -> Result<Vec<Stored<VideoRecord>>, StoreError> {
    let mut followers = Vec::new();
    for id in store.videos_with_former_audience_in(before.id).await? {
        let Some(stored) = store.video(id).await? else { continue };
        let former = store.collections_of(&stored.value).await?;
        let present = former.with_changed(before.id, after);
        let mut video = stored.value.clone();
        video.follow_edit(&stored.value, (&former).into(), (&present).into(), store.now());
        if video != stored.value {
            followers.push(Stored { value: video, revision: stored.revision });
        }
    }
    Ok(followers)
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use triton_api::{CollectionId, VideoId, rest::video::Visibility};
    use triton_records::audience::{self, Principal};

    use super::*;
    use crate::{
        journal::{CHANGE_OPS_MAX, SqliteJournal},
        store::Durability,
    };

    #[test]
    fn plain_put_refuses_json_under_the_key_of_a_video_or_a_collection() {
        for key in [RecordKey::video(VideoId::generate()), RecordKey::collection(CollectionId::generate())] {
            let put = Change::new().put(key.into(), Expect::Anything, &json!({}));
            assert!(matches!(put, Err(JournalError::Guarded { .. })));
        }
    }

    #[tokio::test]
    async fn loss_reaches_more_pending_edits_than_one_change_holds() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        let mut course = CollectionRecord::new(CollectionId::generate(), None, jiff::Timestamp::now());
        course.access.groups = vec!["7b".to_owned()];
        journal.commit(Change::new().create_collection(&course).unwrap()).await.unwrap();
        let class_waits = |video: &VideoRecord| {
            let mut admissions = audience::of_video(video, Some(&course).into());
            admissions.find(|one| one.who == Principal::Group("7b")).unwrap().waits(jiff::Timestamp::now())
        };
        let ids: Vec<VideoId> = (0..=CHANGE_OPS_MAX).map(|_| VideoId::generate()).collect();
        for id in &ids {
            let mut video = VideoRecord::uploading(*id, None, "a.mp4", jiff::Timestamp::now());
            video.visibility = Visibility::Private;
            video.collection = Some(course.id);
            let before = video.clone();
            video.expect_file(VideoId::generate());
            complete_video(&store, &before, &mut video).await.unwrap();
            assert!(!class_waits(&video));
            journal.commit(Change::new().create_video(&video).unwrap()).await.unwrap();
        }

        let before = store.collection(course.id).await.unwrap().unwrap();
        let mut after = CollectionRecord::new(course.id, None, jiff::Timestamp::now());
        let change = Change::new().put_collection(&store, &journal, &before, &mut after).await.unwrap();
        journal.commit(change).await.unwrap();

        for id in ids {
            assert!(class_waits(&store.video(id).await.unwrap().unwrap().value));
        }
    }
}
