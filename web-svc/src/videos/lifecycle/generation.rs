//! The generations of a video: each one is a plan and the jobs that encode it.

use tracing::Instrument as _;
use triton_api::{Generation, ProblemType, VideoId, rest::video::VideoState};
use triton_http::ApiError;
use triton_media::Plan;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, JournalError, RecordKey, decide},
    records::{JobRecord, VideoRecord},
    store::{JobRow, Stored},
};

use crate::{
    access::{Manage, Permit},
    app::App,
    uploads::UploadError,
    videos::find,
};

/// Creates the next generation of a video: its plan, its jobs, and the video's state `queued`. `before` is the record
/// that was read before the file was checked. `complete` adds the details that the record of a new upload still lacks.
///
/// A long video has more jobs than fit into one change, so this happens in three steps. First the generation is
/// reserved, which only one caller can do. Then the plan and the jobs are written; no worker leases them yet,
/// because the video is not queued. Finally the video's state changes. If the video was deleted in the meantime, the
/// plan and the jobs are removed. Other changes of the video, such as a new title, are kept.
pub(crate) async fn create(
    app: &App,
    before: &VideoRecord,
    complete: impl Fn(&mut VideoRecord),
    plan: &Plan,
) -> Result<VideoRecord, JournalError> {
    let generation = before.next_generation();
    let reserved = advance(app, before, |record| {
        complete(record);
        record.generation = generation;
    })
    .await?;
    let created = create_jobs(app, &reserved, plan).await;
    // Only a conflict proves that nothing was committed. It means that the video was deleted or changed.
    if let Err(JournalError::Conflict { .. }) = created {
        discard(app, before.id, generation).await?;
    }
    created
}

async fn create_jobs(app: &App, reserved: &VideoRecord, plan: &Plan) -> Result<VideoRecord, JournalError> {
    write_jobs(app, reserved.id, reserved.generation, plan, Expect::Anything).await?;
    advance(app, reserved, |record| {
        record.state = VideoState::Queued;
        record.reason = None;
        record.cause = None;
        record.receiving_process = None;
    })
    .await
}

/// Changes the latest record of a video, unless the video was deleted or processed since `before`.
async fn advance(
    app: &App,
    before: &VideoRecord,
    change: impl Fn(&mut VideoRecord),
) -> Result<VideoRecord, JournalError> {
    let key = RecordKey::video(before.id);
    let progress = |video: &VideoRecord| (video.state, video.generation, video.deleted_at);
    decide(&*app.journal, || async {
        let video = app.store.video(before.id).await.map_err(JournalError::Unavailable)?;
        let Some(Stored { value: mut record, revision }) =
            video.filter(|video| progress(&video.value) == progress(before))
        else {
            return Err(JournalError::Conflict { key: key.clone() });
        };
        change(&mut record);
        let change = Change::new().put(key.clone(), Expect::At(revision), &record)?;
        Ok((record, Some(change)))
    })
    .await
}

/// Encodes a failed video again, from the stored original. The work continues if the client disconnects, because the
/// check of a long file can take minutes.
pub(crate) async fn retry(app: &App, permit: &Permit<Manage>) -> Result<VideoRecord, ApiError> {
    let lock = app.uploads.lock_check(permit.id()).await;
    let work = Box::pin(retry_now(app.clone(), permit.id()));
    let locked = async move {
        let _lock = lock;
        work.await
    };
    app.uploads.tasks.spawn(locked.in_current_span()).await.map_err(ApiError::internal)?
}

async fn retry_now(app: App, id: VideoId) -> Result<VideoRecord, ApiError> {
    let record = find(&app, id).await?.value;
    if record.state != VideoState::Failed {
        let detail = "Only failed videos can be processed again, and this one has not failed.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    if record.cuts.is_some() || record.replacement.is_some() {
        return Ok(super::retry(&app, id).await?.value);
    }
    let source = app.sources.open(record.file_id(), record.original.len_bytes);
    let info = app.pipeline.probe(source.source(), &app.shutdown).await.map_err(UploadError::from)?;
    let plan = Box::pin(app.pipeline.plan(info, source.source(), &app.shutdown)).await.map_err(UploadError::from)?;
    // Encode everything, because the failure may have come from copying the source's video track.
    Ok(create(&app, &record, |_| {}, &plan.without_passthrough()).await?)
}

/// Writes the plan and jobs of a generation before the video switches to it, so that no worker leases them yet.
/// Existing records are kept: a concurrent caller, or one before a crash, writes the same ones.
pub(crate) async fn prepare(app: &App, id: VideoId, generation: Generation, plan: &Plan) -> Result<(), JournalError> {
    write_jobs(app, id, generation, plan, Expect::Absent).await
}

/// Removes the plan and jobs of a generation that was never queued.
pub(crate) async fn discard(app: &App, id: VideoId, generation: Generation) -> Result<(), JournalError> {
    app.journal.commit(Change::new().delete(RecordKey::plan(id, generation), Expect::Anything)).await?;
    delete_jobs(app, id, generation).await
}

/// Writes the plan and jobs. With `Expect::Absent`, existing records are kept.
async fn write_jobs(
    app: &App,
    id: VideoId,
    generation: Generation,
    plan: &Plan,
    expect: Expect,
) -> Result<(), JournalError> {
    let commit = async |change| match app.journal.commit(change).await {
        Err(JournalError::Conflict { .. }) if expect == Expect::Absent => Ok(()),
        ended => ended.map(drop),
    };
    commit(Change::new().put(RecordKey::plan(id, generation), expect, plan)?).await?;
    for batch in JobRecord::of_plan(id, generation, plan).chunks(CHANGE_OPS_MAX) {
        let mut change = Change::new();
        for job in batch {
            change = change.put(job.key(), expect, job)?;
        }
        commit(change).await?;
    }
    Ok(())
}

/// Deletes the jobs of a generation. Workers lose their leases on them.
pub(crate) async fn delete_jobs(app: &App, id: VideoId, generation: Generation) -> Result<(), JournalError> {
    let jobs = app.store.jobs_of(id, generation).await.map_err(JournalError::Unavailable)?;
    for batch in jobs.chunks(CHANGE_OPS_MAX) {
        let delete = |change: Change, (key, _): &JobRow| change.delete(key.clone(), Expect::Anything);
        app.journal.commit(batch.iter().fold(Change::new(), delete)).await?;
    }
    Ok(())
}
