//! Creates, changes and deletes collections.
//!
//! The videos name their home, and the collection's record has its audience and its links. So one commit changes who may
//! watch all of them.
//!
//! A deleted collection leaves its id in the videos, where it grants nothing.

pub(crate) mod collection_view;
pub(crate) mod copy;
pub(crate) mod deletion_day;
pub(crate) mod entries;
pub(crate) mod expected;
pub(crate) mod loans;
pub(crate) mod people;
pub(crate) mod routes;

use triton_accounts::{Action, AuditDetail, Identity, NotedChange, links::collection_link_key, reaches_further};
use triton_api::{
    CollectionId, ProblemType, Refusal, VideoId,
    rest::{collection::CollectionPatch, feature::Feature},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{EntryListing, Stored},
};
use triton_records::{CollectionRecord, People, RecordKey, Title};

use crate::{
    base::{events::causes, http::etag::Precondition},
    library::{
        Library,
        access::{no_collection, require_on_collection},
        channels,
        links::assignments,
        streams,
        videos::details::checked_time,
    },
};

pub(crate) async fn find(app: &Library, id: CollectionId) -> Result<Stored<CollectionRecord>, ApiError> {
    app.store.collection(id).await?.ok_or_else(|| no_collection(id))
}

/// Creates a collection that belongs to the caller.
pub(crate) async fn create(
    app: &Library,
    caller: &Identity,
    details: &CollectionPatch,
) -> Result<CollectionRecord, ApiError> {
    let empty = CollectionRecord::new(CollectionId::generate(), caller.user_id(), app.now());
    let (collection, changes) = patched(app, caller, &empty, details).await?;
    let change = Change::new().create_collection(&collection)?;
    app.journal
        .commit(
            change.with_notices(causes::of_collection(&empty, &collection, caller.user_id(), app.now()), app.now())?,
        )
        .await?;
    app.accounts.note(caller, changes).await;
    Ok(collection)
}

pub(crate) async fn edit(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
    patch: &CollectionPatch,
    precondition: &Precondition,
) -> Result<CollectionRecord, ApiError> {
    let (collection, changes) = decide(&*app.journal, || async {
        let stored = find(app, id).await?;
        let before = &stored.value;
        require_on_collection(caller, Action::Manage, before, app.now())?;
        precondition.check(&before.etag())?;
        let (mut collection, changes) = patched(app, caller, before, patch).await?;
        let mut change = Change::new()
            .with_notices(causes::of_collection(before, &collection, caller.user_id(), app.now()), app.now())?;
        if is_widened(before, &collection) {
            change = with_widening(app, caller, id, change).await?;
        }
        change = change.put_collection(&app.store, &*app.journal, &stored, &mut collection).await?;
        Ok::<_, ApiError>(((collection, changes), Some(change)))
    })
    .await?;
    app.accounts.note(caller, changes).await;
    if patch.editors.is_some() || patch.owner.is_some() {
        app.accounts.end_unentitled_links_in(id).await?;
    }
    Ok(collection)
}

/// Checks that the caller may show the collection to more people, and makes the change conflict with new loans.
pub(crate) async fn with_widening(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
    change: Change,
) -> Result<Change, ApiError> {
    let change = entries::unchanged(app, id, change).await?;
    loans::prepare_widening(app, caller, id).await.map(|()| change)
}

/// Returns true if the collection gets further viewers or editors, or a later end.
fn is_widened(before: &CollectionRecord, after: &CollectionRecord) -> bool {
    let is_new = |owner| before.access.owner != Some(owner) && !before.editors.users.contains(&owner);
    let mut former_editors = before.editors.clone();
    former_editors.users.extend(before.access.owner);
    reaches_further((after.visibility, &People::of(&after.access)), (before.visibility, &People::of(&before.access)))
        || !after.editors.are_among(&former_editors)
        || after.access.owner.is_some_and(is_new)
        || before.availability().ends_before(after.availability())
}

/// Deletes a collection with its links and the loans to it. Its videos keep their own audience and their loans.
pub(crate) async fn delete(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
    precondition: &Precondition,
) -> Result<(), ApiError> {
    while decide(&*app.journal, || next_deletion(app, caller, id, precondition)).await? {}
    app.accounts.note(caller, vec![noted("collection-deleted", id)]).await;
    app.accounts.end_unentitled_links_in(id).await?;
    streams::leave_collection(app, id).await
}

/// The next step of a deletion, and true if more follow. The assignments go first, so that a crash leaves no stray records.
async fn next_deletion(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
    precondition: &Precondition,
) -> Result<(bool, Option<Change>), ApiError> {
    let stored = find(app, id).await?;
    require_on_collection(caller, Action::Own, &stored.value, app.now())?;
    precondition.check(&stored.value.etag())?;
    if !stored.value.hand_in_links.is_empty() {
        return Ok((true, Some(assignments::deletion_of_oldest(app, &stored).await?)));
    }
    let keys = stored.value.links.iter().map(|link| collection_link_key(&link.token)).chain([RecordKey::entries(id)]);
    let change = keys.fold(Change::new(), |change, key| change.delete(key, Expect::Anything));
    Ok((false, Some(change.delete_collection(&app.store, &*app.journal, &stored).await?)))
}

