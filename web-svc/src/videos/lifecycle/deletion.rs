//! Deletes videos. Their blobs follow later, through trash records that the janitor processes.
//!
//! A deleted video keeps its record, with `deleted_at`, while it can be restored. No worker leases its jobs.

use jiff::{SignedDuration, Timestamp};
use triton_api::{Generation, VideoId, clock};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey, Revision, decide},
    records::{TrashRecord, VideoRecord},
    store::{StoreError, Stored},
};

use super::{generation::delete_jobs, with_trash};
use crate::{
    access::{Manage, ManageDeleted, Own, Permit},
    app::App,
    links::link_key,
    videos::{check_received, edit, find},
};

/// The time for which a deleted video or a replaced file can be restored. The page, `tritonctl`, the API and the guides name this time,
/// too: search for `30 days` and `30 Tage`.
pub(super) const RESTORABLE_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// The number of deleted videos that one round of the janitor removes.
const EXPIRED_ROUND_MAX: u32 = 32;

/// The time for which deleted blobs stay available, so that clients can finish reading them. Many tests wait for its
/// end, so it is shorter in debug builds.
const TRASH_GRACE: SignedDuration = SignedDuration::from_secs(if cfg!(debug_assertions) { 1 } else { 10 });

/// The time at which blobs that are deleted now can be removed.
pub(crate) fn end_of_grace() -> Timestamp {
    clock::now() + TRASH_GRACE
}

/// Deletes a completely uploaded video, if `check` accepts its revision. It can be restored for 30 days.
pub(crate) async fn delete(
    app: &App,
    permit: &Permit<Manage>,
    check: impl Fn(Revision) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    edit(app, permit.id(), |video, revision| {
        check_received(video)?;
        check(revision)?;
        video.deleted_at = Some(clock::now());
        Ok(())
    })
    .await
    .map(drop)
}

/// Brings a deleted video back. Does nothing to other videos.
pub(crate) async fn restore(app: &App, permit: &Permit<ManageDeleted>) -> Result<Stored<VideoRecord>, ApiError> {
    edit(app, permit.id(), |video, _| {
        video.deleted_at = None;
        Ok(())
    })
    .await
}

/// Permanently deletes a video and everything that belongs to it, if `check` accepts it. If a form is still uploading
/// the video, call `delete_cancelled_form` afterwards, because the record does not tell the number of parts yet.
pub(crate) async fn delete_permanently(
    app: &App,
    permit: &Permit<Own>,
    check: impl Fn(&Stored<VideoRecord>) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    let id = permit.id();
    let generation = decide(&*app.journal, || async {
        let video = find(app, id).await?;
        check(&video)?;
        let change = Change::new().delete(RecordKey::video(id), Expect::At(video.revision));
        let change = change.delete(RecordKey::statistics(id), Expect::Anything);
        let mut change = with_trash(app, change, &video.value, None).await?;
        for link in &video.value.links {
            change = change.delete(link_key(&link.token), Expect::Anything);
        }
        Ok::<_, ApiError>((video.value.generation, Some(change)))
    })
    .await?;
    Ok(delete_jobs(app, id, generation).await?)
}

/// Gives a deleted video or a former file from a backup its whole time in the trash again. It may be the reason for the restore, and
/// would otherwise be removed within seconds.
pub(crate) fn restart_time_in_trash(video: &mut VideoRecord) {
    video.deleted_at = video.deleted_at.map(|_| clock::now());
    video.former_files.iter_mut().for_each(|former| former.replaced_at = clock::now());
}

/// Permanently deletes videos that can no longer be restored.
pub(crate) async fn delete_expired(app: &App) -> Result<(), StoreError> {
    let before = clock::now() - RESTORABLE_FOR;
    for id in app.store.videos_deleted_before(before, EXPIRED_ROUND_MAX).await? {
        // Somebody may restore the video at the last moment.
        let check = |video: &Stored<VideoRecord>| match video.value.deleted_at {
            Some(deleted_at) if deleted_at < before => Ok(()),
            _ => Err(ApiError::not_found("The video was restored.")),
        };
        if let Err(error) = delete_permanently(app, &Permit::of_janitor(id), check).await {
            tracing::warn!(video.id = %id, ?error, "cannot remove a deleted video; the next round tries again");
        }
    }
    Ok(())
}

/// Everything that the jobs of a generation may have stored; `None` if its plan is gone.
pub(crate) async fn trash_of_generation(
    app: &App,
    id: VideoId,
    generation: Generation,
) -> Result<Option<TrashRecord>, StoreError> {
    let plan = app.store.plan(id, generation).await?;
    Ok(plan.map(|plan| TrashRecord::of_plan(id, generation, &plan, end_of_grace())))
}
