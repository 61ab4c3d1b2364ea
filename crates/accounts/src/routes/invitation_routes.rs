//! The API for invitations, with which people create their own accounts.

use std::sync::Arc;

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode};
use jiff::SignedDuration;
use serde::Deserialize;
use triton_api::{
    InvitationId, Page, ProblemType, UnknownFields, UserId,
    rest::{
        account::{AcceptedInvitation, Invitation, NewInvitation, NewUser, OpenInvitation, Role, SessionInfo, route},
        activity::ActivityKind,
        feature::Feature,
        people::INVITATION_USES_MAX,
        taking_part::Requester,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::Stored,
};
use triton_records::RecordKey;
use utoipa::IntoParams;

use super::session_routes::signed_in;
use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Person, Unaudited,
    identity::group_authority::GroupAuthority,
    links,
    mail::{self, Letter, limits::Counted},
    people::{
        names::checked_groups,
        users::{self, create_with, free_name},
    },
    records::{InvitationRecord, UserRecord},
};

/// The time for which an invitation is valid by default.
const VALID_FOR: SignedDuration = SignedDuration::from_hours(7 * 24);
/// The longest time for which an invitation can be valid.
const VALID_FOR_MAX: SignedDuration = SignedDuration::from_hours(90 * 24);
/// The maximum number of open invitations.
pub(crate) const INVITATIONS_MAX: u32 = 1_000;
/// The maximum number of open invitations of one group leader, so that some are left for others.
const LEADER_INVITATIONS_MAX: usize = 20;
/// The maximum number of people who can accept the invitation of a group leader.
const LEADER_USES_MAX: u32 = 100;
/// The number of conflicts that an acceptance survives, in addition to one for each use of the invitation.
const OTHER_CONFLICTS_MAX: u32 = 8;

pub(super) async fn view(
    accounts: &Accounts,
    headers: &HeaderMap,
    record: &InvitationRecord,
) -> Result<Invitation, ApiError> {
    Ok(Invitation {
        id: record.id,
        url: accounts.page_address(headers, &record.path()),
        role: record.role,
        groups: record.groups.clone(),
        expires_at: record.expires_at,
        created_at: record.created_at,
        uses_max: record.uses_max.unwrap_or(1),
        uses: record.uses,
        email: record.email.clone(),
        mail_state: accounts.mail_state_of(record).await?,
        requester: record.requester.clone(),
    })
}

/// List the open invitations.
///
/// The leaders of groups get only their own.
#[utoipa::path(
    get, path = route::INVITATIONS, tag = "accounts", operation_id = "listInvitations",
    responses(
        (status = 200, description = "The invitations, oldest first.", body = Page<Invitation>),
        (status = 403, description = "Only administrators and the leaders of a group can invite people."),
    )
)]
pub(super) async fn list_invitations(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    headers: HeaderMap,
) -> Result<Json<Page<Invitation>>, ApiError> {
    let mut items = Vec::new();
    for record in open_invitations(&accounts, &authority).await? {
        items.push(view(&accounts, &headers, &record).await?);
    }
    Ok(Json(Page { items, next_cursor: None }))
}

async fn open_invitations(accounts: &Accounts, authority: &GroupAuthority) -> Result<Vec<InvitationRecord>, ApiError> {
    let mut open = Vec::new();
    for (_, Stored { value, .. }) in accounts.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await? {
        if is_in_charge(authority, &value) && accounts.invitation_works(&value).await? {
            open.push(value);
        }
    }
    Ok(open)
}

/// Leaders must not see the invitation of an administrator, because it also adds existing accounts.
fn is_in_charge(authority: &GroupAuthority, invitation: &InvitationRecord) -> bool {
    match authority {
        GroupAuthority::Admin => true,
        GroupAuthority::Leader(held) => held.iter().any(|held| invitation.appointment.as_ref() == Some(&held.id)),
    }
}

