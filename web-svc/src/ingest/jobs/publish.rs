//! Publishes the output of the jobs in three steps: the beginning as soon as it can play, the complete ladder, and the
//! extra renditions.
//!
//! Until the ladder is complete, manifests are built from the results of the jobs. The last job publishes the whole
//! generation in one commit, and copies the chapters and notices of the plan into the video's record. A trash record
//! lists the blobs of the replaced generation for the janitor.

use triton_media::{Growth, Plan, Presentation, Source, VideoRendition};
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::{Event, Occasion, Published, RecordKey, SourceNote, TrackRecord};

use super::{WorkError, cut_job, lease::Leased, stills_job};
use crate::{
    ingest::Ingest,
    library::{
        playback::generation_output::GenerationOutput,
        videos::{
            lifecycle::{self, Commit, complete_captions::move_captions},
            slides, transcription,
        },
    },
};

/// Publishes a growing video once its beginning can play. Later calls add its poster and captions when they are ready.
///
/// Jobs call this when they have stored new segments and when they end. If two jobs end at the same time, the later
/// call sees the results of both. If a crash prevents a call, the next job publishes the beginning.
pub(super) async fn publish_beginning(app: &Ingest, leased: &Leased) {
    // The job's result is already recorded, so an error here does not fail the job.
    if let Err(error) = try_publish_beginning(app, leased).await
        && !error.is_cancelled()
    {
        tracing::warn!(%error, "cannot publish the beginning of a video; the next job tries again");
    }
}

async fn try_publish_beginning(app: &Ingest, leased: &Leased) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let grown = lifecycle::edit(app, id, async |Stored { value: mut video, .. }| {
        // The poster comes with all other files, so nothing more changes. A long video has a thousand jobs to read.
        if video.may_grow(generation)
            && video.published.as_ref().is_none_or(|published| !published.poster)
            && let Some(output) = GenerationOutput::of(app, id, generation).await?.filter(GenerationOutput::can_begin)
        {
            let before = video.published.as_ref();
            let now = output.growing(before.and_then(|before| before.growing_since).unwrap_or_else(|| app.now()));
            let other_files = |of: &Published| (of.poster, of.storyboard, of.captions.clone(), of.notices.clone());
            if !now.renditions.is_empty() && before.map(other_files) != Some(other_files(&now)) {
                video.apply(Event::Grown(now), app.now())?;
            }
        }
        Ok(video)
    });
    grown.await.map(drop)
}

/// Publishes the complete ladder of the generation. The generation that played before goes to the trash. The extra
/// renditions and the automatic captions follow later.
pub(super) async fn publish(app: &Ingest, leased: &Leased, plan: &Plan, source: &Source) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let output = GenerationOutput::of(app, id, generation).await?.ok_or(WorkError::Gone)?;
    let presentation = output.first_presentation();
    if !presentation.is_playable() {
        return Err(WorkError::Empty);
    }
    let mut published = Published { deferred: output.deferred(), ..output.published(&presentation) };
    if !plan.is_deferred {
        look_at_pictures(app, leased, plan, source, &presentation, &mut published).await?;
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
    let video = app.store.video(id).await?.filter(|video| video.value.needs(&leased.job)).ok_or(WorkError::Gone)?;
    let (mut after, keep) = (video.value.clone(), plan.kept_times());
    let changes_times = !keep.is_empty() || after.playing_version().has_gaps();
    let captions = if changes_times { move_captions(app, &after, &keep).await? } else { Vec::new() };
    after.apply(Event::Encoded(published, keep, captions), app.now())?;
    if after.file_id() != video.value.file_id() {
        transcription::queue_for_upload(app, &mut after, !plan.audio.is_empty())?;
    }
    // Otherwise the captions of an import would come before its other videos, and beside those of new uploads.
    if leased.job.is_bulk() && after.open_transcription().is_some_and(|one| one.occasion == Occasion::Upload) {
        after.apply(Event::TranscriptionRequested(Occasion::Background, None), app.now())?;
    }
    if !plan.is_deferred {
        slides::queue(app, &mut after, plan)?;
    }
    if after.is_edited() && !stills_job::is_stored(app, leased, SourceNote::FILE).await? {
        let note = SourceNote { original: after.original.clone(), keep: after.timeline().0.to_vec(), is_noted: true };
        let json = serde_json::to_vec(&note).map_err(std::io::Error::from)?;
        stills_job::put(app, leased, SourceNote::FILE, json.into()).await?;
    }
    let (commit, change) = Commit::prepare::<WorkError>(app, video, after).await?;
    leased.finish(app, change, None).await?;
    commit.follow_up().await;
    Ok(())
}

/// Adds the results that need much decoding, and for which no viewer waits.
pub(super) async fn look_at_pictures(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    presentation: &Presentation,
    published: &mut Published,
) -> Result<(), WorkError> {
    if !published.storyboard {
        published.storyboard = stills_job::make_storyboard_if_possible(app, leased, presentation.smallest()).await?;
    }
    published.notices.extend(app.pipeline.interlacing_notice(plan, source, &leased.cancel).await?);
    Ok(())
}

/// Adds the extra renditions that are complete to the published ones.
pub(super) async fn publish_extra(app: &Ingest, leased: &Leased) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let output = GenerationOutput::of(app, id, generation).await?.ok_or(WorkError::Gone)?;
    let presentation = output.presentation(Growth::Complete);
    let before = app.store.video(id).await?.ok_or(WorkError::Gone)?;
    let mut video = before.value.clone();
    let mut change = Change::new();
    if video.needs(&leased.job) && presentation.has_extra() {
        // The other tracks have their records already. Writing all of them could exceed one change for videos of many
        // hours.
        for (position, rendition) in video_tracks(&presentation).filter(|(_, rendition)| rendition.is_extra()) {
            let track = TrackRecord::video(position, rendition);
            change = change.put(RecordKey::track(id, generation, position), Expect::Anything, &track)?;
        }
        video.apply(Event::Extended(generation, presentation.renditions()), app.now())?;
        change = change.put_video(&app.store, &before, &mut video).await?;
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
pub(super) fn video_tracks(presentation: &Presentation) -> impl Iterator<Item = (u32, &VideoRendition)> {
    (0..).zip(presentation.video())
}
