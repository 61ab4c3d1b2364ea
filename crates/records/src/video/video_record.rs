//! The record of a video.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobKey, CollectionId, Generation, LinkId, ProblemType, Refusal, UnknownFields, UserId, VideoId,
    keeps_unknown_fields,
    rest::{
        file_notice::FileNotice,
        library::HASHED_PART_BYTES,
        video::{Chapter, Rendition, Visibility},
    },
};

use crate::{
    Availability, CaptionRecord, Deferred, Event, ImportRecord, LoanRecord, Media,
    audience::{Debut, FormerAudience},
    title_of_file,
};

/// The length in bytes of each part of an original except the last one.
pub const PART_BYTES: u64 = HASHED_PART_BYTES;

/// The record of a video.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
#[expect(clippy::struct_excessive_bools, reason = "the switches of a video are independent")]
pub struct VideoRecord {
    /// The version of this shape.
    pub v: u32,
    /// After the upload, only [`Self::apply`] changes it.
    #[serde(flatten)]
    media: Media,
    /// The title that viewers see.
    pub title: String,
    /// Controls who can find it.
    pub visibility: Visibility,
    /// The start of the upload.
    pub created_at: Timestamp,
    /// If it is set, this record only receives the replacement for that video, and ends with the upload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<VideoId>,
    /// The people who may watch and manage it.
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
    /// True if only the people who manage it may download it. Older versions would drop a field of `access`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub downloads_off: bool,
    /// The original that viewers may download, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offered_file: Option<VideoId>,
    /// True if it has no owner, and somebody has chosen its audience. Releases before 0.7.0 published uploads by themselves.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_audience_chosen: bool,
    /// True if all its discussions are on.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_comments: bool,
    /// True if visitors read the comments that were written for them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public_comments: bool,
    /// The links with which people without an account can watch it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkRecord>,
    /// Its home. The collection may have been deleted, and then grants nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// The other collections whose audience may watch it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub loans: Vec<LoanRecord>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// The time of the recording.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_at: Option<Timestamp>,
    /// True if somebody has edited that time. Otherwise, it comes from the file.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_time_chosen: bool,
    /// The time until which it is withheld.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_from: Option<Timestamp>,
    /// The time from which it is withheld again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_until: Option<Timestamp>,
    /// Its origin, if it arrived through a hand-in link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hand_in: Option<HandIn>,
    /// Set if its upload asked to wait for a release. A hand-in has its own mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_released: Option<bool>,
    /// The beginning of its widest audience so far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub debut: Option<Debut>,
    /// Set if somebody has decided if it is in its owner's channel, or if it has had another owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channel: Option<bool>,
    /// The people who have kept their rights since its pending edit began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_audience: Option<FormerAudience>,
    /// The running uploads of a new file for it. An empty list means that the last one has failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_files: Option<Vec<VideoId>>,
    /// True while it is uploaded as a part of an import.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_bulk: bool,
    /// Set if it belongs to a row of an imported table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub import: Option<Box<ImportRecord>>,
    /// The process that is receiving the upload.
    #[serde(default, rename = "uploader")]
    pub receiving_process: Option<String>,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(VideoRecord, Published);

impl std::ops::Deref for VideoRecord {
    type Target = Media;

    fn deref(&self) -> &Media {
        &self.media
    }
}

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
    /// The name of the link. The video keeps it when it moves, and when the link is gone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
    pub is_released: bool,
    /// The title that the sender gave it. Editors can change that of the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The name of the sender's file. Editors can replace that of the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_name: Option<String>,
}

/// A link with which people without an account can watch a video, a collection or a stream, or hand in videos.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent settings")]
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
    /// True if the video can be downloaded with it.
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
    /// For a hand-in link, true if its videos begin with downloads off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub downloads_off: bool,
    /// For a hand-in link, true if the audience finds it in the collection.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_listed: bool,
    /// For a hand-in link, the time of its last reminder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminded_at: Option<Timestamp>,
    /// For a link of a stream, true if it covers more than one broadcast.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all_broadcasts: bool,
    /// For a link of a stream, the last broadcast that got a copy of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broadcast: Option<VideoId>,
}

