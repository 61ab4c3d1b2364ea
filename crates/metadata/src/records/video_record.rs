//! The record of a video.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobKey, CollectionId, Generation, LinkId, UnknownFields, UserId, VideoId, clock, keeps_unknown_fields,
    rest::{
        file_notice::FileNotice,
        library::HASHED_PART_BYTES,
        video::{Chapter, FailureCause, Rendition, VideoState, Visibility},
    },
};

use super::{CaptionRecord, CutsRecord, FormerFileRecord, TranscriptionRecord, title_of_file};

/// The length in bytes of each part of an original except the last one.
pub const PART_BYTES: u64 = HASHED_PART_BYTES;

/// The record of a video.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct VideoRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: VideoId,
    /// The title that viewers see.
    pub title: String,
    /// The description that viewers see.
    pub description: String,
    /// Controls who can find it.
    pub visibility: Visibility,
    pub state: VideoState,
    /// The reason why it failed.
    #[serde(default)]
    pub reason: Option<String>,
    /// The cause of the failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<FailureCause>,
    /// The start of the upload.
    pub created_at: Timestamp,
    /// The uploaded file.
    pub original: Original,
    /// The file that replaces the original as soon as it is encoded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replacement: Option<Original>,
    /// The files that were replaced, the latest last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_files: Vec<FormerFileRecord>,
    /// The cuts of the original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cuts: Option<CutsRecord>,
    /// If it is set, this record only receives the replacement for that video, and ends with the upload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<VideoId>,
    /// The current generation, complete or in progress; 0 before the first one.
    pub generation: Generation,
    /// A number that new generations must exceed, because a video can return to an earlier one. It is set from the first cut
    /// or replacement on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_generation: Option<Generation>,
    /// The generation that plays.
    #[serde(default)]
    pub published: Option<Published>,
    /// Uploaded and automatic captions, which are independent of the generation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<CaptionRecord>,
    /// The latest transcription.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transcription: Option<TranscriptionRecord>,
    /// The name of the poster that somebody chose. Without one, viewers see the poster of the generation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chosen_poster: Option<String>,
    /// The people who may watch and manage it.
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
    /// True if only the people who manage it may download it. Older versions would drop a field of `access`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub downloads_off: bool,
    /// The links with which people without an account can watch it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkRecord>,
    /// Its home. The collection may have been deleted, and then grants nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// The time of the recording.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_at: Option<Timestamp>,
    /// The time until which it is withheld.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_from: Option<Timestamp>,
    /// Its origin, if it arrived through a hand-in link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hand_in: Option<HandIn>,
    /// The time at which it was deleted. It can be restored until the janitor removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_at: Option<Timestamp>,
    /// The process that is receiving the upload.
    #[serde(default, rename = "uploader")]
    pub receiving_process: Option<String>,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(VideoRecord, Published);

/// The people who may watch and manage a video or a collection, in addition to those that its visibility admits.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoAccess {
    /// The person who uploaded it. Without an owner, it belongs to the administrators.
    #[serde(default)]
    pub owner: Option<UserId>,
    /// The people with whom it is shared.
    #[serde(default)]
    pub users: Vec<UserId>,
    /// The groups with which it is shared.
    #[serde(default)]
    pub groups: Vec<String>,
    /// Grows whenever fewer people may watch it than before. Earlier playback grants then stop working.
    #[serde(default)]
    pub epoch: u32,
}

impl VideoAccess {
    /// Returns true for videos from the time before accounts.
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// The origin of a video that arrived through a hand-in link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandIn {
    pub link: LinkId,
    /// The announced size of the file. It counts against the link's quota from the first byte.
    pub len_bytes: u64,
    /// The name of the sender.
    pub from: Option<String>,
    /// The sender, if they were signed in.
    pub sender: Option<UserId>,
    pub is_released: bool,
}

/// A link with which people without an account can watch a video or a collection, or hand in videos.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkRecord {
    pub id: LinkId,
    /// The secret in its address.
    pub token: String,
    /// A name for the owner of the video.
    #[serde(default)]
    pub name: Option<String>,
    /// The hash of the password, if it needs one.
    #[serde(default)]
    pub password_hash: Option<String>,
    /// True if the original can be downloaded with it.
    #[serde(default)]
    pub download: bool,
    /// The time at which it expires.
    #[serde(default)]
    pub expires_at: Option<Timestamp>,
    /// The time at which it was created.
    pub created_at: Timestamp,
    /// The person who created it.
    #[serde(default)]
    pub created_by: Option<UserId>,
    /// The time at which somebody ended it.
    #[serde(default)]
    pub ended_at: Option<Timestamp>,
    /// For a hand-in link, the maximum size of all its files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quota_bytes: Option<u64>,
}

impl LinkRecord {
    /// Returns true if the link works at this time.
    pub fn is_live(&self, now: Timestamp) -> bool {
        self.ended_at.is_none() && self.expires_at.is_none_or(|expires_at| expires_at > now)
    }
}

/// Finds the video of a share link. Its key contains the hash of the link's token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkTarget {
    /// The version of this shape.
    pub v: u32,
    pub video_id: VideoId,
}

/// The uploaded file, which is stored in parts of [`PART_BYTES`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Original {
    pub len_bytes: u64,
    /// The file name that the client sent. It is used for downloads, never as a path.
    pub file_name: String,
    /// For a replacement, the id of its upload. The keys of its parts have this id instead of the video's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upload: Option<VideoId>,
}

impl Original {
    /// The id in the keys of its parts, if it belongs to this video.
    pub fn id(&self, video: VideoId) -> VideoId {
        self.upload.unwrap_or(video)
    }

