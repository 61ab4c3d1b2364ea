//! The record of an upload that continues over several requests, at any web service.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{LinkId, ProblemType, UnknownFields, UserId, VideoId};

use super::PART_BYTES;

/// The additional time to finish an upload that has all its bytes. It covers long outages, but has an end because some
/// uploads can never be finished.
const COMPLETE_TTL: SignedDuration = SignedDuration::from_hours(7 * 24);

/// The result of an upload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UploadKind {
    /// A video.
    Single,
    /// A part of a video, uploaded in parallel with others.
    Partial,
    /// A video, joined from partial uploads.
    Final,
}

/// The state of an upload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UploadState {
    /// Bytes may still arrive, or all have arrived and are waiting for the check.
    Open,
    /// It has become a queued video.
    Finished,
    /// It was cancelled, refused or removed; its remaining blobs are being deleted.
    Ended,
}

/// The record of an upload.
///
/// The bytes up to the last full part are stored as parts of an original. The remaining bytes are in a *tail*, a
/// separate blob. Every request that sends bytes first claims the record with the next token, and writes its tail under
/// that token. So two requests never write the same tail. Every commit is conditional on the previous one, so the
/// request with the last claim wins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadRecord {
    /// The version of this shape.
    pub v: u32,
    /// The id of the upload, and of the resulting video.
    pub id: VideoId,
    /// The kind of its result.
    pub kind: UploadKind,
    pub state: UploadState,
    /// The reason why it was refused, for the uploader.
    #[serde(default)]
    pub reason: Option<String>,
    /// The type of the refusal. Older records have none, and their file is not a video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<ProblemType>,
    /// The code of the refusal, if it is more exact than the type.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal_code: Option<String>,
    /// The length of the whole upload. While the client has not announced it, this is the maximum length.
    pub len_bytes: u64,
    /// True while the client has not announced the length.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_length_deferred: bool,
    /// The trace of the request that created it. Later requests continue it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traceparent: Option<String>,
    /// The number of durable bytes.
    pub offset_bytes: u64,
    /// The token of the last claim; 0 before the first.
    pub token: u64,
    /// The token of the current tail; `None` if no bytes follow the last full part.
    #[serde(default)]
    pub tail: Option<u64>,
    /// The tokens of all tails that may exist.
    #[serde(default)]
    pub tails: Vec<u64>,
    /// The client that created it, for the upload limit per client. It is a digest, because records are exported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The person who created it. Without an owner, only administrators may continue it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<UserId>,
    /// The hand-in link with which people may continue it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hand_in_link: Option<LinkId>,
    /// The hash of the token with which a hand-in began. It still counts after the link has got a new address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hand_in_token_hash: Option<String>,
    /// The part of `Upload-Metadata` that is returned to clients.
    #[serde(default)]
    pub metadata: String,
    /// The partial uploads that a final one joins, in order.
    #[serde(default)]
    pub pieces: Vec<VideoId>,
    /// The time of the last work on it, by the clock of that process. The janitor looks at the record's revision
    /// instead.
    pub touched_at: Timestamp,
    /// The time of its removal. It is hours ahead, so different clocks do no harm.
    pub expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl UploadRecord {
    /// Returns true if all bytes are durable.
    pub fn is_complete(&self) -> bool {
        !self.is_length_deferred && self.offset_bytes == self.len_bytes
    }

    /// Returns true if it is too late to continue or finish the upload.
    pub fn has_expired(&self, now: Timestamp) -> bool {
        let needs_sender = self.kind == UploadKind::Partial || !self.is_complete();
        let limit = if needs_sender { now } else { now - COMPLETE_TTL };
        self.expires_at <= limit
    }

    /// The number of parts of the whole original.
    pub fn parts(&self) -> u64 {
        self.len_bytes.div_ceil(PART_BYTES)
    }

    /// The number of bytes in the tail.
    pub fn tail_bytes(&self) -> u64 {
        if self.tail.is_some() { self.offset_bytes % PART_BYTES } else { 0 }
    }

    /// The tokens of tails that are no longer needed.
    pub fn stray_tails(&self) -> Vec<u64> {
        self.tails.iter().copied().filter(|token| Some(*token) != self.tail).collect()
    }
}
