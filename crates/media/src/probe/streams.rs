//! Selects the relevant streams of a source, and reads the times that its container states for them. Pure.

use std::ops::Range;

use triton_media_plan::Demuxer;

use super::{
    ffprobe_output::{Report, Stream, clock_seconds},
    packet_times::PacketScan,
    time_range::VideoSpan,
};
use crate::ffmpeg::command::VIDEO_CODECS;

/// Codecs of cover art, as ffprobe names them.
const COVER_CODECS: [&str; 4] = ["mjpeg", "png", "webp", "bmp"];
/// A video stream is a still image if it has a single packet, or if another one has more than this many times its
/// packets.
const STILL_PACKETS_FACTOR: u64 = 50;
/// A motion photo has about two stills per second beside its short film. Up to this number of packets, a smaller
/// factor is enough.
const FEW_PACKETS_MAX: u64 = 60;
const FEW_PACKETS_FACTOR: u64 = 5;
/// If audio begins more than this before the video, its timestamps may be wrong.
const PLAUSIBLE_LEAD_SECONDS: f64 = 10.0;

impl Report {
    /// The video streams without cover art.
    pub(crate) fn video_streams(&self) -> impl DoubleEndedIterator<Item = &Stream> {
        self.streams.iter().filter(|stream| stream.codec_type == "video" && !stream.has_disposition("attached_pic"))
    }

    /// Drops still images: video streams that have hardly any packets compared with another one.
    pub(crate) fn drop_still_images(&mut self, scan: &PacketScan) {
        let packets = |stream: &Stream| scan.packets(stream.index).count;
        let most = self.video_streams().map(packets).max().unwrap_or(0);
        let supported = self.video_streams().filter(|stream| VIDEO_CODECS.contains(&stream.codec()));
        let most_supported = supported.map(packets).max().unwrap_or(0);
        let is_still = |stream: &Stream| {
            let count = packets(stream);
            count.saturating_mul(STILL_PACKETS_FACTOR) < most
                || (count == 1 && most > 1)
                || (count <= FEW_PACKETS_MAX && count * FEW_PACKETS_FACTOR < most_supported)
        };
        let stills = self.video_streams().filter(|stream| is_still(stream)).map(|stream| stream.index);
        let stills: Vec<u32> = stills.collect();
        self.streams.retain(|stream| !stills.contains(&stream.index));
    }

    /// The audio tracks of which the container does not state that they have packets. In MPEG streams, a track without
    /// packets has no channels, so it is not decodable.
    pub(crate) fn possibly_empty_audio(&self, demuxer: Demuxer) -> Vec<u32> {
        if matches!(demuxer, Demuxer::MpegTs | Demuxer::MpegPs) {
            return Vec::new();
        }
        let has_packets = |stream: &Stream| {
            stream.nb_frames.as_deref().is_some_and(|count| count != "0")
                || stream.end_tag().is_some_and(|end| end > 0.0)
        };
        self.decodable_audio().into_iter().filter(|stream| !has_packets(stream)).map(|stream| stream.index).collect()
    }

    /// The cover art of an audio file.
    pub(crate) fn cover_art(&self) -> Option<&Stream> {
        self.streams
            .iter()
            .find(|stream| stream.has_disposition("attached_pic") && COVER_CODECS.contains(&stream.codec_name.as_str()))
    }

    /// Returns true if a stream did not begin within the part that ffprobe read.
    pub(crate) fn has_unrecognized(&self) -> bool {
        self.streams.iter().any(Stream::is_unrecognized)
    }

    /// Number of streams about which ffprobe knows enough to decode them.
    pub(crate) fn recognized_count(&self) -> usize {
        self.streams.iter().filter(|stream| !stream.is_unrecognized()).count()
    }

    /// Returns true if, according to the container, audio may begin long before `video` or continue after it. The
    /// packets then have to be read to find the exact times.
    pub(crate) fn needs_packet_times(&self, demuxer: Demuxer, video: VideoSpan) -> bool {
        self.decodable_audio().into_iter().any(|stream| match stream.time_range(demuxer) {
            None => true,
            Some(audio) => video.ends_before(audio.end) || video.start - audio.start > PLAUSIBLE_LEAD_SECONDS,
        })
    }
}

impl Stream {
    /// Returns true for subtitles whose codec ffprobe does not know.
    pub(crate) fn has_unknown_subtitles(&self) -> bool {
        self.codec_type == "subtitle" && matches!(self.codec(), "" | "unknown")
    }

    /// Returns true for audio and video that did not begin within the part that ffprobe read.
    fn is_unrecognized(&self) -> bool {
        match self.codec_type.as_str() {
            "audio" => self.channels.unwrap_or(0) == 0 || self.sample_rate.as_deref().is_none_or(|rate| rate == "0"),
            "video" => self.width.unwrap_or(0) == 0,
            _ => false,
        }
    }

    /// Presentation time of the first packet.
    pub(crate) fn start_seconds(&self) -> Option<f64> {
        Some(self.timestamp(self.start_pts?)?.seconds())
    }

    /// The start and end, if the container stores them for each stream. FLV and ASF store one length for all streams.
    pub(crate) fn time_range(&self, demuxer: Demuxer) -> Option<Range<f64>> {
        let start = self.start_seconds()?;
        match demuxer {
            Demuxer::Flv | Demuxer::Asf => None,
            Demuxer::Matroska => Some(start..self.end_tag()?),
            _ => Some(start..start + self.duration.as_deref()?.parse::<f64>().ok()?),
        }
    }

    /// The end according to the `DURATION` tag that Matroska writers add.
    pub(crate) fn end_tag(&self) -> Option<f64> {
        let (_, text) = self.tags.iter().find(|(name, _)| name.starts_with("DURATION"))?;
        clock_seconds(text)
    }
}

/// Returns true if the decoder returns grey frames when it starts between two keyframes. Decoders of other codecs
/// wait for a keyframe.
pub(crate) fn may_have_broken_frames(codec: &str) -> bool {
    matches!(codec, "hevc" | "mpeg4")
}
