//! Determines the caller of a request from its credentials: an API token, a session's cookie, or a signature.

use std::{sync::Arc, time::Duration};

use axum::body::Body;
use http::{HeaderMap, header, request::Parts};
use jiff::Timestamp;
use serde::Deserialize;
use tokio::time::timeout;
use triton_api::{
    ProblemCode, ProblemType, UserId,
    rest::{
        account::{Scope, TOKEN_PREFIX, route::SESSION},
        lti::LAUNCH_TOKEN_PREFIX,
        second_factor::route::SECOND_FACTOR,
    },
};
use triton_http::{ApiError, signature::checked_body, site::is_from_other_site};
use triton_metadata::store::{StoreError, Stored, wait_for_change};
use triton_records::RecordKey;

use super::open_mode::is_loopback;
use crate::{
    Accounts, Identity, Person,
    launches::reach::check_route,
    records::{SessionRecord, TokenRecord, UserRecord},
    secrets,
};

/// The cookie of a session. Over TLS, its name begins with [`HOST_PREFIX`].
pub(crate) const COOKIE: &str = "tritontube_session";
/// Browsers accept a cookie with this prefix only from the host itself. Without it, a page on `evil.example.com` could
/// sign visitors of `videos.example.com` in to an account of its own.
pub(crate) const HOST_PREFIX: &str = "__Host-";
/// The longest wait for a session that another web service has just created.
const SESSION_WAIT_MAX: Duration = Duration::from_secs(1);
/// The length of a user or token id in a cookie or token.
const ID_CHARS: usize = 22;

impl Accounts {
    /// The person or service behind a request. Reading the body of a signed request fails if it is not the signed one.
    pub(crate) async fn identity(&self, parts: &Parts, body: &mut Body) -> Result<Identity, ApiError> {
        if let Some(token) = bearer_token(&parts.headers, LAUNCH_TOKEN_PREFIX) {
            let person = self.person_of_launch(token).await?;
            return check_route(&person, &parts.method, parts.uri.path()).map(|()| signed_in(person));
        }
        if let Some(token) = bearer_token(&parts.headers, TOKEN_PREFIX) {
            return self.person_of_token(token).await.map(signed_in);
        }
        let mut needs_second_factor = false;
        // Ignore sessions in requests from other sites. Otherwise, a site could start a download and learn who may
        // watch the video.
        if !is_from_other_site(&parts.headers)
            && let Some(cookie) = self.cookie(COOKIE, &parts.headers)
            && let Some(person) = self.person_of_session(cookie).await?
        {
            needs_second_factor = self.owes_second_factor(&person).await?;
            if !needs_second_factor || is_for_setting_up(parts.uri.path(), person.id) {
                return Ok(signed_in(person));
            }
        }
        if let Some(signature) = self.signature(parts).await? {
            *body = checked_body(std::mem::take(body), &parts.headers, &signature)?;
            return Ok(Identity::Operator { is_signed: true });
        }
        if self.is_open(parts).await? {
            return Ok(Identity::Operator { is_signed: false });
        }
        Ok(Identity::Anonymous { needs_setup: !self.is_protected().await?, needs_second_factor })
    }

    /// The person who asks for a page of the website. Wrong credentials count as none, because the page offers to sign in.
    pub async fn visitor(&self, parts: &Parts) -> Identity {
        self.identity(parts, &mut Body::empty()).await.unwrap_or(Identity::ANYBODY)
    }

    async fn person_of_session(&self, cookie: &str) -> Result<Option<Person>, StoreError> {
        let Some((key, session)) = self.session(cookie).await? else { return Ok(None) };
        let Some(user) = self.active_user(session.value.user_id).await? else { return Ok(None) };
        self.person(user, Scope::ALL.to_vec(), key).await.map(Some)
    }

