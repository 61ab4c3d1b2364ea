//! The state of this layer.

use std::{ops::Deref, sync::Arc};

use tokio::sync::Semaphore;
use triton_api::rest::{feature::Feature, video::EncodeTime};
use triton_http::{ApiError, PublicUrl};
use triton_media::Pipeline;
use triton_metadata::store::{StoreError, caption_index::CaptionIndex};
use triton_records::VideoRecord;
use triton_ring::hot_cache::HotCache;

use super::{
    live::audience::Audiences,
    playback::{
        early_segments::unstored::UnstoredPieces, growing_video::GrowingVideos, mp4_index::Mp4Indexes,
        original_server::Sources,
    },
    streams::Ports,
    videos::{
        demand::Demand,
        followers::Followers,
        job_summary::{JobSummaries, JobSummary},
        lifecycle::{backlog::Beginning, forecast::Forecast, losses::DamagedBlobs},
        watch_positions::PositionWriter,
    },
};
use crate::{
    base::{Base, state::Shared},
    library::site::PageFiles,
};

pub type Library = Shared<LibraryParts>;

#[derive(Clone)]
pub struct LibraryParts {
    pub(crate) base: Base,
    /// Finds what was said in videos.
    pub(crate) captions: CaptionIndex,
    /// Caches the segments and images that viewers are requesting.
    pub(crate) hot_cache: HotCache,
    /// Caches the descriptions of videos that play while they are being encoded.
    pub(crate) growing: GrowingVideos,
    /// Caches the indexes of the MP4 files in feeds.
    pub(crate) mp4_indexes: Mp4Indexes,
    /// The viewers of broadcasts.
    pub(crate) audiences: Audiences,
    /// Caches the progress of videos that are being processed.
    pub(crate) job_summaries: JobSummaries,
    /// The videos of the backlog that this process is about to begin.
    pub(crate) beginning: Beginning,
    /// The times at which the waiting videos will be ready.
    pub(crate) forecast: Forecast,
    pub(crate) damaged_blobs: DamagedBlobs,
    /// Encodes for viewers while nothing can be stored.
    pub(crate) unstored_pieces: UnstoredPieces,
    /// Runs ffmpeg.
    pub(crate) pipeline: Pipeline,
    /// Serves originals to ffmpeg.
    pub(crate) sources: Sources,
    /// The permit to check a file against its owner's quota.
    pub(crate) quota_checks: Arc<Semaphore>,
    /// Wakes the event streams of videos.
    pub(crate) followers: Followers,
    /// Commits watch positions in batches.
    pub(crate) position_writer: PositionWriter,
    /// The maximum length of the videos of one person that are being processed, in minutes.
    pub(crate) queued_minutes_max: u32,
    /// The time at which videos get their ladder, unless their upload names one.
    pub(crate) encode: EncodeTime,
    /// Adds up the watching of videos whose ladder waits for it.
    pub(crate) demand: Demand,
    /// The place to which encoders send.
    pub(crate) rtmp_ports: Ports,
    /// The cache or CDN for segments, if there is one.
    pub(crate) media_url: Option<Arc<PublicUrl>>,
    /// The sites that may show embedded videos, as a source list of a content security policy; `None` for all sites.
    pub(crate) embed_origins: Option<Arc<str>>,
    /// The files of the web page.
    pub(crate) page_files: PageFiles,
}

impl Deref for LibraryParts {
    type Target = Base;

    fn deref(&self) -> &Base {
        &self.base
    }
}

impl LibraryParts {
    /// The pipeline for probes and plans. All processes have to understand their results.
    pub(crate) fn planner(&self) -> Pipeline {
        if self.membership.require(Feature::WholeRecordings).is_ok() {
            let is_current = self.membership.require(Feature::CheapUploads).is_ok();
            if is_current { self.pipeline.clone() } else { self.pipeline.with_earlier_copies() }
        } else if self.membership.require(Feature::TunedEncoding).is_ok() {
            self.pipeline.with_earlier_filters()
        } else {
            self.pipeline.for_older_workers()
        }
    }

    /// The summary of the jobs of the video's current generation.
    pub(crate) async fn jobs_of(&self, video: &VideoRecord) -> Result<JobSummary, ApiError> {
        self.job_summaries.of(&self.store, video).await.map_err(StoreError::into_api_error)
    }
}

impl AsRef<Self> for Library {
    fn as_ref(&self) -> &Self {
        self
    }
}

/// The handlers of higher layers need this for the extractors of `access`.
impl<Parts: Deref<Target: AsRef<Library>>> AsRef<Library> for Shared<Parts> {
    fn as_ref(&self) -> &Library {
        Parts::deref(self).as_ref()
    }
}
