//! A run: this process receives a broadcast, stores its slices, encodes it, and watches its limits.

use std::{
    collections::VecDeque,
    sync::{MutexGuard, OnceLock},
    time::Duration,
};

use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::{ProblemType, VideoId};
use triton_http::ApiError;
use triton_media::live::Place;
use triton_metadata::store::wait_for_change;
use triton_records::{BroadcastEvent, BroadcastRecord, EndReason, Mark, RecordKey, VideoRecord};

use super::{
    Slot, captioner, claim, commit,
    encoder::{self, Output},
    ending,
    report::{Problem, RunReport},
    tape::Tape,
};
use crate::{base::lock, ingest::Ingest};

const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The figures cover this many checks.
const RECENT_CHECKS: usize = 6;
/// The time for which the storage may refuse a slice.
const STORAGE_WAIT_MAX: Duration = Duration::from_secs(120);
/// The time that the encoder gets after the end. The finished video has the rest.
const ENCODER_GRACE: Duration = Duration::from_secs(4);
/// The time for storing the last slices when the service stops.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(6);
/// Twice as many as the longest broadcast has. Only a sender whose clock stands still can reach it.
pub(super) const SLICES_MAX: u32 = 200_000;

pub(super) struct Run {
    pub(super) app: Ingest,
    pub(super) id: VideoId,
    /// The record at the start of the run. It knows the keys of all slices and segments up to the end of the run.
    pub(super) broadcast: BroadcastRecord,
    pub(super) tape: Tape,
    pub(super) output: Output,
    /// The key with which the sender has come, as the stream's record has it.
    key_hash: Option<String>,
    slot: Slot,
    stop: OnceLock<Stop>,
    /// Tells the receiver that `stop` is set.
    pub(super) stopped: CancellationToken,
    /// Drops all work, because another run has taken over.
    abandoned: CancellationToken,
}

/// The reason why a run takes nothing more from its sender.
#[derive(Debug, Clone, Copy)]
pub(super) enum Stop {
    End(EndReason),
    /// The broadcast waits for the sender's return. The text is for the sender.
    Disconnect(&'static str),
}

/// The progress of a run.
#[derive(Debug, Default)]
pub(super) struct Figures {
    pub(super) report: RunReport,
    /// The last stored segment.
    pub(super) place: Place,
    pub(super) segment_ms: u64,
    /// True if the encoder leaves out frames, or cannot keep up.
    pub(super) is_machine_slow: bool,
    quota_bytes: Option<u64>,
    /// The bytes beyond the bit rate.
    excess_bytes: u64,
}

impl Run {
    /// `video` is the record with which the run was committed.
    pub(super) fn new(app: &Ingest, video: &VideoRecord, key_hash: Option<String>, slot: Slot) -> Option<Self> {
        let broadcast = video.broadcast.clone()?;
        let (start, stopped, abandoned) = (broadcast.reached(), CancellationToken::new(), CancellationToken::new());
        let (tape, stop) = (Tape::new(start.slices), OnceLock::new());
        let output = Output::new(app, video.id, &broadcast);
        let run =
            Self { app: app.clone(), id: video.id, broadcast, tape, output, key_hash, slot, stop, stopped, abandoned };
        let report = RunReport { run: run.broadcast.run(), bytes: start.bytes, ..RunReport::default() };
        *run.figures() = Figures { report, place: Place::of(start.segments, &[]), ..Figures::default() };
        Some(run)
    }

    pub(super) fn figures(&self) -> MutexGuard<'_, Figures> {
        lock(&self.slot.figures)
    }

    /// Frees the slot of a run that has stopped.
    pub(super) fn into_output(self) -> Output {
        self.output
    }

    /// The first reason counts.
    pub(super) fn stop(&self, stop: Stop) {
        self.stop.get_or_init(|| stop);
        self.stopped.cancel();
    }

    pub(super) fn reason_to_stop(&self) -> Option<Stop> {
        self.stop.get().copied()
    }

    /// Drops the work that is left, and commits nothing.
    pub(super) fn abandon(&self) {
        self.abandoned.cancel();
    }

