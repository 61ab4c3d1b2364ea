//! The person or service behind a request.

pub(crate) mod admin_tokens;
pub(crate) mod credentials;
pub(crate) mod group_authority;
pub(crate) mod new_session;
pub(crate) mod open_mode;
mod signed_requests;
pub(crate) mod socket_user;

use std::sync::Arc;

use axum::extract::FromRequestParts;
use http::request::Parts;
use triton_api::{
    ProblemType, RecordKind, UserId,
    rest::{
        account::{Role, Scope, User},
        mail::MailNotices,
    },
};
use triton_http::{ApiError, request::extract::Path};
use triton_metadata::store::Learning;
use triton_records::{RecordKey, audience::Memberships};

use crate::records::UserRecord;

/// The person or service behind a request. Can be used as an extractor in routes with the layer of
/// [`Accounts::identify`](crate::Accounts::identify).
#[derive(Debug, Clone)]
pub enum Identity {
    /// Nobody is signed in.
    Anonymous {
        /// True if the installation has no administrator yet.
        needs_setup: bool,
        /// True if the request has a session that counts only after its person has set up a second factor.
        needs_second_factor: bool,
    },
    /// The built-in administrator.
    Operator {
        /// True if the request is signed with the cluster secret. Otherwise there are no accounts, and the request
        /// comes from the system user who runs the service.
        is_signed: bool,
    },
    /// A person with an account.
    Person(Arc<Person>),
}

/// A person who is signed in, or whose API token was sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Person {
    /// The id.
    pub id: UserId,
    /// The user name.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// The role of the person.
    pub role: Role,
    /// The person's groups.
    pub groups: Vec<String>,
    /// The scopes of the API token, or all scopes for a session.
    pub scopes: Vec<Scope>,
    /// The record of the session or API token.
    pub credential: RecordKey,
    /// The person's ties to learning platforms.
    pub learning: Learning,
    /// Decides if the person waits for a pending edit.
    pub memberships: Memberships,
    /// The epoch that the person's playback grants name.
    pub access_epoch: u32,
}

impl Person {
    /// An account from a launch counts as an outsider. `Accounts::person` asks its platform.
    pub fn new(record: UserRecord, scopes: Vec<Scope>, credential: RecordKey) -> Self {
        let memberships = record.memberships();
        let UserRecord { id, name, display_name, role, groups, courses, made_by, access_epoch, .. } = record;
        let learning = Learning { courses, is_outsider: made_by.is_some() && role != Role::Admin, only: None };
        Self { id, name, display_name, role, groups, scopes, credential, learning, memberships, access_epoch }
    }

    /// Returns true for a guest of a learning platform. All its guests share one account, so they only watch.
    pub fn is_platform_guest(&self) -> bool {
        self.learning.only.is_some() && self.scopes == [Scope::Read]
    }

    /// Returns true for a learner in the session of a launch, who does not even reach their own videos.
    pub(crate) fn is_launched_learner(&self) -> bool {
        self.learning.only.is_some() && self.role == Role::Viewer
    }
}

impl Identity {
    /// Any visitor who is not signed in.
    pub const ANYBODY: Self = Self::Anonymous { needs_setup: false, needs_second_factor: false };

    /// The id of the person, if there is one.
    pub fn user_id(&self) -> Option<UserId> {
        match self {
            Self::Person(person) => Some(person.id),
            Self::Anonymous { .. } | Self::Operator { .. } => None,
        }
    }

    /// Returns true if a change of this record may change what the caller may do.
    pub fn depends_on(&self, record: &RecordKey) -> bool {
        match self {
            Self::Anonymous { .. } | Self::Operator { is_signed: true } => false,
            Self::Operator { is_signed: false } => *record == RecordKey::protected(),
            // Every open stream asks this for every changed record, so most kinds must not build a key.
            Self::Person(person) => match record.kind() {
                RecordKind::User => *record == RecordKey::user(person.id),
                RecordKind::Site => *record == RecordKey::site_settings(),
                _ => *record == person.credential || record.as_str().starts_with(RecordKey::PLATFORMS_PREFIX),
            },
        }
    }

    /// The person whose watch positions belong to the caller. Without accounts, that is the built-in administrator.
    pub fn viewer_id(&self) -> Option<UserId> {
        match self {
            Self::Operator { is_signed: false } => Some(UserId::LOCAL),
            Self::Person(person) if person.scopes.contains(&Scope::Read) => Some(person.id),
            _ => None,
        }
    }

    /// Like [`Self::viewer_id`], for lists of the caller's own videos.
    pub fn owner_id(&self) -> Option<UserId> {
        self.viewer_id().filter(|_| !matches!(self, Self::Person(person) if person.is_launched_learner()))
    }

    /// The name for logs.
    pub(crate) fn log_name(&self) -> &str {
        match self {
            Self::Anonymous { .. } => "nobody",
            Self::Operator { is_signed: true } => "cluster secret",
            Self::Operator { is_signed: false } => "local",
            Self::Person(person) => &person.name,
        }
    }

    /// Returns true for administrators, unless their API token does not include this.
    pub fn is_admin(&self) -> bool {
        match self {
            Self::Anonymous { .. } => false,
            Self::Operator { .. } => true,
            Self::Person(person) => person.role == Role::Admin && person.scopes.contains(&Scope::Admin),
        }
    }

