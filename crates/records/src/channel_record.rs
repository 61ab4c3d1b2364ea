//! The channel of a person, and the rule of which videos and collections are in it.

use std::{fmt, str::FromStr};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use triton_api::{
    UnknownFields, UserId,
    rest::channel::{ChannelName, HANDLE_CHARS_MAX, HANDLE_CHARS_MIN, route},
};

use crate::{CollectionRecord, StreamRecord, VideoRecord};

/// The name of a channel in addresses. It has only ASCII characters, so no handle can imitate another with foreign letters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Handle(String);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error(
    "A handle has {HANDLE_CHARS_MIN} to {HANDLE_CHARS_MAX} characters: letters from a to z, digits, - and _. It begins with \
     a letter or a digit."
)]
pub struct HandleError;

impl FromStr for Handle {
    type Err = HandleError;

    fn from_str(text: &str) -> Result<Self, HandleError> {
        let text = text.trim();
        let text = text.strip_prefix('@').unwrap_or(text);
        let is_valid = (HANDLE_CHARS_MIN..=HANDLE_CHARS_MAX).contains(&text.len())
            && text.starts_with(|letter: char| letter.is_ascii_alphanumeric())
            && text.chars().all(|letter| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_'));
        if is_valid { Ok(Self(text.to_ascii_lowercase())) } else { Err(HandleError) }
    }
}

impl TryFrom<String> for Handle {
    type Error = HandleError;

    fn try_from(text: String) -> Result<Self, HandleError> {
        text.parse()
    }
}

impl fmt::Display for Handle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The record of a channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelRecord {
    /// The version of this shape.
    pub v: u32,
    pub owner: UserId,
    pub handle: Handle,
    /// These lead to it, too. Those of a removed channel do not lead to the person's next one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_handles: Vec<Handle>,
    pub name: String,
    pub about: String,
    /// The version of its picture, which has a record of its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    pub created_at: Timestamp,
    /// True if its owner has decided if it shows the videos and collections from before its creation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_reviewed: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl ChannelRecord {
    /// A channel without a name.
    pub fn new(owner: UserId, handle: Handle, now: Timestamp) -> Self {
        Self {
            v: 1,
            owner,
            handle,
            former_handles: Vec::new(),
            name: String::new(),
            about: String::new(),
            picture: None,
            created_at: now,
            is_reviewed: false,
            rest: UnknownFields::new(),
        }
    }

    pub fn set_handle(&mut self, handle: Handle) {
        let former = std::mem::replace(&mut self.handle, handle);
        self.former_handles.push(former);
        self.former_handles.retain(|former| *former != self.handle);
    }

    /// Returns true if this handle leads to the channel.
    pub fn answers_to(&self, handle: &Handle) -> bool {
        self.handle == *handle || self.former_handles.contains(handle)
    }

    pub fn view(&self) -> ChannelName {
        let handle = self.handle.to_string();
        let address = |version| format!("{}?v={version}", route::PICTURE.replace("{handle}", &handle));
        ChannelName { picture: self.picture.as_ref().map(address), name: self.name.clone(), handle }
    }
}

/// Reserves a handle. It outlives the channel and its owner, so that old links never lead to somebody else.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandleRecord {
    /// The version of this shape.
    pub v: u32,
    pub owner: UserId,
}

/// A channel that a person follows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Follow {
    /// The owner of the channel.
    pub channel: UserId,
    pub since: Timestamp,
}

impl Follow {
    /// Returns false for a later channel of the same person. Followers must not learn that two names belong together.
    pub fn is_of(&self, channel: &ChannelRecord) -> bool {
        self.channel == channel.owner && self.since >= channel.created_at
    }
}

impl StreamRecord {
    /// The person in whose channel it appears, if they have one.
    pub fn channel_owner(&self) -> Option<UserId> {
        self.access.owner.filter(|_| self.in_channel.unwrap_or(true))
    }
}

impl VideoRecord {
    /// The person in whose channel it appears, if they have one. The owner of a hand-in is not its author.
    pub fn channel_owner(&self) -> Option<UserId> {
        self.access.owner.filter(|_| self.in_channel.unwrap_or(self.hand_in.is_none()))
    }
}

impl CollectionRecord {
    /// The person in whose channel it appears, if they have one. A course gets its owner from a launch, not by choice.
    pub fn channel_owner(&self) -> Option<UserId> {
        let is_own_work = self.course.is_none() && self.saver().is_none();
        self.access.owner.filter(|_| self.in_channel.unwrap_or(is_own_work))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn handle_ignores_case_spaces_and_the_at_sign() {
        assert_eq!(" @Repair-Cafe_2 ".parse::<Handle>().unwrap().to_string(), "repair-cafe_2");
    }

    #[test]
    fn handle_refuses_lookalike_letters_and_parts_of_addresses() {
        for text in ["ab", "-abc", "caf\u{e9}", "\u{430}nna", "a/b/c", "a.xml", "a b c", "@@abc", &"a".repeat(31)] {
            assert_eq!(text.parse::<Handle>(), Err(HandleError), "{text}");
        }
    }

    #[test]
    fn channel_can_return_to_a_former_handle() {
        let [first, second]: [Handle; 2] = ["first", "second"].map(|text| text.parse().unwrap());
        let mut channel = ChannelRecord::new(UserId::generate(), first.clone(), Timestamp::UNIX_EPOCH);
        channel.set_handle(second.clone());
        channel.set_handle(first.clone());
        assert_eq!((channel.handle, channel.former_handles), (first, vec![second]));
    }
}
