//! Keeps an encoder running for a broadcast, and stores its segments.
//!
//! An encoder can begin at any segment, so it is simply started again after a failure, for another sound, and with fewer
//! qualities on a slow machine. The original never depends on it.

use std::{
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use bytes::Bytes;
use futures_util::{FutureExt as _, Stream, future::try_join_all, stream};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;
use triton_api::ProblemType;
use triton_http::ApiError;
use triton_media::live::{Container, Feed, Glimpse, LiveFormat, LiveSegment, LiveTask, Sound};
use triton_metadata::records::{BroadcastEvent, EndReason};

use super::{
    commit, read_slice,
    run::{Run, Stop},
    tape::Reading,
};

/// An encoder begins this many slices early, to find a keyframe.
const LEAD_SLICES: u32 = 10;
/// The number of slices that ffprobe gets.
const GLIMPSE_SLICES: u32 = 6;
/// A broadcast without a readable picture ends after this many slices.
const UNREADABLE_SLICES: u32 = 20;
/// Apple's players do not start with fewer segments.
const FIRST_SEGMENTS: u32 = 3;
/// The encoder gets no input while this many segments wait for the storage. The input in its pipe can yield many more.
const WAITING_SEGMENTS: usize = 4;
const WAITING_SEGMENTS_MAX: usize = 1024;
/// The time over which the speed of the encoder is measured.
const PACE_WINDOW: Duration = Duration::from_secs(6);
/// The time after which a dropped quality is tried again. It doubles with each drop.
const FIRST_RETRY: Duration = Duration::from_secs(60);

struct Encoder<'a> {
    run: &'a Run,
    format: Option<LiveFormat>,
    has_aired: bool,
    dropped_rungs: usize,
    retry_after: Duration,
    /// The sound for the next encoder, and the slice that has shown it.
    sound: Option<(Option<Sound>, u32)>,
}

