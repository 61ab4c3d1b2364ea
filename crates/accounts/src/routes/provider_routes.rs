//! Signs people in with an identity provider.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use http::{HeaderMap, HeaderValue, header};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use tokio::time::timeout;
use triton_api::{
    ProblemType,
    rest::account::{NewUser, Role, UserPatch, route},
};
use triton_http::{ApiError, error_chain, request::extract::Query};
use triton_records::RecordKey;
use utoipa::IntoParams;

use super::invitation_routes;
use crate::{
    Accounts,
    identity::credentials::COOKIE,
    people::{
        names::{usable_groups, usable_name},
        users::{self, NewIdentity},
    },
    records::{InvitationRecord, NameRecord, SessionKind, UserRecord},
    single_sign_on::{Provider, ProviderClaims, SignInCookie, own_path},
};

/// The time that people have at the identity provider, in seconds.
const COOKIE_SECONDS: i64 = 10 * 60;
/// The cookie of browsers in which somebody has signed out. It lasts until the next sign-in with the provider.
const SIGNED_OUT_COOKIE: &str = "tritontube_signed_out";
/// Browsers keep no cookie for longer than 400 days.
const SIGNED_OUT_SECONDS: i64 = 400 * 24 * 60 * 60;
/// The number of people with the same user name who can get their accounts at the same moment.
const NAMESAKES_MAX: u32 = 50;
/// The longest time for which a sign-out waits for the description of the provider.
const SIGN_OUT_WAIT_MAX: Duration = Duration::from_secs(3);

/// Parameters of a sign-in.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct BeginQuery {
    /// The page to open afterwards.
    #[serde(default)]
    next: Option<String>,
    /// The last part of an invitation's address.
    #[serde(default)]
    invitation: Option<String>,
}

/// Parameters that the identity provider adds.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct FinishQuery {
    /// The code for the person's claims.
    #[serde(default)]
    code: Option<String>,
    /// The value that this service sent.
    #[serde(default)]
    state: Option<String>,
    /// The reason why the provider refused.
    #[serde(default)]
    error: Option<String>,
    /// The same reason in words.
    #[serde(default)]
    error_description: Option<String>,
}

/// Sign in with the identity provider.
///
/// Open this address in a browser.
#[utoipa::path(
    get, path = route::PROVIDER_SIGN_IN, tag = "accounts", operation_id = "beginProviderSignIn", params(BeginQuery),
    responses(
        (status = 303, description = "The browser continues at the identity provider, or at the sign-in page if the provider does not answer."),
        (status = 404, description = "There is no identity provider."),
    )
)]
pub(super) async fn begin(
    State(accounts): State<Accounts>,
    Query(query): Query<BeginQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let provider = provider(&accounts)?;
    let next = own_path(query.next.as_deref());
    // A session's cookie also remains if the person has signed this browser out from another device.
    let must_ask = [SIGNED_OUT_COOKIE, COOKIE].iter().any(|name| accounts.cookie(name, &headers).is_some());
    let begun = match provider.begin(accounts.page_address(&headers, route::PROVIDER_CALLBACK), must_ask).await {
        Ok(begun) => begun,
        Err(error) => {
            tracing::warn!(error = error_chain(&*error), "cannot begin a sign-in with the identity provider");
            return Ok(Redirect::to(&login_page("unavailable", &next, query.invitation.as_deref())).into_response());
        }
    };
    let cookie = SignInCookie {
        state: begun.state,
        nonce: begun.nonce,
        verifier: begun.verifier,
        next,
        invitation: query.invitation,
    };
    let cookie = accounts.set_cookie(SignInCookie::NAME, &cookie.encode(), COOKIE_SECONDS, &headers);
    redirect(&begun.address, &cookie)
}

/// Finish signing in with the identity provider.
///
/// The provider sends browsers here.
#[utoipa::path(
    get, path = route::PROVIDER_CALLBACK, tag = "accounts", operation_id = "finishProviderSignIn", params(FinishQuery),
    responses(
        (status = 303, description = "The browser continues at the page that the person wanted, or at the sign-in page, which shows the problem."),
        (status = 404, description = "There is no identity provider."),
    )
)]
pub(super) async fn finish(
    State(accounts): State<Accounts>,
    Query(query): Query<FinishQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let provider = provider(&accounts)?;
    let ended = accounts.set_cookie(SignInCookie::NAME, "", 0, &headers);
    let begun = accounts.cookie(SignInCookie::NAME, &headers).and_then(SignInCookie::decode);
    let next = own_path(begun.as_ref().map(|begun| begun.next.as_str()));
    let invitation = begun.as_ref().and_then(|begun| begun.invitation.clone());
    match Box::pin(sign_in(&accounts, provider, begun, query, &headers)).await {
        Ok(session) => {
            let mut response = redirect(&next, &ended)?;
            response.headers_mut().append(header::SET_COOKIE, session);
            response.headers_mut().append(header::SET_COOKIE, signed_out_cookie(&accounts, "", 0, &headers)?);
            Ok(response)
        }
        Err(problem) => redirect(&login_page(problem, &next, invitation.as_deref()), &ended),
    }
}

