//! Decides who may play a video. Players send no cookies, so this depends on the video and on the grant in the path.

use axum::{
    Router,
    extract::{FromRequestParts, Request},
};
use http::{Uri, request::Parts, uri::PathAndQuery};
use jiff::Timestamp;
use tower::{Layer as _, util::MapRequestLayer};
use triton_accounts::{
    Identity,
    grant::{self, Grant, Reason},
};
use triton_api::{BlobKey, Generation, VideoId};
use triton_http::{ApiError, site::is_from_other_site};
use triton_metadata::store::{MediaAudience, MediaState, Publication};
use triton_records::{BlobSet, BroadcastRecord, RecordKey};

use super::{path_id, wait_for_record};
use crate::library::{Library, videos::not_found};

/// The grant that the path of a request contained.
#[derive(Debug, Clone)]
pub(crate) struct GrantInPath(pub(super) String);

/// How long clients may use media without asking again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Freshness {
    /// Forever, because the content at this URL never changes.
    Immutable,
    /// Clients have to ask each time if the content is still the same.
    Revalidate,
}

/// Proof that the client may play a video. It is needed to read the video's media.
#[derive(Debug, Clone)]
pub(crate) struct Playable {
    id: VideoId,
    state: MediaState,
    /// Answers from memory never wait, and so do not keep it.
    grant: Option<GrantInPath>,
}

impl Playable {
    /// The video.
    pub(crate) fn id(&self) -> VideoId {
        self.id
    }

    /// The generation that plays, or the reason why none does.
    pub(crate) fn publication(&self) -> Publication {
        self.state.publication
    }

    /// Returns true if players get no files of generations other than the one that plays.
    pub(crate) fn hides_other_generations(&self) -> bool {
        self.state.hides_other_generations
    }

    /// Returns true if watching orders the ladder.
    pub(crate) fn awaits_viewers(&self) -> bool {
        self.state.awaits_viewers
    }

    /// The broadcast, if this is its live generation and players get it.
    pub(crate) fn broadcast(&self, generation: Generation) -> Option<&BroadcastRecord> {
        self.state.broadcast.as_deref().filter(|_| generation == BroadcastRecord::GENERATION)
    }

    /// The broadcast, if new players get its live generation.
    pub(crate) fn playing_broadcast(&self) -> Option<&BroadcastRecord> {
        if let Publication::Playing(generation) = self.publication() { self.broadcast(generation) } else { None }
    }

    /// The key of the poster that somebody chose.
    pub(crate) fn chosen_poster(&self) -> Option<BlobKey> {
        self.state.chosen_poster.as_deref().and_then(|name| BlobSet::Poster(name.to_owned()).key(self.id))
    }

    /// The value of `Cache-Control`. Only the media of public videos may be stored in shared caches, which forget them
    /// after five minutes, because the video may become private.
    pub(crate) fn cache_control(&self, freshness: Freshness, now: Timestamp) -> &'static str {
        match (self.state.audience(now), freshness) {
            (MediaAudience::Public, Freshness::Immutable) => "public, max-age=31536000, s-maxage=300, immutable",
            (MediaAudience::Public, Freshness::Revalidate) => "public, no-cache",
            (_, Freshness::Immutable) => "private, max-age=31536000, immutable",
            (_, Freshness::Revalidate) => "private, no-cache",
        }
    }

    /// Checks a request without waiting. `None` if the answer is not in memory, or is no.
    pub(crate) fn from_memory(app: &Library, id: VideoId, grant: Option<&str>) -> Option<Self> {
        let state = app.store.cached_media_state(id)?;
        let grant = grant.and_then(|grant| app.accounts.cached_grants()?.verify(grant, id, app.now()));
        let counts =
            |grant: &Grant| grant.holder.is_none_or(|holder| holder.counts(app.store.cached_access_epoch(holder.id)));
        Self::decide(id, state, grant.filter(counts).map(|grant| grant.reason), app.now())
    }

    /// Checks a request that has not reached the router yet.
    pub(crate) async fn with_grant(app: &Library, id: VideoId, grant: Option<String>) -> Result<Self, ApiError> {
        match Self::from_memory(app, id, grant.as_deref()) {
            Some(playable) => Ok(playable),
            None => Box::pin(Self::of(app, id, grant.map(GrantInPath))).await,
        }
    }

    /// Checks the request again. Call it after waiting for media, because the client may have lost access meanwhile.
    pub(crate) async fn renewed(&self, app: &Library) -> Result<Self, ApiError> {
        Box::pin(Self::of(app, self.id, self.grant.clone())).await
    }

    async fn of(app: &Library, id: VideoId, grant: Option<GrantInPath>) -> Result<Self, ApiError> {
        let mut state = app.store.media_state(id).await?;
        if let Some(GrantInPath(text)) = &grant {
            let playable =
                Self::decide(id, state, reason_in(app, id, text).await?, app.now()).ok_or_else(|| not_found(id))?;
            return Ok(Self { grant, ..playable });
        }
        if state.publication == Publication::Unknown && !app.membership.is_alone() {
            wait_for_record(app, RecordKey::video(id).into()).await?;
            state = app.store.media_state(id).await?;
        }
        Self::decide(id, state, None, app.now()).ok_or_else(|| not_found(id))
    }

    /// Decides if a request may play a video. Nothing else creates a `Playable`, so no path to the media can have other
    /// rules.
    fn decide(id: VideoId, state: MediaState, reason: Option<Reason>, now: Timestamp) -> Option<Self> {
        let is_open = state.audience(now) != MediaAudience::GrantOnly;
        let may_play = is_open || reason.is_some_and(|reason| reason.holds(&state, now));
        may_play.then_some(Self { id, state, grant: None })
    }
}

