//! Says whose fault it is if a mail is not sent, and what helps.
//!
//! Providers answer with 5xx also for limits that pass, and Postfix reports trouble with the sender only after the recipient is
//! named. So neither the code nor the step decides alone.

use lettre::transport::smtp::Error;

const CAUSE_CHARS_MAX: usize = 500;
/// Words with which servers describe a limit of the sender.
const LIMIT_WORDS: [&str; 4] = ["limit", "quota", "too many", "exceed"];
/// Words with which servers blame something other than the recipient.
const SENDER_WORDS: [&str; 9] =
    ["sender", "sending", "relay", "authenticat", "client host", "helo", "blocked", "blacklist", "try again"];

#[derive(Debug)]
pub struct Failure {
    pub kind: FailureKind,
    pub step: Step,
    /// The answer of the server, or the error of the connection.
    pub cause: Option<String>,
}

/// The steps of sending, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    Connection,
    Sender,
    Recipient,
    Content,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailureKind {
    NotConfigured,
    Unreachable,
    Timeout,
    NoTls,
    Tls,
    SignIn,
    /// The server takes no passwords.
    NeedsOauth,
    /// The provider of OAuth gives no token, or the mail server refuses it.
    Oauth,
    /// The sender has sent too much.
    Limit,
    /// The server cannot take any mail for a moment.
    Busy,
    /// The server cannot take this content now. Some filters of spam say so to every first attempt.
    Deferred,
    /// The server refuses the sender or the content.
    Rejected,
    /// The recipient cannot get mail now.
    RecipientBusy,
    /// The server will never take a mail for this recipient. Only this failure drops a mail.
    RecipientRefused,
}

impl Failure {
    /// A failure before the server has heard of the mail.
    pub fn early(kind: FailureKind, cause: Option<String>) -> Self {
        let cause = cause.map(|cause| cause.replace(char::is_control, " ").chars().take(CAUSE_CHARS_MAX).collect());
        Self { kind, step: Step::Connection, cause }
    }

    /// The failure of a command. An error without a reply means that the connection has ended.
    pub(super) fn at(step: Step, error: &Error) -> Self {
        let text = error.to_string();
        let kind = error.status().map_or(FailureKind::Unreachable, |code| judge(step, code.into(), &text));
        Self { step, ..Self::early(kind, Some(text)) }
    }
}

/// Returns true if Microsoft 365 says that passwords are turned off.
pub(super) fn demands_oauth(reply: &str) -> bool {
    reply.to_lowercase().contains("basic authentication is") || extended_code(reply) == Some([7, 30])
}

pub fn judge(step: Step, code: u16, reply: &str) -> FailureKind {
    // An address such as `relay@example.org` must not count as a word of the server.
    let words: Vec<&str> = reply.split_whitespace().filter(|word| !word.contains('@')).collect();
    let text = words.join(" ").to_lowercase();
    let mentions = |words: &[&str]| words.iter().any(|word| text.contains(word));
    let extended = extended_code(&text);
    let names_recipient = match extended {
        // RFC 3463: the subject 1 is an address, and 2 a mailbox. The details 7 and 8 mean the sender's address.
        Some([1, 7 | 8]) => false,
        Some([1 | 2, _]) => !mentions(&["sender"]),
        // 552 is a full mailbox.
        _ => (code == 552 || mentions(&["mailbox", "over quota"])) && !mentions(&SENDER_WORDS),
    };
    let is_of_recipient = step == Step::Recipient && code != 421;
    let is_limit = match extended {
        Some([4, 5]) => true,
        // Microsoft 365 says this about the sender's mailbox.
        Some([2, 0 | 2]) if step != Step::Recipient => true,
        // This mail is too large.
        Some([3, 4]) => false,
        _ => mentions(&LIMIT_WORDS),
    };
    match code {
        _ if demands_oauth(&text) => FailureKind::NeedsOauth,
        530 => FailureKind::SignIn,
        ..500 if is_of_recipient && (names_recipient || !is_limit) => FailureKind::RecipientBusy,
        ..500 if step == Step::Content && code != 421 && !is_limit => FailureKind::Deferred,
        ..500 => FailureKind::Busy,
        _ if is_of_recipient && names_recipient => FailureKind::RecipientRefused,
        _ if is_limit => FailureKind::Limit,
        // The subject 7 is a rule of the server, which an operator can change.
        _ if !is_of_recipient || matches!(extended, Some([1 | 7, _])) || mentions(&SENDER_WORDS) => {
            FailureKind::Rejected
        }
        _ => FailureKind::RecipientRefused,
    }
}

/// The subject and the detail of a code such as `5.7.1`.
fn extended_code(reply: &str) -> Option<[u16; 2]> {
    reply.split_whitespace().find_map(|word| {
        let (subject, detail) = word.strip_prefix(['4', '5'])?.strip_prefix('.')?.split_once('.')?;
        Some([subject.parse().ok()?, detail.parse().ok()?])
    })
}

impl FailureKind {
    /// The name in the result of a test mail.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::NotConfigured => "not-configured",
            Self::Unreachable => "unreachable",
            Self::Timeout => "timeout",
            Self::NoTls => "no-tls",
            Self::Tls => "tls",
            Self::SignIn => "sign-in",
            Self::NeedsOauth => "needs-oauth",
            Self::Oauth => "oauth",
            Self::Limit => "limit",
            Self::Rejected | Self::RecipientRefused => "refused",
            Self::Busy | Self::Deferred | Self::RecipientBusy => "deferred",
        }
    }

    /// The problem and its solution, for administrators.
    pub(super) fn advice(self) -> &'static str {
        match self {
            Self::NotConfigured => "No mail server is set. Start web-svc with --smtp-url and --mail-from.",
            Self::Unreachable => "The mail server cannot be reached. Check the host and the port in --smtp-url.",
            Self::Timeout => "The mail server does not answer. Check the firewall. Port 465 needs smtps://.",
            Self::NoTls => {
                "The mail server offers no STARTTLS, so nothing was sent. Try port 587, or smtps:// with port 465."
            }
            Self::Tls => {
                "The encrypted connection failed. Use the host name in the server's certificate, and smtp:// for port \
                 587. For a private authority, set SSL_CERT_FILE."
            }
            Self::SignIn => {
                "The mail server has not accepted the sign-in. Check the user in --smtp-url, and --smtp-password-file."
            }
            Self::NeedsOauth => {
                "The mail server takes no passwords. Sign in with OAuth: set --smtp-oauth-url and --smtp-oauth-client-id."
            }
            Self::Oauth => {
                "The sign-in with OAuth has failed. Check --smtp-oauth-url, the client id, the client secret in \
                 --smtp-password-file, and that the application may use this mailbox."
            }
            Self::Limit => {
                "The sender has reached a limit of the mail provider. Wait, or ask the provider to raise it."
            }
            Self::Rejected => "The mail server has refused the mail. Check that this user may send as --mail-from.",
            Self::RecipientRefused => "The mail server has refused the recipient. Check the address.",
            Self::Busy | Self::Deferred | Self::RecipientBusy => {
                "The mail server cannot take the mail now. Try again later."
            }
        }
    }
}