/// The cookie that makes the provider ask who signs in next, if there is a provider. Without it, the next person at a
/// shared computer could continue with the previous person's session at the provider.
pub(super) fn remember_sign_out(accounts: &Accounts, request: &HeaderMap) -> Result<Option<HeaderValue>, ApiError> {
    accounts.provider().map(|_| signed_out_cookie(accounts, "1", SIGNED_OUT_SECONDS, request)).transpose()
}

fn signed_out_cookie(
    accounts: &Accounts,
    value: &str,
    seconds: i64,
    request: &HeaderMap,
) -> Result<HeaderValue, ApiError> {
    HeaderValue::try_from(accounts.set_cookie(SIGNED_OUT_COOKIE, value, seconds, request)).map_err(ApiError::internal)
}

/// The provider's page for signing out, if it has one and answers in time.
pub(super) async fn sign_out_address(accounts: &Accounts) -> Option<HeaderValue> {
    let address = timeout(SIGN_OUT_WAIT_MAX, accounts.provider()?.sign_out_address()).await;
    match address.unwrap_or_else(|late| Err(late.into())) {
        Ok(address) => address?.try_into().ok(),
        Err(error) => {
            tracing::warn!(error = error_chain(&*error), "a person stays signed in at the identity provider");
            None
        }
    }
}

/// The address of the sign-in page, which shows the problem. Another attempt uses the same invitation and continues at
/// `next`.
///
/// The page has a text for each problem (`PROVIDER_PROBLEMS` in `web-svc/ui/src/utilities/routing/route.ts`). It shows no text from
/// its address, because everybody can send people a link to it.
fn login_page(problem: &str, next: &str, invitation: Option<&str>) -> String {
    let parameter = |name: &str, value: Option<&str>| match value {
        Some(value) => format!("&{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC)),
        None => String::new(),
    };
    let next = parameter("next", Some(next).filter(|next| *next != "/"));
    let invitation = parameter("invitation", invitation);
    format!("/login?problem={problem}{next}{invitation}")
}

/// Signs the person in. Returns the session's cookie, or the problem for [`login_page`].
async fn sign_in(
    accounts: &Accounts,
    provider: &Provider,
    begun: Option<SignInCookie>,
    query: FinishQuery,
    headers: &HeaderMap,
) -> Result<HeaderValue, &'static str> {
    let begun = begun.filter(|begun| query.state.as_ref() == Some(&begun.state));
    let begun = begun.ok_or("expired")?;
    let code = query.code.ok_or_else(|| {
        let description = query.error_description.map(|text| text.chars().take(500).collect::<String>());
        tracing::info!(error = query.error, description, "the identity provider refused a sign-in");
        "refused"
    })?;
    let callback = accounts.page_address(headers, route::PROVIDER_CALLBACK);
    let claims = provider.finish(callback, code, begun.nonce, begun.verifier).await.map_err(|error| {
        tracing::warn!(error = error_chain(&*error), "a sign-in with the identity provider failed");
        "unavailable"
    })?;
    let failed = |error: ApiError| {
        tracing::warn!(?error, "cannot sign in a person of the identity provider");
        "failed"
    };
    let user = account(accounts, provider, &claims, begun.invitation.as_deref()).await.map_err(failed)?;
    let user = user.ok_or("no-account")?;
    if user.disabled {
        return Err("disabled");
    }
    if user.needs_claim && !provider.allows(&claims) {
        return Err("no-access");
    }
    tracing::info!(target: "audit", who = user.name, "signed in with the identity provider");
    accounts.begin_session(&user, SessionKind::Provider, headers).await.map_err(failed)
}