impl LinkRecord {
    /// Returns true if this link of a stream covers the next broadcast.
    pub fn awaits_broadcast(&self) -> bool {
        self.all_broadcasts || self.broadcast.is_none()
    }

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
    /// True if somebody has undone the mending of its sound.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_sound: bool,
    /// True if watching an earlier file does not count for this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub watch_again: bool,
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
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts of a stored record")]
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
    /// True if new players get the early renditions meanwhile.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_early: bool,
    /// True if the segments of the first rendition are stored as excerpts of the original.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_excerpts: bool,
    /// Set while its ladder waits for viewers, or is being added.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deferred: Option<Deferred>,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

impl VideoRecord {
    /// The record of a video that is being uploaded.
    pub fn uploading(id: VideoId, owner: Option<UserId>, file_name: &str, now: Timestamp) -> Self {
        let original = Original {
            len_bytes: 0,
            file_name: file_name.chars().take(255).collect(),
            upload: None,
            keeps_sound: false,
            watch_again: false,
        };
        Self {
            v: 1,
            media: Media::uploading(id, original),
            title: title_of_file(file_name).into_string(),
            visibility: Visibility::default(),
            created_at: now,
            replaces: None,
            access: VideoAccess { owner, ..VideoAccess::default() },
            downloads_off: false,
            offered_file: None,
            is_audience_chosen: owner.is_none(),
            allow_comments: false,
            public_comments: false,
            links: Vec::new(),
            collection: None,
            loans: Vec::new(),
            tags: Vec::new(),
            recorded_at: None,
            is_time_chosen: false,
            available_from: None,
            available_until: None,
            hand_in: None,
            is_released: None,
            debut: None,
            in_channel: None,
            former_audience: None,
            expected_files: None,
            is_bulk: false,
            import: None,
            receiving_process: None,
            rest: UnknownFields::new(),
        }
    }

    /// Returns true if somebody has offered its present original to viewers.
    pub fn offers_original(&self) -> bool {
        self.offered_file == Some(self.file_id())
    }

    /// The time until which only the people in charge of it may watch it, whatever its audience and its links are.
    pub fn withheld_until(&self) -> Option<Timestamp> {
        if self.awaits_release() { Some(Timestamp::MAX) } else { self.available_from }
    }

    /// Returns true if only the people in charge of it may watch it now.
    pub fn is_withheld(&self, now: Timestamp) -> bool {
        !self.availability().contains(now)
    }

    /// Returns true if it has been released, and its start has come. It may have ended since.
    pub fn has_started(&self, now: Timestamp) -> bool {
        self.withheld_until().is_none_or(|until| until <= now)
    }

    /// The time in which it is not withheld.
    pub fn availability(&self) -> Availability {
        Availability { from: self.withheld_until(), until: self.available_until }
    }

    /// Refuses an end that leaves no time to watch it.
    pub fn check_times(&self) -> Result<(), Refusal> {
        if self.available_from.zip(self.available_until).is_some_and(|(from, until)| until <= from) {
            return Err(Refusal::new(ProblemType::Unprocessable, "`available_until` must be after `available_from`."));
        }
        Ok(())
    }

    /// Its loan to this collection.
    pub fn loan_to(&self, collection: CollectionId) -> Option<&LoanRecord> {
        self.loans.iter().find(|loan| loan.collection == collection)
    }

    /// Returns true if it is withheld until somebody releases it.
    pub fn awaits_release(&self) -> bool {
        self.is_draft() || self.is_unreleased() || self.needs_review
    }

    /// Returns true if its maker wants to see it first, and has not released it.
    pub fn is_draft(&self) -> bool {
        self.is_released == Some(false)
    }

    /// Returns true if it was handed in, and waits for its release.
    pub fn is_unreleased(&self) -> bool {
        self.hand_in.as_ref().is_some_and(|hand_in| !hand_in.is_released)
    }

    /// Returns true if a collection may ask its audience to watch it. Nobody has to watch a hand-in, even after its release.
    pub fn can_be_lesson(&self) -> bool {
        self.hand_in.is_none()
    }

    /// The person who has handed it in, and so may watch it. That ends if somebody replaces the file. A recovered
    /// video waits for its review even for them.
    pub fn watching_sender(&self) -> Option<UserId> {
        self.hand_in.as_ref()?.sender.filter(|_| !self.needs_review && self.original.upload.is_none())
    }

    /// Makes this upload the replacement for the file of another video.
    pub fn set_replaced(&mut self, video: Option<VideoId>, watch_again: bool) {
        self.replaces = video;
        self.media.original.watch_again = watch_again && video.is_some();
    }

    /// Changes its media. A refused event changes nothing.
    pub fn apply(&mut self, event: Event<'_>, now: Timestamp) -> Result<(), Refusal> {
        let expected_files = self.files_expected_after(&event);
        self.media = self.media.clone().after(event, now)?;
        self.expected_files = expected_files;
        Ok(())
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

    /// The number, if the blob is a part of an original.
    pub fn part_number(key: &BlobKey) -> Option<u64> {
        key.as_str().split_once("/0/original-")?.1.parse().ok()
    }

    /// The key of an image file of a generation: poster or storyboard.
    pub fn still_file(id: VideoId, generation: Generation, file: &'static str) -> BlobKey {
        key(&format!("v/{id}/{generation}/{file}"))
    }
}

pub(crate) fn key(text: &str) -> BlobKey {
    text.parse().expect("made of an id, numbers and plain names, which fit the grammar of keys")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn storage_nodes_recognise_the_parts_of_uploads() {
        let id = VideoId::generate();
        assert!(VideoRecord::original_part(id, 3).is_of_upload() && VideoRecord::original_tail(id, 1).is_of_upload());
        assert!(!VideoRecord::media_file(id, Generation::new(1), "720p", "init.mp4").unwrap().is_of_upload());
    }
}
