//! The properties of a source that the probe detects.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use triton_api::{
    Language,
    rest::{file_notice::FileNotice, video::Chapter},
};

use crate::{Demuxer, EntryPoints, FrameRate};

/// Options with which ffmpeg finds streams that begin up to ten minutes late. By default it reads only the first five
/// seconds. The memory use stays bounded.
pub const DEEP_SEARCH: &str = "-analyzeduration 600000000 -probesize 200000000";

/// The properties of a source that the pipeline needs. The record of the plan stores them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SourceInfo {
    pub demuxer: Demuxer,
    /// The video track, or the generated video of an audio-only file.
    pub video: VideoStream,
    /// The audio tracks, in the source's order.
    pub audio: Vec<AudioTrack>,
    /// The text tracks that become captions. Each has its own language tag.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<TextTrack>,
    /// Further text tracks, in Matroska's form of `WebVTT`. An older worker would fail to extract any track if
    /// `captions` contained one of these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub webvtt_captions: Vec<TextTrack>,
    /// The chapters, with times relative to the video.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<Chapter>,
    /// Facts about the file that its owner should know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<FileNotice>,
    /// True if a stream begins so late that ffmpeg has to read further than usual to find it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub begins_late: bool,
    /// True if seeks damage the pictures, so that every run decodes the video track from its start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_read_in_order: bool,
    /// The places where further recordings begin, if the source consists of several ones.
    #[serde(default, rename = "joins", skip_serializing_if = "Vec::is_empty")]
    pub discontinuities: Vec<Discontinuity>,
    /// The time of the recording, as the file states it.
    #[serde(skip)]
    pub recorded_at: Option<jiff::Timestamp>,
    /// The content in the middle of the source. Only the making of the plan needs this.
    #[serde(skip)]
    pub middle: crate::Sight,
    /// True if the container states no duration, so that the probe saw the beginning instead of the middle.
    #[serde(skip)]
    pub lacks_duration: bool,
}

impl SourceInfo {
    /// All text tracks that become captions.
    pub fn text_tracks(&self) -> impl Iterator<Item = &TextTrack> {
        self.captions.iter().chain(&self.webvtt_captions)
    }

    /// Tells the owner a fact, unless they get one of its kind already.
    pub fn add_notice(&mut self, notice: FileNotice) {
        if self.notices.iter().all(|known| known.kind != notice.kind) {
            self.notices.push(notice);
        }
    }

    /// Input options with which ffmpeg finds all streams.
    pub fn search_options(&self) -> &'static str {
        if self.begins_late { DEEP_SEARCH } else { "" }
    }

    /// The duration of the video, in milliseconds.
    pub fn duration_ms(&self) -> u64 {
        let ticks = self.video.frames * u64::from(self.video.frame_rate.frame_ticks());
        ticks * 1000 / u64::from(self.video.frame_rate.timescale())
    }

    /// The duration of the video.
    pub fn duration(&self) -> Duration {
        Duration::from_millis(self.duration_ms())
    }
}

/// The place in a source where another recording begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Discontinuity {
    /// The offset of the recording's first packet, in bytes.
    pub offset: u64,
    /// Added to all timestamps up to the next discontinuity, in ticks of the container's clock.
    pub shift: u64,
}

/// The video that is encoded.
#[expect(clippy::struct_excessive_bools, reason = "they are independent, and stored plans contain all of them")]
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct VideoStream {
    /// ffmpeg's index of the stream in the container.
    pub index: u32,
    /// ffmpeg's name of the codec, such as `h264`.
    pub codec: String,
    /// Width in square pixels after rotation.
    pub width: u32,
    /// Height in square pixels after rotation.
    pub height: u32,
    /// The constant rate of the output.
    pub frame_rate: FrameRate,
    /// Number of output frames according to the container. Encoding finds out the exact number.
    pub frames: u64,
    /// Start of playback on the container's own clock: the first frame, or the audio if it begins earlier.
    pub start: Timestamp,
    /// The frame that stays on screen while the audio continues; `None` if the video lasts to the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held: Option<HeldFrame>,
    /// True if frames may consist of two fields taken at different times.
    pub interlaced: bool,
    /// ffmpeg's name of the pixel format, such as `yuv420p10le`.
    pub pixel_format: String,
    /// Range, matrix and transfer of the colours.
    pub colour: Colour,
    /// The colour primaries. Plans of earlier versions have only the standard ones.
    #[serde(default, skip_serializing_if = "Gamut::is_standard")]
    pub gamut: Gamut,
    /// True if the source names a colour matrix that ffmpeg refuses. The input options replace it with the matrix of
    /// `colour`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub odd_matrix: bool,
    /// True if the frames carry television captions (CEA-608 or 708), which both encoding and copying keep.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_captions: bool,
    /// True if the file has no video track. `index` is then an audio track, and the video is generated: a moving
    /// waveform, or a symbol if the frame is held. Older workers draw some waveform instead of the symbol, which still plays.
    #[serde(rename = "drawn", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_waveform: bool,
    /// True if all frames before the first keyframe must be dropped, because the decoder returns them although they
    /// cannot be decoded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skips_to_keyframe: bool,
    /// True if other frames refer to fewer than half of the frames. A decoder that skips the rest would stutter.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_few_references: bool,
    /// Width and height of the frames as stored; frames of another size are scaled to it. `None` if ffmpeg rotates the
    /// frames first, because it then rebuilds its filters for each new size.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_size: Option<[u32; 2]>,
    /// True if an odd line is cropped, and other programmes of a broadcast get borders. Earlier plans scale both.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_proportions: bool,
    /// Shortcuts for seeks, if the container has no index.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry_points: Option<EntryPoints>,
}

