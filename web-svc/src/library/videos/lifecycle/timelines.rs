//! Stores and reads the timeline of a video.
//!
//! It begins in the commit of the plan, or in that of a replacement. Later notes have commits of their own, so that they
//! never make the work fail.

use jiff::Timestamp;
use triton_api::{
    Generation, VideoId,
    rest::video::{VideoState, work_timeline::WorkTimeline},
};
use triton_http::monitoring::trace;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, decide},
    store::{Store, StoreError},
};
use triton_records::{JobRecord, RecordKey, TimelineRecord, UploadRecord, VideoRecord};

use crate::library::Library;

pub(crate) async fn view(store: &Store, video: &VideoRecord) -> Result<WorkTimeline, StoreError> {
    let record = read(store, video.id).await.filter(|record| is_current(video, record.generation));
    let mut record = record.unwrap_or_else(|| TimelineRecord::new(video.generation, None, store.now()));
    if video.state == VideoState::Uploading
        && let Some(upload) = store.get::<UploadRecord>(&RecordKey::upload(video.id)).await?
    {
        record.traceparent = upload.value.traceparent;
    }
    let jobs = jobs(store, video.id, video.generation).await?;
    let trace_id = record.traceparent.as_deref().and_then(trace::id_of);
    Ok(WorkTimeline { trace_id, ..record.view(video, &jobs, store.now()) })
}

/// The `traceparent` for the work on a generation.
pub(crate) async fn trace_of(store: &Store, id: VideoId, generation: Generation) -> Option<String> {
    read(store, id).await.filter(|record| record.generation == generation)?.traceparent
}

/// A timeline that begins with this upload, in the current trace.
pub(crate) fn of_upload(
    app: &Library,
    upload: &VideoRecord,
    generation: Generation,
    until: Timestamp,
) -> TimelineRecord {
    let mut record = TimelineRecord::new(generation, trace::current(), until);
    record.add_step(TimelineRecord::UPLOAD, app.membership.own_machine(), upload.created_at..until);
    record
}

/// The timeline of the next generation, which this process has planned `since` that time.
pub(super) async fn with_plan(app: &Library, video: &VideoRecord, since: Timestamp) -> TimelineRecord {
    let generation = video.next_generation();
    let current = trace::current();
    let trace_id = |traceparent: &Option<String>| traceparent.as_deref().and_then(trace::id_of);
    let mut record = match read(&app.store, video.id).await {
        _ if video.state == VideoState::Uploading => of_upload(app, video, generation, since),
        Some(record) if record.generation == generation => record,
        // A job has failed, and tries another plan.
        Some(record) if !record.has_ended() && trace_id(&record.traceparent) == trace_id(&current) => record,
        _ => TimelineRecord::new(generation, current, since),
    };
    record.generation = generation;
    record.add_step(TimelineRecord::PLAN, app.membership.own_machine(), since..app.now());
    record
}

/// Notes that the running attempt of a job has failed.
pub(crate) async fn note_failure(store: &Store, journal: &dyn Journal, job: &JobRecord, error: &str) {
    let machine = || job.last_attempt().and_then(|attempt| attempt.machine.clone());
    let add = |record: &mut TimelineRecord| record.add_failure(job.kind.label(), machine(), error, store.now());
    note(store, journal, job.video_id, job.generation, &add).await;
}

/// Notes that this process could not plan the next generation.
pub(super) async fn note_failed_plan(app: &Library, video: &VideoRecord, error: &str) {
    let add = |record: &mut TimelineRecord| {
        record.add_failure(TimelineRecord::PLAN, app.membership.own_machine(), error, app.now());
    };
    note(&app.store, &*app.journal, video.id, video.next_generation(), &add).await;
}

/// Keeps the steps of a generation after this job has published it, or has failed it.
pub(crate) async fn note_end(app: &Library, last: &JobRecord) {
    let Ok(jobs) = jobs(&app.store, last.video_id, last.generation).await else { return };
    let keep = |record: &mut TimelineRecord| record.keep_steps(&jobs, app.now());
    note(&app.store, &*app.journal, last.video_id, last.generation, &keep).await;
}

/// Edits the timeline, unless the video is gone or has left this generation.
pub(crate) async fn note(
    store: &Store,
    journal: &dyn Journal,
    id: VideoId,
    generation: Generation,
    edit: &(dyn Fn(&mut TimelineRecord) + Sync),
) {
    let noted = decide(journal, || async {
        let key = RecordKey::timeline(id);
        let stored = store.get::<TimelineRecord>(&key).await.map_err(JournalError::Unavailable)?;
        let video = store.video(id).await.map_err(JournalError::Unavailable)?;
        if video.is_none_or(|video| !is_current(&video.value, generation)) {
            return Ok::<_, JournalError>(((), None));
        }
        let expected = stored.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let mut record = match stored.map(|stored| stored.value) {
            Some(record) if record.generation == generation => record,
            Some(record) if record.generation > generation && !record.has_ended() => return Ok(((), None)),
            _ => TimelineRecord::new(generation, trace::current(), store.now()),
        };
        edit(&mut record);
        Ok(((), Some(Change::new().put(key, expected, &record)?)))
    });
    if let Err(error) = Box::pin(noted).await {
        tracing::warn!(video.id = %id, %error, "cannot add to the timeline of a video");
    }
}

/// A video that waits for its plan already has the timeline of its next generation.
fn is_current(video: &VideoRecord, generation: Generation) -> bool {
    generation == video.generation || generation == video.next_generation()
}

/// An unreadable timeline counts as none.
async fn read(store: &Store, id: VideoId) -> Option<TimelineRecord> {
    Some(store.get(&RecordKey::timeline(id)).await.ok()??.value)
}

async fn jobs(store: &Store, id: VideoId, generation: Generation) -> Result<Vec<JobRecord>, StoreError> {
    Ok(store.jobs_of(id, generation).await?.into_iter().map(|(_, job)| job.value).collect())
}
