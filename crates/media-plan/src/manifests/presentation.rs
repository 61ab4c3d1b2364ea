//! The content of the manifests: tracks with the measured lengths and sizes of their segments.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{Generation, rest::video::Rendition};

use super::{language_code::bcp47, text_rendition::TextRendition};
use crate::{
    Plan,
    plan::{frame_rate::FrameRate, rendition_name::RenditionName},
};

/// The renditions and captions that players can fetch for one generation of a video.
#[derive(Debug, Clone, PartialEq)]
pub struct Presentation {
    pub(crate) generation: Generation,
    pub(crate) growth: Growth,
    pub(crate) video: Vec<VideoRendition>,
    pub(crate) audio: Vec<AudioRendition>,
    pub(crate) captions: Vec<TextRendition>,
    /// True for a broadcast with live captions. Only HLS lists them.
    pub(crate) has_live_captions: bool,
    /// The length of the longest video segment, including those that are not encoded yet.
    pub(crate) longest_segment: Duration,
    /// The length of the ladder's beginning that exists, if its later segments are listed although they are only planned.
    pub(crate) encoded: Option<Duration>,
}

/// The state of a presentation: complete, or still being encoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Growth {
    /// Every segment is listed.
    Complete,
    /// Later segments are still being encoded.
    Growing {
        /// When the first segment became available.
        since: Timestamp,
        /// When this presentation was created.
        now: Timestamp,
    },
}

/// A video rendition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoRendition {
    /// Name, codec and segments.
    pub track: Track,
    /// Width in pixels.
    pub width: u32,
    /// Height in pixels.
    pub height: u32,
    /// Constant frame rate.
    pub frame_rate: FrameRate,
    /// True if the frames carry television captions (CEA-608 or 708).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_captions: bool,
}

/// An audio rendition in AAC.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AudioRendition {
    /// Name, codec and segments.
    pub track: Track,
    /// The language as the source's container states it.
    pub language: Option<String>,
    /// The track's title in the source.
    pub title: Option<String>,
    /// True if the track is an audio description for blind viewers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub describes_video: bool,
    /// True if it has one channel instead of two.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_mono: bool,
}

/// The fields that video and audio renditions share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Track {
    /// The rendition's name, which is also the name of its folder.
    pub name: RenditionName,
    /// RFC 6381 codec string.
    pub codecs: String,
    /// Ticks per second of the segments' durations.
    pub timescale: u32,
    /// Media segments in order.
    pub segments: Vec<SegmentInfo>,
    /// The bit rates of a finished track. They replace the sizes of its segments, which are not kept.
    #[serde(skip)]
    pub bandwidth: Option<Bandwidth>,
}

/// The bit rates of a track.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bandwidth {
    /// See [`Track::average_bandwidth_bps`].
    pub average_bps: u64,
    /// See [`Track::peak_bandwidth_bps`].
    pub peak_bps: u64,
}

/// A stored media segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentInfo {
    /// Number, from 1.
    pub number: u32,
    /// Duration in ticks.
    pub duration_ticks: u64,
    /// Size in bytes.
    pub bytes_len: u64,
}

impl Presentation {
    /// The presentation of one generation. The folders of its renditions are below `{generation}/`, relative to the
    /// manifests.
    ///
    /// Segments that cannot be played are dropped:
    ///
    /// - all segments after the first gap in a rendition's numbers;
    /// - video segments that another rendition of the ladder lacks;
    /// - audio segments that begin after the end of a complete video.
    ///
    /// The ladder comes first. Renditions of the extra set follow once they have all segments of the ladder, so that
    /// players can switch between them. They never delay the ladder.
    pub fn new(
        generation: Generation,
        growth: Growth,
        video: Vec<VideoRendition>,
        mut audio: Vec<AudioRendition>,
    ) -> Self {
        let (mut extra, mut video): (Vec<_>, Vec<_>) = video.into_iter().partition(VideoRendition::is_extra);
        for track in video
            .iter_mut()
            .chain(&mut extra)
            .map(|rendition| &mut rendition.track)
            .chain(audio.iter_mut().map(|rendition| &mut rendition.track))
        {
            track.drop_after_gap();
        }
        let common = video.iter().map(|rendition| rendition.track.segments.len()).min().unwrap_or(0);
        for rendition in &mut video {
            rendition.track.segments.truncate(common);
        }
        if growth == Growth::Complete
            && let Some(end) = video.first().map(|rendition| rendition.track.seconds())
        {
            for rendition in &mut audio {
                rendition.track.drop_after(end);
            }
        }
        video.retain(|rendition| !rendition.track.segments.is_empty());
        audio.retain(|rendition| !rendition.track.segments.is_empty());
        if growth == Growth::Complete
            && let Some(smallest) = video.last().map(|rendition| rendition.track.clone())
        {
            video.extend(extra.into_iter().filter(|rendition| rendition.track.has_same_segments(&smallest)));
        }
        let longest = video.iter().map(|rendition| rendition.track.longest_segment_seconds()).fold(0.0, f64::max);
        let longest_segment = Duration::try_from_secs_f64(longest).unwrap_or_default();
        Self {
            generation,
            growth,
            video,
            audio,
            captions: Vec::new(),
            has_live_captions: false,
            longest_segment,
            encoded: None,
        }
    }

