//! The sessions that launches begin.

use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, PlatformId, ProblemType, VideoId,
    rest::account::{Role, Scope},
};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::RecordKey;

use crate::{
    Accounts, Identity, Person,
    records::{SessionRecord, UserRecord},
};

/// Without the scope `admin`, the session cannot make tokens or change credentials.
const SCOPES: [Scope; 3] = [Scope::Read, Scope::Upload, Scope::Manage];

/// The launch that began a session. It is a part of the session's record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Launch {
    pub platform: PlatformId,
    pub deployment: String,
    pub collection: CollectionId,
    /// True if the person came as an instructor. Instructors can also look at their course as a learner.
    pub teaches: bool,
    /// The video that the platform's link names. People can watch it only if the course has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video: Option<VideoId>,
    /// The course in which this video was picked. It differs from `collection` in a copied course.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picked_in: Option<CollectionId>,
    /// The address of the column in the gradebook, if watching this video counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line_item: Option<String>,
    #[serde(default)]
    pub grading: Grading,
    /// True if the link has a column in the gradebook, but its instructor has not asked for grades.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_unused_column: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_guest: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locale: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub editor: Option<EditorRequest>,
}

/// The settings of a graded link.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Grading {
    /// True if the platform lets this installation read the column.
    pub is_readable: bool,
    /// True if the instructor wants no score before a learner has finished.
    pub only_when_finished: bool,
}

/// The request of a platform's editor for links (deep linking).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditorRequest {
    pub return_url: String,
    /// The answer has to repeat this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data: Option<serde_json::Value>,
    pub multiple: bool,
    pub can_count: bool,
}

/// No cookie has this hash. So the token of a launch never opens an ordinary session, not even at an older process.
pub(super) fn hash(secret: &str) -> String {
    blake3::Hash::from(blake3::derive_key("tritontube 2026-12 session of a launch", secret.as_bytes()))
        .to_hex()
        .to_string()
}

impl Accounts {
    /// A person who has signed in here, or has sent an API token.
    pub(crate) async fn person(
        &self,
        user: UserRecord,
        scopes: Vec<Scope>,
        credential: RecordKey,
    ) -> Result<Person, StoreError> {
        let made_by = user.made_by;
        let mut person = Person::new(user, scopes, credential);
        if let Some(id) = made_by.filter(|_| person.role != Role::Admin) {
            person.learning.is_outsider = !self.platform(id).await?.is_some_and(|one| one.value.counts_as_accounts);
        }
        Ok(person)
    }

    /// The person with the token of a launch, without its prefix.
    pub(crate) async fn person_of_launch(&self, token: &str) -> Result<Person, ApiError> {
        let person = match self.session_of(token, hash).await? {
            Some((key, session)) => self.launched_person(key, &session.value).await?,
            None => None,
        };
        let detail = "The launch has ended. Open the link in your course again.";
        person.ok_or_else(|| ApiError::new(ProblemType::Unauthorized, detail))
    }

    /// `None` if the session has expired, or the person, their enrolment, the platform or its deployment is gone.
    pub(crate) async fn launched_person(
        &self,
        key: RecordKey,
        session: &SessionRecord,
    ) -> Result<Option<Person>, StoreError> {
        let Some(launch) = session.launch.as_ref().filter(|_| session.expires_at > self.now()) else {
            return Ok(None);
        };
        let platform = self.platform(launch.platform).await?.map(|platform| platform.value);
        let platform = platform.filter(|platform| platform.deployment_ids.contains(&launch.deployment));
        let Some((platform, user)) = platform.zip(self.active_user(session.user_id).await?) else { return Ok(None) };
        let scopes = if launch.is_guest { vec![Scope::Read] } else { SCOPES.to_vec() };
        let mut person = Person::new(user, scopes, key);
        let Some(enrolment) = person.learning.enrolment(launch.collection) else { return Ok(None) };
        person.role = person.role.min(if launch.teaches && enrolment.teaches { Role::Creator } else { Role::Viewer });
        (person.learning.only, person.learning.is_outsider) = (Some(launch.collection), !platform.counts_as_accounts);
        Ok(Some(person))
    }

    /// The launch that began the caller's session.
    pub async fn launch_of(&self, caller: &Identity) -> Result<Launch, ApiError> {
        let session = match caller {
            Identity::Person(person) if person.learning.only.is_some() => {
                self.store().get::<SessionRecord>(&person.credential).await?
            }
            _ => None,
        };
        let launch = session.and_then(|session| session.value.launch);
        launch.ok_or_else(|| caller.refusal("This needs the token of a launch from a learning platform."))
    }
}
