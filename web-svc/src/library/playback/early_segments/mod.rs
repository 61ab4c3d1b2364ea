//! Finds a segment of an early rendition. If nobody has asked for it yet, this orders a job and waits until a worker has made it.
//!
//! The records of the jobs say which segments exist or are on their way. A new job is committed only if no job has appeared
//! that could overlap it. So every segment is made once, whichever web services its viewers use.

pub(crate) mod unstored;

use std::time::Duration;

use tokio::time::{sleep, timeout};
use triton_api::{Generation, ProblemType, RecordKind, VideoId, rest::job::JobState};
use triton_http::ApiError;
use triton_media::{EarlyPiece, EarlyTrack, RenditionName};
use triton_metadata::{
    journal::{Change, Expect, JournalError, Revision},
    store::wait_for_change,
};
use triton_records::{JobKind, JobRecord, RecordKey, VideoRecord};

use crate::library::{Library, videos::find};

/// The longest wait of a request. Some players skip a segment after an error, so it is generous.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(120);
/// The longest pause between two looks at the jobs. A job can begin to fit when another worker joins.
const LOOK_INTERVAL: Duration = Duration::from_secs(2);
/// All videos together may queue this many times the jobs of one track. Further ones could not be played in time.
const QUEUE_FACTOR: u64 = 6;

/// A segment that a player has asked for.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Wanted {
    pub(crate) id: VideoId,
    pub(crate) generation: Generation,
    pub(crate) track: EarlyTrack,
    pub(crate) number: u32,
}

/// The state of a segment before a look has ordered anything.
enum Found {
    In(RenditionName),
    /// A job will make it.
    Job,
    Nothing,
    /// No job can be written, or no segment.
    Unstorable,
}

/// Returns the rendition that has the segment: the early one, or for audio perhaps the final one. `None` if no job can
/// store it now.
///
/// # Errors
/// 404 if the video has no such segment, and 503 if the queue is full, or if its job has given up or takes longer than
/// [`WAIT_MAX`].
///
/// # Cancel safety
/// A job that has been ordered stays.
pub(crate) async fn rendition_with(app: &Library, wanted: Wanted) -> Result<Option<RenditionName>, ApiError> {
    let mut changes = app.store.subscribe();
    let is_of_video = |key: &RecordKey| {
        matches!(key.kind(), RecordKind::Job | RecordKind::Video) && key.video_id() == Some(wanted.id)
    };
    let wait = async {
        let mut has_had_job = false;
        loop {
            match look(app, wanted, has_had_job).await? {
                Found::In(rendition) => return Ok(Some(rendition)),
                Found::Unstorable => return Ok(None),
                Found::Job => has_had_job = true,
                Found::Nothing => {}
            }
            // Cancel safe: a broadcast receiver and a timer.
            tokio::select! {
                () = wait_for_change(&mut changes, is_of_video) => {}
                () = sleep(LOOK_INTERVAL) => {}
            }
        }
    };
    let outcome = app.shutdown.run_until_cancelled(timeout(WAIT_MAX, wait)).await;
    outcome.and_then(Result::ok).unwrap_or_else(|| Err(not_encoded()))
}

fn not_encoded() -> ApiError {
    ApiError::new(ProblemType::Unavailable, "This part of the video is not encoded yet. Try again in a while.")
}

fn too_many() -> ApiError {
    ApiError::busy("The server is encoding too many videos for their viewers. Try again in a while.")
        .with_retry_after_seconds(10)
}

fn no_segment() -> ApiError {
    ApiError::not_found("The video has no such segment.")
}

