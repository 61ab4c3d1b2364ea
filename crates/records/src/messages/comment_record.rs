//! The records of comments. There may be a million, so they leave out every default.

use std::ops::Not;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, CommentId, UnknownFields, UserId, VideoId};

use crate::{Media, RecordKey};

/// Names a discussion: that of a collection about a video, or that of the video's own audience. It is also the content of the
/// record that closes the discussion.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DiscussionId {
    pub video_id: VideoId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection_id: Option<CollectionId>,
}

impl DiscussionId {
    /// The key of the record that exists while the discussion is closed.
    pub fn closing_key(self) -> RecordKey {
        let collection = self.collection_id.map_or_else(|| "own".to_owned(), |id| id.to_string());
        RecordKey::from_stored(format!("comment/closed/{}/{collection}", self.video_id))
    }

    /// The reverse of [`Self::closing_key`].
    pub fn closed_by(key: &RecordKey) -> Option<Self> {
        let (video, collection) = key.as_str().strip_prefix("comment/closed/")?.split_once('/')?;
        Some(Self { video_id: video.parse().ok()?, collection_id: collection.parse().ok() })
    }
}

/// A comment. Its id is in its key. The first comment of a thread has the moment, the privacy and the marks of the whole thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent marks")]
pub struct CommentRecord {
    /// The version of this shape.
    pub v: u32,
    pub video_id: VideoId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection_id: Option<CollectionId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<CommentId>,
    pub author: UserId,
    /// Empty after the removal of the author. The record then stays for the replies to it.
    pub text: String,
    pub created_at: Timestamp,
    /// The moment in the time of the original, so that it follows all cuts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_ms: Option<u64>,
    /// The moment in the live generation of a broadcast, if gaps that the original lacks make it a later one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_at_ms: Option<u64>,
    /// The original of that moment, unless it is the first one of the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<VideoId>,
    /// For feedback, the sender of the hand-in, who reads it although it is private.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sender: Option<UserId>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub private: bool,
    /// True if its author has agreed that visitors read it.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub public: bool,
    /// True if its author has written it under the name of their channel. Visitors never get another name for it.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub as_channel: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub by_manager: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub edited: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub pinned: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub answered: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl CommentRecord {
    /// A comment that begins a thread, and that the whole discussion reads.
    pub fn new(discussion: DiscussionId, author: UserId, text: String, now: Timestamp) -> Self {
        Self {
            v: 1,
            video_id: discussion.video_id,
            collection_id: discussion.collection_id,
            reply_to: None,
            author,
            text,
            created_at: Timestamp::from_second(now.as_second()).unwrap_or(now),
            at_ms: None,
            live_at_ms: None,
            file: None,
            sender: None,
            private: false,
            public: false,
            as_channel: false,
            by_manager: false,
            edited: false,
            pinned: false,
            answered: false,
            rest: UnknownFields::new(),
        }
    }

    pub fn key(id: CommentId) -> RecordKey {
        RecordKey::from_stored(format!("comment/{id}"))
    }

    pub fn discussion(&self) -> DiscussionId {
        DiscussionId { video_id: self.video_id, collection_id: self.collection_id }
    }

    /// Returns true if it waits for the answer of a manager.
    pub fn is_open_question(&self) -> bool {
        self.reply_to.is_none() && !self.by_manager && !self.answered && !self.text.is_empty()
    }

    /// Lets it name a moment of the present file.
    pub fn set_moment(&mut self, media: &Media, original_ms: u64) {
        (self.at_ms, self.file) = (Some(original_ms), Self::file_of(media));
    }

    /// Its moment in the video that plays now. `None` if it has none, or if that was cut out or replaced.
    pub fn shown_moment(&self, media: &Media) -> Option<u64> {
        if self.live_at_ms.is_some() && media.plays_broadcast() {
            return self.live_at_ms;
        }
        media.playing_version().moment_of(self.at_ms.filter(|_| self.file == Self::file_of(media))?)
    }

    /// The value of `file` for the moments of the video that plays now.
    pub fn file_of(media: &Media) -> Option<VideoId> {
        Some(media.file_id()).filter(|file| *file != media.id)
    }
}
