//! Commits the events of the media model, and performs the I/O that they need.
//!
//! One commit switches a video between generations, so a crash leaves the old or the new video. A request for cuts or a new
//! file only puts the video into the backlog.

pub(crate) mod backlog;
mod commit;
pub(crate) mod complete_captions;
pub(crate) mod cuts;
pub(crate) mod deletion;
pub(crate) mod forecast;
pub(crate) mod generation;
pub(crate) mod losses;
pub(crate) mod queue_limit;
pub(crate) mod timelines;

use std::future::Future;

use triton_api::{ProblemType, Refusal, VideoId};
use triton_http::ApiError;
use triton_metadata::{journal::decide, store::Stored};
use triton_records::{Event, VideoRecord};

use super::{find, find_changeable};
use crate::library::{
    Library,
    access::{Manage, Permit},
};

pub(crate) use commit::{Commit, CommitError, store_note};

/// Commits an event that somebody has asked for.
pub(crate) async fn apply(
    app: &Library,
    permit: &Permit<Manage>,
    event: Event<'_>,
) -> Result<Stored<VideoRecord>, ApiError> {
    find_changeable(app, permit.id()).await?;
    edit(app, permit.id(), async |Stored { mut value, .. }| {
        permit.check(&value)?;
        value.apply(event.clone(), app.now())?;
        Ok::<_, ApiError>(value)
    })
    .await?;
    find(app, permit.id()).await
}

/// Commits an event of the service's own work.
pub(crate) async fn apply_to<E: CommitError>(app: &Library, id: VideoId, event: Event<'_>) -> Result<VideoRecord, E> {
    edit(app, id, |Stored { mut value, .. }| {
        std::future::ready(value.apply(event.clone(), app.now()).map(|()| value).map_err(E::from))
    })
    .await
}

/// Commits the record that `edit` makes of the current one. `edit` runs again if another change was faster, and has to store new
/// blobs under new names each time.
pub(crate) async fn edit<E: CommitError, F: Future<Output = Result<VideoRecord, E>>>(
    app: &Library,
    id: VideoId,
    edit: impl Fn(Stored<VideoRecord>) -> F,
) -> Result<VideoRecord, E> {
    let decision = || async {
        let missing = || Refusal::new(ProblemType::NotFound, format!("There is no video {id}."));
        let before = app.store.video(id).await?.ok_or_else(missing)?;
        let after = edit(before.clone()).await?;
        let (commit, change) = Commit::prepare::<E>(app, before, after).await?;
        let change = commit.changes_video().then_some(change);
        Ok::<_, E>((commit, change))
    };
    let commit = Box::pin(decide(&*app.journal, decision)).await?;
    Ok(commit.follow_up().await)
}
