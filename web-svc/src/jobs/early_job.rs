//! Makes a piece of an early rendition. Its record lists each segment as soon as that is stored, because a viewer is waiting.

use futures_util::FutureExt as _;
use tokio::sync::Mutex;
use triton_media::{EarlyPiece, EarlyTrack, Plan, RenditionOutput, Source};
use triton_metadata::{
    journal::Change,
    records::{Encoding, JobRecord, JobResult},
};

use super::{WorkError, encode_job::store_output, lease::Leased, publish::publish_beginning};
use crate::app::App;

pub(super) async fn make(
    app: &App,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    piece: EarlyPiece,
) -> Result<Option<JobResult>, WorkError> {
    // Several runs with a viewer's priority would together take the processors from a broadcast.
    let is_hurried = leased.job.priority == JobRecord::VIEWER_PRIORITY && app.live.run_count() == 0;
    let pipeline = if is_hurried { app.pipeline.for_viewer(!piece.is_long()) } else { app.pipeline.clone() };
    let encoding = Mutex::new(Encoding::default());
    if piece.track == EarlyTrack::Video {
        let on_segment = |output| store(app, leased, piece, &encoding, output).boxed();
        pipeline.encode_early_video(plan, piece, source, &app.work_dir, on_segment, &leased.cancel).await?;
    } else {
        let encoded = pipeline.encode_early_audio(plan, piece, source, &app.work_dir, &leased.cancel).await?;
        for output in &encoded.renditions {
            store(app, leased, piece, &encoding, output.clone()).await?;
        }
    }
    Ok(Some(JobResult::Encoding(encoding.into_inner())))
}

async fn store(
    app: &App,
    leased: &Leased,
    piece: EarlyPiece,
    encoding: &Mutex<Encoding>,
    output: RenditionOutput,
) -> Result<(), WorkError> {
    // The trash lists only the pieces that were known when the early renditions ended.
    let video = app.store.video(leased.job.video_id).await?;
    video.filter(|video| video.value.needs(&leased.job)).ok_or(WorkError::Gone)?;
    let track = store_output(app, leased, &output).await?;
    let mut encoding = encoding.lock().await;
    encoding.append(track);
    leased.write(app, Change::new(), |job| job.record_encoding(encoding.clone())).await?;
    if piece.first == 1 {
        publish_beginning(app, leased).await;
    }
    Ok(())
}
