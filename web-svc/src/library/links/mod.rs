//! Links for people without an account: guest links play a video, a collection or a stream, and hand-in links accept
//! uploads.
//!
//! The links are part of the record of their target, so one change ends a link everywhere. A small record
//! per link finds the target of its token.

pub(crate) mod assignments;
pub(crate) mod hand_ins;
pub(crate) mod routes;
pub(crate) mod stream_links;

use jiff::Timestamp;
use triton_accounts::{
    Action, Identity, NotedChange,
    links::{self, collection_link_key},
    may, may_collection,
};
use triton_api::{
    CollectionId, LinkId, ProblemCode, ProblemType, StreamId,
    rest::{
        account::NAME_CHARS_MAX,
        activity::ActivityKind,
        share::{LINKS_MAX, NewShareLink},
        stream::STREAM_LINKS_MAX,
    },
};
use triton_http::{ApiError, ClientAddress};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::{
    CollectionLinkTarget, CollectionRecord, LinkRecord, LinkTarget, RecordKey, StreamLinkTarget, VideoRecord, Within,
    audience::{self, Admission},
};

use crate::library::{
    Library,
    access::{Manage, Permit, require_on_collection},
    collections, streams, videos,
};

/// The guest links of a video, a collection or a stream.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Links<'a> {
    Video(&'a Permit<Manage>),
    Collection(CollectionId),
    Stream(StreamId),
}

impl Links<'_> {
    /// Creates a guest link.
    pub(crate) async fn create(
        self,
        app: &Library,
        caller: &Identity,
        new: NewShareLink,
    ) -> Result<LinkRecord, ApiError> {
        self.check_new(app, caller, &new).await?;
        self.add(app, caller, new_link(app, caller, new).await?).await
    }

    /// Ends a link, or makes it work again. It then rests on the caller's right, because its maker may have lost theirs.
    pub(crate) async fn set_ended(
        self,
        app: &Library,
        caller: &Identity,
        id: LinkId,
        ended: bool,
    ) -> Result<LinkRecord, ApiError> {
        self.commit(app, caller, |list| {
            let link = list.iter_mut().find(|link| link.id == id);
            let link = link.ok_or_else(|| ApiError::not_found("There is no such link."))?;
            if link.ended_at.is_some() && !ended {
                link.created_by = caller.user_id();
            }
            link.ended_at = ended.then(|| app.now());
            Ok((link.clone(), Change::new()))
        })
        .await
    }

    /// Hashing a password takes long, so this comes first.
    async fn check_new(self, app: &Library, caller: &Identity, new: &NewShareLink) -> Result<(), ApiError> {
        self.prepare(app, caller, |list| Ok(((), self.make_room(list, app.now())?))).await?;
        if new.password.as_ref().is_some_and(|password| !password.is_empty()) && self.is_open(app, caller).await? {
            let detail = "Everybody can watch this without a link, so a password would protect nothing. Make it private \
                          first, and also its collections.";
            return Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::OpenToAll));
        }
        Ok(())
    }

    async fn is_open(self, app: &Library, caller: &Identity) -> Result<bool, ApiError> {
        let now = app.now();
        let video = match self {
            Self::Video(permit) => videos::find(app, permit.id()).await?.value,
            Self::Stream(id) => streams::find_managed(app, caller, id).await?.value.as_video(now),
            Self::Collection(id) => {
                return Ok(is_open_to_all(audience::of_collection(&collections::find(app, id).await?.value), now));
            }
        };
        let collections = app.store.collections_of(&video).await?;
        Ok(is_open_to_all(audience::of_video(&video, (&collections).into()), now))
    }

    async fn add(self, app: &Library, caller: &Identity, link: LinkRecord) -> Result<LinkRecord, ApiError> {
        self.commit(app, caller, |list| {
            let (change, key) = (self.make_room(list, app.now())?, self.key(&link.token));
            list.push(link.clone());
            let change = match self {
                Self::Video(permit) => change.put(key, Expect::Absent, &LinkTarget { v: 1, video_id: permit.id() }),
                Self::Collection(id) => {
                    change.put(key, Expect::Absent, &CollectionLinkTarget { v: 1, collection_id: id })
                }
                Self::Stream(id) => change.put(key, Expect::Absent, &StreamLinkTarget { v: 1, stream_id: id }),
            };
            Ok((link.clone(), change?))
        })
        .await
    }

    fn make_room(self, list: &mut Vec<LinkRecord>, now: Timestamp) -> Result<Change, ApiError> {
        let max = match self {
            Self::Video(_) | Self::Collection(_) => LINKS_MAX,
            Self::Stream(_) => STREAM_LINKS_MAX,
        };
        let Some(ended) = remove_ended(list, max, now)? else { return Ok(Change::new()) };
        Ok(Change::new().delete(self.key(&ended.token), Expect::Anything))
    }

    fn key(self, token: &str) -> RecordKey {
        match self {
            Self::Video(_) => link_key(token),
            Self::Collection(_) => collection_link_key(token),
            Self::Stream(_) => stream_links::target_key(token),
        }
    }

    /// Commits the edit of one link. For a collection or a stream, also notes it for administrators.
    async fn commit(
        self,
        app: &Library,
        caller: &Identity,
        edit: impl Fn(&mut Vec<LinkRecord>) -> Result<(LinkRecord, Change), ApiError>,
    ) -> Result<LinkRecord, ApiError> {
        let link = decide(&*app.journal, || self.prepare(app, caller, &edit)).await?;
        let noted = match (self, link.ended_at) {
            (Self::Video(_), _) => return Ok(link),
            (Self::Collection(id), None) => collections::noted("collection-link-created", id),
            (Self::Collection(id), Some(_)) => collections::noted("collection-link-ended", id),
            (Self::Stream(id), None) => streams::noted("stream-link-created", id),
            (Self::Stream(id), Some(_)) => streams::noted("stream-link-ended", id),
        };
        let kind = if link.ended_at.is_none() { ActivityKind::LinkCreated } else { ActivityKind::AudienceChanged };
        app.accounts.note(caller, vec![NotedChange { kind, ..noted }]).await;
        Ok(link)
    }

    /// Reads the list, runs `edit` on it, and adds the edited record to the change. Commits nothing.
    async fn prepare<T>(
        self,
        app: &Library,
        caller: &Identity,
        edit: impl Fn(&mut Vec<LinkRecord>) -> Result<(T, Change), ApiError>,
    ) -> Result<(T, Option<Change>), ApiError> {
        match self {
            Self::Video(permit) => {
                let before = videos::find_changeable(app, permit.id()).await?;
                let mut value = before.value.clone();
                let (answer, change) = edit(&mut value.links)?;
                Ok((answer, Some(change.put_video(&app.store, &before, &mut value).await?)))
            }
            Self::Collection(id) => {
                let before = collections::find(app, id).await?;
                let mut value = before.value.clone();
                require_on_collection(caller, Action::Manage, &value, app.now())?;
                let list = &mut value.links;
                let is_live = |link: &&LinkRecord| link.is_live(app.now());
                let former: Vec<LinkId> = list.iter().filter(is_live).map(|link| link.id).collect();
                let (answer, mut change) = edit(list)?;
                let has_new = list.iter().filter(is_live).any(|link| !former.contains(&link.id));
                if has_new {
                    change = collections::with_widening(app, caller, id, change).await?;
                }
                Ok((answer, Some(change.put_collection(&app.store, &*app.journal, &before, &mut value).await?)))
            }
            Self::Stream(id) => {
                let Stored { mut value, revision } = streams::find_managed(app, caller, id).await?;
                let former: Vec<LinkId> = value.links.iter().map(|link| link.id).collect();
                let (answer, change) = edit(&mut value.links)?;
                let change = stream_links::copy_to_running(app, caller, &mut value, &former, change).await?;
                Ok((answer, Some(change.put(RecordKey::stream(id), Expect::At(revision), &value)?)))
            }
        }
    }
}

