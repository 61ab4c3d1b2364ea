//! Creates, changes and deletes streams. `crate::ingest::live` runs their broadcasts.
//!
//! A stream is a template: each broadcast copies its title, owner, audience, collection and guest links into a new video.
//! A later change of the stream can only narrow the audience of the running one.

pub(crate) mod announcements;
pub mod keys;
mod narrowing;
pub(crate) mod routes;

use triton_accounts::{Action, AuditDetail, Identity, NotedChange, links::check_limit, may_upload_into};
use triton_api::{
    CollectionId, LinkId, ProblemType, Refusal, StreamId, UserId, VideoId,
    rest::{
        feature::Feature,
        stream::{NewStream, STREAMS_MAX, StreamKey, StreamPatch},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{People, RecordKey, StreamRecord, Title, VideoRecord};

pub(crate) use self::keys::of_key;
pub(crate) use crate::library::access::stream_access::find_managed;
use crate::{
    base::http::etag::Precondition,
    library::{
        Library,
        access::{find_collection, no_collection, require_on_collection},
        collections::{entries, people},
        links::stream_links,
        videos::details::checked_time,
    },
};

/// The place to which encoders send.
#[derive(Debug, Clone, Default)]
pub struct Ports {
    pub rtmp: Option<u16>,
    pub rtmps: Option<u16>,
    /// Set if it differs from the host of the page.
    pub host: Option<String>,
}

/// Creates a stream that belongs to the caller, who must be allowed to upload.
pub(crate) async fn create(
    app: &Library,
    caller: &Identity,
    new: NewStream,
) -> Result<(StreamRecord, StreamKey), ApiError> {
    app.membership.require(Feature::Live)?;
    let count = app.store.streams_owned_by(caller.user_id()).await?.len();
    check_limit(count, STREAMS_MAX, false, "streams of yours", "Delete one first.")?;
    let NewStream { title, visibility, shared_with, collection, live_captions, low_latency, starts_at } = new;
    let patch = StreamPatch {
        title: Some(title),
        visibility,
        shared_with,
        collection: Some(collection),
        live_captions,
        low_latency,
        starts_at: Some(starts_at),
    };
    let mut stream = StreamRecord::new(StreamId::generate(), caller.user_id(), app.now());
    apply(app, caller, &mut stream, &patch).await?;
    let key = keys::replace(&mut stream);
    app.journal.commit(Change::new().put(RecordKey::stream(stream.id), Expect::Absent, &stream)?).await?;
    app.accounts.note(caller, vec![noted_audience("stream-created", &stream)]).await;
    Ok((stream, key))
}

pub(crate) async fn edit(
    app: &Library,
    caller: &Identity,
    id: StreamId,
    patch: &StreamPatch,
    precondition: &Precondition,
) -> Result<StreamRecord, ApiError> {
    let (stream, has_new_audience) = decide(&*app.journal, || async {
        let Stored { value: mut stream, revision } = find_managed(app, caller, id).await?;
        precondition.check(&stream.etag())?;
        let before = stream.clone();
        let has_new_audience = apply(app, caller, &mut stream, patch).await?;
        let change =
            if has_new_audience { narrowing::follow(app, caller, &before, &mut stream).await? } else { Change::new() };
        let change = change.put(RecordKey::stream(id), Expect::At(revision), &stream)?;
        Ok::<_, ApiError>(((stream, has_new_audience), Some(change)))
    })
    .await?;
    if has_new_audience {
        app.accounts.note(caller, vec![noted_audience("stream-audience-changed", &stream)]).await;
    }
    Ok(stream)
}

/// Replaces the key. Nobody could send with the key of a deleted person, so the caller takes over such a stream.
pub(crate) async fn replace_key(
    app: &Library,
    caller: &Identity,
    id: StreamId,
) -> Result<(StreamRecord, StreamKey), ApiError> {
    caller.require_upload()?;
    let replaced = decide(&*app.journal, || async {
        let Stored { value: mut stream, revision } = find_managed(app, caller, id).await?;
        if let Some(owner) = stream.access.owner
            && app.accounts.user(owner).await?.is_none()
        {
            stream.give_to(caller.user_id());
        }
        let key = keys::replace(&mut stream);
        let change = Change::new().put(RecordKey::stream(id), Expect::At(revision), &stream)?;
        Ok::<_, ApiError>(((stream, key), Some(change)))
    })
    .await?;
    app.accounts.note(caller, vec![noted("stream-key-replaced", id)]).await;
    Ok(replaced)
}

/// Lets encoders in at once, also one that was stopped and is still retrying.
pub(crate) async fn reopen(app: &Library, caller: &Identity, id: StreamId) -> Result<StreamRecord, ApiError> {
    decide(&*app.journal, || async {
        let Stored { value: mut stream, revision } = find_managed(app, caller, id).await?;
        stream.reopen();
        let change = Change::new().put(RecordKey::stream(id), Expect::At(revision), &stream)?;
        Ok::<_, ApiError>((stream, Some(change)))
    })
    .await
}

/// Deletes a stream and ends its links. Its videos stay.
pub(crate) async fn delete(
    app: &Library,
    caller: &Identity,
    id: StreamId,
    precondition: &Precondition,
) -> Result<(), ApiError> {
    let links: Vec<LinkId> = decide(&*app.journal, || async {
        let Stored { value: stream, revision } = find_managed(app, caller, id).await?;
        precondition.check(&stream.etag())?;
        let change = Change::new().delete(RecordKey::stream(id), Expect::At(revision));
        let targets = stream.links.iter().map(|link| stream_links::target_key(&link.token));
        let change = targets.fold(change, |change, key| change.delete(key, Expect::Anything));
        Ok::<_, ApiError>((stream.links.iter().map(|link| link.id).collect(), Some(change)))
    })
    .await?;
    app.accounts.note(caller, vec![noted("stream-deleted", id)]).await;
    stream_links::end_copies(app, &links).await
}

/// Makes a new video the broadcast of a stream. The caller adds the video to the change, and commits it.
pub(crate) async fn begin_broadcast(
    app: &Library,
    stream: &Stored<StreamRecord>,
    video: &mut VideoRecord,
    is_over_http: bool,
) -> Result<Change, ApiError> {
    let (mut after, expect) = (stream.value.clone(), Expect::At(stream.revision));
    after.describe(video);
    if let Some(home) = app.store.home_of(video).await? {
        entries::check_room(app, &home, 1).await??;
    }
    let change = stream_links::copy_to_new(app, &mut after, video).await?;
    (after.video, after.has_changed) = (Some(video.id), false);
    after.end_announcement(app.now());
    // A stopped encoder may still be retrying when a broadcast from a browser ends.
    if !is_over_http {
        after.reopen();
    }
    Ok(change.put(RecordKey::stream(after.id), expect, &after)?)
}

/// Lets the guest links wait again after a broadcast without content. A false start must not use up an invitation.
pub(crate) async fn undo_false_start(app: &Library, id: StreamId, video: VideoId) -> Result<(), ApiError> {
    rewrite(app, id, |stream| {
        for link in &mut stream.links {
            link.broadcast.take_if(|shown| *shown == video);
        }
    })
    .await
}

/// Gives the streams of a person to an heir. The former owner knows the keys, so they end.
pub(crate) async fn hand_over(app: &Library, caller: &Identity, leaver: UserId, heir: UserId) -> Result<(), ApiError> {
    for id in app.store.streams_owned_by(Some(leaver)).await? {
        rewrite(app, id, |stream| {
            if stream.access.owner == Some(leaver) {
                stream.give_to(Some(heir));
                keys::replace(stream);
            }
        })
        .await?;
        app.accounts.note(caller, vec![NotedChange { person: Some(heir), ..noted("owner-changed", id) }]).await;
        app.accounts.end_unentitled_links_on(id).await?;
    }
    Ok(())
}

/// Lets the streams of a deleted collection go on with their own audience, as its videos do.
pub(crate) async fn leave_collection(app: &Library, collection: CollectionId) -> Result<(), ApiError> {
    for id in app.store.streams_into(collection).await? {
        rewrite(app, id, |stream| {
            if stream.collection == Some(collection) {
                (stream.collection, stream.has_changed) = (None, true);
            }
        })
        .await?;
    }
    Ok(())
}

pub(crate) fn noted(event: &'static str, id: StreamId) -> NotedChange {
    NotedChange { stream: Some(id), ..NotedChange::of_access(event) }
}

fn noted_audience(event: &'static str, stream: &StreamRecord) -> NotedChange {
    let detail = Some(AuditDetail::new(&stream.visibility));
    NotedChange { detail, collection: stream.collection, ..noted(event, stream.id) }
}

/// Edits a stream, unless it has been deleted.
pub(crate) async fn rewrite(app: &Library, id: StreamId, edit: impl Fn(&mut StreamRecord)) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let Some(Stored { mut value, revision }) = app.store.stream(id).await? else { return Ok(((), None)) };
        let before = value.clone();
        edit(&mut value);
        let change = Change::new().put(RecordKey::stream(id), Expect::At(revision), &value)?;
        Ok(((), (value != before).then_some(change)))
    })
    .await
}

