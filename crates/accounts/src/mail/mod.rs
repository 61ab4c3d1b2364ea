//! People's addresses, and the mails that wait for them.
//!
//! The outbox holds [`Letter`]s, which name only ids. The web service looks up addresses, rights and texts when it sends
//! one, and makes the links then. So no secret waits in the outbox.

mod invitation_mails;
pub(crate) mod limits;
pub(crate) mod routes;
pub(crate) mod signed_links;

use http::{HeaderMap, header::ACCEPT_LANGUAGE};
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, InvitationId, LinkId, ProblemType, UserId,
    rest::{feature::Feature, mail::is_address},
};
use triton_http::ApiError;
use triton_metadata::store::NoticeWindow;
use triton_records::{OutboxRecord, RecordKey};

pub use self::signed_links::Purpose;
use crate::{
    Accounts,
    records::{InvitationRecord, UserRecord},
    routes::bulk::password_link_routes,
};

/// The number of waiting mails at which new ones are refused.
pub const WAITING_MAILS_MAX: u32 = 10_000;
/// A mailbox with a daily limit needs several days for the links of a whole school.
const TRIED_FOR: SignedDuration = SignedDuration::from_hours(7 * 24);

/// The payload of a mail in the outbox.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Letter {
    Invitation {
        id: InvitationId,
    },
    /// The link that an administrator or the leader of a group has created.
    PasswordLink {
        person: UserId,
    },
    PasswordReset {
        /// `None` if the request leads to no mail. It is committed all the same, so that it takes equally long.
        person: Option<UserId>,
        /// For people who have no language yet.
        #[serde(flatten)]
        language: RequestLanguage,
    },
    Confirmation {
        person: UserId,
    },
    Reminder {
        person: UserId,
        collection: CollectionId,
        /// `None` for a reminder to watch.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        assignment: Option<LinkId>,
        by: Option<UserId>,
    },
    Notices {
        person: UserId,
        window: NoticeWindow,
    },
    /// At most [`Self::BUNDLED_MAX`] letters, which get their own records when their turn comes.
    Bundle {
        letters: Vec<Letter>,
    },
}

impl Letter {
    /// The number of records that one change can create beside its own operations.
    pub const BUNDLED_MAX: usize = 100;

    pub fn record(&self, now: Timestamp) -> OutboxRecord {
        let mut record = OutboxRecord::new(OutboxRecord::MAIL, serde_json::json!(self), now);
        // Somebody is waiting for these, and the mail that has been due for the longest time goes first.
        if matches!(self, Self::PasswordReset { .. } | Self::Confirmation { .. }) {
            record.not_before = Timestamp::UNIX_EPOCH;
        } else {
            record.expires_at = record.created_at + TRIED_FOR;
        }
        record
    }
}

/// The language that a request names first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestLanguage {
    language: Option<String>,
    /// Version 0.3 writes only this field, and cannot read a letter without it.
    is_german: bool,
}

impl RequestLanguage {
    pub fn of(headers: &HeaderMap) -> Self {
        let accepted = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let first = accepted.split([',', ';', '-']).next().filter(|code| check_language(code).is_ok());
        Self { language: first.map(str::to_owned), is_german: first == Some("de") }
    }

    pub fn code(&self) -> &str {
        self.language.as_deref().unwrap_or(if self.is_german { "de" } else { "en" })
    }
}

impl Accounts {
    /// Checks that a mail can be queued now.
    pub async fn require_mail(&self) -> Result<(), ApiError> {
        if !self.sends_mail() {
            let detail = "This installation sends no mail. It needs --smtp-url, --mail-from and --public-url.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        self.membership().require(Feature::Outbox)?;
        if self.store().waiting_messages(OutboxRecord::MAIL).await?.0 >= WAITING_MAILS_MAX {
            return Err(ApiError::new(ProblemType::Unavailable, "Too many mails are waiting. Try again later."));
        }
        Ok(())
    }

    /// An invitation with the path of its page, if it still works.
    pub async fn open_invitation(&self, id: InvitationId) -> Result<Option<(InvitationRecord, String)>, ApiError> {
        let Some(stored) = self.store().get::<InvitationRecord>(&RecordKey::invitation(id)).await? else {
            return Ok(None);
        };
        let path = stored.value.path();
        Ok(self.invitation_works(&stored.value).await?.then_some((stored.value, path)))
    }

    /// The path of a person's password link, if it still works.
    pub async fn password_link_path(&self, user: &UserRecord) -> Result<Option<String>, ApiError> {
        if self.password_link_opens(user).await? { password_link_routes::path(self, user).await } else { Ok(None) }
    }
}

pub fn check_address(text: &str) -> Result<(), ApiError> {
    let detail = "This is not an e-mail address. Write it like anna@example.org, without accents or umlauts.";
    if is_address(text) { Ok(()) } else { Err(ApiError::new(ProblemType::Unprocessable, detail)) }
}

pub(crate) fn check_language(code: &str) -> Result<(), ApiError> {
    if code.len() == 2 && code.bytes().all(|letter| letter.is_ascii_lowercase()) {
        return Ok(());
    }
    Err(ApiError::new(ProblemType::Unprocessable, "`language` must have two small letters, such as `de`."))
}
