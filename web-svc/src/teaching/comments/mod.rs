//! Comments on videos.
//!
//! Each collection that has a video also has a discussion of it, and so does the video's own audience. `discussion` decides who
//! takes part in which one. A comment names its discussion for ever, so it never reaches another audience when the video moves.
//! Rights, cuts and files are compared when somebody reads, so none of their changes has to touch a comment.

mod discussion;
mod pages;
mod rates;
pub(crate) mod routes;
pub(crate) mod sweep;
mod writing;

use triton_accounts::{Identity, is_visible};
use triton_api::{CollectionId, CommentId};
use triton_http::ApiError;
use triton_metadata::records::VideoRecord;

use self::discussion::Visit;
pub(crate) use self::rates::CommentRates;
use crate::app::App;

/// The text of a comment, if the caller may read it now. A `collection` must be that of its discussion.
pub(crate) async fn readable_text(
    app: &App,
    caller: &Identity,
    video: &VideoRecord,
    collection: Option<CollectionId>,
    comment: CommentId,
) -> Result<Option<String>, ApiError> {
    let collections = app.store.collections_of(video).await?;
    let visit = Visit::new(app, caller, video, &collections).ok().filter(|_| is_visible(caller, video, &collections));
    let Some(visit) = visit else { return Ok(None) };
    let record = visit.find(comment).await?.map(|found| found.comment.value);
    Ok(record.filter(|record| collection.is_none() || collection == record.collection_id).map(|record| record.text))
}