/// A frame that stays on screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HeldFrame {
    /// The source has a single frame, such as the cover of an album.
    Throughout,
    /// The last frame is shown from this time on, in ticks of [`VideoStream::start`].
    From(i64),
}

impl VideoStream {
    /// Returns true if the video is the still image that stands for sound.
    pub fn is_symbol(&self) -> bool {
        self.is_waveform && self.held == Some(HeldFrame::Throughout)
    }

    /// The first output frame that shows the held frame.
    pub fn held_from(&self) -> Option<u64> {
        match self.held? {
            HeldFrame::Throughout => Some(0),
            HeldFrame::From(ticks) => {
                let last = Timestamp { ticks: ticks.saturating_sub(self.start.ticks), ..self.start };
                Some(self.frame_rate.frames_in(last.seconds()))
            }
        }
    }
}

/// A time as a whole number of ticks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timestamp {
    /// Ticks, possibly negative.
    pub ticks: i64,
    /// A tick lasts `numerator / denominator` seconds.
    pub numerator: u32,
    /// See `numerator`.
    pub denominator: u32,
}

impl Timestamp {
    /// The time in seconds.
    #[expect(clippy::cast_precision_loss, reason = "timestamps of real files have far fewer than 2^52 ticks")]
    pub fn seconds(self) -> f64 {
        self.ticks as f64 * f64::from(self.numerator) / f64::from(self.denominator)
    }

    /// The time that is `seconds` later, to the nearest tick.
    #[expect(clippy::cast_possible_truncation, reason = "a cast that would overflow ends at the limits")]
    #[must_use]
    pub fn later_by(self, seconds: f64) -> Self {
        let ticks = seconds * f64::from(self.denominator) / f64::from(self.numerator.max(1));
        Self { ticks: self.ticks.saturating_add(ticks.round() as i64), ..self }
    }
}

/// The colour matrix and transfer function of a source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Colour {
    /// Standard range with the matrix of ITU-R BT.601.
    Bt601,
    /// Standard range with the matrix of ITU-R BT.709.
    Bt709,
    /// Standard range with the matrix of ITU-R BT.2020.
    Bt2020,
    /// High dynamic range with the SMPTE ST 2084 transfer (HDR10).
    Pq,
    /// High dynamic range with the ARIB STD-B67 transfer (HLG).
    Hlg,
}

/// The colour primaries of a source with standard dynamic range.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Gamut {
    /// The primaries of ITU-R BT.709, or others so close that no conversion is needed.
    #[default]
    Bt709,
    /// DCI-P3 and Display P3, as used by Apple's screens.
    P3,
    /// ITU-R BT.2020.
    Bt2020,
}

impl Gamut {
    /// Returns true if no conversion is needed.
    pub fn is_standard(&self) -> bool {
        *self == Self::Bt709
    }
}

/// One audio track of the source.
#[expect(clippy::struct_excessive_bools, reason = "they are independent, and stored plans contain them")]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AudioTrack {
    /// ffmpeg's index of the stream in the container.
    pub index: u32,
    /// ffmpeg's name of the codec.
    pub codec: String,
    /// The language as the container states it (`eng`, `de`), unless undetermined.
    pub language: Option<String>,
    /// The track's title, if it has one.
    pub title: Option<String>,
    /// Number of channels.
    pub channels: u32,
    /// True if the track has so many channels without names that ffmpeg cannot mix them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unlabelled: bool,
    /// True if the channels describe a sound field. The first one has the sound from all directions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_ambisonic: bool,
    /// Set if the usual conversion to stereo could drop a voice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub downmix: Option<crate::Downmix>,
    /// ffmpeg's index of the stream for the right side, if the source stores each side as a stream.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub right: Option<u32>,
    /// True if the track is an audio description for blind viewers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub describes_video: bool,
    /// The changes that the plan makes to its sound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mending: Option<crate::Mending>,
    /// True if `mending` rests on a few samples, so that the whole track may still overrule it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_sampled: bool,
}

/// One text track of the source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextTrack {
    /// ffmpeg's index of the stream in the container.
    pub index: u32,
    /// ffmpeg's name of the codec.
    pub codec: String,
    /// The language tag. Only the first track without a language has none.
    pub language: Option<Language>,
    /// The track's title, if it has one.
    pub title: Option<String>,
    /// True if the track is meant for deaf or hard-of-hearing viewers.
    pub hearing_impaired: bool,
}

impl TextTrack {
    /// The language tag, or `und` if the container does not name one.
    pub fn language(&self) -> Language {
        self.language.clone().unwrap_or_else(Language::undetermined)
    }
}
