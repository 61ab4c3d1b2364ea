//! The names under which visitors read comments.

use triton_metadata::store::{ListedComment, StoreError};
use triton_records::VideoRecord;

use crate::{library::channels, teaching::Teaching};

/// Replaces the name of the author with the one that visitors may read, which can be empty.
pub(super) async fn apply(app: &Teaching, video: &VideoRecord, comment: &mut ListedComment) -> Result<(), StoreError> {
    let Some(name) = &mut comment.author_name else { return Ok(()) };
    let author = comment.record.author;
    // The end of a channel must not reveal the person behind it.
    let public_name = if comment.record.as_channel {
        channels::of_owner(app, Some(author)).await?.map(|channel| channel.name)
    } else {
        channels::public_name(app, Some(author), video.channel_owner()).await?
    };
    *name = public_name.unwrap_or_default();
    Ok(())
}
