//! The records of sessions, API tokens and invitations.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    InvitationId, TokenId, UnknownFields, UserId,
    rest::{
        account::{Role, SIGN_IN_VALID_FOR, Scope, Session, Token},
        taking_part::Requester,
    },
};

use crate::launches::Launch;

/// How a person has signed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SessionKind {
    /// With a password. The session is extended when the person opens the page on another day.
    Password,
    /// With an identity provider. The session is never extended, so people who leave the organisation lose access.
    Provider,
    /// With a launch from a learning platform. The session reaches only one course.
    Launch,
}

impl SessionKind {
    pub(crate) fn valid_for(self) -> SignedDuration {
        match self {
            Self::Password => SIGN_IN_VALID_FOR,
            Self::Provider => SignedDuration::from_hours(7 * 24),
            Self::Launch => SignedDuration::from_hours(12),
        }
    }
}

/// The record of a session. Its key contains the hash of the cookie's secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionRecord {
    /// The version of this shape.
    pub v: u32,
    /// The person who is signed in.
    pub user_id: UserId,
    /// The end of the session.
    pub expires_at: Timestamp,
    /// True if it is extended while the person uses it.
    #[serde(rename = "is_extended")]
    pub is_extendable: bool,
    /// The time of the sign-in. Sessions of older services do not have it.
    #[serde(default)]
    pub created_at: Option<Timestamp>,
    /// The beginning of the header `User-Agent` at the sign-in.
    #[serde(default)]
    pub user_agent: Option<String>,
    /// The launch that began it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub launch: Option<Launch>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl SessionRecord {
    pub(crate) fn kind(&self) -> SessionKind {
        match self.launch {
            Some(_) => SessionKind::Launch,
            None if self.is_extendable => SessionKind::Password,
            None => SessionKind::Provider,
        }
    }

    /// Converts it to the API type. `id` is the last part of its key.
    pub(crate) fn view(self, id: &str, current: bool) -> Session {
        // Only the sign-in and extensions set the end, so it also tells the time of the last one.
        let renewed_at = self.expires_at - self.kind().valid_for();
        Session {
            id: id.to_owned(),
            created_at: self.created_at.unwrap_or(renewed_at),
            last_used_at: self.is_extendable.then_some(renewed_at),
            expires_at: self.expires_at,
            user_agent: self.user_agent,
            current,
        }
    }
}

/// The record of an API token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenRecord {
    /// The version of this shape.
    pub v: u32,
    /// The token.
    pub id: TokenId,
    /// The person as whom the token acts.
    pub user_id: UserId,
    /// The name.
    pub name: String,
    /// The hash of the secret.
    pub secret_hash: String,
    /// The permissions of the token.
    pub scopes: Vec<Scope>,
    /// The time at which it expires.
    #[serde(default)]
    pub expires_at: Option<Timestamp>,
    /// The time at which it was created.
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl TokenRecord {
    /// Converts it to the API type.
    pub(crate) fn view(&self) -> Token {
        let Self { id, name, scopes, expires_at, created_at, .. } = self.clone();
        Token { id, name, scopes, expires_at, created_at }
    }
}

/// The record of an invitation. It is deleted at its last use.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvitationRecord {
    /// The version of this shape.
    pub v: u32,
    /// The invitation.
    pub id: InvitationId,
    /// The secret in its address.
    pub secret: String,
    /// The role of the invited person.
    pub role: Role,
    /// The groups of the invited person.
    pub groups: Vec<String>,
    /// The number of people who can accept it. Invitations of older services work once.
    #[serde(default)]
    pub uses_max: Option<u32>,
    /// The number of people who have accepted it.
    #[serde(default)]
    pub uses: u32,
    /// The address to which the site mails it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The id of that mail in the outbox.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail_id: Option<String>,
    /// True if the mail server has accepted that mail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_mailed: bool,
    /// The visitor who has asked for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requester: Option<Requester>,
    /// The person who created it.
    #[serde(default)]
    pub created_by: Option<UserId>,
    /// The id of the [`Appointment`](super::Appointment), if the leader of a group created it. It only admits new accounts then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub appointment: Option<String>,
    /// The time at which it expires.
    pub expires_at: Timestamp,
    /// The time at which it was created.
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl InvitationRecord {
    /// The path of its page.
    pub(crate) fn path(&self) -> String {
        format!("/invite/{}{}", self.id, self.secret)
    }

    /// The address of the new account. An address can reset the password, so a leader must not choose it.
    pub(crate) fn trusted_email(&self) -> Option<String> {
        self.email.clone().filter(|_| self.appointment.is_none() && self.uses_max.unwrap_or(1) == 1)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn session_of_an_older_service_is_listed_and_keeps_unknown_fields() {
        let end = Timestamp::now();
        let stored = json!({"v": 1, "user_id": UserId::generate(), "expires_at": end, "is_extended": true, "new": 1});
        let record: SessionRecord = serde_json::from_value(stored).unwrap();
        assert_eq!(serde_json::to_value(&record).unwrap()["new"], 1);
        let renewed_at = end - SignedDuration::from_hours(30 * 24);
        let session = record.view("id", false);
        assert_eq!((session.created_at, session.last_used_at), (renewed_at, Some(renewed_at)));
        assert_eq!(session.user_agent, None);
    }
}