/// Returns true if visitors can watch without a link, now or after a later start.
pub(crate) fn is_open_to_all<'a>(mut admissions: impl Iterator<Item = Admission<'a>>, now: Timestamp) -> bool {
    admissions.any(|one| one.who.is_open() && one.share_times.until.is_none_or(|end| end > now))
}

/// If the list is full, removes a link that has ended. Such links are only kept so that people can undo that.
fn remove_ended(list: &mut Vec<LinkRecord>, max: usize, now: Timestamp) -> Result<Option<LinkRecord>, ApiError> {
    let ended = list.iter().position(|link| !link.is_live(now));
    links::check_limit(list.len(), max, ended.is_some(), "links", "End one first.")?;
    Ok(ended.filter(|_| list.len() >= max).map(|ended| list.remove(ended)))
}

/// The record that finds the video of a token.
pub(crate) fn link_key(token: &str) -> RecordKey {
    RecordKey::link(&links::token_hash(token))
}

/// Checks the details of a link, and gives it a token.
async fn new_link(app: &Library, caller: &Identity, new: NewShareLink) -> Result<LinkRecord, ApiError> {
    let name = checked_name(new.name.as_deref().unwrap_or_default())?;
    check_end(new.expires_at, app.now())?;
    let password_hash = match new.password.as_deref().filter(|password| !password.is_empty()) {
        Some(password) => Some(app.accounts.hash_link_password(password).await?),
        None => None,
    };
    Ok(LinkRecord {
        id: LinkId::generate(),
        token: links::new_secret(),
        name,
        password_hash,
        download: new.download,
        expires_at: new.expires_at,
        created_at: app.now(),
        created_by: caller.user_id(),
        ended_at: None,
        quota_bytes: None,
        downloads_off: false,
        is_listed: false,
        reminded_at: None,
        all_broadcasts: false,
        broadcast: None,
    })
}

