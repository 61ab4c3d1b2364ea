//! Makes ordinary videos of ended broadcasts: joins their slices into an original, which the backlog then encodes.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};
use tokio::{
    sync::broadcast,
    time::{sleep, timeout},
};
use tokio_util::sync::CancellationToken;
use triton_api::{RecordKind, VideoId, rest::editing::TimeRange};
use triton_http::{ApiError, background::BackgroundWork};
use triton_media::{
    Demuxer,
    live::{Joiner, Picture, Place},
    sniff,
};
use triton_metadata::store::{Changed, Stored, wait_for_change};
use triton_records::{BroadcastEvent, BroadcastRecord, Event, PART_BYTES, VideoRecord};

use super::{commit, read_slice};
use crate::{
    ingest::Ingest,
    library::{
        access::Permit,
        live::stored_segments::read_place,
        streams,
        videos::{
            find,
            lifecycle::{deletion, edit},
            transcription,
        },
    },
};

const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// The time after the end for which open players keep the live generation. Somebody may watch all of it.
const LIVE_GENERATION_KEPT: SignedDuration = SignedDuration::from_hours(12);
const EXPIRY_INTERVAL: SignedDuration = SignedDuration::from_hours(1);
const READS_IN_FLIGHT: usize = 8;

/// Only the leader runs this. Joining gives the same parts each time, so a new leader simply repeats it.
pub(crate) struct Finisher {
    app: Ingest,
    changes: broadcast::Receiver<Changed>,
    expiry_due: Timestamp,
}

impl Finisher {
    pub(crate) fn new(app: Ingest) -> Self {
        Self { changes: app.store.subscribe(), expiry_due: app.now() + EXPIRY_INTERVAL / 60, app }
    }

    async fn round(&mut self) -> Result<(), ApiError> {
        let app = &self.app;
        for video in app.store.arriving_broadcasts().await? {
            if let Some(broadcast) = video.arriving().filter(|broadcast| broadcast.is_over())
                && let Err(error) = Box::pin(finish(app, &video, broadcast)).await
            {
                tracing::warn!(video.id = %video.id, ?error, "cannot finish a broadcast; the next round tries again");
            }
        }
        if self.expiry_due <= app.now() {
            self.expiry_due = app.now() + EXPIRY_INTERVAL;
            for id in app.store.videos_with_live_generation().await? {
                let video = find(app, id).await?.value;
                let end = video.shown_broadcast().and_then(|broadcast| broadcast.end);
                if end.is_some_and(|(_, at)| at + LIVE_GENERATION_KEPT < app.now()) && !video.plays_broadcast() {
                    commit(app, id, BroadcastEvent::Expired).await?;
                }
            }
        }
        Ok(())
    }
}

impl BackgroundWork for Finisher {
    const NAME: &'static str = "finish broadcasts";

    async fn wait(&mut self) {
        // Imports change thousands of videos per second.
        sleep(Duration::from_millis(200)).await;
        timeout(RETRY_INTERVAL, wait_for_change(&mut self.changes, |key| key.kind() == RecordKind::Video)).await.ok();
        self.changes = self.changes.resubscribe();
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(self.round()).await {
            tracing::warn!(?error, "cannot look for ended broadcasts");
        }
    }
}

async fn finish(app: &Ingest, video: &VideoRecord, broadcast: &BroadcastRecord) -> Result<(), ApiError> {
    if broadcast.reached().slices == 0 {
        if let Some(stream) = broadcast.stream {
            streams::undo_false_start(app, stream, video.id).await?;
        }
        return deletion::delete_permanently(app, &Permit::of_janitor(video.id), |_| Ok(())).await;
    }
    // Joining can take minutes, and attendance waits for the length.
    if broadcast.recorded_parts.is_none()
        && let Err(error) = measure(app, video.id, broadcast).await
    {
        // A lost live segment must not cost the recording.
        tracing::warn!(video.id = %video.id, ?error, "cannot find the gaps of a broadcast; its chapters keep their times");
    }
    let (len_bytes, extension) = join(app, video.id, broadcast).await?;
    let file_name = format!("broadcast-{}.{extension}", broadcast.started_at.strftime("%Y-%m-%d"));
    edit(app, video.id, async |Stored { mut value, .. }| {
        value.apply(Event::Broadcast(BroadcastEvent::Joined { len_bytes, file_name: file_name.clone() }), app.now())?;
        if value.transcription.is_none() {
            transcription::queue_for_upload(app, &mut value, true)?;
        }
        Ok::<_, ApiError>(value)
    })
    .await
    .map(drop)
}

