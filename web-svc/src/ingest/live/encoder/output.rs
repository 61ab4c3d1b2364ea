//! Stores the segments of a run, and fillers while nothing arrives.
//!
//! Other people's players give up if a playlist stands still, or if it falls behind the clock. A filler shows the last picture
//! without sound. It shifts all later segments, so the encoder and the original know nothing of it.

use std::{future::pending, pin::pin, sync::Arc, time::Duration};

use bytes::Bytes;
use futures_util::future::{maybe_done, try_join_all};
use tokio::{
    sync::Mutex,
    time::{Instant, sleep, timeout},
};
use triton_api::{ProblemType, VideoId};
use triton_captions::RollingCaptions;
use triton_http::ApiError;
use triton_media::{
    RenditionName,
    live::{LiveFormat, LiveSegment, Place},
};
use triton_records::{BroadcastEvent, BroadcastRecord};

use super::rhythm::Rhythm;
use crate::{
    base::lock,
    ingest::{
        Ingest,
        live::{commit, run::Run},
    },
    library::live::stored_segments::{read_place, read_segment},
};

const CHECK_INTERVAL: Duration = Duration::from_millis(100);
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// The picture waits at most this long for the captions of its segment.
const CAPTIONS_WAIT_MAX: Duration = Duration::from_millis(100);
/// A gap begins only after this time without input. A slow encoder catches up by itself.
const SILENCE: Duration = Duration::from_secs(1);
/// The time that a sender who has returned may need for the next segment.
const RETURN_TIME_MAX: Duration = Duration::from_secs(10);
/// In a gap, fillers keep the end of the manifests at most this far behind the clock.
const LAG_MAX: Duration = Duration::from_millis(2600);
/// The longest row of fillers. It is three times as long as a broadcast waits for its sender.
const GAP_MAX: Duration = Duration::from_mins(3);

pub(in crate::ingest::live) struct Output {
    app: Ingest,
    id: VideoId,
    broadcast: BroadcastRecord,
    /// Locked while a segment is stored, because a key must never get two contents.
    state: Mutex<State>,
    /// `None` while live captions are off.
    captions: std::sync::Mutex<Option<RollingCaptions>>,
}

#[derive(Default)]
struct State {
    /// The last stored segment.
    place: Place,
    /// Set as soon as viewers get the broadcast.
    aired: Option<Arc<LiveFormat>>,
    rhythm: Rhythm,
    /// The number of fillers in a row. `None` outside of gaps.
    fillers: Option<u32>,
    filler: Option<Arc<LiveSegment>>,
}

/// A segment on its way to the storage.
struct Placed<'a> {
    segment: &'a LiveSegment,
    place: Place,
    captions: Option<Bytes>,
}

