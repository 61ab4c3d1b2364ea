//! Signs people in and out, lists their sessions, and creates the first administrator.

use std::cmp::Reverse;

use axum::{
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, HeaderValue, StatusCode, header, request::Parts};
use jiff::SignedDuration;
use triton_api::{
    Page, ProblemCode, ProblemType,
    rest::account::{Credentials, NAME_CHARS_MAX, NewUser, Role, Session, SessionInfo, Setup, User, route},
};
use triton_http::{
    ApiError, ClientAddress,
    request::extract::{Json, Path},
};
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::RecordKey;

use super::provider_routes;
use crate::{
    Accounts, Identity,
    identity::{SignedIn, credentials::COOKIE, new_session::SESSIONS_READ_MAX},
    people::users,
    records::{SessionKind, SessionRecord, UserRecord},
    secrets,
};

/// The minimum time between two extensions of a session.
const EXTENSION_INTERVAL: SignedDuration = SignedDuration::from_hours(24);

/// Get the person who is signed in.
#[utoipa::path(
    get, path = route::SESSION, tag = "accounts", operation_id = "showSession",
    responses((status = 200, description = "The person who sent the request.", body = SessionInfo))
)]
pub(super) async fn show_session(
    State(accounts): State<Accounts>,
    identity: Identity,
    parts: Parts,
) -> Result<Response, ApiError> {
    let cookie = match &identity {
        Identity::Person(person) if person.learning.only.is_none() => extend_session(&accounts, &parts.headers).await?,
        _ => None,
    };
    let info = Json(session_info(&accounts, &identity).await?);
    Ok(with_cookies(info.into_response(), cookie))
}

pub(super) async fn session_info(accounts: &Accounts, identity: &Identity) -> Result<SessionInfo, ApiError> {
    let (user, needs_second_factor) = match identity {
        Identity::Anonymous { .. } => (None, false),
        Identity::Person(person) if person.is_platform_guest() => (None, false),
        Identity::Operator { .. } => (Some(Identity::built_in_user()), false),
        Identity::Person(person) => match accounts.user(person.id).await? {
            Some(user) if person.learning.only.is_some() => {
                let used_bytes = accounts.store().used_bytes_of(user.id).await?;
                let (role, groups, quota_bytes) = (person.role, Vec::new(), user.quota_bytes);
                (Some(User { role, groups, quota_bytes, used_bytes, ..user.view_of_names() }), false)
            }
            Some(user) => (Some(accounts.view(&user).await?), accounts.owes_second_factor(person).await?),
            None => (None, false),
        },
    };
    let (open, needs_setup) =
        (matches!(identity, Identity::Operator { is_signed: false }), !accounts.is_protected().await?);
    let (provider, sends_mail) = (accounts.provider_name(), accounts.sends_mail());
    let has_courses = matches!(identity, Identity::Person(person) if !person.learning.courses.is_empty());
    Ok(SessionInfo { user, open, needs_setup, provider, needs_second_factor, sends_mail, has_courses })
}

/// Sign in.
///
/// The answer sets a cookie for the session, and another one by which the service recognises the browser later. After ten
/// wrong passwords in a row, the client has to wait for five minutes. Browsers that are recognised are counted separately.
///
/// People with a second factor also need `code`. If only the code is missing or wrong, the problem has `needs_code`. After ten
/// wrong codes in a row, the account has to wait for five minutes, and twice as long after each further one.
#[utoipa::path(
    post, path = route::SESSION, tag = "accounts", operation_id = "signIn", request_body = Credentials,
    responses(
        (status = 200, description = "The person is signed in.", body = SessionInfo,
         headers(("set-cookie" = String, description = "The session."))),
        (status = 401, description = "The user name, the password or the code is wrong."),
        (status = 403, description = "The page was opened without TLS, so the browser would not keep the session."),
        (status = 429, description = "There were too many wrong passwords or codes."),
    )
)]
pub(super) async fn sign_in(
    State(accounts): State<Accounts>,
    client: ClientAddress,
    headers: HeaderMap,
    Json(credentials): Json<Credentials>,
) -> Result<Response, ApiError> {
    accounts.check_tls(&headers)?;
    let Credentials { name, password, code } = credentials;
    if name.chars().count() > NAME_CHARS_MAX {
        return Err(wrong_password());
    }
    let account = users::find_by_name(&accounts, &name).await?;
    // Only names of accounts are logged: now and then, people type their password into the wrong field.
    let known_name = account.as_ref().map(|account| account.name.clone());
    let user = account.filter(|account| !account.disabled);
    let stored = user.as_ref().and_then(|user| user.password_hash.clone());
    let guesser = accounts.guesser(user.as_ref(), client, &headers).await?;
    let is_right = accounts.check_password(&name, guesser, &password, stored).await?;
    let Some(user) = user.filter(|_| is_right) else {
        tracing::info!(target: "audit", name = known_name, %client, "wrong password");
        return Err(wrong_password());
    };
    let response = signed_in(&accounts, &user, code.as_deref(), &headers).await?;
    tracing::info!(target: "audit", who = user.name, %client, "signed in");
    Ok(response)
}

