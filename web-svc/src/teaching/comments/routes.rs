//! The routes of comments, discussions and open questions.

use axum::{
    extract::State,
    response::{IntoResponse, Response},
};
use http::{
    HeaderMap, StatusCode,
    header::{CACHE_CONTROL, ETAG, IF_NONE_MATCH, LOCATION},
};
use serde::Deserialize;
use triton_accounts::Identity;
use triton_api::{
    CommentId, Page, VideoId,
    rest::{
        comment::{
            Comment, CommentPage, CommentPatch, CommentQuery, DiscussionPatch, NewComment, OpenQuestion, QuestionQuery,
            route,
        },
        editing::VersionQuery,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
    routes,
};
use utoipa_axum::router::OpenApiRouter;

use super::{
    discussion::{Visit, reader_id},
    pages, writing,
};
use crate::{
    library::access::{Authorized, ReadComments, Watch},
    teaching::Teaching,
};

pub(crate) fn routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(list, create))
        .routes(routes!(edit, delete))
        .routes(routes!(edit_discussion))
        .routes(routes!(list_questions))
}

#[derive(Debug, Deserialize)]
struct CommentPath {
    comment_id: CommentId,
}

/// List the comments of a discussion.
///
/// Each collection has its own discussion of a video, and so does the video's own audience. The list is empty while comments
/// are off. To follow a broadcast, ask for the first page every second, with the last `ETag` in `If-None-Match`.
///
/// The sender of a hand-in gets its feedback even if they can no longer watch it. If the video has `public_comments`, visitors get
/// the comments that were written for them.
#[utoipa::path(
    get, path = route::COMMENTS, tag = "videos", operation_id = "listComments",
    params(("id" = VideoId, Path, description = "The id of the video."), CommentQuery),
    responses(
        (status = 200, description = "One page of threads.", body = CommentPage,
         headers(("etag" = String, description = "The version of this page for this caller."))),
        (status = 304, description = "The page has not changed."),
        (status = 401, description = "Nobody is signed in, and the comments are not public."),
        (status = 404, description = "The video or the discussion does not exist."),
    )
)]
async fn list(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<ReadComments>,
    query: Result<Query<CommentQuery>, ApiError>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let visit = Visit::with_visitors(&app, &caller, &video.value, &collections).await?;
    let known = headers.get(IF_NONE_MATCH).and_then(|tags| tags.to_str().ok());
    // Visitors are many, and all read the same threads.
    let is_shared = known.is_some() || matches!(caller, Identity::Anonymous { .. });
    let parts = Box::pin(pages::read(&visit, &query?.0, is_shared.then_some(video.revision))).await?;
    let digest = parts.digest(&visit, video.revision);
    let etag = [(ETAG, format!("W/\"{digest}\""))];
    // Some proxies that compress add a suffix to the tag.
    if known.is_some_and(|tags| tags.contains(&digest)) {
        return Ok((StatusCode::NOT_MODIFIED, etag, [(CACHE_CONTROL, "no-store")]).into_response());
    }
    Ok((etag, Json(parts.into_page(&visit))).into_response())
}

/// Write a comment.
///
/// A manager's reply marks the thread as answered, and a further reply of its author opens it again. An API token needs the
/// scope `manage`.
#[utoipa::path(
    post, path = route::COMMENTS, tag = "videos", operation_id = "createComment", request_body = NewComment,
    params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery),
    responses(
        (status = 201, description = "The new comment.", body = Comment,
         headers(("location" = String, description = "The path of the comment."))),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "Comments are off."),
        (status = 404, description = "The video, the discussion or the thread does not exist."),
        (status = 409, description = "The discussion is closed or full. Or `generation` is unknown, or belongs to another file."),
        (status = 422, description = "The text, the moment or the thread cannot be accepted."),
        (status = 429, description = "You are writing too fast."),
    )
)]
async fn create(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    version: Result<Query<VersionQuery>, ApiError>,
    new: Result<Json<NewComment>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let visit = Visit::with_visitors(&app, &caller, &video.value, &collections).await?;
    visit.require_account()?;
    let comment = Box::pin(writing::create(&visit, &new?.0, version?.0.generation)).await?;
    let location = route::COMMENT.replace("{id}", &video.value.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location.replace("{comment_id}", &comment.id.to_string()))], Json(comment)))
}