/// Like [`rendition_with`], but without waiting.
async fn look(app: &Library, wanted: Wanted, has_had_job: bool) -> Result<Found, ApiError> {
    let Wanted { id, generation, track, number } = wanted;
    let video = find(app, id).await?;
    let is_open = video.value.early_generation() == Some(generation);
    let widest = EarlyPiece { track, first: number, count: EarlyPiece::COUNT_MAX };
    // A piece that ends right before the segment decides the length of the next one.
    let firsts = widest.rivals().start - 1..widest.rivals().end;
    let jobs = if is_open { app.store.early_jobs_from(id, generation, track, firsts).await? } else { Vec::new() };
    let job = jobs.iter().find(|job| job.kind.early_piece().is_some_and(|piece| piece.numbers().contains(&number)));
    if job.is_some_and(|job| job.has_segment(number)) {
        return Ok(Found::In(track.rendition()));
    }
    if has_final_audio(app, &video.value, wanted).await? {
        return Ok(track.final_rendition().map_or(Found::Nothing, Found::In));
    }
    match job {
        _ if !is_open => Err(ApiError::not_found("The video has changed. Load it again.")),
        // The job has given up. Only the ladder can still bring this part.
        Some(job) if job.state == JobState::Done && track == EarlyTrack::Video => Err(not_encoded()),
        _ if app.journal.obstacle().is_some() || app.store.has_stalled_early_jobs(Some(id)).await? => {
            Ok(Found::Unstorable)
        }
        Some(_) => Ok(Found::Job),
        None => order(app, wanted, video.revision, &jobs, has_had_job).await,
    }
}

async fn has_final_audio(app: &Library, video: &VideoRecord, wanted: Wanted) -> Result<bool, ApiError> {
    let EarlyTrack::Audio(position) = wanted.track else { return Ok(false) };
    if video.publication(wanted.generation).is_some() {
        return Ok(true);
    }
    let name = JobKind::Audio { index: position.into() }.to_string();
    let job = app.store.get::<JobRecord>(&RecordKey::job(wanted.id, wanted.generation, &name)).await?;
    Ok(job.is_some_and(|job| job.value.has_segment(wanted.number)))
}

/// Commits the job for a piece that begins with the segment. `near` are the jobs around it, and `video` is the revision of the
/// video, which still accepts such jobs.
async fn order(
    app: &Library,
    wanted: Wanted,
    video: Revision,
    near: &[JobRecord],
    has_lost_job: bool,
) -> Result<Found, ApiError> {
    let Wanted { id, generation, track, number } = wanted;
    let segments = app.store.plan(id, generation).await?.map_or(0, |plan| plan.early_segments(track));
    if number > segments {
        return Err(no_segment());
    }
    // Further requests wait without a job, so those that players give up cause no work.
    let open_jobs = app.store.open_early_jobs(id, generation, track).await?;
    if open_jobs >= open_jobs_max(app) {
        return Ok(Found::Nothing);
    }
    if app.store.awaited_early_jobs().await? >= QUEUE_FACTOR * open_jobs_max(app) {
        if app.store.has_stalled_early_jobs(None).await? {
            return Ok(Found::Unstorable);
        }
        return if open_jobs > 0 || has_lost_job { Ok(Found::Nothing) } else { Err(too_many()) };
    }
    let others: Vec<_> = near.iter().filter_map(|job| job.kind.early_piece()).collect();
    let piece = EarlyPiece::starting_at(track, number, segments, &others);
    // Another viewer's jump has ended the job. The next jump could do that to a long piece again.
    let piece = if has_lost_job { piece.shortened() } else { piece };
    let job = JobRecord::new(id, generation, JobKind::Early(piece), JobRecord::VIEWER_PRIORITY, app.now());
    let mut change = Change::new().require(RecordKey::video(id), Expect::At(video));
    let is_unknown = |first: &u32| *first != number && others.iter().all(|other| other.first != *first);
    for first in piece.rivals().filter(is_unknown) {
        let rival = JobKind::Early(EarlyPiece { first, ..piece });
        change = change.require(RecordKey::job(id, generation, &rival.to_string()), Expect::Absent);
    }
    match app.journal.commit(change.put(job.key(), Expect::Absent, &job)?).await {
        // The change that was faster wakes the caller.
        Ok(_) | Err(JournalError::Conflict { .. }) => Ok(Found::Nothing),
        Err(error) if error.is_outage() => Ok(Found::Unstorable),
        Err(error) => Err(error.into()),
    }
}

/// The most unfinished jobs of one track: one more than all workers have slots.
fn open_jobs_max(app: &Library) -> u64 {
    app.membership.processes().iter().map(|process| u64::from(process.slots)).sum::<u64>() + 1
}
