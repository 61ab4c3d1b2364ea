//! The announced broadcasts that somebody finds.

use triton_accounts::{Identity, finds, may_find};
use triton_api::{UserId, rest::stream::UpcomingStream};
use triton_metadata::store::StoreError;

use crate::library::{Library, channels};

/// The number of announcements in a list.
const SHOWN_MAX: usize = 12;

/// The announced broadcasts that the caller would find in lists, the earliest first. With `owner`, only those of one person.
pub(crate) async fn upcoming(
    app: &Library,
    caller: &Identity,
    owner: Option<UserId>,
) -> Result<Vec<UpcomingStream>, StoreError> {
    let now = app.now();
    let mut streams = app.store.streams_with_start().await?;
    streams.retain(|stream| owner.is_none_or(|owner| stream.channel_owner() == Some(owner)));
    streams.sort_by_key(|stream| stream.starts_at);
    let mut upcoming = Vec::new();
    for stream in streams {
        let Some(starts_at) = stream.announced_start(now) else { continue };
        let video = stream.as_video(now);
        let home = app.store.home_of(&video).await?.filter(|home| finds(caller, home, now));
        // An unlisted video stays out of lists, also in a public collection.
        let home = home.filter(|_| stream.visibility.is_restricted());
        if may_find(caller, &video, home.as_ref(), now) {
            let channel = channels::name_of(app, stream.channel_owner()).await?;
            upcoming.push(UpcomingStream { id: stream.id, title: stream.title, starts_at, channel });
        }
        if upcoming.len() == SHOWN_MAX {
            break;
        }
    }
    Ok(upcoming)
}
