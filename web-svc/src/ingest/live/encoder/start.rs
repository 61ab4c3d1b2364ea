//! Finds the slice at which an encoder begins, and the tracks that it gets.

use bytes::Bytes;
use futures_util::future::try_join_all;
use tokio_util::sync::CancellationToken;
use triton_api::ProblemType;
use triton_http::ApiError;
use triton_media::live::{Container, Feed, Glimpse, LiveFormat, Pictures, Tracks};
use triton_records::EndReason;

use crate::ingest::live::{read_slice, run::Run};

/// The number of slices that ffprobe gets.
pub(super) const GLIMPSE_SLICES: u32 = 6;
/// An encoder of a browser's file begins this many slices early, to find a keyframe.
const LEAD_SLICES: u32 = 10;
/// The search for a keyframe in FLV goes back this far. A still screen has none for minutes.
const LOOK_BACK_SLICES_MAX: u32 = 900;
const LOOK_BACK_BYTES_MAX: usize = 32 << 20;

pub(super) struct Start {
    pub(super) slice: u32,
    pub(super) container: Container,
    pub(super) tracks: Tracks,
    pub(super) format: LiveFormat,
    pub(super) pictures: Pictures,
    pub(super) has_sound: bool,
}

/// `format` is that of the broadcast, if it has one. `wanted` are the tracks that the former encoder has asked for.
pub(super) async fn find(
    run: &Run,
    format: Option<&LiveFormat>,
    wanted: Option<Tracks>,
    cancel: &CancellationToken,
) -> Result<Start, ApiError> {
    let time_ms = format.map_or(0, |format| format.duration_ms(run.figures().place.recorded));
    let choose = |glimpse: &Glimpse| LiveFormat {
        low_latency: run.broadcast.low_latency,
        ..run.app.pipeline.live_format(glimpse, run.app.live.run_count())
    };
    let pictures = |has_picture| if has_picture { Pictures::Sent } else { Pictures::Symbol };
    if run.broadcast.is_over_http {
        let container = Container::of_browser(&read_some(run, 0).await?).ok().flatten().ok_or_else(unreadable)?;
        let (slice, glimpse) = find_in_file(run, &container, time_ms, format.is_none(), cancel).await?;
        return Ok(Start {
            slice: slice.saturating_sub(LEAD_SLICES),
            container,
            tracks: Tracks::default(),
            format: format.map_or_else(|| choose(&glimpse), LiveFormat::clone),
            pictures: pictures(glimpse.has_picture),
            has_sound: glimpse.has_sound,
        });
    }
    let (slice, mut tracks) = find_in_flv(run, time_ms).await?;
    if let Some(wanted) = wanted {
        tracks.follow(wanted);
    }
    let has_picture = tracks.picture.is_some();
    let has_sound = tracks.sound.is_some();
    let container = Container::flv();
    let format = match format {
        _ if !has_picture && !has_sound => return Err(unreadable()),
        Some(format) => format.clone(),
        None if has_picture => {
            let feed = Feed::new(container.clone(), tracks.without_sound());
            choose(
                &glimpse(run, &container, feed, slice, cancel)
                    .await?
                    .filter(Glimpse::has_size)
                    .ok_or_else(unreadable)?,
            )
        }
        None => choose(&Glimpse::of_sound_alone()),
    };
    Ok(Start { slice, container, tracks, format, pictures: pictures(has_picture), has_sound })
}

/// Goes back from the newest slice to the last keyframe before this time. Without one, it returns the slice of the time.
async fn find_in_flv(run: &Run, time_ms: u64) -> Result<(u32, Tracks), ApiError> {
    let mut tracks = Tracks::at(time_ms);
    let mut slice_of_time = 0;
    let mut earlier_bytes = 0;
    for number in (0..run.tape.stored()).rev() {
        let slice = read(run, number).await?;
        if tracks.has_reached_start() {
            earlier_bytes += slice.len();
        } else {
            slice_of_time = number;
        }
        if tracks.look_back(&slice) {
            return Ok((number, tracks));
        }
        if slice_of_time - number >= LOOK_BACK_SLICES_MAX || earlier_bytes >= LOOK_BACK_BYTES_MAX {
            break;
        }
    }
    Ok((slice_of_time, tracks))
}

/// Goes back from the newest slice of a browser's file to one that begins at or before this time.
async fn find_in_file(
    run: &Run,
    container: &Container,
    time_ms: u64,
    needs_size: bool,
    cancel: &CancellationToken,
) -> Result<(u32, Glimpse), ApiError> {
    let mut number = if time_ms == 0 { 0 } else { run.tape.stored().saturating_sub(2) };
    let mut step = 3;
    loop {
        let feed = Feed::new(container.clone(), Tracks::default());
        match glimpse(run, container, feed, number, cancel).await?.filter(|one| !needs_size || one.has_size()) {
            Some(glimpse) if number == 0 || glimpse.start_ms <= time_ms => return Ok((number, glimpse)),
            None if number == 0 => return Err(unreadable()),
            _ => (number, step) = (number.saturating_sub(step), (step * 2).min(256)),
        }
    }
}

async fn glimpse(
    run: &Run,
    container: &Container,
    mut feed: Feed,
    first: u32,
    cancel: &CancellationToken,
) -> Result<Option<Glimpse>, ApiError> {
    let input: Vec<Bytes> = read_each(run, first).await?.iter().map(|slice| feed.take(slice)).collect();
    run.app.pipeline.glimpse(container, input.concat().into(), cancel).await.map_err(ApiError::internal)
}

async fn read(run: &Run, number: u32) -> Result<Bytes, ApiError> {
    Ok(read_slice(&run.app, &run.broadcast.slice(run.id, number)).await?)
}

async fn read_each(run: &Run, first: u32) -> Result<Vec<Bytes>, ApiError> {
    try_join_all((first..run.tape.stored().min(first + GLIMPSE_SLICES)).map(|number| read(run, number))).await
}

async fn read_some(run: &Run, first: u32) -> Result<Bytes, ApiError> {
    Ok(read_each(run, first).await?.concat().into())
}

fn unreadable() -> ApiError {
    ApiError::new(ProblemType::NotAVideo, EndReason::Unreadable.message())
}
