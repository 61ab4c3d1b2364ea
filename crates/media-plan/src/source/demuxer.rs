//! The containers that we accept.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The accepted containers, each with one of ffmpeg's demuxers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Demuxer {
    /// MP4, `QuickTime`, 3GP.
    Mov,
    /// Matroska and `WebM`.
    Matroska,
    /// MPEG transport stream.
    MpegTs,
    /// MPEG program stream (VOB).
    MpegPs,
    /// Audio Video Interleave.
    Avi,
    /// Flash video.
    Flv,
    /// Ogg.
    Ogg,
    /// Windows Media.
    Asf,
    /// MPEG audio, layers II and III.
    Mp3,
    /// Waveform audio.
    Wav,
    /// Free Lossless Audio Codec.
    Flac,
    /// AAC in ADTS.
    Aac,
    /// Material Exchange Format, used by broadcasters and their cameras.
    Mxf,
    /// Raw DV, as recorded on tape.
    Dv,
    /// Animated GIF.
    Gif,
    /// Animated PNG.
    Apng,
    /// Adaptive Multi-Rate speech, recorded by telephones.
    Amr,
    /// Audio Interchange File Format.
    Aiff,
    /// Apple's Core Audio Format.
    Caf,
}

impl Demuxer {
    /// The name for ffmpeg's `-f`.
    pub fn ffmpeg_name(self) -> &'static str {
        match self {
            Self::Mov => "mov",
            Self::Matroska => "matroska",
            Self::MpegTs => "mpegts",
            Self::MpegPs => "mpeg",
            Self::Avi => "avi",
            Self::Flv => "flv",
            Self::Ogg => "ogg",
            Self::Asf => "asf",
            Self::Mp3 => "mp3",
            Self::Wav => "wav",
            Self::Flac => "flac",
            Self::Aac => "aac",
            Self::Mxf => "mxf",
            Self::Dv => "dv",
            Self::Gif => "gif",
            Self::Apng => "apng",
            Self::Amr => "amr",
            Self::Aiff => "aiff",
            Self::Caf => "caf",
        }
    }

    /// The names for ffmpeg's `-format_whitelist`: all names of the demuxer.
    pub fn whitelist(self) -> &'static str {
        match self {
            Self::Mov => "mov,mp4,m4a,3gp,3g2,mj2",
            Self::Matroska => "matroska,webm",
            other => other.ffmpeg_name(),
        }
    }

    /// How far before a chunk the first attempt to read it seeks.
    ///
    /// Containers with an index seek to the keyframe before that time. In the others, a seek can land anywhere and
    /// decoding starts at the next keyframe. So they need the length of a long group of pictures.
    pub fn preroll_seconds(self) -> f64 {
        if self.has_index() { 2.0 } else { 12.0 }
    }

    /// Returns true if a seek can be expected to find the keyframe before its target.
    pub fn has_index(self) -> bool {
        !matches!(self, Self::MpegTs | Self::MpegPs | Self::Flv | Self::Ogg | Self::Asf | Self::Mxf)
    }

    /// Returns true for broadcasts, in which each programme has its own size, and its own shape of pixels.
    pub fn may_change_programme(self) -> bool {
        matches!(self, Self::MpegTs | Self::MpegPs)
    }

    /// Returns true if frames in this video codec may change their size and shape, as in recordings by browsers: the
    /// picture of a call grows, and phones are turned.
    pub fn may_change_size(self, codec: &str) -> bool {
        matches!(self, Self::Matroska | Self::Mov) && matches!(codec, "vp8" | "vp9" | "av1" | "h264" | "hevc")
    }
}

impl fmt::Display for Demuxer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Mov => "an MP4 or QuickTime video",
            Self::Matroska => "a Matroska or WebM video",
            Self::MpegTs => "an MPEG transport stream",
            Self::MpegPs => "an MPEG program stream",
            Self::Avi => "an AVI video",
            Self::Flv => "a Flash video",
            Self::Ogg => "an Ogg video",
            Self::Asf => "a Windows Media video",
            Self::Mp3 => "an MP3 file",
            Self::Wav => "a WAV file",
            Self::Flac => "a FLAC file",
            Self::Aac => "an AAC file",
            Self::Mxf => "an MXF video",
            Self::Dv => "a DV video",
            Self::Gif => "an animated GIF",
            Self::Apng => "an animated PNG",
            Self::Amr => "an AMR recording",
            Self::Aiff => "an AIFF file",
            Self::Caf => "a CAF file",
        })
    }
}
