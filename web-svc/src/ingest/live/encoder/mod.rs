//! Keeps an encoder running for a broadcast, and stores its segments.
//!
//! An encoder can begin at any segment, so it is simply started again after a failure, for other tracks, and with fewer
//! frames on a slow machine. The original never depends on it.

mod output;
pub mod rhythm;
mod start;

use std::{
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use bytes::Bytes;
use futures_util::{FutureExt as _, Stream, stream};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;
use triton_api::ProblemType;
use triton_http::ApiError;
use triton_media::live::{Feed, LiveFormat, LiveSegment, LiveTask, Pictures, Tracks};
use triton_records::EndReason;

pub(super) use self::output::Output;
use self::start::{GLIMPSE_SLICES, Start};
use super::{
    read_slice,
    run::{Run, Stop},
    tape::Reading,
};

/// A broadcast without a readable picture ends after this many slices.
const UNREADABLE_SLICES: u32 = 20;
/// Apple's players do not start with less than three usual segments.
const FIRST_SEGMENTS_MS: u64 = 2880;
/// The segments that are stored together if they have had to wait. Their video precedes the audio of the first one, so this
/// must stay below the number of late writes that a broadcast's record allows.
const BATCH_SEGMENTS_MAX: usize = 3;
/// The encoder gets no input while this many segments wait for the storage. The input in its pipe can yield many more.
const WAITING_SEGMENTS: usize = 4;
const WAITING_SEGMENTS_MAX: usize = 1024;
/// The speed is measured over few segments, because players need ten seconds to make up for each second that is lost.
const PACE_MS: u64 = 1900;
const PACE_WINDOW_MAX: Duration = Duration::from_secs(6);
const PACE_POLL: Duration = Duration::from_millis(50);
/// An encoder that is behind must catch up at least as fast as a player does.
const CATCH_UP_SPEED_MIN: f64 = 1.1;
/// The time after which more frames are tried again. It doubles with each drop.
const FIRST_RETRY: Duration = Duration::from_secs(60);

struct Encoder<'a> {
    run: &'a Run,
    format: Option<LiveFormat>,
    /// All renditions keep their sizes on a slow machine, because open players cannot get other init segments.
    frame_step: u32,
    retry_after: Duration,
    /// The tracks that the last encoder has asked for.
    wanted: Option<Tracks>,
}

/// The reason for starting another encoder.
enum Restart {
    Tracks(Box<Tracks>),
    FewerFrames,
    MoreFrames,
}

/// The state that the parts of one encoder share.
#[derive(Default)]
struct Attempt {
    cancel: CancellationToken,
    restart: OnceLock<Restart>,
    /// Set whenever the encoder has nothing to do.
    has_waited: AtomicBool,
}

impl Attempt {
    fn restart(&self, reason: Restart) {
        self.restart.get_or_init(|| reason);
        self.cancel.cancel();
    }
}

/// Returns when the tape is finished and encoded.
pub(super) async fn encode(run: &Run) {
    let place = run.output.resume().await;
    run.figures().place = place;
    // Cancel safe: no filler is half stored after `settle`.
    tokio::select! {
        biased;
        () = async { keep_encoding(run).await; run.output.settle().await } => {}
        never = run.output.fill_gaps(run) => never,
    }
}

async fn keep_encoding(run: &Run) {
    let format = run.broadcast.format.clone();
    let mut encoder = Encoder { run, format, frame_step: 1, retry_after: FIRST_RETRY, wanted: None };
    let mut seen = 0;
    let mut failures = 0;
    while run.tape.exceeds(seen).await {
        let stored = run.tape.stored();
        let segments = run.figures().place.recorded;
        match Box::pin(encoder.attempt()).await {
            Ok(None) => return,
            Ok(Some(restart)) => encoder.prepare(restart),
            Err(error) => {
                failures = if run.figures().place.recorded > segments { 1 } else { failures + 1 };
                // The first slices often end before the first picture.
                if stored > GLIMPSE_SLICES {
                    tracing::warn!(video.id = %run.id, ?error, "cannot encode a broadcast; its original is stored");
                }
                if encoder.format.is_none() && stored > UNREADABLE_SLICES && error.kind() == ProblemType::NotAVideo {
                    return run.stop(Stop::End(EndReason::Unreadable));
                }
                seen = stored + (failures / 4).min(10);
            }
        }
    }
}

