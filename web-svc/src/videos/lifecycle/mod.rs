//! Cuts and replaced files. Both switch a video between generations in one commit, so a crash leaves the old or the new video.
//!
//! A request only notes the cuts and puts the video into the backlog. The uncut generation stays for the editor and for
//! an undo, and only the routes for managers serve it. If it is missing, as after a restore, it is encoded first and
//! not published. Once a video was edited, `/media` serves only the generation that plays.

pub(crate) mod backlog;
pub(crate) mod complete_captions;
pub(crate) mod cuts;
pub(crate) mod deletion;
pub(crate) mod generation;
pub(crate) mod replacement;

use triton_api::{VideoId, rest::video::VideoState};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, RecordKey, decide},
    records::{TrashRecord, VideoRecord},
    store::Stored,
};

use self::{
    deletion::{end_of_grace, trash_of_generation},
    generation::delete_jobs,
};
use super::{find, find_received};
use crate::app::App;

/// Begins the cuts or the replacement of a failed video again.
pub(super) async fn retry(app: &App, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    edit_files(app, id, async |mut video| {
        if video.state == VideoState::Failed {
            continue_work(&mut video);
        }
        Ok(video)
    })
    .await
}

/// Commits the record that `edit` makes of the current one, and begins the work that follows from it.
async fn edit_files<F: Future<Output = Result<VideoRecord, ApiError>>>(
    app: &App,
    id: VideoId,
    edit: impl Fn(VideoRecord) -> F,
) -> Result<Stored<VideoRecord>, ApiError> {
    let (before, after) = decide(&*app.journal, || async {
        let before = find_received(app, id).await?;
        let mut after = edit(before.value.clone()).await?;
        let change = if after == before.value { None } else { Some(change_of(app, &before, &mut after).await?) };
        Ok::<_, ApiError>(((before.value, after), change))
    })
    .await?;
    follow_up(app, &before, &after).await;
    find(app, id).await
}

/// Leaves the current generation. The video is ready if nothing is missing, and joins the backlog otherwise.
pub(crate) fn continue_work(video: &mut VideoRecord) {
    video.published.take_if(|published| published.growing_since.is_some());
    // The backlog may be writing a plan with this number right now.
    let skipped = video.next_generation();
    let has_all_cuts = video.cuts.as_ref().is_none_or(|cuts| !cuts.is_pending && cuts.uncut.is_some());
    (video.state, video.generation) = match &video.published {
        Some(published) if has_all_cuts && video.replacement.is_none() => (VideoState::Ready, published.generation),
        _ => (VideoState::Queued, skipped.next()),
    };
    (video.last_generation, video.reason, video.cause) = (Some(skipped.max(video.generation)), None, None);
}

/// The change from one record to the other. Everything that only the first one keeps goes to the trash.
pub(crate) async fn change_of(
    app: &App,
    before: &Stored<VideoRecord>,
    after: &mut VideoRecord,
) -> Result<Change, JournalError> {
    let mut change = with_trash(app, Change::new(), &before.value, Some(after)).await?;
    if (before.value.state, before.value.generation) != (after.state, after.generation)
        && let Some(job) = after.begin_transcription()
    {
        change = change.put(job.key(), Expect::Anything, &job)?;
    }
    change.put(RecordKey::video(after.id), Expect::At(before.revision), after)
}

/// Adds the deletion of everything that `before` keeps and `after` does not. Without `after`, the video ends.
pub(super) async fn with_trash(
    app: &App,
    mut change: Change,
    before: &VideoRecord,
    after: Option<&VideoRecord>,
) -> Result<Change, JournalError> {
    let (id, not_before, mut all) = (before.id, end_of_grace(), Vec::new());
    let kept_generations = after.map(VideoRecord::kept_generations).unwrap_or_default();
    for generation in before.kept_generations().difference(&kept_generations) {
        if let Some(trash) = trash_of_generation(app, id, *generation).await.map_err(JournalError::Unavailable)? {
            all.push((RecordKey::trash(id, *generation), TrashRecord { is_edited: before.was_edited(), ..trash }));
        }
    }
    for original in before.kept_originals() {
        if after.is_none_or(|after| after.kept_originals().all(|kept| kept.upload != original.upload)) {
            let trash = TrashRecord::of_original(original.id(id), original.parts(), not_before);
            all.push((RecordKey::trash(trash.video_id, trash.generation), trash));
        }
    }
    let is_dropped = |file: &String| after.is_none_or(|after| after.kept_captions().all(|kept| kept.file != *file));
    let captions: Vec<String> = before.kept_captions().map(|caption| caption.file.clone()).filter(is_dropped).collect();
    if let Some(first) = captions.first() {
        all.push((RecordKey::file_trash(id, first), TrashRecord::of_captions(id, captions, not_before)));
    }
    for name in before.kept_posters() {
        if after.is_none_or(|after| after.kept_posters().all(|kept| kept != name)) {
            all.push((RecordKey::file_trash(id, name), TrashRecord::of_poster(id, name.clone(), not_before)));
        }
    }
    for (key, trash) in all {
        change = change.put(key, Expect::Anything, &trash)?;
    }
    Ok(change)
}

/// After the commit, stops the jobs of the generation that the video has left, and begins the next one.
pub(crate) async fn follow_up(app: &App, before: &VideoRecord, after: &VideoRecord) {
    if before.generation != after.generation
        && let Err(error) = delete_jobs(app, before.id, before.generation).await
    {
        tracing::warn!(video.id = %before.id, %error, "the jobs of a former generation stay, but no worker leases them");
    }
    backlog::hurry(app, after);
}