/// The account of a person, which is created if the person may have one.
async fn account(
    accounts: &Accounts,
    provider: &Provider,
    claims: &ProviderClaims,
    invitation: Option<&str>,
) -> Result<Option<UserRecord>, ApiError> {
    let Some((issuer, subject)) = claims.identity() else { return Ok(None) };
    let digest = blake3::hash(format!("{issuer}\n{subject}").as_bytes()).to_hex();
    let key = RecordKey::provider_identity(&digest);
    let groups = provider.groups(claims).map(|groups| usable_groups(claims.user_name(), &groups));
    let mut invitation = match invitation {
        Some(token) => match invitation_routes::find(accounts, token).await {
            // After a failure of the database, the person would get an account without the groups of the invitation.
            Err(error) if error.kind() != ProblemType::NotFound => return Err(error),
            found => found.ok(),
        },
        None => None,
    };
    // A leader may only add people to their group, which the groups of the provider would replace.
    invitation.take_if(|invitation| groups.is_some() && invitation.value.appointment.is_some());
    if groups.is_some()
        && let Some(invitation) = &mut invitation
    {
        // The groups of the provider would replace those of the invitation at once.
        invitation.value.groups.clear();
    }
    if let Some(known) = accounts.store().get::<NameRecord>(&key).await? {
        if let Some(invitation) = invitation {
            let (id, is_allowed) = (known.value.user_id, provider.allows(claims));
            // The caller refuses people who need the invitation. Others can sign in without it.
            if let Err(error) =
                invitation_routes::accept_with_account(accounts, id, &invitation.value, is_allowed).await
            {
                tracing::warn!(?error, "cannot add an invitation to an existing account");
            }
        }
        let Some(user) = accounts.user(known.value.user_id).await? else { return Ok(None) };
        return with_claims(accounts, user, groups, claims.verified_email()).await.map(Some);
    }
    if !accounts.is_protected().await? || (invitation.is_none() && !provider.allows(claims)) {
        return Ok(None);
    }
    let (role, invited_groups) = match &invitation {
        Some(invitation) => (invitation.value.role, invitation.value.groups.clone()),
        None => (Role::Viewer, Vec::new()),
    };
    let new = NewUser {
        name: usable_name(claims.user_name()).unwrap_or_else(|| "user".to_owned()),
        password: None,
        display_name: claims.display_name().and_then(usable_name),
        role,
        groups: groups.unwrap_or(invited_groups),
        email: claims.verified_email().map(str::to_owned),
    };
    let identity = NewIdentity { key, needs_claim: invitation.is_none() };
    let invitation = invitation.map(|invitation| invitation.value);
    let user = create_with_free_name(accounts, new, invitation.as_ref(), &identity).await?;
    if let Some(invitation) = invitation {
        invitation_routes::audit_acceptance(accounts, &user, invitation.created_by).await;
    }
    Ok(Some(user))
}

/// Gives an account the groups and the address that the provider has sent.
async fn with_claims(
    accounts: &Accounts,
    user: UserRecord,
    groups: Option<Vec<String>>,
    email: Option<&str>,
) -> Result<UserRecord, ApiError> {
    // People with a password can choose their address here.
    let follows_provider = user.email.is_none() || user.password_hash.is_none();
    let email = email.filter(|_| follows_provider && email != user.email.as_deref());
    let patch = UserPatch {
        groups: groups.filter(|groups| *groups != user.groups),
        email: email.map(|address| Some(address.to_owned())),
        ..UserPatch::default()
    };
    if patch == UserPatch::default() { Ok(user) } else { users::edit(accounts, user.id, patch).await }
}

/// Creates a person, and adds a number to their user name if it is taken. Namesakes in a class can sign in at the same
/// moment, so this tries again if somebody else gets the free name first.
async fn create_with_free_name(
    accounts: &Accounts,
    new: NewUser,
    invitation: Option<&InvitationRecord>,
    identity: &NewIdentity,
) -> Result<UserRecord, ApiError> {
    let mut attempt = 1;
    loop {
        let name = users::free_name(accounts, &new.name).await?;
        let named = NewUser { name: name.clone(), ..new.clone() };
        let created = users::create_with(accounts, named, invitation, Some(identity)).await;
        let is_taken = created.as_ref().is_err_and(|error| error.kind() == ProblemType::Conflict)
            && users::find_by_name(accounts, &name).await?.is_some();
        if !is_taken || attempt == NAMESAKES_MAX {
            return created;
        }
        attempt += 1;
    }
}

fn provider(accounts: &Accounts) -> Result<&Provider, ApiError> {
    accounts.provider().ok_or_else(|| ApiError::not_found("This installation has no identity provider."))
}

fn redirect(address: &str, cookie: &str) -> Result<Response, ApiError> {
    let mut response = Redirect::to(address).into_response();
    let cookie = HeaderValue::from_str(cookie).map_err(ApiError::internal)?;
    response.headers_mut().insert(header::SET_COOKIE, cookie);
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}