    /// The session of a cookie, with its key, if it has not expired.
    pub(crate) async fn session(&self, cookie: &str) -> Result<Option<(RecordKey, Stored<SessionRecord>)>, StoreError> {
        self.session_of(cookie, secrets::hash).await
    }

    /// Like [`Self::session`], for a cookie or a token whose secret is stored with this hash.
    pub(crate) async fn session_of(
        &self,
        text: &str,
        hash: fn(&str) -> String,
    ) -> Result<Option<(RecordKey, Stored<SessionRecord>)>, StoreError> {
        let Some((user_id, secret)) = split_id::<UserId>(text) else { return Ok(None) };
        let key = RecordKey::session(user_id, &hash(secret));
        let mut changes = self.store().subscribe();
        let mut session = self.store().get_often::<SessionRecord>(&key).await?;
        if session.is_none() && secrets::is_new(secret) && !self.membership().is_alone() {
            // The person has just signed in at another web service, and the session has not arrived here yet.
            let arrived = wait_for_change(&mut changes, |changed| *changed == key);
            timeout(SESSION_WAIT_MAX, arrived).await.ok();
            session = self.store().get::<SessionRecord>(&key).await?;
        }
        Ok(session.filter(|session| session.value.expires_at > self.now()).map(|session| (key, session)))
    }

    /// The caller with the current role and groups, for responses that stay open. `None` if the session or the API
    /// token has ended, if the account is disabled or lacks a demanded second factor, or if the installation was open and
    /// is protected now.
    pub async fn current(&self, caller: &Identity) -> Result<Option<Identity>, StoreError> {
        match self.renewed(caller).await? {
            Some(Identity::Person(person)) if self.owes_second_factor(&person).await? => Ok(None),
            current => Ok(current),
        }
    }

    /// Like [`Self::current`], but it ignores a demand for a second factor, so that requests can set one up.
    async fn renewed(&self, caller: &Identity) -> Result<Option<Identity>, StoreError> {
        match caller {
            Identity::Anonymous { .. } | Identity::Operator { is_signed: true } => Ok(Some(caller.clone())),
            Identity::Operator { is_signed: false } => Ok((!self.is_protected().await?).then(|| caller.clone())),
            Identity::Person(person) if person.learning.only.is_some() => {
                let Some(session) = self.store().get(&person.credential).await? else { return Ok(None) };
                Ok(self.launched_person(person.credential.clone(), &session.value).await?.map(signed_in))
            }
            Identity::Person(person) => {
                let credential = self.store().get::<Expiry>(&person.credential).await?;
                let is_valid = credential.is_some_and(|credential| credential.value.is_in_future(self.now()));
                let Some(user) = self.active_user(person.id).await?.filter(|_| is_valid) else { return Ok(None) };
                Ok(Some(signed_in(self.person(user, person.scopes.clone(), person.credential.clone()).await?)))
            }
        }
    }

