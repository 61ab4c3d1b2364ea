//! The settings of the site: its name, its look, its front page, the audience of new uploads, and who needs a second factor.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{
    account::{Role, present},
    collection::Collection,
    schema::Name,
    stream::UpcomingStream,
    video::{Video, Visibility},
};
use crate::{CollectionId, VideoId};

/// Paths of the settings.
pub mod route {
    /// Read and change the settings.
    pub const SITE: &str = "/api/v1/site";
    /// Read, replace and remove the logo.
    pub const LOGO: &str = "/api/v1/site/logo";
    /// The About text, and the parts of the home page that the site has chosen.
    pub const FRONT_PAGE: &str = "/api/v1/site/front-page";
    /// The state of the steps that follow the setup.
    pub const NEXT_STEPS: &str = "/api/v1/site/next-steps";
}

/// The name of a site until an administrator chooses one.
pub const DEFAULT_NAME: &str = "TritonTube";
/// The maximum length of the address of the imprint, in bytes after percent-encoding.
pub const LEGAL_URL_BYTES_MAX: usize = 2000;
/// The maximum length of an uploaded logo.
pub const LOGO_BYTES_MAX: usize = 2 << 20;
/// The maximum length of the description, in characters.
pub const DESCRIPTION_CHARS_MAX: usize = 300;
/// The maximum number of featured videos, and of featured collections.
pub const FEATURED_MAX: usize = 12;

/// The settings of the site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent settings")]
pub struct Site {
    /// The name of the site.
    #[schema(example = "Riverside School")]
    pub name: String,
    /// The accent colour as `#rrggbb`. Null for the built-in one.
    #[schema(required, example = "#b4400a")]
    pub accent: Option<String>,
    /// The logo. Null for the built-in one.
    #[schema(required)]
    pub logo: Option<SiteLogo>,
    /// The address of an imprint or a privacy notice, if there is one.
    #[schema(required, example = "https://example.org/imprint")]
    pub legal_url: Option<String>,
    /// The audience of a new upload that names none. Null stands for `private`.
    #[serde(default, deserialize_with = "super::open_enum::optional")]
    #[schema(required)]
    pub default_visibility: Option<Visibility>,
    /// The roles whose people need a second factor when they sign in with a password.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "super::open_enum::list")]
    pub second_factor_roles: Vec<Role>,
    /// One or two sentences for the home page, link previews and search engines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "We repair things, and show how.")]
    pub description: Option<String>,
    /// True if the front page has an About text.
    #[serde(default)]
    #[schema(required)]
    pub has_about: bool,
    /// False if nobody can have a channel. Existing channels are then hidden, and kept.
    #[serde(default)]
    #[schema(required)]
    pub allow_channels: bool,
    /// False if all pages ask search engines not to list them.
    #[serde(default = "indexing_is_allowed")]
    #[schema(required)]
    pub allow_indexing: bool,
    /// True if viewers see how often each video was watched.
    #[serde(default)]
    #[schema(required)]
    pub show_views: bool,
    /// True if the pages show only the logo, because it contains the name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hide_name: bool,
    /// True if the managers of a video can let visitors read its comments.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_public_comments: bool,
    /// True if visitors can ask for an account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_account_requests: bool,
    /// True if people with an account can like videos.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_likes: bool,
    /// True if people with an account can report videos and comments to the administrators.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_reports: bool,
}

/// Servers without the field do not turn search engines away.
fn indexing_is_allowed() -> bool {
    true
}

/// The parts of the home page that introduce the site. They contain only what the caller finds in lists.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FrontPage {
    /// The text of the About page. It may be empty.
    pub about: String,
    /// The featured videos, in order.
    pub featured_videos: Vec<Video>,
    /// The featured collections, in order.
    pub featured_collections: Vec<Collection>,
    /// The most used tags of the newest videos. Empty unless the site has a description.
    pub tags: Vec<String>,
    /// The announced broadcasts, the earliest first.
    pub upcoming: Vec<UpcomingStream>,
}

/// The logo of the site, a PNG picture.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SiteLogo {
    /// The path of the picture. It changes with the picture.
    pub url: String,
    /// Width in pixels.
    pub width: u32,
    /// Height in pixels.
    pub height: u32,
}

/// A change of the settings. Absent fields stay as they are, and null restores the default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SitePatch {
    /// The name of the site, at most 64 characters.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Name>)]
    pub name: Option<Option<String>>,
    /// The accent colour as `#rrggbb`. The page derives readable shades from it.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<String>, pattern = "^#[0-9A-Fa-f]{6}$")]
    pub accent: Option<Option<String>>,
    /// The address of an imprint or a privacy notice: http or https, without a user name, and at most 2,000 bytes.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 2000, pattern = "^[Hh][Tt][Tt][Pp][Ss]?://")]
    pub legal_url: Option<Option<String>>,
    /// The audience of a new upload that names none. Null stands for `private`. Existing videos keep theirs.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Visibility>)]
    pub default_visibility: Option<Option<Visibility>>,
    /// The roles whose people need a second factor. Those without one can only set it up, also in their present sessions.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Vec<Role>>)]
    pub second_factor_roles: Option<Option<Vec<Role>>>,
    /// One or two sentences about the site, at most 300 characters.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 300)]
    pub description: Option<Option<String>>,
    /// The text of the About page, at most 10,000 characters. Everybody can read it.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 10_000)]
    pub about: Option<Option<String>>,
    /// The videos with which the home page begins. Featuring a video does not change who finds it.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Vec<VideoId>>, max_items = 12)]
    pub featured_videos: Option<Option<Vec<VideoId>>>,
    /// The same for collections.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Vec<CollectionId>>, max_items = 12)]
    pub featured_collections: Option<Option<Vec<CollectionId>>>,
    /// False hides all channels, and refuses new ones. The default is true.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_channels: Option<Option<bool>>,
    /// False asks search engines not to list any page, and withdraws the sitemap. The default is true.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_indexing: Option<Option<bool>>,
    /// True shows view counts, and allows the order `views`. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub show_views: Option<Option<bool>>,
    /// True if the pages show only the logo, because it contains the name. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub hide_name: Option<Option<bool>>,
    /// True if the managers of a video can let visitors read its comments. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_public_comments: Option<Option<bool>>,
    /// True if visitors can ask for an account. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_account_requests: Option<Option<bool>>,
    /// True if people with an account can like videos. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_likes: Option<Option<bool>>,
    /// True if people with an account can report videos and comments to the administrators. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<bool>)]
    pub allow_reports: Option<Option<bool>>,
}

/// The steps that follow the setup, as the web service that answers sees them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NextSteps {
    /// Done if the service listens on a network address, or has a public URL or a trusted proxy.
    pub other_devices: StepState,
    /// Done if the service has a valid certificate, or else a public URL with HTTPS.
    pub https: StepState,
    /// Done if the site has a second account.
    pub people: StepState,
    /// Done if the service has a mail server and a public URL, and no mails are stuck.
    pub mail: StepState,
    /// Done if the last backup is recent, and not known to be on the disk with the videos.
    pub backups: StepState,
}

/// The state of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum StepState {
    /// Nobody has begun it.
    ToDo,
    /// It was begun, but does not work as it should.
    NeedsAttention,
    /// Nothing is left to do.
    Done,
}
