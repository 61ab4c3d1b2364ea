//! Turns a source that is readable over HTTP into CMAF segments and the manifests that describe them.
//!
//! The order of work:
//!
//! 1. [`Pipeline::probe`] examines a [`Source`].
//! 2. [`Pipeline::plan`] makes a [`Plan`] from the result.
//! 3. [`Pipeline::encode_chunk`] runs for every chunk, [`Pipeline::encode_extra`] too if the plan has an extra set, and
//!    [`Pipeline::encode_audio`] for every audio track. These runs may happen in any order and on any machine.
//! 4. A [`Presentation`] describes the results.
//!
//! Meanwhile, [`Pipeline::encode_early_video`] and [`Pipeline::encode_early_audio`] make the parts that viewers ask for.
//!
//! This crate does not use the database or the ring. Decisions (sniffing, frame rate, ladder, grid, filters, manifests)
//! are pure functions in their own modules, separate from the code that runs programs or reads files.
//!
//! Only ffmpeg and ffprobe decode uploaded media. This crate parses the beginning of a file, the index of an MP4, the
//! chunks and the orientation of a picture, and captions. All of these are bounded. It reads whole files only for the
//! timestamps in MPEG streams and Ogg files, and for the lengths of the units that passthrough copies. Of a broadcast, it
//! reads the heads of FLV tags, the lengths of units, the configurations of both decoders and the first fields of each frame.
//! It also searches for the start of a cluster or a fragment.

use std::path::PathBuf;
use std::time::Duration;

use crate::{
    encode::bitstream_copy::LastTrack,
    ffmpeg::{
        memory_watch::MemoryWatch,
        permits::{EncodingMemory, Permits},
        precedence::Precedence,
    },
    sandbox::Sandbox,
};

mod content;
mod cut;
mod discontinuities;
mod early;
mod encode;
mod error;
mod extract;
mod ffmpeg;
pub mod live;
mod package;
mod plan;
pub mod probe;
mod recording_time;
#[cfg(test)]
mod sample_track;
pub mod sandbox;
pub mod slides;
mod sound;
pub mod speech;

pub use cut::{PEAK_INTERVAL_MS, UncutSegments, download};
pub use encode::encoded::{Encoded, RenditionOutput, Segment};
pub use error::{PipelineError, SourceFault};
pub use extract::logo::Logo;
pub use extract::notices::Notice;
pub use extract::poster::poster_size;
pub use extract::small_poster::small_poster;
pub use extract::storyboard::Storyboard;
pub use extract::text_tracks::ExtractedText;
pub use ffmpeg::command::READ_TIME_MAX;
pub use ffmpeg::toolchain::Toolchain;
pub use probe::{
    sniff::{SNIFF_BYTES, sniff},
    source::{Break, NotHttp, Source},
};
pub use recording_time::recording_time;
pub use sound::whole_track::SoundVerdict;
pub use triton_media_plan::{
    AudioPlan, AudioRendition, AudioTrack, Bandwidth, Chunk, Colour, CutError, CutPlan, DOWNLOAD_HEAD_FILE,
    DOWNLOAD_PARTS_FILE, Demuxer, Discontinuity, EarlyPiece, EarlyTrack, FramePlace, FrameRate, Gamut, Grid, Growth,
    HeldFrame, INIT_FILE, InvalidRenditionName, LiveEdge, LiveHints, Mending, Plan, Presentation, RenditionName, Rung,
    SegmentInfo, Sides, Sight, SourceInfo, TextRendition, TextTrack, Timestamp, Track, Tuning, UnknownFrameRate,
    VideoRendition, VideoStream, ladder, segment_file, segment_number,
};

/// The media tools of this machine and the limits they run under. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Pipeline {
    tools: Toolchain,
    http: reqwest::Client,
    settings: Settings,
    probes: Permits,
    scans: Permits,
    chosen_posters: Permits,
    encoding_memory: EncodingMemory,
    memory_watch: Option<MemoryWatch>,
    precedence: Precedence,
    workers: Workers,
    last_track: LastTrack,
    /// True if the plans leave broken sound as it is.
    keeps_sound: bool,
}

/// The oldest workers that have to follow the plans, from older to newer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Workers {
    /// Version 0.4.0.
    BeforeTuning,
    /// Version 0.5.0.
    BeforeFilters,
    BeforeCopyPlans,
    Current,
}

