//! The API for forgotten passwords, and for the links in mails.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Redirect},
};
use http::{HeaderMap, StatusCode};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use triton_api::{
    ProblemType, UserId,
    rest::mail::{MailNotices, PasswordReset, route},
};
use triton_http::{
    ApiError, ClientAddress,
    request::extract::{Json, Path},
};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use super::{Letter, Purpose, RequestLanguage, limits::Counted};
use crate::{
    Accounts, Identity, NotedChange, Unaudited, identity::group_authority::GroupAuthority, people::users,
    records::UserRecord,
};

/// Ask for a link after forgetting your password.
///
/// The answer is the same for every name. A mail goes out if the installation sends mail, and the account has an address
/// and does not belong to the identity provider. Its link works once, for an hour. An account gets three such mails an hour.
#[utoipa::path(
    post, path = route::PASSWORD_RESETS, tag = "accounts", operation_id = "resetPassword", request_body = PasswordReset,
    responses(
        (status = 202, description = "The request is accepted."),
        (status = 409, description = "A service runs an older version."),
        (status = 429, description = "This client has asked 30 times within an hour."),
    )
)]
pub(crate) async fn reset_password(
    State(accounts): State<Accounts>,
    client: ClientAddress,
    headers: HeaderMap,
    Json(PasswordReset { name }): Json<PasswordReset>,
) -> Result<impl IntoResponse, ApiError> {
    if accounts.sends_mail() {
        accounts.mail_limits().count(Counted::ResetsFrom(client.network()), accounts.now()).await?;
        accounts.require_mail().await?;
        let mut person = users::find_by_name(&accounts, &name).await?.map(|user| user.id);
        if let Some(id) = person
            && accounts.mail_limits().count(Counted::ResetsOf(id), accounts.now()).await.is_err()
        {
            person = None;
        }
        let language = RequestLanguage::of(&headers);
        let change = Change::new().with_message(&Letter::PasswordReset { person, language }.record(accounts.now()))?;
        accounts.journal().commit(change).await?;
    }
    Ok((Extension(Unaudited), StatusCode::ACCEPTED))
}

