//! Finds, checks and renames groups.
//!
//! People and shares refer to a group by its name. A group without members has a record of its own, or only
//! shares. In the second case, its name is free, and other spellings do not lead to it.

pub(crate) mod group_cells;
mod group_changes;
pub(crate) mod group_references;

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{ProblemType, rest::account::Group};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use crate::{
    Accounts, AuditDetail, Identity, NotedChange,
    people::names::{group_look, spelled_groups},
    records::{GroupRecord, InvitationRecord},
    routes::invitation_routes::INVITATIONS_MAX,
    single_sign_on::Provider,
};

/// The maximum number of groups that administrators have created or renamed.
const GROUP_RECORDS_MAX: u32 = 10_000;
const FORMER_NAMES_MAX: usize = 3;

/// Gives a group another name. The caller deletes the record of the old one, which marks the renaming as unfinished.
pub(crate) async fn rename(accounts: &Accounts, group: &Group, new: &str) -> Result<(), ApiError> {
    decide(accounts.journal(), || async { Ok::<_, ApiError>(((), begin_renaming(accounts, group, new).await?)) })
        .await?;
    group_references::rename(accounts, &group.name, new).await
}

/// The change that reserves the new name. Returns `None` if an interrupted request has done that.
async fn begin_renaming(accounts: &Accounts, group: &Group, new: &str) -> Result<Option<Change>, ApiError> {
    let old = &group.name;
    let stored = accounts.store().get::<GroupRecord>(&key(old)).await?;
    if stored.as_ref().is_some_and(|stored| stored.value.renamed_to.as_deref() == Some(new)) {
        return Ok(None);
    }
    if group.from_provider {
        return Err(conflict(format!(
            "The group \"{old}\" comes from the identity provider, so it cannot be renamed here."
        )));
    }
    check_not_renaming(accounts, old).await?;
    check_free(accounts, new, Some(old)).await?;
    if !accounts.store().records_shared_with(new, 1).await?.is_empty() {
        return Err(conflict(format!(
            "Videos or collections are still shared with an earlier group \"{new}\". Choose another name. To end these \
             shares, delete that group."
        )));
    }
    let expected = Expect::unchanged(stored.as_ref());
    let earlier = stored.into_iter().flat_map(|stored| stored.value.former_names);
    let former_names = std::iter::once(old.clone()).chain(earlier).take(FORMER_NAMES_MAX).collect();
    let change = Change::new().put(key(old), expected, &record(old, Some(new)))?;
    Ok(Some(change.put(key(new), Expect::Absent, &GroupRecord { former_names, ..record(new, None) })?))
}

/// The groups that have a record, members, leaders or an open invitation.
pub(crate) async fn all(accounts: &Accounts) -> Result<BTreeMap<String, Group>, ApiError> {
    groups_with(accounts, |_| true).await
}

/// Like [`all`], but only the invitations for which `counts` is true name groups.
pub(crate) async fn groups_with(
    accounts: &Accounts,
    counts: fn(&InvitationRecord) -> bool,
) -> Result<BTreeMap<String, Group>, ApiError> {
    let (invitations, now) =
        (accounts.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await?, accounts.now());
    let open = invitations.into_iter().map(|(_, stored)| stored.value).filter(|record| record.expires_at > now);
    let names = records(accounts).await?.into_iter().map(|record| record.name);
    let names = names.chain(open.filter(counts).flat_map(|invitation| invitation.groups));
    let mut groups: BTreeMap<String, Group> = names.map(|name| (name.clone(), empty(name))).collect();
    let provider_sets_groups = accounts.provider().is_some_and(Provider::sets_groups);
    for count in accounts.store().group_counts().await? {
        let group = groups.entry(count.name).or_insert_with_key(|name| empty(name.clone()));
        group.members = count.active as usize;
        group.from_provider = provider_sets_groups && count.has_provider_members;
    }
    for (name, leader) in accounts.store().group_leaders().await? {
        groups.entry(name).or_insert_with_key(|name| empty(name.clone())).leaders.push(leader);
    }
    Ok(groups)
}

