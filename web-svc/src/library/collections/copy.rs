//! Makes a course usable again: a new private collection borrows its videos.

use triton_accounts::{Action, Identity, may};
use triton_api::{
    CollectionId, Language, VideoId,
    rest::{
        collection::CollectionPatch,
        feature::Feature,
        loan::{NamedVideo, NewCopy},
    },
};
use triton_http::ApiError;
use triton_metadata::store::EntryListing;
use triton_records::{CollectionRecord, audience};

use super::{collection_view::reaches_audience, create, delete, entries, loans, noted};
use crate::{base::http::etag::Precondition, library::Library};

/// Copies a collection that the caller may watch. Returns the copy, and the videos that it lacks.
pub(crate) async fn copy(
    app: &Library,
    caller: &Identity,
    original: &CollectionRecord,
    NewCopy { title, allow_download }: NewCopy,
    language: Option<Language>,
) -> Result<(CollectionRecord, Vec<NamedVideo>), ApiError> {
    app.membership.require(Feature::Loans)?;
    let (mut lent, mut not_lent) = (Vec::new(), Vec::new());
    for listed in entries::listed(app, caller, original, EntryListing { language, ..EntryListing::default() }).await? {
        let video = app.store.video(listed.id).await?.map(|video| video.value);
        let Some(video) = video.filter(|video| video.hand_in.is_none()) else { continue };
        let collections = app.store.collections_of(&video).await?;
        // A video that the first class could not watch yet, such as the solutions, must not reach the second one.
        let was_shown = match audience::of_viewers(&video, original.id) {
            Some(admission) => admission.share_times.has_begun(app.now()) && !video.needs_launch_in(original.id),
            None => reaches_audience(&video, &collections, original, app.now()),
        };
        let is_managed = may(caller, Action::Manage, &video, &collections, app.now());
        if was_shown && is_managed && loans::check_lendable(&video, CollectionId::generate()).is_ok() {
            lent.push(video.id);
        } else {
            not_lent.push(NamedVideo { id: video.id, title: Some(video.title) });
        }
    }
    let (description, order) = (Some(original.description.clone()), Some(original.order));
    let allow_comments = Some(original.allow_comments);
    let details =
        CollectionPatch { title: Some(title), description, order, allow_comments, ..CollectionPatch::default() };
    let copy = create(app, caller, &details).await?;
    if let Err(error) = fill(app, caller, &copy, &lent, allow_download).await {
        if let Err(error) = delete(app, caller, copy.id, &Precondition::default()).await {
            tracing::warn!(collection.id = %copy.id, ?error, "cannot delete an unfinished copy of a collection");
        }
        return Err(error);
    }
    app.accounts.note(caller, vec![noted("collection-copied", copy.id)]).await;
    Ok((copy, not_lent))
}

async fn fill(
    app: &Library,
    caller: &Identity,
    copy: &CollectionRecord,
    videos: &[VideoId],
    allow_download: bool,
) -> Result<(), ApiError> {
    loans::commit(app, caller, copy.id, videos, allow_download, None).await?;
    entries::place(app, copy, videos, None).await
}
