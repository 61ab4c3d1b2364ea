//! The record of a stream: a room that is set up once, and whose broadcasts become videos.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{CollectionId, StreamId, UnknownFields, UserId, VideoId, clock, rest::video::Visibility};

use super::{LinkRecord, VideoAccess, VideoRecord};

/// The record of a stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: StreamId,
    pub title: String,
    pub visibility: Visibility,
    /// The owner and the audience of its next broadcasts.
    #[serde(default)]
    pub access: VideoAccess,
    /// The home of its next broadcasts.
    #[serde(default)]
    pub collection: Option<CollectionId>,
    /// The hash of its key.
    pub key_hash: String,
    pub created_at: Timestamp,
    /// The current or last broadcast. The video may have been deleted since.
    #[serde(default)]
    pub video: Option<VideoId>,
    /// True if the owner, the audience or the collection has changed since `video` began. A returning sender then begins a new
    /// video.
    #[serde(default)]
    pub has_changed: bool,
    /// The last time at which a sender was stopped, or tried to return after that. A new key clears it.
    #[serde(default)]
    pub sender_stopped_at: Option<Timestamp>,
    /// The guest links.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkRecord>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl StreamRecord {
    /// A private stream without a title and without a key.
    pub fn new(id: StreamId, owner: Option<UserId>) -> Self {
        Self {
            v: 1,
            id,
            title: String::new(),
            visibility: Visibility::Private,
            access: VideoAccess { owner, ..VideoAccess::default() },
            collection: None,
            key_hash: String::new(),
            created_at: clock::now(),
            video: None,
            has_changed: false,
            sender_stopped_at: None,
            links: Vec::new(),
            rest: UnknownFields::new(),
        }
    }

    /// Gives a new broadcast its title, owner, audience and home.
    pub fn describe(&self, video: &mut VideoRecord) {
        video.title.clone_from(&self.title);
        video.access.clone_from(&self.access);
        (video.visibility, video.collection) = (self.visibility, self.collection);
    }

    /// The video that a broadcast would get now. The rules for videos decide with it who may see the stream.
    pub fn as_video(&self) -> VideoRecord {
        let mut video = VideoRecord::uploading(VideoId::from_bytes(*self.id.as_bytes()), None, "");
        self.describe(&mut video);
        video
    }
}

/// Finds the stream of a guest link. Its key contains the hash of the link's token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamLinkTarget {
    /// The version of this shape.
    pub v: u32,
    pub stream_id: StreamId,
}
