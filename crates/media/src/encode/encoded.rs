//! The result of an encoding: an init segment and media segments per rendition, as files in a private directory.

use std::{
    ops::Range,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use tempfile::TempDir;
use triton_media_plan::{RenditionName, SegmentInfo, Track};

use crate::package::fragment::FragmentedTrack;

/// The result of one encoding. Dropping it deletes its files.
#[derive(Debug)]
pub struct Encoded {
    /// One entry per rendition, in the plan's order. Empty if the source ends before the chunk begins.
    pub renditions: Vec<RenditionOutput>,
    /// True if the source ended before the last requested frame. Later chunks are then empty.
    pub source_ended: bool,
    pub(crate) directory: TempDir,
}

impl Encoded {
    /// The directory that contains the segment files.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }
}

/// One rendition's part of an encoding.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RenditionOutput {
    /// The name of the rendition.
    pub rendition: RenditionName,
    /// The init segment: `ftyp` and `moov`. It is identical for every chunk of the rendition.
    pub init: Bytes,
    /// RFC 6381 codec string, such as `avc1.64001f`.
    pub codecs: String,
    /// Ticks per second of all durations.
    pub timescale: u32,
    /// The media segments in order.
    pub segments: Vec<Segment>,
}

impl RenditionOutput {
    /// The part of a track that this encoder run produced.
    pub fn track(&self) -> Track {
        let info = |segment: &Segment| SegmentInfo {
            number: segment.number,
            duration_ticks: segment.duration_ticks,
            bytes_len: segment.bytes_len,
        };
        Track {
            name: self.rendition.clone(),
            codecs: self.codecs.clone(),
            timescale: self.timescale,
            segments: self.segments.iter().map(info).collect(),
            bandwidth: None,
        }
    }

    /// Segments that were cut from an encoder's file.
    pub(crate) fn of(track: &FragmentedTrack, rendition: RenditionName, segments: Vec<Segment>) -> Self {
        Self { rendition, init: track.init.clone(), codecs: track.codecs.clone(), timescale: track.timescale, segments }
    }
}

/// One media segment in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Segment {
    /// Number within the rendition, from 1.
    pub number: u32,
    /// Path of the file.
    pub path: PathBuf,
    /// Size of the file in bytes.
    pub bytes_len: u64,
    /// Duration in ticks of the rendition's timescale.
    pub duration_ticks: u64,
    /// For a passthrough, the bytes of the source that follow the head of the segment. Otherwise empty.
    pub copied: Vec<Range<u64>>,
}
