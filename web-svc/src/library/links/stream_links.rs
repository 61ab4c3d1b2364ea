//! The guest links of streams.
//!
//! Each broadcast that such a link covers gets a copy: an ordinary link with the same id and a token of its own. Guests
//! play with the copy, so grants and the end of a link work as for any video.

use triton_accounts::{Identity, links::new_secret, may_manage_stream};
use triton_api::{
    LinkId, StreamId,
    rest::{
        share::{LINKS_MAX, NewShareLink},
        stream::NewStreamLink,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{LinkRecord, LinkTarget, RecordKey, StreamLinkTarget, StreamRecord, VideoRecord};

use super::{Links, check_maker, find_live, link_key, new_link, no_link, plays, remove_ended};
use crate::library::{
    Library,
    access::{Manage, Permit},
};

/// A link that works.
pub(crate) struct OpenedLink {
    pub(crate) stream: StreamRecord,
    pub(crate) link: LinkRecord,
    /// The broadcast that it shows, with its copy there.
    pub(crate) broadcast: Option<(VideoRecord, LinkRecord)>,
}

/// Creates a link. If a broadcast is running, the link covers it.
pub(crate) async fn create(
    app: &Library,
    caller: &Identity,
    id: StreamId,
    new: NewStreamLink,
) -> Result<LinkRecord, ApiError> {
    let NewStreamLink { name, expires_at, password, download, all_broadcasts } = new;
    let links = Links::Stream(id);
    let new = NewShareLink { name, expires_at, password, download };
    links.check_new(app, caller, &new).await?;
    let link = new_link(app, caller, new).await?;
    let link = links.add(app, caller, LinkRecord { all_broadcasts, ..link }).await?;
    // Only the committed link names its broadcast.
    let committed = app.store.stream(id).await?.map_or_default(|stream| stream.value.links);
    Ok(committed.into_iter().find(|other| other.id == link.id).unwrap_or(link))
}

/// Ends a link with its copies. After a crash, another request finishes the work.
pub(crate) async fn end(app: &Library, caller: &Identity, id: StreamId, link: LinkId) -> Result<(), ApiError> {
    Links::Stream(id).set_ended(app, caller, link, true).await?;
    end_copies(app, &[link]).await
}

/// Finds the stream of a link that works. The caller checks the password.
pub(crate) async fn open(app: &Library, token: &str) -> Result<OpenedLink, ApiError> {
    let target = app.store.get::<StreamLinkTarget>(&target_key(token)).await?.ok_or_else(no_link)?;
    let stream = app.store.stream(target.value.stream_id).await?.ok_or_else(no_link)?.value;
    let link = find_live(&stream.links, token, app.now())?;
    check_maker(app, &link, |maker| may_manage_stream(maker, &stream, app.now())).await?;
    let broadcast = shown_by(app, &link).await?;
    // Its guests would wait forever.
    if broadcast.is_none() && !link.awaits_broadcast() {
        return Err(no_link());
    }
    Ok(OpenedLink { stream, link, broadcast })
}

/// The record that finds the stream of a token.
pub(crate) fn target_key(token: &str) -> RecordKey {
    RecordKey::stream_link(&blake3::hash(token.as_bytes()).to_hex())
}

/// Copies the links that cover a new broadcast. The caller adds both records to the change.
pub(crate) async fn copy_to_new(
    app: &Library,
    stream: &mut StreamRecord,
    video: &mut VideoRecord,
) -> Result<Change, ApiError> {
    let (before, mut change) = (stream.clone(), Change::new());
    for link in stream.links.iter_mut().filter(|link| link.is_live(app.now()) && link.awaits_broadcast()) {
        if !app.accounts.is_unentitled(link, |maker| may_manage_stream(maker, &before, app.now())).await? {
            change = copy(link, video, change)?;
        }
    }
    Ok(change)
}

/// Copies a new link to the running broadcast, unless that video is for a former audience or belongs to somebody else.
pub(super) async fn copy_to_running(
    app: &Library,
    caller: &Identity,
    stream: &mut StreamRecord,
    former: &[LinkId],
    change: Change,
) -> Result<Change, ApiError> {
    let new = stream.links.iter_mut().find(|link| !former.contains(&link.id));
    let (Some(link), Some(id)) = (new, stream.video.filter(|_| !stream.has_changed)) else { return Ok(change) };
    let running = Permit::<Manage>::managed_video(app, caller, id).await?.filter(|video| video.value.is_on_air());
    let Some(before) = running else { return Ok(change) };
    let mut video = before.value.clone();
    let change = match remove_ended(&mut video.links, LINKS_MAX, app.now())? {
        Some(ended) => change.delete(link_key(&ended.token), Expect::Anything),
        None => change,
    };
    Ok(copy(link, &mut video, change)?.put_video(&app.store, &before, &mut video).await?)
}

/// Ends the copies of links on all videos.
pub(crate) async fn end_copies(app: &Library, links: &[LinkId]) -> Result<(), ApiError> {
    for id in app.store.videos_with_copies_of(links).await? {
        decide(&*app.journal, || async {
            let Some(before) = app.store.video(id).await? else { return Ok(((), None)) };
            let mut video = before.value.clone();
            for copy in video.links.iter_mut().filter(|copy| links.contains(&copy.id)) {
                copy.ended_at.get_or_insert_with(|| app.now());
            }
            Ok::<_, ApiError>(((), Some(Change::new().put_video(&app.store, &before, &mut video).await?)))
        })
        .await?;
    }
    Ok(())
}

fn copy(link: &mut LinkRecord, video: &mut VideoRecord, change: Change) -> Result<Change, ApiError> {
    let copy = LinkRecord { token: new_secret(), all_broadcasts: false, broadcast: None, ..link.clone() };
    let change = change.put(link_key(&copy.token), Expect::Absent, &LinkTarget { v: 1, video_id: video.id })?;
    link.broadcast = Some(video.id);
    video.links.push(copy);
    Ok(change)
}

async fn shown_by(app: &Library, link: &LinkRecord) -> Result<Option<(VideoRecord, LinkRecord)>, ApiError> {
    let Some(id) = link.broadcast else { return Ok(None) };
    let Some(Stored { value: video, .. }) = app.store.video(id).await? else { return Ok(None) };
    let copy = video.links.iter().find(|copy| copy.id == link.id && copy.is_live(app.now()));
    let Some(copy) = copy.cloned() else { return Ok(None) };
    Ok(plays(app, &video, &copy).await?.then_some((video, copy)))
}
