//! The REST types of videos.

mod audience;
mod download;
mod requests;
pub mod work_timeline;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use self::audience::{Audience, Viewers};
pub use self::download::{DownloadChoice, DownloadQuality, QualityError, QualityQuery};
pub use self::requests::{
    DeleteQuery, EncodeTime, PosterQuery, PosterTime, RelatedQuery, ShowQuery, UploadQuery, VideoForm, VideoPatch,
    VideoQuery, VideoSort,
};
use super::{
    account::GroupName,
    caption::Caption,
    channel::ChannelName,
    collection::VideoHome,
    editing::{Cuts, VideoFiles},
    file_notice::FileNotice,
    hand_in::HandedIn,
    live::{Live, LiveCaptions},
    loan::{AttendanceNote, Loan},
    schema::Name,
    transcription::Transcription,
};
use crate::{CollectionId, Generation, VideoId};

/// Paths of the video API and of the media.
pub mod route {
    /// List or create videos.
    pub const VIDEOS: &str = "/api/v1/videos";
    /// One video.
    pub const VIDEO: &str = "/api/v1/videos/{id}";
    /// Bring a deleted video back.
    pub const RESTORE: &str = "/api/v1/videos/{id}/restore";
    /// Process a failed video again.
    pub const RETRY: &str = "/api/v1/videos/{id}/retry";
    /// Order the qualities that a video lacks.
    pub const ENCODING: &str = "/api/v1/videos/{id}/encoding";
    /// Server-sent events about one video.
    pub const EVENTS: &str = "/api/v1/videos/{id}/events";
    /// Videos that resemble one.
    pub const RELATED: &str = "/api/v1/videos/{id}/related";
    /// Choose the preview image.
    pub const CHOSEN_POSTER: &str = "/api/v1/videos/{id}/poster";
    /// The video as one file.
    pub const DOWNLOAD: &str = "/api/v1/videos/{id}/download";
    /// The file for podcast apps.
    pub const EPISODE: &str = "/api/v1/videos/{id}/podcast/{file}";
    /// The MPEG-DASH manifest.
    pub const DASH: &str = "/media/{id}/manifest.mpd";
    /// The HLS master playlist.
    pub const HLS: &str = "/media/{id}/master.m3u8";
    /// The preview image.
    pub const POSTER: &str = "/media/{id}/poster.jpg";
    /// Thumbnails for the timeline.
    pub const STORYBOARD: &str = "/media/{id}/storyboard.vtt";
    /// The sprite that the storyboard refers to.
    pub const STORYBOARD_SPRITE: &str = "/media/{id}/storyboard.jpg";
    /// The common prefix of all media paths.
    pub const MEDIA_PREFIX: &str = "/media/";
    /// Media playlists, init segments and segments.
    pub const MEDIA_FILE: &str = "/media/{id}/{generation}/{rendition}/{file}";
    /// Tells a cache if it may serve the segments of a generation.
    pub const MEDIA_ACCESS: &str = "/media/{id}/{generation}/access";
}

/// Maximum size of an uploaded preview image, in bytes.
pub const POSTER_BYTES_MAX: usize = 10 * 1024 * 1024;
/// Maximum length of a title, in characters.
pub const TITLE_CHARS_MAX: usize = 300;
/// Maximum length of a description, in characters.
pub const DESCRIPTION_CHARS_MAX: usize = 10_000;

/// The state of a video between upload and playback.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum VideoState {
    /// The video is being uploaded.
    Uploading,
    /// The video waits for a worker.
    Queued,
    /// The video is being analyzed and transcoded.
    Processing,
    /// The video can be played in every rendition. AV1 renditions, if enabled, may follow later.
    Ready,
    /// Processing has failed. `reason` has the cause, and `retry` may help.
    Failed,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// The cause of a failure, as a stable name that programs can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum FailureCause {
    /// The file is damaged, or has a format that the server does not support.
    File,
    /// Something else failed, so another attempt may succeed.
    // Also stands for causes that only a newer version knows.
    #[serde(other)]
    Server,
}

/// The audience that can find a video.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Visibility {
    /// Everybody can see the video in the list.
    Public,
    /// The video is not in the list, but everybody with its address can watch it.
    Unlisted,
    /// Everybody who is signed in can see the video in the list.
    Internal,
    /// Only the owner, administrators, and people and groups with whom it is shared can see the video.
    #[default]
    Private,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl Visibility {
    /// Returns true if the address of the video is not enough to watch it.
    pub fn is_restricted(self) -> bool {
        matches!(self, Self::Internal | Self::Private)
    }
}

/// One rendition of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Rendition {
    /// Named after the short side, such as `720p`. Audio renditions are named `audio-0` and so on.
    #[schema(example = "720p")]
    pub name: String,
    /// Width in pixels. 0 for audio.
    #[schema(example = 1280)]
    pub width: u32,
    /// Height in pixels. 0 for audio.
    #[schema(example = 720)]
    pub height: u32,
    /// The measured average bit rate, in bits per second.
    #[schema(example = 2_500_000)]
    pub bitrate_bps: u64,
    /// The codecs as defined by RFC 6381.
    #[schema(example = "avc1.64001f")]
    pub codecs: String,
}