impl<S: AsRef<Library> + Sync> FromRequestParts<S> for Playable {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let id = path_id(parts).await?;
        let grant = parts.extensions.get::<GrantInPath>().cloned();
        let has_grant = grant.is_some();
        let playable = Self::of(app, id, grant).await;
        if playable.is_err()
            && !has_grant
            && let Some(grant) = Box::pin(local_grant(app, id, parts)).await?
        {
            return Self::of(app, id, Some(grant)).await;
        }
        playable
    }
}

/// Without accounts, the person who has started the server plays every video at its plain address.
async fn local_grant(app: &Library, id: VideoId, parts: &Parts) -> Result<Option<GrantInPath>, ApiError> {
    if is_from_other_site(&parts.headers)
        || !matches!(app.accounts.visitor(parts).await, Identity::Operator { is_signed: false })
    {
        return Ok(None);
    }
    let Some(video) = app.store.video(id).await? else { return Ok(None) };
    let reason = Reason::Epoch(video.value.access.epoch);
    Ok(Some(GrantInPath(app.accounts.grants().await?.issue(id, reason, app.now(), None))))
}

/// The reason in a valid grant whose holder still counts.
pub(super) async fn reason_in(app: &Library, id: VideoId, grant: &str) -> Result<Option<Reason>, ApiError> {
    let Some(Grant { reason, holder }) = app.accounts.grants().await?.verify(grant, id, app.now()) else {
        return Ok(None);
    };
    let Some(holder) = holder else { return Ok(Some(reason)) };
    let mut epoch = app.store.access_epoch(holder.id).await?;
    if epoch.is_none() && holder.id.is_new() && !app.membership.is_alone() {
        wait_for_record(app, RecordKey::user(holder.id)).await?;
        epoch = app.store.access_epoch(holder.id).await?;
    }
    Ok(holder.counts(epoch).then_some(reason))
}

/// Removes the grant from the path of each request before the router sees it. So every media route exists only once.
pub(crate) fn with_grants_in_paths(router: Router) -> Router {
    Router::new().fallback_service(MapRequestLayer::new(take_grant).layer(router))
}

fn take_grant(mut request: Request) -> Request {
    let Some((grant, path)) = grant::split(request.uri().path()) else { return request };
    let grant = GrantInPath(grant.to_owned());
    let target = match request.uri().query() {
        Some(query) => format!("{path}?{query}"),
        None => path.to_owned(),
    };
    let mut uri = request.uri().clone().into_parts();
    let Ok(target) = PathAndQuery::try_from(target) else { return request };
    uri.path_and_query = Some(target);
    if let Ok(uri) = Uri::from_parts(uri) {
        *request.uri_mut() = uri;
        request.extensions_mut().insert(grant);
    }
    request
}