/// The changed collection, and the changes that administrators can look up.
async fn patched(
    app: &Library,
    caller: &Identity,
    before: &CollectionRecord,
    patch: &CollectionPatch,
) -> Result<(CollectionRecord, Vec<NotedChange>), ApiError> {
    let mut after = with_details(before, patch)?;
    let former_audience = people::existing(app, People::of(&before.access)).await?;
    let former_editors = people::existing(app, before.editors.clone()).await?;
    let audience = match &patch.shared_with {
        Some(names) => people::look_up(app, names, &before.access.groups).await?,
        None => former_audience.clone(),
    };
    after.editors = match &patch.editors {
        Some(names) => people::look_up_editors(app, names, &before.editors).await?,
        None => former_editors.clone(),
    };
    if let Some(name) = &patch.owner {
        require_on_collection(caller, Action::Own, before, app.now())?;
        after.access.owner = Some(people::creator(app, name).await?);
    }
    channels::check_choice(caller, patch.in_channel, after.access.owner)?;
    check_cover(app, caller, before, patch.cover.flatten()).await?;
    match patch.takes_attendance {
        Some(true) if before.attendance_since.is_none() => {
            app.membership.require(Feature::Attendance)?;
            after.attendance_since = Some(app.now());
        }
        Some(false) => after.attendance_since = None,
        Some(true) | None => {}
    }
    let mut changes = Vec::from_iter(noted_attendance(before, &after));
    changes.extend(deletion_day::set(app, caller, before, &mut after, patch)?);
    changes.extend(noted_ends(app, before, &after)?);
    if after.allow_comments != before.allow_comments {
        if after.allow_comments {
            app.membership.require(Feature::Comments)?;
        }
        changes.push(noted(if after.allow_comments { "comments-on" } else { "comments-off" }, after.id));
    }
    if after.due_at != before.due_at {
        changes.push(noted("collection-due-changed", after.id));
    }
    if after.visibility != before.visibility || audience != former_audience {
        let detail = Some(AuditDetail::new(&after.visibility));
        changes.push(NotedChange { detail, ..noted("collection-audience-changed", after.id) });
    }
    if after.editors != former_editors {
        require_on_collection(caller, Action::Own, before, app.now())?;
        changes.push(noted("collection-editors-changed", after.id));
    }
    if after.access.owner != before.access.owner {
        let detail = patch.owner.as_ref().map(AuditDetail::new);
        changes.push(NotedChange { person: after.access.owner, detail, ..noted("owner-changed", after.id) });
    }
    (after.access.users, after.access.groups) = (audience.users, audience.groups);
    Ok((after, changes))
}

async fn check_cover(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    cover: Option<VideoId>,
) -> Result<(), ApiError> {
    let Some(id) = cover else { return Ok(()) };
    if entries::listed(app, caller, collection, EntryListing::default()).await?.iter().any(|video| video.id == id) {
        return Ok(());
    }
    Err(ApiError::new(ProblemType::Unprocessable, "`cover` must be a video of the collection."))
}

/// The changes of the end and of the archive. Older processes would ignore both.
fn noted_ends(
    app: &Library,
    before: &CollectionRecord,
    after: &CollectionRecord,
) -> Result<Vec<NotedChange>, ApiError> {
    let (has_new_end, has_moved) =
        (after.available_until != before.available_until, after.is_archived != before.is_archived);
    if (has_new_end && after.available_until.is_some()) || (has_moved && after.is_archived) {
        app.membership.require(Feature::Ends)?;
    }
    let detail = after.available_until.as_ref().map(AuditDetail::new);
    let ended = has_new_end.then(|| NotedChange { detail, ..noted("collection-end-changed", after.id) });
    let event = if after.is_archived { "collection-archived" } else { "collection-unarchived" };
    Ok(ended.into_iter().chain(has_moved.then(|| noted(event, after.id))).collect())
}

fn with_details(before: &CollectionRecord, patch: &CollectionPatch) -> Result<CollectionRecord, Refusal> {
    let mut after = before.clone();
    if let Some(title) = &patch.title {
        after.title = Title::parse(title).map_err(Refusal::invalid)?.into_string();
    }
    if let Some(description) = &patch.description {
        Title::check_description(description).map_err(Refusal::invalid)?;
        after.description.clone_from(description);
    }
    if let Some(due_at) = patch.due_at {
        after.due_at = due_at.map(|time| checked_time("due_at", time)).transpose()?;
    }
    if let Some(until) = patch.available_until {
        after.available_until = until.map(|time| checked_time("available_until", time)).transpose()?;
    }
    after.is_archived = patch.archived.unwrap_or(after.is_archived);
    after.allow_comments = patch.allow_comments.unwrap_or(after.allow_comments);
    after.cover = patch.cover.unwrap_or(after.cover);
    after.in_channel = patch.in_channel.or(after.in_channel);
    after.order = patch.order.unwrap_or(after.order);
    after.visibility = patch.visibility.unwrap_or(after.visibility);
    Ok(after)
}

pub(crate) fn noted(event: &'static str, id: CollectionId) -> NotedChange {
    NotedChange { collection: Some(id), ..NotedChange::of_access(event) }
}

/// The entry for the list of changes, if an edit turns the attendance on or off.
fn noted_attendance(before: &CollectionRecord, after: &CollectionRecord) -> Option<NotedChange> {
    let event = if after.attendance_since.is_some() { "attendance-started" } else { "attendance-stopped" };
    (before.attendance_since != after.attendance_since).then(|| noted(event, after.id))
}
