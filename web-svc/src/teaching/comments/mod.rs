//! Comments on videos.
//!
//! Each collection that has a video also has a discussion of it, and so does the video's own audience. `discussion` decides who
//! takes part in which one. A comment names its discussion for ever, so it never reaches another audience when the video moves.
//! Rights, cuts and files are compared when somebody reads, so none of their changes has to touch a comment.
//!
//! Feedback belongs to its hand-in. It outlives its author, its collection and its file, and the sender's right to watch.

mod discussion;
mod pages;
mod public_name;
mod rates;
pub(crate) mod routes;
mod shared_threads;
pub(crate) mod sweep;
mod thread_list;
mod writing;

use triton_accounts::{Identity, gets_feedback, is_visible};
use triton_api::{CollectionId, CommentId, VideoId};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{CommentRecord, VideoRecord};

use self::{
    discussion::{Found, Visit},
    writing::REPLIES_MAX,
};
pub(crate) use self::{rates::CommentRates, shared_threads::SharedThreads, writing::delete_with_replies};
use crate::teaching::Teaching;

/// The text of a comment, if the caller may read it and watch its video. A `collection` must be that of its discussion.
pub(crate) async fn readable_text(
    app: &Teaching,
    caller: &Identity,
    video: &VideoRecord,
    collection: Option<CollectionId>,
    comment: CommentId,
) -> Result<Option<String>, ApiError> {
    // Notices name the video, and its title may have remarks that are not meant for the sender.
    if gets_feedback(caller, video) && !is_visible(caller, video, &app.store.collections_of(video).await?, app.now()) {
        return Ok(None);
    }
    let record = find_readable(app, caller, video, comment).await?.map(|found| found.comment.value);
    let record = record.filter(|record| !record.text.is_empty());
    Ok(record.filter(|record| collection.is_none() || collection == record.collection_id).map(|record| record.text))
}

/// A thread with its replies, the oldest first. It is empty unless the caller may read it now.
pub(crate) async fn readable_thread(
    app: &Teaching,
    caller: &Identity,
    video: VideoId,
    thread: CommentId,
) -> Result<Vec<CommentRecord>, StoreError> {
    let Some(video) = app.store.video(video).await? else { return Ok(Vec::new()) };
    let Some(found) = find_readable(app, caller, &video.value, thread).await? else { return Ok(Vec::new()) };
    let replies = app.store.replies(found.discussion.id.video_id, &[thread], REPLIES_MAX).await?;
    Ok([found.thread].into_iter().chain(replies).map(|comment| comment.record).collect())
}

async fn find_readable(
    app: &Teaching,
    caller: &Identity,
    video: &VideoRecord,
    comment: CommentId,
) -> Result<Option<Found>, StoreError> {
    let collections = app.store.collections_of(video).await?;
    match Visit::new(app, caller, video, &collections) {
        Ok(visit) if is_visible(caller, video, &collections, app.now()) || gets_feedback(caller, video) => {
            visit.find(comment).await
        }
        _ => Ok(None),
    }
}
