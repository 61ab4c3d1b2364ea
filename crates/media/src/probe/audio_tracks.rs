//! Finds the audio tracks of a source. Pure.
//!
//! Cameras and broadcasters store the left and the right side as two tracks with one channel each. They are combined
//! into one track here, because each alone lacks the other side.

use triton_media_plan::{AudioTrack, Demuxer, Downmix};

use super::ffprobe_output::{Report, Stream};

/// ffmpeg guesses the places of up to this many channels if the source does not name them.
const GUESSED_CHANNELS_MAX: u32 = 8;

/// Names of audio descriptions in other languages and spellings: letters only, in lower case.
const DESCRIPTION_NAMES: [&str; 18] = [
    "audiodescri",
    "audiodeskr",
    "descriptiveaudio",
    "descriptivevideo",
    "describedvideo",
    "videodescri",
    "hörfilm",
    "synstolk",
    "syntolk",
    "kuvailutulk",
    "audionarrá",
    "seslibetimleme",
    "аудиодескр",
    "аудіодескр",
    "тифлоком",
    "音声解説",
    "화면해설",
    "口述影像",
];

/// The side that a track with one channel is for, if the track states it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Left,
    Right,
}

impl Report {
    /// The audio tracks, in the order of [`Report::decodable_audio`].
    pub(crate) fn audio_tracks(&self, demuxer: Demuxer) -> Vec<AudioTrack> {
        let mut tracks = Vec::new();
        let mut streams = self.decodable_audio().into_iter().peekable();
        while let Some(stream) = streams.next() {
            let other = streams.next_if(|next| stream.is_other_side_of(next, demuxer));
            let (index, right) = match other {
                Some(other) if stream.side() == Some(Side::Right) => (other.index, Some(stream.index)),
                Some(other) => (stream.index, Some(other.index)),
                // A track for one side without the other is played on both sides.
                None => (stream.index, stream.side().map(|_| stream.index)),
            };
            let channels = stream.channels.unwrap_or(0);
            tracks.push(AudioTrack {
                index,
                codec: stream.codec().to_owned(),
                language: stream.tag("language"),
                title: stream.tag("title"),
                channels,
                is_unlabelled: channels > GUESSED_CHANNELS_MAX && stream.channel_layout.is_none(),
                is_ambisonic: stream.channel_layout.as_deref().is_some_and(|layout| layout.starts_with("ambisonic")),
                downmix: stream.has_doubtful_bass_channel().then_some(Downmix::WithBassChannel),
                right,
                describes_video: stream.describes_video(),
                mending: None,
                is_sampled: false,
            });
        }
        tracks
    }
}

impl Stream {
    /// Returns true if the track is an audio description for blind viewers.
    ///
    /// Matroska and broadcasts have a flag for it. Most other files have only a name.
    pub(crate) fn describes_video(&self) -> bool {
        let describes = |name: String| {
            let letters: String = name.to_lowercase().chars().filter(|letter| letter.is_alphabetic()).collect();
            DESCRIPTION_NAMES.iter().any(|known| letters.contains(known)) || words(&name).any(|word| word == "AD")
        };
        self.has_disposition("visual_impaired")
            || self.has_disposition("descriptions")
            || self.names().into_iter().flatten().any(describes)
    }

    /// Returns true if ffmpeg would guess that one channel is for the bass. Recorders also name three microphones 2.1.
    fn has_doubtful_bass_channel(&self) -> bool {
        match self.channel_layout.as_deref() {
            Some(layout) => layout == "2.1",
            None => matches!(self.channels, Some(3 | 6..=GUESSED_CHANNELS_MAX)),
        }
    }

    /// The title, and the name of the handler, which many MP4 files have instead.
    pub(crate) fn names(&self) -> [Option<String>; 2] {
        ["title", "handler_name"].map(|tag| self.tag(tag))
    }

    /// The names without the words that distinguish two sides, such as `Left` or `L`, and without numbers.
    fn names_without_side(&self) -> [Option<String>; 2] {
        let is_side = |word: &&str| ["l", "r", "left", "right"].contains(&word.to_lowercase().as_str());
        self.names().map(|name| Some(words(&name?).filter(|word| !is_side(word)).collect()))
    }

