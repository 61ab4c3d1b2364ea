//! The state that all parts of the service share.

use std::{ops::Deref, path::PathBuf, sync::Arc};

use jiff::{SignedDuration, Timestamp};
use tokio::sync::Semaphore;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_accounts::Accounts;
use triton_api::rest::feature::Feature;
use triton_http::{ApiError, Clock, PublicUrl};
use triton_media::{Pipeline, slides::Tesseract};
use triton_metadata::{
    journal::{Fenced, Journal, Term},
    membership::Membership,
    store::{Store, StoreError, caption_index::CaptionIndex},
};
use triton_records::{ConfirmedTime, VideoRecord};
use triton_ring::{Ring, hot_cache::HotCache};

use crate::{
    base::{http::admission::Admission, running_time::RunningTimeCounter},
    config::PageFiles,
    ingest::{live::Live, speech::Speech, uploads::Uploads},
    library::{
        live::audience::Audiences,
        playback::{growing_video::GrowingVideos, mp4_index::Mp4Indexes, original_server::Sources},
        streams::Ports,
        videos::{
            followers::Followers,
            job_summary::{JobSummaries, JobSummary},
            lifecycle::{backlog::Beginning, forecast::Forecast},
            watch_positions::PositionWriter,
        },
    },
    messages::{mail::smtp::Smtp, webhooks::sender::Sender},
    operation::{experience::Samples, https::Https},
    teaching::{
        comments::{CommentRates, SharedThreads},
        lti::Lti,
        people::task_marks::HeldMarks,
        statistics::Reports,
    },
};

/// The state of the service. It is one pointer, because each layer of the router clones it for each request.
#[derive(Clone)]
pub struct App(pub(crate) Arc<AppParts>);

impl Deref for App {
    type Target = AppParts;

    fn deref(&self) -> &AppParts {
        &self.0
    }
}

