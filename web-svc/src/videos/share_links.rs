//! Share links: people without an account can watch one video with them.
//!
//! The links are part of the video's record, so one change ends a link everywhere. A small record per link finds the
//! video of a link's token.

use triton_accounts::{Action, Identity, may};
use triton_api::{
    LinkId, ProblemType, clock,
    rest::{
        account::NAME_CHARS_MAX,
        share::{LINKS_MAX, NewShareLink},
    },
};
use triton_http::{ApiError, ClientAddress};
use triton_metadata::{
    journal::{Change, Expect, RecordKey, decide},
    records::{LinkRecord, LinkTarget, VideoRecord},
    store::Stored,
};
use uuid::Uuid;

use super::find_changeable;
use crate::{
    access::{Manage, Permit},
    app::App,
};

/// The record that finds the video of a token.
pub(super) fn link_key(token: &str) -> RecordKey {
    RecordKey::link(&blake3::hash(token.as_bytes()).to_hex())
}

/// Creates a link.
pub(crate) async fn create(
    app: &App,
    permit: &Permit<Manage>,
    caller: &Identity,
    new: NewShareLink,
) -> Result<LinkRecord, ApiError> {
    let id = permit.id();
    // Hashing the password takes long, so first check that there is room for the link.
    make_room(&mut find_changeable(app, id).await?.value.links, LINKS_MAX)?;
    let link = new_link(app, caller, new).await?;
    let target = LinkTarget { v: 1, video_id: id };
    decide(&*app.journal, || async {
        let Stored { value: mut video, revision } = find_changeable(app, id).await?;
        let mut change = Change::new();
        if let Some(ended) = make_room(&mut video.links, LINKS_MAX)? {
            change = change.delete(link_key(&ended.token), Expect::Anything);
        }
        video.links.push(link.clone());
        let change = change.put(RecordKey::video(id), Expect::At(revision), &video)?.put(
            link_key(&link.token),
            Expect::Absent,
            &target,
        )?;
        Ok::<_, ApiError>(((), Some(change)))
    })
    .await?;
    Ok(link)
}

/// Checks the details of a link for a video or a collection, and gives it a token.
pub(crate) async fn new_link(app: &App, caller: &Identity, new: NewShareLink) -> Result<LinkRecord, ApiError> {
    let unprocessable = |detail: String| ApiError::new(ProblemType::Unprocessable, detail);
    let name = new.name.as_deref().map(str::trim).filter(|name| !name.is_empty());
    if name.is_some_and(|name| name.chars().count() > NAME_CHARS_MAX) {
        return Err(unprocessable(format!("The name of a link has at most {NAME_CHARS_MAX} characters.")));
    }
    let now = clock::now();
    if new.expires_at.is_some_and(|expires_at| expires_at <= now) {
        return Err(unprocessable("`expires_at` is in the past.".to_owned()));
    }
    let password_hash = match new.password.as_deref().filter(|password| !password.is_empty()) {
        Some(password) => Some(app.accounts.hash_link_password(password).await?),
        None => None,
    };
    Ok(LinkRecord {
        id: LinkId::generate(),
        token: Uuid::new_v4().simple().to_string(),
        name: name.map(str::to_owned),
        password_hash,
        download: new.download,
        expires_at: new.expires_at,
        created_at: now,
        created_by: caller.user_id(),
        ended_at: None,
        quota_bytes: None,
    })
}

/// If there are `max` links, removes one that has ended.
pub(crate) fn make_room(links: &mut Vec<LinkRecord>, max: usize) -> Result<Option<LinkRecord>, ApiError> {
    if links.len() < max {
        return Ok(None);
    }
    // Ended links are only kept so that people can undo that.
    let Some(ended) = links.iter().position(|link| !link.is_live(clock::now())) else {
        let detail = format!("There are {max} links, which is the maximum. End one first.");
        return Err(ApiError::new(ProblemType::Conflict, detail));
    };
    Ok(Some(links.remove(ended)))
}

/// Ends a link, or makes it work again. Both take effect at once.
pub(crate) async fn set_ended(
    app: &App,
    permit: &Permit<Manage>,
    caller: &Identity,
    link: LinkId,
    ended: bool,
) -> Result<LinkRecord, ApiError> {
    let mut video = super::change(app, permit, |video, _| mark_ended(&mut video.links, caller, link, ended)).await?;
    find_link(&mut video.value.links, link).cloned()
}

/// Ends one of the links, or makes it work again. It then rests on the caller's right, because its maker may have lost
/// theirs.
pub(crate) fn mark_ended(links: &mut [LinkRecord], caller: &Identity, id: LinkId, ended: bool) -> Result<(), ApiError> {
    let link = find_link(links, id)?;
    if link.ended_at.is_some() && !ended {
        link.created_by = caller.user_id();
    }
    link.ended_at = ended.then(clock::now);
    Ok(())
}

pub(crate) fn find_link(links: &mut [LinkRecord], id: LinkId) -> Result<&mut LinkRecord, ApiError> {
    links.iter_mut().find(|link| link.id == id).ok_or_else(|| ApiError::not_found("There is no such link."))
}

/// Finds the video of a link that works, and checks the password.
pub(crate) async fn open(
    app: &App,
    client: ClientAddress,
    token: &str,
    password: Option<&str>,
) -> Result<(VideoRecord, LinkRecord), ApiError> {
    let target = app.store.get::<LinkTarget>(&link_key(token)).await?.ok_or_else(no_link)?;
    let video = app.store.video(target.value.video_id).await?.ok_or_else(no_link)?.value;
    let link = video.links.iter().find(|link| link.token == token && link.is_live(clock::now())).cloned();
    let link = link.filter(|_| video.deleted_at.is_none() && !video.is_withheld()).ok_or_else(no_link)?;
    // The links of a former editor end in a later commit than their right, and a crash can come in between.
    if video.collection.is_some() {
        let home = app.store.home_of(&video).await?;
        if app.accounts.is_unentitled(&link, |maker| may(maker, Action::Manage, &video, home.as_ref())).await? {
            return Err(no_link());
        }
    }
    check_password(app, client, &link, password).await?;
    Ok((video, link))
}

/// The error for a link that does not work.
pub(crate) fn no_link() -> ApiError {
    ApiError::not_found("This link does not exist, or it has ended. Ask the person who sent it for a new one.")
}

/// Checks the password, if the link needs one.
pub(crate) async fn check_password(
    app: &App,
    client: ClientAddress,
    link: &LinkRecord,
    password: Option<&str>,
) -> Result<(), ApiError> {
    let Some(hash) = &link.password_hash else { return Ok(()) };
    let unauthorized = |detail: &str| ApiError::new(ProblemType::Unauthorized, detail);
    let password = password.ok_or_else(|| unauthorized("This link needs a password."))?;
    let is_right = app.accounts.check_link_password(link.id, client, password, hash).await?;
    if is_right { Ok(()) } else { Err(unauthorized("The password is wrong.")) }
}
