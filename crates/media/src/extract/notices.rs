//! Finds the facts about a source that its owner should know, such as parts that viewers do not get. Pure.

use triton_api::rest::file_notice::{FileNotice, kind};
use triton_media_plan::{AUDIO_TRACKS_MAX, VideoStream};

use crate::probe::ffprobe_output::{Report, Stream};

/// Subtitle codecs that store pictures of text, as ffprobe names them.
const PICTURE_CODECS: [&str; 4] = ["dvd_subtitle", "dvb_subtitle", "hdmv_pgs_subtitle", "xsub"];
/// The codes of `WebVTT`, TTML and CEA-708 tracks in MP4. ffprobe may list them as data.
const UNREADABLE_TEXT_TAGS: [&str; 3] = ["wvtt", "stpp", "c708"];
/// The codes of the tracks in which action cameras, drones and 360° cameras log their sensors, including GPS.
const SENSOR_TAGS: [&str; 3] = ["gpmd", "djmd", "camm"];
/// In frames per second. Recordings without a rate state that of their clock, which is 1000 or more.
const HIGH_RATES: std::ops::Range<f64> = 70.0..999.0;

/// A fact about a source that its owner should know.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Notice {
    /// The file states where it was recorded.
    Location,
    /// The file has a track of sensor data, which contains positions if the camera had GPS reception.
    SensorTrack,
    /// Subtitles consist of pictures.
    PictureSubtitles,
    /// A text track cannot be read, or only in part.
    UnreadableSubtitles,
    /// The frames carry television captions.
    BroadcastCaptions,
    /// The frames are a projection of a sphere.
    Spherical,
    /// The file has further video tracks.
    VideoTrackLeftOut,
    /// An audio track is unusable, or beyond the limit.
    AudioTrackLeftOut,
    /// The renditions lack many of the frames.
    HighFrameRate,
}

impl From<Notice> for FileNotice {
    fn from(notice: Notice) -> Self {
        let (kind, message) = match notice {
            Notice::Location => {
                (kind::LOCATION, "The original says where it was recorded. Viewers get it only if you offer it.")
            }
            Notice::SensorTrack => (
                kind::LOCATION,
                "The original has the camera's sensor data, which may say where it was recorded. Viewers get it only if \
                 you offer it.",
            ),
            Notice::PictureSubtitles => (
                kind::PICTURE_SUBTITLES,
                "The file has subtitles that consist of pictures, as on a DVD or Blu-ray. Viewers do not see them. \
                 Upload them as a SubRip (.srt) or WebVTT (.vtt) file.",
            ),
            Notice::UnreadableSubtitles => (
                kind::UNREADABLE_SUBTITLES,
                "Some subtitles in the file cannot be read, so viewers do not see them. Upload them as a SubRip \
                 (.srt) or WebVTT (.vtt) file.",
            ),
            Notice::BroadcastCaptions => (
                kind::BROADCAST_CAPTIONS,
                "The file has television captions (CEA-608 or 708). Some players show them, but the web page and the \
                 search do not have them. Upload them as a SubRip (.srt) or WebVTT (.vtt) file.",
            ),
            Notice::Spherical => (
                kind::SPHERICAL,
                "This is a 360° video. It plays as a flat picture, and viewers cannot look around. For a normal view, \
                 export one from the camera's app and upload that.",
            ),
            Notice::VideoTrackLeftOut => (
                kind::VIDEO_TRACK_LEFT_OUT,
                "The file has several video tracks, such as one for each lens. Viewers see only one. To show all, combine \
                 them in the camera's app or an editor, and upload that.",
            ),
            Notice::AudioTrackLeftOut => (
                kind::AUDIO_TRACK_LEFT_OUT,
                "An audio track of the file cannot be used, so viewers do not hear it. If something is missing, export \
                 the video with ordinary stereo sound and upload that.",
            ),
            Notice::HighFrameRate => (
                kind::HIGH_FRAME_RATE,
                "The file has more than 60 frames per second. It plays at normal speed, with at most 60. For slow motion, \
                 export it slowed down from the camera's app and upload that.",
            ),
        };
        Self::new(kind, message)
    }
}

impl Report {
    /// The notices that the container and the first frames give reason for, at most one of each kind.
    pub(crate) fn notices(&self, video: &VideoStream, audio_tracks: usize) -> Vec<FileNotice> {
        let any = |test: fn(&Stream) -> bool| self.streams.iter().any(test);
        let stream_tags = self.streams.iter().flat_map(|stream| &stream.tags);
        let has_location = self.format.tags.iter().chain(stream_tags).any(|(name, value)| is_location(name, value));
        let facts = [
            (Notice::Location, has_location),
            (Notice::SensorTrack, !has_location && any(|stream| SENSOR_TAGS.contains(&stream.codec_tag.as_str()))),
            (Notice::PictureSubtitles, any(Stream::has_picture_subtitles)),
            (Notice::UnreadableSubtitles, any(Stream::has_unreadable_text)),
            (Notice::BroadcastCaptions, video.has_captions),
            (Notice::Spherical, self.main_video().is_some_and(Stream::is_spherical)),
            (Notice::VideoTrackLeftOut, self.video_streams().filter(|stream| stream.width > Some(0)).count() > 1),
            (Notice::AudioTrackLeftOut, audio_tracks > AUDIO_TRACKS_MAX || any(Stream::has_unusable_audio)),
            (Notice::HighFrameRate, self.main_video().is_some_and(Stream::has_high_rate)),
        ];
        facts.into_iter().filter(|(_, applies)| *applies).map(|(notice, _)| notice.into()).collect()
    }
}

