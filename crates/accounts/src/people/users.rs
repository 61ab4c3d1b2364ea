//! Finds, creates, changes and deletes people.

mod lookups;

use jiff::Timestamp;
use triton_api::{
    ProblemCode, ProblemType, UserId,
    rest::{
        account::{NewUser, Role, UserPatch},
        feature::Feature,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, decide},
    store::{PeopleListing, StoreError, Stored},
};
use triton_records::{PositionRecord, RecordKey};

use super::{
    end_access::{end_credentials, end_sessions, with_end_of_credentials, with_end_of_sessions},
    names::{checked_groups, checked_visible_name, cleaned_name, former_name_key, is_reserved, name_key},
    unchosen_audiences,
};
use crate::{
    Accounts, mail, passwords,
    records::{InvitationRecord, NameRecord, ProtectedRecord, UserRecord},
    routes::invitation_routes,
};

/// The maximum number of people.
pub(crate) const USERS_MAX: u32 = 100_000;
/// The number of people that one change creates or edits.
pub(crate) const PEOPLE_PER_CHANGE: usize = 50;
/// The number of watch positions that one change moves to another person.
const POSITIONS_PER_CHANGE: u32 = 50;

pub(crate) async fn find(accounts: &Accounts, id: UserId) -> Result<Option<Stored<UserRecord>>, StoreError> {
    accounts.store().get(&RecordKey::user(id)).await
}

pub(crate) async fn find_by_name(accounts: &Accounts, name: &str) -> Result<Option<UserRecord>, StoreError> {
    // Somebody else may have the same name in its present form, so look for the former one first.
    for key in former_name_key(name).into_iter().chain([name_key(name)]) {
        if let Some(reserved) = accounts.store().get::<NameRecord>(&key).await? {
            return Ok(find(accounts, reserved.value.user_id).await?.map(|user| user.value));
        }
    }
    Ok(None)
}

/// The user name if nobody has it, or else the same name with a number.
pub(crate) async fn free_name(accounts: &Accounts, wanted: &str) -> Result<String, ApiError> {
    let wanted = checked_visible_name(wanted, "user name")?;
    let mut name = wanted.clone();
    for number in 2..=USERS_MAX {
        if !is_reserved(&name) && find_by_name(accounts, &name).await?.is_none() {
            break;
        }
        name = format!("{wanted}{number}");
    }
    Ok(name)
}

/// All people, sorted by name. Only rare work, such as an import, may read this much.
pub(crate) async fn all(accounts: &Accounts) -> Result<Vec<UserRecord>, StoreError> {
    Ok(accounts.store().people(&PeopleListing::default()).await?.0)
}

/// Refuses a new person if the installation has the maximum number of people.
pub(crate) async fn check_room(accounts: &Accounts) -> Result<(), ApiError> {
    if accounts.store().people_count().await? >= USERS_MAX {
        return Err(conflict(format!("There are {USERS_MAX} people already, which is the maximum.")));
    }
    Ok(())
}

/// The identity of a new person at the identity provider.
pub(crate) struct NewIdentity {
    /// The record that connects it to the person.
    pub(crate) key: RecordKey,
    /// See [`UserRecord::needs_claim`].
    pub(crate) needs_claim: bool,
}

/// Creates a person. The first one must be an administrator, and protects the installation.
pub(crate) async fn create(accounts: &Accounts, new: NewUser) -> Result<UserRecord, ApiError> {
    create_with(accounts, new, None, None).await
}

/// Like [`create`], for a person who accepts an invitation or signs in with the identity provider.
pub(crate) async fn create_with(
    accounts: &Accounts,
    new: NewUser,
    invitation: Option<&InvitationRecord>,
    identity: Option<&NewIdentity>,
) -> Result<UserRecord, ApiError> {
    let is_first = !accounts.is_protected().await?;
    if is_first {
        check_first(accounts, new.role)?;
    } else {
        check_room(accounts).await?;
    }
    let name = checked_visible_name(&new.name, "user name")?;
    let display_name = new.display_name.as_deref().map(cleaned_name).transpose()?;
    new.email.as_deref().map(mail::check_address).transpose()?;
    // Check the name before the slow hash. Otherwise, one open invitation could delay all sign-ins.
    if is_reserved(&name) || find_by_name(accounts, &name).await?.is_some() {
        return Err(name_taken(&name));
    }
    let password_hash = match &new.password {
        Some(password) => Some(passwords::hash(password).await?),
        None => None,
    };
    let display_name = display_name.unwrap_or_else(|| name.clone());
    let user = UserRecord {
        password_hash,
        email: new.email.clone(),
        needs_claim: identity.is_some_and(|identity| identity.needs_claim),
        ..UserRecord::new(name, display_name, new.role, checked_groups(&new.groups)?, accounts.now())
    };
    if is_first {
        unchosen_audiences::close(accounts).await?;
    }
    let created = invitation_routes::with_one_use(accounts, invitation, |groups| async {
        let user =
            UserRecord { groups: checked_groups(&groups.unwrap_or_else(|| user.groups.clone()))?, ..user.clone() };
        let mut change = with_new_person(Change::new(), &user)?;
        if let Some(identity) = identity {
            change = change.put(identity.key.clone(), Expect::Absent, &NameRecord { v: 1, user_id: user.id })?;
        }
        if is_first {
            let protected = ProtectedRecord { v: 1, since: user.created_at };
            change = change.put(RecordKey::protected(), Expect::Absent, &protected)?;
        }
        // A conflict leads here again, and these are its lasting causes.
        if is_first && accounts.is_protected().await? {
            return Err(conflict("Somebody else has just created the first administrator."));
        }
        if find_by_name(accounts, &user.name).await?.is_some() {
            return Err(name_taken(&user.name));
        }
        Ok((user, Some(change)))
    });
    let user = created.await?;
    if is_first {
        take_over_history(accounts, user.id).await;
    }
    Ok(user)
}

