//! Runs one job from lease to commit.

use std::sync::Arc;

use tracing::Instrument as _;
use triton_http::monitoring::trace::Operation;
use triton_media::PipelineError;
use triton_metadata::journal::Change;
use triton_records::{JobKind, JobRecord};

use super::{
    WorkError, deferred_job, early_job, encode_job,
    job_failure::failed,
    lease::Leased,
    publish::{self, publish, publish_extra},
    slides_job, speech_job, stills_job,
};
use crate::{ingest::Ingest, library::videos::lifecycle::timelines};

/// Runs a leased job and commits its outcome. Returns true if it failed because of this machine or full storage.
pub(super) async fn run(app: Ingest, leased: Arc<Leased>) -> bool {
    let job = &leased.job;
    let stored = timelines::trace_of(&app.store, job.video_id, job.generation).await;
    let mut operation = Operation::job(job.kind.label(), &job.id(), job.video_id, stored.as_deref());
    let span = operation.span();
    async {
        let started = std::time::Instant::now();
        let outcome = {
            // Cancel safe: if this interrupts a renewal during its commit, the next write of the lease catches up.
            tokio::select! {
                outcome = work(&app, &leased) => outcome,
                () = leased.keep_renewed(&app) => Err(WorkError::LeaseLost),
            }
        };
        let (kind, seconds) = (leased.job.kind.label(), started.elapsed().as_secs_f64());
        let label = match &outcome {
            Ok(()) => "done",
            Err(error) if error.is_cancelled() => "cancelled",
            Err(_) => "failed",
        };
        metrics::counter!("triton_jobs_total", "kind" => kind, "outcome" => label).increment(1);
        metrics::histogram!("triton_job_duration_seconds", "kind" => kind).record(seconds);
        tracing::info!(kind, seconds, outcome = label, "job ended");
        match outcome {
            Ok(()) => {
                let is_head = leased.job.kind.early_piece().is_some_and(|piece| piece.first == 1);
                if leased.job.kind.rules().is_needed || is_head {
                    publish::publish_beginning(&app, &leased).await;
                }
                note_success(&app, job).await;
                false
            }
            Err(error) => {
                if !error.is_cancelled() {
                    operation.fail();
                }
                record_failure(&app, &leased, &error).await;
                // A job without a slot must not keep videos from theirs.
                error.blames_machines() && !leased.job.kind.rules().yields && leased.job.kind.early_piece().is_none()
            }
        }
    }
    .instrument(span)
    .await
}

/// Other jobs keep their times in their own records until the video is published.
async fn note_success(app: &Ingest, job: &JobRecord) {
    if matches!(job.kind, JobKind::Finalize | JobKind::FinalizeExtra) {
        timelines::note_end(app, job).await;
    } else if job.kind.rules().yields {
        timelines::note(&app.store, &*app.journal, job.video_id, job.generation, &|record| {
            record.add_finished(job, app.now());
        })
        .await;
    }
}

async fn record_failure(app: &Ingest, leased: &Leased, error: &WorkError) {
    let has_yielded = matches!(error, WorkError::Pipeline(PipelineError::Cancelled));
    let ended = if app.shutdown.is_cancelled() || has_yielded {
        leased.release(app).await
    } else if error.is_cancelled() {
        return;
    } else {
        failed(app, leased, error).await
    };
    if let Err(error) = ended {
        tracing::warn!(%error, "cannot record the failure of a job; it will be retried when its lease expires");
    }
}

async fn work(app: &Ingest, leased: &Leased) -> Result<(), WorkError> {
    let job = &leased.job;
    if job.lost_leases >= JobRecord::LOST_LEASES_MAX {
        return Err(WorkError::CrashesWorkers);
    }
    let video = app.store.video(job.video_id).await?.ok_or(WorkError::Gone)?;
    let plan = app.store.plan(job.video_id, job.generation).await?.ok_or(WorkError::Gone)?;
    if matches!(job.kind, JobKind::Deferred { .. } | JobKind::FinalizeDeferred) && !video.value.needs(job) {
        return leased.delete(app, Change::new()).await;
    }
    let file = video.value.file_of(job.generation);
    let opened = app.sources.open(file.id(job.video_id), file.len_bytes);
    let source = opened.source();
    let result = match job.kind {
        JobKind::Chunk { index } => encode_job::video_chunk(app, leased, &plan, source, index).await,
        JobKind::Extra { index } => encode_job::extra_chunk(app, leased, &plan, source, index).await,
        JobKind::Deferred { index } => Box::pin(deferred_job::chunk(app, leased, &plan, source, index)).await,
        JobKind::FinalizeDeferred => return Box::pin(deferred_job::finish(app, leased, &plan, source)).await,
        JobKind::Audio { index } => encode_job::audio_track(app, leased, &plan, source, index).await,
        JobKind::Early(piece) => Box::pin(early_job::make(app, leased, &plan, source, piece)).await,
        JobKind::Poster => stills_job::make(app, leased, &plan, source).await,
        JobKind::Finalize => return Box::pin(publish(app, leased, &plan, source)).await,
        JobKind::FinalizeExtra => return publish_extra(app, leased).await,
        JobKind::Speech(piece) => return Box::pin(speech_job::run(app, leased, piece)).await,
        JobKind::Slides(piece) => return Box::pin(slides_job::run(app, leased, &video.value, piece)).await,
    };
    let result = result.map_err(|error| match error {
        WorkError::Pipeline(_) if source.is_away() && !error.is_cancelled() => WorkError::SourceUnavailable,
        other => other,
    })?;
    leased.finish(app, Change::new(), result).await
}
