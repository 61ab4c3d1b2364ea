//! Estimates when the waiting videos will be ready. All of them share one reading of the queue.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use tokio::sync::Mutex;
use triton_api::{VideoId, rest::video::VideoState};
use triton_metadata::store::StoreError;
use triton_records::VideoRecord;

use crate::library::Library;

/// A reading is used for this time, or for this many times as long as it took.
const AGE_MIN: Duration = Duration::from_secs(2);
const AGE_FACTOR: u32 = 50;

/// The latest reading. Cloning is cheap.
#[derive(Clone, Default)]
pub(crate) struct Forecast(Arc<Mutex<Option<Reading>>>);

struct Reading {
    slot_times: HashMap<VideoId, Duration>,
    expires_at: Instant,
}

/// `None` if the video does not wait, or if nothing shows the speed of the workers.
pub(crate) async fn ready_in_minutes(app: &Library, video: &VideoRecord) -> Result<Option<u32>, StoreError> {
    if !matches!(video.state, VideoState::Queued | VideoState::Processing) || video.arriving().is_some() {
        return Ok(None);
    }
    let mut reading = app.forecast.0.lock().await;
    let began = Instant::now();
    if reading.as_ref().is_none_or(|reading| reading.expires_at <= began) {
        let slot_times = app.store.slot_times().await?;
        *reading = Some(Reading { slot_times, expires_at: began + AGE_MIN.max(began.elapsed() * AGE_FACTOR) });
    }
    let slots = app.membership.processes().iter().map(|process| process.slots).sum();
    let time = reading.as_ref().and_then(|reading| reading.slot_times.get(&video.id)?.checked_div(slots));
    Ok(time.and_then(|time| u32::try_from(time.as_secs() / 60 + 1).ok()))
}
