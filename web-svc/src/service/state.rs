//! Assembles the states of all layers.

use std::sync::Arc;

use tokio::sync::Semaphore;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_accounts::Accounts;
use triton_http::process_memory;
use triton_media::{Pipeline, Settings, sandbox::Sandbox};
use triton_metadata::{
    journal::{Fenced, Term},
    store::caption_index::CaptionIndex,
};
use triton_ring::{Ring, hot_cache::HotCache};

use super::{StartError, open_metadata::Metadata, open_storage, work_dir::WorkDir};
use crate::{
    base::{
        http::admission::Admission,
        running_time::RunningTimeCounter,
        state::{BaseParts, Shared},
        watermark::Gate,
    },
    config::{Config, RtmpAddresses},
    ingest::{live::Live, speech::Speech, state::IngestParts, uploads::Uploads},
    library::{
        live::audience::Audiences,
        playback::{
            early_segments::unstored::UnstoredPieces, growing_video::GrowingVideos, mp4_index::Mp4Indexes,
            original_server::Sources,
        },
        state::LibraryParts,
        videos::{
            demand::Demand,
            followers::Followers,
            job_summary::JobSummaries,
            lifecycle::{backlog::Beginning, forecast::Forecast, losses::DamagedBlobs},
            watch_positions::PositionWriter,
        },
    },
    messages::{mail::smtp::Smtp, state::MessagesParts},
    operation::{Operations, experience, https::Https, state::OperationsParts},
    teaching::{
        comments::{CommentRates, SharedThreads},
        lti::Lti,
        people::task_marks::HeldMarks,
        state::TeachingParts,
        statistics::Reports,
    },
};

/// The parts that open before the state.
pub(super) struct Opened<'a> {
    pub(super) metadata: &'a Metadata,
    pub(super) accounts: Accounts,
    pub(super) ring: Ring,
    pub(super) gate: Gate,
    pub(super) sources: Sources,
    pub(super) rtmp_addresses: RtmpAddresses,
    pub(super) smtp: Option<Arc<Smtp>>,
    pub(super) https: Option<Https>,
    pub(super) work_dir: &'a WorkDir,
    pub(super) tasks: &'a TaskTracker,
    pub(super) shutdown: CancellationToken,
    pub(super) requests_ended: CancellationToken,
}