    /// The number of parts.
    pub fn parts(&self) -> u64 {
        self.len_bytes.div_ceil(PART_BYTES)
    }
}

/// A generation that plays.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Published {
    pub generation: Generation,
    pub duration_ms: u64,
    /// The displayed width in pixels.
    pub width: u32,
    /// The displayed height in pixels.
    pub height: u32,
    /// The renditions: video from best to worst, then audio.
    pub renditions: Vec<Rendition>,
    /// True if there is a poster.
    pub poster: bool,
    /// True if there are preview thumbnails.
    pub storyboard: bool,
    /// The embedded captions of the file.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<CaptionRecord>,
    /// The chapters of the file.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<Chapter>,
    /// Facts about the file that its owner should know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<FileNotice>,
    /// For a cut generation, the size of its download.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub download_bytes: Option<u64>,
    /// The time since which it plays, while later parts are still being encoded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub growing_since: Option<Timestamp>,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

impl VideoRecord {
    /// The record of a video that is being uploaded.
    pub fn uploading(id: VideoId, owner: Option<UserId>, file_name: &str) -> Self {
        Self {
            v: 1,
            id,
            title: title_of_file(file_name).into_string(),
            description: String::new(),
            visibility: Visibility::default(),
            state: VideoState::Uploading,
            reason: None,
            cause: None,
            created_at: clock::now(),
            original: Original { len_bytes: 0, file_name: file_name.chars().take(255).collect(), upload: None },
            replacement: None,
            former_files: Vec::new(),
            cuts: None,
            replaces: None,
            generation: Generation::new(0),
            last_generation: None,
            published: None,
            captions: Vec::new(),
            transcription: None,
            chosen_poster: None,
            access: VideoAccess { owner, ..VideoAccess::default() },
            downloads_off: false,
            links: Vec::new(),
            collection: None,
            tags: Vec::new(),
            recorded_at: None,
            available_from: None,
            hand_in: None,
            deleted_at: None,
            receiving_process: None,
            rest: UnknownFields::new(),
        }
    }

    /// The time until which only the people in charge of it may watch it, whatever its audience and its links are.
    pub fn withheld_until(&self) -> Option<Timestamp> {
        if self.is_unreleased() { Some(Timestamp::MAX) } else { self.available_from }
    }

    /// Returns true if only the people in charge of it may watch it now.
    pub fn is_withheld(&self) -> bool {
        self.withheld_until().is_some_and(|until| until > clock::now())
    }

    /// Returns true if it was handed in, and waits for its release.
    pub fn is_unreleased(&self) -> bool {
        self.hand_in.as_ref().is_some_and(|hand_in| !hand_in.is_released)
    }

    /// The published generation if it differs from this one. It is replaced when this one is complete, and stays if
    /// this one fails.
    pub fn published_other_than(&self, generation: Generation) -> Option<&Published> {
        self.published.as_ref().filter(|published| published.generation != generation)
    }

    /// The key of the part of the original that begins at `part * PART_BYTES`.
    pub fn original_part(id: VideoId, part: u64) -> BlobKey {
        key(&format!("v/{id}/0/original-{part:06}"))
    }

    /// The key of the bytes after the last full part of an unfinished original, as written by one request.
    pub fn original_tail(id: VideoId, token: u64) -> BlobKey {
        key(&format!("v/{id}/0/tail-{token:06}"))
    }

    /// The key of a rendition's file: an init segment or a segment.
    ///
    /// `None` if a name is not valid in a key. Only names from a request's path can be invalid.
    pub fn media_file(id: VideoId, generation: Generation, rendition: &str, file: &str) -> Option<BlobKey> {
        format!("v/{id}/{generation}/{rendition}/{file}").parse().ok()
    }

    /// The video, the generation and the rest of a blob's key.
    pub fn split_blob_key(key: &BlobKey) -> Option<(VideoId, Generation, &str)> {
        let (id, rest) = key.as_str().strip_prefix("v/")?.split_once('/')?;
        let (generation, file) = rest.split_once('/')?;
        Some((id.parse().ok()?, Generation::new(generation.parse().ok()?), file))
    }

    /// The key of an image file of a generation: poster or storyboard.
    pub fn still_file(id: VideoId, generation: Generation, file: &'static str) -> BlobKey {
        key(&format!("v/{id}/{generation}/{file}"))
    }
}

fn key(text: &str) -> BlobKey {
    text.parse().expect("made of an id, numbers and plain names, which fit the grammar of keys")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn storage_nodes_recognise_the_parts_of_uploads() {
        let id = VideoId::generate();
        assert!(VideoRecord::original_part(id, 3).is_of_upload() && VideoRecord::original_tail(id, 1).is_of_upload());
        assert!(!VideoRecord::media_file(id, Generation::new(1), "720p", "init.mp4").unwrap().is_of_upload());
    }

    #[test]
    fn growing_generation_does_not_replace_itself() {
        let published = json!({"generation": 2, "duration_ms": 1, "width": 640, "height": 360, "renditions": [],
            "poster": true, "storyboard": true, "growing_since": "2026-01-02T03:04:05Z"});
        let video: VideoRecord = serde_json::from_value(json!({"v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": "t",
            "description": "", "visibility": "public", "state": "processing", "created_at": "2026-01-02T03:04:05Z",
            "original": {"len_bytes": 1, "file_name": "a.mp4"}, "generation": 2, "published": published}))
        .unwrap();
        assert_eq!(video.published_other_than(Generation::new(2)), None);
        assert!(video.published_other_than(Generation::new(3)).is_some());
    }
}
