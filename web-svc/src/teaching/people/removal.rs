//! Removes a person, and on request puts their videos into the trash.
//!
//! The account is disabled first and deleted last. So the service can finish an interrupted removal.

use triton_accounts::{Identity, NotedChange};
use triton_api::{
    ProblemType, UserId, VideoId,
    rest::{activity::ActivityKind, people::Removal},
};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{Task, VideoRecord};

use super::tasks;
use crate::{
    ingest::{
        live,
        uploads::tus::{self, TusError},
    },
    library::{access::Permit, videos::lifecycle::deletion},
    teaching::{Teaching, comments::sweep},
};

pub(crate) async fn remove(app: &Teaching, caller: &Identity, id: UserId, removal: Removal) -> Result<(), ApiError> {
    caller.require_admin()?;
    tasks::run(app, caller, Task::Removal { person: id, removal }).await
}

/// The mark keeps the person's loans until the account is deleted, so that they can spare videos from the trash.
pub(super) async fn disable_and_delete(
    app: &Teaching,
    caller: &Identity,
    id: UserId,
    removal: Removal,
) -> Result<(), ApiError> {
    if removal.trash_videos && tasks::has_stopped_handover(app, id).await? {
        let detail = "The handover of this person's videos could not finish. Hand them over again, or remove the person \
                      without putting their videos into the trash.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let user = app.accounts.begin_removal(caller, id).await?;
    if removal.trash_videos {
        let mut has_trashed = false;
        for video in app.store.videos_made_by(id).await? {
            has_trashed |= Box::pin(trash(app, caller, id, video)).await?;
        }
        if has_trashed {
            let noted = NotedChange::of_access("videos-trashed");
            let noted = NotedChange { kind: ActivityKind::PersonChanged, person: Some(id), ..noted };
            app.accounts.note(caller, vec![noted]).await;
        }
    }
    sweep::settle_replies_to(app, id, removal.erase_replies).await?;
    app.accounts.finish_removal(caller, &user, removal.erase_name).await?;
    sweep::delete_lost_reports(app).await
}

/// The numbers of uploaded and of handed-in videos that a removal would put into the trash.
pub(crate) async fn count_for_trash(app: &Teaching, person: UserId) -> Result<(usize, usize), StoreError> {
    let (mut uploaded, mut handed_in) = (0, 0);
    for id in app.store.videos_made_by(person).await? {
        match for_trash(app, person, id).await?.filter(|video| video.check_received().is_ok()) {
            Some(video) if video.hand_in.is_some() => handed_in += 1,
            Some(_) => uploaded += 1,
            None => {}
        }
    }
    Ok((uploaded, handed_in))
}

/// The video, if it goes to the trash with this person. Every rule that spares a video belongs here.
async fn for_trash(app: &Teaching, person: UserId, id: VideoId) -> Result<Option<VideoRecord>, StoreError> {
    let Some(video) = app.store.video(id).await?.map(|video| video.value) else { return Ok(None) };
    // A hand-in is the work of its sender, although the recipient owns it.
    let maker = video.hand_in.as_ref().map_or(video.access.owner, |hand_in| hand_in.sender);
    Ok((maker == Some(person) && video.deleted_at.is_none() && video.loans.is_empty()).then_some(video))
}

/// Returns true if the video has gone to the trash.
async fn trash(app: &Teaching, caller: &Identity, person: UserId, id: VideoId) -> Result<bool, ApiError> {
    let Some(video) = for_trash(app, person, id).await? else { return Ok(false) };
    if video.is_on_air() {
        live::end_and_wait(app, id).await?;
    } else if video.check_received().is_err() {
        // A hand-in needs only its link to continue, so it could arrive after the removal.
        match tus::end(app, id, None).await {
            Ok(()) | Err(TusError::Finished) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let video = for_trash(app, person, id).await?.filter(|video| video.check_received().is_ok());
    let Some(permit) = video.and_then(|video| Permit::of_caller(caller, &video, app.now())) else { return Ok(false) };
    deletion::delete(app, &permit).await.map(|()| true)
}