/// Adds a person to a change, and reserves their user name.
pub(crate) fn with_new_person(change: Change, user: &UserRecord) -> Result<Change, JournalError> {
    let change = change.put(RecordKey::user(user.id), Expect::Absent, user)?;
    change.put(name_key(&user.name), Expect::Absent, &NameRecord { v: 1, user_id: user.id })
}

/// Adds a changed person to a change. Every change of a role, a group or a course has to come through here.
pub(crate) fn with_changed(
    change: Change,
    before: &Stored<UserRecord>,
    user: &mut UserRecord,
    now: Timestamp,
) -> Result<Change, JournalError> {
    user.follow_change(&before.value, now);
    change.put(RecordKey::user(user.id), Expect::At(before.revision), user)
}

fn name_taken(name: &str) -> ApiError {
    conflict(format!("The user name {name} is taken. Choose another one.")).with_code(ProblemCode::NameTaken)
}

/// Gives the watch positions, the saved videos and the pins from the time before accounts to the first administrator. They
/// are the same person.
async fn take_over_history(accounts: &Accounts, id: UserId) {
    let moved = async {
        let prefix = RecordKey::positions_prefix(UserId::LOCAL);
        loop {
            let positions = accounts.store().list::<PositionRecord>(&prefix, POSITIONS_PER_CHANGE).await?;
            let mut change = Change::new();
            for (key, position) in &positions {
                change = change.delete(key.clone(), Expect::Anything);
                if let Some(video) = key.as_str().strip_prefix(&prefix).and_then(|video| video.parse().ok()) {
                    change = change.put(RecordKey::position(id, video), Expect::Anything, &position.value)?;
                }
            }
            if positions.is_empty() {
                break;
            }
            accounts.journal().commit(change).await?;
        }
        for key_of in [RecordKey::saved, RecordKey::history] {
            if let Some(record) = accounts.store().get::<serde_json::Value>(&key_of(UserId::LOCAL)).await? {
                let change = Change::new().delete(key_of(UserId::LOCAL), Expect::Anything);
                accounts.journal().commit(change.put(key_of(id), Expect::Anything, &record.value)?).await?;
            }
        }
        Ok::<_, ApiError>(())
    };
    if let Err(error) = moved.await {
        tracing::warn!(?error, "the first administrator does not get the watch history from before");
    }
}

fn check_first(accounts: &Accounts, role: Role) -> Result<(), ApiError> {
    if role != Role::Admin {
        return Err(conflict("The first person must be an administrator. Create one with the role `admin`."));
    }
    Ok(accounts.membership().require(Feature::Accounts)?)
}