    /// Checks that the caller has not lost access since the request began.
    pub(crate) async fn check_again(self, caller: Identity) -> Result<(), ApiError> {
        let has_access = match (&caller, self.renewed(&caller).await?) {
            (Identity::Person(before), Some(Identity::Person(now))) => now.role >= before.role,
            (_, now) => now.is_some(),
        };
        // Clients repeat uploads after this status, so that people can go on if they have signed in again meanwhile.
        let refusal = || {
            let detail =
                "Your session has ended, or your permissions have changed. Sign in again, then repeat the request.";
            ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::AccessChanged)
        };
        if has_access { Ok(()) } else { Err(refusal()) }
    }

    async fn person_of_token(&self, token: &str) -> Result<Person, ApiError> {
        let refused = |detail: &str| ApiError::new(ProblemType::Unauthorized, detail);
        let wrong = || {
            refused("The API token is wrong, has expired, or was revoked. A new password revokes all tokens.")
                .with_code(ProblemCode::WrongToken)
        };
        let (user_id, rest) = split_id::<UserId>(token).ok_or_else(wrong)?;
        let (id, secret) = split_id(rest).ok_or_else(wrong)?;
        let (key, now) = (RecordKey::token(user_id, id), self.now());
        let token = self.store().get::<TokenRecord>(&key).await?.ok_or_else(wrong)?.value;
        let is_valid =
            secrets::matches(secret, &token.secret_hash) && token.expires_at.is_none_or(|expires_at| expires_at > now);
        let user = self.active_user(user_id).await?.filter(|_| is_valid).ok_or_else(wrong)?;
        if !user.may_use_tokens(now) {
            return Err(refused(
                "You have not signed in with the identity provider in the last 30 days. Sign in once on the website, and \
                 your API tokens work again.",
            ));
        }
        Ok(self.person(user, token.scopes, key).await?)
    }

    /// Returns true if people open the page over TLS. The public URL or a proxy tells this.
    pub(crate) fn has_tls(&self, headers: &HeaderMap) -> bool {
        self.page_address(headers, "").starts_with("https://")
    }

    /// Refuses to sign people in if they have opened the page without TLS, although there is an address with TLS.
    /// Browsers would silently drop the cookie of the session, except on the same machine.
    pub(crate) fn check_tls(&self, headers: &HeaderMap) -> Result<(), ApiError> {
        let origin = headers.get(header::ORIGIN).and_then(|origin| origin.to_str().ok());
        let is_secure = origin.and_then(|origin| origin.strip_prefix("http://")).is_none_or(is_loopback);
        if is_secure || !self.has_tls(headers) {
            return Ok(());
        }
        let detail = format!("Open {} to sign in.", self.page_address(headers, ""));
        Err(ApiError::new(ProblemType::Forbidden, detail).with_code(ProblemCode::TlsRequired))
    }

    /// The value of a cookie of this service.
    pub(crate) fn cookie<'a>(&self, name: &str, headers: &'a HeaderMap) -> Option<&'a str> {
        let protected = || cookie_value(headers, &format!("{HOST_PREFIX}{name}"));
        // If the public URL was removed from the configuration, browsers may still send the protected cookie of an
        // ended session. So the other cookie comes first.
        if self.has_tls(headers) { protected() } else { cookie_value(headers, name).or_else(protected) }
    }

    /// The value of `Set-Cookie` for a cookie of this service. It ends after this time, and pages cannot read it.
    pub(crate) fn set_cookie(&self, name: &str, value: &str, seconds: i64, headers: &HeaderMap) -> String {
        let (prefix, security) = match headers.get(header::ORIGIN) {
            _ if self.has_tls(headers) => (HOST_PREFIX, "; Secure"),
            // Here, only `Origin` tells that people use TLS. Not every request has it, so the name must not depend on
            // it.
            Some(origin) if origin.as_bytes().starts_with(b"https://") => ("", "; Secure"),
            _ => ("", ""),
        };
        format!("{prefix}{name}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Lax{security}")
    }

    pub(crate) async fn active_user(&self, id: UserId) -> Result<Option<UserRecord>, StoreError> {
        let user = self.store().get_often::<UserRecord>(&RecordKey::user(id)).await?;
        Ok(user.map(|user| user.value).filter(|user| !user.disabled))
    }
}

/// The end of a session or an API token, whose records have the same field for it.
#[derive(Deserialize)]
struct Expiry {
    expires_at: Option<Timestamp>,
}

impl Expiry {
    fn is_in_future(&self, now: Timestamp) -> bool {
        self.expires_at.is_none_or(|expires_at| expires_at > now)
    }
}

/// Returns true for the only paths at which a person counts as signed in while they lack a demanded second factor.
fn is_for_setting_up(path: &str, person: UserId) -> bool {
    path == SESSION || path == SECOND_FACTOR.replace("{id}", &person.to_string())
}

fn signed_in(person: Person) -> Identity {
    Identity::Person(Arc::new(person))
}

