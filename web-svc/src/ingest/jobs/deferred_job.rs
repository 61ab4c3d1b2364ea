//! Adds the ladder to a ready video that has waited for viewers.

use triton_api::rest::job::JobState;
use triton_media::{Growth, Plan, Source};
use triton_metadata::journal::{Change, Expect};
use triton_records::{Event, JobKind, JobRecord, JobResult, Published, RecordKey, TrackRecord};

use super::{
    WorkError, encode_job,
    lease::Leased,
    publish::{look_at_pictures, video_tracks},
};
use crate::{
    ingest::Ingest,
    library::{
        playback::generation_output::GenerationOutput,
        videos::{
            lifecycle::{self, Commit, generation::add_jobs},
            slides,
        },
    },
};

/// Encodes one chunk. That also finds the damaged frames of a passthrough.
pub(super) async fn chunk(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    index: u32,
) -> Result<Option<JobResult>, WorkError> {
    let whole = Plan { is_deferred: false, ..plan.clone() };
    let report = encode_job::reporter(leased);
    let mut encoded = app.pipeline.encode_chunk(&whole, index, source, &app.work_dir, report, &leased.cancel).await?;
    // The passthrough is stored already.
    encoded.renditions.drain(..usize::from(plan.has_passthrough));
    encode_job::store(app, leased, &encoded, None).await
}

/// Publishes the ladder. If its chunks are not done, this writes their jobs, and returns to the queue behind them.
pub(super) async fn finish(app: &Ingest, leased: &Leased, plan: &Plan, source: &Source) -> Result<(), WorkError> {
    let (id, generation) = (leased.job.video_id, leased.job.generation);
    let jobs = app.store.jobs_of(id, generation).await?;
    let is_done = |job: &JobRecord| matches!(job.kind, JobKind::Deferred { .. }) && job.state == JobState::Done;
    if jobs.iter().filter(|(_, job)| is_done(&job.value)).count() < plan.grid.chunks.len() {
        // With the same time and priority, one video is finished before the next begins.
        let chunks = plan.grid.chunks.iter().map(|chunk| {
            let kind = JobKind::Deferred { index: chunk.index };
            JobRecord::new(id, generation, kind, leased.job.priority, leased.job.created_at)
        });
        let missing = chunks.filter(|chunk| jobs.iter().all(|(_, job)| job.value.kind != chunk.kind));
        add_jobs(app, &missing.collect::<Vec<_>>()).await?;
        return leased.release(app).await;
    }

    let output = GenerationOutput::of(app, id, generation).await?.ok_or(WorkError::Gone)?;
    let presentation = output.presentation(Growth::Complete);
    if presentation.video().len() < plan.rungs.len() {
        return Err(WorkError::Empty);
    }
    let former = app.store.video(id).await?.and_then(|video| video.value.published.clone()).ok_or(WorkError::Gone)?;
    let renditions = presentation.renditions();
    let mut published = Published { renditions, duration_ms: presentation.duration_ms(), deferred: None, ..former };
    look_at_pictures(app, leased, plan, source, &presentation, &mut published).await?;
    // A cut that has been planned from the present tracks needs them unchanged.
    let video = app.store.video(id).await?.filter(|video| video.value.needs(&leased.job)).ok_or(WorkError::Gone)?;
    // The first track takes the place of the early video, so manifests never mix both.
    for (position, rendition) in video_tracks(&presentation).skip(usize::from(plan.has_passthrough)) {
        let key = RecordKey::track(id, generation, position);
        let change = Change::new().put(key, Expect::Anything, &TrackRecord::video(position, rendition))?;
        app.journal.commit(change.require(RecordKey::video(id), Expect::At(video.revision))).await?;
    }
    add_jobs(app, &JobRecord::of_extra_set(id, generation, plan, app.now())).await?;

    let mut after = video.value.clone();
    after.apply(Event::Completed(published), app.now())?;
    slides::queue(app, &mut after, plan)?;
    let (commit, change) = Commit::prepare::<WorkError>(app, video, after).await?;
    leased.delete(app, change).await?;
    commit.follow_up().await;
    Ok(())
}

/// Lets the video begin another generation, which nothing defers. Returns false if it does not depend on this job.
pub(super) async fn give_up(app: &Ingest, job: &JobRecord) -> Result<bool, WorkError> {
    let video = app.store.video(job.video_id).await?.ok_or(WorkError::Gone)?.value;
    let is_on_request = video.published.as_ref().is_some_and(Published::is_on_request);
    let is_essential = match job.kind {
        JobKind::Deferred { .. } | JobKind::FinalizeDeferred => true,
        JobKind::Early(_) => is_on_request && job.generation == video.generation,
        _ => false,
    };
    if is_essential {
        lifecycle::apply_to::<WorkError>(app, job.video_id, Event::DeferredFailed(job.generation)).await?;
    }
    Ok(is_essential)
}
