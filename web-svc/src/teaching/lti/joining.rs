//! Joins the account that a launch has created with the person's own one.
//!
//! Each step can be repeated, and the launch works until the last one. So the same request finishes an interrupted one.

use triton_accounts::{Identity, NotedChange, records::UserRecord};
use triton_api::{
    UserId,
    rest::{account::Role, activity::ActivityKind, people::Handover},
};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use super::scores;
use crate::{
    library::videos::watch_positions,
    teaching::{
        Teaching,
        people::handover::Leaver,
        statistics::{attendance::AttendanceRecord, grades::GradeRecord},
    },
};

/// The number of watch positions that one change writes.
const POSITIONS_PER_CHANGE: usize = 100;

pub(crate) async fn join(
    app: &Teaching,
    caller: &Identity,
    own: &UserRecord,
    launch_token: &str,
) -> Result<(), ApiError> {
    let other = app.accounts.begin_joining(caller, launch_token).await?;
    if let Some(giver) = app.accounts.identity_of(other.id).await?.filter(|_| other.role != Role::Viewer) {
        let handover = Handover { owner: Some(own.name.clone()), keep_links: true };
        Box::pin(Leaver::oneself(app, &giver, other.id).hand_over(handover)).await?;
    }
    copy_positions(app, other.id, own.id).await?;
    for key in app.store.attendance_of(other.id).await? {
        decide(&*app.journal, || move_attendance(app, &key, own.id)).await?;
    }
    app.accounts.move_person_fields(other.id, own.id).await?;
    let mut owed = Vec::new();
    for (key, moved) in app.store.list::<GradeRecord>(&RecordKey::grades_prefix(other.id), u32::MAX).await? {
        owed.extend(decide(&*app.journal, || move_grade(app, &key, &moved.value, own.id)).await?);
    }
    app.accounts.finish_joining(own.id, other.id).await?;
    note(app, caller, "platform-joined", own.id).await;
    // Only now does the platform know this account.
    for grade in owed {
        app.journal.commit(Change::new().with_message(&scores::message(own.id, &grade, app.now()))?).await?;
    }
    app.accounts.delete_joined(other.id).await
}

pub(crate) async fn note(app: &Teaching, caller: &Identity, event: &'static str, person: UserId) {
    let change =
        NotedChange { kind: ActivityKind::PersonChanged, person: Some(person), ..NotedChange::of_access(event) };
    app.accounts.note(caller, vec![change]).await;
}

async fn copy_positions(app: &Teaching, from: UserId, to: UserId) -> Result<(), ApiError> {
    let (own, mut others) =
        (watch_positions::positions(&app.store, to).await?, watch_positions::positions(&app.store, from).await?);
    others.retain(|(video, new)| !own.iter().any(|(id, old)| id == video && old.watched_at >= new.watched_at));
    for some in others.chunks(POSITIONS_PER_CHANGE) {
        let mut change = Change::new();
        for (video, position) in some {
            change = change.put(RecordKey::position(to, *video), Expect::Anything, position)?;
        }
        app.journal.commit(change).await?;
    }
    Ok(())
}

async fn move_attendance(app: &Teaching, key: &RecordKey, to: UserId) -> Result<((), Option<Change>), ApiError> {
    let Some(((collection, _), moved)) = key.attendee().zip(app.store.get::<AttendanceRecord>(key).await?) else {
        return Ok(((), None));
    };
    let target = RecordKey::attendance(collection, to);
    let own = app.store.get::<AttendanceRecord>(&target).await?;
    let mut sum = own.as_ref().map_or(&moved.value, |own| &own.value).clone();
    sum.add(&moved.value, app.now());
    let change = Change::new().put(target, Expect::unchanged(own.as_ref()), &sum)?;
    Ok(((), Some(change.delete(key.clone(), Expect::At(moved.revision)))))
}

/// Returns the sum of both accounts' grades, if the platform lacks it.
async fn move_grade(
    app: &Teaching,
    key: &RecordKey,
    moved: &GradeRecord,
    to: UserId,
) -> Result<(Option<GradeRecord>, Option<Change>), ApiError> {
    let own = app.store.get::<GradeRecord>(&moved.key(to)).await?;
    let mut sum = own.as_ref().map_or(moved, |own| &own.value).clone();
    sum.add(moved);
    let change = Change::new().put(moved.key(to), Expect::unchanged(own.as_ref()), &sum)?;
    Ok((sum.is_owed().then_some(sum), Some(change.delete(key.clone(), Expect::Anything))))
}