/// Mail a person their password link.
///
/// Create the link first. If a leader may not create it, the person gets the mail for a forgotten password instead.
#[utoipa::path(
    post, path = route::PASSWORD_LINK_MAIL, tag = "accounts", operation_id = "mailPasswordLink",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 202, description = "The mail is on its way."),
        (status = 403, description = "Only administrators and the person's group leaders can do this."),
        (status = 404, description = "The person does not exist."),
        (status = 409, description = "The person has no address or no link, or the installation sends no mail."),
        (status = 429, description = "The person has got five such mails within an hour."),
    )
)]
pub(crate) async fn mail_password_link(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    identity: Identity,
    Path(id): Path<UserId>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ApiError> {
    let user = accounts.user(id).await?;
    let is_leader = authority.over_password(user.as_ref())?.is_some();
    let user = user.ok_or_else(|| users::not_found(id))?;
    accounts.require_mail().await?;
    if user.email.is_none() {
        return Err(ApiError::new(ProblemType::Conflict, "This person has no e-mail address."));
    }
    let letter = if accounts.password_link_opens(&user).await? {
        Letter::PasswordLink { person: id }
    } else if !is_leader || accounts.is_only_led_by(&user, identity.user_id()).await? {
        return Err(ApiError::new(ProblemType::Conflict, "This person has no password link. Create one first."));
    } else if accounts.signed_token(Purpose::PasswordReset, &user).await?.is_some() {
        Letter::PasswordReset { person: Some(id), language: RequestLanguage::of(&headers) }
    } else {
        let detail = "This person signs in with the identity provider. Ask an administrator.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    };
    accounts.mail_limits().count(Counted::PasswordLinksOf(id), accounts.now()).await?;
    let change = Change::new().with_message(&letter.record(accounts.now()))?;
    accounts.journal().commit(change).await?;
    accounts.note(&identity, vec![NotedChange::of_people("password-link-mailed", Some(id), None)]).await;
    Ok((Extension(Unaudited), StatusCode::ACCEPTED))
}

/// Confirm your new e-mail address.
#[utoipa::path(
    post, path = route::CONFIRMATION, tag = "accounts", operation_id = "confirmEmail",
    params(("token" = String, Path, description = "The last part of the link in the mail.")),
    responses(
        (status = 204, description = "The account has the address."),
        (status = 404, description = "The link has expired, or was used."),
    )
)]
pub(crate) async fn confirm_email(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
) -> Result<impl IntoResponse, ApiError> {
    let id = use_link(&accounts, Purpose::Confirmation, &token, |user| {
        (user.email, user.is_email_self_chosen) = (user.pending_email.take(), true);
    })
    .await?;
    if let Some(person) = accounts.identity_of(id).await? {
        accounts.note(&person, vec![NotedChange::of_people("email-confirmed", None, None)]).await;
    }
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Stop notices and reminders by mail.
///
/// Mail programs send this request (RFC 8058). Its body is ignored.
#[utoipa::path(
    post, path = route::UNSUBSCRIPTION, tag = "accounts", operation_id = "unsubscribe",
    params(("token" = String, Path, description = "The last part of the link in the mail.")),
    responses(
        (status = 204, description = "The person gets no more notices and reminders by mail."),
        (status = 404, description = "The account no longer has the address that got the link."),
    )
)]
pub(crate) async fn unsubscribe(
    State(accounts): State<Accounts>,
    Path(token): Path<String>,
) -> Result<impl IntoResponse, ApiError> {
    use_link(&accounts, Purpose::Unsubscription, &token, |user| user.choose_mail_notices(MailNotices::Never)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Open the page for unsubscribing.
///
/// This changes nothing, because virus scanners open the links in mails.
#[utoipa::path(
    get, path = route::UNSUBSCRIPTION, tag = "accounts", operation_id = "openUnsubscription",
    params(("token" = String, Path, description = "The last part of the link in the mail.")),
    responses((status = 303, description = "The browser continues at the page."))
)]
pub(crate) async fn open_unsubscription(Path(token): Path<String>) -> Redirect {
    Redirect::to(&format!("/unsubscribe/{}", utf8_percent_encode(&token, NON_ALPHANUMERIC)))
}

async fn use_link(
    accounts: &Accounts,
    purpose: Purpose,
    token: &str,
    edit: fn(&mut UserRecord),
) -> Result<UserId, ApiError> {
    decide(accounts.journal(), || async {
        let absent = || ApiError::not_found("This link no longer works. Sign in, and look under Your account.");
        let Stored { value: before, revision } = accounts.signed_for(purpose, token).await?.ok_or_else(absent)?;
        let mut user = before.clone();
        edit(&mut user);
        let change = Change::new().put(RecordKey::user(user.id), Expect::At(revision), &user)?;
        Ok::<_, ApiError>((user.id, (user != before).then_some(change)))
    })
    .await
}

/// Notes the address that a person wants, and asks its owner to confirm it. The caller has checked it and the password.
pub(crate) async fn request_address(accounts: &Accounts, id: UserId, address: &str) -> Result<(), ApiError> {
    accounts.mail_limits().count(Counted::ConfirmationsOf(id), accounts.now()).await?;
    decide(accounts.journal(), || async {
        let Stored { value: mut user, revision } =
            users::find(accounts, id).await?.ok_or_else(|| users::not_found(id))?;
        user.pending_email = Some(address.to_owned());
        let change = Change::new().put(RecordKey::user(id), Expect::At(revision), &user)?;
        Ok::<_, ApiError>(((), Some(change.with_message(&Letter::Confirmation { person: id }.record(accounts.now()))?)))
    })
    .await
}
