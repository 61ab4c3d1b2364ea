//! Reminds the people who have not watched a collection, or have not handed in.

use std::collections::HashSet;

use jiff::SignedDuration;
use triton_accounts::{Action, Identity, mail::Letter, may_find, records::UserRecord};
use triton_api::{
    CollectionId, LinkId, ProblemCode, ProblemType, UserId, VideoId,
    rest::{feature::Feature, mail::Reminded},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, JournalError, decide},
    store::{StoreError, Stored},
};
use triton_records::{CollectionRecord, NoticeEntry, NoticeKind, Recipient, VideoRecord, Within, audience};

use crate::{
    library::{
        access::{no_collection, require_on_collection},
        collections::{expected, noted},
        links::assignments::no_assignment,
    },
    messages::Messages,
    teaching::statistics::attendance,
};

/// The shortest time between two reminders of a collection, or of an assignment.
const INTERVAL: SignedDuration = SignedDuration::from_hours(24);
/// The number of people in one commit. They take one notice, and up to 20 bundles of letters.
const PEOPLE_PER_CHANGE: usize = 2_000;

pub(crate) async fn remind(
    app: &Messages,
    caller: &Identity,
    collection: &CollectionRecord,
    videos: &[VideoId],
) -> Result<Reminded, ApiError> {
    if collection.attendance_since.is_none() {
        return Err(ApiError::new(ProblemType::Conflict, "This collection does not record who has watched."));
    }
    let playing = playing(app, collection.id, videos).await?;
    if collection.is_archived || collection.has_ended(app.now()) || playing.is_empty() {
        return Err(ApiError::new(ProblemType::Conflict, "This collection has nothing that its audience can watch."));
    }
    app.membership.require(Feature::Outbox)?;
    let attendees = attendance::attendees(app, collection, videos).await?;
    let finished: HashSet<UserId> = attendees.iter().filter(|(_, one)| one.finished_all).map(|(id, _)| *id).collect();
    let mut people = expected::people(app, caller, collection).await?;
    people.retain(|user| !finished.contains(&user.id) && Some(user.id) != caller.user_id());
    let people = without_waiting(app, people, collection, &playing).await?;
    send(app, caller, collection.id, None, &people).await
}