/// The content of an [`App`].
#[derive(Clone)]
pub struct AppParts {
    /// Reads metadata.
    pub store: Store,
    /// Finds what was said in videos.
    pub captions: CaptionIndex,
    /// Writes metadata.
    pub journal: Arc<dyn Journal>,
    /// Knows who may do what.
    pub accounts: Accounts,
    /// Lets new viewers wait during an overload.
    pub(crate) admission: Admission,
    /// Stores and reads blobs.
    pub ring: Ring,
    /// Caches the segments and images that viewers are requesting.
    pub hot_cache: HotCache,
    /// Caches the descriptions of videos that play while they are being encoded.
    pub growing: GrowingVideos,
    /// Caches the indexes of the MP4 files in feeds.
    pub(crate) mp4_indexes: Mp4Indexes,
    /// Caches the progress of videos that are being processed.
    pub job_summaries: JobSummaries,
    /// The videos of the backlog that this process is about to begin.
    pub beginning: Beginning,
    /// The times at which the waiting videos will be ready.
    pub forecast: Forecast,
    /// Runs ffmpeg.
    pub pipeline: Pipeline,
    /// Provides the program and the model for speech jobs.
    pub speech: Speech,
    /// Reads the text of slides, unless it is missing or turned off.
    pub tesseract: Option<Tesseract>,
    /// Serves originals to ffmpeg.
    pub sources: Sources,
    /// The uploads that this process is receiving.
    pub uploads: Uploads,
    /// The broadcasts that this process receives.
    pub(crate) live: Live,
    /// The viewers of broadcasts.
    pub(crate) audiences: Audiences,
    /// The place to which encoders send.
    pub(crate) rtmp_ports: Ports,
    /// Work that continues when its client disconnects, such as storing received bytes and examining files.
    pub(crate) tasks: TaskTracker,
    /// The marks of the handovers, removals and other tasks that this process runs.
    pub(crate) held_marks: HeldMarks,
    /// Confirms the date for permanent deletions.
    pub(crate) running_time: RunningTimeCounter,
    /// The permit to check a file against its owner's quota.
    pub(crate) quota_checks: Arc<Semaphore>,
    /// Adds up the reports of players until they are committed.
    pub(crate) reports: Reports,
    /// Keeps a sample of the reports on how well videos play.
    pub(crate) experience: Samples,
    /// Wakes the event streams of videos.
    pub(crate) followers: Followers,
    /// Commits watch positions in batches.
    pub(crate) position_writer: PositionWriter,
    /// Limits how fast people write comments.
    pub(crate) comment_rates: CommentRates,
    /// Caches the discussions that people follow.
    pub(crate) shared_threads: SharedThreads,
    /// Sends the requests of webhooks.
    pub(crate) webhooks: Sender,
    /// Talks to learning platforms.
    pub(crate) lti: Lti,
    /// The live processes of the cluster, and their leader.
    pub membership: Membership,
    /// A unique id of this process. It is never reused.
    pub process_id: Arc<str>,
    /// The directory for temporary files.
    pub work_dir: Arc<PathBuf>,
    /// The id of the file system of the embedded storage node, if there is one.
    pub video_disk: Option<Arc<str>>,
    /// The directory for the export that precedes the first packing of records.
    pub exports_dir: Arc<PathBuf>,
    /// The time for which a finished video keeps its jobs, and its records keep their long form.
    pub keep_jobs_for: SignedDuration,
    /// The time for which packing waits for older processes. Watch positions wait a multiple of it.
    pub pack_after: SignedDuration,
    /// The maximum size of an upload.
    pub upload_bytes_max: u64,
    /// The maximum length of the videos of one person that are being processed, in minutes.
    pub queued_minutes_max: u32,
    /// The public URL of this installation, if it is configured.
    pub public_url: Option<Arc<PublicUrl>>,
    /// The cache or CDN for segments, if there is one.
    pub(crate) media_url: Option<Arc<PublicUrl>>,
    /// The mail server, if there is one.
    pub(crate) smtp: Option<Arc<Smtp>>,
    /// The certificate, if this process offers HTTPS.
    pub(crate) https: Option<Https>,
    /// The sites that may show embedded videos, as a source list of a content security policy; `None` for all sites.
    pub embed_origins: Option<Arc<str>>,
    /// The files of the web page.
    pub(crate) page_files: PageFiles,
    /// Stops all tasks that would otherwise run forever.
    pub shutdown: CancellationToken,
    /// Follows `shutdown` after the last request. It stops the work that running requests need.
    pub(crate) requests_ended: CancellationToken,
}

impl App {
    /// A copy for a leader. Its changes are only committed during `term`, and its tasks stop when `ended` is cancelled.
    #[must_use]
    pub fn in_term(&self, term: Term, ended: CancellationToken) -> Self {
        let journal = Arc::new(Fenced::new(Arc::clone(&self.journal), term));
        Self(Arc::new(AppParts { journal, shutdown: ended.clone(), requests_ended: ended, ..AppParts::clone(self) }))
    }

    /// The clock of this service.
    pub(crate) fn clock(&self) -> &Clock {
        self.store.clock()
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.store.now()
    }

    /// The time by which the leader deletes for good. A wrong clock does not advance it.
    pub(crate) async fn confirmed_time(&self) -> Result<ConfirmedTime, StoreError> {
        Box::pin(self.running_time.confirm(&self.store, &*self.journal)).await
    }

    /// The pipeline for probes and plans. All processes have to understand their results.
    pub(crate) fn planner(&self) -> Pipeline {
        if self.membership.require(Feature::WholeRecordings).is_ok() {
            self.pipeline.clone()
        } else if self.membership.require(Feature::TunedEncoding).is_ok() {
            self.pipeline.with_earlier_filters()
        } else {
            self.pipeline.for_older_workers()
        }
    }

    /// The summary of the jobs of the video's current generation.
    pub async fn jobs_of(&self, video: &VideoRecord) -> Result<JobSummary, ApiError> {
        self.job_summaries.of(&self.store, video).await.map_err(StoreError::into_api_error)
    }
}
