//! The REST types of accounts: people, their sessions and their API tokens.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Deserializer, Serialize};
use unicode_normalization::UnicodeNormalization as _;
use utoipa::{
    PartialSchema, ToSchema,
    openapi::{RefOr, Schema},
};

use super::{
    mail::{EmailAddress, MailNotices, MailState},
    schema::{Name, NewPassword},
    second_factor::SecondFactor,
    taking_part::Requester,
};
use crate::{InvitationId, TokenId, UserId};

/// Paths of the account API.
pub mod route {
    /// Sign in and out, and ask who is signed in.
    pub const SESSION: &str = "/api/v1/session";
    /// List the caller's own sessions.
    pub const SESSIONS: &str = "/api/v1/sessions";
    /// One session of the caller.
    pub const SESSION_BY_ID: &str = "/api/v1/sessions/{id}";
    /// Sign in with the identity provider.
    pub const PROVIDER_SIGN_IN: &str = "/api/v1/session/oidc";
    /// The identity provider sends browsers back to this address.
    pub const PROVIDER_CALLBACK: &str = "/api/v1/session/oidc/callback";
    /// Create the first administrator.
    pub const SETUP: &str = "/api/v1/setup";
    /// List or create people.
    pub const USERS: &str = "/api/v1/users";
    /// One person.
    pub const USER: &str = "/api/v1/users/{id}";
    /// The identity with which a person signs in at the identity provider.
    pub const USER_IDENTITY: &str = "/api/v1/users/{id}/identity";
    /// List, create, rename or delete groups.
    pub const GROUPS: &str = "/api/v1/groups";
    /// List or create invitations.
    pub const INVITATIONS: &str = "/api/v1/invitations";
    /// One invitation: by its id to withdraw it, by its token to accept it.
    pub const INVITATION: &str = "/api/v1/invitations/{token}";
    /// List or create API tokens.
    pub const TOKENS: &str = "/api/v1/tokens";
    /// One API token.
    pub const TOKEN: &str = "/api/v1/tokens/{id}";
}

/// Maximum length of a user name, a display name, and the name of a token, in characters.
pub const NAME_CHARS_MAX: usize = 64;
/// Maximum length of a group's name, in characters. Identity providers send whole paths and LDAP names.
pub const GROUP_CHARS_MAX: usize = 512;
/// Minimum length of a password, in characters.
pub const PASSWORD_CHARS_MIN: usize = 8;
/// Maximum length of a password, in bytes. Hashing a longer one would take too long.
pub const PASSWORD_BYTES_MAX: usize = 1024;
/// Maximum number of groups per person.
pub const GROUPS_MAX: usize = 500;
/// The beginning of every API token.
pub const TOKEN_PREFIX: &str = "tt_";

/// The form in which names are compared. It ignores capital letters, and the difference between `ü` and `u` with a
/// separate accent.
pub fn folded_name(name: &str) -> String {
    let composed: String = name.trim().to_lowercase().nfc().collect();
    // The lower case of the Turkish letter `İ` contains an invisible dot, which nobody types.
    composed.replace("i\u{307}", "i")
}

/// The time for which a sign-in with a password lasts.
pub const SIGN_IN_VALID_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The name of a group. The type exists only for the API documents.
#[derive(Debug)]
pub enum GroupName {}

impl PartialSchema for GroupName {
    fn schema() -> RefOr<Schema> {
        let mut schema = Name::schema();
        if let RefOr::T(Schema::Object(text)) = &mut schema {
            text.max_length = Some(GROUP_CHARS_MAX);
        }
        schema
    }
}

impl ToSchema for GroupName {}

/// A role, which decides what a person is allowed to do.
// Each role includes the permissions of the lesser ones.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
    /// May watch internal videos, and private ones that are shared with them.
    #[default]
    Viewer,
    /// May also upload videos, and manage their own.
    Creator,
    /// May do everything, including managing people and storage nodes.
    Admin,
}

/// A person with an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct User {
    /// The person's id. It never changes.
    pub id: UserId,
    /// The name for signing in.
    #[schema(example = "anna")]
    pub name: String,
    /// The name that others see.
    #[schema(example = "Anna Berg")]
    pub display_name: String,
    /// The role of the person.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub role: Role,
    /// The groups of the person, such as a school class. Videos can be shared with groups.
    pub groups: Vec<String>,
    /// The groups that the person leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leads: Vec<String>,
    /// The maximum size of all the person's original files, in bytes. Null for no limit.
    #[serde(default)]
    #[schema(required)]
    pub quota_bytes: Option<u64>,
    /// The size of all the person's original files, in bytes.
    #[serde(default)]
    #[schema(required)]
    pub used_bytes: u64,
    /// True if the person cannot sign in.
    pub disabled: bool,
    /// True if the person has a password. Without one, they can only sign in with the identity provider.
    #[serde(default)]
    #[schema(required)]
    pub has_password: bool,
    /// Present if the person needs a code beside their password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub second_factor: Option<SecondFactor>,
    /// The address for mails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The address that the person has entered, but not confirmed yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_email: Option<String>,
    /// How often the person gets their notices by mail. Absent means `never`.
    #[serde(default, skip_serializing_if = "MailNotices::is_never")]
    pub mail_notices: MailNotices,
    /// The language of the person's mails, if it is known. A language without a translation gets English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The time at which the account was created.
    pub created_at: Timestamp,
}

