//! The extra set: AV1 renditions in addition to the ladder, for players that support them. Pure.

use super::ladder::Rung;
use crate::{Track, VideoRendition};

/// The size classes that are also encoded in AV1. Larger ones are watched too rarely to justify the encoding time, and
/// smaller ones save little.
const CLASSES: [&str; 3] = ["1080p", "720p", "480p"];

/// Returns the AV1 renditions for a ladder. They have the same sizes as its rungs and at most two thirds of their bit
/// rates.
pub(crate) fn extra_set(ladder: &[Rung]) -> Vec<Rung> {
    let in_av1 =
        |rung: &Rung| Rung { name: rung.name.with_suffix("av1"), maxrate_bps: rung.maxrate_bps / 3 * 2, ..*rung };
    ladder.iter().filter(|rung| CLASSES.contains(&rung.name.as_str())).map(in_av1).collect()
}

impl VideoRendition {
    /// Returns true if this rendition belongs to the extra set.
    pub fn is_extra(&self) -> bool {
        self.track.codecs.starts_with("av01")
    }
}

impl Track {
    /// Returns true if both renditions have the same segment boundaries, so that players can switch between them.
    pub(crate) fn has_same_segments(&self, other: &Self) -> bool {
        let segments = |track: &Self| -> Vec<(u32, u64)> {
            track.segments.iter().map(|segment| (segment.number, segment.duration_ticks)).collect()
        };
        self.timescale == other.timescale && segments(self) == segments(other)
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::{
        FrameRate, Growth, Presentation,
        manifests::presentation::tests::{audio_rendition, video_rendition},
        plan::ladder,
    };

    #[test]
    fn extra_set_is_the_middle_of_the_ladder() {
        let names = |width, height| -> Vec<String> {
            let extra = extra_set(&ladder(width, height, FrameRate::ALL[2]));
            extra.into_iter().map(|rung| format!("{} {}x{}", rung.name, rung.width, rung.height)).collect()
        };
        assert_eq!(names(3840, 2160), ["1080p-av1 1920x1080", "720p-av1 1280x720", "480p-av1 852x480"]);
        assert_eq!(names(720, 1280), ["720p-av1 720x1280", "480p-av1 480x852"]);
        assert!(names(640, 360).is_empty());
    }

    #[test]
    fn extra_set_is_listed_after_the_ladder_once_it_is_complete() {
        let segments = [(120_120, 2_000_000), (120_120, 1_000_000)];
        let in_av1 = |segments: &[(u64, u64)]| {
            let extra = video_rendition("720p-av1", 720, segments);
            VideoRendition { track: Track { codecs: "av01.0.05M.08".to_owned(), ..extra.track }, ..extra }
        };
        let presentation = |growth, extra: &[(u64, u64)]| {
            let ladder = [video_rendition("720p", 720, &segments), video_rendition("360p", 360, &segments)];
            let video = [in_av1(extra)].into_iter().chain(ladder).collect();
            let audio = vec![audio_rendition("audio-0", "eng", &[(188 * 1024, 1)])];
            Presentation::new("1".parse().unwrap(), growth, video, audio)
        };
        let complete = presentation(Growth::Complete, &segments);
        let hls = complete.hls_master();
        let codecs: Vec<&str> =
            hls.lines().filter_map(|line| line.split("CODECS=\"").nth(1)?.split(',').next()).collect();
        assert_eq!(codecs, ["avc1.64001f", "avc1.64001f", "av01.0.05M.08"], "{hls}");
        let dash = complete.dash_manifest();
        let sets: Vec<&str> = dash.split("<AdaptationSet ").skip(1).collect();
        assert_eq!(sets.len(), 3, "{dash}");
        assert!(sets[0].matches("avc1").count() == 2 && !sets[0].contains("av01"), "{dash}");
        assert!(sets[2].contains("av01.0.05M.08") && sets[2].contains(r#"contentType="video""#), "{dash}");
        assert_eq!(complete.smallest().unwrap().height, 360);
        // An incomplete set, as during encoding, is not listed and does not shorten the video.
        let now = Timestamp::UNIX_EPOCH;
        let others = [
            presentation(Growth::Complete, &segments[..1]),
            presentation(Growth::Complete, &[(100_100, 1), (140_140, 1)]),
            presentation(Growth::Growing { since: now, now }, &segments),
        ];
        for other in others {
            let names: Vec<&str> = other.video().iter().map(|rendition| rendition.track.name.as_str()).collect();
            assert_eq!(names, ["720p", "360p"]);
            assert_eq!(other.video()[0].track.segments.len(), 2);
        }
    }
}
