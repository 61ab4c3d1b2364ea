//! Handles a failed attempt: schedules a retry, or fails the video with a reason that its uploader understands.
//!
//! A failure does not count if its cause is the worker's machine, full storage, or an outage of the storage or the
//! metadata. Such a job is retried without a limit. If another plan avoids the failure, a new generation begins with it.

use std::time::Duration;

use jiff::SignedDuration;
use triton_api::rest::{
    job::JobState,
    video::{FailureCause, VideoState},
};
use triton_http::{background::jittered, error_chain};
use triton_media::{PipelineError, Plan};
use triton_metadata::journal::{Change, JournalError};
use triton_records::{Event, JobKind, JobRecord, VideoRecord};

use super::{WorkError, deferred_job, lease::Leased, slides_job, speech_job};
use crate::{
    ingest::Ingest,
    library::videos::lifecycle::{Commit, generation, losses, timelines},
};

/// The pause after the first attempt. It doubles with each further one.
const BACKOFF: Duration = Duration::from_secs(2);
/// The pause while the storage nodes or the database are unavailable.
const OUTAGE_PAUSE: Duration = Duration::from_secs(8);

/// Records a failed attempt.
pub(super) async fn failed(app: &Ingest, leased: &Leased, error: &WorkError) -> Result<(), WorkError> {
    let failures = leased.job.failures;
    tracing::warn!(cause = error_chain(error), earlier_failures = failures, "an attempt failed");
    if let WorkError::Journal(JournalError::Conflict { .. }) = error {
        return retry(app, leased, failures, Duration::ZERO, "the video was changed at the same moment").await;
    }
    if let WorkError::Journal(_) | WorkError::Store(_) = error {
        return retry(app, leased, failures, OUTAGE_PAUSE, "the metadata cannot be written or read").await;
    }
    timelines::note_failure(&app.store, &*app.journal, &leased.job, &error_chain(error)).await;
    if error.is_storage_outage() {
        return retry(app, leased, failures, OUTAGE_PAUSE, "the storage nodes do not answer").await;
    }
    if error.blames_machines() {
        // Such failures are not counted, but leases are.
        let attempts = u32::try_from(leased.job.leases).unwrap_or(u32::MAX);
        return retry(app, leased, failures, pause_after(attempts), &error_chain(error)).await;
    }
    let failures = failures + 1;
    let error = if Box::pin(has_lost_source(app, &leased.job)).await? { &WorkError::LostOriginal } else { error };
    // Retry once, because a broken connection can look like a damaged source.
    if let WorkError::Pipeline(error) = error
        && (failures > 1 || matches!(error, PipelineError::SeekFailed(_)))
        && let Some(plan) = app.store.plan(leased.job.video_id, leased.job.generation).await?
        && let Some(plan) = error.avoiding_plan(plan)
    {
        return Box::pin(begin_again(app, leased, &plan, &error.to_string())).await;
    }
    if error.is_permanent() || failures >= JobRecord::FAILED_ATTEMPTS_MAX {
        return match leased.job.kind {
            kind if kind.rules().is_needed => fail_video(app, leased, error).await,
            JobKind::Speech(piece) => speech_job::give_up(app, leased, piece).await,
            JobKind::Slides(piece) => Box::pin(slides_job::give_up(app, leased, piece)).await,
            _ => skip(app, leased, &error_chain(error)).await,
        };
    }
    retry(app, leased, failures, pause_after(failures), &error_chain(error)).await
}

/// Returns true if the storage has lost the file that the job reads.
async fn has_lost_source(app: &Ingest, job: &JobRecord) -> Result<bool, WorkError> {
    let find = async || app.store.video(job.video_id).await?.map(|video| video.value).ok_or(WorkError::Gone);
    losses::check::<WorkError>(app, &find().await?, &|key| VideoRecord::part_number(key).is_some()).await?;
    let video = find().await?;
    // Captions and slides come from the renditions.
    Ok(video.has_lost_file(video.file_of(job.generation))
        && !matches!(job.kind, JobKind::Speech(_) | JobKind::Slides(_)))
}

