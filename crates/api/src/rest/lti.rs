//! The REST types of learning platforms, which show videos in their courses through LTI 1.3.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::loan::NamedVideo;
use crate::{CollectionId, PlatformId, VideoId};

/// Paths for learning platforms.
pub mod route {
    /// A platform begins a launch.
    pub const LOGIN: &str = "/lti/login";
    /// A platform sends the signed launch.
    pub const LAUNCH: &str = "/lti/launch";
    /// The public key of this installation.
    pub const JWKS: &str = "/lti/jwks";
    /// A platform registers itself.
    pub const REGISTER: &str = "/lti/register/{token}";
    /// The beginning of the pages of a course, before the id of its collection. Only its platform may frame them.
    pub const COURSE_PAGES: &str = "/lti/c/";
    /// The values that a platform needs.
    pub const TOOL: &str = "/api/v1/lti/tool";
    /// List and connect platforms.
    pub const PLATFORMS: &str = "/api/v1/lti/platforms";
    /// Show, change and remove a platform.
    pub const PLATFORM: &str = "/api/v1/lti/platforms/{id}";
    /// Create a link for a registration.
    pub const REGISTRATION_LINKS: &str = "/api/v1/lti/registration-links";
    /// The last refused launches.
    pub const REFUSALS: &str = "/api/v1/lti/refusals";
    /// The launch that began a session.
    pub const SESSION: &str = "/api/v1/lti/session";
    /// Choose videos for the platform's editor.
    pub const PICKS: &str = "/api/v1/lti/session/picks";
    /// Report what counts for the gradebook.
    pub const PROGRESS: &str = "/api/v1/lti/session/progress";
    /// Show and report what counts for the gradebook, in any session.
    pub const GRADE: &str = "/api/v1/videos/{id}/grade";
    /// Compare the members of a course with its platform's list.
    pub const MEMBER_CHECK: &str = "/api/v1/collections/{id}/member-check";
    /// List and join the platforms that know a person.
    pub const USER_PLATFORMS: &str = "/api/v1/users/{id}/platforms";
    /// Separate a person from a platform.
    pub const USER_PLATFORM: &str = "/api/v1/users/{id}/platforms/{platform_id}";
}

/// The beginning of the token of a launch's session. It is sent like an API token.
pub const LAUNCH_TOKEN_PREFIX: &str = "ttl_";
/// Maximum number of platforms.
pub const PLATFORMS_MAX: usize = 100;
/// Maximum number of deployments, and of frame origins, of a platform.
pub const PLATFORM_LIST_MAX: usize = 100;
/// Maximum length of an id that a platform chooses, in bytes.
pub const PLATFORM_ID_BYTES_MAX: usize = 255;
/// Maximum length of an address of a platform, in bytes.
pub const PLATFORM_URL_BYTES_MAX: usize = 2000;
/// Maximum number of courses of a person. A further one replaces the oldest.
pub const COURSES_MAX: usize = 500;
/// Maximum number of videos that are picked at once.
pub const PICKS_MAX: usize = 50;
/// The number of refusals that are kept.
pub const REFUSALS_MAX: usize = 50;

/// The values that an administrator enters at a platform.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LtiTool {
    /// The address at which launches begin.
    pub login_url: String,
    /// The address of the tool, of redirects and of deep linking.
    pub launch_url: String,
    /// The address of the public key.
    pub jwks_url: String,
    /// The same key as PEM, for platforms that cannot reach this installation.
    pub public_key: String,
}

