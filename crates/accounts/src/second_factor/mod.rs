//! The second factor: codes from an authenticator app, which people need beside their password.
//!
//! Its whole state is part of the person's record, so it is exported, backed up and deleted with the person. Each attempt
//! is a conditional commit of this record, and the caller learns the result only afterwards. So a code works once, and
//! parallel guesses at several web services cannot exceed the limit.
//!
//! The settings of the site can demand a second factor for roles. Until such a person has one, their password sessions
//! count as anonymous, except for setting it up. Sessions of the identity provider or of a launch, and API tokens, never need a
//! code.

mod record;
pub(crate) mod routes;

use serde::Deserialize as _;
use serde_json::Value;
use triton_api::{ProblemType, RecordKind, UserId, rest::account::Role};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::RecordKey;

use self::record::Attempt;
pub use self::record::SecondFactorRecord;
use crate::{
    Accounts, Person,
    people::users,
    records::{SessionKind, SessionRecord, UserRecord},
};

/// The known roles in the stored setting `second_factor_roles`, from the lowest to the highest.
pub fn demanded_roles(setting: &Value) -> Vec<Role> {
    let mut roles: Vec<Role> =
        setting.as_array().into_iter().flatten().filter_map(|role| Role::deserialize(role).ok()).collect();
    roles.sort_unstable();
    roles.dedup();
    roles
}

impl Accounts {
    /// Returns true if a person has to set up a second factor before they may use this session.
    pub(crate) async fn owes_second_factor(&self, person: &Person) -> Result<bool, StoreError> {
        if person.credential.kind() != RecordKind::Session || !self.demands_second_factor(person.role).await? {
            return Ok(false);
        }
        let session = self.store().get::<SessionRecord>(&person.credential).await?;
        let is_vouched_for = session.is_some_and(|session| session.value.kind() != SessionKind::Password);
        Ok(!is_vouched_for && !self.user(person.id).await?.is_some_and(|user| user.has_second_factor()))
    }

    pub(crate) async fn demands_second_factor(&self, role: Role) -> Result<bool, StoreError> {
        Ok(demanded_roles(&self.site_settings().await?["second_factor_roles"]).contains(&role))
    }

    async fn site_settings(&self) -> Result<Value, StoreError> {
        let stored = self.store().get::<Value>(&RecordKey::site_settings()).await?;
        Ok(stored.map_or_default(|stored| stored.value))
    }

    /// Like [`decide`], for a change that needs a code. A wrong code is counted, and gets an error of the type `refusal`.
    ///
    /// `decision` gets the person with the code used up. Its change has to write this record at this revision.
    pub(crate) async fn decide_with_code<T, F>(
        &self,
        id: UserId,
        code: &str,
        refusal: ProblemType,
        decision: impl Fn(Stored<UserRecord>) -> F,
    ) -> Result<T, ApiError>
    where
        F: Future<Output = Result<(T, Change), ApiError>>,
    {
        if code.trim().is_empty() {
            let detail = "This account needs a code from its authenticator app, or a recovery code.";
            return Err(ApiError::new(refusal, detail).with_need_for_code());
        }
        let answer = decide(self.journal(), || async {
            let changed = || ApiError::new(ProblemType::Conflict, "Your account has changed. Try again.");
            let mut user = users::find(self, id).await?.ok_or_else(changed)?;
            match user.value.second_factor.as_mut().ok_or_else(changed)?.attempt(code, self.now()) {
                Attempt::Accepted => decision(user).await.map(|(answer, change)| (Some(answer), Some(change))),
                Attempt::Wrong => Ok((None, Some(rewritten(&user)?))),
                Attempt::Wait(time) => Err(too_many(time.as_secs().unsigned_abs() + 1)),
            }
        });
        answer.await?.ok_or_else(|| {
            tracing::info!(target: "audit", person = %id, "wrong code");
            let detail = "The code is wrong, or it was used already. Try the next one that your app shows.";
            ApiError::new(refusal, detail).with_need_for_code()
        })
    }
}

/// The change that writes a person, unless somebody else has done so since the record was read.
pub(crate) fn rewritten(user: &Stored<UserRecord>) -> Result<Change, ApiError> {
    Ok(Change::new().put(RecordKey::user(user.value.id), Expect::At(user.revision), &user.value)?)
}

fn too_many(seconds: u64) -> ApiError {
    let detail = format!(
        "There were too many wrong codes. Wait {} min, or ask an administrator for a password link.",
        seconds.div_ceil(60)
    );
    let error = ApiError::new(ProblemType::TooManyRequests, detail).with_need_for_code();
    error.with_retry_after_seconds(u32::try_from(seconds).unwrap_or(u32::MAX))
}
