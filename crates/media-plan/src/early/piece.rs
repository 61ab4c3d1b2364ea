//! Decides which segments one job makes when a player asks for a missing one. Pure.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::plan::rendition_name::RenditionName;

/// The name of the early video, and the end of the names of early audio.
const NAME: &str = "early";

/// The source of an early rendition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EarlyTrack {
    Video,
    /// The audio track at this position in the plan.
    Audio(u8),
}

/// Consecutive segments of an early rendition, which one job makes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EarlyPiece {
    pub track: EarlyTrack,
    /// The number of its first segment, from 1.
    pub first: u32,
    pub count: u32,
}

impl EarlyTrack {
    /// The track of the rendition with this name, if that is an early one.
    pub fn of(rendition: &str) -> Option<Self> {
        if rendition == NAME {
            return Some(Self::Video);
        }
        let position = rendition.strip_prefix("audio-")?.strip_suffix(NAME)?.strip_suffix('-')?;
        let track = Self::Audio(position.parse().ok()?);
        (track.rendition().as_str() == rendition).then_some(track)
    }

    /// `early`, `audio-0-early` and so on.
    pub fn rendition(self) -> RenditionName {
        match self.final_rendition() {
            Some(audio) => audio.with_suffix(NAME),
            None => RenditionName::known(NAME),
        }
    }

    /// The rendition whose segments can take the place of this one's.
    pub fn final_rendition(self) -> Option<RenditionName> {
        match self {
            Self::Video => None,
            Self::Audio(position) => Some(RenditionName::audio(position.into())),
        }
    }
}

impl EarlyPiece {
    /// The segments of a piece that continues another one. Each run of ffmpeg has to decode from a keyframe, so long ones save work.
    pub const COUNT_MAX: u32 = 8;
    /// The segments of a piece after a jump. It is short, because the next jump may follow at once.
    const JUMP_COUNT: u32 = 3;

    /// The piece that begins with segment `number` of `segments`. It ends before the next of the `others`, none of which may
    /// contain that segment.
    pub fn starting_at(track: EarlyTrack, number: u32, segments: u32, others: &[Self]) -> Self {
        let continues = others.iter().any(|other| other.numbers().end == number);
        let count = if continues { Self::COUNT_MAX } else { Self::JUMP_COUNT };
        let later = others.iter().map(|other| other.first).filter(|first| *first > number);
        let end = later.chain([number + count, segments + 1]).min().unwrap_or(number);
        Self { track, first: number, count: end.saturating_sub(number) }
    }

    /// The numbers of its segments.
    pub fn numbers(self) -> Range<u32> {
        self.first..self.first.saturating_add(self.count)
    }

    /// Returns true if it is longer than a piece after a jump. Its viewer then has something to watch meanwhile.
    pub fn is_long(self) -> bool {
        self.count > Self::JUMP_COUNT
    }

    /// Its beginning, which is not [long](Self::is_long).
    #[must_use]
    pub fn shortened(self) -> Self {
        Self { count: self.count.min(Self::JUMP_COUNT), ..self }
    }

    /// The first segments of all pieces that could overlap this one.
    pub fn rivals(self) -> Range<u32> {
        self.first.saturating_sub(Self::COUNT_MAX - 1).max(1)..self.numbers().end
    }

    /// The positions of its segments in a list of all of them.
    pub fn positions(self) -> Range<usize> {
        let position = |number: u32| usize::try_from(number.saturating_sub(1)).unwrap_or(usize::MAX);
        position(self.first)..position(self.numbers().end)
    }
}
