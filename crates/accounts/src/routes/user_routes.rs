//! The API for people.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, HeaderValue, StatusCode, header::LOCATION};
use triton_api::{
    ProblemType, RecordKind, UserId,
    rest::account::{NewUser, User, UserPatch, route},
};
use triton_http::{ApiError, ClientAddress, request::extract::Json};

use super::session_routes::with_cookies;
use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Unaudited,
    identity::{Admin, OwnOrAdmin},
    mail::{check_address, routes::request_address},
    people::users,
    records::{SessionKind, UserRecord},
};

/// Create a person.
///
/// If the installation has no administrator yet, the first person must be one.
#[utoipa::path(
    post, path = route::USERS, tag = "accounts", operation_id = "createUser", request_body = NewUser,
    responses(
        (status = 201, description = "The new person.", body = User,
         headers(("location" = String, description = "The path of the person."))),
        (status = 409, description = "The user name is taken."),
        (status = 422, description = "A name or the password is not allowed."),
    )
)]
pub(super) async fn create_user(
    State(accounts): State<Accounts>,
    _: Admin,
    Json(mut new): Json<NewUser>,
) -> Result<impl IntoResponse, ApiError> {
    new.groups = accounts.meant_groups(&new.groups, &[]).await?;
    let user = users::create(&accounts, new).await?;
    let location = route::USER.replace("{id}", &user.id.to_string());
    let role = Extension(AuditDetail::new(&user.role));
    Ok((StatusCode::CREATED, [(LOCATION, location)], role, Json(accounts.view(&user).await?)))
}

/// Get a person.
#[utoipa::path(
    get, path = route::USER, tag = "accounts", operation_id = "showUser",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The person.", body = User),
        (status = 404, description = "The person does not exist."),
    )
)]
pub(super) async fn show_user(
    State(accounts): State<Accounts>,
    OwnOrAdmin { id, .. }: OwnOrAdmin,
) -> Result<Json<User>, ApiError> {
    let user = users::find(&accounts, id).await?.ok_or_else(|| users::not_found(id))?;
    Ok(Json(accounts.view(&user.value).await?))
}

/// Change a person.
///
/// People can change their own name, password and mail settings. Everything else is for administrators. A new password
/// ends the person's API tokens and playback addresses, and all sessions except the one that sent this request.
#[utoipa::path(
    patch, path = route::USER, tag = "accounts", operation_id = "editUser",
    params(("id" = UserId, Path, description = "The id of the person.")), request_body = UserPatch,
    responses(
        (status = 200, description = "The changed person.", body = User),
        (status = 403, description = "The current password is wrong, or only administrators may do this."),
        (status = 404, description = "The person does not exist."),
        (status = 409, description = "This is the only administrator, or no mail can confirm the address."),
        (status = 422, description = "A name or the password is not allowed."),
        (status = 429, description = "There were too many wrong passwords or new addresses."),
    )
)]
pub(super) async fn edit_user(
    State(accounts): State<Accounts>,
    OwnOrAdmin { id, identity }: OwnOrAdmin,
    client: ClientAddress,
    headers: HeaderMap,
    Json(mut patch): Json<UserPatch>,
) -> Result<Response, ApiError> {
    let is_self = identity.user_id() == Some(id);
    let is_personal =
        patch.role.is_none() && patch.groups.is_none() && patch.disabled.is_none() && patch.quota_bytes.is_none();
    if !(is_self && is_personal) {
        identity.require_admin()?;
    }
    if is_self {
        identity.require_full_access()?;
        if patch.password.is_some() || patch.email.is_some() {
            check_current_password(&accounts, id, client, &headers, patch.current_password.as_deref()).await?;
        }
    }
    let has_new_password = patch.password.is_some();
    let before = accounts.user(id).await?;
    let is_new = |address: &String| is_self && before.as_ref().and_then(|user| user.email.as_ref()) != Some(address);
    let new_address = patch.email.take_if(|address| address.as_ref().is_some_and(is_new)).flatten();
    if let Some(address) = &new_address {
        check_address(address)?;
        accounts.require_mail().await?;
    }
    let notes = mail_notes(id, &patch, is_self);
    let is_only_of_mail =
        UserPatch { email: None, mail_notices: None, language: None, current_password: None, ..patch.clone() }
            == UserPatch::default();
    let mut new_groups = None;
    if let (Some(groups), Some(before)) = (&mut patch.groups, &before) {
        *groups = accounts.meant_groups(groups, &before.groups).await?;
        new_groups = AuditDetail::of_groups(&before.groups, groups);
    }
    let former_role = before.map(|user| user.role);
    // Another request may change the role at the same time, so only the role in this one counts.
    let new_role = patch.role.filter(|role| former_role != Some(*role)).map(|role| AuditDetail::new(&role));
    let mut user = users::edit(&accounts, id, patch).await?;
    accounts.note(&identity, notes).await;
    // The link in the mail depends on the password, so this comes after a new one.
    if let Some(address) = &new_address {
        request_address(&accounts, id, address).await?;
        user.pending_email = new_address;
    }
    // The entry of the request has room for one detail.
    if new_role.is_some()
        && let Some(detail) = new_groups.take()
    {
        accounts.note(&identity, vec![NotedChange::of_groups(id, detail)]).await;
    }
    let cookies =
        if is_self && has_new_password { next_session(&accounts, &identity, &user, &headers).await? } else { None };
    let unaudited = is_only_of_mail.then_some(Extension(Unaudited));
    let response =
        (unaudited, new_role.or(new_groups).map(Extension), Json(accounts.view(&user).await?)).into_response();
    Ok(with_cookies(response, cookies.into_iter().flatten()))
}

/// The entries for the list of changes. They have no addresses, which would outlive the person there.
fn mail_notes(id: UserId, patch: &UserPatch, is_self: bool) -> Vec<NotedChange> {
    let address = patch.email.is_some().then_some("email-changed");
    let notices = (patch.mail_notices.is_some() && !is_self).then_some("mail-notices-changed");
    address.into_iter().chain(notices).map(|event| NotedChange::of_people(event, Some(id), None)).collect()
}

/// The cookies of the session that follows a change of one's own password.
async fn next_session(
    accounts: &Accounts,
    caller: &Identity,
    user: &UserRecord,
    request: &HeaderMap,
) -> Result<Option<[HeaderValue; 2]>, ApiError> {
    // An API token must not lead to a session without a code.
    if user.has_second_factor() && caller.require_person()?.credential.kind() != RecordKind::Session {
        return Ok(None);
    }
    let session = accounts.begin_session(user, SessionKind::Password, request).await?;
    Ok(Some([session, accounts.known_browser_cookie(user, request).await?]))
}

async fn check_current_password(
    accounts: &Accounts,
    id: UserId,
    client: ClientAddress,
    request: &HeaderMap,
    password: Option<&str>,
) -> Result<(), ApiError> {
    let user = accounts.user(id).await?.ok_or_else(|| users::not_found(id))?;
    if user.password_hash.is_none() {
        // Otherwise, people who leave the organisation of the identity provider could keep their access.
        let detail = "You sign in with an identity provider, so you cannot set a password or an address yourself. Ask \
                      another administrator.";
        return Err(ApiError::new(ProblemType::Forbidden, detail));
    }
    accounts.confirm_password(&user, password.unwrap_or_default(), client, request).await
}