/// The settings of a [`Pipeline`].
#[derive(Debug, Clone)]
pub struct Settings {
    /// The `ffmpeg` program: a name looked up in `PATH`, or a path.
    pub ffmpeg: PathBuf,
    /// The `ffprobe` program.
    pub ffprobe: PathBuf,
    /// Threads of one ffmpeg run for decoding, and for each encoder; 0 takes every core. At most eight are used.
    pub threads: u32,
    /// The memory for all encodings of video together, in bytes. An encoding that does not fit waits for others to end.
    pub encoding_bytes_max: u64,
    /// The memory for this process and all its programs together, in bytes. Above it, the largest program is killed.
    pub total_bytes_max: Option<u64>,
    /// x264's preset: the trade of processor time against size. Without one, tuned plans make [`DEFAULT_PRESET`] quicker.
    pub preset: Option<String>,
    /// True if plans get AV1 renditions in addition to those in H.264.
    pub av1: bool,
    /// True if quiet sources get the same renditions and keyframes as all others, and no plan is tuned.
    pub full_ladder: bool,
    /// Limits on sources, and time limits for the work on them.
    pub limits: Limits,
    /// How the two programs are confined.
    pub sandbox: Sandbox,
}

/// x264's preset, unless the operator names another.
pub const DEFAULT_PRESET: &str = "veryfast";

impl Settings {
    fn preset(&self) -> &str {
        self.preset.as_deref().unwrap_or(DEFAULT_PRESET)
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            ffmpeg: "ffmpeg".into(),
            ffprobe: "ffprobe".into(),
            threads: 0,
            encoding_bytes_max: u64::MAX,
            total_bytes_max: None,
            preset: None,
            av1: false,
            full_ladder: false,
            limits: Limits::default(),
            sandbox: Sandbox::none(),
        }
    }
}

/// Bounds on sources and on the programs that read them.
#[derive(Debug, Clone)]
pub struct Limits {
    /// Longest video accepted.
    pub duration_max: Duration,
    /// The maximum number of video frames in one file. If the container does not count frames, and for
    /// audio-only files, packets are counted instead.
    pub frames_max: u64,
    /// The maximum number of streams (video, audio, subtitles, data) in one file.
    pub streams_max: usize,
    /// The maximum number of pixels in one frame.
    pub pixels_max: u32,
    /// Longest time for one ffprobe run that reads parts of a file.
    pub probe_time_max: Duration,
    /// Longest time for reading a whole file while it is probed. Runs that hang end after `stall_time_max`.
    pub scan_time_max: Duration,
    /// The maximum number of concurrent ffprobe runs that read the beginning of a file. Further ones wait.
    pub probes_max: usize,
    /// The maximum number of concurrent ffprobe runs that read a whole file, in addition to `probes_max`. Further
    /// ones wait.
    pub scans_max: usize,
    /// Longest time for any encoding: this, plus `encode_time_per_media_second` for each second of the media.
    pub encode_time_base: Duration,
    /// See `encode_time_base`.
    pub encode_time_per_media_second: Duration,
    /// An encoder that shows no progress for this long is killed. Like the other times, this does not count the time
    /// that a program waits for a busy machine.
    pub stall_time_max: Duration,
    /// Address space of one child process, in bytes.
    pub memory_bytes_max: u64,
    /// Size of any one file that a child process writes, in bytes.
    pub file_bytes_max: u64,
    /// Niceness of the child processes, so that the service and playback come first.
    pub niceness: i32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            duration_max: Duration::from_secs(12 * 3600),
            // 12 hours of 240 frames per second.
            frames_max: 12 * 3600 * 240,
            streams_max: 64,
            pixels_max: 35_389_440,
            probe_time_max: Duration::from_secs(120),
            // 64 GiB at 10 MB per second.
            scan_time_max: Duration::from_secs(2 * 3600),
            probes_max: 16,
            scans_max: 4,
            encode_time_base: Duration::from_secs(300),
            // Slow machines need minutes for a second of 4K at 60 frames per second. Hanging runs end much sooner.
            encode_time_per_media_second: Duration::from_secs(600),
            stall_time_max: Duration::from_secs(60),
            memory_bytes_max: 8 << 30,
            file_bytes_max: 16 << 30,
            niceness: 10,
        }
    }
}

/// The maximum number of chosen posters and logos that are made at the same time. One can need some hundred megabytes.
const CHOSEN_POSTERS_MAX: usize = 2;
/// The stacks and buffers of more threads would exceed [`Limits::memory_bytes_max`] for 4K.
const THREADS_MAX: u32 = 8;
/// The niceness of background work, which is the highest one.
const NICENESS_MAX: i32 = 19;
/// The niceness of early audio, which has little work but only one thread, and that of the early video after a jump.
const EARLY_AUDIO_NICENESS: i32 = 1;
const JUMP_NICENESS: i32 = 7;

