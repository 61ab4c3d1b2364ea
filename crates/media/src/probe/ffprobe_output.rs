//! The parts of ffprobe's JSON that are used here, and the properties of a source derived from them. Pure.

use std::collections::HashMap;

use serde::Deserialize;
use triton_media_plan::{Demuxer, FrameRate, Timestamp};

use super::first_frame::Frame;
use crate::{
    Limits,
    error::SourceFault,
    extract::{file_chapters::StoredChapter, text_tracks::TEXT_CODECS},
    ffmpeg::command::{VIDEO_CODECS, is_supported_audio},
};

/// Accepted sampling rates in Hz, from telephones to laboratory equipment.
const SAMPLE_RATES: std::ops::RangeInclusive<u32> = 4_000..=768_000;

/// The output of one ffprobe run.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Report {
    #[serde(default)]
    pub(crate) format: Format,
    #[serde(default)]
    pub(crate) streams: Vec<Stream>,
    #[serde(default)]
    pub(crate) frames: Vec<Frame>,
    #[serde(default)]
    pub(crate) chapters: Vec<StoredChapter>,
}

#[derive(Debug, Default, Deserialize)]
pub(crate) struct Format {
    pub(crate) start_time: Option<String>,
    pub(crate) duration: Option<String>,
    #[serde(default)]
    pub(crate) tags: HashMap<String, String>,
}

#[derive(Debug, Default, Deserialize)]
pub(crate) struct Stream {
    pub(crate) index: u32,
    #[serde(default)]
    pub(crate) codec_type: String,
    #[serde(default)]
    pub(crate) codec_name: String,
    #[serde(default, rename = "codec_tag_string")]
    pub(crate) codec_tag: String,
    pub(crate) width: Option<u32>,
    pub(crate) height: Option<u32>,
    sample_aspect_ratio: Option<String>,
    /// The number of frames by which the decoder reorders.
    #[serde(default, rename = "has_b_frames")]
    pub(crate) reordered_frames: u32,
    pix_fmt: Option<String>,
    field_order: Option<String>,
    r_frame_rate: Option<String>,
    avg_frame_rate: Option<String>,
    time_base: Option<String>,
    pub(crate) start_pts: Option<i64>,
    pub(crate) nb_frames: Option<String>,
    pub(crate) duration: Option<String>,
    duration_ts: Option<i64>,
    pub(crate) channels: Option<u32>,
    pub(crate) channel_layout: Option<String>,
    pub(crate) sample_rate: Option<String>,
    #[serde(default)]
    disposition: HashMap<String, i64>,
    #[serde(default)]
    pub(crate) tags: HashMap<String, String>,
    #[serde(default)]
    pub(crate) side_data_list: Vec<SideData>,
}

#[derive(Debug, Default, Deserialize)]
pub(crate) struct SideData {
    pub(crate) projection: Option<String>,
    rotation: Option<f64>,
}

impl Report {
    /// The video track to encode: the default one, or else the largest. Cover art does not count.
    pub(crate) fn main_video(&self) -> Option<&Stream> {
        let pixels = |stream: &Stream| u64::from(stream.width.unwrap_or(0)) * u64::from(stream.height.unwrap_or(0));
        // `max_by_key` returns the last of equal elements, but the first is wanted.
        self.video_streams().rev().max_by_key(|stream| (stream.has_disposition("default"), pixels(stream)))
    }

    /// The audio track whose waveform becomes the video if the file has no video track.
    pub(crate) fn waveform_source(&self) -> Result<&Stream, SourceFault> {
        let named = self.streams.iter().find(|stream| stream.codec_type == "audio" && !stream.codec_name.is_empty());
        let first = self.decodable_audio().into_iter().next();
        first.ok_or_else(|| named.and_then(Stream::audio_fault).unwrap_or(SourceFault::NoTracks))
    }

    /// Refuses sources that must not be decoded.
    pub(crate) fn check(&self, limits: &Limits) -> Result<(), SourceFault> {
        if self.streams.len() > limits.streams_max {
            return Err(SourceFault::TooManyStreams { count: self.streams.len(), max: limits.streams_max });
        }
        // For audio, a container may count samples instead of packets. The probe counts the packets later.
        let Some(video) = self.main_video() else { return self.waveform_source().map(drop) };
        if !VIDEO_CODECS.contains(&video.codec_name.as_str()) {
            let name = if video.codec_name.is_empty() { "unknown" } else { &video.codec_name };
            return Err(SourceFault::UnsupportedCodec(name.to_owned()));
        }
        let (width, height) = (video.width.unwrap_or(0), video.height.unwrap_or(0));
        let pixels = u64::from(width) * u64::from(height);
        if width < 2 || height < 2 || width > 16_384 || height > 16_384 || pixels > u64::from(limits.pixels_max) {
            return Err(SourceFault::Dimensions { width, height });
        }
        let frames = video.nb_frames.as_deref().and_then(|frames| frames.parse::<u64>().ok());
        if frames.is_some_and(|frames| frames > limits.frames_max) {
            return Err(SourceFault::TooManyFrames { max: limits.frames_max });
        }
        Ok(())
    }

