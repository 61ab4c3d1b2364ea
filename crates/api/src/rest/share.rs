//! The REST types of share links, with which people without an account can watch a video.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::{LinkId, rest::video::Video};

/// Paths of the API for share links.
pub mod route {
    /// List or create the links of a video.
    pub const LINKS: &str = "/api/v1/videos/{id}/links";
    /// One link.
    pub const LINK: &str = "/api/v1/videos/{id}/links/{link_id}";
    /// Make an ended link work again.
    pub const RESTORE_LINK: &str = "/api/v1/videos/{id}/links/{link_id}/restore";
    /// Open a link.
    pub const OPEN_LINK: &str = "/api/v1/links/{token}";
}

/// Maximum number of links per video, including ended ones.
pub const LINKS_MAX: usize = 100;

/// A share link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ShareLink {
    /// The id of the link, which is not secret.
    pub id: LinkId,
    /// The name, such as the person who gets the link.
    #[schema(required)]
    pub name: Option<String>,
    /// The address of the page that plays the video. Everybody who has it can open the link.
    #[schema(example = "https://videos.example.com/s/4f2c…")]
    pub url: String,
    /// True if the link needs a password.
    pub has_password: bool,
    /// True if the video can be downloaded with the link.
    pub download: bool,
    /// The time at which the link expires. Null if it never does.
    #[schema(required)]
    pub expires_at: Option<Timestamp>,
    /// The time at which the link was created.
    pub created_at: Timestamp,
}

/// A new share link.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewShareLink {
    /// A name, at most 64 characters. Only people who can manage the video see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub name: Option<String>,
    /// The time at which the link expires. Null for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// A password. Null for none. It is refused if everybody can watch without the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Password, max_length = 1024)]
    pub password: Option<String>,
    /// True if the video can be downloaded with the link.
    #[serde(default)]
    pub download: bool,
}

/// The password of a share link.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkPassword {
    /// The password, if the link needs one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Password)]
    pub password: Option<String>,
}

/// A video that was opened with a share link. Its media can be played without an account.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SharedVideo {
    /// The video.
    #[serde(flatten)]
    pub video: Video,
    /// The name of the person who created the link. Null if it is unknown.
    #[schema(required)]
    pub shared_by: Option<String>,
    /// The time at which the link expires. Null if it never does.
    #[schema(required)]
    pub link_expires_at: Option<Timestamp>,
}