/// Checks and applies a patch. Returns true if it changes the audience or the collection.
async fn apply(
    app: &Library,
    caller: &Identity,
    stream: &mut StreamRecord,
    patch: &StreamPatch,
) -> Result<bool, ApiError> {
    if let Some(title) = &patch.title {
        stream.title = Title::parse(title).map_err(Refusal::invalid)?.into_string();
    }
    if patch.live_captions == Some(true) && !stream.live_captions {
        app.membership.require(Feature::LiveCaptions)?;
    }
    stream.live_captions = patch.live_captions.unwrap_or(stream.live_captions);
    if patch.low_latency == Some(true) && !stream.low_latency {
        app.membership.require(Feature::LowLatency)?;
    }
    stream.low_latency = patch.low_latency.unwrap_or(stream.low_latency);
    if let Some(start) = patch.starts_at {
        stream.starts_at = start.map(|time| checked_time("starts_at", time)).transpose()?;
    }
    let former = people::existing(app, People::of(&stream.access)).await?;
    let audience = match &patch.shared_with {
        Some(names) => people::look_up(app, names, &stream.access.groups).await?,
        None => former.clone(),
    };
    let (visibility, collection) =
        (patch.visibility.unwrap_or(stream.visibility), patch.collection.unwrap_or(stream.collection));
    if let Some(id) = collection.filter(|_| collection != stream.collection) {
        check_collection(app, caller, stream.access.owner, id).await?;
    }
    let has_same_people = audience.are_among(&former) && former.are_among(&audience);
    let is_same = has_same_people && (visibility, collection) == (stream.visibility, stream.collection);
    (stream.visibility, stream.collection) = (visibility, collection);
    (stream.access.users, stream.access.groups) = (audience.users, audience.groups);
    Ok(!is_same)
}

/// Broadcasts are uploads of the owner, so the right of an administrator who edits the stream is not enough.
pub(crate) async fn check_collection(
    app: &Library,
    caller: &Identity,
    owner: Option<UserId>,
    id: CollectionId,
) -> Result<(), ApiError> {
    let home = find_collection(app, id).await?.ok_or_else(|| no_collection(id))?.value;
    if !may_upload_into(caller, &home) {
        require_on_collection(caller, Action::Watch, &home, app.now())?;
        let detail = "Only the owner of the collection, its editors and administrators may upload into it.";
        return Err(caller.refusal(detail));
    }
    let Some(owner) = owner else { return Ok(()) };
    if app.accounts.identity_of(owner).await?.is_some_and(|owner| !may_upload_into(&owner, &home)) {
        let detail = "The owner of the stream may not upload into this collection. Make them one of its editors first.";
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(())
}