/// The reason for starting another encoder.
enum Restart {
    Sound(Option<Sound>, u32),
    FewerRungs,
    MoreRungs,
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
    let format = run.broadcast.format.clone();
    let has_aired = format.is_some();
    let mut encoder = Encoder { run, format, has_aired, dropped_rungs: 0, retry_after: FIRST_RETRY, sound: None };
    let (mut seen, mut failures) = (0, 0);
    while run.tape.exceeds(seen).await {
        let (stored, segments) = (run.tape.stored(), run.figures().segments);
        match encoder.attempt().await {
            Ok(None) => return,
            Ok(Some(restart)) => encoder.prepare(restart),
            Err(error) => {
                failures = if run.figures().segments > segments { 1 } else { failures + 1 };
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
            Restart::Sound(sound, slice) => self.sound = Some((sound, slice)),
            Restart::MoreRungs => self.dropped_rungs -= 1,
            Restart::FewerRungs => {
                tracing::warn!(video.id = %self.run.id, "this machine is too slow for a broadcast, which loses a quality");
                (self.dropped_rungs, self.retry_after) = (self.dropped_rungs + 1, self.retry_after * 2);
            }
        }
    }

    /// Runs one encoder. `None` if it has reached the end.
    async fn attempt(&mut self) -> Result<Option<Restart>, ApiError> {
        let (run, attempt) = (self.run, Attempt::default());
        let (container, skipped_segments) = (self.container().await?, run.figures().segments);
        let start_ms = self.format.as_ref().map_or(0, |format| format.duration_ms(skipped_segments));
        let (slice, glimpse) = self.find_slice(&container, start_ms, &attempt.cancel).await?;
        let format =
            self.format.get_or_insert_with(|| run.app.pipeline.live_format(&glimpse, run.app.live.run_count())).clone();
        run.figures().segment_ms = format.duration_ms(1);
        let (sound, decided_at) = match self.sound.take() {
            Some(decided) => decided,
            None => (self.sound_of(slice).await?, slice),
        };
        let has_sound = if run.broadcast.is_over_http { glimpse.has_sound } else { sound.is_some() };
        let dropped_rungs = self.dropped_rungs;
        let task = LiveTask { format: &format, container: &container, skipped_segments, dropped_rungs, has_sound };
        let (output, segments) = mpsc::channel(WAITING_SEGMENTS_MAX);
        let feed = Feed::new(container.clone(), sound);
        let input = input(run, &attempt, feed, (slice.saturating_sub(LEAD_SLICES), decided_at), output.downgrade());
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

    async fn read(&self, number: u32) -> Result<Bytes, ApiError> {
        Ok(read_slice(&self.run.app, &self.run.broadcast.slice(self.run.id, number)).await?)
    }

    async fn read_some(&self, first: u32) -> Result<Vec<Bytes>, ApiError> {
        try_join_all((first..self.run.tape.stored().min(first + GLIMPSE_SLICES)).map(|number| self.read(number))).await
    }

    async fn container(&self) -> Result<Container, ApiError> {
        if !self.run.broadcast.is_over_http {
            return Ok(Container::flv());
        }
        Container::of_browser(&self.read_some(0).await?.concat().into()).ok().flatten().ok_or_else(unreadable)
    }

    async fn sound_of(&self, slice: u32) -> Result<Option<Sound>, ApiError> {
        Ok(if self.run.broadcast.is_over_http { None } else { Sound::in_slice(&self.read(slice).await?) })
    }

    /// Goes back from the newest slice to one that begins at or before this time.
    async fn find_slice(
        &self,
        container: &Container,
        time_ms: u64,
        cancel: &CancellationToken,
    ) -> Result<(u32, Glimpse), ApiError> {
        let (mut number, mut step) = (if time_ms == 0 { 0 } else { self.run.tape.stored().saturating_sub(2) }, 3);
        loop {
            let mut feed = Feed::new(container.clone(), None);
            let input = feed.take(&self.read_some(number).await?.concat().into());
            let glimpse = self.run.app.pipeline.glimpse(container, input, cancel).await;
            let is_enough = |one: &Glimpse| self.format.is_some() || one.has_size();
            match glimpse.map_err(ApiError::internal)?.filter(is_enough) {
                Some(glimpse) if number == 0 || glimpse.start_ms <= time_ms => return Ok((number, glimpse)),
                None if number == 0 => return Err(unreadable()),
                _ => (number, step) = (number.saturating_sub(step), (step * 2).min(256)),
            }
        }
    }

    async fn store_all(&mut self, mut segments: mpsc::Receiver<LiveSegment>) {
        while let Some(segment) = segments.recv().await {
            while let Err(error) = self.store(&segment).await {
                tracing::warn!(video.id = %self.run.id, ?error, "cannot store a segment of a broadcast yet");
                sleep(Duration::from_millis(500)).await;
            }
        }
    }

    /// A dropped rung gets the segments of the best remaining one, so players need not know of it.
    async fn store(&mut self, segment: &LiveSegment) -> Result<(), ApiError> {
        let (run, Some(format)) = (self.run, &mut self.format) else { return Ok(()) };
        let (names, track) = (format.names(), |position: usize| position.saturating_sub(self.dropped_rungs));
        let put = async |position: usize, number: u32, content: Option<&Bytes>| {
            let key = run.broadcast.segment(run.id, names[position].as_str(), number);
            let Some((key, content)) = key.zip(content) else { return Ok(()) };
            run.app.ring.put(&key, content.clone()).await.map(drop)
        };
        let init = |position| segment.inits.get(track(position));
        try_join_all((0..names.len()).map(|at| put(at, 0, init(at).map(|init| &init.content)))).await?;
        // The audio comes last, so it proves that the whole segment exists.
        let (audio, put_media) = (names.len() - 1, |at| put(at, segment.number, segment.tracks.get(track(at))));
        try_join_all((0..audio).map(put_media)).await?;
        put_media(audio).await?;
        run.figures().segments = segment.number;
        if format.codecs.is_empty() {
            format.codecs = (0..names.len()).filter_map(|at| Some(init(at)?.codecs.clone())).collect();
        }
        // Only a browser's file can jump ahead like this.
        if Duration::from_millis(format.duration_ms(segment.number)) > run.app.live.settings().duration_max {
            run.stop(Stop::End(EndReason::TooLong));
        }
        if !self.has_aired && segment.number >= FIRST_SEGMENTS {
            commit(&run.app, run.id, BroadcastEvent::Aired { run: run.broadcast.run(), format: format.clone() })
                .await?;
            self.has_aired = true;
        }
        Ok(())
    }
}

/// The slices from `first` on, as they arrive. Those up to `decided_at` have no say in the choice of the sound.
fn input<'a>(
    run: &'a Run,
    attempt: &'a Attempt,
    feed: Feed,
    (first, decided_at): (u32, u32),
    output: mpsc::WeakSender<LiveSegment>,
) -> impl Stream<Item = Bytes> + 'a {
    stream::unfold((feed, first, 0, output), move |(mut feed, number, offset, output)| async move {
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
        let bytes = feed.take(&rest);
        if feed.end_slice() && number > decided_at {
            // The input ends, so that this encoder still finishes the former sound.
            attempt.restart.get_or_init(|| Restart::Sound(feed.heard(), number));
        }
        Some((bytes, (feed, number + 1, 0, output)))
    })
}

/// Drops the best quality if the encoder has work all the time, and still does not catch up.
async fn watch_pace<T>(run: &Run, attempt: &Attempt, task: LiveTask<'_>, retry_after: Duration) -> T {
    let (started, segments) = (Instant::now(), || run.figures().segments);
    // The start includes the search for a keyframe.
    while segments() == task.skipped_segments {
        sleep(Duration::from_millis(250)).await;
    }
    run.figures().is_machine_slow = task.dropped_rungs > 0;
    loop {
        let before = segments();
        attempt.has_waited.store(false, Ordering::Relaxed);
        sleep(PACE_WINDOW).await;
        let is_slow = !attempt.has_waited.load(Ordering::Relaxed)
            && Duration::from_millis(task.format.duration_ms(segments() - before)) <= PACE_WINDOW;
        run.figures().is_machine_slow = is_slow || task.dropped_rungs > 0;
        if is_slow && task.dropped_rungs + 1 < task.format.rungs.len() {
            attempt.restart(Restart::FewerRungs);
        } else if !is_slow && task.dropped_rungs > 0 && started.elapsed() > retry_after {
            attempt.restart(Restart::MoreRungs);
        }
    }
}

fn unreadable() -> ApiError {
    ApiError::new(ProblemType::NotAVideo, EndReason::Unreadable.message())
}