impl Output {
    pub(in crate::ingest::live) fn new(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Self {
        let captions = broadcast.has_captions().then(RollingCaptions::default).into();
        Self { app: app.clone(), id, broadcast: broadcast.clone(), state: Mutex::default(), captions }
    }

    /// The format, once viewers get the broadcast.
    pub(in crate::ingest::live) async fn aired(&self) -> Option<Arc<LiveFormat>> {
        self.state.lock().await.aired.clone()
    }

    pub(in crate::ingest::live) fn has_captions(&self) -> bool {
        lock(&self.captions).is_some()
    }

    pub(in crate::ingest::live) fn set_captions(&self, is_on: bool) {
        let mut captions = lock(&self.captions);
        *captions = is_on.then(|| captions.take().unwrap_or_default());
    }

    /// Adds words to the captions of the next segments.
    pub(in crate::ingest::live) fn show_words(&self, words: Vec<String>) {
        if let Some(captions) = &mut *lock(&self.captions) {
            captions.add(words);
        }
    }

    /// Finds the place at which the former run has stopped.
    pub(super) async fn resume(&self) -> Place {
        let Some(format) = &self.broadcast.format else { return Place::default() };
        let number = self.broadcast.reached().segments;
        let place = loop {
            match read_place(&self.app, self.id, &self.broadcast, number).await {
                Ok(place) => break place,
                // Live viewers then miss as much as the earlier gaps have lasted.
                Err(error) if error.kind() == ProblemType::NotFound => break Place::of(number, &[]),
                Err(error) => self.pause_after(&error).await,
            }
        };
        let aired = Some(Arc::new(format.clone()));
        let rhythm = Rhythm::resumed(Instant::now());
        *self.state.lock().await = State { place, aired, rhythm, fillers: Some(0), filler: None };
        place
    }

    /// Stores the encoder's next segments, however long that takes. Their video is written at the same time, so slow
    /// storage keeps up with short segments.
    pub(super) async fn store(&self, format: &LiveFormat, segments: &[LiveSegment]) -> Place {
        let mut state = self.state.lock().await;
        let mut place = state.place;
        let mut batch = Vec::new();
        for segment in segments {
            place = place.next(false);
            batch.push(Placed { segment, place, captions: self.next_captions(format, place) });
        }
        while let Err(error) = self.put(format, &batch).await {
            self.pause_after(&error).await;
        }
        state.place = place;
        for _ in segments {
            state.rhythm.note_segment(Instant::now(), length(format, 1));
        }
        state.fillers = None;
        state.filler = None;
        place
    }

    /// Shows the broadcast to viewers, unless they have it.
    pub(super) async fn air(&self, format: &LiveFormat) {
        let mut state = self.state.lock().await;
        while state.aired.is_none() {
            let event = BroadcastEvent::Aired { run: self.broadcast.run(), format: format.clone() };
            match commit(&self.app, self.id, event).await {
                Ok(_) => state.aired = Some(Arc::new(format.clone())),
                Err(error) => self.pause_after(&error).await,
            }
        }
    }

    /// Returns when no segment is half stored.
    pub(super) async fn settle(&self) {
        drop(self.state.lock().await);
    }

    /// Fills the gaps in the input of a run.
    pub(super) async fn fill_gaps<T>(&self, run: &Run) -> T {
        let mut silent_at = Instant::now();
        loop {
            let is_silent = run.tape.silence() >= SILENCE;
            if is_silent {
                silent_at = Instant::now();
            }
            let is_returning = silent_at.elapsed() < RETURN_TIME_MAX && self.state.lock().await.fillers.is_some();
            let filled = if is_silent || is_returning { self.fill_if_due().await } else { Ok(None) };
            match filled {
                Ok(Some(place)) => run.figures().place = place,
                Ok(None) => sleep(CHECK_INTERVAL).await,
                Err(error) => self.pause_after(&error).await,
            }
        }
    }

    /// Fills the gap after the run has stopped, until another one begins or the broadcast ends.
    pub(in crate::ingest::live) async fn fill_after_run(self) {
        let run = self.broadcast.run();
        let fill = async {
            while self.is_waiting_for_sender().await? {
                match self.fill_if_due().await? {
                    Some(Place { number: segment, .. }) => {
                        commit(&self.app, self.id, BroadcastEvent::Filled { run, segment }).await?;
                    }
                    None => sleep(CHECK_INTERVAL).await,
                }
            }
            Ok::<_, ApiError>(())
        };
        if let Some(Err(error)) = self.app.shutdown.run_until_cancelled(fill).await {
            tracing::debug!(video.id = %self.id, ?error, "no longer filling the gap of a broadcast");
        }
    }

    async fn is_waiting_for_sender(&self) -> Result<bool, ApiError> {
        let video = self.app.store.video(self.id).await?.map(|video| video.value);
        let broadcast = video.as_ref().filter(|video| video.deleted_at.is_none()).and_then(|video| video.arriving());
        Ok(broadcast.is_some_and(|now| now.run() == self.broadcast.run() && now.stop.is_some() && now.end.is_none()))
    }

    /// Returns the place of the filler if it has stored one.
    async fn fill_if_due(&self) -> Result<Option<Place>, ApiError> {
        let (format, last, known) = {
            let state = self.state.lock().await;
            let Some(format) = state.aired.clone().filter(|format| self.is_due(&state, format)) else {
                return Ok(None);
            };
            (format, state.place, state.filler.clone())
        };
        let filler = match known {
            Some(filler) => filler,
            None => Arc::new(Box::pin(self.make_filler(&format, last.number)).await?),
        };
        let mut state = self.state.lock().await;
        if state.place != last {
            return Ok(None);
        }
        let place = last.next(true);
        let batch = [Placed { segment: &filler, place, captions: self.next_captions(&format, place) }];
        while let Err(error) = self.put(&format, &batch).await {
            // After a run that was cut off, the key may have another content.
            if !self.is_current().await {
                return Err(error);
            }
            self.pause_after(&error).await;
        }
        state.place = place;
        state.rhythm.note_filler(Instant::now(), length(&format, 1));
        state.fillers = Some(state.fillers.unwrap_or(0) + 1);
        state.filler = Some(filler);
        Ok(Some(place))
    }

    /// Returns false once the run has stopped, and its encoder can write nothing more.
    async fn is_current(&self) -> bool {
        let Ok(video) = self.app.store.video(self.id).await else { return true };
        let broadcast = video.as_ref().and_then(|video| video.value.arriving());
        broadcast.is_some_and(|now| now.run() == self.broadcast.run() && now.stop.is_none())
    }

    fn is_due(&self, state: &State, format: &LiveFormat) -> bool {
        let age = Duration::try_from(self.app.now().duration_since(self.broadcast.started_at)).unwrap_or_default();
        let is_behind = age > length(format, state.place.number) + LAG_MAX;
        match state.fillers {
            Some(fillers) if length(format, fillers) >= GAP_MAX => false,
            Some(1..) if is_behind => true,
            _ => state.rhythm.is_overdue(Instant::now()),
        }
    }

    async fn make_filler(&self, format: &LiveFormat, last: u32) -> Result<LiveSegment, ApiError> {
        let best = &format.names()[0];
        let read = |number| read_segment(&self.app, self.id, &self.broadcast, best, number);
        let input = Bytes::from([read(0).await?, read(last).await?].concat());
        let filler = self.app.pipeline.encode_filler(format, input, &self.app.shutdown).await;
        filler.map_err(ApiError::internal)
    }

    fn next_captions(&self, format: &LiveFormat, place: Place) -> Option<Bytes> {
        let time_ms = format.duration_ms(place.number - 1)..format.duration_ms(place.number);
        lock(&self.captions).as_mut().map(|captions| captions.next_segment(time_ms).into())
    }

    /// The picture goes on without them. Viewers then get an empty segment.
    async fn put_captions(&self, captions: Option<&Bytes>, number: u32) {
        let Some(captions) = captions else { return };
        if let Err(error) = self.app.ring.put(&self.broadcast.captions(self.id, number), captions.clone()).await {
            tracing::warn!(video.id = %self.id, %error, "cannot store a segment of live captions");
        }
    }

    async fn put(&self, format: &LiveFormat, batch: &[Placed<'_>]) -> Result<(), ApiError> {
        let writes: Vec<_> = batch.iter().map(|placed| self.put_all_but_audio(format, placed)).collect();
        // The audio comes last and in order, so it proves that its whole segment and all earlier ones exist.
        for (number, audio) in try_join_all(writes).await? {
            self.put_file(&LiveFormat::audio(), number, &audio).await?;
            self.app.audiences.note_segment(self.id).await;
        }
        Ok(())
    }

    /// Returns the number and the audio of the segment.
    async fn put_all_but_audio(&self, format: &LiveFormat, placed: &Placed<'_>) -> Result<(u32, Bytes), ApiError> {
        let Placed { segment, place, captions } = placed;
        let names = format.names();
        if place.number == 1 {
            let inits = names.iter().zip(&segment.inits).map(|(name, init)| self.put_file(name, 0, &init.content));
            try_join_all(inits.collect::<Vec<_>>()).await?;
        }
        let mut files = segment.files(*place).map_err(ApiError::internal)?;
        let audio = files.pop().unwrap_or_default();
        let rungs: Vec<_> =
            names.iter().zip(&files).map(|(name, file)| self.put_file(name, place.number, file)).collect();
        let mut put_captions = pin!(maybe_done(self.put_captions(captions.as_ref(), place.number)));
        // Cancel safe: the captions are only borrowed.
        tokio::select! {
            stored = try_join_all(rungs) => stored?,
            never = async { put_captions.as_mut().await; pending().await } => never,
        };
        timeout(CAPTIONS_WAIT_MAX, put_captions).await.ok();
        Ok((place.number, audio))
    }

    async fn put_file(&self, rendition: &RenditionName, number: u32, content: &Bytes) -> Result<(), ApiError> {
        if let Some(key) = self.broadcast.segment(self.id, rendition.as_str(), number) {
            self.app.ring.put(&key, content.clone()).await?;
        }
        Ok(())
    }

    async fn pause_after(&self, error: &ApiError) {
        tracing::warn!(video.id = %self.id, ?error, "cannot store a segment of a broadcast yet");
        sleep(RETRY_INTERVAL).await;
    }
}

fn length(format: &LiveFormat, segments: u32) -> Duration {
    Duration::from_millis(format.duration_ms(segments))
}
