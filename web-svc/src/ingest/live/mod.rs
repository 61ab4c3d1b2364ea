//! Broadcasts: videos that are still being sent. `crate::library::streams` has the rooms in which they take place.
//!
//! 1. A sender arrives by RTMP or HTTP, and `claim` commits a *run* for it.
//! 2. The `run` stores the input as slices, and its `encoder` stores segments, also during gaps. Neither commits anything
//!    while it goes on. The `captioner` adds live captions.
//! 3. Any web service finds the newest segment in the storage, and serves it: see `crate::library::live`.
//! 4. After the `ending`, the `finisher` joins the slices, and the video is encoded like an upload.

mod captioner;
mod claim;
pub mod encoder;
mod ending;
mod finisher;
mod http_sender;
pub(crate) mod listener;
mod refusal;
mod report;
pub(crate) mod routes;
mod rtmp_sender;
pub mod run;
mod tape;

use std::{
    collections::HashSet,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use tokio::sync::Notify;
use triton_api::{BlobKey, ProblemCode, ProblemType, VideoId, rest::feature::Feature};
use triton_http::ApiError;
use triton_records::{BroadcastEvent, Event, VideoRecord};
use triton_ring::RingError;

pub(crate) use self::{
    ending::{Silences, end_and_wait},
    finisher::Finisher,
    http_sender::{begin, put_slice},
    report::{arriving_bytes_of, report, status},
    rtmp_sender::receive,
};
use self::{report::RunReport, run::Figures};
use crate::{
    base::lock,
    ingest::Ingest,
    library::{
        access::{Manage, Permit},
        live::stored_segments::SLICE_BYTES_MAX,
        videos::lifecycle::apply_to,
    },
};

/// The limits for broadcasts.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The number of broadcasts that this process receives at once.
    pub(crate) broadcasts_max: usize,
    pub(crate) bitrate_bps_max: u64,
    pub(crate) duration_max: Duration,
    /// If true, an encoder that falls behind keeps its frame rate.
    pub(crate) keeps_frames: bool,
}

/// The broadcasts that this process receives. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct Live(Arc<Shared>);

struct Shared {
    settings: Settings,
    /// A video has two for a moment while one takes over.
    runs: Mutex<Runs>,
    /// The broadcasts over HTTP that this process may be about to take over.
    adopting: Mutex<HashSet<VideoId>>,
    new_slices: Notify,
}

type Runs = Vec<(VideoId, Arc<Mutex<Figures>>)>;

/// The room for one run. Dropping it frees the room.
struct Slot {
    live: Live,
    figures: Arc<Mutex<Figures>>,
}

impl Live {
    pub(crate) fn new(settings: Settings) -> Self {
        let (runs, adopting) = (Mutex::default(), Mutex::default());
        Self(Arc::new(Shared { settings, runs, adopting, new_slices: Notify::new() }))
    }

    /// The number of broadcasts that this process encodes.
    pub(crate) fn run_count(&self) -> usize {
        lock(&self.0.runs).len()
    }

    fn settings(&self) -> &Settings {
        &self.0.settings
    }

    fn run_report(&self, id: VideoId) -> Option<RunReport> {
        let runs = lock(&self.0.runs);
        let own = runs.iter().filter(|(video, _)| *video == id);
        own.map(|(_, figures)| lock(figures).report.clone()).max_by_key(|report| report.run)
    }

    /// Refuses a further broadcast if there is no room. One that it replaces does not count.
    fn check_room(&self, replaced: Option<VideoId>) -> Result<(), ApiError> {
        self.check_among(&lock(&self.0.runs), replaced)
    }

    fn reserve(&self, id: VideoId, replaced: Option<VideoId>) -> Result<Slot, ApiError> {
        let (mut runs, figures) = (lock(&self.0.runs), Arc::default());
        self.check_among(&runs, replaced)?;
        runs.push((id, Arc::clone(&figures)));
        metrics::gauge!("triton_live_broadcasts").increment(1);
        Ok(Slot { live: self.clone(), figures })
    }

    fn check_among(&self, runs: &Runs, replaced: Option<VideoId>) -> Result<(), ApiError> {
        let max = self.0.settings.broadcasts_max;
        if runs.iter().filter(|(id, _)| Some(*id) != replaced).count() < max {
            return Ok(());
        }
        let detail = format!("The server is at its limit of {max} broadcasts at once. Ask an administrator.");
        Err(ApiError::new(ProblemType::TooManyRequests, detail).with_code(ProblemCode::TooManyBroadcasts))
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        lock(&self.live.0.runs).retain(|(_, figures)| !Arc::ptr_eq(figures, &self.figures));
        metrics::gauge!("triton_live_broadcasts").decrement(1);
    }
}

async fn commit(app: &Ingest, id: VideoId, event: BroadcastEvent) -> Result<VideoRecord, ApiError> {
    apply_to(app, id, Event::Broadcast(event)).await
}

/// Turns the live captions of a broadcast on or off. Its run follows the record.
pub(crate) async fn set_captions(app: &Ingest, permit: &Permit<Manage>, is_on: bool) -> Result<VideoRecord, ApiError> {
    if is_on {
        app.membership.require(Feature::LiveCaptions)?;
    }
    commit(app, permit.id(), BroadcastEvent::Captioned(is_on)).await
}

/// A lost slice is empty, so that the rest of the broadcast survives it.
async fn read_slice(app: &Ingest, key: &BlobKey) -> Result<Bytes, RingError> {
    app.ring.read_all(key, SLICE_BYTES_MAX).await.or_else(|error| match error {
        RingError::NotFound { .. } => {
            tracing::error!(%key, "a slice of a broadcast is lost");
            Ok(Bytes::new())
        }
        error => Err(error),
    })
}