    /// Leaves out the other renditions.
    pub fn retain(&mut self, is_kept: impl Fn(&RenditionName) -> bool) {
        self.video.retain(|rendition| is_kept(&rendition.track.name));
        self.audio.retain(|rendition| is_kept(&rendition.track.name));
    }

    /// Prepares the playlists of a growing video for all segments that its plan will add.
    #[must_use]
    pub fn expecting(self, plan: &Plan) -> Self {
        let frames = plan.video_segments().into_iter().max();
        let seconds = plan.info.video.frame_rate.seconds(frames.unwrap_or(0).into());
        let planned = Duration::try_from_secs_f64(seconds).unwrap_or_default();
        Self { longest_segment: self.longest_segment.max(planned), ..self }
    }

    /// The length of the longest track, in milliseconds.
    pub fn duration_ms(&self) -> u64 {
        self.tracks().map(|track| track.duration_ticks() * 1000 / u64::from(track.timescale.max(1))).max().unwrap_or(0)
    }

    /// The video renditions: the ladder, best first, and then the extra set.
    pub fn video(&self) -> &[VideoRendition] {
        &self.video
    }

    /// The smallest rendition of the ladder.
    pub fn smallest(&self) -> Option<&VideoRendition> {
        self.video.iter().rfind(|rendition| !rendition.is_extra())
    }

    /// The audio renditions.
    pub fn audio(&self) -> &[AudioRendition] {
        &self.audio
    }

    /// Keeps the audio, and only the video rendition with this name.
    #[must_use]
    pub fn with_only_video(mut self, name: Option<&str>) -> Self {
        self.video.retain(|rendition| Some(rendition.track.name.as_str()) == name);
        self
    }

    /// The tracks of the download: the best rendition of the ladder, and all audio.
    pub fn download_tracks(&self) -> Vec<&Track> {
        self.video
            .first()
            .map(|best| &best.track)
            .into_iter()
            .chain(self.audio.iter().map(|audio| &audio.track))
            .collect()
    }

    /// For each segment of the best rendition, the number of the audio segment that begins with it. Empty if both have the same
    /// numbers.
    pub fn places_of_long_segments(&self) -> Vec<u32> {
        let (Some(VideoRendition { track: video, .. }), Some(AudioRendition { track: audio, .. })) =
            (self.video.first(), self.audio.first())
        else {
            return Vec::new();
        };
        // The audio may end with one further segment.
        if audio.segments.len() <= video.segments.len() + 1 {
            return Vec::new();
        }
        let audio_starts = audio.starts_seconds();
        // The audio begins at the nearest block.
        let place = |start: f64| audio_starts.partition_point(|audio_start| *audio_start <= start + 0.1);
        video.starts_seconds().into_iter().map(|start| u32::try_from(place(start)).unwrap_or(u32::MAX)).collect()
    }

    /// Returns true if the presentation contains renditions of the extra set.
    pub fn has_extra(&self) -> bool {
        self.video.iter().any(VideoRendition::is_extra)
    }

    /// Returns true if there is at least one video rendition.
    pub fn is_playable(&self) -> bool {
        !self.video.is_empty()
    }

    /// The name of each audio rendition for a player's menu, if the name of its language is not enough. Players merge
    /// renditions that have the same language and name.
    pub(crate) fn audio_labels(&self) -> Vec<Option<String>> {
        let wanted: Vec<_> = self.audio.iter().map(|audio| (audio.language_tag(), audio.label())).collect();
        let label = |(at, names): (usize, &(Option<String>, Option<String>))| {
            if wanted.iter().take(at).any(|earlier| earlier == names) {
                return Some(format!("{} {}", names.1.as_deref().unwrap_or("Audio"), at + 1));
            }
            names.1.clone()
        };
        wanted.iter().enumerate().map(label).collect()
    }