/// Splits a cookie or token into the id at its beginning and the rest.
fn split_id<T: std::str::FromStr>(text: &str) -> Option<(T, &str)> {
    let (id, rest) = text.split_at_checked(ID_CHARS)?;
    Some((id.parse().ok()?, rest))
}

/// The token with this prefix in `Authorization`. Other credentials belong to a proxy in front of the service.
fn bearer_token<'a>(headers: &'a HeaderMap, prefix: &str) -> Option<&'a str> {
    let (scheme, token) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    token.trim().strip_prefix(prefix).filter(|_| scheme.eq_ignore_ascii_case("bearer"))
}

fn cookie_value<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let cookies = headers.get_all(header::COOKIE).iter().filter_map(|cookies| cookies.to_str().ok());
    let mut pairs = cookies.flat_map(|cookies| cookies.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(other, _)| *other == name).map(|(_, value)| value)
}

#[cfg(test)]
mod tests {
    use http::Request;
    use jiff::SignedDuration;
    use serde_json::json;
    use triton_api::{TokenId, rest::cluster::Worker};
    use triton_metadata::{
        journal::{Change, Expect, SqliteJournal},
        membership::Membership,
        store::{Durability, Store},
    };

    use super::*;
    use crate::AccountsConfig;

    /// Accounts with one person, who has a session and an API token with the secret `secret`.
    async fn accounts(dir: &tempfile::TempDir, person: serde_json::Value) -> (Accounts, UserId, TokenId) {
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = Arc::new(SqliteJournal::new(store.clone()));
        let (id, token_id, now) = (UserId::generate(), TokenId::generate(), Timestamp::now());
        let hash = secrets::hash("secret");
        let mut user =
            json!({"v": 1, "id": id, "name": "anna", "display_name": "Anna", "role": "viewer", "created_at": now});
        user.as_object_mut().unwrap().extend(person.as_object().unwrap().clone());
        let session =
            json!({"v": 1, "user_id": id, "expires_at": now + SignedDuration::from_hours(1), "is_extended": true});
        let token = json!({"v": 1, "id": token_id, "user_id": id, "name": "x", "secret_hash": hash, "scopes": ["read"],
                           "created_at": now});
        let change = Change::new().put(RecordKey::user(id), Expect::Absent, &user).unwrap();
        let change = change.put(RecordKey::session(id, &hash), Expect::Absent, &session).unwrap();
        let change = change.put(RecordKey::token(id, token_id), Expect::Absent, &token).unwrap();
        triton_metadata::journal::Journal::commit(&*journal, change).await.unwrap();
        let membership = Membership::alone(Worker {
            id: "x".to_owned(),
            slots: 0,
            running: 0,
            started_at: now,
            knows_accounts: true,
            ..Worker::default()
        });
        let config =
            AccountsConfig { secret: None, public_url: None, provider: None, local_address: None, sends_mail: false };
        (Accounts::new(store, journal, membership, config), id, token_id)
    }

    async fn name(accounts: &Accounts, headers: &[(&str, String)]) -> Result<String, ApiError> {
        let request = headers.iter().fold(Request::builder(), |request, (name, value)| request.header(*name, value));
        let (parts, ()) = request.header("host", "videos.example.com").body(()).unwrap().into_parts();
        Ok(accounts.identity(&parts, &mut Body::empty()).await?.log_name().to_owned())
    }

    #[tokio::test]
    async fn tokens_need_a_password_or_a_recent_sign_in_with_the_provider() {
        for (password_hash, days, works) in [(None, Some(29), true), (None, Some(31), false), (Some("x"), None, true)] {
            let dir = tempfile::tempdir().unwrap();
            let signed_in_at = days.map(|days| Timestamp::now() - SignedDuration::from_hours(24 * days));
            let person = json!({"password_hash": password_hash, "provider_sign_in_at": signed_in_at});
            let (accounts, id, token) = accounts(&dir, person).await;
            let answer = name(&accounts, &[("authorization", format!("Bearer {TOKEN_PREFIX}{id}{token}secret"))]).await;
            match answer {
                Ok(name) => assert!(works && name == "anna", "{days:?}"),
                Err(error) => assert!(!works && format!("{error:?}").contains("Sign in once"), "{error:?}"),
            }
        }
    }