pub(crate) async fn remind_to_hand_in(
    app: &Messages,
    caller: &Identity,
    collection: &CollectionRecord,
    id: LinkId,
) -> Result<Reminded, ApiError> {
    if !collection.shows_assignment(collection.assignment(id).ok_or_else(no_assignment)?, app.now()) {
        let detail = "This assignment is closed, or the collection does not show it. Change that first.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    app.membership.require(Feature::Assignments)?;
    let arrived = app.store.handed_in_through(id).await?;
    let senders: HashSet<UserId> = arrived.iter().filter_map(|(_, sender, _)| *sender).collect();
    let mut people = expected::people(app, caller, collection).await?;
    people.retain(|user| !senders.contains(&user.id) && Some(user.id) != caller.user_id());
    send(app, caller, collection.id, Some(id), &people).await
}

/// Without an assignment, the people are reminded to watch.
async fn send(
    app: &Messages,
    caller: &Identity,
    collection: CollectionId,
    assignment: Option<LinkId>,
    people: &[UserRecord],
) -> Result<Reminded, ApiError> {
    let mails = people.iter().filter(|user| gets_mail(app, user)).count();
    if mails > 0 {
        app.accounts.require_mail().await?;
    }
    let mut parts = people.chunks(PEOPLE_PER_CHANGE);
    if let Some(first) = parts.next() {
        decide(&*app.journal, || async {
            let change = with_time_of_reminder(app, caller, collection, assignment).await?;
            Ok::<_, ApiError>(((), Some(with_reminders(app, change, caller, collection, assignment, first)?)))
        })
        .await?;
        for part in parts {
            app.journal.commit(with_reminders(app, Change::new(), caller, collection, assignment, part)?).await?;
        }
        app.accounts.note(caller, vec![noted("reminder-sent", collection)]).await;
    }
    Ok(Reminded { people: people.len(), mails })
}

/// The videos that the collection shows now. One without a pending edit stands for all, because nobody waits for it.
async fn playing(app: &Messages, collection: CollectionId, videos: &[VideoId]) -> Result<Vec<VideoRecord>, StoreError> {
    let mut edited = Vec::new();
    for id in videos {
        let Some(Stored { value: video, .. }) = app.store.video(*id).await? else { continue };
        let is_admitted = audience::of_viewers(&video, collection).is_some_and(|one| one.holds_at(app.now()));
        if is_admitted && video.published.is_some() {
            if video.only_viewers().is_none() {
                return Ok(vec![video]);
            }
            edited.push(video);
        }
    }
    Ok(edited)
}

/// Leaves out the people who wait for the edits of all videos.
async fn without_waiting(
    app: &Messages,
    people: Vec<UserRecord>,
    collection: &CollectionRecord,
    playing: &[VideoRecord],
) -> Result<Vec<UserRecord>, StoreError> {
    if playing.iter().any(|video| video.only_viewers().is_none()) {
        return Ok(people);
    }
    let mut watchers = Vec::new();
    for user in people {
        let Some(person) = app.accounts.identity_of(user.id).await? else { continue };
        if playing.iter().any(|video| may_find(&person, video, Within::only(collection), app.now())) {
            watchers.push(user);
        }
    }
    Ok(watchers)
}

fn gets_mail(app: &Messages, user: &UserRecord) -> bool {
    app.accounts.sends_mail() && user.takes_reminders()
}

/// Begins a change that notes the reminder in the collection. Returns an error if the last one is too recent.
async fn with_time_of_reminder(
    app: &Messages,
    caller: &Identity,
    id: CollectionId,
    assignment: Option<LinkId>,
) -> Result<Change, ApiError> {
    let before = app.store.collection(id).await?.ok_or_else(|| no_collection(id))?;
    let mut collection = before.value.clone();
    require_on_collection(caller, Action::Manage, &collection, app.now())?;
    let now = app.now();
    let (subject, reminded_at) = match assignment {
        Some(id) => {
            let link = collection.hand_in_links.iter_mut().find(|link| link.id == id).ok_or_else(no_assignment)?;
            ("assignment", &mut link.reminded_at)
        }
        None => ("collection", &mut collection.reminded_at),
    };
    let wait = reminded_at.replace(now).map(|last| INTERVAL.saturating_sub(last.duration_until(now)));
    if let Some(wait) = wait.filter(SignedDuration::is_positive) {
        let detail = format!("This {subject} has sent a reminder within the last 24 hours. Try again tomorrow.");
        let seconds = u32::try_from(wait.as_secs()).unwrap_or(u32::MAX);
        return Err(ApiError::new(ProblemType::TooManyRequests, detail)
            .with_code(ProblemCode::RemindedRecently)
            .with_retry_after_seconds(seconds));
    }
    Ok(Change::new().put_collection(&app.store, &*app.journal, &before, &mut collection).await?)
}

fn with_reminders(
    app: &Messages,
    mut change: Change,
    caller: &Identity,
    collection: CollectionId,
    assignment: Option<LinkId>,
    people: &[UserRecord],
) -> Result<Change, JournalError> {
    let by = caller.user_id();
    let mailed = people.iter().filter(|user| gets_mail(app, user));
    let letters: Vec<Letter> =
        mailed.map(|user| Letter::Reminder { person: user.id, collection, assignment, by }).collect();
    for letters in letters.chunks(Letter::BUNDLED_MAX) {
        change = change.with_message(&Letter::Bundle { letters: letters.to_vec() }.record(app.now()))?;
    }
    let kind = if assignment.is_some() { NoticeKind::AssignmentReminder } else { NoticeKind::Reminder };
    let notice = NoticeEntry::new(kind, people.iter().map(|user| Recipient::Person(user.id)), app.now());
    change.with_notices(vec![NoticeEntry { by, collection: Some(collection), assignment, ..notice }], app.now())
}