/// The answer that signs a person in. People with a second factor are refused without the right code.
pub(super) async fn signed_in(
    accounts: &Accounts,
    user: &UserRecord,
    code: Option<&str>,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let cookies = accounts.begin_password_session(user, code, headers).await?;
    let needs_second_factor = !user.has_second_factor() && accounts.demands_second_factor(user.role).await?;
    // A recovery code may be used up now.
    let current = accounts.user(user.id).await?;
    let has_courses = !user.courses.is_empty();
    let user = Some(accounts.view(current.as_ref().unwrap_or(user)).await?);
    let (provider, sends_mail) = (accounts.provider_name(), accounts.sends_mail());
    let info =
        SessionInfo { user, open: false, needs_setup: false, provider, needs_second_factor, sends_mail, has_courses };
    Ok(with_cookies(Json(info).into_response(), cookies))
}

/// Sign out.
///
/// The session ends on all web services. At the next sign-in of this browser, the identity provider asks who the person is.
#[utoipa::path(
    delete, path = route::SESSION, tag = "accounts", operation_id = "signOut",
    responses(
        (status = 204, description = "Nobody is signed in any more.",
         headers(("provider-sign-out" = Option<String>, description = "The page at which the browser signs out of the identity provider, too. Only for sessions that began there."))),
        (status = 503, description = "The service cannot end the session now. Only this browser has forgotten it."),
    )
)]
pub(super) async fn sign_out(State(accounts): State<Accounts>, headers: HeaderMap) -> Result<Response, ApiError> {
    let cookies =
        [Some(accounts.session_cookie("", 0, &headers)?), provider_routes::remember_sign_out(&accounts, &headers)?];
    let response = match end_session(&accounts, &headers).await {
        Ok(Some(SessionKind::Provider)) => {
            let address = provider_routes::sign_out_address(&accounts).await;
            (StatusCode::NO_CONTENT, address.map(|address| [("provider-sign-out", address)]), ()).into_response()
        }
        Ok(_) => StatusCode::NO_CONTENT.into_response(),
        // Without a quorum of etcd, the session cannot end. This browser still forgets its cookie, so that the next
        // person at this computer is not signed in.
        Err(error) => error.into_response(),
    };
    Ok(with_cookies(response, cookies.into_iter().flatten()))
}

/// Ends the session of a request, if it has one, and returns its kind.
async fn end_session(accounts: &Accounts, request: &HeaderMap) -> Result<Option<SessionKind>, ApiError> {
    let Some(cookie) = accounts.cookie(COOKIE, request) else { return Ok(None) };
    let Some((key, session)) = accounts.session(cookie).await? else { return Ok(None) };
    accounts.journal().commit(Change::new().delete(key, Expect::Anything)).await?;
    Ok(Some(session.value.kind()))
}

/// List where you are signed in.
#[utoipa::path(
    get, path = route::SESSIONS, tag = "accounts", operation_id = "listSessions",
    responses(
        (status = 200, description = "Your sessions, newest first.", body = Page<Session>),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The request was sent with a token that has fewer scopes."),
    )
)]
pub(super) async fn list_sessions(
    State(accounts): State<Accounts>,
    SignedIn { id, identity }: SignedIn,
) -> Result<Json<Page<Session>>, ApiError> {
    identity.require_full_access()?;
    let current = &identity.require_person()?.credential;
    let (prefix, now) = (RecordKey::sessions_prefix(id), accounts.now());
    let sessions = accounts.store().list::<SessionRecord>(&prefix, SESSIONS_READ_MAX).await?;
    let live = sessions.into_iter().filter(|(_, session)| session.value.expires_at > now);
    let view = |(key, session): (RecordKey, Stored<SessionRecord>)| {
        let id = key.as_str().strip_prefix(prefix.as_str()).unwrap_or_default();
        session.value.view(id, key == *current)
    };
    let mut items: Vec<Session> = live.map(view).collect();
    items.sort_by_key(|session| Reverse(session.created_at));
    Ok(Json(Page { items, next_cursor: None }))
}