/// The pause after a number of attempts: at most 64 seconds.
pub fn pause_after(attempts: u32) -> Duration {
    BACKOFF * 2_u32.pow(attempts.clamp(1, 6) - 1)
}

async fn retry(
    app: &Ingest,
    leased: &Leased,
    failures: u32,
    pause: Duration,
    last_error: &str,
) -> Result<(), WorkError> {
    let pause = SignedDuration::try_from(jittered(pause)).unwrap_or(SignedDuration::ZERO);
    leased
        .write(app, Change::new(), |job| {
            job.state = JobState::Waiting;
            job.lease = None;
            job.failures = failures;
            job.progress = 0.0;
            job.not_before = app.now() + pause;
            job.last_error = Some(last_error.to_owned());
        })
        .await
}

/// Ends a job that the video does not need, without a result. Manifests list only complete renditions, so they omit an
/// extra one with this gap.
async fn skip(app: &Ingest, leased: &Leased, last_error: &str) -> Result<(), WorkError> {
    if Box::pin(deferred_job::give_up(app, &leased.job)).await? {
        tracing::warn!(last_error, "the video cannot go on with its plan, and is encoded again");
        // Only early jobs remain, because their generation plays meanwhile.
        if leased.job.kind.early_piece().is_none() {
            return Ok(());
        }
    } else {
        tracing::error!(last_error, "the job gives up, and the video goes without its result");
    }
    leased
        .write(app, Change::new(), |job| {
            job.state = JobState::Done;
            job.lease = None;
            job.failures += 1;
            job.last_error = Some(last_error.to_owned());
        })
        .await
}

/// Marks the video as failed, deletes all its jobs and schedules their output for deletion.
async fn fail_video(app: &Ingest, leased: &Leased, error: &WorkError) -> Result<(), WorkError> {
    let (cause, reason) = explain(error);
    let video = app.store.video(leased.job.video_id).await?.ok_or(WorkError::Gone)?;
    let mut failed = video.value.clone();
    failed.apply(Event::Failed(leased.job.generation, cause, reason.clone()), app.now())?;
    let (commit, change) = Commit::prepare::<WorkError>(app, video, failed).await?;
    // If a crash prevents the deletion of the jobs, no worker leases this one again.
    leased
        .write(app, change, |job| {
            job.state = JobState::Failed;
            job.lease = None;
            job.failures += 1;
            job.took_ms = leased.elapsed_ms();
            job.last_error = Some(reason);
        })
        .await?;
    timelines::note_end(app, &leased.job).await;
    commit.follow_up().await;
    Ok(())
}

/// Starts a new generation with a plan that avoids the error, and drops this one. If anything fails before that, this job
/// still exists and is retried.
pub(super) async fn begin_again(app: &Ingest, leased: &Leased, plan: &Plan, error: &str) -> Result<(), WorkError> {
    let video = app.store.video(leased.job.video_id).await?;
    let video = video.filter(|video| video.value.needs(&leased.job)).ok_or(WorkError::Gone)?;
    // The plan of a generation that plays on request does not fit the file that replaces it.
    if video.value.state == VideoState::Ready || leased.job.generation != video.value.generation {
        return skip(app, leased, error).await;
    }
    generation::begin::<WorkError>(app, &video.value, plan, app.now(), leased.job.is_bulk(), |_| Ok(())).await?;
    tracing::info!(%error, "the video is encoded again with another plan");
    Ok(())
}

/// Describes the failure to the person who uploaded the video. Only faults of the source are described in detail: the
/// operator finds all other causes in the log.
fn explain(error: &WorkError) -> (FailureCause, String) {
    match error {
        WorkError::Pipeline(PipelineError::Source(_)) | WorkError::Empty | WorkError::LostOriginal => {
            (FailureCause::File, error.to_string())
        }
        _ => {
            let reason = "The video could not be processed on this server. Try again. If it fails again, ask the \
                          operator to search the log for the cause.";
            (FailureCause::Server, reason.to_owned())
        }
    }
}
