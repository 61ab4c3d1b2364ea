//! Encoding jobs: one chunk of the video track, or one audio track. Segments go to the ring, their sizes to the job
//! record.

use std::time::Instant;

use bytes::Bytes;
use futures_util::{FutureExt, StreamExt, TryStreamExt, stream};
use tokio::sync::Mutex;
use triton_api::{
    BlobKey, VideoId,
    rest::{job::JobState, storage::BLOB_BYTES_MAX},
};
use triton_media::{Encoded, INIT_FILE, Plan, RenditionOutput, Segment, SoundVerdict, Source, Track, segment_file};
use triton_metadata::journal::Change;
use triton_records::{Encoding, JobKind, JobRecord, JobResult, VideoRecord};
use triton_ring::{Excerpt, RingError};

use super::{WorkError, cut_job, job_failure::begin_again, lease::Leased, publish};
use crate::{ingest::Ingest, library::playback::original};

/// Segments written to the ring at the same time. Bounds a job's memory.
const SEGMENTS_IN_FLIGHT: usize = 4;
/// The number of segments that a running audio job may list at first: half an hour. Every renewal of the lease rewrites
/// the list, so it only stays well ahead of a viewer, and grows by one segment a second. The result lists all segments.
const EARLY_AUDIO_SEGMENTS: u64 = 450;

pub(super) async fn video_chunk(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    index: u32,
) -> Result<Option<JobResult>, WorkError> {
    if plan.cut.is_some() {
        return store(app, leased, &cut_job::chunk(app, leased, plan, source, index, false).await?, None).await;
    }
    let report = reporter(leased);
    let encoded = app.pipeline.encode_chunk(plan, index, source, &app.work_dir, report, &leased.cancel).await?;
    store(app, leased, &encoded, excerpts_of(plan, source)).await
}

/// Encodes a chunk of the extra renditions (AV1), which are not part of the ladder.
pub(super) async fn extra_chunk(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    index: u32,
) -> Result<Option<JobResult>, WorkError> {
    let jobs = app.store.jobs_of(leased.job.video_id, leased.job.generation).await?;
    let has_no_output = |job: &JobRecord| {
        let is_extra = matches!(job.kind, JobKind::Extra { .. });
        is_extra && job.state == JobState::Done && job.result.is_none()
    };
    if jobs.iter().any(|(_, job)| has_no_output(&job.value)) {
        // Manifests list only complete renditions. One part is missing already, so this one would never be used.
        return Ok(None);
    }
    if plan.cut.is_some() {
        return store(app, leased, &cut_job::chunk(app, leased, plan, source, index, true).await?, None).await;
    }
    let report = reporter(leased);
    let encoded = app.pipeline.encode_extra(plan, index, source, &app.work_dir, report, &leased.cancel).await?;
    store(app, leased, &encoded, None).await
}

/// Encodes an audio track. Viewers can play its beginning while the rest is being encoded.
pub(super) async fn audio_track(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    index: u32,
) -> Result<Option<JobResult>, WorkError> {
    let report = reporter(leased);
    let position = usize::try_from(index).map_err(|_| WorkError::Gone)?;
    let (encoding, began) = (Mutex::new(Encoding::default()), Instant::now());
    let store_part = |output: RenditionOutput| {
        let encoding = &encoding;
        async move {
            let track = store_output(app, leased, &output, None).await?;
            let mut encoding = encoding.lock().await;
            encoding.append(track);
            let listed_max = usize::try_from(EARLY_AUDIO_SEGMENTS + began.elapsed().as_secs()).unwrap_or(usize::MAX);
            record_encoding(app, leased, encoding.beginning(listed_max)).await
        }
        .boxed()
    };
    match app.pipeline.encode_audio(plan, position, source, &app.work_dir, report, store_part, &leased.cancel).await? {
        SoundVerdict::Fits(notices) => Ok(Some(JobResult::Encoding(Encoding { notices, ..encoding.into_inner() }))),
        SoundVerdict::Needs(plan) => {
            Box::pin(begin_again(app, leased, &plan, "the whole sound needs another mending than its samples")).await?;
            Err(WorkError::Gone)
        }
    }
}

/// The original, if the plan stores its passthrough as excerpts.
pub(super) fn excerpts_of(plan: &Plan, source: &Source) -> Option<VideoId> {
    source.file.filter(|_| plan.has_excerpts())
}