/// Returns the state of the highest layer, which contains all others.
pub(super) async fn build(config: &Config, opened: Opened<'_>) -> Result<Operations, StartError> {
    let metadata = opened.metadata;
    let (_, threads) = config.slots_and_threads();
    let pipeline = pipeline(config, threads).await?;
    let mut tesseract = None;
    if config.reads_slides() {
        match pipeline.find_tesseract().await {
            Ok(found) => tesseract = Some(found),
            Err(error) => {
                tracing::warn!(%error, "this process reads no slides: install tesseract, or set --slides off");
            }
        }
        metadata.membership.set_reads_slides(tesseract.is_some());
    }
    metadata.store.cache_records();
    let base = Shared::new(BaseParts {
        store: metadata.store.clone(),
        journal: Arc::clone(&metadata.journal),
        accounts: opened.accounts,
        membership: metadata.membership.clone(),
        ring: opened.ring.clone(),
        admission: Admission::new(config.audience.overload_delay()),
        gate: opened.gate,
        process_id: metadata.membership.own_id().into(),
        work_dir: Arc::new(opened.work_dir.path.clone()),
        public_url: config.public_url.clone().map(Arc::new),
        running_time: RunningTimeCounter::new(&config.clock),
        tasks: TaskTracker::new(),
        shutdown: opened.shutdown,
        requests_ended: opened.requests_ended,
    });
    let library = Shared::new(LibraryParts {
        base,
        captions: CaptionIndex::new(&config.data_dir.join("captions.db"), &metadata.store),
        hot_cache: HotCache::new(opened.ring, config.cache_bytes(), opened.tasks.clone()),
        growing: GrowingVideos::default(),
        mp4_indexes: Mp4Indexes::default(),
        audiences: Audiences::new(),
        job_summaries: JobSummaries::default(),
        beginning: Beginning::default(),
        forecast: Forecast::default(),
        damaged_blobs: DamagedBlobs::default(),
        unstored_pieces: UnstoredPieces::new(config.slots_and_threads().0),
        pipeline,
        sources: opened.sources,
        quota_checks: Arc::new(Semaphore::new(1)),
        followers: Followers::default(),
        position_writer: PositionWriter::new(metadata.store.clone(), Arc::clone(&metadata.journal)),
        queued_minutes_max: config.queued_minutes_max,
        encode: config.ladder.encode,
        demand: Demand::default(),
        rtmp_ports: config.live.ports(opened.rtmp_addresses),
        media_url: config.audience.media_url.clone().map(Arc::new),
        embed_origins: config.embed_origins().map(Into::into),
        page_files: config.page_files,
    });
    let ingest = Shared::new(IngestParts {
        library,
        uploads: Uploads::new(config.upload_expiry_hours),
        live: Live::new(config.live.settings(config.keeps_live_frames)),
        speech: Speech::default(),
        tesseract,
        upload_bytes_max: config.upload_bytes_max,
    });
    let teaching = Shared::new(TeachingParts {
        ingest,
        reports: Reports::default(),
        comment_rates: CommentRates::default(),
        shared_threads: SharedThreads::default(),
        new_report: Arc::default(),
        lti: Lti::default(),
        held_marks: HeldMarks::default(),
    });
    let messages = Shared::new(MessagesParts { teaching, smtp: opened.smtp, webhooks: config.webhook_sender() });
    Ok(Shared::new(OperationsParts {
        messages,
        experience: experience::Samples::default(),
        https: opened.https,
        trusted_proxies: config.proxies.trusted(),
        video_disk: open_storage::video_disk(config).map(Into::into),
        exports_dir: Arc::new(config.data_dir.join("exports")),
        keep_jobs_for: config.keep_jobs_for(),
        pack_after: config.pack_after(),
    }))
}

/// A copy for a leader. Its changes are only committed during `term`, and its tasks stop when `ended` is cancelled.
pub(super) fn in_term(app: &Operations, term: Term, ended: CancellationToken) -> Operations {
    let journal = Arc::new(Fenced::new(Arc::clone(&app.journal), term));
    let base =
        Shared::new(BaseParts { journal, shutdown: ended.clone(), requests_ended: ended, ..BaseParts::clone(app) });
    let library = Shared::new(LibraryParts { base, ..LibraryParts::clone(app) });
    let ingest = Shared::new(IngestParts { library, ..IngestParts::clone(app) });
    let teaching = Shared::new(TeachingParts { ingest, ..TeachingParts::clone(app) });
    let messages = Shared::new(MessagesParts { teaching, ..MessagesParts::clone(app) });
    Shared::new(OperationsParts { messages, ..OperationsParts::clone(app) })
}

async fn pipeline(config: &Config, threads: u32) -> Result<Pipeline, StartError> {
    // Test the sandbox in the data directory, because that is the directory it must protect.
    let sandbox = Sandbox::detect(config.sandbox, config.launcher.clone(), config.data_dir.clone()).await?;
    let confined = sandbox.to_string();
    let (preset, av1, full_ladder) = (config.x264_preset.clone(), config.av1, config.ladder.is_full());
    // The rest is for the service itself and for smaller tasks of ffmpeg, such as audio.
    let encoding_bytes_max = process_memory::limit_bytes() / 4 * 3;
    // The rest is for the kernel, and for the growth between two checks.
    let total_bytes_max = process_memory::fatal_limit_bytes().map(|bytes| bytes / 10 * 9);
    let settings = Settings {
        threads,
        encoding_bytes_max,
        total_bytes_max,
        preset,
        av1,
        full_ladder,
        sandbox,
        ..Settings::default()
    };
    let pipeline = Pipeline::detect(settings).await?;
    tracing::info!(ffmpeg = pipeline.toolchain().version(), confined, "media tools");
    Ok(pipeline)
}
