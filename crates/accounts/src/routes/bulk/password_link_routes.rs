//! The API for links with which people choose a password.
//!
//! No record contains the secret of a link. It is derived from the installation's key and the person's record, which
//! includes the present password. So any new password ends the link, and an export or a backup reveals none.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode};
use triton_api::{
    ProblemType, UserId,
    rest::{
        account::SessionInfo,
        people::{ChosenPassword, OpenPasswordLink, PasswordLink, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use crate::{
    Accounts, Identity, NotedChange, Unaudited,
    identity::group_authority::GroupAuthority,
    links,
    mail::Purpose,
    passwords,
    people::{
        end_access::{end_credentials, with_end_of_credentials},
        users,
    },
    records::{PasswordLinkRecord, UserRecord},
    routes::session_routes::{session_info, signed_in},
};

/// Create a link with which a person chooses a password.
///
/// It works once, for 14 days, and replaces an earlier link. The present password works until the person uses the link.
///
/// The leaders of a group can do this for its members who are viewers with a password. They must lead all the person's groups,
/// and manage everything that the person has handed in or got by name. The person must be in no course of a learning platform.
/// Otherwise, leaders can only mail a link.
#[utoipa::path(
    post, path = route::USER_PASSWORD_LINK, tag = "accounts", operation_id = "createPasswordLink",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 201, description = "The new link.", body = PasswordLink),
        (status = 403, description = "Only administrators and the leaders of all the person's groups can do this, and only for other people."),
        (status = 404, description = "The person does not exist."),
        (status = 409, description = "The person is disabled."),
    )
)]
pub(crate) async fn create_password_link(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    identity: Identity,
    Path(id): Path<UserId>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ApiError> {
    // Otherwise, an open browser would be enough to change the password, without knowing the present one.
    if identity.user_id() == Some(id) {
        return Err(ApiError::new(ProblemType::Forbidden, "Change your own password under Your account."));
    }
    let person = accounts.user(id).await?;
    let is_leader = authority.over_password(person.as_ref())?.is_some();
    if is_leader
        && let Some(person) = &person
        && !accounts.is_only_led_by(person, identity.user_id()).await?
    {
        let detail = "This person has access to more than the groups that you lead, and the link would open all of it. \
                      Send them a link by e-mail, or ask an administrator.";
        return Err(ApiError::new(ProblemType::Forbidden, detail));
    }
    let ids = [id];
    let changed = users::edit_many(&accounts, &ids, |user| {
        let appointment = authority.over_password(Some(&*user))?.map(|appointment| appointment.id.clone());
        if user.disabled {
            return Err(ApiError::new(ProblemType::Conflict, "This person is disabled. Enable the account first."));
        }
        user.password_link =
            Some(PasswordLinkRecord { appointment, ..PasswordLinkRecord::new(identity.user_id(), accounts.now()) });
        Ok(())
    });
    let user = changed.await?.pop().ok_or_else(|| users::not_found(id))?;
    accounts.note(&identity, vec![NotedChange::of_people("password-link-created", Some(id), None)]).await;
    Ok((StatusCode::CREATED, Extension(Unaudited), Json(view(&accounts, &headers, &user).await?)))
}

/// Get the person of a password link.
#[utoipa::path(
    get, path = route::PASSWORD_LINK, tag = "accounts", operation_id = "showPasswordLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    responses(
        (status = 200, description = "The person.", body = OpenPasswordLink),
        (status = 404, description = "The link has expired, or was used or replaced."),
    )
)]
pub(crate) async fn show_password_link(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
) -> Result<Json<OpenPasswordLink>, ApiError> {
    let (user, link) = find(&accounts, &token).await?;
    let UserRecord { name, display_name, .. } = user.value;
    let created_by = match link.and_then(|link| link.created_by) {
        Some(id) => accounts.user(id).await?.and_then(|maker| maker.chosen_name()),
        None => None,
    };
    Ok(Json(OpenPasswordLink { name, display_name, created_by }))
}

