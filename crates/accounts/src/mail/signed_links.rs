//! The links in mails. No record knows them: a token has a person's id, a MAC, and its end.
//!
//! The MAC covers the facts that the link depends on. So a link ends when they change, and a new link ends no other one.
//!
//! A restore or a move brings a new key, so that no used link works again. But the link that stops mails has to outlast both. It
//! is the same in all mails to an address, and the person's record has its hash.

use jiff::{SignedDuration, Timestamp};
use triton_http::ApiError;
use triton_metadata::store::Stored;

use crate::{Accounts, links, people::users, records::UserRecord, secrets};

/// Each new key and each new address adds one.
const UNSUBSCRIPTION_HASHES_MAX: usize = 8;

/// The action that a link permits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    PasswordReset,
    Confirmation,
    Unsubscription,
}

impl Purpose {
    /// The end of a new link.
    fn end(self, now: Timestamp) -> Timestamp {
        match self {
            Self::PasswordReset => now + SignedDuration::from_hours(1),
            Self::Confirmation => now + SignedDuration::from_hours(24),
            Self::Unsubscription => Timestamp::MAX,
        }
    }

    /// `None` if the person can have no such link.
    fn facts(self, user: &UserRecord) -> Option<String> {
        let password = user.password_hash.as_deref().unwrap_or_default();
        Some(match self {
            Self::PasswordReset => format!("reset\n{}\n{password}", user.email.as_ref()?),
            Self::Confirmation => format!("confirm\n{}\n{password}", user.pending_email.as_ref()?),
            Self::Unsubscription => format!("unsubscribe\n{}", user.email.as_ref()?),
        })
    }
}

impl Accounts {
    /// The token of a new link, if the person can have one.
    pub async fn signed_token(&self, purpose: Purpose, user: &UserRecord) -> Result<Option<String>, ApiError> {
        if !self.permits(purpose, user).await? {
            return Ok(None);
        }
        let token = self.token_until(purpose, user, purpose.end(self.now()).as_second()).await?;
        let hash = token.as_ref().and_then(|token| kept_hash(purpose, user, token));
        if let Some(hash) = hash.filter(|hash| !user.unsubscription_hashes.contains(hash)) {
            let keep = |user: &mut UserRecord| {
                user.unsubscription_hashes.retain(|known| *known != hash);
                user.unsubscription_hashes.insert(0, hash.clone());
                user.unsubscription_hashes.truncate(UNSUBSCRIPTION_HASHES_MAX);
                Ok(())
            };
            users::edit_many(self, &[user.id], keep).await?;
        }
        Ok(token)
    }

    /// The person of a token that still works.
    pub(crate) async fn signed_for(
        &self,
        purpose: Purpose,
        token: &str,
    ) -> Result<Option<Stored<UserRecord>>, ApiError> {
        let Some((id, rest)) = links::split_token(token) else { return Ok(None) };
        let end = rest.get(links::SECRET_CHARS..).and_then(|end| end.parse::<i64>().ok());
        let Some(end) = end.filter(|end| *end > self.now().as_second()) else { return Ok(None) };
        let Some(user) = users::find(self, id).await? else { return Ok(None) };
        let expected = self.token_until(purpose, &user.value, end).await?;
        let is_kept =
            kept_hash(purpose, &user.value, token).is_some_and(|hash| user.value.unsubscription_hashes.contains(&hash));
        let is_right = is_kept || expected.is_some_and(|expected| links::is_same_secret(token, &expected));
        Ok((is_right && self.permits(purpose, &user.value).await?).then_some(user))
    }

    async fn token_until(&self, purpose: Purpose, user: &UserRecord, end: i64) -> Result<Option<String>, ApiError> {
        let Some(facts) = purpose.facts(user) else { return Ok(None) };
        let signed = format!("{}\n{end}\n{facts}", user.id);
        let mac = blake3::keyed_hash(self.mail_link_key().await?, signed.as_bytes());
        let mac: String = mac.to_hex().chars().take(links::SECRET_CHARS).collect();
        Ok(Some(format!("{}{mac}{end}", user.id)))
    }

    async fn permits(&self, purpose: Purpose, user: &UserRecord) -> Result<bool, ApiError> {
        match purpose {
            Purpose::Unsubscription => Ok(true),
            _ if user.disabled => Ok(false),
            Purpose::Confirmation => Ok(true),
            // Nobody has meant this account to have a password.
            Purpose::PasswordReset if user.password_hash.is_none() && user.password_link.is_none() => Ok(false),
            // A password would let people in after they have left the organisation of the identity provider.
            Purpose::PasswordReset => Ok(self.identities_of(user.id).await?.is_empty()),
        }
    }
}

/// The hash covers the address, so that the link ends with it.
fn kept_hash(purpose: Purpose, user: &UserRecord, token: &str) -> Option<String> {
    let facts = purpose.facts(user).filter(|_| purpose == Purpose::Unsubscription)?;
    Some(secrets::hash(&format!("{token}\n{facts}")))
}
