//! Gives the videos of earlier releases the time of their recording.
//!
//! An installation does this once, so a time that the owner removes afterwards does not return.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use triton_api::{ProblemType, rest::video::VideoState};
use triton_http::{ApiError, background::BackgroundWork};
use triton_media::recording_time;
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::{RecordKey, VideoRecord};

use crate::{library::videos::lifecycle, operation::Operations};

const VIDEOS_PER_ROUND: u32 = 100;
const RETRY_PAUSE: Duration = Duration::from_secs(60);
/// A lost original must not block the other videos.
const FAILURES_MAX: u32 = 5;

/// Only the leader runs this.
pub(crate) struct RecordingTimes {
    app: Operations,
    /// The number of rounds that have failed at the current video.
    failures: u32,
    is_done: bool,
}

#[derive(Serialize, Deserialize)]
struct Progress {
    v: u32,
    /// Later uploads have their time already.
    before: Timestamp,
    /// The videos from this id on remain. `None` at the end.
    next: Option<String>,
}

impl RecordingTimes {
    pub(crate) fn new(app: Operations) -> Self {
        Self { app, failures: 0, is_done: false }
    }

    async fn round(&mut self) -> Result<(), ApiError> {
        let stored = self.app.store.get::<Progress>(&RecordKey::recording_times()).await?.map(|stored| stored.value);
        let mut progress =
            stored.unwrap_or_else(|| Progress { v: 1, before: self.app.now(), next: Some(String::new()) });
        let Some(next) = &progress.next else {
            self.is_done = true;
            return Ok(());
        };
        let videos = self.app.store.list_from::<VideoRecord>("video/", next, VIDEOS_PER_ROUND).await?;
        progress.next.take_if(|_| videos.is_empty());
        let mut outcome = Ok(());
        for (_, Stored { value: video, .. }) in videos {
            if video.recorded_at.is_none() && video.created_at < progress.before && video.state != VideoState::Uploading
            {
                outcome = self.add_time(&video).await;
            }
            if outcome.is_err() {
                break;
            }
            // All ids have the same length, so this text comes directly after the id.
            (progress.next, self.failures) = (Some(format!("{}0", video.id)), 0);
        }
        self.app.journal.commit(Change::new().put(RecordKey::recording_times(), Expect::Anything, &progress)?).await?;
        outcome
    }

    async fn add_time(&self, video: &VideoRecord) -> Result<(), ApiError> {
        let (app, file) = (&self.app, &video.original);
        let source = app.sources.open(file.id(video.id), file.len_bytes);
        let in_file = match app.pipeline.time_in_file(source.source(), &app.shutdown).await {
            Err(error) if !error.is_permanent() && self.failures < FAILURES_MAX => {
                return Err(ApiError::new(ProblemType::Unavailable, format!("video {}: {error}", video.id)));
            }
            found => found.unwrap_or_default(),
        };
        let Some(time) = recording_time(in_file, &file.file_name) else { return Ok(()) };
        let add = |Stored { mut value, .. }: Stored<VideoRecord>| {
            value.recorded_at.get_or_insert(time);
            std::future::ready(Ok(value))
        };
        lifecycle::edit(app, video.id, add).await.map(drop)
    }
}

impl BackgroundWork for RecordingTimes {
    const NAME: &'static str = "find the times of recordings";

    async fn wait(&mut self) {
        if self.is_done {
            std::future::pending::<()>().await;
        } else if self.failures > 0 {
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.round())).await {
            self.failures += 1;
            tracing::info!(?error, "cannot find the time of a recording yet");
        }
    }
}