/// Choose a password with a link.
///
/// This ends the person's sessions, API tokens and playback addresses, and signs them in. People with a second factor have
/// to sign in themselves afterwards, with the new password and a code.
#[utoipa::path(
    post, path = route::PASSWORD_LINK, tag = "accounts", operation_id = "usePasswordLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    request_body = ChosenPassword,
    responses(
        (status = 200, description = "The person has the password. They are signed in unless `user` is null.", body = SessionInfo,
         headers(("set-cookie" = String, description = "The session."))),
        (status = 403, description = "The page was opened without TLS, so the browser would not keep the session."),
        (status = 404, description = "The link has expired, or was used or replaced."),
        (status = 422, description = "The password is not allowed."),
    )
)]
pub(crate) async fn use_password_link(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
    headers: HeaderMap,
    Json(chosen): Json<ChosenPassword>,
) -> Result<Response, ApiError> {
    accounts.check_tls(&headers)?;
    // Check the link before the slow hash. Otherwise, anybody could delay all sign-ins.
    find(&accounts, &token).await?;
    let password_hash = passwords::hash(&chosen.password).await?;
    let user = decide(accounts.journal(), || async {
        let (Stored { value: mut user, revision }, link) = find(&accounts, &token).await?;
        if link.is_some() {
            user.forget_self_chosen_email();
        }
        // Otherwise, a leader or a thief of the mailbox could guess codes without a limit, with one link after another.
        if link.is_some_and(|link| link.appointment.is_none()) {
            user.forget_wrong_codes();
        }
        user.set_password(password_hash.clone());
        let change = Change::new().put(RecordKey::user(user.id), Expect::At(revision), &user)?;
        let change = with_end_of_credentials(&accounts, user.id, change).await?;
        Ok::<_, ApiError>((user, Some(change)))
    })
    .await?;
    // Another request may have created a session or a token at the same moment.
    end_credentials(&accounts, user.id).await?;
    if let Some(person) = accounts.identity_of(user.id).await? {
        accounts.note(&person, vec![NotedChange::of_people("password-chosen", None, None)]).await;
    }
    if user.has_second_factor() {
        return Ok((Extension(Unaudited), Json(session_info(&accounts, &Identity::ANYBODY).await?)).into_response());
    }
    Ok((Extension(Unaudited), signed_in(&accounts, &user, None, &headers).await?).into_response())
}

/// The link of a person, if they have one.
pub(super) async fn view(
    accounts: &Accounts,
    headers: &HeaderMap,
    user: &UserRecord,
) -> Result<Option<PasswordLink>, ApiError> {
    let Some((path, link)) = path(accounts, user).await?.zip(user.password_link.as_ref()) else { return Ok(None) };
    Ok(Some(PasswordLink { url: accounts.page_address(headers, &path), expires_at: link.expires_at }))
}

pub(crate) async fn path(accounts: &Accounts, user: &UserRecord) -> Result<Option<String>, ApiError> {
    let Some(link) = &user.password_link else { return Ok(None) };
    Ok(Some(format!("/password/{}{}", user.id, secret(accounts, user, link).await?)))
}

async fn secret(accounts: &Accounts, user: &UserRecord, link: &PasswordLinkRecord) -> Result<String, ApiError> {
    let facts = format!("{}\n{}\n{}", user.id, link.salt, user.password_hash.as_deref().unwrap_or_default());
    let hash = blake3::keyed_hash(accounts.password_link_key().await?, facts.as_bytes());
    Ok(hash.to_hex().chars().take(links::SECRET_CHARS).collect())
}

/// Finds the person of a token: their id, followed by the secret. The link after a forgotten password has no record.
async fn find(accounts: &Accounts, token: &str) -> Result<(Stored<UserRecord>, Option<PasswordLinkRecord>), ApiError> {
    if let Some(user) = accounts.signed_for(Purpose::PasswordReset, token).await? {
        return Ok((user, None));
    }
    let absent = || ApiError::not_found("This link has expired, or somebody has used it. Ask for a new one.");
    let (id, given) = links::split_token(token).ok_or_else(absent)?;
    let user = users::find(accounts, id).await?.ok_or_else(absent)?;
    let link = user.value.password_link.clone().ok_or_else(absent)?;
    let is_right = links::is_same_secret(given, &secret(accounts, &user.value, &link).await?);
    if is_right && accounts.password_link_opens(&user.value).await? { Ok((user, Some(link))) } else { Err(absent()) }
}