impl Encoder<'_> {
    fn prepare(&mut self, restart: Restart) {
        match restart {
            Restart::Tracks(wanted) => self.wanted = Some(*wanted),
            Restart::MoreFrames => self.frame_step /= 2,
            Restart::FewerFrames => {
                tracing::warn!(video.id = %self.run.id, "this machine is too slow for a broadcast, which loses frames");
                self.frame_step *= 2;
                self.retry_after *= 2;
            }
        }
    }

    /// Runs one encoder. `None` if it has reached the end.
    async fn attempt(&mut self) -> Result<Option<Restart>, ApiError> {
        let run = self.run;
        let attempt = Attempt::default();
        let Start { slice, container, tracks, format, pictures, has_sound } =
            start::find(run, self.format.as_ref(), self.wanted.take(), &attempt.cancel).await?;
        self.format = Some(format.clone());
        run.figures().segment_ms = format.duration_ms(1);
        let skipped_segments = run.figures().place.recorded;
        let frame_step = if pictures == Pictures::Sent { self.frame_step } else { LiveTask::FRAME_STEP_MAX };
        let task =
            LiveTask { format: &format, container: &container, skipped_segments, frame_step, pictures, has_sound };
        let (output, segments) = mpsc::channel(WAITING_SEGMENTS_MAX);
        let input = input(run, &attempt, task, Feed::new(container.clone(), tracks), slice, output.downgrade());
        let retry_after = self.retry_after;
        let encode = async {
            // Cancel safe: the watcher only sleeps.
            tokio::select! {
                encoded = run.app.pipeline.encode_live(task, input, output, &attempt.cancel) => encoded,
                never = watch_pace(run, &attempt, task, retry_after) => never,
            }
        };
        // Storing always completes its segment, because the next encoder must not write the same keys.
        let (encoded, ()) = tokio::join!(encode, self.store_all(segments));
        match (attempt.restart.into_inner(), encoded) {
            (Some(restart), _) => Ok(Some(restart)),
            (None, Ok(())) if run.tape.is_finished() => Ok(None),
            (None, Ok(())) => Err(ApiError::new(ProblemType::Internal, "The encoder has ended early.")),
            (None, Err(error)) => Err(ApiError::internal(error)),
        }
    }

    async fn store_all(&mut self, mut segments: mpsc::Receiver<LiveSegment>) {
        let (run, Some(format)) = (self.run, &mut self.format) else { return };
        let mut batch = Vec::new();
        while segments.recv_many(&mut batch, BATCH_SEGMENTS_MAX).await > 0 {
            let place = run.output.store(format, &batch).await;
            run.figures().place = place;
            if format.codecs.is_empty() {
                format.codecs =
                    batch.iter().flat_map(|segment| &segment.inits).map(|init| init.codecs.clone()).collect();
            }
            let newest = batch.last().map_or(0, |segment| segment.number);
            batch.clear();
            // Only a browser's file can jump ahead like this.
            if Duration::from_millis(format.duration_ms(newest)) > run.app.live.settings().duration_max {
                run.stop(Stop::End(EndReason::TooLong));
            }
            if format.duration_ms(newest) >= FIRST_SEGMENTS_MS {
                run.output.air(format).await;
            }
        }
    }
}

