//! The day on which the videos of a collection go to the trash, and its attendance and its comments are deleted.

use jiff::{SignedDuration, Timestamp, civil::Date, tz::TimeZone};
use triton_accounts::{Action, AuditDetail, Identity, NotedChange};
use triton_api::{
    CollectionId, ProblemType,
    rest::{collection::CollectionPatch, feature::Feature},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Journal, JournalError, decide},
    store::{Store, StoreError, Stored},
};
use triton_records::CollectionRecord;

use super::noted;
use crate::library::{Library, access::require_on_collection};

/// The last year of a day of deletion.
pub(crate) const YEAR_MAX: i16 = 2200;
/// The shortest time until a deletion, so that the owner can correct a wrong day.
const NOTICE_MIN: SignedDuration = SignedDuration::from_hours(1);

/// Sets, confirms or removes the day. Only the same day confirms a waiting deletion, so that a mistyped year deletes nothing.
pub(super) fn set(
    app: &Library,
    caller: &Identity,
    before: &CollectionRecord,
    after: &mut CollectionRecord,
    patch: &CollectionPatch,
) -> Result<Option<NotedChange>, ApiError> {
    let Some(new) = patch.delete_on.filter(|new| *new != before.delete_on || before.deletion_waits) else {
        return Ok(None);
    };
    require_on_collection(caller, Action::Own, before, app.now())?;
    if let Some(day) = new {
        app.membership.require(Feature::Ends)?;
        if new != before.delete_on && (day.year() > YEAR_MAX || has_come(day, app.now() + NOTICE_MIN)) {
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
pub(crate) fn is_due(collection: &CollectionRecord, now: Timestamp) -> bool {
    !collection.deletion_waits && collection.delete_on.is_some_and(|day| has_come(day, now))
}

/// At noon UTC, it is the same day in most time zones.
fn has_come(day: Date, time: Timestamp) -> bool {
    day.at(12, 0, 0, 0) <= TimeZone::UTC.to_datetime(time)
}

/// Lets all passed days wait for a confirmation. Restored records may lack a cancellation or a loan, and somebody may have
/// restored them to get these very videos back.
pub(crate) async fn hold_passed(store: &Store, journal: &dyn Journal) -> Result<(), JournalError> {
    for id in store.collections_with_deletion_day().await.map_err(JournalError::Unavailable)? {
        change_if_due(store, journal, id, &|collection| collection.deletion_waits = true).await?;
    }
    Ok(())
}

/// Returns true if the collection was still due.
pub(crate) async fn change_if_due(
    store: &Store,
    journal: &dyn Journal,
    id: CollectionId,
    edit: &(dyn Fn(&mut CollectionRecord) + Sync),
) -> Result<bool, JournalError> {
    decide(journal, || async {
        let Some(due) = find_due(store, id).await.map_err(JournalError::Unavailable)? else {
            return Ok((false, None));
        };
        let mut after = due.value.clone();
        edit(&mut after);
        Ok((true, Some(Change::new().put_collection(store, journal, &due, &mut after).await?)))
    })
    .await
}

pub(crate) async fn find_due(store: &Store, id: CollectionId) -> Result<Option<Stored<CollectionRecord>>, StoreError> {
    match store.collection(id).await {
        Err(StoreError::Decode { .. }) => Ok(None),
        found => Ok(found?.filter(|collection| is_due(&collection.value, store.now()))),
    }
}
