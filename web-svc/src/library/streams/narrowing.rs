//! Takes the running broadcast from the people who lose its stream.
//!
//! New people do not get it, because they could rewind to a part that was meant for the former audience.

use triton_accounts::{Identity, reaches_further};
use triton_api::rest::video::Visibility;
use triton_http::ApiError;
use triton_metadata::journal::Change;
use triton_records::{People, StreamRecord, VideoRecord};

use crate::library::{
    Library,
    access::{Manage, Permit},
};

/// The change of the running broadcast after a stream has got another audience or collection. The caller adds the stream.
pub(super) async fn follow(
    app: &Library,
    caller: &Identity,
    before: &StreamRecord,
    after: &mut StreamRecord,
) -> Result<Change, ApiError> {
    after.has_changed = true;
    let Some(id) = after.video else { return Ok(Change::new()) };
    let video = Permit::<Manage>::managed_video(app, caller, id).await?;
    let Some(running) = video.filter(|video| video.value.is_on_air()) else { return Ok(Change::new()) };
    let mut video = running.value.clone();
    let limit = after.as_video(app.now());
    if is_wider(&before.as_video(app.now()), &limit) && is_wider(&video, &limit) {
        narrow(&mut video, &limit);
    }
    if video.collection == before.collection && before.collection != after.collection {
        video.collection = None;
        app.accounts.end_unentitled_links(&mut video, None).await?;
    }
    if !is_wider(&video, &limit) && !is_wider(&limit, &video) && video.collection == limit.collection {
        after.has_changed = before.has_changed;
    }
    Ok(Change::new().put_video(&app.store, &running, &mut video).await?)
}

fn is_wider(video: &VideoRecord, other: &VideoRecord) -> bool {
    reaches_further((video.visibility, &People::of(&video.access)), (other.visibility, &People::of(&other.access)))
}

/// Keeps the people who are in both audiences.
fn narrow(video: &mut VideoRecord, limit: &VideoRecord) {
    if is_wider(limit, video) {
        video.visibility = Visibility::Private;
        video.access.users.retain(|user| limit.access.users.contains(user));
        video.access.groups.retain(|group| limit.access.groups.contains(group));
    } else {
        video.visibility = limit.visibility;
        video.access.users.clone_from(&limit.access.users);
        video.access.groups.clone_from(&limit.access.groups);
    }
}
