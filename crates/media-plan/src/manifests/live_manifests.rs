//! Writes the manifests of a broadcast. All its segments are equally long, so their number describes them. Pure.

use std::fmt::Write as _;

use jiff::{SignedDuration, Timestamp};
use triton_api::Generation;

use super::presentation::{AudioRendition, Bandwidth, Growth, Presentation, SegmentInfo, Track, VideoRendition};
use crate::{BLOCK_SAMPLES, INIT_FILE, LIVE_AUDIO_BPS, LiveFormat, Rung, SAMPLE_RATE, segment_file};

/// A delta update lists the segments of this time, which must be longer than `CAN-SKIP-UNTIL`.
const DELTA_MS: u64 = 15_000;

/// The extent of a broadcast.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LiveEdge {
    /// The number of complete segments.
    pub segments: u32,
    pub started_at: Timestamp,
    pub is_over: bool,
}

/// Facts about a running broadcast that the DASH manifest passes to our page.
#[derive(Debug, Clone, Copy)]
pub struct LiveHints {
    /// True if the last segment is a filler.
    pub is_in_gap: bool,
    /// True if the service is so busy that players should keep a larger reserve.
    pub is_busy: bool,
}

impl LiveFormat {
    /// The query that keeps DASH players with the broadcast after the finished video has replaced it.
    pub const DASH_QUERY: &str = "broadcast";

    /// The folder of the live captions, beside those of the renditions.
    pub const CAPTIONS: &str = "captions";

    /// The HLS multivariant playlist.
    pub fn hls_master(&self, generation: Generation, has_live_captions: bool) -> String {
        Presentation { has_live_captions, ..self.presentation(generation) }.hls_master()
    }

    /// The renditions, each with its first segment.
    pub fn presentation(&self, generation: Generation) -> Presentation {
        let track = |position: usize, name, timescale, ticks: u32, bps: u32| Track {
            name,
            codecs: self.codecs.get(position).cloned().unwrap_or_default(),
            timescale,
            segments: vec![SegmentInfo { number: 1, duration_ticks: ticks.into(), bytes_len: 0 }],
            bandwidth: Some(Bandwidth { average_bps: bps.into(), peak_bps: bps.into() }),
        };
        let (frame_rate, ticks) = (self.frame_rate, self.segment_frames() * self.frame_rate.frame_ticks());
        let video = |(position, rung): (usize, &Rung)| VideoRendition {
            track: track(position, rung.name.clone(), frame_rate.timescale(), ticks, rung.maxrate_bps),
            width: rung.width,
            height: rung.height,
            frame_rate,
            has_captions: false,
        };
        let audio =
            track(self.rungs.len(), Self::audio(), SAMPLE_RATE, self.segment_blocks() * BLOCK_SAMPLES, LIVE_AUDIO_BPS);
        let audio =
            AudioRendition { track: audio, language: None, title: None, describes_video: false, is_mono: false };
        Presentation::new(generation, Growth::Complete, self.rungs.iter().enumerate().map(video).collect(), vec![audio])
    }

    /// The MPEG-DASH manifest.
    pub fn dash_manifest(&self, generation: Generation, edge: LiveEdge, hints: LiveHints, now: Timestamp) -> String {
        let growth = if edge.is_over { Growth::Complete } else { Growth::Growing { since: edge.started_at, now } };
        Presentation { growth, ..self.presentation(generation) }.repeated_dash_manifest(edge.segments, hints)
    }

    /// The HLS media playlist, which is the same for all renditions. A delta update skips the older segments.
    pub fn hls_media(&self, edge: LiveEdge, is_delta: bool) -> String {
        self.playlist(edge, is_delta, &format!("#EXT-X-MAP:URI=\"{INIT_FILE}\"\n"), segment_file)
    }

    /// Like [`Self::hls_media`], for the live captions.
    pub fn hls_captions(&self, edge: LiveEdge, is_delta: bool) -> String {
        self.playlist(edge, is_delta, "", |number| format!("seg-{number:05}.vtt"))
    }

    fn playlist(&self, edge: LiveEdge, is_delta: bool, map: &str, file: fn(u32) -> String) -> String {
        let skipped =
            if is_delta && !edge.is_over { edge.segments.saturating_sub(self.segment_at(DELTA_MS)) } else { 0 };
        let mut text = format!(
            "#EXTM3U\n#EXT-X-VERSION:{}\n#EXT-X-TARGETDURATION:1\n#EXT-X-SERVER-CONTROL:CAN-BLOCK-RELOAD=YES,CAN-SKIP-UNTIL=12\n\
             #EXT-X-PLAYLIST-TYPE:EVENT\n#EXT-X-INDEPENDENT-SEGMENTS\n#EXT-X-MEDIA-SEQUENCE:0\n{map}",
            if skipped > 0 { 9 } else { super::hls::VERSION }
        );
        if skipped > 0 {
            writeln!(text, "#EXT-X-SKIP:SKIPPED-SEGMENTS={skipped}").ok();
        }
        // Apple's players align the renditions and the captions by this time.
        if let Ok(first_at) = edge.started_at.checked_add(SignedDuration::from_secs_f64(self.seconds(skipped))) {
            writeln!(text, "#EXT-X-PROGRAM-DATE-TIME:{first_at:.3}").ok();
        }
        let duration = format!("#EXTINF:{:.6},\n", self.seconds(1));
        for number in skipped + 1..=edge.segments {
            writeln!(text, "{duration}{}", file(number)).ok();
        }
        text + if edge.is_over { "#EXT-X-ENDLIST\n" } else { "" }
    }
}
