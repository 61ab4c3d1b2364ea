//! The REST types with which people take part in a public site: requests for accounts, likes and reports.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{mail::EmailAddress, schema::Name};
use crate::{AccountRequestId, CommentId, ReportId, VideoId};

/// The paths.
pub mod route {
    /// Ask for an account, or list the requests.
    pub const ACCOUNT_REQUESTS: &str = "/api/v1/account-requests";
    /// Decline a request.
    pub const ACCOUNT_REQUEST: &str = "/api/v1/account-requests/{id}";
    /// Approve a request.
    pub const APPROVAL: &str = "/api/v1/account-requests/{id}/approval";
    /// The likes of a video.
    pub const LIKE: &str = "/api/v1/videos/{id}/like";
    /// Report a video, or one of its comments.
    pub const REPORTS_OF_VIDEO: &str = "/api/v1/videos/{id}/reports";
    /// List the open reports.
    pub const REPORTS: &str = "/api/v1/reports";
    /// Settle a report.
    pub const REPORT: &str = "/api/v1/reports/{id}";
    /// Remove the subject of a report.
    pub const REMOVAL: &str = "/api/v1/reports/{id}/removal";
}

/// The maximum length of the message in a request or a report, in characters.
pub const MESSAGE_CHARS_MAX: usize = 500;

/// A visitor's request for an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewAccountRequest {
    /// The name of the visitor.
    #[schema(value_type = Name)]
    pub name: String,
    /// The address for the invitation. It gets no mail before an administrator approves the request.
    #[schema(value_type = EmailAddress)]
    pub email: String,
    /// A message to the administrators, at most 500 characters.
    #[serde(default)]
    #[schema(max_length = 500)]
    pub message: String,
}

/// A request that waits for an administrator. Nobody has checked its name or its address.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AccountRequest {
    /// The id.
    pub id: AccountRequestId,
    /// The name of the visitor.
    pub name: String,
    /// The address for the invitation.
    pub email: String,
    /// The message to the administrators. It may be empty.
    pub message: String,
    /// The time of the request.
    pub created_at: Timestamp,
    /// The user name of an account that has this address already.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub existing_account: Option<String>,
}

/// The visitor whose request has become an invitation. Nobody has checked the name or the address.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Requester {
    /// The name of the visitor.
    pub name: String,
    /// The address for the invitation.
    pub email: String,
}

/// The likes of a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Likes {
    /// The number of people who like it. The likes of others count a little later.
    pub count: u64,
    /// True if the caller likes it.
    pub liked: bool,
}

/// A complaint about a video or a comment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewContentReport {
    /// The comment. Without it, the report is about the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment: Option<CommentId>,
    /// The reason, at most 500 characters.
    #[serde(default)]
    #[schema(max_length = 500)]
    pub message: String,
}

/// A report that waits for an administrator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ContentReport {
    /// The id.
    pub id: ReportId,
    /// The video.
    pub video_id: VideoId,
    /// Its present title.
    pub video_title: String,
    /// True if the video is in the trash, from which it can return.
    pub is_in_trash: bool,
    /// True if the reported video plays another version now, for example after a cut or with a new file.
    pub has_new_version: bool,
    /// The text at the time of the report, if it has changed since: that of the comment, or the video's title and description.
    #[schema(required)]
    pub reported_text: Option<String>,
    /// The comment. Null if the report is about the video.
    #[schema(required)]
    pub comment_id: Option<CommentId>,
    /// The present text of the comment.
    #[schema(required)]
    pub comment_text: Option<String>,
    /// The display name of the comment's author.
    #[schema(required)]
    pub comment_author: Option<String>,
    /// The display name of the person who has reported it.
    #[schema(required)]
    pub reporter: Option<String>,
    /// The reason. It may be empty.
    pub message: String,
    /// The time of the report.
    pub created_at: Timestamp,
}
