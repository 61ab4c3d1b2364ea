//! Hand-in links: people upload into a collection with them, and can do nothing else.

use std::collections::{BTreeSet, HashSet};

use jiff::{SignedDuration, Timestamp};
use triton_accounts::{Identity, is_visible};
use triton_api::{
    CollectionId, LinkId, ProblemType, UserId, clock,
    rest::{
        feature::Feature,
        hand_in::{ListedHandInLink, MissingHandIns, NewHandInLink, OwnHandIn},
        share::NewShareLink,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    records::{CollectionLinkTarget, CollectionRecord, LinkRecord, Refusal},
    store::StoreError,
};

use super::{Links, collection_link_key, new_link, open_collection};
use crate::{
    app::App,
    library::{collections::expected, videos::lifecycle::CommitError},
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
    if new.quota_bytes == Some(0) {
        return Err(ApiError::new(ProblemType::Unprocessable, "`quota_bytes` must be at least 1."));
    }
    let expires_at = Some(new.expires_at.unwrap_or_else(|| clock::now() + OPEN_FOR_DEFAULT));
    let link = new_link(app, caller, NewShareLink { name: new.name, expires_at, ..NewShareLink::default() }).await?;
    let quota_bytes = Some(new.quota_bytes.unwrap_or(QUOTA_BYTES_DEFAULT));
    let link = LinkRecord { quota_bytes, downloads_off, is_listed: new.listed, ..link };
    Links::HandIn(id).add(app, caller, link).await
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

/// The open links that the collection shows to its audience.
pub(crate) fn listed(collection: &CollectionRecord) -> Vec<ListedHandInLink> {
    let shown = open_links(collection).iter().filter(|link| link.is_listed && link.is_live(clock::now()));
    let view = |link: &LinkRecord| ListedHandInLink {
        name: link.name.clone(),
        path: page_path(link),
        expires_at: link.expires_at.unwrap_or(Timestamp::MAX),
    };
    shown.map(view).collect()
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
