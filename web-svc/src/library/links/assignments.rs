//! Sets, changes and removes the assignments of a collection.

use jiff::SignedDuration;
use triton_accounts::{
    Action, Identity, NotedChange,
    links::{ASSIGNMENTS_PER_CHANGE, collection_link_key, with_new_address},
    may_collection,
};
use triton_api::{
    CollectionId, LinkId, ProblemType,
    rest::{
        activity::ActivityKind,
        feature::Feature,
        hand_in::{HAND_IN_LINKS_MAX, HandInLinkPatch, INSTRUCTIONS_CHARS_MAX, NewHandInLink},
        share::NewShareLink,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::{Assignments, CollectionLinkTarget, CollectionRecord, InstructionsRecord, LinkRecord, RecordKey};

use super::{check_end, checked_name, new_link, remove_ended};
use crate::{
    base::events::causes,
    library::{Library, access::require_on_collection, collections},
};

const OPEN_FOR_DEFAULT: SignedDuration = SignedDuration::from_hours(14 * 24);
const QUOTA_BYTES_DEFAULT: u64 = 20_000_000_000;

pub(crate) async fn create(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
    new: NewHandInLink,
) -> Result<LinkRecord, ApiError> {
    app.membership.require(Feature::WithheldVideos)?;
    let downloads_off = new.allow_download != Some(true);
    check_quota(new.quota_bytes)?;
    let expires_at = Some(new.expires_at.unwrap_or_else(|| app.now() + OPEN_FOR_DEFAULT));
    let link = new_link(app, caller, NewShareLink { name: new.name, expires_at, ..NewShareLink::default() }).await?;
    let quota_bytes = Some(new.quota_bytes.unwrap_or(QUOTA_BYTES_DEFAULT));
    let link = LinkRecord { quota_bytes, downloads_off, is_listed: new.listed, ..link };
    let target = CollectionLinkTarget { v: 1, collection_id: id };
    let change = change_of_instructions(app, link.id, new.instructions.as_deref())?;
    let change = change.put(collection_link_key(&link.token), Expect::Absent, &target)?;
    decide(&*app.journal, || async {
        let before = find_managed(app, caller, id).await?;
        Ok::<_, ApiError>(((), Some(with_assignment(app, caller, change.clone(), &before, &link).await?)))
    })
    .await?;
    let noted = NotedChange { kind: ActivityKind::LinkCreated, ..collections::noted("hand-in-link-created", id) };
    app.accounts.note(caller, vec![noted]).await;
    Ok(link)
}

/// Changes an assignment. Its date may have passed.
pub(crate) async fn edit(
    app: &Library,
    caller: &Identity,
    collection: CollectionId,
    id: LinkId,
    patch: HandInLinkPatch,
) -> Result<LinkRecord, ApiError> {
    check_end(patch.expires_at, app.now())?;
    check_quota(patch.quota_bytes)?;
    let name = patch.name.as_deref().map(checked_name).transpose()?;
    let link = decide(&*app.journal, || async {
        let mut change = change_of_instructions(app, id, patch.instructions.as_deref())?;
        let before = find_managed(app, caller, collection).await?;
        let mut link = before.value.assignment(id).ok_or_else(no_assignment)?.clone();
        let has_right = |maker: &Identity| may_collection(maker, Action::Manage, &before.value, app.now());
        let is_open = link.is_live(app.now());
        if is_open && app.accounts.is_unentitled(&link, has_right).await? {
            // A crash has come between the loss of the right and the new address.
            change = with_new_address(change, collection, &mut link)?;
        } else if !is_open && patch.expires_at.is_some() {
            // An address that works again rests on the caller's right, because its maker may have lost theirs.
            link.created_by = caller.user_id();
        }
        if let Some(name) = &name {
            link.name.clone_from(name);
        }
        link.expires_at = patch.expires_at.or(link.expires_at);
        link.quota_bytes = patch.quota_bytes.or(link.quota_bytes);
        link.is_listed = patch.listed.unwrap_or(link.is_listed);
        let change = with_assignment(app, caller, change, &before, &link).await?;
        Ok::<_, ApiError>((link, Some(change)))
    })
    .await?;
    app.accounts.note(caller, vec![collections::noted("hand-in-link-changed", collection)]).await;
    Ok(link)
}

/// Removes an assignment for good. Its videos stay.
pub(crate) async fn end(
    app: &Library,
    caller: &Identity,
    collection: CollectionId,
    id: LinkId,
) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let before = find_managed(app, caller, collection).await?;
        let link = before.value.hand_in_links.iter().find(|link| link.id == id).ok_or_else(no_assignment)?;
        let link = LinkRecord { ended_at: Some(app.now()), ..link.clone() };
        let change = without_records(Change::new(), &link);
        Ok::<_, ApiError>(((), Some(with_assignment(app, caller, change, &before, &link).await?)))
    })
    .await?;
    let noted = collections::noted("hand-in-link-ended", collection);
    app.accounts.note(caller, vec![NotedChange { kind: ActivityKind::AudienceChanged, ..noted }]).await;
    Ok(())
}