/// Checks the invitation of a leader, and returns the id of their appointment. Administrators need none.
async fn appointment_for(
    accounts: &Accounts,
    authority: &GroupAuthority,
    new: &NewInvitation,
    groups: &[String],
) -> Result<Option<String>, ApiError> {
    if matches!(authority, GroupAuthority::Admin) {
        return Ok(None);
    }
    let (Role::Viewer, [group]) = (new.role, groups) else {
        return Err(ApiError::new(ProblemType::Forbidden, "You can invite only viewers, to one group that you lead."));
    };
    let appointment = authority.over_group(group)?.map(|appointment| appointment.id.clone());
    if new.uses_max > Some(LEADER_USES_MAX) {
        let detail = format!("You can invite at most {LEADER_USES_MAX} people with one link.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let count = open_invitations(accounts, authority).await?.len();
    links::check_limit(count, LEADER_INVITATIONS_MAX, false, "open invitations of yours", "Withdraw some first.")?;
    Ok(appointment)
}

async fn check_mail(accounts: &Accounts, caller: &Identity, address: &str) -> Result<(), ApiError> {
    mail::check_address(address)?;
    accounts.require_mail().await?;
    match caller.user_id().filter(|_| !caller.is_admin()) {
        Some(leader) => accounts.mail_limits().count(Counted::InvitationsBy(leader), accounts.now()).await,
        None => Ok(()),
    }
}

/// The entry in the list of changes for a leader's invitation. It names the group.
fn of_leader(event: &'static str, kind: ActivityKind, invitation: &InvitationRecord) -> Vec<NotedChange> {
    vec![NotedChange { kind, ..NotedChange::of_people(event, None, invitation.groups.first().map(AuditDetail::new)) }]
}

/// Invite people.
///
/// Send the address in the answer to the people. `uses_max` of them can create an account with it. The invitation of a
/// group's leader never changes an existing account.
#[utoipa::path(
    post, path = route::INVITATIONS, tag = "accounts", operation_id = "createInvitation", request_body = NewInvitation,
    responses(
        (status = 201, description = "The new invitation.", body = Invitation),
        (status = 403, description = "Only administrators can invite anybody. Leaders can invite viewers to one of their groups."),
        (status = 409, description = "There is no administrator yet, there are too many open invitations, no mail can be sent, or a service runs an older version."),
        (status = 429, description = "The leader has mailed 50 invitations within an hour."),
        (status = 422, description = "A group, the end, the address or the number of uses is not allowed."),
    )
)]
pub(super) async fn create_invitation(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    identity: Identity,
    headers: HeaderMap,
    Json(new): Json<NewInvitation>,
) -> Result<Response, ApiError> {
    let record = invite(&accounts, &authority, &identity, new, None, Change::new()).await?;
    let invitation = Json(view(&accounts, &headers, &record).await?);
    if record.appointment.is_some() {
        accounts.note(&identity, of_leader("group-invitation-created", ActivityKind::InvitationCreated, &record)).await;
        return Ok((StatusCode::CREATED, Extension(Unaudited), invitation).into_response());
    }
    Ok((StatusCode::CREATED, Extension(AuditDetail::new(&record.role)), invitation).into_response())
}

/// Creates an invitation, and commits `change` with it.
pub(super) async fn invite(
    accounts: &Accounts,
    authority: &GroupAuthority,
    identity: &Identity,
    new: NewInvitation,
    requester: Option<Requester>,
    change: Change,
) -> Result<InvitationRecord, ApiError> {
    let now = accounts.now();
    let expires_at = new.expires_at.unwrap_or(now + VALID_FOR);
    if expires_at <= now || expires_at > now + VALID_FOR_MAX {
        let detail = "`expires_at` must be in the future, but not more than 90 days ahead.";
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    if !accounts.is_protected().await? {
        let detail = "Create the first administrator before you invite people.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    match new.uses_max {
        None | Some(1) => {}
        Some(2..=INVITATION_USES_MAX) => accounts.membership().require(Feature::SharedInvitations)?,
        Some(_) => {
            let detail = format!("`uses_max` must be a number from 1 to {INVITATION_USES_MAX}.");
            return Err(ApiError::new(ProblemType::Unprocessable, detail));
        }
    }
    let groups = accounts.meant_groups(&new.groups, &[]).await?;
    let appointment = appointment_for(accounts, authority, &new, &groups).await?;
    if let Some(address) = &new.email {
        check_mail(accounts, identity, address).await?;
    }
    let id = InvitationId::generate();
    let mail = new.email.is_some().then(|| Letter::Invitation { id }.record(now));
    let record = InvitationRecord {
        v: 1,
        id,
        secret: links::new_secret(),
        role: new.role,
        groups: checked_groups(&groups)?,
        uses_max: new.uses_max,
        uses: 0,
        email: new.email,
        mail_id: mail.as_ref().map(|mail| mail.id.clone()),
        is_mailed: false,
        requester,
        created_by: identity.user_id(),
        appointment,
        expires_at,
        created_at: now,
        rest: UnknownFields::new(),
    };
    let open = accounts.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await?;
    let mut change = change.put(RecordKey::invitation(record.id), Expect::Absent, &record)?;
    let expired: Vec<_> = open.iter().filter(|(_, record)| record.value.expires_at <= now).collect();
    let max = INVITATIONS_MAX as usize;
    links::check_limit(open.len(), max, !expired.is_empty(), "open invitations", "Withdraw some first.")?;
    for (key, _) in expired.into_iter().take(100) {
        change = change.delete(key.clone(), Expect::Anything);
    }
    if let Some(mail) = &mail {
        change = change.with_message(mail)?;
    }
    accounts.journal().commit(change).await?;
    Ok(record)
}

/// Parameters of a request for an invitation.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct InvitationQuery {
    /// A user name that the invited person would like to have.
    #[serde(default)]
    #[param(
        min_length = 1,
        max_length = 64,
        pattern = r"^[^\x00-\x1f\x7f-\x9f]*[^\s\x00-\x1f\x7f-\x9f][^\x00-\x1f\x7f-\x9f]*$"
    )]
    name: Option<String>,
}

