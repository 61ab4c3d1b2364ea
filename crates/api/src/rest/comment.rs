//! The REST types of comments and their discussions.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::{CollectionId, CommentId, VideoId};

/// The paths.
pub mod route {
    /// List or write the comments of a video.
    pub const COMMENTS: &str = "/api/v1/videos/{id}/comments";
    /// One comment.
    pub const COMMENT: &str = "/api/v1/videos/{id}/comments/{comment_id}";
    /// Close or open a discussion.
    pub const DISCUSSION: &str = "/api/v1/videos/{id}/discussion";
    /// The open questions in the discussions that the caller manages.
    pub const QUESTIONS: &str = "/api/v1/questions";
}

/// The maximum length of a comment in characters.
pub const COMMENT_CHARS_MAX: usize = 2000;
/// The latest moment that a comment can name.
pub const MOMENT_MS_MAX: u64 = 1000 * 60 * 60 * 1000;

/// A comment. One without `reply_to` begins a thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent fields of the API")]
pub struct Comment {
    /// The id.
    pub id: CommentId,
    /// Plain text. Empty if the comment was removed with its author, and only its replies are left.
    pub text: String,
    /// The display name of the author. Visitors get the name of the author's channel instead, if there is one. They never
    /// get a user name or an e-mail address, so the name may be empty.
    pub author: String,
    /// True if the author was removed. `author` is then "removed person".
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub author_removed: bool,
    /// True if the caller has written it.
    pub is_own: bool,
    /// True if a manager of the discussion has written it.
    pub by_manager: bool,
    /// The time at which it was written.
    pub created_at: Timestamp,
    /// True if its author has changed the text.
    pub edited: bool,
    /// The moment, in the time of the video that plays now. Null if it names none, or if that was cut out or replaced.
    #[schema(required)]
    pub at_ms: Option<u64>,
    /// The first comment of its thread, if it is a reply.
    #[schema(required)]
    pub reply_to: Option<CommentId>,
    /// True if only the managers and the author of the thread read it, and for feedback the sender of the hand-in.
    pub private: bool,
    /// True if its author has agreed that visitors without an account read it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public: bool,
    /// True if the moment of its thread was cut out or replaced. Only managers get such comments. A new file does not
    /// hide the feedback on a hand-in.
    pub hidden: bool,
    /// True if the thread comes first in the list.
    pub pinned: bool,
    /// True if a manager has replied to the thread, or has marked it as answered.
    pub answered: bool,
    /// The replies, the oldest first.
    #[schema(no_recursion)]
    pub replies: Vec<Comment>,
}

/// The comments of one audience on a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent fields of the API")]
pub struct Discussion {
    /// Its collection. Null for the video's own audience, and for a home that the caller does not know.
    #[schema(required)]
    pub collection: Option<CollectionId>,
    /// The title of that collection.
    #[schema(required)]
    pub title: Option<String>,
    /// True for the discussion of the video's own audience.
    pub own: bool,
    /// True if the video or the collection allows comments. Otherwise nobody reads or writes any, except private
    /// ones between the managers and the sender of a hand-in.
    pub enabled: bool,
    /// True if the caller manages it.
    pub can_manage: bool,
    /// True if all new comments of the caller are private, as on a hand-in before its release.
    pub only_private: bool,
    /// True if visitors without an account read its public comments.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public: bool,
}

/// A place on the timeline that has comments.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CommentMark {
    /// The moment.
    pub at_ms: u64,
    /// The first thread there.
    pub comment: CommentId,
}

/// One page of a discussion.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CommentPage {
    /// The threads: pinned ones first, then the newest.
    pub items: Vec<Comment>,
    /// Pass this value as `cursor` to get the next page. Null on the last page.
    #[schema(required)]
    pub next_cursor: Option<String>,
    /// The discussion.
    pub discussion: Discussion,
    /// True if only managers may write.
    pub closed: bool,
    /// The discussions of the video that the caller finds, except those of shortcuts.
    pub discussions: Vec<Discussion>,
    /// About one mark for each hundredth of the video that has comments. Empty on later pages, and during a broadcast.
    pub marks: Vec<CommentMark>,
    /// The thread of the comment that the request names, if the caller may read it.
    #[schema(required)]
    pub linked: Option<Comment>,
    /// In a public discussion, the name under which visitors read the caller's comments. Absent if they get no name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_name: Option<String>,
}

/// Parameters of the list of comments.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct CommentQuery {
    /// The collection whose discussion you want. The default is the video's home, if you may watch that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// Chooses the discussion of the video's own audience instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own: bool,
    /// Chooses the discussion of this comment instead, and returns its thread as `linked`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment: Option<CommentId>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// The number of threads: 20 by default, and at most 100. A page with many replies has fewer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
}

/// A new comment.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewComment {
    /// Plain text of at most 2,000 characters.
    #[schema(min_length = 1, max_length = 2000, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub text: String,
    /// A moment, in the time of `generation` or of the video that plays now. Replies have none of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_ms: Option<u64>,
    /// The first comment of a thread. The reply gets its discussion and its privacy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<CommentId>,
    /// The collection whose discussion gets it. The default is the video's home, if you may watch that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// Chooses the discussion of the video's own audience instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own: bool,
    /// True if only you and the managers may read it. The sender of a hand-in also reads the private comments of managers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub private: bool,
    /// True if you agree that visitors read it, under the `public_name` of the list. It counts only in a public discussion, and
    /// for a reply only in a public thread.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public: bool,
}

/// Changes to a comment. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CommentPatch {
    /// The text. Only the author changes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 2000, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub text: Option<String>,
    /// True puts a thread first. Only managers change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pinned: Option<bool>,
    /// True takes a thread off the list of open questions. Only managers change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<bool>,
}

/// The new state of a discussion.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DiscussionPatch {
    /// Its collection. The default is the video's home, if you may watch that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// Chooses the discussion of the video's own audience instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own: bool,
    /// True if only managers may write. Everybody can still read, and delete their own comments.
    pub closed: bool,
}

/// A thread that waits for an answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenQuestion {
    /// The video.
    pub video_id: VideoId,
    /// The title of the video.
    pub video_title: String,
    /// The discussion.
    pub discussion: Discussion,
    /// The first comment, without its replies.
    pub comment: Comment,
}

/// Parameters of the list of open questions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct QuestionQuery {
    /// List only the questions in this collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<CommentId>,
}
