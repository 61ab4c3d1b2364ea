//! The calls for comments.

use http::Method;
use triton_api::{
    CommentId, Page, VideoId,
    rest::comment::{
        Comment, CommentPage, CommentPatch, CommentQuery, DiscussionPatch, NewComment, OpenQuestion, QuestionQuery,
        route,
    },
};

use crate::{ClientError, WebClient, web::web_client::query_string};

impl WebClient {
    /// One page of a discussion.
    pub async fn comments(&self, video: VideoId, query: &CommentQuery) -> Result<CommentPage, ClientError> {
        self.get(&format!("{}?{}", path(route::COMMENTS, video), query_string(query))).await
    }

    /// Writes a comment.
    pub async fn add_comment(&self, video: VideoId, new: &NewComment) -> Result<Comment, ClientError> {
        self.call(Method::POST, &path(route::COMMENTS, video), Some(new)).await
    }

    /// Changes a comment.
    pub async fn edit_comment(
        &self,
        video: VideoId,
        id: CommentId,
        patch: &CommentPatch,
    ) -> Result<Comment, ClientError> {
        self.call(Method::PATCH, &comment_path(video, id), Some(patch)).await
    }

    /// Deletes a comment with its replies.
    pub async fn delete_comment(&self, video: VideoId, id: CommentId) -> Result<(), ClientError> {
        self.send_delete(&comment_path(video, id)).await
    }

    /// Closes or opens a discussion, and returns its first page.
    pub async fn edit_discussion(&self, video: VideoId, patch: &DiscussionPatch) -> Result<CommentPage, ClientError> {
        self.call(Method::PATCH, &path(route::DISCUSSION, video), Some(patch)).await
    }

    /// One page of the open questions.
    pub async fn open_questions(&self, query: &QuestionQuery) -> Result<Page<OpenQuestion>, ClientError> {
        self.get(&format!("{}?{}", route::QUESTIONS, query_string(query))).await
    }
}

fn path(route: &str, video: VideoId) -> String {
    route.replace("{id}", &video.to_string())
}

fn comment_path(video: VideoId, id: CommentId) -> String {
    path(route::COMMENT, video).replace("{comment_id}", &id.to_string())
}