/// Change a comment.
///
/// Its author changes the text. The managers of the discussion pin a thread, and mark it as answered.
#[utoipa::path(
    patch, path = route::COMMENT, tag = "videos", operation_id = "editComment", request_body = CommentPatch,
    params(("id" = VideoId, Path, description = "The id of the video."), ("comment_id" = CommentId, Path, description = "The id of the comment.")),
    responses(
        (status = 200, description = "The changed comment.", body = Comment),
        (status = 403, description = "You may not make this change."),
        (status = 404, description = "The video or the comment does not exist."),
        (status = 409, description = "The discussion is closed."),
        (status = 422, description = "The change cannot be accepted."),
        (status = 429, description = "You are writing too fast."),
    )
)]
async fn edit(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    Path(CommentPath { comment_id }): Path<CommentPath>,
    patch: Result<Json<CommentPatch>, ApiError>,
) -> Result<Json<Comment>, ApiError> {
    let visit = Visit::with_visitors(&app, &caller, &video.value, &collections).await?;
    visit.require_account()?;
    Box::pin(writing::edit(&visit, comment_id, &patch?.0)).await.map(Json)
}

/// Delete a comment with its replies.
///
/// Its author and the managers of the discussion may do this. It cannot be undone.
#[utoipa::path(
    delete, path = route::COMMENT, tag = "videos", operation_id = "deleteComment",
    params(("id" = VideoId, Path, description = "The id of the video."), ("comment_id" = CommentId, Path, description = "The id of the comment.")),
    responses(
        (status = 204, description = "The comment is deleted."),
        (status = 403, description = "You may not delete it."),
        (status = 404, description = "The video or the comment does not exist."),
    )
)]
async fn delete(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<ReadComments>,
    Path(CommentPath { comment_id }): Path<CommentPath>,
) -> Result<StatusCode, ApiError> {
    let visit = Visit::new(&app, &caller, &video.value, &collections)?;
    Box::pin(writing::delete(&visit, comment_id)).await.map(|()| StatusCode::NO_CONTENT)
}

/// Close a discussion, or open it again.
#[utoipa::path(
    patch, path = route::DISCUSSION, tag = "videos", operation_id = "editDiscussion", request_body = DiscussionPatch,
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The first page of the discussion.", body = CommentPage),
        (status = 403, description = "You do not manage the discussion."),
        (status = 404, description = "The video or the discussion does not exist."),
        (status = 409, description = "A service is too old for comments."),
    )
)]
async fn edit_discussion(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    patch: Result<Json<DiscussionPatch>, ApiError>,
) -> Result<Json<CommentPage>, ApiError> {
    let visit = Visit::with_visitors(&app, &caller, &video.value, &collections).await?;
    visit.require_account()?;
    let patch = patch?.0;
    Box::pin(writing::set_closed(&visit, patch)).await?;
    let query = CommentQuery { collection: patch.collection, own: patch.own, ..CommentQuery::default() };
    Ok(Json(Box::pin(pages::read(&visit, &query, None)).await?.into_page(&visit)))
}

/// List the open questions in your discussions.
///
/// These are the threads of viewers that no manager has answered, the newest first. Administrators get those of other people's
/// collections only by naming the collection.
#[utoipa::path(
    get, path = route::QUESTIONS, tag = "videos", operation_id = "listQuestions", params(QuestionQuery),
    responses(
        (status = 200, description = "One page of questions.", body = Page<OpenQuestion>),
        (status = 401, description = "Nobody is signed in."),
    )
)]
async fn list_questions(
    State(app): State<Teaching>,
    caller: Identity,
    query: Result<Query<QuestionQuery>, ApiError>,
) -> Result<Json<Page<OpenQuestion>>, ApiError> {
    reader_id(&caller)?;
    Box::pin(pages::open_questions(&app, &caller, &query?.0)).await.map(Json)
}