/// Deletes as many of a collection's oldest assignments as one change holds.
pub(crate) async fn deletion_of_oldest(app: &Library, before: &Stored<CollectionRecord>) -> Result<Change, ApiError> {
    let mut after = before.value.clone();
    let count = after.hand_in_links.len().min(ASSIGNMENTS_PER_CHANGE);
    let change = after.hand_in_links.drain(..count).fold(Change::new(), |change, link| without_records(change, &link));
    Ok(change.put_collection(&app.store, &*app.journal, before, &mut after).await?)
}

pub(crate) async fn instructions(app: &Library, id: LinkId) -> Result<Option<String>, StoreError> {
    Ok(app.store.get::<InstructionsRecord>(&RecordKey::instructions(id)).await?.map(|stored| stored.value.text))
}

pub(crate) fn no_assignment() -> ApiError {
    ApiError::not_found("There is no such link.")
}

async fn find_managed(
    app: &Library,
    caller: &Identity,
    id: CollectionId,
) -> Result<Stored<CollectionRecord>, ApiError> {
    let stored = collections::find(app, id).await?;
    require_on_collection(caller, Action::Manage, &stored.value, app.now())?;
    Ok(stored)
}

/// Adds a new or changed assignment to the change, with its notices.
async fn with_assignment(
    app: &Library,
    caller: &Identity,
    mut change: Change,
    before: &Stored<CollectionRecord>,
    link: &LinkRecord,
) -> Result<Change, ApiError> {
    let now = app.now();
    let was_open = before.value.assignment(link.id).is_some_and(|former| former.is_live(now));
    if link.is_live(now) && !was_open && !before.value.takes_hand_ins(app.now()) {
        let detail = "The collection is archived or has ended, so it takes no hand-ins. Change that first.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let mut after = before.value.clone();
    if let Some(former) = after.hand_in_links.iter_mut().find(|former| former.id == link.id) {
        former.clone_from(link);
    } else {
        if let Some(removed) = make_room(app, &mut after.hand_in_links)? {
            change = without_records(change, &removed);
        }
        after.hand_in_links.push(link.clone());
    }
    let change =
        change.with_notices(causes::of_assignment(&before.value, link, caller.user_id(), app.now()), app.now())?;
    Ok(change.put_collection(&app.store, &*app.journal, before, &mut after).await?)
}

/// If the list is full, takes an assignment out that is over.
fn make_room(app: &Library, list: &mut Vec<LinkRecord>) -> Result<Option<LinkRecord>, ApiError> {
    let max =
        if app.membership.require(Feature::Assignments).is_ok() { HAND_IN_LINKS_MAX } else { Assignments::FORMER_MAX };
    // An expired assignment still says who is missing, so one that somebody has removed goes first.
    match list.iter().position(|link| link.ended_at.is_some()) {
        Some(place) if list.len() >= max => Ok(Some(list.remove(place))),
        _ => remove_ended(list, max, app.now()),
    }
}

fn without_records(change: Change, link: &LinkRecord) -> Change {
    let change = change.delete(collection_link_key(&link.token), Expect::Anything);
    change.delete(RecordKey::instructions(link.id), Expect::Anything)
}

/// `None` keeps the instructions, and an empty text deletes them.
fn change_of_instructions(app: &Library, id: LinkId, text: Option<&str>) -> Result<Change, ApiError> {
    let Some(text) = text.map(str::trim) else { return Ok(Change::new()) };
    let key = RecordKey::instructions(id);
    if text.is_empty() {
        return Ok(Change::new().delete(key, Expect::Anything));
    }
    if text.chars().count() > INSTRUCTIONS_CHARS_MAX {
        let detail = format!("The instructions have at most {INSTRUCTIONS_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    app.membership.require(Feature::Assignments)?;
    Ok(Change::new().put(key, Expect::Anything, &InstructionsRecord { v: 1, text: text.to_owned() })?)
}

fn check_quota(quota_bytes: Option<u64>) -> Result<(), ApiError> {
    if quota_bytes == Some(0) {
        return Err(ApiError::new(ProblemType::Unprocessable, "`quota_bytes` must be at least 1."));
    }
    Ok(())
}