    /// Returns true if the two streams are the sides of one track: both have one channel, and all their other
    /// properties are equal.
    ///
    /// Two compressed tracks in an AVI file or a file from a DVD are more likely two languages, which these formats
    /// cannot name.
    fn is_other_side_of(&self, other: &Self, demuxer: Demuxer) -> bool {
        let is_from_camera = matches!(demuxer, Demuxer::Mov | Demuxer::Mxf) || self.codec().starts_with("pcm_");
        let has_sides = match (self.side(), other.side()) {
            (Some(one), Some(another)) => one != another,
            (None, None) => is_from_camera,
            _ => false,
        };
        let properties = |stream: &Self| {
            let roles = ["comment", "hearing_impaired", "dub", "original", "karaoke"];
            let roles = roles.map(|role| stream.has_disposition(role));
            (
                stream.codec().to_owned(),
                stream.sample_rate.clone(),
                stream.tag("language"),
                stream.names_without_side(),
                roles,
            )
        };
        has_sides
            && [self, other].iter().all(|stream| stream.channels == Some(1) && !stream.describes_video())
            && properties(self) == properties(other)
    }

    fn side(&self) -> Option<Side> {
        // ffmpeg 5 and 7 print `1 channels (FL)`.
        match self.channel_layout.as_deref()?.rsplit(['(', ' ']).next()? {
            "FL)" | "FL" => Some(Side::Left),
            "FR)" | "FR" => Some(Side::Right),
            _ => None,
        }
    }
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|character: char| !character.is_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Audio tracks as (index, right side, describes video), from streams given as JSON fields.
    fn tracks(demuxer: Demuxer, streams: &[&str]) -> Vec<(u32, Option<u32>, bool)> {
        let stream = |(index, fields): (usize, &&str)| {
            format!(
                r#"{{"index": {index}, "codec_type": "audio", "codec_name": "aac", "sample_rate": "48000", {fields}}}"#
            )
        };
        let streams: Vec<String> = streams.iter().enumerate().map(stream).collect();
        let report: Report = serde_json::from_str(&format!(r#"{{"streams": [{}]}}"#, streams.join(","))).unwrap();
        report.audio_tracks(demuxer).iter().map(|track| (track.index, track.right, track.describes_video)).collect()
    }

    const MONO: &str = r#""channels": 1"#;
    const STEREO: &str = r#""channels": 2"#;
    const LEFT: &str = r#""channels": 1, "channel_layout": "1 channels (FL)""#;
    const RIGHT: &str = r#""channels": 1, "channel_layout": "1 channels (FR)""#;

    #[test]
    fn two_mono_tracks_of_a_camera_become_one_stereo_track() {
        assert_eq!(tracks(Demuxer::Mov, &[MONO, MONO]), [(0, Some(1), false)]);
        assert_eq!(tracks(Demuxer::Mxf, &[MONO; 4]), [(0, Some(1), false), (2, Some(3), false)]);
        assert_eq!(tracks(Demuxer::Mov, &[MONO; 3]), [(0, Some(1), false), (2, None, false)]);
        assert_eq!(tracks(Demuxer::Matroska, &[RIGHT, LEFT]), [(1, Some(0), false)]);
        assert_eq!(tracks(Demuxer::Mov, &[RIGHT]), [(0, Some(0), false)], "played on both sides");
        let named = |name: &str| format!(r#"{MONO}, "tags": {{"handler_name": "{name}"}}"#);
        for (left, right) in [("SoundHandler", "SoundHandler"), ("Mic L", "Mic R"), ("CH1", "CH2")] {
            assert_eq!(tracks(Demuxer::Mov, &[&named(left), &named(right)]), [(0, Some(1), false)], "{left}, {right}");
        }
    }

    #[test]
    fn different_mono_tracks_stay_separate() {
        let german = r#""channels": 1, "tags": {"language": "ger"}"#;
        let comment = r#""channels": 1, "disposition": {"comment": 1}"#;
        let interpreter = r#""channels": 1, "tags": {"handler_name": "Interpreter"}"#;
        for other in [german, comment, interpreter, STEREO, LEFT] {
            assert_eq!(tracks(Demuxer::Mov, &[MONO, other]).len(), 2, "{other}");
        }
        assert_eq!(tracks(Demuxer::Avi, &[MONO, MONO]).len(), 2);
    }

    #[test]
    fn audio_description_is_detected_by_flag_or_name_and_comes_last() {
        let flag = r#""channels": 2, "disposition": {"visual_impaired": 1, "default": 1}"#;
        assert_eq!(tracks(Demuxer::Matroska, &[flag, STEREO]), [(1, None, false), (0, None, true)]);
        let is_description = |tag: &str, name: &str| {
            let track = format!(r#"{STEREO}, "tags": {{"{tag}": "{name}"}}"#);
            tracks(Demuxer::Mov, &[&track]) == [(0, None, true)]
        };
        for name in ["English (Audio Description)", "Audiodeskription", "Deutsch [AD]", "音声解説"] {
            assert!(is_description("title", name) && is_description("handler_name", name), "{name}");
        }
        assert!(!is_description("title", "Adrian's commentary"));
    }
}
