//! The names under which visitors read comments.

use triton_api::UserId;
use triton_metadata::store::{ListedComment, StoreError};

use crate::{library::channels, teaching::Teaching};

/// The name of the person's channel, or else the display name that was chosen for them.
pub(super) async fn of_person(app: &Teaching, person: UserId) -> Result<Option<String>, StoreError> {
    if let Some(channel) = channels::of_owner(app, Some(person)).await? {
        return Ok(Some(channel.name));
    }
    Ok(app.accounts.user(person).await?.and_then(|user| user.chosen_name()))
}

/// Replaces the name of the author with the one that visitors may read, which can be empty.
pub(super) async fn apply(app: &Teaching, comment: &mut ListedComment) -> Result<(), StoreError> {
    let Some(name) = &mut comment.author_name else { return Ok(()) };
    let author = comment.record.author;
    // The end of a channel must not reveal the person behind it.
    let public_name = if comment.record.as_channel {
        channels::of_owner(app, Some(author)).await?.map(|channel| channel.name)
    } else {
        of_person(app, author).await?
    };
    *name = public_name.unwrap_or_default();
    Ok(())
}
