//! The reasons for which a broadcast ends.

use serde::{Deserialize, Serialize};
use triton_api::rest::live::LiveReason;

/// The reason why a broadcast has ended. Its video stays in every case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EndReason {
    SenderLeft,
    /// The sender has returned, but needs a new video.
    Changed,
    NotAllowed,
    TooLong,
    TooLarge,
    Quota,
    Bitrate,
    Storage,
    Unreadable,
    /// A person has ended it. Also stands for reasons that only a newer version knows.
    #[serde(other)]
    Ended,
}

impl EndReason {
    /// Returns true if the owner has not wanted this end, and should learn of it.
    pub fn is_unwanted(self) -> bool {
        !matches!(self, Self::Ended | Self::SenderLeft | Self::Changed)
    }

    /// Returns true if the sender must not begin the next video by reconnecting.
    pub fn stops_sender(self) -> bool {
        matches!(self, Self::Ended | Self::Bitrate | Self::Unreadable | Self::Quota)
    }

    /// The fact and the next step, for the sender and the owner.
    pub fn message(self) -> &'static str {
        match self {
            Self::Ended => "The broadcast was ended.",
            Self::SenderLeft => "The broadcast has ended, because nothing has arrived for a minute.",
            Self::Changed => "The broadcast has ended, because its sender has begun a new one.",
            Self::NotAllowed => {
                "The broadcast was stopped, because its stream is gone or its owner may no longer upload there."
            }
            Self::TooLong => "The broadcast was stopped, because it has reached the maximum length. Begin a new one.",
            Self::TooLarge => "The broadcast was stopped, because it has reached the maximum size. Begin a new one.",
            Self::Quota => {
                "The broadcast was stopped, because its owner's space is full. An administrator can give more."
            }
            Self::Bitrate => "The broadcast was stopped, because its bit rate is too high. Lower it in your encoder.",
            Self::Storage => "The broadcast was stopped, because the storage is full or away. Tell an administrator.",
            Self::Unreadable => {
                "The broadcast was stopped, because its picture or sound cannot be read. Send H.264 and AAC."
            }
        }
    }

    /// The reason for the API.
    pub fn view(self) -> LiveReason {
        let kind = serde_json::json!(self).as_str().unwrap_or_default().to_owned();
        LiveReason { kind, message: self.message().to_owned() }
    }
}
