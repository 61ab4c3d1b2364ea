//! Turns the difference between two records of a video into one change: with its trash, its note, its new job and its notices.

use std::collections::BTreeSet;

use futures_util::FutureExt as _;
use jiff::SignedDuration;
use tokio::sync::SemaphorePermit;
use triton_api::{Generation, Refusal, VideoId};
use triton_metadata::{
    journal::{Change, Expect, JournalError, Revision},
    store::{StoreError, Stored},
};
use triton_records::{
    BlobSet, BroadcastRecord, EarlyTrash, Event, Media, Original, RecordKey, TrashRecord, VideoRecord,
};
use triton_ring::RingError;

use super::{backlog, generation::delete_jobs};
use crate::{
    base::events,
    library::{
        Library,
        videos::{over_quota, store_blob},
    },
};

/// The time for which deleted blobs stay available, so that clients can finish reading them.
const TRASH_GRACE: SignedDuration = SignedDuration::from_secs(10);

/// The errors of the code that commits.
pub(crate) trait CommitError: From<Refusal> + From<JournalError> + From<StoreError> + From<RingError> {}

impl<E: From<Refusal> + From<JournalError> + From<StoreError> + From<RingError>> CommitError for E {}

/// A change of a video on its way to the journal. If it is dropped before its follow-up, the blobs that were stored for it go.
pub(crate) struct Commit<'a> {
    app: &'a Library,
    before: Box<Stored<VideoRecord>>,
    after: Box<VideoRecord>,
    /// Keeps other videos from taking the same space.
    quota_permit: Option<SemaphorePermit<'a>>,
    is_done: bool,
}

impl<'a> Commit<'a> {
    /// The caller commits the change, and then calls [`Self::follow_up`].
    pub(crate) async fn prepare<E: CommitError>(
        app: &'a Library,
        before: Stored<VideoRecord>,
        after: VideoRecord,
    ) -> Result<(Self, Change), E> {
        let mut commit =
            Self { app, before: Box::new(before), after: Box::new(after), quota_permit: None, is_done: false };
        commit.reserve_space::<E>().await?;
        match store_note(app, &mut commit.after).await {
            Err(error) if commit.after.depends_on_note(&commit.before.value) => return Err(error.into()),
            Err(error) => {
                tracing::warn!(video.id = %commit.after.id, %error, "cannot note an edit; the janitor tries again");
            }
            Ok(()) => {}
        }
        let before = &commit.before.value;
        let mut change = trash(app, before, Some(&commit.after)).await?;
        for job in commit.after.new_jobs(before, app.now()) {
            change = change.put(job.key(), Expect::Anything, &job)?;
        }
        if commit.changes_video() {
            change = change.put_video(&app.store, &commit.before, &mut commit.after).await?;
            change = Box::pin(events::announce(app, change, Some(before), Some(&commit.after))).await?;
        }
        Ok((commit, change))
    }

    pub(super) fn changes_video(&self) -> bool {
        *self.after != self.before.value
    }

    /// Stops the jobs that the video has left, begins its next generation, and returns its record.
    pub(crate) async fn follow_up(mut self) -> VideoRecord {
        (self.is_done, self.quota_permit) = (true, None);
        let (before, after) = (&self.before.value, &*self.after);
        if after.generation != before.generation {
            backlog::begin_changed(self.app, after);
        }
        if after.has_left_jobs(before, self.app.now())
            && let Err(error) = delete_jobs(self.app, before.id, before.generation).await
        {
            tracing::warn!(video.id = %before.id, %error, "needless jobs stay for now, but their results are refused");
        }
        after.clone()
    }

    /// Several uploads may have begun while the owner had space for only one of them.
    async fn reserve_space<E: CommitError>(&mut self) -> Result<(), E> {
        let (app, added_bytes) = (self.app, self.after.quota_bytes().saturating_sub(self.before.value.quota_bytes()));
        // A broadcast has checked the quota while it arrived, and is kept in any case.
        let is_checked = added_bytes > 0 && self.before.value.arriving().is_none();
        let Some(owner) = self.after.access.owner.filter(|_| is_checked) else { return Ok(()) };
        if app.accounts.quota_left(owner).await?.is_some() {
            self.quota_permit = app.quota_checks.acquire().await.ok();
        }
        let Some(bytes_left) = app.accounts.quota_left(owner).await?.filter(|left| added_bytes > *left) else {
            return Ok(());
        };
        // If another process has added the same file meanwhile, it counts twice here. The commit then meets a conflict.
        if app.store.video(self.after.id).await?.is_none_or(|now| now.revision != self.before.revision) {
            return Ok(());
        }
        Err(over_quota(bytes_left).into())
    }
}