    pub fn tracks(&self) -> impl Iterator<Item = &Track> {
        let audio = self.audio.iter().map(|rendition| &rendition.track);
        self.video.iter().map(|rendition| &rendition.track).chain(audio)
    }
}

impl AudioRendition {
    /// The number of channels, as manifests state it.
    pub fn channels(&self) -> &'static str {
        if self.is_mono { "1" } else { "2" }
    }

    /// The language as a BCP 47 tag, as manifests require it.
    pub fn language_tag(&self) -> Option<String> {
        self.language.as_deref().and_then(bcp47).map(|language| language.to_string())
    }

    fn label(&self) -> Option<String> {
        let description = || match self.language_tag() {
            Some(language) => format!("{language} (audio description)"),
            None => "Audio description".to_owned(),
        };
        self.title.clone().or_else(|| self.describes_video.then(description))
    }
}

impl Track {
    /// The sum of all durations.
    pub fn duration_ticks(&self) -> u64 {
        self.segments.iter().map(|segment| segment.duration_ticks).sum()
    }

    /// The duration in seconds.
    pub fn seconds(&self) -> f64 {
        self.in_seconds(self.duration_ticks())
    }

    fn starts_seconds(&self) -> Vec<f64> {
        let mut ticks = 0;
        let start = |segment: &SegmentInfo| {
            ticks += segment.duration_ticks;
            self.in_seconds(ticks - segment.duration_ticks)
        };
        self.segments.iter().map(start).collect()
    }

    pub(crate) fn longest_segment_seconds(&self) -> f64 {
        self.in_seconds(self.segments.iter().map(|segment| segment.duration_ticks).max().unwrap_or(0))
    }

    #[expect(clippy::cast_precision_loss, reason = "no track has 2^52 ticks")]
    pub(crate) fn in_seconds(&self, ticks: u64) -> f64 {
        ticks as f64 / f64::from(self.timescale.max(1))
    }

    /// Bits per second over the whole track.
    pub fn average_bandwidth_bps(&self) -> u64 {
        self.bandwidth.map_or_else(|| self.bandwidth_bps(&self.segments), |known| known.average_bps)
    }

    /// The highest bit rate that a player has to expect, by the rule of RFC 8216: the peak over all runs of segments
    /// that last between half and one and a half times the target duration. So a last segment of one frame does not
    /// count alone.
    pub fn peak_bandwidth_bps(&self) -> u64 {
        if let Some(known) = self.bandwidth {
            return known.peak_bps;
        }
        let target = self.segments.iter().map(|segment| segment.duration_ticks).max().unwrap_or(0);
        let mut peak = self.average_bandwidth_bps();
        for start in 0..self.segments.len() {
            let mut duration = 0;
            for (end, segment) in self.segments.iter().enumerate().skip(start) {
                duration += segment.duration_ticks;
                if duration * 2 > target * 3 {
                    break;
                }
                if duration * 2 >= target {
                    peak = peak.max(self.bandwidth_bps(self.segments.get(start..=end).unwrap_or_default()));
                }
            }
        }
        peak
    }

    fn bandwidth_bps(&self, segments: &[SegmentInfo]) -> u64 {
        let ticks: u64 = segments.iter().map(|segment| segment.duration_ticks).sum();
        let bits: u64 = segments.iter().map(|segment| segment.bytes_len * 8).sum();
        let bandwidth = u128::from(bits) * u128::from(self.timescale) / u128::from(ticks.max(1));
        u64::try_from(bandwidth).unwrap_or(u64::MAX)
    }

    /// Drops all segments after the first gap in the numbers.
    fn drop_after_gap(&mut self) {
        self.segments.sort_by_key(|segment| segment.number);
        let kept = self.segments.iter().zip(1..).take_while(|(segment, number)| segment.number == *number).count();
        self.segments.truncate(kept);
    }

    /// Drops segments that begin at or after `end` seconds.
    fn drop_after(&mut self, end: f64) {
        let mut start = 0;
        let kept = self.segments.iter().take_while(|segment| {
            let begins = self.in_seconds(start);
            start += segment.duration_ticks;
            begins < end
        });
        let kept = kept.count();
        self.segments.truncate(kept);
    }
}

