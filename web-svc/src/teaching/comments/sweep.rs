//! Deletes the comments of deleted videos, collections, people and threads, the likes of deleted videos, and the reports about all these.
//!
//! They are too many for the change that deletes their owner, and nobody can read them after it. Each round looks at all
//! comments, so it also finishes the work of a leader that has crashed.

use std::time::Duration;

use tokio::{sync::broadcast::Receiver, time::timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{CollectionId, RecordKind, UserId};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, decide},
    store::Changed,
};
use triton_records::{CommentRecord, RecordKey};

use crate::teaching::Teaching;

/// The pause before a round, so that one covers many deletions.
const PAUSE: Duration = Duration::from_secs(30);
const INTERVAL_MAX: Duration = Duration::from_secs(12 * 60 * 60);
const COMMENTS_PER_ROUND: u32 = 20_000;

/// Only the leader runs this.
pub(crate) struct CommentSweep {
    app: Teaching,
    changes: Receiver<Changed>,
    has_work: bool,
}

impl BackgroundWork for CommentSweep {
    const NAME: &'static str = "sweep comments";

    async fn wait(&mut self) {
        if !self.has_work {
            let owners = [RecordKind::Video, RecordKind::Collection, RecordKind::User];
            timeout(INTERVAL_MAX, self.app.store.wait_for_deletion(&mut self.changes, &owners)).await.ok();
        }
        self.app.clock().sleep(PAUSE).await;
        // The round covers the changes so far.
        self.changes = self.changes.resubscribe();
    }

    async fn work(&mut self, stop: &CancellationToken) {
        let Some(outcome) = stop.run_until_cancelled(round(&self.app)).await else { return };
        self.has_work = outcome.unwrap_or_else(|error| {
            tracing::warn!(?error, "cannot delete lost comments; the next round tries again");
            true
        });
    }
}

impl CommentSweep {
    pub(crate) fn new(app: Teaching) -> Self {
        Self { changes: app.store.subscribe(), app, has_work: true }
    }
}

/// Returns true if another round is needed, for example for the replies to the threads that this one has deleted.
async fn round(app: &Teaching) -> Result<bool, ApiError> {
    if app.store.is_receiving_records().await? {
        return Ok(true);
    }
    let (discussions, comments) =
        (app.store.lost_discussions().await?, app.store.lost_comments(COMMENTS_PER_ROUND).await?);
    let likes = app.store.lost_likes(COMMENTS_PER_ROUND).await?;
    // An import may have begun during the search.
    if app.store.is_receiving_records().await? {
        return Ok(true);
    }
    delete(app, &comments).await?;
    delete(app, &likes).await?;
    for discussion in discussions {
        delete(app, &app.store.discussion_records(discussion).await?).await?;
    }
    delete_lost_reports(app).await?;
    Ok(!comments.is_empty() || !likes.is_empty())
}

/// Deletes the comments of a collection that stays. Its closed discussions stay closed.
pub(crate) async fn forget(app: &Teaching, collection: CollectionId) -> Result<(), ApiError> {
    for discussion in app.store.discussions_of(collection).await? {
        let mut keys = app.store.discussion_records(discussion).await?;
        keys.retain(|key| *key != discussion.closing_key());
        delete(app, &keys).await?;
    }
    delete_lost_reports(app).await
}

/// Reports have a copy of their subject's text, which must not outlive it.
pub(crate) async fn delete_lost_reports(app: &Teaching) -> Result<(), ApiError> {
    // A report may arrive before its subject, and an import may begin or end during the search.
    if app.store.is_receiving_records().await? {
        return Ok(());
    }
    let reports = app.store.lost_reports().await?;
    if app.store.is_receiving_records().await? {
        return Ok(());
    }
    delete(app, &reports).await
}

/// Empties the comments of a leaving person that have replies, so that these stay. With `erase`, deletes the replies instead.
pub(crate) async fn settle_replies_to(app: &Teaching, person: UserId, erase: bool) -> Result<(), ApiError> {
    let (mut threads, replies): (Vec<_>, Vec<_>) = app.store.replies_going_with(person).await?.into_iter().unzip();
    if erase {
        return delete(app, &replies).await;
    }
    threads.dedup();
    for key in threads {
        decide(&*app.journal, || async {
            let Some(first) = app.store.get::<CommentRecord>(&key).await? else { return Ok(((), None)) };
            let emptied = CommentRecord { text: String::new(), edited: false, ..first.value };
            Ok::<_, ApiError>(((), Some(Change::new().put(key.clone(), Expect::At(first.revision), &emptied)?)))
        })
        .await?;
    }
    Ok(())
}

async fn delete(app: &Teaching, keys: &[RecordKey]) -> Result<(), ApiError> {
    for keys in keys.chunks(CHANGE_OPS_MAX) {
        let change = keys.iter().fold(Change::new(), |change, key| change.delete(key.clone(), Expect::Anything));
        app.journal.commit(change).await?;
    }
    Ok(())
}
