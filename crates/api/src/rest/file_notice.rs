//! Facts about an uploaded file that its owner should know.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The kinds of notices. They are texts, so that later versions can add more.
pub mod kind {
    /// The original says where it was recorded.
    pub const LOCATION: &str = "location";
    /// The file has subtitles that consist of pictures, as on DVDs. They are not shown.
    pub const PICTURE_SUBTITLES: &str = "picture-subtitles";
    /// The file has a text track that cannot be read.
    pub const UNREADABLE_SUBTITLES: &str = "unreadable-subtitles";
    /// The video track contains television captions, which the page and the search do not have.
    pub const BROADCAST_CAPTIONS: &str = "broadcast-captions";
    /// The file is a 360° video. It plays as a flat one.
    pub const SPHERICAL: &str = "spherical";
    /// The file has several video tracks. Only one plays.
    pub const VIDEO_TRACK_LEFT_OUT: &str = "video-track-left-out";
    /// An audio track cannot be read, or the file has too many.
    pub const AUDIO_TRACK_LEFT_OUT: &str = "audio-track-left-out";
    /// The file has far more frames per second than viewers get, as slow motion has.
    pub const HIGH_FRAME_RATE: &str = "high-frame-rate";
    /// The picture is interlaced, but the file does not say so. Moving edges have stripes.
    pub const INTERLACED: &str = "interlaced";
    /// A track has many channels without names. Only the first two play.
    pub const CHANNELS_LEFT_OUT: &str = "channels-left-out";
    /// A voice is very quiet, but other parts are too loud for a mending.
    pub const SOUND_PARTLY_QUIET: &str = "sound-partly-quiet";
    /// A part of the sound is on one side only, or in opposite phase.
    pub const SOUND_PARTLY_ONE_SIDED: &str = "sound-partly-one-sided";
    /// One side has a loud, steady signal, such as timecode.
    pub const SOUND_DROWNED: &str = "sound-drowned";
    /// The recording was very quiet, and plays louder.
    pub const SOUND_RAISED: &str = "sound-raised";
    /// The sound was on one side or in opposite phase, and plays on both sides.
    pub const SOUND_CENTRED: &str = "sound-centred";
    /// The first audio track has only hum or hiss, and another one plays first.
    pub const SOUND_TRACK_CHANGED: &str = "sound-track-changed";
    /// The kinds that tell of mended sound.
    pub const MENDED_SOUND: [&str; 3] = [SOUND_RAISED, SOUND_CENTRED, SOUND_TRACK_CHANGED];
    /// Somebody has undone the mending.
    pub const SOUND_AS_RECORDED: &str = "sound-as-recorded";
    /// Somebody has asked for the other sound, which does not play yet.
    pub const SOUND_PENDING: &str = "sound-pending";
    /// A recovery had to guess the file or the cuts. The video is withheld until somebody sets `released`.
    pub const RECOVERED: &str = "recovered";
    /// People have gained access while a cut or a new file is pending. They wait for the new version.
    pub const WAITING: &str = "waiting";
    /// A cut or a new file has failed. New viewers wait until it succeeds, or somebody discards it.
    pub const FAILED_EDIT: &str = "failed-edit";
    /// The upload of a new file has failed. New viewers wait until another one succeeds, or somebody discards it.
    pub const MISSED_FILE: &str = "missed-file";
    /// A limit or a fault has ended the broadcast.
    pub const STOPPED: &str = "stopped";
    /// The storage has lost the uploaded file.
    pub const LOST_ORIGINAL: &str = "lost-original";
    /// The storage has lost captions or the chosen poster.
    pub const LOST_ADDITION: &str = "lost-addition";
    /// A guest link has a password, but everybody can watch without that link.
    pub const PASSWORD_BYPASSED: &str = "password-bypassed";
}

/// A fact about the uploaded file that its owner should know, such as a part that viewers do not get.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FileNotice {
    /// `location`, `picture-subtitles`, `unreadable-subtitles`, `broadcast-captions`, `spherical`, `recovered`, `waiting`,
    /// `failed-edit`, `missed-file`, `stopped`, `video-track-left-out`, `audio-track-left-out`, `high-frame-rate`, `sound-raised`,
    /// `sound-centred`, `sound-track-changed`, `sound-as-recorded`, `sound-pending`, `sound-partly-quiet`,
    /// `sound-partly-one-sided`, `sound-drowned`, `channels-left-out`, `interlaced`, `password-bypassed`,
    /// `lost-original` or `lost-addition`. Later versions may add more.
    #[schema(example = "location")]
    pub kind: String,
    /// The fact and the next step, in English.
    pub message: String,
    /// The time in the video at which the trouble begins, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_ms: Option<u64>,
}

impl FileNotice {
    /// A notice without a time.
    pub fn new(kind: &str, message: &str) -> Self {
        Self { kind: kind.to_owned(), message: message.to_owned(), at_ms: None }
    }
}
