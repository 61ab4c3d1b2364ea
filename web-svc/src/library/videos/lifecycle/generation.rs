//! The generations of a video: each one is a plan and the jobs that encode it.

use futures_util::future::try_join_all;
use jiff::Timestamp;
use triton_api::{
    Generation, ProblemType, Refusal, VideoId,
    rest::{
        feature::Feature,
        job::JobState,
        video::{EncodeTime, VideoState},
    },
};
use triton_http::{ApiError, error_chain};
use triton_media::Plan;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, JournalError},
    store::{JobRow, Stored},
};
use triton_records::{
    BlobSet, Event, JobKind, JobRecord, Line, Media, QueuePlace, RecordKey, TimelineRecord, TrashRecord, VideoRecord,
    Work, is_awaited_by_viewer,
};
use triton_ring::RingError;

use super::{CommitError, cuts, edit, timelines};
use crate::library::Library;

/// Plans the work that a video needs next.
pub(crate) async fn plan(app: &Library, video: &VideoRecord) -> Result<Result<Plan, Refusal>, ApiError> {
    if let Work::Cut(uncut, keep) = video.work()
        && let Some(plan) = cuts::plan(app, video.id, uncut, keep).await?
    {
        return Ok(plan.map_err(Refusal::invalid));
    }
    let file = video.file_in_work();
    if video.has_lost_file(file) {
        return Ok(Err(Refusal::new(ProblemType::Conflict, Media::LOST_ORIGINAL)));
    }
    let source = app.sources.open(file.id(video.id), file.len_bytes);
    let plan = async {
        let planner = if file.keeps_sound { app.planner().keeping_sound() } else { app.planner() };
        let info = planner.probe(source.source(), &app.requests_ended).await?;
        planner.plan(info, source.source(), &app.requests_ended).await
    };
    match Box::pin(plan).await {
        Err(error) if !error.is_permanent() => {
            if video.state == VideoState::Queued && !app.shutdown.is_cancelled() {
                timelines::note_failed_plan(app, video, &error_chain(&error)).await;
            }
            let detail = "The file could not be checked right now. Try again in a while.";
            Err(ApiError::new(ProblemType::Unavailable, detail).with_cause(error))
        }
        plan => Ok(plan.map_err(|error| Refusal::new(ProblemType::NotAVideo, error.to_string()))),
    }
}

/// Queues the generation that follows `before`, the record for which the plan was made. `complete` adds the details of an upload.
/// `is_bulk` is true for imports and restores.
///
/// A long video has more jobs than fit into one change. So they are written first, and no worker leases them until the video
/// switches to their generation.
///
/// # Errors
/// [`JournalError::Conflict`] if the video was deleted or edited, or if another process was faster.
pub(crate) async fn begin<E: CommitError>(
    app: &Library,
    before: &VideoRecord,
    plan: &Plan,
    planned_since: Timestamp,
    is_bulk: bool,
    complete: impl Fn(&mut VideoRecord) -> Result<(), Refusal>,
) -> Result<VideoRecord, E> {
    let before = &Box::pin(with_unused_number::<E>(app, before, plan)).await?;
    let (id, next) = (before.id, before.next_generation());
    let conflict = || JournalError::Conflict { key: RecordKey::video(id).into() };
    let mut completed = before.clone();
    // The commit reports a refusal.
    complete(&mut completed).ok();
    // A worker that plans again may lack the flag.
    let usual = if plan.is_deferred { EncodeTime::WhenWatched } else { app.encode };
    let plan = &fitted(app, before, plan, completed.encode.unwrap_or(usual));
    let place = app.store.queue_place(before, Line::of(plan, is_bulk)).await?;
    let timeline = timelines::with_plan(app, before, planned_since).await;
    write_jobs(app, id, plan, place, &timeline).await?;
    let queued = edit(app, id, |Stored { mut value, .. }| {
        let planned = complete(&mut value).and_then(|()| value.apply(Event::Planned(next), app.now()));
        std::future::ready(planned.map(|()| value).map_err(|_| E::from(conflict())))
    });
    let queued = queued.await;
    let has_use = |video: &Media| video.awaits_plan(next) || video.blobs().contains(&BlobSet::Generation(next));
    if queued.is_err() && !app.store.video(id).await?.is_some_and(|video| has_use(&video.value)) {
        app.journal.commit(Change::new().delete(RecordKey::plan(id, next), Expect::Anything)).await?;
        delete_jobs(app, id, next).await?;
        return Err(conflict().into());
    }
    queued.inspect(|_| tracing::info!(video.id = %id, generation = next.get(), "queued a video"))
}

/// Restored metadata may not know a number that was used since. Its jobs would adopt the segments of other cuts.
async fn with_unused_number<E: CommitError>(app: &Library, video: &VideoRecord, plan: &Plan) -> Result<VideoRecord, E> {
    let next = video.next_generation();
    // The first generation is always the whole first file.
    if next <= Generation::new(1) || !is_taken(app, video.id, next, plan).await? {
        return Ok(video.clone());
    }
    let skipped = edit(app, video.id, |Stored { mut value, .. }| {
        let conflict = JournalError::Conflict { key: RecordKey::video(video.id).into() };
        let applied = value.apply(Event::GenerationTaken(next), app.now());
        std::future::ready(applied.map(|()| value).map_err(|_| E::from(conflict)))
    });
    let skipped = skipped.await?;
    tracing::warn!(video.id = %video.id, "the storage is newer than the metadata; run `web-svc recover`");
    Ok(skipped)
}

