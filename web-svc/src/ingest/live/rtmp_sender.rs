//! Receives a broadcast from an encoder that speaks RTMP.

use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::time::{Instant, sleep_until, timeout};
use triton_api::{ProblemType, VideoId};
use triton_http::ApiError;
use triton_media::live::{FlvWriter, Sound, Tag, end_ms};
use triton_metadata::store::Stored;
use triton_records::{BroadcastRecord, EndReason, StreamRecord, VideoRecord};
use triton_rtmp::{Kind, Message, Publisher, RtmpError};

use super::{
    Slot, claim, ending, read_slice,
    refusal::{self, Refused},
    run::{Run, Stop},
};
use crate::{ingest::Ingest, library::streams};

/// A slice ends after this time, of the media or of the clock, or at this size.
const SLICE_TIME: Duration = Duration::from_secs(1);
const SLICE_BYTES: usize = 2 << 20;
/// The time from the admission to the first keyframe, or to enough sound.
const FIRST_MEDIA_WAIT: Duration = Duration::from_secs(20);

/// Serves a sender that has named its key.
pub(crate) async fn receive(app: &Ingest, mut publisher: Publisher) {
    let mut writer = FlvWriter::default();
    let begun = app.shutdown.run_until_cancelled(Box::pin(begin(app, &mut publisher, &mut writer))).await;
    match begun {
        Some(Ok(Some((run, first)))) => {
            Box::pin(run.drive(record(&run, publisher, writer, first))).await;
            app.tasks.spawn(run.into_output().fill_after_run().boxed());
        }
        Some(Err(refused)) => Box::pin(refused.tell(app, publisher)).await,
        Some(Ok(None)) | None => {}
    }
}

/// The video begins only with a usable picture or sound. `None` if the sender has left before it.
async fn begin(
    app: &Ingest,
    publisher: &mut Publisher,
    writer: &mut FlvWriter,
) -> Result<Option<(Run, Vec<Tag>)>, Refused> {
    let (stream, open) = admit(app, publisher.key()).await?;
    app.live.check_room(stream.value.video)?;
    if let Some(open) = &open {
        claim::wait_for_turn(app, open.id).await.map_err(Refused::after_waiting)?;
    }
    if publisher.admit().await.is_err() {
        return Ok(None);
    }
    let no_media = |_| {
        let detail = "Neither a keyframe nor sound has arrived. Send H.264 with a keyframe every two seconds, or AAC.";
        Refused::new("no-media", ApiError::bad_request(detail))
    };
    let Some(mut first) = timeout(FIRST_MEDIA_WAIT, next_tags(publisher, writer)).await.map_err(no_media)?? else {
        return Ok(None);
    };
    timeout(SLICE_TIME / 2, read_until_sound(publisher, writer, &mut first)).await.unwrap_or(Ok(()))?;
    let (key, sound) = (publisher.key(), first.last().filter(|tag| !tag.is_video));
    let (video, slot, key_hash) = match Box::pin(claim_run(app, key, sound, open.as_ref())).await {
        // The broadcast has ended just now, or the stream has changed.
        Err(refused) if refused.error.kind() == ProblemType::Conflict => {
            Box::pin(claim_run(app, key, sound, None)).await?
        }
        claimed => claimed?,
    };
    let Some(run) = Run::new(app, &video, Some(key_hash), slot) else { return Ok(None) };
    if let Some(last) = run.tape.stored().checked_sub(1) {
        writer.start_ms = end_ms(&read_slice(app, &run.broadcast.slice(run.id, last)).await?);
    }
    Ok(Some((run, first)))
}

/// Continues the open broadcast of a key's stream if it can, or else begins one. The sender of `silent` is known to have left.
async fn claim_run(
    app: &Ingest,
    key: &str,
    sound: Option<&Tag>,
    silent: Option<&VideoRecord>,
) -> Result<(VideoRecord, Slot, String), Refused> {
    let (stream, open) = admit(app, key).await?;
    let run_of = |video: &VideoRecord| (video.id, video.arriving().map(BroadcastRecord::run));
    if let Some(open) = open.as_ref().filter(|open| silent.map(run_of) != Some(run_of(open))) {
        claim::wait_for_turn(app, open.id).await.map_err(Refused::after_waiting)?;
    }
    let fits = |one: &&BroadcastRecord| !one.is_over_http && one.run() < BroadcastRecord::RUNS_MAX;
    let former = open.as_ref().and_then(|video| Some((video.id, video.arriving().filter(fits)?)));
    let (video, slot) = match former.filter(|_| !stream.value.has_changed) {
        Some((id, former)) if has_same_codec(app, id, former, sound).await? => {
            let continued = claim::take_over(app, id, former).await?;
            refusal::forget(app, stream.value.id).await;
            continued
        }
        _ => {
            claim::begin(
                app,
                VideoRecord::uploading(VideoId::generate(), None, "", app.now()),
                Some(&stream),
                false,
                None,
            )
            .await?
        }
    };
    Ok((video, slot, stream.value.key_hash))
}