/// A request to connect a platform. Its addresses need HTTPS, unless the platform is on this machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPlatform {
    /// The name that people see.
    #[schema(example = "Moodle")]
    pub name: String,
    /// The claim `iss` of its launches.
    #[schema(example = "https://moodle.example.org")]
    pub issuer: String,
    /// Its id for this installation.
    #[schema(example = "Kq3xTz8vLw2RbN5")]
    pub client_id: String,
    /// The deployments whose launches are accepted.
    #[schema(example = json!(["1"]))]
    pub deployment_ids: Vec<String>,
    /// Its address for authentication requests.
    #[schema(example = "https://moodle.example.org/mod/lti/auth.php")]
    pub auth_url: String,
    /// Its address for access tokens.
    #[schema(example = "https://moodle.example.org/mod/lti/token.php")]
    pub token_url: String,
    /// The address of its public keys.
    #[schema(example = "https://moodle.example.org/mod/lti/certs.php")]
    pub jwks_url: String,
    /// The sites that may show its courses in a frame. If it is empty, that is the origin of `issuer`.
    #[serde(default)]
    #[schema(example = json!([]))]
    pub frame_origins: Vec<String>,
    /// True if its people count as "Everyone with an account", and so may watch internal videos.
    #[serde(default)]
    pub counts_as_accounts: bool,
}

/// A change of a platform. Another issuer or client id would be another platform.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PlatformPatch {
    /// The name that people see.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The deployments whose launches are accepted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deployment_ids: Option<Vec<String>>,
    /// Its address for authentication requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auth_url: Option<String>,
    /// Its address for access tokens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_url: Option<String>,
    /// The address of its public keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jwks_url: Option<String>,
    /// The sites that may show its courses in a frame. If it is empty, that is the origin of the issuer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub frame_origins: Option<Vec<String>>,
    /// True if its people count as "Everyone with an account".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counts_as_accounts: Option<bool>,
}

/// A learning platform.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Platform {
    /// The id.
    pub id: PlatformId,
    /// The name that people see.
    pub name: String,
    /// The claim `iss` of its launches.
    pub issuer: String,
    /// Its id for this installation.
    pub client_id: String,
    /// The deployments whose launches are accepted.
    pub deployment_ids: Vec<String>,
    /// Its address for authentication requests.
    pub auth_url: String,
    /// Its address for access tokens.
    pub token_url: String,
    /// The address of its public keys.
    pub jwks_url: String,
    /// The sites that may show its courses in a frame.
    pub frame_origins: Vec<String>,
    /// True if its people count as "Everyone with an account".
    pub counts_as_accounts: bool,
    /// The time at which it was connected.
    pub created_at: Timestamp,
}

/// An address with which one platform can register itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RegistrationLink {
    /// The address to paste at the platform. It works once.
    pub url: String,
    /// The time at which it expires.
    pub expires_at: Timestamp,
}

/// A launch or a registration that this installation refused, or a request that a platform refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LtiRefusal {
    /// The time of its last occurrence.
    pub at: Timestamp,
    /// `request`, `platform`, `state`, `browser`, `keys`, `signature`, `expired`, `audience`, `replayed`, `deployment`, `course`,
    /// `person`, `role`, `disabled`, `frame`, `link`, `registration`, `members`, `grade` or `unavailable`. Later versions may add
    /// reasons.
    pub reason: String,
    /// The cause and the remedy, in English.
    pub detail: String,
    /// The platform, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform_id: Option<PlatformId>,
    /// For the reason `deployment`, the id in the signed launch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deployment_id: Option<String>,
    /// For the reason `frame`, the site that has framed the request. Anybody can cause this, so check it before you allow it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub frame_origin: Option<String>,
}

/// The next step of a launch or a registration. Browsers get the web page, with this in its tag `<meta name="lti-step">`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "step", rename_all = "kebab-case")]
pub enum LtiStep {
    /// The page keeps `secret` in the browser, in case the browser drops the cookie. Then it opens `url`.
    Login {
        /// Names the launch.
        state: String,
        /// Proves that this browser began the launch.
        secret: String,
        /// The platform's address for the authentication.
        url: String,
        /// Begins the same launch in a new window.
        window_url: String,
    },
    /// The launch came without its cookie. The page posts it again, with the kept secret as `browser_secret`. If it has none,
    /// it sends an empty one.
    Confirm {
        /// Names the launch.
        state: String,
        /// The signed launch.
        id_token: String,
    },
    /// The person is signed in.
    Launched {
        /// The bearer token of the session.
        token: String,
        /// The collection of the course.
        collection: CollectionId,
        /// The video that the page opens, if the platform's link names one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        video: Option<VideoId>,
    },
    /// The platform is connected. The page sends it the message `org.imsglobal.lti.close`.
    Registered {
        /// The name of the platform.
        name: String,
    },
    /// The request is refused.
    Refused {
        /// One of the reasons of a refusal.
        reason: String,
        /// The cause and the remedy, in English.
        detail: String,
    },
}