    /// The words for the sender, if the run has stopped it.
    pub(super) fn farewell(&self) -> Option<&'static str> {
        self.stop.get().map(|stop| match stop {
            Stop::End(reason) => reason.message(),
            Stop::Disconnect(text) => text,
        })
    }

    /// Counts a slice against the limits. `time` is the time that it covers, and `length` that of the whole broadcast.
    pub(super) fn count_slice(&self, len_bytes: u64, time: Duration, length: Duration) {
        let (settings, mut figures) = (self.app.live.settings(), self.figures());
        let bytes_in = |time: Duration| u64::try_from(time.as_millis() * u128::from(settings.bitrate_bps_max) / 8000);
        figures.excess_bytes = (figures.excess_bytes + len_bytes).saturating_sub(bytes_in(time).unwrap_or(u64::MAX));
        figures.report.bytes += len_bytes;
        // A browser sends everything at once when its line returns.
        let burst = Duration::from_secs(if self.broadcast.is_over_http { 60 } else { 10 });
        let limits = [
            (figures.excess_bytes > bytes_in(burst).unwrap_or(u64::MAX), EndReason::Bitrate),
            (figures.quota_bytes.is_some_and(|quota| figures.report.bytes >= quota), EndReason::Quota),
            (figures.report.bytes >= self.app.upload_bytes_max, EndReason::TooLarge),
            (length >= settings.duration_max || self.tape.stored() >= SLICES_MAX, EndReason::TooLong),
        ];
        if let Some((_, reason)) = limits.into_iter().find(|(is_reached, _)| *is_reached) {
            self.stop(Stop::End(reason));
        }
    }

    /// Works until `receive` has ended and everything is stored. `receive` returns true if the sender has said goodbye.
    pub(super) async fn drive(&self, receive: impl Future<Output = bool>) {
        tracing::info!(video.id = %self.id, run = self.broadcast.run(), "receiving a broadcast");
        let receive = async {
            let has_left = receive.await;
            self.tape.finish();
            has_left
        };
        let encode = async {
            // Cancel safe: the run writes no segment after this.
            tokio::select! {
                biased;
                () = self.abandoned.cancelled() => {}
                () = Box::pin(encoder::encode(self)) => {}
                never = Box::pin(captioner::caption(self)) => never,
                () = async { self.stopped.cancelled().await; sleep(ENCODER_GRACE).await } => {}
            }
        };
        // Cancel safe: a later run or the leader asks the storage how far this one has come.
        let (has_left, (), ()) = tokio::select! {
            biased;
            never = self.supervise() => never,
            done = async { tokio::join!(receive, self.store_slices(), encode) } => done,
            () = async { self.app.shutdown.cancelled().await; sleep(SHUTDOWN_GRACE).await } => return,
        };
        self.close(has_left).await;
    }

    async fn store_slices(&self) {
        let store = async {
            while let Some((number, slice)) = self.tape.next_to_store().await {
                let (key, started) = (self.broadcast.slice(self.id, number), Instant::now());
                while let Err(error) = self.app.ring.put(&key, slice.clone()).await {
                    tracing::warn!(%key, %error, "cannot store a slice of a broadcast");
                    if !error.is_transient() || started.elapsed() > STORAGE_WAIT_MAX {
                        return self.stop(Stop::End(EndReason::Storage));
                    }
                    sleep(Duration::from_secs(1)).await;
                }
                self.tape.advance();
            }
        };
        self.abandoned.run_until_cancelled(store).await;
    }

    async fn supervise<T>(&self) -> T {
        let (mut changes, mut recent) = (self.app.store.subscribe(), VecDeque::new());
        let mut ticks = tokio::time::interval(CHECK_INTERVAL);
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let keys = [Some(RecordKey::video(self.id).into()), self.broadcast.stream.map(RecordKey::stream)];
        loop {
            // Cancel safe: a timer, a broadcast receiver and a token.
            tokio::select! {
                _ = ticks.tick() => self.measure(&mut recent),
                () = wait_for_change(&mut changes, |key| keys.iter().flatten().any(|own| own == key)) => {}
                () = self.app.shutdown.cancelled(), if !self.stopped.is_cancelled() => {
                    self.stop(Stop::Disconnect("The server is stopping. Connect again."));
                }
            }
            if let Err(error) = self.check().await {
                tracing::warn!(video.id = %self.id, ?error, "cannot check a broadcast; it continues");
            }
        }
    }

    async fn check(&self) -> Result<(), ApiError> {
        let video = self.app.store.video(self.id).await?.map(|video| video.value);
        let is_own = |one: &&BroadcastRecord| one.run() == self.broadcast.run() && one.stop.is_none();
        let Some((video, broadcast)) = video.as_ref().and_then(|one| Some((one, one.arriving().filter(is_own)?)))
        else {
            self.stop(Stop::Disconnect("Another connection has taken over, or the broadcast has ended."));
            self.abandon();
            return Ok(());
        };
        self.output.set_captions(broadcast.has_captions());
        let stream = match broadcast.stream {
            Some(id) => Some(self.app.store.stream(id).await?),
            None => None,
        };
        let has_new_key = |hash: &String| stream.iter().flatten().any(|stream| stream.value.key_hash != *hash);
        if let Some((reason, _)) = broadcast.end {
            self.stop(Stop::End(reason));
        } else if let Some(Stop::End(reason)) = self.reason_to_stop() {
            ending::end(&self.app, self.id, reason).await?;
        } else if video.deleted_at.is_some() {
            self.stop(Stop::End(EndReason::Ended));
        } else if matches!(stream, Some(None))
            || !claim::may_send(&self.app, video.access.owner, video.collection).await?
        {
            self.stop(Stop::End(EndReason::NotAllowed));
        } else if self.key_hash.as_ref().is_some_and(has_new_key) {
            self.stop(Stop::Disconnect("The stream has a new key. Enter it in your encoder."));
        }
        let quota_bytes = claim::space_left(&self.app, video.access.owner, Some(self.id)).await?;
        self.figures().quota_bytes = quota_bytes;
        Ok(())
    }

    fn measure(&self, recent: &mut VecDeque<(Instant, Mark)>) {
        let mut figures = self.figures();
        let now @ Mark { slices, segments, bytes } =
            Mark { slices: self.tape.stored(), segments: figures.place.recorded, bytes: figures.report.bytes };
        let is_silent = recent.iter().rev().nth(1).is_some_and(|(_, before)| before.bytes == bytes);
        let is_stalled = recent.back().is_some_and(|(_, before)| before.slices == slices && before.bytes > 0);
        recent.push_back((Instant::now(), now));
        recent.drain(..recent.len().saturating_sub(RECENT_CHECKS));
        let (since, Mark { bytes: bytes_before, segments: segments_before, .. }) = recent[0];
        let elapsed_ms = u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX).max(1);
        let encoded_ms = u64::from(segments.saturating_sub(segments_before)) * figures.segment_ms;
        let is_late = recent.len() == RECENT_CHECKS && segments_before > 0 && encoded_ms < elapsed_ms * 3 / 4;
        let is_storage_slow = self.tape.waiting() > if is_stalled { 0 } else { 5 };
        let problems = [
            (is_silent && !is_storage_slow, Problem::NoSignal),
            (is_late && !is_silent && !is_storage_slow && !figures.is_machine_slow, Problem::SlowLine),
            (figures.is_machine_slow, Problem::SlowMachine),
            (is_storage_slow, Problem::SlowStorage),
        ];
        figures.report.bitrate_bps = (bytes - bytes_before) * 8000 / elapsed_ms;
        figures.report.problems = problems.into_iter().filter_map(|(has, problem)| has.then_some(problem)).collect();
    }

    /// Commits the end of the run. If that fails, the leader does it a minute later.
    async fn close(&self, has_left: bool) {
        let reason = self.stop.get().and_then(|stop| if let Stop::End(reason) = stop { Some(*reason) } else { None });
        let bytes = self.figures().report.bytes;
        let segments = self.figures().place.number;
        let (run, stop) = (self.broadcast.run(), Mark { slices: self.tape.stored(), segments, bytes });
        tracing::info!(video.id = %self.id, run, ?reason, stop.slices, "no longer receiving a broadcast");
        if self.abandoned.is_cancelled() {
            return;
        }
        for _ in 0..30 {
            let closed = async {
                if let Some(reason) = reason {
                    ending::end(&self.app, self.id, reason).await?;
                }
                commit(&self.app, self.id, BroadcastEvent::Stopped { run, stop, has_left }).await
            };
            match closed.await {
                Err(error) if error.kind() == ProblemType::Unavailable && !self.app.shutdown.is_cancelled() => {
                    tracing::warn!(video.id = %self.id, ?error, "cannot commit the end of a run yet");
                    sleep(Duration::from_secs(1)).await;
                }
                _ => return,
            }
        }
    }
}
