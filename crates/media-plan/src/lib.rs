//! Decides how a source is encoded, and describes the result. Performs no I/O.
//!
//! A [`SourceInfo`] has the facts about a file, and a [`Plan`] all decisions that follow from them. A [`Presentation`] lists
//! the finished segments, and writes the manifests. Records store all three. `triton-media` probes and encodes.

mod early;
mod file_names;
mod live;
mod manifests;
mod plan;
mod source;

pub use early::{EarlyPiece, EarlyTrack};
pub use file_names::{DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, INIT_FILE, segment_file, segment_number};
pub use live::{LIVE_AUDIO_BPS, LiveFormat, PLACE_BOX, Place};
pub use manifests::frame_place::FramePlace;
pub use manifests::language_code::{bcp47, titled_variant};
pub use manifests::live_manifests::{LiveEdge, LiveHints};
pub use manifests::presentation::{
    AudioRendition, Bandwidth, Growth, Presentation, SegmentInfo, Track, VideoRendition,
};
pub use manifests::text_rendition::TextRendition;
pub use plan::audio_blocks::{BLOCK_SAMPLES, SAMPLE_RATE, block_boundaries};
pub use plan::copy_plan::CopyPlan;
pub use plan::cut_plan::{CutError, CutPlan, Run, runs};
pub use plan::frame_rate::{FrameRate, UnknownFrameRate};
pub use plan::grid::{Chunk, Grid};
pub use plan::ladder::{Rung, ladder};
pub use plan::rendition_name::{InvalidRenditionName, RenditionName};
pub use plan::tuning::Tuning;
pub use plan::{AUDIO_TRACKS_MAX, AudioPlan, Plan, audio_plans};
pub use source::content::{Quiet, Sight};
pub use source::demuxer::Demuxer;
pub use source::entry_points::EntryPoints;
pub use source::mending::{Downmix, Mending, Sides};
pub use source::source_info::{
    AudioTrack, Colour, DEEP_SEARCH, Discontinuity, Gamut, HeldFrame, SourceInfo, TextTrack, Timestamp, VideoStream,
};