/// Records the segments encoded so far.
async fn record_encoding(app: &Ingest, leased: &Leased, encoding: Encoding) -> Result<(), WorkError> {
    leased.write(app, Change::new(), |job| job.record_encoding(encoding)).await?;
    publish::publish_beginning(app, leased).await;
    Ok(())
}

/// Returns a callback that stores the encoder's progress for the next renewal of the lease.
pub(super) fn reporter(leased: &Leased) -> impl Fn(f32) + Send + Sync + 'static {
    let progress = leased.progress.clone();
    move |done| {
        progress.send_replace(done);
    }
}

/// Writes all segments to the ring and returns the job's result.
pub(super) async fn store(
    app: &Ingest,
    leased: &Leased,
    encoded: &Encoded,
    excerpts_of: Option<VideoId>,
) -> Result<Option<JobResult>, WorkError> {
    let mut tracks = Vec::with_capacity(encoded.renditions.len());
    for output in encoded.renditions.iter().filter(|output| !output.segments.is_empty()) {
        tracks.push(store_output(app, leased, output, excerpts_of).await?);
    }
    Ok(Some(JobResult::Encoding(Encoding { tracks, ..Encoding::default() })))
}

/// Writes the finished segments of a rendition and returns its track with their sizes. Copied segments become excerpts of
/// the original `excerpts_of`, if that is named.
pub(super) async fn store_output(
    app: &Ingest,
    leased: &Leased,
    output: &RenditionOutput,
    excerpts_of: Option<VideoId>,
) -> Result<Track, WorkError> {
    // Every part writes the init segment. The ring accepts identical content again and refuses different content, which
    // proves that the parts fit together.
    app.ring.put(&key_of(leased, output, INIT_FILE)?, output.init.clone()).await?;
    let writes = output.segments.iter().map(|segment| store_segment(app, leased, output, segment, excerpts_of).boxed());
    let stored = stream::iter(writes.collect::<Vec<_>>()).buffered(SEGMENTS_IN_FLIGHT);
    let lengths: Vec<u64> = stored.try_collect().await?;
    let mut track = output.track();
    for (segment, bytes_len) in track.segments.iter_mut().zip(lengths) {
        segment.bytes_len = bytes_len;
    }
    Ok(track)
}

/// Writes one segment to the ring and returns the length of the stored content.
///
/// An earlier attempt may have stored this segment with different bytes: with several threads, x264 is not
/// deterministic when the bitrate reaches its cap. The earlier segment is just as good, and the content of a key never
/// changes. So this function looks for it before it writes. If it wrote first and then met a conflict, nodes that
/// missed the earlier write could already have stored the new content.
async fn store_segment(
    app: &Ingest,
    leased: &Leased,
    output: &RenditionOutput,
    segment: &Segment,
    excerpts_of: Option<VideoId>,
) -> Result<u64, WorkError> {
    let key = key_of(leased, output, &segment_file(segment.number))?;
    if let Some(original) = excerpts_of.filter(|_| !segment.copied.is_empty()) {
        // Every attempt copies the same bytes.
        let content = tokio::fs::read(&segment.path).await?;
        let ranges = segment.copied.iter().flat_map(|range| original::in_parts(original, range.clone()));
        app.ring.put(&key, Excerpt::blob_of(content.into(), ranges)).await?;
        return Ok(segment.bytes_len);
    }
    // An edit that is undone makes a deferred ladder begin again.
    let may_repeat = leased.job.leases > 1 || matches!(leased.job.kind, JobKind::Deferred { .. });
    let earlier = if may_repeat { read_earlier_segment(app, &key).await? } else { None };
    let content = match earlier {
        Some(content) => content,
        None => tokio::fs::read(&segment.path).await?.into(),
    };
    Ok(app.ring.put(&key, content).await?.len_bytes)
}

/// Reads the segment that an earlier attempt stored under a key, if a reachable node has it. An outage does not stop
/// the job.
async fn read_earlier_segment(app: &Ingest, key: &BlobKey) -> Result<Option<Bytes>, WorkError> {
    match app.ring.read_all(key, BLOB_BYTES_MAX).await {
        Ok(content) => Ok(Some(content)),
        Err(RingError::NotFound { .. } | RingError::Unavailable { .. }) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

fn key_of(leased: &Leased, output: &RenditionOutput, file: &str) -> Result<BlobKey, WorkError> {
    let job = &leased.job;
    VideoRecord::media_file(job.video_id, job.generation, output.rendition.as_str(), file).ok_or(WorkError::Gone)
}
