//! Starts sessions.

use std::cmp::Reverse;

use http::{HeaderMap, HeaderValue, header};
use jiff::Timestamp;
use triton_api::{ProblemType, UnknownFields, UserId};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use super::credentials::COOKIE;
use crate::{
    Accounts,
    people::users,
    records::{SessionKind, SessionRecord, UserRecord},
    second_factor::rewritten,
    secrets,
};

/// The maximum number of sessions per person. A new one replaces the oldest one. A whole school may share one account.
const SESSIONS_MAX: usize = 1_000;
/// The maximum number of sessions that one sign-in removes, because the size of a change is limited.
const REMOVED_MAX: usize = 50;
/// The maximum number of sessions that are read to find the oldest ones.
pub(crate) const SESSIONS_READ_MAX: u32 = 2_000;
/// The number of characters of a `User-Agent` that are stored. They name the browser and the system.
const USER_AGENT_CHARS_MAX: usize = 256;

impl Accounts {
    /// Starts a session for a person whose password was just checked, and returns its cookie and that of the browser.
    /// People with a second factor need a code, which the same commit uses up.
    pub(crate) async fn begin_password_session(
        &self,
        user: &UserRecord,
        code: Option<&str>,
        request: &HeaderMap,
    ) -> Result<[HeaderValue; 2], ApiError> {
        let session = if user.has_second_factor() {
            let begin = |current| self.new_session(user, current, SessionKind::Password, request);
            self.decide_with_code(user.id, code.unwrap_or_default(), ProblemType::Unauthorized, begin).await?
        } else {
            self.begin_session(user, SessionKind::Password, request).await?
        };
        Ok([session, self.known_browser_cookie(user, request).await?])
    }

    /// Starts a session without asking for a code, and returns its cookie.
    pub(crate) async fn begin_session(
        &self,
        user: &UserRecord,
        kind: SessionKind,
        request: &HeaderMap,
    ) -> Result<HeaderValue, ApiError> {
        decide(self.journal(), || async {
            let current = users::find(self, user.id).await?.ok_or_else(account_changed)?;
            self.new_session(user, current, kind, request).await.map(|(cookie, change)| (cookie, Some(change)))
        })
        .await
    }

    /// The cookie of a new session, and the change that starts it. `checked` is the person at the time of their sign-in.
    async fn new_session(
        &self,
        checked: &UserRecord,
        mut current: Stored<UserRecord>,
        kind: SessionKind,
        request: &HeaderMap,
    ) -> Result<(HeaderValue, Change), ApiError> {
        let (id, now, user) = (checked.id, self.now(), &mut current.value);
        // A new password or second factor since the check has ended all sessions.
        let is_same =
            user.password_hash == checked.password_hash && user.has_second_factor() == checked.has_second_factor();
        if user.disabled || !is_same {
            return Err(account_changed());
        }
        if kind == SessionKind::Provider {
            user.provider_sign_in_at = Some(now);
        }
        let change = if kind == SessionKind::Provider || user.has_second_factor() {
            rewritten(&current)?
        } else {
            Change::new().require(RecordKey::user(id), Expect::At(current.revision))
        };
        let secret = secrets::generate_with_time();
        let session = SessionRecord::new(id, kind, request, self.now());
        let change = self.with_session(change, &secrets::hash(&secret), &session).await?;
        Ok((self.session_cookie(&format!("{id}{secret}"), kind.valid_for().as_secs(), request)?, change))
    }

    /// Adds a session to a change. It also removes the person's expired sessions, and the oldest ones above the limit.
    pub(crate) async fn with_session(
        &self,
        change: Change,
        hash: &str,
        session: &SessionRecord,
    ) -> Result<Change, ApiError> {
        let (id, now) = (session.user_id, self.now());
        let mut change = change.put(RecordKey::session(id, hash), Expect::Absent, session)?;
        let mut sessions =
            self.store().list::<SessionRecord>(&RecordKey::sessions_prefix(id), SESSIONS_READ_MAX).await?;
        sessions.sort_by_key(|(_, session)| Reverse(session.value.expires_at));
        let is_old =
            |position: usize, session: &SessionRecord| position + 1 >= SESSIONS_MAX || session.expires_at <= now;
        let old = sessions.iter().enumerate().filter(|(position, (_, session))| is_old(*position, &session.value));
        for (_, (key, _)) in old.take(REMOVED_MAX) {
            change = change.delete(key.clone(), Expect::Anything);
        }
        Ok(change)
    }

    pub(crate) fn session_cookie(
        &self,
        value: &str,
        seconds: i64,
        request: &HeaderMap,
    ) -> Result<HeaderValue, ApiError> {
        HeaderValue::try_from(self.set_cookie(COOKIE, value, seconds, request)).map_err(ApiError::internal)
    }
}

impl SessionRecord {
    pub(crate) fn new(user_id: UserId, kind: SessionKind, request: &HeaderMap, now: Timestamp) -> Self {
        Self {
            v: 1,
            user_id,
            expires_at: now + kind.valid_for(),
            is_extendable: kind == SessionKind::Password,
            created_at: Some(now),
            user_agent: user_agent(request),
            launch: None,
            rest: UnknownFields::new(),
        }
    }
}

fn account_changed() -> ApiError {
    ApiError::new(ProblemType::Unauthorized, "Your account has changed. Sign in again.")
}

/// The beginning of the header `User-Agent`, by which people recognise their browser.
fn user_agent(request: &HeaderMap) -> Option<String> {
    let text = request.get(header::USER_AGENT)?.to_str().ok()?;
    Some(text.chars().take(USER_AGENT_CHARS_MAX).collect())
}
