//! The day on which the videos of a collection go to the trash, and its attendance and its comments are deleted.
//!
//! Each commit requires that the collection is unchanged, so a cancellation stops the work at once. The day is removed last, so
//! the next round continues an interrupted one.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp, civil::Date, tz::TimeZone};
use serde::de::IgnoredAny;
use tokio_util::sync::CancellationToken;
use triton_accounts::{Action, AuditDetail, Identity, NotedChange};
use triton_api::{
    CollectionId, ProblemType, VideoId, clock,
    rest::{collection::CollectionPatch, feature::Feature},
};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, RecordKey, decide},
    records::{CollectionRecord, Event, RestoreRecord, VideoRecord},
    store::{Store, StoreError, Stored},
};

use super::noted;
use crate::{
    app::App,
    library::{access::require_on_collection, videos::lifecycle::Commit},
    teaching::{comments, statistics::attendance},
};

/// The last year of a day of deletion.
pub(crate) const YEAR_MAX: i16 = 2200;
/// The shortest time until a deletion, so that the owner can correct a wrong day.
const NOTICE_MIN: SignedDuration = SignedDuration::from_hours(1);
/// The time between two rounds.
const INTERVAL: Duration = Duration::from_secs(60);

/// Sets, confirms or removes the day. Only the same day confirms a waiting deletion, so that a mistyped year deletes nothing.
pub(super) fn set(
    app: &App,
    caller: &Identity,
    before: &CollectionRecord,
    after: &mut CollectionRecord,
    patch: &CollectionPatch,
) -> Result<Option<NotedChange>, ApiError> {
    let Some(new) = patch.delete_on.filter(|new| *new != before.delete_on || before.deletion_waits) else {
        return Ok(None);
    };
    require_on_collection(caller, Action::Own, before)?;
    if let Some(day) = new {
        app.membership.require(Feature::Ends)?;
        if new != before.delete_on && (day.year() > YEAR_MAX || has_come(day, clock::now() + NOTICE_MIN)) {
            let detail = format!(
                "Choose a later day for `delete_on`, up to the year {YEAR_MAX}. The deletion happens at noon UTC, which \
                 must be at least an hour away."
            );
            return Err(ApiError::new(ProblemType::Unprocessable, detail));
        }
    }
    (after.delete_on, after.deletion_waits) = (new, false);
    let detail = new.as_ref().map(AuditDetail::new);
    Ok(Some(NotedChange { detail, ..noted("collection-deletion-changed", after.id) }))
}

/// Returns true if the collection is to be emptied now.
pub(crate) fn is_due(collection: &CollectionRecord) -> bool {
    !collection.deletion_waits && collection.delete_on.is_some_and(|day| has_come(day, clock::now()))
}

/// The time of the deletion, unless it waits for a confirmation.
pub(crate) fn time_of(collection: &CollectionRecord) -> Option<Timestamp> {
    TimeZone::UTC.to_timestamp(collection.delete_on.filter(|_| !collection.deletion_waits)?.at(12, 0, 0, 0)).ok()
}

/// At noon UTC, it is the same day in most time zones.
fn has_come(day: Date, time: Timestamp) -> bool {
    day.at(12, 0, 0, 0) <= TimeZone::UTC.to_datetime(time)
}

/// Lets all passed days wait for a confirmation. Restored records may lack a cancellation or a loan, and somebody may have
/// restored them to get these very videos back.
pub(crate) async fn hold_passed(store: &Store, journal: &dyn Journal) -> Result<(), JournalError> {
    for id in store.collections_with_deletion_day().await.map_err(JournalError::Unavailable)? {
        change_if_due(store, journal, id, |collection| collection.deletion_waits = true).await?;
    }
    Ok(())
}

/// Empties the collections whose day has come. Only the leader runs this.
pub(crate) struct DeletionDays {
    app: App,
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
    pub(crate) fn new(app: App) -> Self {
        Self { app }
    }

    async fn round(&self) -> Result<(), StoreError> {
        let collections = self.app.store.collections_with_deletion_day().await?;
        // This check comes second, because a restore holds the passed days only at its end.
        let restore = self.app.store.get::<RestoreRecord>(&RecordKey::restore()).await?;
        if restore.is_some_and(|restore| restore.value.is_running(clock::now())) {
            return Ok(());
        }
        for id in collections {
            if let Err(error) = empty(&self.app, id).await {
                tracing::warn!(collection.id = %id, ?error, "cannot empty a collection; the next round continues");
            }
        }
        Ok(())
    }
}

async fn empty(app: &App, id: CollectionId) -> Result<(), ApiError> {
    if find_due(&app.store, id).await?.is_none() {
        return Ok(());
    }
    for video in app.store.videos_at_home_in(id).await? {
        Box::pin(trash(app, id, video)).await?;
    }
    // A new beginning also discards the reports that still wait in the memory of a web service.
    let begin_anew = |one: &mut CollectionRecord| one.attendance_since = one.attendance_since.map(|_| clock::now());
    if !change_if_due(&app.store, &*app.journal, id, begin_anew).await? {
        return Ok(());
    }
    attendance::forget(app, id).await?;
    comments::sweep::forget(app, id).await?;
    change_if_due(&app.store, &*app.journal, id, |collection| collection.delete_on = None).await?;
    app.accounts.note(&Identity::Operator { is_signed: true }, vec![noted("collection-emptied", id)]).await;
    Ok(())
}

/// A loan changes the record of the video, so it makes this commit fail, too.
async fn trash(app: &App, home: CollectionId, id: VideoId) -> Result<(), ApiError> {
    let commit = decide(&*app.journal, || async {
        let (Some(collection), Some(video)) = (find_due(&app.store, home).await?, app.store.video(id).await?) else {
            return Ok((None, None));
        };
        if stays(&app.store, home, &video.value).await? {
            return Ok((None, None));
        }
        let mut deleted = video.value.clone();
        deleted.apply(Event::Deleted)?;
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

/// Returns true if the collection was still due.
async fn change_if_due(
    store: &Store,
    journal: &dyn Journal,
    id: CollectionId,
    edit: fn(&mut CollectionRecord),
) -> Result<bool, JournalError> {
    decide(journal, || async {
        let Some(mut due) = find_due(store, id).await.map_err(JournalError::Unavailable)? else {
            return Ok((false, None));
        };
        edit(&mut due.value);
        Ok((true, Some(Change::new().put(RecordKey::collection(id), Expect::At(due.revision), &due.value)?)))
    })
    .await
}

async fn find_due(store: &Store, id: CollectionId) -> Result<Option<Stored<CollectionRecord>>, StoreError> {
    match store.collection(id).await {
        Err(StoreError::Decode { .. }) => Ok(None),
        found => Ok(found?.filter(|collection| is_due(&collection.value))),
    }
}
