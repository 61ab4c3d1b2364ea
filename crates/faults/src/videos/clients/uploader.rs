//! An uploader sends clips until they are acknowledged. Each attempt goes to another web service.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use rand::RngExt;
use triton_api::{BlobHash, rest::video::route};

use crate::{
    counts::UPLOADS,
    guarantee::Violation,
    videos::{
        clients::{
            failover_client::FailoverClient,
            form_upload::{UploadOutcome, post},
            tus_upload,
            uploaded_clips::Clips,
        },
        run_records::{Upload, VideoRun},
    },
};

/// The pause between two uploads, in milliseconds.
const PAUSE_MS: std::ops::Range<u64> = 500..4_000;
/// One in this many uploads is not a video.
const INVALID_INTERVAL: u64 = 10;
/// The pause while too many videos are unfinished.
const BACKLOG_PAUSE: Duration = Duration::from_millis(300);

/// The settings of an uploader.
#[derive(Debug, Clone)]
pub(crate) struct Uploader {
    pub(crate) run: VideoRun,
    pub(crate) clips: Clips,
    /// The number of the first upload. It increases by `step`, so that uploaders never use the same number.
    pub(crate) number: u64,
    pub(crate) step: u64,
    /// Maximum number of unfinished videos. Transcoding should run all the time but still finish.
    pub(crate) unfinished_max: usize,
    /// Uses tus for every other upload.
    pub(crate) tus: bool,
}

impl Uploader {
    /// Uploads until the end.
    pub(crate) async fn work(self) {
        let mut rng = self.run.rng(100 + self.number);
        for round in 0.. {
            let pause = Duration::from_millis(rng.random_range(PAUSE_MS));
            if !self.run.sleep(pause).await {
                return;
            }
            while self.run.records().unfinished >= self.unfinished_max {
                if !self.run.sleep(BACKLOG_PAUSE).await {
                    return;
                }
            }
            let number = self.number + round * self.step;
            if number % INVALID_INTERVAL == INVALID_INTERVAL - 1 {
                self.send_invalid(number).await;
            } else {
                self.send_valid(number, rng.random_range(0..self.run.fleet.webs.len().max(1))).await;
            }
        }
    }

    /// Sends one clip until it is acknowledged or the run ends.
    pub(crate) async fn send_valid(&self, number: u64, first_web: usize) {
        let (title, file) = (format!("upload {number}"), self.clips.valid(number));
        let protocol = if self.tus && (number / self.step.max(1)).is_multiple_of(2) { "tus" } else { "form" };
        for attempt in 0.. {
            let web = first_web + attempt;
            let pause = match self.upload_once(protocol, web, &title, &file).await {
                UploadOutcome::Acknowledged(id) => {
                    self.run.count(UPLOADS, "attempts: acknowledged");
                    let original = BlobHash::of(&file);
                    self.run.records().uploads.push(Upload { id, title, original, protocol });
                    return self.check_is_visible(web, id).await;
                }
                UploadOutcome::Refused(reason) => {
                    self.run.count(UPLOADS, "attempts: refused");
                    return self.run.violation(Violation::RefusedUpload, &format!("{title}: {reason}"));
                }
                UploadOutcome::RetryAfter(pause) => {
                    self.run.count(UPLOADS, "attempts: asked to retry");
                    pause
                }
                UploadOutcome::Unknown => {
                    self.run.count(UPLOADS, "attempts: unknown outcome");
                    Duration::from_millis(200)
                }
            };
            if !self.run.sleep(pause).await {
                return self.run.count(UPLOADS, "attempts: not finished before the end of the run");
            }
        }
    }

    async fn upload_once(&self, protocol: &str, web: usize, title: &str, file: &Bytes) -> UploadOutcome {
        if protocol == "tus" {
            return tus_upload::send(&self.run, web, title, file).await;
        }
        post(&self.run.http, self.run.origin(web), title, file.clone()).await
    }

    /// The web service that acknowledged an upload must return the video.
    async fn check_is_visible(&self, web: usize, id: triton_api::VideoId) {
        let own_web = web % self.run.fleet.webs.len().max(1);
        let client = FailoverClient { run: Arc::clone(&self.run), own_web };
        let path = route::VIDEO.replace("{id}", &id.to_string());
        if client.get(&path, None, Violation::FailedListing).await.is_some() {
            self.run.records().listings += 1;
        }
    }

    async fn send_invalid(&self, number: u64) {
        let web = usize::try_from(number).unwrap_or_default();
        let sent = post(&self.run.http, self.run.origin(web), "no video", Clips::invalid(number)).await;
        self.run.count(
            UPLOADS,
            match sent {
                UploadOutcome::Refused(_) => "attempts: invalid file refused",
                UploadOutcome::Acknowledged(_) => "attempts: invalid file accepted",
                UploadOutcome::RetryAfter(_) | UploadOutcome::Unknown => {
                    "attempts: invalid file without a final answer"
                }
            },
        );
    }
}
