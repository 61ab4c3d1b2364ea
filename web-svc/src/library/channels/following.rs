//! The channels and the collections that a person follows. They are in the record of the person's saved videos.

use jiff::SignedDuration;
use triton_accounts::{Action, Identity, may_collection};
use triton_api::{ProblemCode, ProblemType, UserId, rest::channel::FOLLOWED_MAX};
use triton_http::ApiError;
use triton_metadata::store::{Followed, StoreError};
use triton_records::{ChannelRecord, Follow};

use crate::library::{Library, collections::entries};

/// The time for which a video counts as new.
const NEW_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The channels that the caller follows. Some may be hidden.
pub(crate) async fn follows(app: &Library, caller: &Identity) -> Result<Vec<Follow>, StoreError> {
    let Some(person) = caller.viewer_id() else { return Ok(Vec::new()) };
    Ok(split_follows(app, person).await?.0)
}

/// The follows of a person that count, and those whose channel was removed.
async fn split_follows(app: &Library, person: UserId) -> Result<(Vec<Follow>, Vec<Follow>), StoreError> {
    let mut current = Vec::new();
    let mut gone = Vec::new();
    for follow in entries::saved_by(app, person).await?.follows {
        if app.store.channel(follow.channel).await?.is_some_and(|channel| follow.is_of(&channel.value)) {
            current.push(follow);
        } else {
            gone.push(follow);
        }
    }
    Ok((current, gone))
}

/// The sources that the caller follows, and can still see. A hidden one must not reveal which videos are in it.
pub(crate) async fn sources(app: &Library, caller: &Identity) -> Result<Followed, StoreError> {
    let mut followed = Followed { channels: Vec::new(), collections: Vec::new(), since: app.now() - NEW_FOR };
    let Some(person) = caller.viewer_id() else { return Ok(followed) };
    let saved = entries::saved_by(app, person).await?;
    for follow in follows(app, caller).await? {
        followed.channels.extend(super::of_owner(app, Some(follow.channel)).await?.map(|channel| channel.owner));
    }
    // Pins of earlier releases have no time. Their people did not ask for a row on the home page.
    for id in saved.pinned.into_iter().filter(|id| saved.pinned_at.contains_key(id)) {
        let Some(collection) = app.store.collection(id).await?.map(|stored| stored.value) else { continue };
        if !collection.is_archived && may_collection(caller, Action::Watch, &collection, app.now()) {
            followed.collections.push(id);
        }
    }
    Ok(followed)
}

pub(super) async fn follow(app: &Library, person: UserId, channel: &ChannelRecord) -> Result<(), ApiError> {
    // People cannot stop following a channel that is gone, so such entries make room here.
    let (_, gone) = split_follows(app, person).await?;
    entries::edit_saved(app, person, |saved| {
        saved.follows.retain(|follow| !gone.contains(follow));
        if saved.follows.iter().any(|follow| follow.is_of(channel)) {
            return Ok(());
        }
        if saved.follows.len() >= FOLLOWED_MAX {
            let detail = format!("You can follow at most {FOLLOWED_MAX} channels. Stop following one first.");
            return Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::TooManyFollows));
        }
        // The clock of another web service may be ahead.
        saved.follows.push(Follow { channel: channel.owner, since: app.now().max(channel.created_at) });
        Ok(())
    })
    .await
}

pub(super) async fn unfollow(app: &Library, person: UserId, channel: UserId) -> Result<(), ApiError> {
    entries::edit_saved(app, person, |saved| {
        saved.follows.retain(|follow| follow.channel != channel);
        Ok(())
    })
    .await
}