/// Returns true if a tag contains coordinates, such as `+48.8577+002.2950/`. Cameras without reception write zeros.
fn is_location(name: &str, value: &str) -> bool {
    let name = name.to_lowercase();
    ["location", "gps", "xyz"].iter().any(|part| name.contains(part))
        && value.trim_start().starts_with(['+', '-'])
        && value.contains(|character| matches!(character, '1'..='9'))
}

impl Stream {
    fn has_picture_subtitles(&self) -> bool {
        PICTURE_CODECS.contains(&self.codec())
    }

    fn has_unreadable_text(&self) -> bool {
        let has_subtitles = self.codec_type == "subtitle" || UNREADABLE_TEXT_TAGS.contains(&self.codec_tag.as_str());
        has_subtitles && !self.is_text() && !self.has_picture_subtitles()
    }

    fn has_high_rate(&self) -> bool {
        self.average_rate().is_some_and(|fps| HIGH_RATES.contains(&fps))
    }

    fn is_spherical(&self) -> bool {
        // Apple's spatial videos state the projection of an ordinary camera.
        self.side_data_list.iter().any(|data| data.projection.as_deref().is_some_and(|name| name != "rectilinear"))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The kinds of notices for a video with these tags of the file, and with a further stream.
    fn kinds(tags: &Value, mut stream: Value, has_captions: bool) -> Vec<String> {
        stream["index"] = 1.into();
        let report: Report = serde_json::from_value(json!({"format": {"tags": tags}, "streams": [stream]})).unwrap();
        let video = json!({"index": 0, "codec": "h264", "width": 2, "height": 2, "frames": 1,
            "frame_rate": crate::FrameRate::ALL[2], "start": {"ticks": 0, "numerator": 1, "denominator": 1},
            "interlaced": false, "pixel_format": "yuv420p", "colour": "bt709", "has_captions": has_captions});
        report.notices(&serde_json::from_value(video).unwrap(), 1).into_iter().map(|notice| notice.kind).collect()
    }

    #[test]
    fn only_coordinates_count_as_a_location() {
        let has_location = |name: &str, value: &str| kinds(&json!({name: value}), json!({}), false) == [kind::LOCATION];
        assert!(has_location("com.apple.quicktime.location.ISO6709", "-33.8568+151.2153+004.000/"));
        assert!(has_location("LOCATION-eng", "+35.6586+139.7454/"));
        assert!(!has_location("location", "+00.0000+000.0000/") && !has_location("location", "Studio 2"));
        assert!(!has_location("com.apple.quicktime.location.accuracy.horizontal", "35.0"));
        assert!(!has_location("replaygain_track_gain", "-3.5 dB"));
    }

    #[test]
    fn each_part_that_viewers_do_not_get_has_a_notice() {
        let subtitles = |codec: &str| json!({"codec_type": "subtitle", "codec_name": codec});
        let data = |tag: &str| json!({"codec_type": "data", "codec_tag_string": tag});
        let video = |name: &str| json!({"codec_type": "video", "side_data_list": [{"projection": name}]});
        for (stream, expected) in [
            (subtitles("hdmv_pgs_subtitle"), kind::PICTURE_SUBTITLES),
            (subtitles("dvb_subtitle"), kind::PICTURE_SUBTITLES),
            (subtitles("dvb_teletext"), kind::UNREADABLE_SUBTITLES),
            (subtitles(""), kind::UNREADABLE_SUBTITLES),
            (subtitles("subrip"), ""),
            (data("wvtt"), kind::UNREADABLE_SUBTITLES),
            (data("gpmd"), kind::LOCATION),
            (data("tmcd"), ""),
            (video("equirectangular"), kind::SPHERICAL),
            (video("rectilinear"), ""),
            (json!({"codec_type": "video", "avg_frame_rate": "240/1"}), kind::HIGH_FRAME_RATE),
            (json!({"codec_type": "video", "avg_frame_rate": "1000/1"}), ""),
            (json!({"codec_type": "audio", "codec_tag_string": "apac", "channels": 4}), kind::AUDIO_TRACK_LEFT_OUT),
            (json!({"codec_type": "audio", "codec_name": "aac", "channels": 0}), ""),
        ] {
            assert_eq!(kinds(&json!({}), stream.clone(), false).concat(), expected, "{stream}");
        }
        assert_eq!(kinds(&json!({}), json!({}), true), [kind::BROADCAST_CAPTIONS]);
    }
}