pub(crate) async fn find(accounts: &Accounts, name: &str) -> Result<Group, ApiError> {
    let has_shares = !accounts.store().records_shared_with(name, 1).await?.is_empty();
    let group = all(accounts).await?.remove(name).or_else(|| has_shares.then(|| empty(name.to_owned())));
    group.ok_or_else(|| ApiError::not_found("There is no group with this name."))
}

pub(crate) fn empty(name: String) -> Group {
    Group { name, members: 0, from_provider: false, shares: None, leaders: Vec::new() }
}

pub(crate) async fn records(accounts: &Accounts) -> Result<Vec<GroupRecord>, ApiError> {
    // A renaming has two records for a while.
    let records = accounts.store().list::<GroupRecord>("group/", 2 * GROUP_RECORDS_MAX).await?;
    Ok(records.into_iter().map(|(_, stored)| stored.value).collect())
}

/// Checks that another group can have this name. A group that is `renamed` may change its spelling.
pub(crate) async fn check_free(accounts: &Accounts, name: &str, renamed: Option<&str>) -> Result<(), ApiError> {
    let (existing, look) = (accounts.existing_groups().await?, group_look(name));
    if let Some(other) = existing.iter().find(|other| Some(other.as_str()) != renamed && group_look(other) == look) {
        return Err(conflict(format!("There is a group \"{other}\" already. Choose another name.")));
    }
    let others = records(accounts).await?.into_iter().filter(|record| Some(record.name.as_str()) != renamed);
    if others.count() >= GROUP_RECORDS_MAX as usize {
        return Err(conflict(format!(
            "There are {GROUP_RECORDS_MAX} groups, which is the maximum. Delete some first."
        )));
    }
    Ok(())
}

/// Refuses a group whose name is about to change, or to pass to another group.
pub(crate) async fn check_settled(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    accounts.check_unlocked(&[name]).await?;
    check_not_renaming(accounts, name).await
}

/// Refuses a group that is the source or the target of an unfinished renaming.
pub(crate) async fn check_not_renaming(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    for GroupRecord { name: old, renamed_to, .. } in records(accounts).await? {
        if let Some(new) = renamed_to.filter(|new| old == name || new == name) {
            return Err(conflict(format!("Renaming \"{old}\" to \"{new}\" has not finished. Repeat that first.")));
        }
    }
    Ok(())
}

pub(crate) fn key(name: &str) -> RecordKey {
    RecordKey::group(&blake3::hash(name.as_bytes()).to_hex())
}

pub(crate) fn record(name: &str, renamed_to: Option<&str>) -> GroupRecord {
    GroupRecord { v: 1, name: name.to_owned(), renamed_to: renamed_to.map(str::to_owned), former_names: Vec::new() }
}

pub(crate) async fn note(accounts: &Accounts, who: &Identity, event: &'static str, detail: &str) {
    accounts.note(who, vec![NotedChange::of_people(event, None, Some(AuditDetail::new(&detail)))]).await;
}

pub(crate) fn conflict(detail: String) -> ApiError {
    ApiError::new(ProblemType::Conflict, detail)
}

impl Accounts {
    /// The groups that somebody means with these typed names. A video that is shared with another spelling of a group
    /// would reach nobody. `kept` are the groups that the person or the video already has.
    pub async fn meant_groups(&self, typed: &[String], kept: &[String]) -> Result<Vec<String>, ApiError> {
        let new: Vec<&str> = typed.iter().filter(|group| !kept.contains(group)).map(String::as_str).collect();
        if new.is_empty() {
            return spelled_groups(typed, kept, &BTreeSet::new());
        }
        self.check_unlocked(&new).await?;
        let existing = self.existing_groups().await?;
        spelled_groups(typed, kept, &existing)
    }

    /// The names that these groups had before. Other groups may have them now.
    pub async fn former_names(&self, groups: &[String]) -> Result<Vec<String>, ApiError> {
        let keys: Vec<RecordKey> = groups.iter().map(|name| key(name)).collect();
        let records = self.store().get_many::<GroupRecord>(&keys).await?;
        Ok(records.into_iter().flat_map(|record| record.former_names).collect())
    }

    /// The names of all groups, without those of which only shares are left.
    pub(crate) async fn existing_groups(&self) -> Result<BTreeSet<String>, ApiError> {
        Ok(all(self).await?.into_keys().collect())
    }
}