async fn measure(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<(), ApiError> {
    let gaps = find_gaps(app, id, broadcast).await?;
    commit(app, id, BroadcastEvent::Measured(gaps)).await.map(drop)
}

/// The times of the fillers. Each segment counts those before it, so a bisection needs only a few reads for each gap.
async fn find_gaps(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<Vec<TimeRange>, ApiError> {
    let Some(format) = &broadcast.format else { return Ok(Vec::new()) };
    let mut gaps = Vec::<TimeRange>::new();
    let mut spans = vec![(Place::default(), read_place(app, id, broadcast, broadcast.reached().segments).await?)];
    while gaps.len() <= BroadcastRecord::GAPS_MAX
        && let Some((before, last)) = spans.pop()
    {
        let recorded = last.recorded.saturating_sub(before.recorded);
        if recorded >= last.number - before.number {
            continue;
        }
        if recorded == 0 {
            let start_ms = format.duration_ms(before.number);
            let start_ms = gaps.pop_if(|gap| gap.end_ms == start_ms).map_or(start_ms, |gap| gap.start_ms);
            gaps.push(TimeRange { start_ms, end_ms: format.duration_ms(last.number) });
        } else {
            let middle = read_place(app, id, broadcast, before.number.midpoint(last.number)).await?;
            spans.extend([(middle, last), (before, middle)]);
        }
    }
    gaps.truncate(BroadcastRecord::GAPS_MAX);
    Ok(gaps)
}

/// Returns the length of the original, and its extension. The first part comes last, because its index is known only then.
async fn join(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<(u64, &'static str), ApiError> {
    let part_bytes = usize::try_from(PART_BYTES).map_err(ApiError::internal)?;
    let mut joiner =
        if broadcast.is_over_http { None } else { Some(Joiner::new(first_picture(app, id, broadcast).await?)) };
    let mut buffer = BytesMut::zeroed(joiner.as_ref().map_or(0, |_| Joiner::HEAD_BYTES));
    let (mut first, mut parts) = (None, 0);
    let read = |number| async move { read_slice(app, &broadcast.slice(id, number)).await };
    let mut slices = stream::iter(0..broadcast.reached().slices).map(read).buffered(READS_IN_FLIGHT);
    let put = async |part: u64, content: Bytes| app.ring.put(&VideoRecord::original_part(id, part), content).await;
    while let Some(slice) = slices.try_next().await? {
        buffer.extend_from_slice(&joiner.as_mut().map_or(slice.clone(), |joiner| joiner.take(&slice).into()));
        while buffer.len() >= part_bytes {
            let part = buffer.split_to(part_bytes);
            match first {
                None => first = Some(part),
                Some(_) => drop(put(parts, part.freeze()).await?),
            }
            parts += 1;
        }
    }
    let len_bytes = parts * PART_BYTES + buffer.len() as u64;
    let mut first = first.unwrap_or_else(|| buffer.split());
    if !buffer.is_empty() {
        put(parts, buffer.freeze()).await?;
    }
    if let Some(joiner) = joiner {
        first[..Joiner::HEAD_BYTES].copy_from_slice(&joiner.head());
    }
    let extension = match sniff(&first[..first.len().min(triton_media::SNIFF_BYTES)]) {
        Ok(Demuxer::Flv) => "flv",
        Ok(Demuxer::Mov) => "mp4",
        _ => "webm",
    };
    put(0, first.freeze()).await?;
    Ok((len_bytes, extension))
}

async fn first_picture(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<Option<Picture>, ApiError> {
    for number in 0..broadcast.reached().slices {
        if let Some(picture) = Picture::in_slice(&read_slice(app, &broadcast.slice(id, number)).await?) {
            return Ok(Some(picture));
        }
    }
    Ok(None)
}