/// The number of processors that this process may use.
fn processors() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

impl Pipeline {
    /// Checks the tools of this machine.
    ///
    /// # Errors
    /// [`PipelineError::Environment`] if ffmpeg or ffprobe is missing or too old, cannot encode H.264 and AAC, or cannot
    /// encode AV1 although [`Settings::av1`] asks for it.
    pub async fn detect(mut settings: Settings) -> Result<Self, PipelineError> {
        if settings.threads == 0 {
            settings.threads = u32::try_from(processors()).unwrap_or(THREADS_MAX);
        }
        settings.threads = settings.threads.min(THREADS_MAX);
        let tools = Toolchain::detect(&settings.ffmpeg, &settings.ffprobe, &settings.sandbox).await?;
        if settings.av1 && !tools.av1 {
            let message = format!(
                "--av1 (TRITON_AV1): {} has no libsvtav1 encoder. Leave the flag out, or use an ffmpeg that has it",
                settings.ffmpeg.display()
            );
            return Err(PipelineError::Environment(message));
        }
        let http = reqwest::Client::builder()
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(Duration::from_secs(5))
            .read_timeout(Duration::from_secs(30))
            .build()
            .map_err(|error| PipelineError::Environment(format!("no HTTP client: {error}")))?;
        let (probes, scans) = (Permits::new(settings.limits.probes_max), Permits::new(settings.limits.scans_max));
        let chosen_posters = Permits::new(CHOSEN_POSTERS_MAX);
        let encoding_memory = EncodingMemory::new(settings.encoding_bytes_max);
        let memory_watch = settings.total_bytes_max.map(MemoryWatch::new);
        let precedence = Precedence::new(processors());
        Ok(Self {
            tools,
            http,
            settings,
            probes,
            scans,
            chosen_posters,
            encoding_memory,
            memory_watch,
            precedence,
            workers: Workers::Current,
            last_track: LastTrack::default(),
            keeps_sound: false,
        })
    }

    /// The same pipeline, whose probes and plans use nothing that version 0.4.0 does not know.
    #[must_use]
    pub fn for_older_workers(&self) -> Self {
        Self { workers: Workers::BeforeTuning, ..self.clone() }
    }

    /// The same pipeline, whose probes and plans use no filter that version 0.5.0 does not know.
    #[must_use]
    pub fn with_earlier_filters(&self) -> Self {
        Self { workers: Workers::BeforeFilters, ..self.clone() }
    }

    /// The same pipeline, whose plans have no [`CopyPlan`].
    #[must_use]
    pub fn with_earlier_copies(&self) -> Self {
        Self { workers: Workers::BeforeCopyPlans, ..self.clone() }
    }

    fn copies_freely(&self) -> bool {
        self.tunes() && self.workers > Workers::BeforeCopyPlans
    }

    /// Returns true if plans get a [`Tuning`].
    fn tunes(&self) -> bool {
        !self.settings.full_ladder && self.workers > Workers::BeforeTuning
    }

    /// The same pipeline for background work. It yields to the first chunks of new videos, and to early pieces.
    fn in_background(&self) -> Self {
        let mut settings = self.settings.clone();
        settings.limits.niceness = NICENESS_MAX;
        Self { settings, ..self.clone() }
    }

    /// Like [`Self::in_background`], for the work that playback needs first. Without early renditions, viewers wait for it,
    /// so it does not pause for those of other videos.
    fn for_beginning_of(&self, plan: &Plan) -> Self {
        let precedence = if plan.early.is_some() { self.precedence.clone() } else { Precedence::new(1) };
        Self { precedence, ..self.in_background() }
    }

    /// The same pipeline with a higher priority, if a viewer cannot begin without this piece.
    #[must_use]
    pub fn hurrying(&self, piece: EarlyPiece) -> Self {
        let mut settings = self.settings.clone();
        match piece.track {
            EarlyTrack::Audio(_) => settings.limits.niceness = EARLY_AUDIO_NICENESS,
            EarlyTrack::Video if piece.first > 1 && !piece.is_long() => settings.limits.niceness = JUMP_NICENESS,
            EarlyTrack::Video => {}
        }
        Self { settings, ..self.clone() }
    }

    /// The tools that [`Pipeline::detect`] found.
    pub fn toolchain(&self) -> &Toolchain {
        &self.tools
    }
}