    /// The audio tracks that can be decoded: the default one first, audio descriptions last.
    pub(crate) fn decodable_audio(&self) -> Vec<&Stream> {
        let is_decodable = |stream: &&Stream| stream.codec_type == "audio" && stream.audio_fault().is_none();
        let mut tracks: Vec<&Stream> = self.streams.iter().filter(is_decodable).collect();
        tracks.sort_by_key(|stream| (stream.describes_video(), !stream.has_disposition("default")));
        tracks
    }
}

impl Stream {
    pub(crate) fn is_text(&self) -> bool {
        self.codec_type == "subtitle" && TEXT_CODECS.contains(&self.codec_name.as_str())
    }

    /// Returns true for an audio track that cannot be decoded. In MPEG streams, one without channels is merely empty.
    pub(crate) fn has_unusable_audio(&self) -> bool {
        let is_empty = is_supported_audio(&self.codec_name) && self.channels.unwrap_or(0) == 0;
        self.codec_type == "audio" && !is_empty && self.audio_fault().is_some()
    }

    /// Returns the reason why this audio stream cannot be decoded, if there is one. Absurd sampling rates are refused,
    /// because resampling them takes unlimited memory.
    fn audio_fault(&self) -> Option<SourceFault> {
        if !is_supported_audio(&self.codec_name) {
            return Some(SourceFault::UnsupportedCodec(self.codec_name.clone()));
        }
        let rate = self.sample_rate.as_deref().and_then(|rate| rate.parse::<u32>().ok());
        // If ffprobe finds no frame, it reports 0 for both.
        if rate == Some(0) || self.channels.unwrap_or(0) == 0 {
            return Some(SourceFault::UndecodableAudio(self.damage_message()));
        }
        rate.filter(|rate| !SAMPLE_RATES.contains(rate)).map(SourceFault::SamplingRate)
    }

    pub(crate) fn has_disposition(&self, name: &str) -> bool {
        self.disposition.get(name).is_some_and(|&value| value != 0)
    }

    /// The value of a tag, unless it is empty or `und`; at most 100 characters.
    pub(crate) fn tag(&self, name: &str) -> Option<String> {
        let value = self.tags.iter().find(|(key, _)| key.eq_ignore_ascii_case(name)).map(|(_, value)| value.trim());
        let value = value.filter(|value| !value.is_empty() && *value != "und")?;
        Some(value.chars().take(100).collect())
    }

    /// Returns true if the container states that the stream has a single frame.
    pub(crate) fn is_single_frame(&self) -> bool {
        self.nb_frames.as_deref() == Some("1")
    }

    pub(crate) fn codec(&self) -> &str {
        &self.codec_name
    }

    /// The error detail for users if the stream cannot be decoded.
    pub(crate) fn damage_message(&self) -> String {
        format!("the {} data is damaged", self.codec_name)
    }

    /// The constant output rate, if the container states enough to choose it.
    pub(crate) fn stated_rate(&self) -> Option<FrameRate> {
        let (nominal, average) = (self.nominal_rate(), self.average_rate());
        FrameRate::is_reliable(nominal, average).then(|| FrameRate::normalise(nominal, average))
    }

    /// The lowest rate at which every timestamp falls on a frame, in frames per second.
    pub(crate) fn nominal_rate(&self) -> Option<f64> {
        self.r_frame_rate.as_deref().and_then(ratio)
    }

    /// The average rate according to the container, in frames per second.
    pub(crate) fn average_rate(&self) -> Option<f64> {
        self.avg_frame_rate.as_deref().and_then(ratio)
    }

    /// The best guess if the rate cannot be measured either.
    pub(crate) fn guessed_rate(&self) -> FrameRate {
        FrameRate::normalise(self.nominal_rate(), self.average_rate())
    }

