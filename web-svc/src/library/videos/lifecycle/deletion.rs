//! Deletes videos. Their blobs follow later, through trash records that the janitor processes.
//!
//! A deleted video keeps its record, with `deleted_at`, while it can be restored. No worker leases its jobs.

use jiff::{SignedDuration, Timestamp};
use triton_api::ProblemType;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::{ConfirmedTime, Event, Media, RecordKey, VideoRecord};

use super::{apply_to, commit::trash, edit, generation::delete_jobs};
use crate::{
    base::events,
    library::{
        Library,
        access::{Manage, Own, Permit},
        links::link_key,
        videos::find,
    },
};

/// The time for which a deleted video or a replaced file can be restored. The page, `tritonctl`, the API and the guides name this time,
/// too: search for `30 days` and `30 Tage`.
const RESTORABLE_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// The number of deleted videos that one round of the janitor removes.
const EXPIRED_ROUND_MAX: u32 = 32;

/// Deletes a completely uploaded video. It can be restored for 30 days.
pub(crate) async fn delete(app: &Library, permit: &Permit<Manage>) -> Result<(), ApiError> {
    edit(app, permit.id(), async |Stored { mut value, .. }| {
        permit.check(&value)?;
        value.apply(Event::Deleted, app.now())?;
        Ok(value)
    })
    .await
    .map(drop)
}

/// Permanently deletes a video and everything that belongs to it, if `check` accepts it. If a form is still uploading
/// the video, call `delete_cancelled_form` afterwards, because the record does not tell the number of parts yet.
pub(crate) async fn delete_permanently(
    app: &Library,
    permit: &Permit<Own>,
    check: impl Fn(&Stored<VideoRecord>) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    let id = permit.id();
    let generation = decide(&*app.journal, || async {
        let video = find(app, id).await?;
        check(&video)?;
        if video.value.is_on_air() {
            let detail = "The broadcast has not ended yet. End it, and then delete the video.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        let change = trash(app, &video.value, None).await?.delete(RecordKey::video(id), Expect::At(video.revision));
        let mut change = change.delete(RecordKey::statistics(id), Expect::Anything);
        change = change.delete(RecordKey::timeline(id), Expect::Anything);
        for link in &video.value.links {
            change = change.delete(link_key(&link.token), Expect::Anything);
        }
        let change = Box::pin(events::announce(app, change, Some(&video.value), None)).await?;
        Ok::<_, ApiError>((video.value.generation, Some(change)))
    })
    .await?;
    Ok(delete_jobs(app, id, generation).await?)
}

/// Permanently deletes videos that can no longer be restored.
pub(crate) async fn delete_expired(app: &Library, time: ConfirmedTime) -> Result<(), StoreError> {
    let before = time.date - RESTORABLE_FOR;
    for id in app.store.videos_deleted_before(before, time.settled_revision, EXPIRED_ROUND_MAX).await? {
        // Somebody may restore the video at the last moment.
        let check = |video: &Stored<VideoRecord>| match video.value.deleted_at {
            Some(deleted_at) if deleted_at < before && video.revision.get() <= time.settled_revision => Ok(()),
            _ => Err(ApiError::not_found("The video was restored.")),
        };
        if let Err(error) = delete_permanently(app, &Permit::of_janitor(id), check).await {
            tracing::warn!(video.id = %id, ?error, "cannot remove a deleted video; the next round tries again");
        }
    }
    Ok(())
}

/// Ends the early renditions that open players have had long enough, and deletes their jobs.
pub(crate) async fn end_early_renditions(app: &Library) -> Result<(), StoreError> {
    let before = app.now() - Media::EARLY_KEPT_FOR;
    for (id, generation) in app.store.expired_early(before, EXPIRED_ROUND_MAX).await? {
        let end = async {
            apply_to::<ApiError>(app, id, Event::EarlyExpired(before)).await?;
            // A crash may have left them after the commit.
            delete_jobs(app, id, generation).await.map_err(ApiError::from)
        };
        if let Err(error) = end.await {
            tracing::warn!(video.id = %id, ?error, "cannot end the early renditions; the next round tries again");
        }
    }
    Ok(())
}

/// Deletes the former files that can no longer be brought back. Its commits also write missing notes, as after an upgrade. This is
/// slow in a large library.
pub(crate) async fn tidy_edited_videos(app: &Library) -> Result<(), StoreError> {
    let time = app.confirmed_time().await?;
    for id in app.store.edited_videos().await?.into_iter().take_while(|_| !app.shutdown.is_cancelled()) {
        let tidied = edit(app, id, async |Stored { mut value, revision }| {
            let is_settled = revision.get() <= time.settled_revision;
            let before = if is_settled { time.date - RESTORABLE_FOR } else { Timestamp::MIN };
            value.apply(Event::FormerFilesExpired(before), app.now())?;
            Ok::<_, ApiError>(value)
        });
        if let Err(error) = tidied.await {
            tracing::warn!(video.id = %id, ?error, "cannot tidy an edited video; a later round tries again");
        }
    }
    Ok(())
}