/// The slices from `first` on, as they arrive.
fn input<'a>(
    run: &'a Run,
    attempt: &'a Attempt,
    task: LiveTask<'a>,
    feed: Feed,
    first: u32,
    output: mpsc::WeakSender<LiveSegment>,
) -> impl Stream<Item = Bytes> + 'a {
    stream::unfold((feed, first, 0, output), move |(mut feed, number, offset, output)| async move {
        if let Some(wanted) = feed.wanted() {
            attempt.restart.get_or_init(|| Restart::Tracks(Box::new(wanted.clone())));
            // The next encoder redoes the open segment, so a new track loses nothing. It could not read a former sound, though.
            let adds_picture = task.pictures == Pictures::Symbol && wanted.picture.is_some();
            if adds_picture || !task.has_sound {
                attempt.cancel.cancel();
            }
        }
        if attempt.restart.get().is_some() {
            return None;
        }
        while output.upgrade().is_some_and(|output| output.capacity() + WAITING_SEGMENTS <= WAITING_SEGMENTS_MAX) {
            attempt.has_waited.store(true, Ordering::Relaxed);
            sleep(Duration::from_millis(5)).await;
        }
        let reading = run.tape.read(number, offset).now_or_never();
        attempt.has_waited.fetch_or(reading.is_none(), Ordering::Relaxed);
        let rest = match if let Some(reading) = reading { reading } else { run.tape.read(number, offset).await } {
            Reading::Finished => return None,
            Reading::Part(part) => return Some((feed.take(&part), (feed, number, offset + part.len(), output))),
            Reading::Rest(rest) => rest,
            Reading::Stored => loop {
                match read_slice(&run.app, &run.broadcast.slice(run.id, number)).await {
                    Ok(slice) => break slice.slice(offset.min(slice.len())..),
                    Err(error) => tracing::warn!(video.id = %run.id, %error, "cannot read a slice of a broadcast yet"),
                }
                attempt.has_waited.store(true, Ordering::Relaxed);
                sleep(Duration::from_millis(500)).await;
            },
        };
        Some((feed.take(&rest), (feed, number + 1, 0, output)))
    })
}

/// Halves the frame rate if the encoder has work all the time, and still does not catch up.
async fn watch_pace<T>(run: &Run, attempt: &Attempt, task: LiveTask<'_>, retry_after: Duration) -> T {
    let started = Instant::now();
    let keeps_frames = run.app.live.settings().keeps_frames;
    let lacks_frames = task.pictures == Pictures::Sent && task.frame_step > 1;
    // The start includes the search for a keyframe.
    while run.figures().place.recorded == task.skipped_segments {
        sleep(PACE_POLL).await;
    }
    run.figures().is_machine_slow = lacks_frames;
    loop {
        let is_slow = stays_behind(run, attempt, task.format).await;
        run.figures().is_machine_slow = is_slow || lacks_frames;
        if is_slow && !keeps_frames && task.frame_step < LiveTask::FRAME_STEP_MAX {
            attempt.restart(Restart::FewerFrames);
        } else if !is_slow && lacks_frames && started.elapsed() > retry_after {
            attempt.restart(Restart::MoreFrames);
        }
    }
}

/// Times the next segments. Returns right after the last one, so the next measurement begins with a whole segment.
async fn stays_behind(run: &Run, attempt: &Attempt, format: &LiveFormat) -> bool {
    let started = Instant::now();
    let before = run.figures().place.recorded;
    let new_segments = || run.figures().place.recorded - before;
    attempt.has_waited.store(false, Ordering::Relaxed);
    while format.duration_ms(new_segments()) < PACE_MS && started.elapsed() < PACE_WINDOW_MAX {
        sleep(PACE_POLL).await;
    }
    let elapsed = started.elapsed();
    // A wait for a silent sender may have begun before the measurement.
    let has_waited = attempt.has_waited.load(Ordering::Relaxed) || run.tape.silence() >= elapsed;
    let encoded = Duration::from_millis(format.duration_ms(new_segments()));
    !has_waited && encoded < elapsed.mul_f64(CATCH_UP_SPEED_MIN)
}
