//! Publishes the output of the jobs in three steps: the beginning as soon as it can play, the complete ladder, and the
//! extra renditions.
//!
//! Until the ladder is complete, manifests are built from the results of the jobs. The last job publishes the whole
//! generation in one commit, and copies the chapters and notices of the plan into the video's record. A trash record
//! lists the blobs of the replaced generation for the janitor.

use triton_api::{clock, rest::video::VideoState};
use triton_media::{Growth, Plan, Presentation, VideoRendition};
use triton_metadata::{
    journal::{Change, Expect, RecordKey, decide},
    records::{Published, SourceNote, TrackRecord, VideoRecord},
};

use super::{WorkError, cut_job, lease::Leased, stills_job};
use crate::{
    app::App,
    playback::generation_output::GenerationOutput,
    videos::{
        lifecycle::{self, complete_captions::move_captions},
        transcription,
    },
};

/// Publishes a growing video once its beginning can play. Later calls add its poster and captions when they are ready.
///
/// Jobs call this when they have stored new segments and when they end. If two jobs end at the same time, the later
/// call sees the results of both. If a crash prevents a call, the next job publishes the beginning.
pub(super) async fn publish_beginning(app: &App, leased: &Leased) {
    // The job's result is already recorded, so an error here does not fail the job.
    if let Err(error) = try_publish_beginning(app, leased).await {
        tracing::warn!(%error, "cannot publish the beginning of a video; the next job tries again");
    }
}

async fn try_publish_beginning(app: &App, leased: &Leased) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    decide(&*app.journal, || async {
        let Some(video) = app.store.video(id).await? else { return Ok(((), None)) };
        let since = match &video.value.published {
            None => clock::now(),
            // The poster comes with all other files, so nothing more changes. A long video has a thousand jobs to read.
            Some(Published { poster: true, .. }) => return Ok(((), None)),
            Some(Published { generation: growing, growing_since: Some(since), .. }) if *growing == generation => *since,
            // An earlier generation keeps playing until this one is complete.
            Some(_) => return Ok(((), None)),
        };
        // The generation without cuts is not for viewers, and the others take over in one step.
        let is_edit = video.value.cuts.is_some() || video.value.replacement.is_some();
        if is_edit || video.value.generation != generation || video.value.state != VideoState::Processing {
            return Ok(((), None));
        }
        let Some(output) = GenerationOutput::of(app, id, generation).await?.filter(GenerationOutput::can_begin) else {
            return Ok(((), None));
        };
        let published = Some(output.growing(since)).filter(|published| !published.renditions.is_empty());
        let is_unchanged = |before: &Published| {
            let other_files = |of: &Published| (of.poster, of.storyboard, of.captions.clone(), of.notices.clone());
            published.as_ref().is_none_or(|now| other_files(before) == other_files(now))
        };
        if published.is_none() || video.value.published.as_ref().is_some_and(is_unchanged) {
            return Ok(((), None));
        }
        let record = VideoRecord { published, ..video.value };
        Ok::<_, WorkError>(((), Some(Change::new().put(RecordKey::video(id), Expect::At(video.revision), &record)?)))
    })
    .await
}

/// Publishes the complete ladder of the generation. The generation that played before goes to the trash. The extra
/// renditions and the automatic captions follow later.
pub(super) async fn publish(app: &App, leased: &Leased, plan: &Plan) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let output = GenerationOutput::of(app, id, generation).await?.ok_or(WorkError::Gone)?;
    let presentation = output.presentation(Growth::Complete);
    if !presentation.is_playable() {
        return Err(WorkError::Empty);
    }
    let mut published = output.published(&presentation);
    if !published.storyboard {
        published.storyboard = stills_job::make_storyboard_if_possible(app, leased, presentation.smallest()).await?;
    }
    if plan.cut.is_some() {
        cut_job::finish(app, leased, &presentation, &mut published).await?;
    }
    let tracks = tracks(&presentation);
    for track in &tracks {
        let key = RecordKey::track(id, generation, track.position);
        app.journal.commit(Change::new().put(key, Expect::Anything, track)?).await?;
    }
    // Read the record as late as possible: an edit in the meantime would conflict, and all this work would be repeated.
    let video =
        app.store.video(id).await?.filter(|video| video.value.generation == generation).ok_or(WorkError::Gone)?;
    if video.value.was_edited() {
        let note = SourceNote { original: video.value.file_in_work().clone(), keep: plan.kept_times() };
        stills_job::put(app, leased, SourceNote::FILE, serde_json::to_vec(&note).map_err(std::io::Error::from)?.into())
            .await?;
    }
    let mut record = with_generation(app, video.value.clone(), plan, published).await?;
    leased.finish(app, lifecycle::change_of(app, &video, &mut record).await?, None).await?;
    lifecycle::follow_up(app, &video.value, &record).await;
    Ok(())
}

/// The record of a video whose current generation is complete.
async fn with_generation(
    app: &App,
    mut video: VideoRecord,
    plan: &Plan,
    published: Published,
) -> Result<VideoRecord, WorkError> {
    if let Some(replacement) = video.replacement.take() {
        video.switch_file(replacement);
        transcription::queue_for_upload(app, &mut video, plan);
    }
    if plan.cut.is_some() {
        let (keep, uncut) = (plan.kept_times(), video.uncut().cloned());
        move_captions(app, &mut video, &keep).await?;
        video.apply_cuts(keep);
        let cuts = video.cuts.get_or_insert_default();
        (cuts.uncut, cuts.is_pending) = (uncut, false);
    } else if let Some(cuts) = &mut video.cuts {
        // The video was restored or recovered, and its cuts come next.
        cuts.uncut = Some(published);
        lifecycle::continue_work(&mut video);
        return Ok(video);
    }
    Ok(VideoRecord { state: VideoState::Ready, reason: None, cause: None, published: Some(published), ..video })
}

/// Adds the extra renditions that are complete to the published ones.
pub(super) async fn publish_extra(app: &App, leased: &Leased) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let output = GenerationOutput::of(app, id, generation).await?.ok_or(WorkError::Gone)?;
    let presentation = output.presentation(Growth::Complete);
    let video = app.store.video(id).await?.ok_or(WorkError::Gone)?;
    let is_complete = |published: &Published| published.generation == generation && published.growing_since.is_none();
    let mut change = Change::new();
    if let Some(published) = video.value.published.clone().filter(is_complete)
        && presentation.has_extra()
    {
        // The other tracks have their records already. Writing all of them could exceed one change for videos of many
        // hours.
        for (position, rendition) in video_tracks(&presentation).filter(|(_, rendition)| rendition.is_extra()) {
            let track = TrackRecord::video(position, rendition);
            change = change.put(RecordKey::track(id, generation, position), Expect::Anything, &track)?;
        }
        let published = Published { renditions: presentation.renditions(), ..published };
        let record = VideoRecord { published: Some(published), ..video.value };
        change = change.put(RecordKey::video(id), Expect::At(video.revision), &record)?;
    }
    leased.finish(app, change, None).await
}

fn tracks(presentation: &Presentation) -> Vec<TrackRecord> {
    let audio_tracks =
        (100..).zip(presentation.audio()).map(|(position, rendition)| TrackRecord::audio(position, rendition));
    video_tracks(presentation)
        .map(|(position, rendition)| TrackRecord::video(position, rendition))
        .chain(audio_tracks)
        .collect()
}

/// The video renditions with their positions in the list of tracks.
fn video_tracks(presentation: &Presentation) -> impl Iterator<Item = (u32, &VideoRendition)> {
    (0..).zip(presentation.video())
}