    #[tokio::test]
    async fn slow_request_can_be_finished_if_its_session_was_extended_but_not_after_the_end() {
        let dir = tempfile::tempdir().unwrap();
        let (accounts, id, _) = accounts(&dir, json!({})).await;
        let caller = signed_in(accounts.person_of_session(&format!("{id}secret")).await.unwrap().unwrap());
        let key = RecordKey::session(id, &secrets::hash("secret"));
        for (hours, has_access) in [(48, true), (-1, false)] {
            let session = json!({"expires_at": Timestamp::now() + SignedDuration::from_hours(hours)});
            let extended = Change::new().put(key.clone(), Expect::Anything, &session).unwrap();
            accounts.journal().commit(extended).await.unwrap();
            assert_eq!(accounts.clone().check_again(caller.clone()).await.is_ok(), has_access, "{hours}");
        }
    }

    #[tokio::test]
    async fn session_does_not_count_for_requests_of_other_sites() {
        let dir = tempfile::tempdir().unwrap();
        let (accounts, id, _) = accounts(&dir, json!({})).await;
        let cookie = ("cookie", format!("{COOKIE}={id}secret"));
        for (site, expected) in
            [("cross-site", "nobody"), ("same-site", "nobody"), ("same-origin", "anna"), ("none", "anna")]
        {
            let found = name(&accounts, &[cookie.clone(), ("sec-fetch-site", site.to_owned())]).await.unwrap();
            assert_eq!(found, expected, "{site}");
        }
    }

    #[tokio::test]
    async fn ended_session_over_tls_does_not_hide_a_new_one_without_tls() {
        let dir = tempfile::tempdir().unwrap();
        let (accounts, id, _) = accounts(&dir, json!({})).await;
        let cookies = ("cookie", format!("__Host-{COOKIE}={id}ended; {COOKIE}={id}secret"));
        for (scheme, expected) in [("http", "anna"), ("https", "nobody")] {
            let found = name(&accounts, &[cookies.clone(), ("x-forwarded-proto", scheme.to_owned())]).await.unwrap();
            assert_eq!(found, expected, "{scheme}");
        }
    }

    #[tokio::test]
    async fn cookie_of_a_neighbouring_site_does_not_count_over_tls() {
        let dir = tempfile::tempdir().unwrap();
        let (accounts, id, _) = accounts(&dir, json!({})).await;
        let proxy = |scheme: &str| ("x-forwarded-proto", scheme.to_owned());
        let (planted, own) = (format!("{COOKIE}={id}secret"), format!("__Host-{COOKIE}={id}secret"));
        for (cookie, scheme, expected) in
            [(&planted, "https", "nobody"), (&own, "https", "anna"), (&planted, "http", "anna")]
        {
            let found = name(&accounts, &[("cookie", cookie.clone()), proxy(scheme)]).await.unwrap();
            assert_eq!(found, expected, "{cookie} over {scheme}");
        }
        let mut headers = HeaderMap::new();
        headers.insert("host", "videos.example.com".parse().unwrap());
        assert!(accounts.set_cookie(COOKIE, "x", 1, &headers).starts_with("tritontube_session=x; "));
        headers.insert("x-forwarded-proto", "https".parse().unwrap());
        let cookie = accounts.set_cookie(COOKIE, "x", 1, &headers);
        assert!(
            cookie.starts_with("__Host-tritontube_session=x; Path=/; ") && cookie.ends_with("; Secure"),
            "{cookie}"
        );
    }
}
