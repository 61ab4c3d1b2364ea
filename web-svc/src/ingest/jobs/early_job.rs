//! Makes a piece of an early rendition. Its record lists each segment as soon as that is stored, because a viewer is waiting.

use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::{
    sync::{Mutex, MutexGuard},
    time::sleep,
};
use triton_api::VideoId;
use triton_media::{EarlyPiece, EarlyTrack, Plan, RenditionOutput, Source};
use triton_metadata::journal::Change;
use triton_records::{Encoding, JobKind, JobResult};

use super::{
    WorkError,
    encode_job::{excerpts_of, store_output},
    lease::Leased,
    publish::publish_beginning,
};
use crate::ingest::Ingest;

/// How often a job that should end looks for its first segment.
const FIRST_SEGMENT_INTERVAL: Duration = Duration::from_millis(25);

pub(super) async fn make(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    piece: EarlyPiece,
) -> Result<Option<JobResult>, WorkError> {
    // Several runs with a higher priority would together take the processors from a broadcast.
    let pipeline = if app.live.run_count() == 0 { app.pipeline.hurrying(piece) } else { app.pipeline.clone() };
    let encoding = Mutex::new(Encoding::default());
    if piece.track == EarlyTrack::Video {
        let on_segment = |output| store(app, leased, piece, &encoding, output, excerpts_of(plan, source)).boxed();
        let encode = pipeline.encode_early_video(plan, piece, source, &app.work_dir, on_segment, &leased.cancel);
        // Cancel safe: the lock keeps the encoder from being dropped while it stores a segment.
        let made = tokio::select! {
            encoded = encode => encoded.map(|()| None)?,
            made = when_cut_short(leased, &encoding) => Some(made),
        };
        if let Some(made) = made {
            if made.segments() == 0 {
                leased.delete(app, Change::new()).await?;
                return Err(WorkError::Gone);
            }
            let count = u32::try_from(made.segments()).unwrap_or(piece.count);
            leased.write(app, Change::new(), |job| job.kind = JobKind::Early(EarlyPiece { count, ..piece })).await?;
        }
    } else {
        let encoded = pipeline.encode_early_audio(plan, piece, source, &app.work_dir, &leased.cancel).await?;
        for output in &encoded.renditions {
            store(app, leased, piece, &encoding, output.clone(), None).await?;
        }
    }
    Ok(Some(JobResult::Encoding(encoding.into_inner())))
}

/// Returns the segments so far when the job should end with them. A player that still waits for a later one orders it anew.
async fn when_cut_short<'a>(leased: &Leased, encoding: &'a Mutex<Encoding>) -> MutexGuard<'a, Encoding> {
    // An earlier attempt may have stored further segments, which no other job may write.
    if leased.job.leases > 1 {
        std::future::pending::<()>().await;
    }
    leased.cut_short.cancelled().await;
    let is_long = leased.job.kind.early_piece().is_some_and(EarlyPiece::is_long);
    loop {
        // Only short pieces cut others short, and each of them makes a segment. So they cannot cause unlimited work.
        if let Some(made) = Some(encoding.lock().await).filter(|made| is_long || made.segments() > 0) {
            return made;
        }
        sleep(FIRST_SEGMENT_INTERVAL).await;
    }
}

async fn store(
    app: &Ingest,
    leased: &Leased,
    piece: EarlyPiece,
    encoding: &Mutex<Encoding>,
    output: RenditionOutput,
    excerpts_of: Option<VideoId>,
) -> Result<(), WorkError> {
    let mut encoding = encoding.lock().await;
    // The trash lists only the pieces that were known when the early renditions ended.
    let video = app.store.video(leased.job.video_id).await?;
    video.filter(|video| video.value.needs(&leased.job)).ok_or(WorkError::Gone)?;
    encoding.append(store_output(app, leased, &output, excerpts_of).await?);
    leased.write(app, Change::new(), |job| job.record_encoding(encoding.clone())).await?;
    if piece.first == 1 {
        publish_beginning(app, leased).await;
    }
    Ok(())
}