async fn is_taken(app: &Library, id: VideoId, generation: Generation, plan: &Plan) -> Result<bool, RingError> {
    let keys = TrashRecord::of_plan(id, generation, plan, app.now()).first_keys();
    let answers = try_join_all(keys.iter().map(|key| app.ring.is_taken(key))).await?;
    Ok(answers.contains(&true))
}

/// Fits a plan to the storage and to the video. Only a generation that viewers get while it is encoded has early renditions, or
/// waits for viewers.
fn fitted(app: &Library, before: &VideoRecord, plan: &Plan, time: EncodeTime) -> Plan {
    let next = before.next_generation();
    let mut planned = before.clone();
    let is_shown = planned.apply(Event::Planned(next), app.now()).is_ok() && planned.may_grow(next);
    let mut plan = Plan { early: None, is_deferred: false, ..plan.clone() };
    if let Some(copy) = &mut plan.copy {
        // A worker that plans again does not know the class.
        copy.is_stored_once &= !app.ring.has_class_for_originals();
    }
    if !is_shown || app.membership.require(Feature::EarlyRenditions).is_err() {
        return plan;
    }
    let may_wait = time == EncodeTime::WhenWatched && app.membership.require(Feature::CheapUploads).is_ok();
    if may_wait { plan.with_early().deferred() } else { plan.with_early() }
}

/// Existing records are kept. If two processes with different settings do this at once, the first plan counts.
async fn write_jobs(
    app: &Library,
    id: VideoId,
    plan: &Plan,
    place: QueuePlace,
    timeline: &TimelineRecord,
) -> Result<(), JournalError> {
    let generation = timeline.generation;
    let key = RecordKey::plan(id, generation);
    let change = Change::new().put(key.clone(), Expect::Absent, plan)?;
    commit_unless_present(app, change.put(RecordKey::timeline(id), Expect::Anything, timeline)?).await?;
    let plan = app.store.plan(id, generation).await.map_err(JournalError::Unavailable)?;
    let plan = plan.ok_or(JournalError::Conflict { key })?;
    let mut jobs = JobRecord::of_plan(id, generation, &plan, app.now());
    place.assign(&plan, &mut jobs);
    add_jobs(app, &jobs).await
}

/// Writes jobs, unless an earlier call with the same list has done so.
pub(crate) async fn add_jobs(app: &Library, jobs: &[JobRecord]) -> Result<(), JournalError> {
    for batch in jobs.chunks(CHANGE_OPS_MAX) {
        let change = batch.iter().try_fold(Change::new(), |change, job| change.put(job.key(), Expect::Absent, job))?;
        commit_unless_present(app, change).await?;
    }
    Ok(())
}

async fn commit_unless_present(app: &Library, change: Change) -> Result<(), JournalError> {
    match app.journal.commit(change).await {
        Err(JournalError::Conflict { .. }) => Ok(()),
        ended => ended.map(drop),
    }
}

/// Moves the jobs that let a waiting video play to the front of the queue.
pub(super) async fn bring_forward(app: &Library, video: &VideoRecord, plan: &Plan) -> Result<(), ApiError> {
    let poster = RecordKey::job(video.id, video.generation, &JobKind::Poster.to_string());
    let poster = app.store.get::<JobRecord>(&poster).await?;
    // The poster has a head start whenever its video has one.
    if poster.is_none_or(|job| job.value.priority < JobRecord::BEGINNING_PRIORITY_END) {
        return Ok(());
    }
    let awaited = JobRecord::of_plan(video.id, video.generation, plan, app.now());
    let mut change = None;
    for first in awaited.iter().filter(|job| is_awaited_by_viewer(plan, job.kind)).take(CHANGE_OPS_MAX) {
        if let Some(Stored { value: job, revision }) = app.store.get::<JobRecord>(&first.key()).await?
            && job.state == JobState::Waiting
            && job.priority > first.priority
        {
            let job = JobRecord { priority: first.priority, ..job };
            change = Some(change.unwrap_or_else(Change::new).put(job.key(), Expect::At(revision), &job)?);
        }
    }
    if let Some(change) = change {
        app.journal.commit(change).await?;
    }
    Ok(())
}

/// Deletes those jobs of a generation that their video does not need. Workers lose their leases on them.
pub(crate) async fn delete_jobs(app: &Library, id: VideoId, generation: Generation) -> Result<(), JournalError> {
    // The video is read last, so it knows every job here.
    let mut jobs = app.store.jobs_of(id, generation).await.map_err(JournalError::Unavailable)?;
    if !jobs.is_empty()
        && let Some(video) = app.store.video(id).await.map_err(JournalError::Unavailable)?
    {
        jobs.retain(|(_, job)| !video.value.needs(&job.value));
    }
    for batch in jobs.chunks(CHANGE_OPS_MAX) {
        let delete = |change: Change, (key, _): &JobRow| change.delete(key.clone(), Expect::Anything);
        app.journal.commit(batch.iter().fold(Change::new(), delete)).await?;
    }
    Ok(())
}