impl Presentation {
    /// The renditions as the API lists them: best first, audio last.
    pub fn renditions(&self) -> Vec<Rendition> {
        let rendition = |track: &Track, width, height| Rendition {
            name: track.name.as_str().to_owned(),
            width,
            height,
            bitrate_bps: track.average_bandwidth_bps(),
            codecs: track.codecs.clone(),
        };
        let video = self.video().iter().map(|r| rendition(&r.track, r.width, r.height));
        video.chain(self.audio().iter().map(|r| rendition(&r.track, 0, 0))).collect()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use proptest::prelude::*;

    use super::*;

    /// A track of segments with the given durations in ticks and sizes in bytes.
    pub(crate) fn track(name: &str, codecs: &str, timescale: u32, segments: &[(u64, u64)]) -> Track {
        let info = |((duration_ticks, bytes_len), number): (&(u64, u64), u32)| SegmentInfo {
            number,
            duration_ticks: *duration_ticks,
            bytes_len: *bytes_len,
        };
        let segments = segments.iter().zip(1..).map(info).collect();
        Track { name: name.parse().unwrap(), codecs: codecs.to_owned(), timescale, segments, bandwidth: None }
    }

    pub(crate) fn video_rendition(name: &str, height: u32, segments: &[(u64, u64)]) -> VideoRendition {
        let track = track(name, "avc1.64001f", 30_000, segments);
        let frame_rate = "30000/1001".parse().unwrap();
        VideoRendition { track, width: height * 16 / 9, height, frame_rate, has_captions: false }
    }

    pub(crate) fn audio_rendition(name: &str, language: &str, segments: &[(u64, u64)]) -> AudioRendition {
        let track = track(name, "mp4a.40.2", 48_000, segments);
        AudioRendition {
            track,
            language: Some(language.to_owned()),
            title: None,
            describes_video: false,
            is_mono: false,
        }
    }

    /// Two video and two audio renditions of 9.009 s.
    pub(crate) fn example(growth: Growth) -> Presentation {
        let large = video_rendition("720p", 720, &[(120_120, 2_000_000), (120_120, 1_000_000), (30_030, 900_000)]);
        let small = video_rendition("360p", 360, &[(120_120, 400_000), (120_120, 300_000), (30_030, 100_000)]);
        let blocks = [(188 * 1024, 64_000), (187 * 1024, 64_000), (48 * 1024, 16_000)];
        let audio = vec![audio_rendition("audio-0", "eng", &blocks), audio_rendition("audio-1", "x\"y", &blocks)];
        Presentation::new("3".parse().unwrap(), growth, vec![large, small], audio)
    }

    #[test]
    fn only_continuous_segments_of_all_renditions_are_kept() {
        let mut broken = video_rendition("720p", 720, &[(100, 1), (100, 1), (100, 1), (100, 1)]);
        broken.track.segments.remove(2);
        let whole = video_rendition("360p", 360, &[(100, 1), (100, 1), (100, 1)]);
        let presentation = Presentation::new("1".parse().unwrap(), Growth::Complete, vec![broken, whole], Vec::new());
        let lengths: Vec<usize> = presentation.video.iter().map(|rendition| rendition.track.segments.len()).collect();
        assert_eq!(lengths, [2, 2]);
    }

    #[test]
    fn audio_after_the_end_of_the_video_is_dropped() {
        let video = vec![video_rendition("360p", 360, &[(120_120, 1)])];
        let audio = || vec![audio_rendition("audio-0", "eng", &[(188 * 1024, 1), (188 * 1024, 1), (188 * 1024, 1)])];
        let complete = Presentation::new("1".parse().unwrap(), Growth::Complete, video.clone(), audio());
        assert_eq!(complete.audio[0].track.segments.len(), 1);
        let now = Timestamp::UNIX_EPOCH;
        let growing = Presentation::new("1".parse().unwrap(), Growth::Growing { since: now, now }, video, audio());
        assert_eq!(growing.audio[0].track.segments.len(), 3);
    }

    #[test]
    fn short_last_segment_does_not_count_as_peak() {
        // 4 s at 8 kb/s, and one frame of 1000 bytes.
        let track = track("360p", "avc1", 1000, &[(4000, 4000), (4000, 4000), (40, 1000)]);
        assert_eq!(track.peak_bandwidth_bps(), 5000 * 8 * 1000 / 4040);
    }

    proptest! {
        #[test]
        fn the_peak_is_never_below_the_average(segments in proptest::collection::vec((1_u64..200_000, 1_u64..10_000_000), 1..40)) {
            let track = track("360p", "avc1", 30_000, &segments);
            prop_assert!(track.peak_bandwidth_bps() >= track.average_bandwidth_bps());
        }
    }
}
