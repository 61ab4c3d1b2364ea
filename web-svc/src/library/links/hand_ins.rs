//! Hand-in links: people upload into a collection with them, and can do nothing else.

use std::collections::{BTreeSet, HashSet};

use jiff::{SignedDuration, Timestamp};
use triton_accounts::{Action, Identity, is_visible, may_collection};
use triton_api::{
    CollectionId, LinkId, ProblemType, Refusal, UserId, clock,
    rest::{
        feature::Feature,
        hand_in::{HandInLinkPatch, ListedHandInLink, MissingHandIns, NewHandInLink, OwnHandIn},
        share::NewShareLink,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::StoreError,
};
use triton_records::{CollectionLinkTarget, CollectionRecord, LinkRecord};

use super::{Links, check_end, checked_name, collection_link_key, new_link, open_collection};
use crate::{
    app::App,
    library::{
        collections::{self, expected},
        videos::lifecycle::CommitError,
    },
};

const OPEN_FOR_DEFAULT: SignedDuration = SignedDuration::from_hours(14 * 24);
const QUOTA_BYTES_DEFAULT: u64 = 20_000_000_000;

/// A hand-in link that works.
#[derive(Debug, Clone)]
pub(crate) struct OpenLink {
    pub(crate) collection: CollectionRecord,
    pub(crate) link: LinkRecord,
}

pub(crate) async fn create(
    app: &App,
    caller: &Identity,
    id: CollectionId,
    new: NewHandInLink,
) -> Result<LinkRecord, ApiError> {
    app.membership.require(Feature::WithheldVideos)?;
    let downloads_off = new.allow_download == Some(false);
    if downloads_off {
        app.membership.require(Feature::HandInDownloads)?;
    }
    check_quota(new.quota_bytes)?;
    let expires_at = Some(new.expires_at.unwrap_or_else(|| clock::now() + OPEN_FOR_DEFAULT));
    let link = new_link(app, caller, NewShareLink { name: new.name, expires_at, ..NewShareLink::default() }).await?;
    let quota_bytes = Some(new.quota_bytes.unwrap_or(QUOTA_BYTES_DEFAULT));
    let link = LinkRecord { quota_bytes, downloads_off, is_listed: new.listed, ..link };
    Links::HandIn(id).add(app, caller, link).await
}

/// Changes a link that nobody has ended. It may have expired.
pub(crate) async fn edit(
    app: &App,
    caller: &Identity,
    collection: CollectionId,
    id: LinkId,
    patch: HandInLinkPatch,
) -> Result<LinkRecord, ApiError> {
    check_end(patch.expires_at)?;
    check_quota(patch.quota_bytes)?;
    let name = patch.name.as_deref().map(checked_name).transpose()?;
    let edit = |list: &mut Vec<LinkRecord>| {
        let link = list.iter_mut().find(|link| link.id == id && link.ended_at.is_none());
        let link = link.ok_or_else(|| ApiError::not_found("There is no such link."))?;
        if let Some(name) = &name {
            link.name.clone_from(name);
        }
        // A link that works again rests on the caller's right, because its maker may have lost theirs.
        if patch.expires_at.is_some() && !link.is_live(clock::now()) {
            link.created_by = caller.user_id();
        }
        link.expires_at = patch.expires_at.or(link.expires_at);
        link.quota_bytes = patch.quota_bytes.or(link.quota_bytes);
        link.is_listed = patch.listed.unwrap_or(link.is_listed);
        Ok((link.clone(), Change::new()))
    };
    let link = decide(&*app.journal, || Links::HandIn(collection).prepare(app, caller, &edit)).await?;
    app.accounts.note(caller, vec![collections::noted("hand-in-link-changed", collection)]).await;
    Ok(link)
}

fn check_quota(quota_bytes: Option<u64>) -> Result<(), ApiError> {
    if quota_bytes == Some(0) {
        return Err(ApiError::new(ProblemType::Unprocessable, "`quota_bytes` must be at least 1."));
    }
    Ok(())
}

pub(crate) async fn open(app: &App, token: &str) -> Result<OpenLink, ApiError> {
    let (collection, link) = open_collection(app, token, open_links).await?;
    Ok(OpenLink { collection, link })
}

fn open_links(collection: &CollectionRecord) -> &[LinkRecord] {
    if collection.takes_hand_ins() { &collection.hand_in_links } else { &[] }
}

/// The path of the page for uploading.
pub(crate) fn page_path(link: &LinkRecord) -> String {
    format!("/hand-in/{}", link.token)
}

/// Returns true if the caller may learn the listed links, which work without an account. Guests of a platform only watch.
pub(crate) fn finds_links(caller: &Identity, collection: &CollectionRecord) -> bool {
    let is_guest = matches!(caller, Identity::Person(person) if person.is_platform_guest());
    !is_guest && caller.viewer_id().is_some() && may_collection(caller, Action::Watch, collection)
}

/// The open links that the collection shows to the caller.
pub(crate) async fn listed(
    app: &App,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Vec<ListedHandInLink>, StoreError> {
    let mut shown = Vec::new();
    if !finds_links(caller, collection) {
        return Ok(shown);
    }
    for link in open_links(collection).iter().filter(|link| link.is_listed && link.is_live(clock::now())) {
        let arrived = app.store.handed_in_through(link.id).await?;
        shown.push(ListedHandInLink {
            name: link.name.clone(),
            path: page_path(link),
            expires_at: link.expires_at.unwrap_or(Timestamp::MAX),
            has_own_hand_in: arrived.iter().any(|(_, sender, _)| *sender == caller.viewer_id()),
        });
    }
    Ok(shown)
}

/// The videos that the caller has handed in through these links, the earliest first.
pub(crate) async fn sent_by(app: &App, caller: &Identity, links: &[LinkRecord]) -> Result<Vec<OwnHandIn>, StoreError> {
    let mut own = Vec::new();
    let Some(person) = caller.viewer_id() else { return Ok(own) };
    for link in links {
        for (id, sender, _) in app.store.handed_in_through(link.id).await? {
            if sender == Some(person)
                && let Some(video) = app.store.video(id).await?.map(|video| video.value)
                && is_visible(caller, &video, None)
            {
                let sent_name = video.hand_in.as_ref().and_then(|hand_in| hand_in.file_name.clone());
                let file_name = sent_name.unwrap_or_else(|| video.original.file_name.clone());
                let created_at = video.created_at;
                own.push(OwnHandIn { id, file_name, assignment: link.name.clone(), created_at });
            }
        }
    }
    own.sort_by_key(|hand_in| hand_in.created_at);
    Ok(own)
}

/// The people of the audience, or of one of its groups, who have not handed in. The caller manages the collection.
pub(crate) async fn missing(
    app: &App,
    caller: &Identity,
    collection: &CollectionRecord,
    link: LinkId,
    group: Option<String>,
) -> Result<MissingHandIns, ApiError> {
    if collection.hand_in_links.iter().all(|known| known.id != link) {
        return Err(ApiError::not_found("There is no such link."));
    }
    let mut people = expected::people(app, caller, collection).await?;
    if let Some(group) = group {
        if !collection.access.groups.contains(&group) {
            return Err(ApiError::new(ProblemType::Unprocessable, "The collection is not shared with this group."));
        }
        people.retain(|user| user.groups.contains(&group));
    }
    let arrived = app.store.handed_in_through(link).await?;
    let senders: HashSet<UserId> = arrived.iter().filter_map(|(_, sender, _)| *sender).collect();
    let typed: BTreeSet<String> =
        arrived.into_iter().filter_map(|(_, sender, name)| name.filter(|_| sender.is_none())).collect();
    Ok(MissingHandIns {
        expected: people.len(),
        missing: expected::missing(people, &senders),
        typed_names: typed.into_iter().collect(),
    })
}

impl OpenLink {
    /// Makes a change conflict with every other upload that the link begins from now on. So two web services never give
    /// away the same bytes of its quota.
    pub(crate) async fn with_reservation<E: CommitError>(&self, app: &App, change: Change) -> Result<Change, E> {
        let key = collection_link_key(&self.link.token);
        let ended = || Refusal::new(ProblemType::NotFound, "This link has ended.");
        let target = app.store.get::<CollectionLinkTarget>(&key).await?.ok_or_else(ended)?;
        Ok(change.put(key, Expect::At(target.revision), &target.value)?)
    }
}
