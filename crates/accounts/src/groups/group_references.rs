//! Changes the name of a group wherever it appears: in members, leaders, invitations, videos, collections and streams.
//!
//! This takes many commits. Each step can be repeated, so the work can continue after a crash.

use serde::Deserialize;
use triton_api::{
    RecordKind, UserId, VideoId,
    rest::account::{GroupShares, Role},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{PeopleSet, Stored},
};
use triton_records::{CollectionRecord, RecordKey, StreamRecord, VideoRecord};

use crate::{
    Accounts,
    people::users::{self, PEOPLE_PER_CHANGE},
    records::{InvitationRecord, UserRecord},
    routes::invitation_routes::INVITATIONS_MAX,
};

/// The maximum number of videos and collections in one change.
const RECORDS_PER_CHANGE: u32 = 100;
/// A change takes no further records above this size, so that a large one still fits.
const FULL_CHANGE_BYTES: usize = 128 * 1024;
/// The number of titles with which administrators recognise the shares of a group.
const TITLES_MAX: usize = 5;

/// A video, a collection or a stream.
#[derive(Deserialize)]
struct Titled {
    title: String,
}

/// The shares of a group, if it has any.
pub(crate) async fn shares(accounts: &Accounts, name: &str) -> Result<Option<GroupShares>, ApiError> {
    let mut keys = accounts.store().records_shared_with(name, u32::MAX).await?;
    keys.sort_by_key(|key| key.collection_id().is_none());
    let mut titles = Vec::new();
    for key in keys.iter().take(TITLES_MAX) {
        titles.extend(accounts.store().get::<Titled>(key).await?.map(|record| record.value.title));
    }
    Ok((!keys.is_empty()).then_some(GroupShares { count: keys.len(), titles }))
}

/// Gives a group another name. The members have both names for a while, so they never lose access.
pub(crate) async fn rename(accounts: &Accounts, old: &str, new: &str) -> Result<(), ApiError> {
    // A share with the new name shows that an earlier attempt was past this step. Repeating it would let the class wait.
    if accounts.store().records_shared_with(new, 1).await?.is_empty() {
        for id in accounts.store().videos_with_former_audience().await? {
            decide(accounts.journal(), || rename_in_former_audience(accounts, id, old, new)).await?;
        }
    }
    edit_members(accounts, old, |user| user.add_group_name(old, new)).await?;
    replace_in_appointments(accounts, old, Some(new)).await?;
    replace_in_invitations(accounts, old, Some(new)).await?;
    replace_in_shares(accounts, old, Some(new)).await?;
    let members: Vec<UserId> = accounts.members_of(old).await?.iter().map(|user| user.id).collect();
    for ids in members.chunks(PEOPLE_PER_CHANGE) {
        decide(accounts.journal(), || drop_former_name(accounts, ids, old, new)).await?;
    }
    Ok(())
}

async fn rename_in_former_audience(
    accounts: &Accounts,
    id: VideoId,
    old: &str,
    new: &str,
) -> Result<((), Option<Change>), ApiError> {
    let Some(before) = accounts.store().video(id).await? else { return Ok(((), None)) };
    let mut video = before.value.clone();
    video.former_audience.iter_mut().for_each(|former| former.rename_group(old, new));
    let change = Change::new().put_video(accounts.store(), &before, &mut video).await?;
    Ok(((), (video != before.value).then_some(change)))
}

/// The name grants nothing any more, so its members lose nothing with it, and their players continue.
async fn drop_former_name(
    accounts: &Accounts,
    ids: &[UserId],
    old: &str,
    new: &str,
) -> Result<((), Option<Change>), ApiError> {
    let mut change = None::<Change>;
    for id in ids {
        let Some(mut before) = users::find(accounts, *id).await? else { continue };
        let mut user = before.value.clone();
        replace(&mut user.groups, old, Some(new));
        before.value.groups.retain(|group| group != old);
        change = Some(users::with_changed(change.unwrap_or_default(), &before, &mut user, accounts.now())?);
    }
    Ok(((), change))
}

/// Removes a group, so that a later group with its name inherits nothing.
pub(crate) async fn remove(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    replace_in_appointments(accounts, name, None).await?;
    replace_in_invitations(accounts, name, None).await?;
    end_shares(accounts, name).await?;
    edit_members(accounts, name, |user| replace(&mut user.groups, name, None)).await
}

/// Ends the shares of a group, and the links and loans that its members have made as editors.
pub(crate) async fn end_shares(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    replace_in_shares(accounts, name, None).await?;
    // After an interruption, the collections no longer name the group. The members still do.
    for user in accounts.members_of(name).await? {
        if user.role != Role::Viewer {
            accounts.end_unentitled_links_of(user.id).await?;
        }
    }
    Ok(())
}