/// The launch that began a session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "these facts are independent")]
pub struct LaunchInfo {
    /// The name of the platform.
    pub platform: String,
    /// The collection of the course.
    pub collection: CollectionId,
    /// True for an instructor of the course.
    pub teaches: bool,
    /// The video that the platform's link names. This does not let anybody watch it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video: Option<VideoId>,
    /// True if the share of this video that learners watch goes to the gradebook.
    pub counts: bool,
    /// True if the gradebook has a column for this video's link, but no instructor has let watching count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_unused_column: bool,
    /// The language in which the person uses the platform, such as `de` or `en-GB`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locale: Option<String>,
    /// Present if the platform's editor waits for a choice of videos.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picker: Option<Picker>,
    /// In a copied course, the videos that the course lacks and that this instructor may lend to it.
    pub unconfirmed: Vec<NamedVideo>,
    /// True if a launch created the account, so that it can be joined with another one.
    pub can_join: bool,
}

/// Tells a person if watching a video counts for the gradebook of a learning platform, and how much has counted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct GradeProgress {
    /// Present if watching counts, because the person has opened a graded link to the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counted: Option<CountedShare>,
    /// True if one of the person's courses is known to have a graded link to the video.
    pub has_graded_link: bool,
    /// True if one of the person's courses with this video has any graded link.
    pub course_has_grades: bool,
}

/// The part of a video that has counted. With several links, it describes that of the launch, or else the one that lacks most.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CountedShare {
    /// The name of the platform.
    pub platform: String,
    /// The share, from 0 to 100.
    pub percent: u8,
    /// The start of the first part that has not counted. Absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resume_ms: Option<u64>,
    /// True if the platform gets a score only after 90 percent.
    pub only_when_finished: bool,
}

/// The choices that a platform's editor accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Picker {
    /// True if it takes several videos at once.
    pub multiple: bool,
    /// True if watching can count for the gradebook.
    pub can_count: bool,
}

/// An instructor's choice. Without videos and without the whole course, it cancels.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Picks {
    /// The videos, which are lent to the course.
    pub videos: Vec<VideoId>,
    /// True for a link to the course's collection, instead of videos.
    pub whole_course: bool,
    /// True if the watched share of each video goes to the gradebook.
    pub counts: bool,
    /// With `counts`, true if the gradebook gets no score before a learner has watched 90 percent.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub only_when_finished: bool,
}

/// The answer for a platform's editor. The browser posts it as a form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PickedLinks {
    /// The address of the form.
    pub return_url: String,
    /// The value of its field `JWT`.
    pub jwt: String,
}

/// The course that a collection stands for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Course {
    /// The name of its platform.
    pub platform: String,
    /// True if the platform offers its list of members.
    pub has_member_list: bool,
}

/// The result of a comparison with a platform's list of members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MemberCheck {
    /// The number of active people in the list.
    pub listed: usize,
    /// The number of people who have lost the course.
    pub removed: usize,
}

/// A request to join the account of a launch with one's own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinRequest {
    /// The token of the launch's session. It ends with this request.
    pub launch_token: String,
}

/// A platform that knows a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct KnowingPlatform {
    /// The id of the platform.
    pub id: PlatformId,
    /// Its name. Null if it was removed.
    #[schema(required)]
    pub name: Option<String>,
    /// The number of the person's courses there.
    pub courses: usize,
    /// True if a launch from there created the account.
    pub created_account: bool,
}
