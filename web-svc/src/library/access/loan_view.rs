//! Tells a caller through which collection they watch a video, and who records that. Viewers learn only of their own.

use jiff::Timestamp;
use triton_accounts::{Action, Identity, finds, may, may_borrowed, may_collection, may_know_id};
use triton_api::{
    CollectionId,
    rest::{
        loan::{AttendanceNote, Loan},
        statistics::route::ATTEND,
        video::Video,
    },
};
use triton_metadata::store::StoreError;
use triton_records::{CollectionRecord, VideoCollections, VideoRecord};

use crate::library::{Library, collections::people};

/// Fills in the loans and the attendance of a video whose home and rights are already set.
pub(super) async fn complete(
    app: &Library,
    caller: &Identity,
    record: &VideoRecord,
    collections: &VideoCollections,
    through: Option<CollectionId>,
    video: &mut Video,
) -> Result<(), StoreError> {
    let borrower = visited_borrower(caller, record, collections, through, app.now());
    if let Some(borrower) = borrower {
        let knows_lender = video.can_manage || may_collection(caller, Action::Manage, borrower, app.now());
        video.loan = loan(app, record, borrower, knows_lender).await?;
    }
    if video.can_manage {
        for borrower in &collections.borrowers {
            let collection = shown_id(caller, borrower, app.now());
            video.loans.extend(loan(app, record, borrower, true).await?.map(|loan| Loan { collection, ..loan }));
        }
    }
    let recording = recording_collection(caller, record, collections, borrower.map(|borrower| borrower.id), app.now());
    let Some(recording) = recording.filter(|_| caller.user_id().is_some()) else { return Ok(()) };
    let path = ATTEND.replace("{id}", &record.id.to_string());
    video.takes_attendance = borrower.is_none();
    video.attendance = Some(AttendanceNote {
        report: if borrower.is_some() { format!("{path}?collection={}", recording.id) } else { path },
        title: (borrower.is_some() || video.collection.is_some()).then(|| recording.title.clone()),
        owner: people::owner_name(app, caller, &recording.access).await?,
    });
    Ok(())
}

/// The collection that a report names, or else the home, if it records what this caller watches of the video. The home does
/// not learn of people who watch only through a loan.
pub(crate) fn recording_collection<'a>(
    caller: &Identity,
    record: &VideoRecord,
    collections: &'a VideoCollections,
    named: Option<CollectionId>,
    now: Timestamp,
) -> Option<&'a CollectionRecord> {
    if !record.can_be_lesson() || matches!(caller, Identity::Person(person) if person.is_platform_guest()) {
        return None;
    }
    let home = collections.home.as_ref();
    let found = if named.is_none() || named == record.collection {
        home.filter(|_| may(caller, Action::Watch, record, home, now))
    } else {
        named_borrower(caller, record, collections, named, now)
    };
    found.filter(|collection| collection.attendance_since.is_some())
}

/// The id of a collection, or its handle if it is unlisted and the caller does not manage it.
pub(crate) fn shown_id(caller: &Identity, collection: &CollectionRecord, now: Timestamp) -> CollectionId {
    if may_know_id(caller, collection, now) { collection.id } else { handle_of(collection.id) }
}

/// Stands for an unlisted collection, whose id would open all its videos. It is only good for ending a loan.
pub(crate) fn handle_of(collection: CollectionId) -> CollectionId {
    let mut bytes = [0; 16];
    blake3::Hasher::new().update(collection.as_bytes()).finalize_xof().fill(&mut bytes);
    CollectionId::from_bytes(bytes)
}

/// The loan of the video to this collection.
pub(crate) async fn loan(
    app: &Library,
    record: &VideoRecord,
    borrower: &CollectionRecord,
    knows_lender: bool,
) -> Result<Option<Loan>, StoreError> {
    let Some(loan) = record.loan_to(borrower.id) else { return Ok(None) };
    let lent_by = match loan.lender.filter(|_| knows_lender) {
        Some(id) => app.accounts.user(id).await?.map(|user| user.display_name),
        None => None,
    };
    Ok(Some(Loan {
        collection: borrower.id,
        title: borrower.title.clone(),
        lent_by,
        available_from: loan.available_from,
        allow_download: loan.allow_download,
        needs_launch: loan.needs_launch,
    }))
}

fn named_borrower<'a>(
    caller: &Identity,
    record: &VideoRecord,
    collections: &'a VideoCollections,
    named: Option<CollectionId>,
    now: Timestamp,
) -> Option<&'a CollectionRecord> {
    let borrower = collections.borrowers.iter().find(|borrower| Some(borrower.id) == named)?;
    let manages = may(caller, Action::Manage, record, collections.home.as_ref(), now);
    (may_borrowed(caller, record, borrower, now) || (manages && may_collection(caller, Action::Watch, borrower, now)))
        .then_some(borrower)
}

/// The borrower that the caller came through. A viewer who comes from a search or their history gets one of their own
/// collections, so that the lesson counts there.
fn visited_borrower<'a>(
    caller: &Identity,
    record: &VideoRecord,
    collections: &'a VideoCollections,
    through: Option<CollectionId>,
    now: Timestamp,
) -> Option<&'a CollectionRecord> {
    if let Some(borrower) = named_borrower(caller, record, collections, through, now) {
        return Some(borrower);
    }
    let home = collections.home.as_ref();
    let own =
        collections.borrowers.iter().filter(|one| may_borrowed(caller, record, one, now) && finds(caller, one, now));
    let rank = |one: &CollectionRecord| (!one.is_archived, one.attendance_since.is_some());
    let best = own.max_by_key(|one| rank(one))?;
    let prefers_home = home.is_some_and(|home| {
        may_collection(caller, Action::Watch, home, now) && (through == Some(home.id) || rank(home) >= rank(best))
    });
    (!prefers_home && !may(caller, Action::Manage, record, home, now)).then_some(best)
}