    /// Checks that the caller may upload videos.
    pub fn require_upload(&self) -> Result<(), ApiError> {
        match self {
            Self::Operator { .. } => Ok(()),
            Self::Person(person) if person.role != Role::Viewer && person.scopes.contains(&Scope::Upload) => Ok(()),
            _ => Err(self.refusal("You may not upload videos. An administrator can change that.")),
        }
    }

    /// Checks that the caller may share videos, and therefore look for people and groups.
    ///
    /// # Errors
    /// A refusal for viewers, and for API tokens without the scope `manage`.
    pub fn require_sharing(&self) -> Result<(), ApiError> {
        match self {
            Self::Operator { .. } => Ok(()),
            Self::Person(person) if person.role != Role::Viewer && person.scopes.contains(&Scope::Manage) => Ok(()),
            _ if self.is_admin() => Ok(()),
            _ => Err(self.refusal(
                "Only people who can share videos may search for others. An API token needs the scope `manage`.",
            )),
        }
    }

    /// Checks that the caller is an administrator.
    pub fn require_admin(&self) -> Result<(), ApiError> {
        if self.is_admin() { Ok(()) } else { Err(self.refusal("Only administrators may do this.")) }
    }

    /// The person who is signed in.
    pub(crate) fn require_person(&self) -> Result<&Person, ApiError> {
        match self {
            Self::Person(person) => Ok(person),
            _ => Err(self.refusal("Only people with an account can do this.")),
        }
    }

    /// Checks that the request was not sent with a limited API token. Otherwise a token could create a stronger one.
    pub fn require_full_access(&self) -> Result<(), ApiError> {
        match self {
            Self::Person(person) if !Scope::ALL.iter().all(|scope| person.scopes.contains(scope)) => {
                Err(self.refusal("This needs a token with all scopes. Or sign in with your password."))
            }
            _ => Ok(()),
        }
    }

    /// The error for an action that the caller may not perform: 401 if signing in may help, otherwise 403.
    pub fn refusal(&self, detail: &str) -> ApiError {
        match self {
            Self::Anonymous { needs_setup: true, .. } => ApiError::new(
                ProblemType::Unauthorized,
                "This installation has no administrator yet, so you cannot change anything. Open the address that \
                 web-svc printed in its log, or run `tritonctl user add NAME --role admin` with the cluster secret.",
            ),
            Self::Anonymous { needs_second_factor: true, .. } => ApiError::new(
                ProblemType::Unauthorized,
                "Your role needs a second factor. Sign in on the web page, and set it up first.",
            ),
            Self::Anonymous { .. } => ApiError::new(ProblemType::Unauthorized, "Sign in first, or send an API token."),
            Self::Operator { .. } | Self::Person(_) => ApiError::new(ProblemType::Forbidden, detail),
        }
    }

    /// The built-in administrator as an API type. The user name is `local`.
    pub(crate) fn built_in_user() -> User {
        User {
            id: UserId::LOCAL,
            name: "local".to_owned(),
            display_name: "Administrator".to_owned(),
            role: Role::Admin,
            groups: Vec::new(),
            leads: Vec::new(),
            quota_bytes: None,
            used_bytes: 0,
            disabled: false,
            has_password: false,
            second_factor: None,
            email: None,
            pending_email: None,
            mail_notices: MailNotices::Never,
            language: None,
            created_at: jiff::Timestamp::UNIX_EPOCH,
        }
    }
}

/// An administrator. As an extractor, it refuses everybody else before the body is read.
#[derive(Debug, Clone)]
pub(crate) struct Admin;

impl<S: Send + Sync> FromRequestParts<S> for Admin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        Identity::from_request_parts(parts, state).await?.require_admin().map(|()| Self)
    }
}

/// A person who is signed in. As an extractor, it refuses everybody else before the body is read.
#[derive(Debug, Clone)]
pub(crate) struct SignedIn {
    pub(crate) id: UserId,
    pub(crate) identity: Identity,
}

impl<S: Send + Sync> FromRequestParts<S> for SignedIn {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let identity = Identity::from_request_parts(parts, state).await?;
        let id = identity.require_person()?.id;
        Ok(Self { id, identity })
    }
}

/// The person in the path of a request. Only that person and administrators may use it.
#[derive(Debug, Clone)]
pub(crate) struct OwnOrAdmin {
    pub(crate) id: UserId,
    pub(crate) identity: Identity,
}

impl<S: Send + Sync> FromRequestParts<S> for OwnOrAdmin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let identity = Identity::from_request_parts(parts, state).await?;
        let Path(id) = Path::from_request_parts(parts, state).await?;
        if identity.user_id() != Some(id) {
            identity.require_admin()?;
        }
        Ok(Self { id, identity })
    }
}

/// The person in the path of a request. Only that person may use it, and not with a limited API token.
#[derive(Debug, Clone)]
pub(crate) struct Oneself {
    pub(crate) id: UserId,
    pub(crate) identity: Identity,
}

impl<S: Send + Sync> FromRequestParts<S> for Oneself {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let identity = Identity::from_request_parts(parts, state).await?;
        let Path(id) = Path::from_request_parts(parts, state).await?;
        if identity.user_id() != Some(id) {
            return Err(identity.refusal("People can do this only for their own account."));
        }
        identity.require_full_access()?;
        Ok(Self { id, identity })
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Identity {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        // A route without the layer must not treat everybody as anonymous, or as an administrator.
        let identity = parts.extensions.get::<Self>().cloned();
        identity.ok_or_else(|| ApiError::internal("the layer that identifies the caller is missing"))
    }
}