/// Get an invitation.
///
/// With `name`, the answer also says if this user name is free.
#[utoipa::path(
    get, path = route::INVITATION, tag = "accounts", operation_id = "showInvitation",
    params(("token" = String, Path, description = "The last part of the invitation's address."), InvitationQuery),
    responses(
        (status = 200, description = "The invitation.", body = OpenInvitation),
        (status = 404, description = "The invitation has expired, or was accepted or withdrawn."),
        (status = 422, description = "The user name is not allowed."),
    )
)]
pub(super) async fn show_invitation(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
    Query(query): Query<InvitationQuery>,
) -> Result<Json<OpenInvitation>, ApiError> {
    let InvitationRecord { created_by, role, groups, expires_at, requester, .. } = find(&accounts, &token).await?.value;
    let invited_by = match created_by {
        Some(id) => accounts.user(id).await?.and_then(|user| user.chosen_name()),
        None => None,
    };
    let free_name = match query.name {
        Some(name) => Some(free_name(&accounts, &name).await?),
        None => None,
    };
    let requested_name = requester.map(|requester| requester.name);
    Ok(Json(OpenInvitation { invited_by, role, groups, expires_at, requested_name, free_name }))
}

/// Accept an invitation.
///
/// This creates an account and signs the person in.
#[utoipa::path(
    post, path = route::INVITATION, tag = "accounts", operation_id = "acceptInvitation",
    params(("token" = String, Path, description = "The last part of the invitation's address.")),
    request_body = AcceptedInvitation,
    responses(
        (status = 201, description = "The person has an account and is signed in.", body = SessionInfo,
         headers(("set-cookie" = String, description = "The session."))),
        (status = 403, description = "The page was opened without TLS, so the browser would not keep the session."),
        (status = 404, description = "The invitation has expired, or was accepted or withdrawn."),
        (status = 409, description = "The user name is taken."),
        (status = 422, description = "A name or the password is not allowed."),
    )
)]
pub(super) async fn accept_invitation(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
    headers: HeaderMap,
    Json(accepted): Json<AcceptedInvitation>,
) -> Result<Response, ApiError> {
    accounts.check_tls(&headers)?;
    let invitation = find(&accounts, &token).await?.value;
    let AcceptedInvitation { name, password, display_name } = accepted;
    let (role, groups) = (invitation.role, invitation.groups.clone());
    let new = NewUser { name, password: Some(password), display_name, role, groups, email: invitation.trusted_email() };
    let user = create_with(&accounts, new, Some(&invitation), None).await?;
    audit_acceptance(&accounts, &user, invitation.created_by).await;
    // If somebody else is still signed in to this browser, that person has not accepted anything.
    Ok((StatusCode::CREATED, Extension(Unaudited), signed_in(&accounts, &user, None, &headers).await?).into_response())
}

/// Adds the role and the groups of an invitation to an existing account. The role never becomes lower. If nothing
/// changes, the invitation stays open, because it was probably meant for somebody else. `is_allowed` is true if the
/// person may sign in without an invitation.
pub(super) async fn accept_with_account(
    accounts: &Accounts,
    id: UserId,
    invitation: &InvitationRecord,
    is_allowed: bool,
) -> Result<(), ApiError> {
    // Otherwise, a leader could draw any viewer into their group, and then open the account with a password link.
    if invitation.appointment.is_some() {
        return Ok(());
    }
    let accepted = with_one_use(accounts, Some(invitation), |invited_groups| async move {
        let Some(stored) = users::find(accounts, id).await? else { return Ok((None, None)) };
        let before = &stored.value;
        let role = before.role.max(invitation.role);
        let groups = checked_groups(&[&before.groups[..], &invited_groups.unwrap_or_default()].concat())?;
        let has_access = is_allowed || !before.needs_claim;
        let adds_nothing = has_access && role == before.role && groups == before.groups;
        // Otherwise, a former administrator could return with the invitation of a pupil.
        let returns_with_more = !has_access && role > invitation.role;
        if before.disabled || adds_nothing || returns_with_more {
            return Ok((None, None));
        }
        let mut user = UserRecord { role, groups, needs_claim: before.needs_claim && is_allowed, ..before.clone() };
        let change = users::with_changed(Change::new(), &stored, &mut user, accounts.now())?;
        Ok::<_, ApiError>((Some(user), Some(change)))
    })
    .await?;
    if let Some(user) = accepted {
        audit_acceptance(accounts, &user, invitation.created_by).await;
    }
    Ok(())
}