fn replace(groups: &mut Vec<String>, old: &str, new: Option<&str>) {
    if groups.iter().any(|group| group == old) {
        groups.retain(|group| group != old && Some(group.as_str()) != new);
        groups.extend(new.map(str::to_owned));
        groups.sort();
    }
}

async fn edit_members(accounts: &Accounts, name: &str, edit: impl Fn(&mut UserRecord)) -> Result<(), ApiError> {
    let is_member = |groups: &[String]| groups.iter().any(|group| group == name);
    let members: Vec<UserId> = accounts.members_of(name).await?.iter().map(|user| user.id).collect();
    for ids in members.chunks(PEOPLE_PER_CHANGE) {
        users::edit_many(accounts, ids, |user| {
            // The person may have left the group in the meantime.
            if is_member(&user.groups) {
                edit(user);
            }
            Ok(())
        })
        .await?;
    }
    Ok(())
}

async fn replace_in_appointments(accounts: &Accounts, old: &str, new: Option<&str>) -> Result<(), ApiError> {
    let leaders = accounts.people_in(PeopleSet::Appointed(old)).await?;
    let leaders: Vec<UserId> = leaders.iter().map(|user| user.id).collect();
    for ids in leaders.chunks(PEOPLE_PER_CHANGE) {
        users::edit_many(accounts, ids, |user| {
            for held in user.leads.iter_mut().filter(|held| held.group == old) {
                new.unwrap_or(old).clone_into(&mut held.group);
            }
            user.leads.retain(|held| held.group != old);
            Ok(())
        })
        .await?;
    }
    Ok(())
}

async fn replace_in_invitations(accounts: &Accounts, old: &str, new: Option<&str>) -> Result<(), ApiError> {
    let invitations = accounts.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await?;
    for (key, _) in invitations.iter().filter(|(_, stored)| stored.value.groups.iter().any(|group| group == old)) {
        decide(accounts.journal(), || async {
            let Some(Stored { mut value, revision }) = accounts.store().get::<InvitationRecord>(key).await? else {
                return Ok::<_, ApiError>(((), None));
            };
            replace(&mut value.groups, old, new);
            Ok(((), Some(Change::new().put(key.clone(), Expect::At(revision), &value)?)))
        })
        .await?;
    }
    Ok(())
}

async fn replace_in_shares(accounts: &Accounts, old: &str, new: Option<&str>) -> Result<(), ApiError> {
    let next_change = || async {
        let mut keys = accounts.store().records_shared_with(old, RECORDS_PER_CHANGE).await?;
        // A collection also writes its videos with pending edits, and a change must not name a video twice.
        if let Some(collection) = keys.iter().find(|key| key.collection_id().is_some())
            && !accounts.store().videos_with_former_audience().await?.is_empty()
        {
            keys = vec![collection.clone()];
        }
        let mut change = Change::new();
        for key in keys {
            if change.len_bytes() < FULL_CHANGE_BYTES {
                change = replace_in_record(accounts, change, key, old, new).await?;
            }
        }
        let has_work = change.len_bytes() > 0;
        Ok::<_, ApiError>((has_work, has_work.then_some(change)))
    };
    while decide(accounts.journal(), &next_change).await? {}
    Ok(())
}

/// After a renaming, the same people can watch, so playback addresses stay valid.
async fn replace_in_record(
    accounts: &Accounts,
    change: Change,
    key: RecordKey,
    old: &str,
    new: Option<&str>,
) -> Result<Change, ApiError> {
    let store = accounts.store();
    if key.collection_id().is_some() {
        let Some(mut before) = store.get::<CollectionRecord>(&key).await? else { return Ok(change) };
        let mut after = before.value.clone();
        replace(&mut after.access.groups, old, new);
        replace(&mut after.editors.groups, old, new);
        if new.is_some() {
            before.value.clone_from(&after);
        }
        Ok(change.put_collection(store, accounts.journal(), &before, &mut after).await?)
    } else if key.kind() == RecordKind::Stream {
        let Some(Stored { mut value, revision }) = store.get::<StreamRecord>(&key).await? else { return Ok(change) };
        replace(&mut value.access.groups, old, new);
        Ok(change.put(key, Expect::At(revision), &value)?)
    } else {
        let Some(mut before) = store.get::<VideoRecord>(&key).await? else { return Ok(change) };
        let mut after = before.value.clone();
        replace(&mut after.access.groups, old, new);
        if new.is_some() {
            before.value.clone_from(&after);
        }
        Ok(change.put_video(store, &before, &mut after).await?)
    }
}