/// The state of a video whose encoding waits for viewers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MissingQualities {
    /// True if viewers or a request have ordered the other qualities.
    pub ordered: bool,
    /// True if the one quality is encoded while people watch it. Otherwise, it has the frames of the original.
    pub on_request: bool,
}

/// The playback paths of a video on the web service.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Playback {
    /// The version that plays. Send it as `generation` with times, so that they stay right if the video is cut meanwhile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u32>)]
    pub generation: Option<Generation>,
    /// The MPEG-DASH manifest.
    pub dash: String,
    /// The HLS master playlist.
    pub hls: String,
    /// The origin of a cache or a CDN. Players should put it before the paths of segments, or before `dash` and `hls`. Absent
    /// without `--media-url`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub media_url: Option<String>,
    /// A JPEG preview image. Null until it exists. For a small one, add `&small=true`.
    pub poster: Option<String>,
    /// True if somebody chose the preview image. False if the service did.
    #[serde(default)]
    #[schema(required)]
    pub poster_chosen: bool,
    /// WebVTT thumbnails. Null until they exist.
    pub storyboard: Option<String>,
    /// The path to which a player reports what it has played.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub played: Option<String>,
    /// The live captions. Absent unless a broadcast plays that has them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<LiveCaptions>,
}

/// A video.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent fields of the API")]
pub struct Video {
    /// The video's id.
    pub id: VideoId,
    /// The value for `If-Match`, as in the header `ETag`. Lists have it only for the videos that you manage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etag: Option<String>,
    /// The title from the uploader, or the file's name without its extension.
    pub title: String,
    /// The description.
    pub description: String,
    /// The state.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: VideoState,
    /// True if the video can be played now.
    pub playable: bool,
    /// Present while the video has only one quality, because its encoding waits for viewers. It then has no storyboard and no slides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_qualities: Option<MissingQualities>,
    /// Null unless the video is a broadcast that has not ended. It becomes playable a few seconds after its start.
    #[serde(default)]
    #[schema(required)]
    pub live: Option<Live>,
    /// The progress of the processing, from 0 to 1.
    pub progress: f32,
    /// A rough estimate of the time until it is ready, while it waits or is processed. Later uploads can delay it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ready_in_minutes: Option<u32>,
    /// The reason for a failure, written for the uploader.
    pub reason: Option<String>,
    /// The cause of a failure, for programs that describe it in their own words. Null if it is unknown.
    #[serde(default)]
    pub cause: Option<FailureCause>,
    /// Duration in milliseconds. Null until the file has been analyzed.
    pub duration_ms: Option<u64>,
    /// Displayed width in pixels. Null until the file has been analyzed.
    pub width: Option<u32>,
    /// Displayed height in pixels. Null until the file has been analyzed.
    pub height: Option<u32>,
    /// The available renditions, best first. Empty until the video can be played.
    pub renditions: Vec<Rendition>,
    /// The playback paths. Null until the video can be played.
    pub playback: Option<Playback>,
    /// The path of the video as one file. Viewers get an MP4 file, and the people who manage an uncut video get its original.
    /// Null if there is no file for the caller.
    #[serde(default)]
    #[schema(required)]
    pub download: Option<String>,
    /// The files that the caller can choose from. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub download_choices: Vec<DownloadChoice>,
    /// True if everybody who may download the video can have its original, unless it is cut.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub offer_original: bool,
    /// False if only the people who manage the video may download it.
    #[serde(default = "downloads_are_allowed")]
    #[schema(required)]
    pub allow_download: bool,
    /// True if all discussions of the video are on. A collection can also turn on its own.
    #[serde(default)]
    #[schema(required)]
    pub allow_comments: bool,
    /// True if visitors read the comments that were written for them. The site has to allow this, too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public_comments: bool,
    /// Facts about the uploaded file. Empty if the caller may not manage the video.
    #[serde(default)]
    #[schema(required)]
    pub notices: Vec<FileNotice>,
    /// The captions, sorted by language tag.
    #[serde(default)]
    #[schema(required)]
    pub captions: Vec<Caption>,
    /// Audio descriptions as text: they say what the video shows, for people who cannot see it. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub descriptions: Vec<Caption>,
    /// The work on the automatic captions. Null if there has been none, or if it was cancelled.
    #[serde(default)]
    #[schema(required)]
    pub transcription: Option<Transcription>,
    /// The number of slides that viewers get. Absent if there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slide_count: Option<u32>,
    /// True if the slides are hidden from everybody.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub slides_hidden: bool,
    /// The id that it had on the platform from which it was imported. Absent if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_id: Option<String>,
    /// The chapters, from the time stamps in the description, or else from the file. Empty if there are none.
    #[serde(default)]
    #[schema(required)]
    pub chapters: Vec<Chapter>,
    /// The cuts. Null if the video has none.
    #[serde(default)]
    #[schema(required)]
    pub cuts: Option<Cuts>,
    /// The current and the former files. Null if the caller may not manage the video.
    #[serde(default)]
    #[schema(required)]
    pub files: Option<VideoFiles>,
    /// The audience that can find the video.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub visibility: Visibility,
    /// The name of the person who uploaded the video. Null if it is unknown, and for viewers who are not signed in.
    #[serde(default)]
    #[schema(required)]
    pub owner: Option<String>,
    /// The channel of the owner. Null if the owner has none, or if the video is not in it.
    #[serde(default)]
    #[schema(required)]
    pub channel: Option<ChannelName>,
    /// The people and groups with whom a private video is shared. Null if the caller may not manage the video.
    #[serde(default)]
    #[schema(required)]
    pub shared_with: Option<SharedWith>,
    /// Everybody who can watch the video, and why. Absent if it is deleted, or if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audience: Option<Audience>,
    /// True if the caller may change and delete the video.
    #[serde(default)]
    #[schema(required)]
    pub can_manage: bool,
    /// The time at which the upload began.
    pub created_at: Timestamp,
    /// The time at which its widest audience could first watch it. This is `created_at`, unless the video was scheduled,
    /// released or shown to a wider audience later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub published_at: Option<Timestamp>,
    /// The number of views. Absent unless the site shows view counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub views: Option<u64>,
    /// The time at which the video was deleted. It can be restored for 30 days.
    #[serde(default)]
    #[schema(required)]
    pub deleted_at: Option<Timestamp>,
    /// True if an administrator has deleted it after a report. Only administrators can restore it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_taken_down: bool,
    /// Size of the original file in bytes.
    pub original_bytes: u64,
    /// The position at which the caller stopped watching. Only `GET /api/v1/videos/{id}` and the list of a collection's
    /// videos return it; otherwise null.
    #[serde(default)]
    #[schema(required)]
    pub position_ms: Option<u64>,
    /// The home of the video. Everybody who may watch that collection may watch the video. Null if there is none, and unless
    /// the caller manages the collection, finds it in lists, or came through it.
    #[serde(default)]
    #[schema(required)]
    pub collection: Option<CollectionId>,
    /// The title and the audience of the home. Null if `collection` is, unless the caller manages the video.
    #[serde(default)]
    #[schema(required)]
    pub home: Option<VideoHome>,
    /// The loan through which the caller watches: the one to the collection that they came through, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loan: Option<Loan>,
    /// All loans of the video. Absent if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub loans: Vec<Loan>,
    /// True for a shortcut that a part of the collection's audience does not see. Only the list of a collection's videos
    /// returns it, to people who manage the collection.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hidden_from_audience: bool,
    /// The collection that records what the caller watches: the one of `loan`, or else the home.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attendance: Option<AttendanceNote>,
    /// True if the home of the video records what the caller watches. Tell them so before you report it. `attendance` also
    /// covers loans.
    #[serde(default)]
    #[schema(required)]
    pub takes_attendance: bool,
    /// The tags.
    #[serde(default)]
    #[schema(required)]
    pub tags: Vec<String>,
    /// The time of the recording, from the file, its name or an edit. Null if it is unknown.
    #[serde(default)]
    #[schema(required)]
    pub recorded_at: Option<Timestamp>,
    /// Until this time, only the owner, the editors of its home and administrators can watch the video.
    #[serde(default)]
    #[schema(required)]
    pub available_from: Option<Timestamp>,
    /// From this time, only the owner, the editors of its home and administrators can watch the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_until: Option<Timestamp>,
    /// Null unless the video arrived through a hand-in link and the caller manages it.
    #[serde(default)]
    #[schema(required)]
    pub hand_in: Option<HandedIn>,
    /// True if the video arrived through a hand-in link. Its owner is then not its author.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_handed_in: bool,
    /// True if no web service can write automatic captions now. Absent unless the caller manages the video.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub speech_is_off: bool,
    /// True if the caller may give the video to somebody else, and delete it permanently.
    #[serde(default)]
    #[schema(required)]
    pub can_own: bool,
    /// With `can_own`: true if the caller is its owner, or if it has none. False for an administrator of other people's work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_own: Option<bool>,
    /// True if the video is among the caller's saved ones. Only `GET /api/v1/videos/{id}` returns it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved: Option<bool>,
    /// A video that has the same file, and that the caller finds in lists. Only `POST /api/v1/videos` returns it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duplicate_of: Option<VideoId>,
}

/// Servers without the field always allow downloads.
fn downloads_are_allowed() -> bool {
    true
}

/// A chapter of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Chapter {
    /// The start, in milliseconds.
    pub start_ms: u64,
    /// The title.
    pub title: String,
}

/// The people and groups with whom a private video is shared.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SharedWith {
    /// User names.
    #[serde(default)]
    #[schema(value_type = Vec<Name>, max_items = 200, default = json!([]))]
    pub users: Vec<String>,
    /// Names of groups.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 200, default = json!([]))]
    pub groups: Vec<String>,
}

/// The data of a `video` event.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct VideoEvent {
    /// The current state of the video.
    pub video: Video,
    /// The reason why processing waits, in words.
    #[schema(required)]
    pub waiting_for: Option<String>,
}
