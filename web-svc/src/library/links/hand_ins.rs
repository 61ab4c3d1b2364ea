//! Hand-in links: people upload into a collection with them, and can do nothing else.

use std::collections::{BTreeSet, HashSet};

use jiff::{SignedDuration, Timestamp};
use triton_accounts::{
    Action, Identity, gets_feedback,
    links::{collection_link_key, is_same_secret, token_hash},
    may_collection,
};
use triton_api::{
    LinkId, ProblemType, Refusal, UserId,
    rest::hand_in::{ListedHandInLink, MissingHandIns, OwnHandIn},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::{SentHandIn, StoreError},
};
use triton_records::{CollectionLinkTarget, CollectionRecord, LinkRecord, UploadRecord, VideoRecord};

use super::{assignments::no_assignment, open_collection};
use crate::library::{Library, collections::expected, videos::lifecycle::CommitError};

/// The time after the date in which an upload can be finished. Without an end, one early byte would keep it open for ever.
const FINISH_WITHIN: SignedDuration = SignedDuration::from_hours(24);

/// A hand-in link that works.
#[derive(Debug, Clone)]
pub(crate) struct OpenLink {
    pub(crate) collection: CollectionRecord,
    pub(crate) link: LinkRecord,
}

pub(crate) async fn open(app: &Library, token: &str) -> Result<OpenLink, ApiError> {
    let (collection, link) = open_collection(app, token, open_links).await?;
    Ok(OpenLink { collection, link })
}

/// Returns true if the token may continue an upload. It began in time, so neither the date nor a new address stops it.
pub(crate) async fn may_continue(app: &Library, token: &str, upload: &UploadRecord) -> Result<bool, StoreError> {
    let began_with_token = upload.hand_in_token_hash == Some(token_hash(token));
    let home = match app.store.get::<CollectionLinkTarget>(&collection_link_key(token)).await? {
        Some(target) => Some(target.value.collection_id),
        None => app.store.video(upload.id).await?.and_then(|video| video.value.collection),
    };
    let (Some(home), Some(link)) = (home, upload.hand_in_link) else { return Ok(false) };
    let Some(collection) = app.store.collection(home).await?.map(|stored| stored.value) else { return Ok(false) };
    let Some(link) = collection.assignment(link) else { return Ok(false) };
    let is_own = began_with_token || is_same_secret(token, &link.token);
    Ok(is_own && collection.takes_hand_ins(app.now()) && link.is_live(app.now() - FINISH_WITHIN))
}

fn open_links(collection: &CollectionRecord, now: Timestamp) -> &[LinkRecord] {
    if collection.takes_hand_ins(now) { &collection.hand_in_links } else { &[] }
}

/// The path of the page for uploading.
pub(crate) fn page_path(link: &LinkRecord) -> String {
    format!("/hand-in/{}", link.token)
}

/// Returns true if the caller may learn the listed links, which work without an account. Guests of a platform only watch.
pub(crate) fn finds_links(caller: &Identity, collection: &CollectionRecord, now: Timestamp) -> bool {
    let is_guest = matches!(caller, Identity::Person(person) if person.is_platform_guest());
    !is_guest && caller.viewer_id().is_some() && may_collection(caller, Action::Watch, collection, now)
}

/// The open links that the collection shows to the caller.
pub(crate) async fn listed(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Vec<ListedHandInLink>, StoreError> {
    if collection.hand_in_links.is_empty() || !finds_links(caller, collection, app.now()) {
        return Ok(Vec::new());
    }
    let done = done_by(app, caller).await?;
    let view = |link: &LinkRecord| ListedHandInLink {
        name: link.name.clone(),
        path: page_path(link),
        expires_at: link.expires_at.unwrap_or(Timestamp::MAX),
        has_own_hand_in: done.contains(&link.id),
    };
    Ok(collection.assignments().filter(|link| collection.shows_assignment(link, app.now())).map(view).collect())
}

/// The assignments for which a video of the caller has arrived.
pub(crate) async fn done_by(app: &Library, caller: &Identity) -> Result<HashSet<LinkId>, StoreError> {
    let Some(person) = caller.viewer_id() else { return Ok(HashSet::new()) };
    Ok(app.store.handed_in_by(person).await?.iter().map(|sent| sent.link).collect())
}

/// The videos that the caller has handed in for a collection, or `only` for one assignment, the earliest first.
pub(crate) async fn sent_by(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    only: Option<LinkId>,
) -> Result<Vec<OwnHandIn>, StoreError> {
    let mut own = Vec::new();
    let Some(person) = caller.viewer_id() else { return Ok(own) };
    for SentHandIn { id, link, home } in app.store.handed_in_by(person).await? {
        if only.is_some_and(|only| only != link) {
            continue;
        }
        let assignment = collection.hand_in_links.iter().find(|known| known.id == link);
        if (assignment.is_some() || home == Some(collection.id))
            && let Some(video) = app.store.video(id).await?
        {
            own.extend(own_view(caller, &video.value, assignment));
        }
    }
    Ok(own)
}

/// The list leads to the feedback, so it keeps a hand-in that no longer plays. It tells nothing about a new file.
fn own_view(sender: &Identity, video: &VideoRecord, assignment: Option<&LinkRecord>) -> Option<OwnHandIn> {
    let hand_in = video.hand_in.as_ref()?;
    let is_replaced = video.original.upload.is_some();
    let original_name = (!is_replaced).then(|| video.original.file_name.clone());
    gets_feedback(sender, video).then(|| OwnHandIn {
        id: video.id,
        file_name: hand_in.file_name.clone().or(original_name).unwrap_or_default(),
        assignment: assignment.map_or(&hand_in.assignment, |link| &link.name).clone(),
        created_at: video.created_at,
        is_replaced,
    })
}

/// The people of the audience, or of one of its groups, who have not handed in. The caller manages the collection.
pub(crate) async fn missing(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    link: LinkId,
    group: Option<String>,
) -> Result<MissingHandIns, ApiError> {
    if collection.hand_in_links.iter().all(|known| known.id != link) {
        return Err(no_assignment());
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
    pub(crate) async fn with_reservation<E: CommitError>(&self, app: &Library, change: Change) -> Result<Change, E> {
        let key = collection_link_key(&self.link.token);
        let ended = || Refusal::new(ProblemType::NotFound, "This link has ended.");
        let target = app.store.get::<CollectionLinkTarget>(&key).await?.ok_or_else(ended)?;
        Ok(change.put(key, Expect::At(target.revision), &target.value)?)
    }
}
