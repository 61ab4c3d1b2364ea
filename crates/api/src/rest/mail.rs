//! The REST types of e-mail.

use serde::{Deserialize, Serialize};
use utoipa::{
    PartialSchema, ToSchema,
    openapi::{ObjectBuilder, RefOr, Schema, Type},
};

/// Paths of the API for e-mail.
pub mod route {
    /// Send a test.
    pub const TEST: &str = "/api/v1/mail/test";
    /// Ask for a link after forgetting one's password.
    pub const PASSWORD_RESETS: &str = "/api/v1/password-resets";
    /// Mail a person their password link.
    pub const PASSWORD_LINK_MAIL: &str = "/api/v1/users/{id}/password-link/mail";
    /// Confirm one's new address.
    pub const CONFIRMATION: &str = "/api/v1/email-confirmations/{token}";
    /// Stop notices and reminders by mail.
    pub const UNSUBSCRIPTION: &str = "/api/v1/unsubscriptions/{token}";
    /// Remind the people who have not watched a collection.
    pub const REMINDERS: &str = "/api/v1/collections/{id}/reminders";
}

/// Maximum length of an address.
pub const ADDRESS_BYTES_MAX: usize = 254;

/// Returns true for an address that every mail server takes: in ASCII, and without a name, quotes or comments.
pub fn is_address(text: &str) -> bool {
    let consists_of = |part: &str, signs: &str| {
        !part.is_empty() && part.chars().all(|letter| letter.is_ascii_alphanumeric() || signs.contains(letter))
    };
    let is_label = |label: &str| consists_of(label, "-") && !label.starts_with('-') && !label.ends_with('-');
    let Some((mailbox, domain)) = text.split_once('@') else { return false };
    text.len() <= ADDRESS_BYTES_MAX
        && mailbox.split('.').all(|word| consists_of(word, "#&'+/=_-"))
        && domain.split('.').all(is_label)
}

/// A text for which [`is_address`] holds. The type exists only for the API documents.
#[derive(Debug)]
pub enum EmailAddress {}

impl PartialSchema for EmailAddress {
    fn schema() -> RefOr<Schema> {
        let (word, label) = ("[A-Za-z0-9#&'+/=_-]+", "[A-Za-z0-9]+(-+[A-Za-z0-9]+)*");
        let pattern = format!(r"^{word}(\.{word})*@{label}(\.{label})*$");
        ObjectBuilder::new().schema_type(Type::String).max_length(Some(ADDRESS_BYTES_MAX)).pattern(Some(pattern)).into()
    }
}

impl ToSchema for EmailAddress {}

/// How often a person gets their notices by mail.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MailNotices {
    /// The notices appear only on the page.
    #[default]
    Never,
    /// One mail a day, if there is news.
    Daily,
    /// Soon after each event. Events that follow each other closely share a mail.
    AtOnce,
}

impl MailNotices {
    /// Returns true for the default.
    pub fn is_never(&self) -> bool {
        *self == Self::Never
    }
}

/// The progress of a mail.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MailState {
    /// The mail server has not got it yet.
    Waiting,
    /// The mail server has accepted it.
    Sent,
    /// The mail server has not accepted it. Unless the server has refused the address, the site tries again for a week.
    Failed,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A request for a test mail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MailTest {
    /// The recipient.
    #[schema(value_type = EmailAddress)]
    pub to: String,
}

/// The result of a test mail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MailTestResult {
    /// True if the mail server has accepted the mail.
    pub sent: bool,
    /// A stable name: `not-configured`, `unreachable`, `timeout`, `no-tls`, `tls`, `sign-in`, `needs-oauth`, `oauth`,
    /// `limit`, `refused`, `deferred` or `no-public-url`. Null if mail works. Later releases may add names.
    #[schema(required)]
    pub problem: Option<String>,
    /// The result, and the solution of a problem, in English.
    pub detail: String,
    /// The answer of the mail server, or the error of the connection.
    #[schema(required)]
    pub cause: Option<String>,
}

/// A request of somebody who has forgotten their password.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PasswordReset {
    /// The user name.
    pub name: String,
}

/// The result of a reminder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Reminded {
    /// The number of people who get a notice.
    pub people: usize,
    /// The number of those among them who also get a mail.
    pub mails: usize,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_names_one_mailbox_and_nothing_else() {
        for good in ["anna@example.org", "a.o'neil+7b@mail.xn--bcher-kva.example", "root@localhost"] {
            assert!(is_address(good), "{good}");
        }
        for bad in ["anna", "@b", "a@", "a..b@c", "a@b@c", "a@-b", "A <a@b>", "a@b,c@d", "a@b\r\nBcc: c", "ä@b"] {
            assert!(!is_address(bad), "{bad}");
        }
    }
}