/// ffmpeg reads only one audio codec from a file.
async fn has_same_codec(
    app: &Ingest,
    id: VideoId,
    former: &BroadcastRecord,
    sound: Option<&Tag>,
) -> Result<bool, ApiError> {
    let last = claim::measure(app, id, former).await?.slices.checked_sub(1);
    let Some((sound, last)) = sound.zip(last) else { return Ok(true) };
    Ok(Sound::in_slice(&read_slice(app, &former.slice(id, last)).await?).is_none_or(|known| known.has_codec_of(sound)))
}

/// The stream of a key that may send now, and its open broadcast.
async fn admit(app: &Ingest, key: &str) -> Result<(Stored<StreamRecord>, Option<VideoRecord>), Refused> {
    let wrong =
        || ApiError::new(ProblemType::Unauthorized, "The stream key is wrong. Copy it again, or make a new one.");
    let stream = streams::of_key(app, key).await?.ok_or_else(wrong)?;
    ending::check_not_closed(app, &stream).await?;
    let open = claim::open_broadcast(app, &stream.value).await?;
    claim::check(app, (stream.value.access.owner, stream.value.collection), open.as_ref().map(|video| video.id))
        .await?;
    Ok((stream, open))
}

async fn read_until_sound(
    publisher: &mut Publisher,
    writer: &mut FlvWriter,
    tags: &mut Vec<Tag>,
) -> Result<(), Refused> {
    let mut len_bytes = 0;
    while len_bytes < SLICE_BYTES
        && writer.elapsed_ms() < 500
        && tags.last().is_some_and(|tag| tag.is_video)
        && let Some(next) = next_tags(publisher, writer).await?
    {
        len_bytes += next.iter().map(|tag| tag.body.len()).sum::<usize>();
        tags.extend(next);
    }
    Ok(())
}

/// `None` if the sender has left.
async fn next_tags(publisher: &mut Publisher, writer: &mut FlvWriter) -> Result<Option<Vec<Tag>>, Refused> {
    loop {
        match take(publisher.next().await, writer)? {
            Input::Tags(tags) if tags.is_empty() => {}
            Input::Tags(tags) => return Ok(Some(tags)),
            Input::Gone { .. } => return Ok(None),
        }
    }
}

/// Fills the tape until the sender leaves or the run stops it. Returns true if it has said goodbye.
async fn record(run: &Run, mut publisher: Publisher, mut writer: FlvWriter, first: Vec<Tag>) -> bool {
    let started = Instant::now();
    let mut slice_start = (started, Duration::ZERO);
    let mut last_media = started;
    let media_time = |writer: &FlvWriter| Duration::from_millis(writer.elapsed_ms().into());
    let close_slice = |writer: &FlvWriter, (opened, media_start): (Instant, Duration)| {
        let (len_bytes, media_end) = (run.tape.close_slice() as u64, media_time(writer));
        // Media that arrives late, all at once, has not exceeded the bit rate.
        let time = media_end.saturating_sub(media_start).max(opened.elapsed());
        run.count_slice(len_bytes, time, media_end + Duration::from_millis(writer.start_ms.into()));
        (Instant::now(), media_end)
    };
    run.tape.append(|slice| first.into_iter().for_each(|tag| writer.write(&tag, slice)));
    let has_left = loop {
        // Cancel safe: a token, a timer, a watch and `next`.
        let message = tokio::select! {
            biased;
            () = run.stopped.cancelled() => break false,
            () = sleep_until(slice_start.0 + SLICE_TIME) => {
                slice_start = close_slice(&writer, slice_start);
                if last_media.elapsed() > ending::SILENCE_MAX && run.tape.waiting() < 2 {
                    run.stop(Stop::End(EndReason::SenderLeft));
                }
                continue;
            }
            message = async { run.tape.room().await; publisher.next().await } => message,
        };
        let tags = match take(message, &mut writer) {
            Ok(Input::Tags(tags)) if tags.is_empty() => continue,
            Ok(Input::Tags(tags)) => tags,
            Ok(Input::Gone { has_left }) => break has_left,
            Err(refused) => {
                close_slice(&writer, slice_start);
                run.stop(Stop::End(EndReason::Unreadable));
                Box::pin(refused.tell(&run.app, publisher)).await;
                return false;
            }
        };
        last_media = Instant::now();
        let len_bytes = run.tape.append(|slice| tags.iter().for_each(|tag| writer.write(tag, slice)));
        if len_bytes >= SLICE_BYTES || media_time(&writer) >= slice_start.1 + SLICE_TIME {
            slice_start = close_slice(&writer, slice_start);
        }
    };
    close_slice(&writer, slice_start);
    run.tape.finish();
    if let Some(text) = run.farewell().filter(|_| !has_left) {
        publisher.refuse(text).await;
    }
    has_left
}

enum Input {
    Tags(Vec<Tag>),
    /// The connection has ended, with or without a goodbye.
    Gone {
        has_left: bool,
    },
}

fn take(next: Result<Option<Message>, RtmpError>, writer: &mut FlvWriter) -> Result<Input, Refused> {
    let Ok(Some(Message { kind, timestamp_ms, payload })) = next else {
        return Ok(Input::Gone { has_left: next.is_ok() });
    };
    let tag = Tag { is_video: kind == Kind::Video, time_ms: timestamp_ms, body: payload };
    writer.take(tag).map(Input::Tags).map_err(Refused::for_codec)
}
