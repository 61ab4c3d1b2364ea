//! The records of people, groups and the installation.

mod credentials;

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    PlatformId, UnknownFields, UserId,
    rest::{
        account::{Role, User},
        mail::MailNotices,
    },
};
use triton_records::Enrolment;

pub(crate) use self::credentials::SessionKind;
pub use self::credentials::{InvitationRecord, SessionRecord, TokenRecord};
use crate::launches::PlatformIdentity;
pub use crate::second_factor::SecondFactorRecord;

/// The record of a person.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct UserRecord {
    /// The version of this shape.
    pub v: u32,
    /// The person.
    pub id: UserId,
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// The role of the person.
    pub role: Role,
    /// The groups of the person.
    #[serde(default)]
    pub groups: Vec<String>,
    /// The times at which the person joined groups after the creation of the account.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub joined_at: BTreeMap<String, Timestamp>,
    /// The last time at which the account was enabled again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returned_at: Option<Timestamp>,
    /// Grows whenever the person loses a role, a group or a course, or gets a new password. Their earlier playback grants
    /// then stop working.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub access_epoch: u32,
    /// The groups that the person leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leads: Vec<Appointment>,
    /// The person's courses on learning platforms, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub courses: Vec<Enrolment>,
    /// The ids under which learning platforms know the person.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub platforms: Vec<PlatformIdentity>,
    /// The learning platform whose launch created the account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub made_by: Option<PlatformId>,
    /// The hash of the password in the PHC format. Without one, the person cannot sign in with a password.
    #[serde(default)]
    pub password_hash: Option<String>,
    /// The maximum size of all the person's original files.
    #[serde(default)]
    pub quota_bytes: Option<u64>,
    /// True if the person cannot sign in.
    #[serde(default)]
    pub disabled: bool,
    /// True if a claim of the identity provider was the reason for the account. Each sign-in needs such a claim.
    #[serde(default)]
    pub needs_claim: bool,
    /// The time of the last sign-in with the identity provider.
    #[serde(default)]
    pub provider_sign_in_at: Option<Timestamp>,
    /// The link with which the person can choose a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_link: Option<PasswordLinkRecord>,
    /// The second factor, from the moment at which the person begins to set it up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub second_factor: Option<SecondFactorRecord>,
    /// An address that the person has confirmed, or that an administrator or the identity provider has given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// True if the address comes from somebody who knew the password.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_email_self_chosen: bool,
    /// The address that waits for its confirmation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_email: Option<String>,
    /// How often the person gets their notices by mail.
    #[serde(default, skip_serializing_if = "MailNotices::is_never")]
    pub mail_notices: MailNotices,
    /// True if "never" was a choice, and not just the default. The person gets no reminders by mail then.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unsubscribed: bool,
    /// The hashes of the links that stop mails, the latest first. Unlike their key, they come along in backups and exports.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unsubscription_hashes: Vec<String>,
    /// The language in which the person last used the page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The time at which the account was created.
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(number: &u32) -> bool {
    *number == 0
}

/// The time for which API tokens work after a sign-in with the identity provider.
const TOKENS_AFTER_SIGN_IN: SignedDuration = SignedDuration::from_hours(30 * 24);

impl UserRecord {
    /// A person without a password. The caller has checked the names.
    pub(crate) fn new(name: String, display_name: String, role: Role, groups: Vec<String>, now: Timestamp) -> Self {
        Self {
            v: 1,
            id: UserId::generate(),
            name,
            display_name,
            role,
            groups,
            joined_at: BTreeMap::new(),
            returned_at: None,
            access_epoch: 0,
            leads: Vec::new(),
            courses: Vec::new(),
            platforms: Vec::new(),
            made_by: None,
            password_hash: None,
            quota_bytes: None,
            disabled: false,
            needs_claim: false,
            provider_sign_in_at: None,
            password_link: None,
            second_factor: None,
            email: None,
            is_email_self_chosen: false,
            pending_email: None,
            mail_notices: MailNotices::Never,
            unsubscribed: false,
            unsubscription_hashes: Vec::new(),
            language: None,
            created_at: now,
            rest: UnknownFields::new(),
        }
    }

    /// Returns true if the person's API tokens work. People whom only the identity provider knows have to sign in now
    /// and then, because nobody tells this installation when they leave the organisation.
    pub(crate) fn may_use_tokens(&self, now: Timestamp) -> bool {
        self.password_hash.is_some() || self.provider_sign_in_at.is_some_and(|at| at + TOKENS_AFTER_SIGN_IN > now)
    }

    /// The display name, for readers without an account. `None` if it is only the user name, or contains an e-mail address.
    pub fn chosen_name(&self) -> Option<String> {
        let is_address = |word: &str| word.trim_matches('@').contains('@');
        let is_chosen = self.display_name != self.name && !self.display_name.split_whitespace().any(is_address);
        is_chosen.then(|| self.display_name.clone())
    }

    /// Returns true if the person needs a code beside their password.
    pub fn has_second_factor(&self) -> bool {
        self.second_factor.as_ref().and_then(SecondFactorRecord::view).is_some()
    }

    /// Sets a new password. This ends the playback grants, the password link, and a set-up of a second factor that the
    /// former one has begun.
    pub(crate) fn set_password(&mut self, hash: String) {
        self.access_epoch += 1;
        (self.password_hash, self.password_link) = (Some(hash), None);
        self.second_factor.take_if(|factor| factor.view().is_none());
    }

