//! The result of an encoding: an init segment and media segments per rendition, as files in a private directory.

use std::path::{Path, PathBuf};

use bytes::Bytes;
use tempfile::TempDir;

use crate::{package::fragment::FragmentedTrack, plan::rendition_name::RenditionName};

/// The file name of every rendition's init segment.
pub const INIT_FILE: &str = "init.mp4";

/// The file name of media segment `number`. Numbers start at 1 and continue over the whole rendition.
/// Segment 7 is `seg-00007.m4s`.
pub fn segment_file(number: u32) -> String {
    format!("seg-{number:05}.m4s")
}

/// The number of the media segment with this file name.
pub fn segment_number(file: &str) -> Option<u32> {
    let number = file.strip_prefix("seg-")?.strip_suffix(".m4s")?.parse().ok()?;
    (number > 0 && segment_file(number) == file).then_some(number)
}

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
}
