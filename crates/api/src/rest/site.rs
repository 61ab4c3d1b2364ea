//! The settings of the site: its name, its look, the audience of new uploads, and who needs a second factor.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{
    account::{Role, present},
    schema::Name,
    video::Visibility,
};

/// Paths of the settings.
pub mod route {
    /// Read and change the settings.
    pub const SITE: &str = "/api/v1/site";
    /// Read, replace and remove the logo.
    pub const LOGO: &str = "/api/v1/site/logo";
    /// The state of the steps that follow the setup.
    pub const NEXT_STEPS: &str = "/api/v1/site/next-steps";
}

/// The name of a site until an administrator chooses one.
pub const DEFAULT_NAME: &str = "TritonTube";
/// The maximum length of the address of the imprint, in bytes after percent-encoding.
pub const LEGAL_URL_BYTES_MAX: usize = 2000;
/// The maximum length of an uploaded logo.
pub const LOGO_BYTES_MAX: usize = 2 << 20;

/// The settings of the site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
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
    /// The audience of new uploads that name none. If it is null, they are public.
    #[serde(default, deserialize_with = "super::open_enum::optional")]
    #[schema(required)]
    pub default_visibility: Option<Visibility>,
    /// The roles whose people need a second factor when they sign in with a password.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "super::open_enum::list")]
    pub second_factor_roles: Vec<Role>,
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
    /// The audience of new uploads that name none.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Visibility>)]
    pub default_visibility: Option<Option<Visibility>>,
    /// The roles whose people need a second factor. Those without one can only set it up, also in their present sessions.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Vec<Role>>)]
    pub second_factor_roles: Option<Option<Vec<Role>>>,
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