    /// Width and height as displayed: in square pixels, after rotation.
    pub(crate) fn display_size(&self, frame: &Frame) -> (u32, u32) {
        let (width, height) = (frame.width.or(self.width).unwrap_or(0), frame.height.or(self.height).unwrap_or(0));
        let aspect = self.pixel_aspect(frame);
        let stretched = |side: u32, by: f64| {
            #[expect(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "a side of at most 16384 times 20"
            )]
            let pixels = (f64::from(side) * by).round() as u32;
            pixels
        };
        // One side is stretched instead of shrinking the other, so that no detail is lost.
        let (width, height) =
            if aspect >= 1.0 { (stretched(width, aspect), height) } else { (width, stretched(height, 1.0 / aspect)) };
        let quarter_turns = self.rotation() / 90.0;
        let is_sideways = (quarter_turns.rem_euclid(2.0) - 1.0).abs() < 0.5;
        if is_sideways { (height, width) } else { (width, height) }
    }

    /// Width and height of the frames as stored; `None` if ffmpeg rotates them before the first filter.
    pub(crate) fn stored_size(&self, frame: &Frame) -> Option<[u32; 2]> {
        let size = [frame.width.or(self.width)?, frame.height.or(self.height)?];
        (self.rotation() == 0.0).then_some(size)
    }

    /// Returns false if the frame states a shape of its pixels that cannot be true. It then counts as square.
    pub(crate) fn has_credible_pixels(&self, frame: &Frame) -> bool {
        self.stated_pixel_aspect(frame).is_none_or(|ratio| (0.05..=20.0).contains(&ratio))
    }

    fn pixel_aspect(&self, frame: &Frame) -> f64 {
        self.stated_pixel_aspect(frame).filter(|_| self.has_credible_pixels(frame)).unwrap_or(1.0)
    }

    fn stated_pixel_aspect(&self, frame: &Frame) -> Option<f64> {
        frame.sample_aspect_ratio.as_deref().or(self.sample_aspect_ratio.as_deref()).and_then(ratio)
    }

    fn rotation(&self) -> f64 {
        self.side_data_list.iter().find_map(|data| data.rotation).unwrap_or(0.0)
    }

    /// The presentation time of the first decoded frame.
    pub(crate) fn start(&self, frame: &Frame) -> Option<Timestamp> {
        self.timestamp(frame.pts.or(frame.best_effort_timestamp).or(self.start_pts).unwrap_or(0))
    }

    /// Converts ticks of the stream's clock to a timestamp.
    pub(crate) fn timestamp(&self, ticks: i64) -> Option<Timestamp> {
        let (numerator, denominator) = self.time_base.as_deref()?.split_once('/')?;
        let (numerator, denominator) =
            (numerator.parse().ok()?, denominator.parse().ok().filter(|&denominator| denominator > 0)?);
        Some(Timestamp { ticks, numerator, denominator })
    }

    /// Returns true if some frames may be interlaced. Deinterlacing leaves the others unchanged.
    pub(crate) fn interlaced(&self, frame: &Frame, demuxer: Demuxer) -> bool {
        // In broadcasts and on DVDs, interlaced frames often follow progressive ones.
        matches!((self.codec(), demuxer), ("mpeg2video", _) | ("h264", Demuxer::MpegTs))
            || frame.interlaced == Some(1)
            || self.field_order.as_deref().is_some_and(|order| ["tt", "bb", "tb", "bt"].contains(&order))
    }

    pub(crate) fn pixel_format(&self, frame: &Frame) -> Option<String> {
        frame.pix_fmt.clone().or_else(|| self.pix_fmt.clone()).filter(|format| format != "unknown")
    }

    /// The duration in seconds from the first decodable frame to the end, if the container states it reliably.
    pub(crate) fn duration_seconds(&self, demuxer: Demuxer, format: &Format, start: Timestamp) -> Option<f64> {
        let seconds = |text: &Option<String>| text.as_deref().and_then(|text| text.parse::<f64>().ok());
        let positive = |duration: &f64| duration.is_finite() && *duration > 0.0;
        // In an MP4, all bits are set if the length is unknown (ISO/IEC 14496-12, section 8.4.2).
        if demuxer == Demuxer::Mov && self.duration_ts == Some(u32::MAX.into()) {
            return None;
        }
        let start = start.seconds();
        // Matroska has no durations of streams. For one with very few frames, ffprobe reports that of the whole file.
        let stated = seconds(&self.duration).filter(|_| demuxer != Demuxer::Matroska);
        if let Some(duration) = stated.filter(positive) {
            // The container's duration includes the frames before the first decodable one.
            let undecodable = self.start_seconds().map_or(0.0, |first_packet| start - first_packet);
            return Some(duration - undecodable.max(0.0)).filter(positive);
        }
        let whole = seconds(&format.duration);
        if demuxer == Demuxer::Matroska {
            // Matroska stores the end time of the last frame, but some writers store the length instead. The two
            // differ if the stream starts late, so the value is not trusted then.
            return self.end_tag().or(whole).filter(|_| start.abs() < 0.5).map(|end| end - start).filter(positive);
        }
        if matches!(demuxer, Demuxer::MpegTs | Demuxer::MpegPs) {
            // ffprobe looks for the last frame only near the end of the file. If it reports no duration, the video
            // ended long before the audio.
            return None;
        }
        whole.map(|whole| whole - (start - seconds(&format.start_time).unwrap_or(start))).filter(positive)
    }
}

