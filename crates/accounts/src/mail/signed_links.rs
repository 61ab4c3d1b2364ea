//! The links in mails. No record knows them: a token has a person's id, a MAC, and its end.
//!
//! The MAC covers the facts that the link depends on. So a link ends when they change, and a new link ends no other one.

use jiff::SignedDuration;
use triton_api::clock;
use triton_http::ApiError;
use triton_metadata::store::Stored;

use crate::{Accounts, links, people::users, records::UserRecord};

/// The action that a link permits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    PasswordReset,
    Confirmation,
    Unsubscription,
}

impl Purpose {
    fn valid_for(self) -> SignedDuration {
        SignedDuration::from_hours(match self {
            Self::PasswordReset => 1,
            Self::Confirmation => 24,
            Self::Unsubscription => 5 * 365 * 24,
        })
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
        self.token_until(purpose, user, (clock::now() + purpose.valid_for()).as_second()).await
    }

    /// The person of a token that still works.
    pub(crate) async fn signed_for(
        &self,
        purpose: Purpose,
        token: &str,
    ) -> Result<Option<Stored<UserRecord>>, ApiError> {
        let Some((id, rest)) = links::split_token(token) else { return Ok(None) };
        let end = rest.get(links::SECRET_CHARS..).and_then(|end| end.parse::<i64>().ok());
        let Some(end) = end.filter(|end| *end > clock::now().as_second()) else { return Ok(None) };
        let Some(user) = users::find(self, id).await? else { return Ok(None) };
        let expected = self.token_until(purpose, &user.value, end).await?;
        let is_right = expected.is_some_and(|expected| links::is_same_secret(token, &expected));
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