/// A group, such as a school class.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Group {
    /// The name.
    #[schema(example = "class 7b")]
    pub name: String,
    /// The number of people in the group.
    pub members: usize,
    /// True if the identity provider manages the group. It cannot be renamed here.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub from_provider: bool,
    /// The shares that the first member would get. Only administrators see them, in the list, for groups without members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shares: Option<GroupShares>,
    /// The people who lead the group. Only administrators see them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaders: Vec<GroupLeader>,
}

/// A person who leads a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct GroupLeader {
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
}

/// The videos and collections that name a group in their audience or among their editors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct GroupShares {
    /// Their number.
    pub count: usize,
    /// The titles of at most five, collections first.
    pub titles: Vec<String>,
}

/// The sender of a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct SessionInfo {
    /// The person. Null if nobody is signed in.
    #[schema(required)]
    pub user: Option<User>,
    /// True if this installation has no accounts and the request comes from the system user who runs it. The
    /// caller may do everything then.
    pub open: bool,
    /// True if this installation has no administrator yet.
    pub needs_setup: bool,
    /// The name of the identity provider with which people can also sign in. Null if there is none.
    #[serde(default)]
    #[schema(required)]
    pub provider: Option<String>,
    /// True if the person's role demands a second factor, and they have none. Until they set one up, their other requests
    /// count as anonymous.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_second_factor: bool,
    /// True if this installation sends mail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sends_mail: bool,
    /// True if the person is in a course of a learning platform.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_courses: bool,
}

/// A browser or program in which a person is signed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Session {
    /// The session's id, which is not secret. Nobody can sign in with it.
    pub id: String,
    /// The time at which the person signed in.
    pub created_at: Timestamp,
    /// The time of the sign-in, or of the last extension. `GET /api/v1/session`, which the page sends when it is opened, extends
    /// a session, at most once a day. Other requests do not count. Null after a sign-in with the identity provider.
    #[schema(required)]
    pub last_used_at: Option<Timestamp>,
    /// The time at which the session expires. Sessions of an identity provider are never extended.
    pub expires_at: Timestamp,
    /// The beginning of the header `User-Agent` with which the person signed in. Null if it is unknown.
    #[schema(required, example = "Mozilla/5.0 (X11; Linux x86_64; rv:146.0) Gecko/20100101 Firefox/146.0")]
    pub user_agent: Option<String>,
    /// True for the session that sent this request.
    pub current: bool,
}

/// A user name and password.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Credentials {
    /// The user name.
    pub name: String,
    /// The password.
    #[schema(format = Password)]
    pub password: String,
    /// A code from the authenticator app, or a recovery code. Only for people with a second factor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
}

/// The first administrator.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Setup {
    /// The code from the address in the log of web-svc. Omit it if there is no such address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// The user name.
    #[schema(value_type = Name)]
    pub name: String,
    /// The password, at least 8 characters.
    #[schema(value_type = NewPassword)]
    pub password: String,
}

/// A new person.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewUser {
    /// The name for signing in, at most 64 characters. Upper and lower case are the same.
    #[schema(value_type = Name)]
    pub name: String,
    /// The password, at least 8 characters. Without a password, the person cannot sign in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<NewPassword>)]
    pub password: Option<String>,
    /// The name that others see. The default is the user name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Name>)]
    pub display_name: Option<String>,
    /// The role of the person. The default is `viewer`.
    #[serde(default)]
    pub role: Role,
    /// The groups of the person.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 500)]
    pub groups: Vec<String>,
    /// The address for mails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EmailAddress>)]
    pub email: Option<String>,
}

/// Changes to a person. Absent fields stay unchanged.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UserPatch {
    /// The name that others see.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Name>)]
    pub display_name: Option<String>,
    /// The new password. It ends the person's other sessions, API tokens and playback addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<NewPassword>)]
    pub password: Option<String>,
    /// The current password. Required if you change your own password or address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Password)]
    pub current_password: Option<String>,
    /// The role of the person. Only for administrators.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// The groups of the person. Only for administrators.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<GroupName>>, max_items = 500)]
    pub groups: Option<Vec<String>>,
    /// The maximum size of all the person's original files, in bytes. Null for no limit. Only for administrators.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<u64>)]
    pub quota_bytes: Option<Option<u64>>,
    /// True to prevent the person from signing in, and to end their sessions. Only for administrators.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// The address for mails. Null removes it. Your own new address counts after you have confirmed it.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<EmailAddress>)]
    pub email: Option<Option<String>>,
    /// How often the person gets their notices by mail. `never` also stops reminders by mail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail_notices: Option<MailNotices>,
    /// The language of the person's mails. `de` is German, and all others get English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(pattern = "^[a-z]{2}$")]
    pub language: Option<String>,
}