/// `30000/1001`, `16:9` or `25` as a number.
fn ratio(text: &str) -> Option<f64> {
    let Some((numerator, denominator)) = text.split_once(['/', ':']) else { return text.parse().ok() };
    let (numerator, denominator): (f64, f64) = (numerator.parse().ok()?, denominator.parse().ok()?);
    (denominator > 0.0 && numerator > 0.0).then(|| numerator / denominator)
}

/// `00:01:02.500000000` in seconds.
pub(crate) fn clock_seconds(text: &str) -> Option<f64> {
    text.split(':').try_fold(0.0, |seconds, part| Some(seconds * 60.0 + part.trim().parse::<f64>().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(json: &str) -> Report {
        serde_json::from_str(json).unwrap()
    }

    #[test]
    fn cover_art_is_not_a_video_track() {
        let with_cover = |codec: &str| {
            report(&format!(
                r#"{{"streams": [{{"index": 0, "codec_type": "video", "codec_name": "mjpeg", "disposition": {{"attached_pic": 1}}}},
                    {{"index": 1, "codec_type": "audio", "codec_name": "{codec}", "channels": 2}}]}}"#
            ))
        };
        let song = with_cover("mp3");
        assert_eq!((song.check(&Limits::default()), song.main_video().is_none()), (Ok(()), true));
        assert_eq!(song.waveform_source().unwrap().index, 1);
        assert_eq!(with_cover("zork").check(&Limits::default()), Err(SourceFault::UnsupportedCodec("zork".to_owned())));
    }

    #[test]
    fn display_size_considers_rotation_and_pixel_aspect() {
        let report = report(
            r#"{"streams": [{"index": 0, "codec_type": "video", "codec_name": "h264", "width": 1440, "height": 1080,
                "sample_aspect_ratio": "4:3", "side_data_list": [{"rotation": -90}]}]}"#,
        );
        assert_eq!(report.streams[0].display_size(&Frame::default()), (1080, 1920));
    }

    #[test]
    fn duration_tag_of_matroska_is_the_end_time() {
        let start = Timestamp { ticks: 23, numerator: 1, denominator: 1000 };
        let stream = report(
            r#"{"streams": [{"index": 0, "tags": {"DURATION": "00:01:10.023000000"}}], "format": {"duration": "80.5", "start_time": "0.003"}}"#,
        );
        let seconds = |demuxer| stream.streams[0].duration_seconds(demuxer, &stream.format, start).unwrap();
        assert!((seconds(Demuxer::Matroska) - 70.0).abs() < 1e-9);
        assert!((seconds(Demuxer::Flv) - 80.48).abs() < 1e-9);
        let late = Timestamp { ticks: 2000, ..start };
        assert_eq!(stream.streams[0].duration_seconds(Demuxer::Matroska, &stream.format, late), None);
    }

    #[test]
    fn unsupported_codecs_and_sizes_are_refused() {
        let check = |codec: &str, width: u32| {
            let json = format!(
                r#"{{"streams": [{{"index": 0, "codec_type": "video", "codec_name": "{codec}", "width": {width}, "height": 12000}}]}}"#
            );
            report(&json).check(&Limits::default())
        };
        assert_eq!(check("zork", 100), Err(SourceFault::UnsupportedCodec("zork".to_owned())));
        assert_eq!(check("h264", 12_000), Err(SourceFault::Dimensions { width: 12_000, height: 12_000 }));
        assert_eq!(check("h264", 0), Err(SourceFault::Dimensions { width: 0, height: 12_000 }));
        assert_eq!(check("h264", 100), Ok(()));
    }

    #[test]
    fn film_is_accepted_with_an_unsupported_audio_track() {
        let check = |codecs: &[&str]| {
            let audio = codecs.iter().map(|codec| {
                format!(r#", {{"index": 1, "codec_type": "audio", "codec_name": "{codec}", "channels": 2, "sample_rate": "48000"}}"#)
            });
            let video = r#"{"index": 0, "codec_type": "video", "codec_name": "h264", "width": 16, "height": 16}"#;
            report(&format!(r#"{{"streams": [{video}{}]}}"#, audio.collect::<String>())).check(&Limits::default())
        };
        assert_eq!(check(&["zork", "aac"]), Ok(()));
        assert_eq!(check(&["zork"]), Ok(()));
    }

    #[test]
    fn container_that_claims_too_many_frames_is_refused() {
        let json = r#"{"streams": [{"index": 0, "codec_type": "video", "codec_name": "h264", "width": 16, "height": 16,
            "nb_frames": "11"}]}"#;
        let check = |frames_max| report(json).check(&Limits { frames_max, ..Limits::default() });
        assert_eq!((check(11), check(10)), (Ok(()), Err(SourceFault::TooManyFrames { max: 10 })));
    }
}
