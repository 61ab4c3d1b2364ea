//! Empties the collections whose day of deletion has come.
//!
//! Each commit requires that the collection is unchanged, so a cancellation stops the work at once. The day is removed last, so
//! the next round continues an interrupted one.

use std::time::Duration;

use jiff::Timestamp;
use serde::de::IgnoredAny;
use tokio_util::sync::CancellationToken;
use triton_accounts::Identity;
use triton_api::{CollectionId, VideoId};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Expect, decide},
    store::{Store, StoreError},
};
use triton_records::{CollectionRecord, Event, RecordKey, VideoRecord, WorkKind};

use crate::{
    library::{
        collections::{
            deletion_day::{change_if_due, find_due, is_due},
            noted,
        },
        videos::lifecycle::Commit,
    },
    operation::Operations,
    teaching::{comments, statistics::attendance},
};

/// The time between two rounds.
const INTERVAL: Duration = Duration::from_secs(60);

/// Empties the collections whose day has come. Only the leader runs this.
pub(crate) struct DeletionDays {
    app: Operations,
}

impl BackgroundWork for DeletionDays {
    const NAME: &'static str = "empty collections";

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.round())).await {
            tracing::warn!(%error, "cannot look for days of deletion; the next round tries again");
        }
    }
}

impl DeletionDays {
    pub(crate) fn new(app: Operations) -> Self {
        Self { app }
    }

    async fn round(&self) -> Result<(), StoreError> {
        let collections = self.app.store.collections_with_deletion_day().await?;
        // This check comes second, because a restore holds the passed days only at its end.
        if self.app.store.unfinished(WorkKind::Restore).await?.is_some() {
            return Ok(());
        }
        let confirmed = self.app.confirmed_time().await?.date;
        for id in collections {
            if let Err(error) = empty(&self.app, id, confirmed).await {
                tracing::warn!(collection.id = %id, ?error, "cannot empty a collection; the next round continues");
            }
        }
        Ok(())
    }
}

async fn empty(app: &Operations, id: CollectionId, confirmed: Timestamp) -> Result<(), ApiError> {
    if !find_due(&app.store, id).await?.is_some_and(|collection| is_due(&collection.value, confirmed)) {
        return Ok(());
    }
    for video in app.store.videos_at_home_in(id).await? {
        Box::pin(trash(app, id, video)).await?;
    }
    // A new beginning also discards the reports that still wait in the memory of a web service.
    let begin_anew = |one: &mut CollectionRecord| one.attendance_since = one.attendance_since.map(|_| app.now());
    if !change_if_due(&app.store, &*app.journal, id, &begin_anew).await? {
        return Ok(());
    }
    attendance::forget(app, id).await?;
    comments::sweep::forget(app, id).await?;
    change_if_due(&app.store, &*app.journal, id, &|collection| collection.delete_on = None).await?;
    app.accounts.note(&Identity::Operator { is_signed: true }, vec![noted("collection-emptied", id)]).await;
    Ok(())
}

/// A loan changes the record of the video, so it makes this commit fail, too.
async fn trash(app: &Operations, home: CollectionId, id: VideoId) -> Result<(), ApiError> {
    let commit = decide(&*app.journal, || async {
        let (Some(collection), Some(video)) = (find_due(&app.store, home).await?, app.store.video(id).await?) else {
            return Ok((None, None));
        };
        if stays(&app.store, home, &video.value).await? {
            return Ok((None, None));
        }
        let mut deleted = video.value.clone();
        deleted.apply(Event::Deleted, app.now())?;
        let (commit, change) = Commit::prepare::<ApiError>(app, video, deleted).await?;
        let change = change.require(RecordKey::collection(home), Expect::At(collection.revision));
        Ok::<_, ApiError>((Some(commit), Some(change)))
    })
    .await?;
    if let Some(commit) = commit {
        commit.follow_up().await;
        tracing::info!(video.id = %id, collection.id = %home, "a video went to the trash on the day of its collection");
    }
    Ok(())
}

/// Uploads and broadcasts that are still arriving stay, because the trash could not bring them back.
async fn stays(store: &Store, home: CollectionId, video: &VideoRecord) -> Result<bool, StoreError> {
    let is_arriving = video.check_received().is_err() || video.is_on_air();
    if is_arriving || video.collection != Some(home) || video.deleted_at.is_some() {
        return Ok(true);
    }
    // A loan can outlive its collection.
    for loan in &video.loans {
        if store.get::<IgnoredAny>(&RecordKey::collection(loan.collection)).await?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
