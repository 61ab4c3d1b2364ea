//! The record with all renditions of a finished generation. It is stored [deflated](super::Deflated).

use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, UnknownFields};
use triton_media_plan::{AudioRendition, Bandwidth, RenditionName, SegmentInfo, Track, VideoRendition};

use crate::{TrackKind, TrackRecord};

/// The renditions of a generation. Renditions that have a record of their own are not in it yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenditionsRecord {
    /// The version of this shape.
    pub v: u32,
    /// The renditions in the order of their positions.
    pub tracks: Vec<TrackSummary>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Default for RenditionsRecord {
    fn default() -> Self {
        Self { v: 1, tracks: Vec::new(), rest: UnknownFields::new() }
    }
}

impl RenditionsRecord {
    /// Adds renditions, which replace those at the same positions.
    pub fn merge(&mut self, tracks: impl IntoIterator<Item = TrackRecord>) {
        let mut tracks: Vec<TrackSummary> = tracks.into_iter().map(TrackSummary::of).collect();
        tracks.append(&mut self.tracks);
        tracks.sort_by_key(|track| track.position);
        tracks.dedup_by_key(|track| track.position);
        self.tracks = tracks;
    }
}

/// A finished rendition. The sizes of its segments cannot be compressed, so it keeps only the figures that manifests and
/// backups derive from them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackSummary {
    /// Its position among the renditions.
    pub position: u32,
    pub name: RenditionName,
    /// RFC 6381 codec string.
    pub codecs: String,
    /// Ticks per second.
    pub timescale: u32,
    /// The duration of each segment in ticks; the first one has number 1.
    pub durations: Vec<u64>,
    pub bandwidth: Bandwidth,
    /// The size of all segments.
    pub len_bytes: u64,
    /// The size of the largest segment.
    pub segment_bytes_max: u64,
    /// The beginning of a hash over the sizes of the segments. It differs for another encoding of the same rendition.
    pub sizes_hash: String,
    /// The fields that only video or audio tracks have.
    pub kind: TrackKind,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// A rendition that was read from its record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StoredRendition {
    /// A video track.
    Video(VideoRendition),
    /// An audio track.
    Audio(AudioRendition),
}

impl TrackSummary {
    fn of(record: TrackRecord) -> Self {
        let TrackRecord { position, name, codecs, timescale, segments, kind, .. } = record;
        let sizes = segments.iter().map(|(_, bytes)| *bytes);
        let hash = BlobHash::of(&sizes.clone().flat_map(u64::to_le_bytes).collect::<Vec<u8>>()).to_string();
        let track = Track { name, codecs, timescale, segments: numbered(segments.iter().copied()), bandwidth: None };
        Self {
            position,
            timescale,
            durations: segments.iter().map(|(ticks, _)| *ticks).collect(),
            bandwidth: Bandwidth { average_bps: track.average_bandwidth_bps(), peak_bps: track.peak_bandwidth_bps() },
            len_bytes: sizes.clone().sum(),
            segment_bytes_max: sizes.max().unwrap_or(0),
            sizes_hash: format!("{hash:.8}"),
            name: track.name,
            codecs: track.codecs,
            kind,
            rest: UnknownFields::new(),
        }
    }

    /// Converts it to the type that manifests use.
    pub fn into_rendition(self) -> StoredRendition {
        let Self { name, codecs, timescale, durations, bandwidth, kind, .. } = self;
        let segments = numbered(durations.into_iter().map(|ticks| (ticks, 0)));
        let track = Track { name, codecs, timescale, segments, bandwidth: Some(bandwidth) };
        match kind {
            TrackKind::Video { width, height, frame_rate, has_captions } => {
                StoredRendition::Video(VideoRendition { track, width, height, frame_rate, has_captions })
            }
            TrackKind::Audio { language, title, describes_video, is_mono } => {
                StoredRendition::Audio(AudioRendition { track, language, title, describes_video, is_mono })
            }
        }
    }
}

fn numbered(segments: impl Iterator<Item = (u64, u64)>) -> Vec<SegmentInfo> {
    let info = |((duration_ticks, bytes_len), number)| SegmentInfo { number, duration_ticks, bytes_len };
    segments.zip(1..).map(info).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn track(position: u32, name: &str) -> TrackRecord {
        let record = json!({"v": 1, "position": position, "name": name, "codecs": "avc1.64001e", "timescale": 1000,
            "segments": [[4000, 1000], [4000, 3000], [2000, 1000]],
            "kind": {"name": "video", "width": 640, "height": 360, "frame_rate": "30"}});
        serde_json::from_value(record).unwrap()
    }

    #[test]
    fn summary_has_the_figures_of_the_sizes() {
        let summary = TrackSummary::of(track(0, "360p"));
        assert_eq!((summary.len_bytes, summary.segment_bytes_max), (5000, 3000));
        let StoredRendition::Video(VideoRendition { track, .. }) = summary.into_rendition() else { panic!() };
        assert_eq!((track.average_bandwidth_bps(), track.peak_bandwidth_bps()), (4000, 6000));
        assert_eq!((track.duration_ticks(), track.segments[2].number), (10_000, 3));
    }

    #[test]
    fn later_renditions_join_in_order() {
        let mut record = RenditionsRecord::default();
        record.merge([track(0, "360p"), track(100, "144p")]);
        record.merge([track(1, "240p"), track(0, "720p")]);
        let names: Vec<&str> = record.tracks.iter().map(|track| track.name.as_str()).collect();
        assert_eq!(names, ["720p", "240p", "144p"]);
    }
}