/// Changes a person. `patch.current_password` marks their own change, and the caller has to check it.
pub(crate) async fn edit(accounts: &Accounts, id: UserId, patch: UserPatch) -> Result<UserRecord, ApiError> {
    let display_name = patch.display_name.as_deref().map(cleaned_name).transpose()?;
    let groups = patch.groups.as_deref().map(checked_groups).transpose()?;
    patch.email.as_ref().and_then(Option::as_deref).map(mail::check_address).transpose()?;
    patch.language.as_deref().map(mail::check_language).transpose()?;
    let password_hash = match &patch.password {
        Some(password) => Some(passwords::hash(password).await?),
        None => None,
    };
    let user = decide(accounts.journal(), || async {
        let before = find(accounts, id).await?.ok_or_else(|| not_found(id))?;
        let mut user = before.value.clone();
        user.display_name = display_name.clone().unwrap_or(user.display_name);
        user.groups = groups.clone().unwrap_or(user.groups);
        user.role = patch.role.unwrap_or(user.role);
        user.quota_bytes = patch.quota_bytes.unwrap_or(user.quota_bytes);
        user.disabled = patch.disabled.unwrap_or(user.disabled);
        user.password_link = user.password_link.filter(|_| !user.disabled);
        user.language = patch.language.clone().or(user.language);
        if let Some(email) = patch.email.clone() {
            user.is_email_self_chosen &= user.email == email;
            (user.email, user.pending_email) = (email, None);
        }
        if let Some(choice) = patch.mail_notices {
            user.choose_mail_notices(choice);
        }
        if let Some(hash) = &password_hash {
            user.set_password(hash.clone());
            if patch.current_password.is_none() {
                user.forget_self_chosen_email();
                user.forget_wrong_codes();
            }
        }
        let mut change = with_changed(Change::new(), &before, &mut user, accounts.now())?;
        if before.value.is_active_admin() && !user.is_active_admin() {
            change = require_other_admin(accounts, &[id], change).await?;
        }
        if password_hash.is_some() {
            change = with_end_of_credentials(accounts, id, change).await?;
        } else if user.disabled {
            change = with_end_of_sessions(accounts, id, change).await?;
        }
        Ok::<_, ApiError>((user, Some(change)))
    })
    .await?;
    // Another request may have created a session or a token at the same moment.
    if password_hash.is_some() {
        end_credentials(accounts, id).await?;
    } else if user.disabled {
        end_sessions(accounts, id).await?;
    }
    if user.disabled || patch.role.is_some() || patch.groups.is_some() {
        accounts.end_unentitled_links_of(id).await?;
    }
    Ok(user)
}

/// Changes up to [`PEOPLE_PER_CHANGE`] people in one commit, and returns those who still exist.
pub(crate) async fn edit_many(
    accounts: &Accounts,
    ids: &[UserId],
    edit: impl Fn(&mut UserRecord) -> Result<(), ApiError>,
) -> Result<Vec<UserRecord>, ApiError> {
    decide(accounts.journal(), || async {
        let (mut change, mut people, mut demotes_admin) = (None::<Change>, Vec::new(), false);
        for id in ids {
            let Some(before) = find(accounts, *id).await? else { continue };
            let mut user = before.value.clone();
            edit(&mut user)?;
            if user != before.value {
                demotes_admin |= before.value.is_active_admin() && !user.is_active_admin();
                change = Some(with_changed(change.unwrap_or_default(), &before, &mut user, accounts.now())?);
            }
            people.push(user);
        }
        if demotes_admin {
            change = Some(require_other_admin(accounts, ids, change.unwrap_or_default()).await?);
        }
        Ok((people, change))
    })
    .await
}

/// Deletes a person, and ends their share links. Their videos belong to the administrators from then on.
pub(crate) async fn delete(accounts: &Accounts, id: UserId) -> Result<(), ApiError> {
    let is_active_admin = find(accounts, id).await?.is_some_and(|user| user.value.is_active_admin());
    if is_active_admin {
        // Check this before anything is changed.
        require_other_admin(accounts, &[id], Change::new()).await?;
    }
    // End the links and delete the other records before the person, so that a failed request can be repeated. The
    // second calls concern those that were created meanwhile.
    accounts.end_links_of(id).await?;
    accounts.delete_records_of(id).await?;
    decide(accounts.journal(), || async {
        let Stored { value: user, revision } = find(accounts, id).await?.ok_or_else(|| not_found(id))?;
        let mut change = Change::new().delete(RecordKey::user(id), Expect::At(revision));
        // So the person can get a new account with the same name and identity.
        for (key, _) in accounts.store().reservations_of::<NameRecord>(id).await? {
            change = change.delete(key, Expect::Anything);
        }
        change = user.platforms.iter().fold(change, |change, known| change.delete(known.key(), Expect::Anything));
        if user.is_active_admin() {
            change = require_other_admin(accounts, &[id], change).await?;
        }
        Ok::<_, ApiError>(((), Some(change)))
    })
    .await?;
    accounts.end_links_of(id).await?;
    accounts.delete_records_of(id).await
}

/// Makes a change depend on the existence of another administrator.
async fn require_other_admin(accounts: &Accounts, ids: &[UserId], change: Change) -> Result<Change, ApiError> {
    let other = accounts.admin_except(ids).await?.ok_or_else(only_admin)?;
    Ok(change.require(RecordKey::user(other.value.id), Expect::At(other.revision)))
}

pub(crate) fn only_admin() -> ApiError {
    conflict("This is the only administrator. Make somebody else an administrator first.")
        .with_code(ProblemCode::LastAdministrator)
}

pub(crate) fn not_found(id: UserId) -> ApiError {
    ApiError::not_found(format!("There is no person {id}."))
}

fn conflict(detail: impl Into<String>) -> ApiError {
    ApiError::new(ProblemType::Conflict, detail)
}

#[cfg(test)]
mod tests;