/// Sign out one browser or program.
///
/// The session ends on all web services.
#[utoipa::path(
    delete, path = route::SESSION_BY_ID, tag = "accounts", operation_id = "deleteSession",
    params(("id" = String, Path, description = "The id of the session.")),
    responses(
        (status = 204, description = "The session has ended."),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The request was sent with a token that has fewer scopes."),
        (status = 404, description = "You have no such session."),
    )
)]
pub(super) async fn delete_session(
    State(accounts): State<Accounts>,
    SignedIn { id: user, identity }: SignedIn,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    identity.require_full_access()?;
    let key = RecordKey::session(user, &id);
    if accounts.store().get::<SessionRecord>(&key).await?.is_none() {
        return Err(ApiError::not_found("You have no such session."));
    }
    accounts.journal().commit(Change::new().delete(key, Expect::Anything)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Create the first administrator.
///
/// This protects the installation: from then on, people have to sign in to change anything. The code is part of the
/// address that web-svc prints in its log. The system user who runs web-svc needs no code if it listens on
/// `127.0.0.1` and has neither `--public-url` nor `--trusted-proxy`.
#[utoipa::path(
    post, path = route::SETUP, tag = "accounts", operation_id = "setUp", request_body = Setup,
    responses(
        (status = 201, description = "The administrator exists and is signed in.", body = SessionInfo,
         headers(("set-cookie" = String, description = "The session."))),
        (status = 401, description = "The code is missing or wrong."),
        (status = 403, description = "The page was opened without TLS, so the browser would not keep the session."),
        (status = 409, description = "There is an administrator already, or a service runs an older version."),
        (status = 422, description = "The user name or the password is not allowed."),
    )
)]
pub(super) async fn set_up(
    State(accounts): State<Accounts>,
    identity: Identity,
    headers: HeaderMap,
    Json(setup): Json<Setup>,
) -> Result<Response, ApiError> {
    accounts.check_tls(&headers)?;
    let Setup { token, name, password } = setup;
    if accounts.is_protected().await? {
        return Err(ApiError::new(
            ProblemType::Conflict,
            "There is an administrator already. Sign in, or ask them for an account.",
        ));
    }
    let is_known = match &token {
        Some(token) => secrets::matches(token, &secrets::hash(accounts.setup_token().await?)),
        None => matches!(identity, Identity::Operator { .. }),
    };
    if !is_known {
        let detail = "The code is missing or wrong. Open the address that web-svc printed in its log.";
        return Err(ApiError::new(ProblemType::Unauthorized, detail));
    }
    let new = NewUser {
        name,
        password: Some(password),
        display_name: None,
        role: Role::Admin,
        groups: Vec::new(),
        email: None,
    };
    let user = users::create(&accounts, new).await?;
    tracing::info!(target: "audit", who = user.name, "created the first administrator");
    Ok((StatusCode::CREATED, signed_in(&accounts, &user, None, &headers).await?).into_response())
}

/// Extends the session of a request if that has not happened for a day.
async fn extend_session(accounts: &Accounts, request: &HeaderMap) -> Result<Option<HeaderValue>, ApiError> {
    let Some(cookie) = accounts.cookie(COOKIE, request) else { return Ok(None) };
    let Some((key, session)) = accounts.session(cookie).await? else { return Ok(None) };
    let Stored { value: mut session, revision } = session;
    let valid_for = SessionKind::Password.valid_for();
    let expires_at = accounts.now() + valid_for;
    if !session.is_extendable || expires_at.duration_since(session.expires_at) < EXTENSION_INTERVAL {
        return Ok(None);
    }
    session.expires_at = expires_at;
    let change = Change::new().put(key, Expect::At(revision), &session)?;
    // Without a quorum of etcd, people stay signed in until their session ends.
    match accounts.journal().commit(change).await {
        Ok(_) => Ok(Some(accounts.session_cookie(cookie, valid_for.as_secs(), request)?)),
        Err(error) => {
            tracing::debug!(%error, "cannot extend a session now");
            Ok(None)
        }
    }
}

/// Adds cookies to a response that must not be cached.
pub(super) fn with_cookies(mut response: Response, cookies: impl IntoIterator<Item = HeaderValue>) -> Response {
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    for cookie in cookies {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
    response
}

fn wrong_password() -> ApiError {
    ApiError::new(ProblemType::Unauthorized, "The user name or the password is wrong.")
        .with_code(ProblemCode::WrongPassword)
}
