//! Takes reported videos down. Such a video is in the trash, and only an administrator can restore it.

use triton_accounts::Identity;
use triton_api::VideoId;
use triton_http::ApiError;
use triton_records::{Event, VideoRecord};

use super::lifecycle;
use crate::library::Library;

/// The caller must be an administrator. The video may be in the trash already.
pub(crate) async fn take_down(app: &Library, id: VideoId) -> Result<(), ApiError> {
    lifecycle::apply_to(app, id, Event::TakenDown).await.map(drop)
}

/// Makes a deletion a takedown if an administrator has deleted the reported video of somebody else.
pub(crate) async fn follow_deletion(app: &Library, caller: &Identity, video: &VideoRecord) -> Result<(), ApiError> {
    let is_own = video.access.owner.is_some() && video.access.owner == caller.user_id();
    if !caller.is_admin() || is_own {
        return Ok(());
    }
    let reports = app.store.open_reports().await?;
    if reports.iter().any(|report| report.video_id == video.id && report.comment_id.is_none()) {
        take_down(app, video.id).await?;
    }
    Ok(())
}

/// The event with which the caller restores a video.
pub(crate) fn restoring_event(caller: &Identity) -> Event<'static> {
    if caller.is_admin() { Event::Reinstated } else { Event::Undeleted }
}