    /// Call this when an administrator or a leader has helped with the password. A thief, or an earlier leader, could otherwise
    /// return through an address of their own.
    pub(crate) fn forget_self_chosen_email(&mut self) {
        let is_self_chosen = std::mem::take(&mut self.is_email_self_chosen);
        self.email.take_if(|_| is_self_chosen);
        self.pending_email = None;
    }

    /// Returns true if the identity provider has not vouched for the person for a while. They may have left the organisation.
    pub fn may_have_left(&self, now: Timestamp) -> bool {
        self.provider_sign_in_at.is_some() && !self.may_use_tokens(now)
    }

    pub(crate) fn choose_mail_notices(&mut self, choice: MailNotices) {
        (self.mail_notices, self.unsubscribed) = (choice, choice.is_never());
    }

    /// Returns true if a reminder reaches the person by mail.
    pub fn takes_reminders(&self) -> bool {
        self.email.is_some() && !self.unsubscribed
    }

    /// Ends the wait after wrong codes. Only an administrator's help may do this. If a change of one's own password did,
    /// a thief with the password and a session could guess without a limit.
    pub(crate) fn forget_wrong_codes(&mut self) {
        if let Some(factor) = &mut self.second_factor {
            factor.forget_wrong_codes();
        }
    }

    /// Returns true if the person can act as an administrator.
    pub(crate) fn is_active_admin(&self) -> bool {
        self.role == Role::Admin && !self.disabled
    }

    /// Returns true if the person can be the leader of a group.
    pub(crate) fn may_lead(&self) -> bool {
        self.role >= Role::Creator && !self.disabled
    }

    /// The appointments that are in force.
    pub(crate) fn appointments(&self) -> &[Appointment] {
        if self.may_lead() { &self.leads } else { &[] }
    }

    /// The appointment with which the person leads this group.
    pub(crate) fn appointment_to(&self, group: &str) -> Option<&Appointment> {
        self.appointments().iter().find(|appointment| appointment.group == group)
    }

    /// Returns true if the leaders of the person's groups may create a password link. A first password would let people
    /// of the identity provider in after they have left the organisation.
    pub(crate) fn allows_link_of_leader(&self) -> bool {
        self.role == Role::Viewer && self.password_hash.is_some() && !self.disabled
    }

    /// Converts it to the API type. `used_bytes` is the size of the person's original files.
    pub(crate) fn view(&self, used_bytes: u64) -> User {
        User {
            quota_bytes: self.quota_bytes,
            used_bytes,
            id: self.id,
            name: self.name.clone(),
            display_name: self.display_name.clone(),
            role: self.role,
            groups: self.groups.clone(),
            leads: self.appointments().iter().map(|appointment| appointment.group.clone()).collect(),
            disabled: self.disabled,
            has_password: self.password_hash.is_some(),
            second_factor: self.second_factor.as_ref().and_then(SecondFactorRecord::view),
            email: self.email.clone(),
            pending_email: self.pending_email.clone(),
            mail_notices: self.mail_notices,
            language: self.language.clone(),
            created_at: self.created_at,
        }
    }

    /// Converts it to the API type for people who want to share a video. They learn only the names and the groups.
    pub(crate) fn view_of_names(&self) -> User {
        User {
            role: Role::default(),
            leads: Vec::new(),
            quota_bytes: None,
            has_password: false,
            second_factor: None,
            email: None,
            pending_email: None,
            mail_notices: MailNotices::Never,
            language: None,
            created_at: Timestamp::UNIX_EPOCH,
            ..self.view(0)
        }
    }
}

/// Makes a person the leader of a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Appointment {
    /// The leader's links name this id. So they survive a renaming, and do not return with a later appointment.
    pub id: String,
    /// The name of the group.
    pub group: String,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Appointment {
    pub(crate) fn new(group: &str) -> Self {
        Self { id: uuid::Uuid::now_v7().simple().to_string(), group: group.to_owned(), rest: UnknownFields::new() }
    }
}

/// A link with which a person chooses a password. Its secret cannot be derived without the installation's key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordLinkRecord {
    /// Makes the secret differ from those of earlier links.
    pub salt: String,
    /// The person who created it.
    pub created_by: Option<UserId>,
    /// The id of the [`Appointment`], if the leader of a group created it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub appointment: Option<String>,
    /// The time at which it expires.
    pub expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl PasswordLinkRecord {
    const VALID_FOR: SignedDuration = SignedDuration::from_hours(14 * 24);

    pub(crate) fn new(created_by: Option<UserId>, now: Timestamp) -> Self {
        let expires_at = now + Self::VALID_FOR;
        Self { salt: crate::secrets::generate(), created_by, appointment: None, expires_at, rest: UnknownFields::new() }
    }
}

/// Keeps a group while it has no members. Groups without a record exist as long as people or invitations name them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GroupRecord {
    pub(crate) v: u32,
    pub(crate) name: String,
    /// The new name while the group is being renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) renamed_to: Option<String>,
    /// Its last names, the latest first. Earlier notices have these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) former_names: Vec<String>,
}

/// Reserves a user name, so that no two people have the same one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameRecord {
    /// The version of this shape.
    pub v: u32,
    /// The person with this name.
    pub user_id: UserId,
}

/// Marks an installation as protected. It is created together with the first administrator, and never deleted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ProtectedRecord {
    pub(crate) v: u32,
    pub(crate) since: Timestamp,
}

/// The key for playback grants and for the address of the first setup.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyRecord {
    pub(crate) v: u32,
    pub(crate) key: String,
}