impl Drop for Commit<'_> {
    fn drop(&mut self) {
        if !self.is_done {
            let added = &self.after.blobs() - &self.before.value.blobs();
            self.app.tasks.spawn(discard(self.app.clone(), self.after.id, self.before.revision, added).boxed());
        }
    }
}

/// Deletes the new captions, posters and notes of a failed commit. Only a later revision proves that it cannot arrive any more.
async fn discard(app: Library, id: VideoId, before: Revision, added: BTreeSet<BlobSet>) {
    let owned = match app.store.video(id).await {
        Ok(Some(video)) if video.revision > before => video.value.blobs(),
        Ok(None) => BTreeSet::new(),
        _ => return,
    };
    for set in added.difference(&owned) {
        if let Some(key) = set.key(id)
            && let Err(error) = app.ring.delete(&key).await
        {
            tracing::warn!(%key, %error, "an unused blob stays until the next search for orphans");
        }
    }
}

/// Stores a note about the edits if the video needs a new one.
pub(crate) async fn store_note(app: &Library, video: &mut VideoRecord) -> Result<(), RingError> {
    if let Some((name, content)) = video.missing_note() {
        store_blob(app, video.id, BlobSet::Note(name.clone()), content.into()).await?;
        // Only uploads refuse this, and they have no edits.
        video.apply(Event::Noted(name), app.now()).ok();
    }
    Ok(())
}

/// The change that deletes everything that `before` owns and `after` does not. Without `after`, the video ends.
pub(super) async fn trash(app: &Library, before: &Media, after: Option<&Media>) -> Result<Change, JournalError> {
    let (id, mut change) = (before.id, Change::new());
    let empty = || TrashRecord::of_original(id, 0, app.now() + TRASH_GRACE);
    let mut captions = empty();
    for set in before.dropped_blobs(after) {
        let (key, trash) = match set {
            BlobSet::Original(file) => {
                // The leader may be joining the slices of a broadcast right now. None is larger than a part.
                let joined = before.arriving().map(|broadcast| u64::from(broadcast.reached().slices) + 1);
                let parts = joined.or(before.file(file).map(Original::parts)).unwrap_or(0);
                (RecordKey::trash(file, Generation::new(0)), TrashRecord { video_id: file, parts, ..empty() })
            }
            BlobSet::Slices => {
                (RecordKey::file_trash(id, "slices"), TrashRecord { broadcast: before.broadcast.clone(), ..empty() })
            }
            BlobSet::Generation(generation @ BroadcastRecord::GENERATION) if before.broadcast.is_some() => {
                let broadcast = before.broadcast.clone();
                (RecordKey::trash(id, generation), TrashRecord { generation, broadcast, ..empty() })
            }
            BlobSet::Caption(name) => {
                captions.captions.push(name);
                continue;
            }
            BlobSet::Poster(name) => {
                (RecordKey::file_trash(id, &name), TrashRecord { chosen_poster: Some(name), ..empty() })
            }
            BlobSet::Slides(name) => (RecordKey::file_trash(id, &name), TrashRecord { slides: Some(name), ..empty() }),
            // No client reads a note, and a recovery is in doubt while there are two.
            BlobSet::Note(name) => {
                (RecordKey::file_trash(id, &name), TrashRecord { note: Some(name), not_before: app.now(), ..empty() })
            }
            BlobSet::Early(generation) => {
                let pieces = app.store.early_pieces(id, generation).await.map_err(JournalError::Unavailable)?;
                if pieces.is_empty() {
                    continue;
                }
                let early = Some(EarlyTrash::new(generation, pieces));
                (RecordKey::file_trash(id, &format!("early-{generation}")), TrashRecord { early, ..empty() })
            }
            BlobSet::Generation(generation) => {
                let Some(plan) = app.store.plan(id, generation).await.map_err(JournalError::Unavailable)? else {
                    continue;
                };
                let trash = TrashRecord::of_plan(id, generation, &plan, captions.not_before);
                (RecordKey::trash(id, generation), TrashRecord { is_edited: before.last_generation.is_some(), ..trash })
            }
        };
        change = change.put(key, Expect::Anything, &trash)?;
    }
    let Some(first) = captions.captions.first() else { return Ok(change) };
    change.put(RecordKey::file_trash(id, first), Expect::Anything, &captions)
}