/// Distinguishes a field that is null from one that is absent.
#[expect(clippy::option_option, reason = "the outer one tells if the field is present")]
pub(super) fn present<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(deserializer).map(Some)
}

/// A request to connect an existing account to the identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct IdentityLink {
    /// The account that the person gets at present when they sign in with the identity provider.
    pub from: UserId,
}

/// A request to invite a person.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewInvitation {
    /// The role of the person. The default is `viewer`.
    #[serde(default)]
    pub role: Role,
    /// The groups of the person.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 500)]
    pub groups: Vec<String>,
    /// The time at which the invitation expires, at most 90 days ahead. The default is in seven days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// The number of people who can accept the invitation. The default is 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1000)]
    pub uses_max: Option<u32>,
    /// Mail the invitation to this address. If an administrator invites one person, the new account gets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EmailAddress>)]
    pub email: Option<String>,
}

/// An invitation, with which people create their accounts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Invitation {
    /// The id of the invitation, which is not secret.
    pub id: InvitationId,
    /// The address of the page where the person creates the account.
    #[schema(example = "https://videos.example.com/invite/4f2c…")]
    pub url: String,
    /// The role of the person.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub role: Role,
    /// The groups of the person.
    pub groups: Vec<String>,
    /// The time at which the invitation expires.
    pub expires_at: Timestamp,
    /// The time at which the invitation was created.
    pub created_at: Timestamp,
    /// The number of people who can accept the invitation.
    #[serde(default = "one_use")]
    #[schema(required)]
    pub uses_max: u32,
    /// The number of people who have accepted it.
    #[serde(default)]
    #[schema(required)]
    pub uses: u32,
    /// The address to which the site mails it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The state of that mail.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::open_enum::optional")]
    pub mail_state: Option<MailState>,
    /// The visitor who has asked for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requester: Option<Requester>,
}

/// The invitations of servers without the field work once.
fn one_use() -> u32 {
    1
}

/// An invitation, as the invited person sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenInvitation {
    /// The name of the person who created the invitation. Null if it is unknown.
    #[schema(required)]
    pub invited_by: Option<String>,
    /// The role of the invited person.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub role: Role,
    /// The groups of the invited person.
    pub groups: Vec<String>,
    /// The time at which the invitation expires.
    pub expires_at: Timestamp,
    /// The name with which the invited person has asked for an account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requested_name: Option<String>,
    /// The user name from the query if nobody has it, or else a similar one that is free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_name: Option<String>,
}

/// The account that an invited person wants.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptedInvitation {
    /// The name for signing in, at most 64 characters.
    #[schema(value_type = Name)]
    pub name: String,
    /// The password, at least 8 characters.
    #[schema(value_type = NewPassword)]
    pub password: String,
    /// The name that others see. The default is the user name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Name>)]
    pub display_name: Option<String>,
}

/// A permission of an API token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Scope {
    /// List and watch the videos that the person may watch.
    Read,
    /// Upload videos.
    Upload,
    /// Change, share and delete videos, and watch these videos.
    Manage,
    /// Manage people, storage nodes and jobs. Only works for administrators.
    Admin,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl Scope {
    /// All scopes.
    pub const ALL: [Self; 4] = [Self::Read, Self::Upload, Self::Manage, Self::Admin];
}

/// An API token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Token {
    /// The token's id, which is not secret.
    pub id: TokenId,
    /// The name, such as the program that uses the token.
    #[schema(example = "backup script")]
    pub name: String,
    /// The permissions of the token.
    #[serde(deserialize_with = "super::open_enum::list")]
    pub scopes: Vec<Scope>,
    /// The time at which the token expires. Null if it never does.
    #[schema(required)]
    pub expires_at: Option<Timestamp>,
    /// The time at which the token was created.
    pub created_at: Timestamp,
}

/// A request for an API token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewToken {
    /// The name, at most 64 characters.
    #[schema(value_type = Name)]
    pub name: String,
    /// The permissions of the token.
    #[schema(min_items = 1)]
    pub scopes: Vec<Scope>,
    /// The time at which the token expires. Null for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
}

/// A new API token with its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CreatedToken {
    /// The token.
    #[serde(flatten)]
    pub token: Token,
    /// The text for the header `Authorization: Bearer`. It cannot be shown again.
    #[schema(example = "tt_…")]
    pub secret: String,
}