/// Like [`triton_metadata::journal::decide`], and the same commit counts one use of the invitation, if there is one.
/// `decision` gets its present groups unless it has none, because a group may have been renamed in the meantime.
///
/// A whole class accepts at the same moment. A conflict on the invitation means that somebody else has succeeded, so
/// this tries again until no use is left.
pub(crate) async fn with_one_use<T, F>(
    accounts: &Accounts,
    invitation: Option<&InvitationRecord>,
    decision: impl Fn(Option<Vec<String>>) -> F,
) -> Result<T, ApiError>
where
    F: Future<Output = Result<(T, Option<Change>), ApiError>>,
{
    let key = invitation.map(|invitation| RecordKey::invitation(invitation.id));
    let has_groups = invitation.is_some_and(|invitation| !invitation.groups.is_empty());
    let mut conflicts_left = OTHER_CONFLICTS_MAX + invitation.and_then(|invitation| invitation.uses_max).unwrap_or(0);
    loop {
        let present = match &key {
            Some(key) => Some((key, accounts.store().get::<InvitationRecord>(key).await?.ok_or_else(absent)?)),
            None => None,
        };
        if let Some((_, stored)) = &present
            && !accounts.invitation_works(&stored.value).await?
        {
            return Err(absent());
        }
        let groups = present.as_ref().filter(|_| has_groups).map(|(_, stored)| stored.value.groups.clone());
        let (answer, change) = decision(groups).await?;
        let Some(mut change) = change else { return Ok(answer) };
        if let Some((key, Stored { mut value, revision })) = present {
            value.uses += 1;
            change = if value.uses < value.uses_max.unwrap_or(1) {
                change.put(key.clone(), Expect::At(revision), &value)?
            } else {
                change.delete(key.clone(), Expect::At(revision))
            };
        }
        match accounts.journal().commit(change).await {
            Ok(_) => return Ok(answer),
            Err(JournalError::Conflict { .. }) if conflicts_left > 0 => conflicts_left -= 1,
            Err(error) => return Err(error.into()),
        }
    }
}

/// Tells the audit log who has accepted an invitation, and who had created it. The account exists already, so errors
/// must not end the request.
pub(super) async fn audit_acceptance(accounts: &Accounts, user: &UserRecord, created_by: Option<UserId>) {
    let creator = match created_by {
        Some(id) => accounts.user(id).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "the audit log lacks the person who created an invitation");
            None
        }),
        None => None,
    };
    let creator = creator.map(|creator| AuditDetail::new(&creator.name));
    let person = Identity::Person(Arc::new(Person::new(user.clone(), Vec::new(), RecordKey::user(user.id))));
    accounts.audit(&person, "POST", route::INVITATION, None, creator.as_ref()).await;
}

/// Withdraw an invitation.
#[utoipa::path(
    delete, path = route::INVITATION, tag = "accounts", operation_id = "deleteInvitation",
    params(("token" = String, Path, description = "The id of the invitation.")),
    responses(
        (status = 204, description = "Nobody can accept the invitation any more."),
        (status = 403, description = "Only administrators and the leaders of a group can do this."),
        (status = 404, description = "The invitation does not exist, or the leader did not create it."),
    )
)]
pub(super) async fn delete_invitation(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    identity: Identity,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    let key = RecordKey::invitation(id.parse().map_err(|_| absent())?);
    let stored = accounts.store().get::<InvitationRecord>(&key).await?;
    let record = stored.filter(|stored| is_in_charge(&authority, &stored.value)).ok_or_else(absent)?.value;
    accounts.journal().commit(Change::new().delete(key, Expect::Anything)).await?;
    if record.appointment.is_some() {
        accounts.note(&identity, of_leader("group-invitation-withdrawn", ActivityKind::PersonChanged, &record)).await;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Finds the open invitation of a token: its id, followed by its secret.
pub(super) async fn find(accounts: &Accounts, token: &str) -> Result<Stored<InvitationRecord>, ApiError> {
    let (id, given) = links::split_token(token).ok_or_else(absent)?;
    let invitation = accounts.store().get::<InvitationRecord>(&RecordKey::invitation(id)).await?.ok_or_else(absent)?;
    let is_open =
        links::is_same_secret(given, &invitation.value.secret) && accounts.invitation_works(&invitation.value).await?;
    if is_open { Ok(invitation) } else { Err(absent()) }
}

fn absent() -> ApiError {
    ApiError::not_found("This invitation has expired, or it is used up. Ask for a new one.")
}