/// `None` for an empty name.
fn checked_name(name: &str) -> Result<Option<String>, ApiError> {
    let name = name.trim();
    if name.chars().count() > NAME_CHARS_MAX {
        let detail = format!("The name of a link has at most {NAME_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok((!name.is_empty()).then(|| name.to_owned()))
}

fn check_end(expires_at: Option<Timestamp>, now: Timestamp) -> Result<(), ApiError> {
    if expires_at.is_some_and(|expires_at| expires_at <= now) {
        return Err(ApiError::new(ProblemType::Unprocessable, "`expires_at` is in the past."));
    }
    Ok(())
}

/// Finds the video of a link that works. The caller checks the password.
pub(crate) async fn open_video(app: &Library, token: &str) -> Result<(VideoRecord, LinkRecord), ApiError> {
    let target = app.store.get::<LinkTarget>(&link_key(token)).await?.ok_or_else(no_link)?;
    let video = app.store.video(target.value.video_id).await?.ok_or_else(no_link)?.value;
    let link = find_live(&video.links, token, app.now())?;
    if plays(app, &video, &link).await? {
        return Ok((video, link));
    }
    let mut finished = video;
    if finished.former_audience.take().is_some() && plays(app, &finished, &link).await? {
        let detail =
            "This video is being edited. Your link will show it when the new version is ready. Try again later.";
        return Err(ApiError::not_found(detail).with_code(ProblemCode::VideoBeingEdited));
    }
    Err(no_link())
}

/// Returns true if a link of the video, which has not ended, plays it now.
async fn plays(app: &Library, video: &VideoRecord, link: &LinkRecord) -> Result<bool, StoreError> {
    if video.deleted_at.is_some() || !audience::admits_guests(video, Within::default(), link.id, app.now()) {
        return Ok(false);
    }
    if video.collection.is_none() {
        return Ok(true);
    }
    let home = app.store.home_of(video).await?;
    Ok(!app.accounts.is_unentitled(link, |maker| may(maker, Action::Manage, video, home.as_ref(), app.now())).await?)
}

/// Finds the collection of a link that works and is in `list`. The caller checks the password.
pub(crate) async fn open_collection(
    app: &Library,
    token: &str,
    list: fn(&CollectionRecord, Timestamp) -> &[LinkRecord],
) -> Result<(CollectionRecord, LinkRecord), ApiError> {
    let target = app.store.get::<CollectionLinkTarget>(&collection_link_key(token)).await?.ok_or_else(no_link)?;
    let collection = app.store.collection(target.value.collection_id).await?.ok_or_else(no_link)?.value;
    let now = app.now();
    let link = find_live(if collection.has_ended(now) { &[] } else { list(&collection, now) }, token, now)?;
    check_maker(app, &link, |maker| may_collection(maker, Action::Manage, &collection, app.now())).await?;
    Ok((collection, link))
}

fn find_live(list: &[LinkRecord], token: &str, now: Timestamp) -> Result<LinkRecord, ApiError> {
    let link = list.iter().find(|link| link.is_live(now) && links::is_same_secret(token, &link.token));
    link.cloned().ok_or_else(no_link)
}

/// The links of a former editor end in a later commit than their right, and a crash can come in between.
async fn check_maker(app: &Library, link: &LinkRecord, has_right: impl Fn(&Identity) -> bool) -> Result<(), ApiError> {
    if app.accounts.is_unentitled(link, has_right).await? { Err(no_link()) } else { Ok(()) }
}

/// The error for a link that does not work.
fn no_link() -> ApiError {
    ApiError::not_found("This link does not exist, or it has ended. Ask the person who sent it for a new one.")
}

/// Checks the password, if the link needs one.
pub(crate) async fn check_password(
    app: &Library,
    client: ClientAddress,
    link: &LinkRecord,
    password: Option<&str>,
) -> Result<(), ApiError> {
    let Some(hash) = &link.password_hash else { return Ok(()) };
    let unauthorized = |detail: &str| ApiError::new(ProblemType::Unauthorized, detail);
    let password = password.ok_or_else(|| unauthorized("This link needs a password."))?;
    let is_right = app.accounts.check_link_password(link.id, client, password, hash).await?;
    if is_right { Ok(()) } else { Err(unauthorized("The password is wrong.").with_code(ProblemCode::WrongPassword)) }
}
