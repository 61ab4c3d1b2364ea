//! The picture and the sound with which an encoder of FLV begins. Pure.

use bytes::Bytes;

use super::silence;
use crate::live::flv::{self, AAC, Tag};

/// The tracks of one encoder. ffmpeg takes no further tracks, and its filters lose the time if the audio changes its format.
#[derive(Debug, Clone, Default)]
pub struct Tracks {
    pub picture: Option<Picture>,
    pub sound: Option<Sound>,
    /// The time at which the encoder's output begins.
    pub(super) start_ms: u32,
    /// Earlier tags have no say in the choice of the tracks.
    pub(super) chosen_ms: u32,
    has_reached_start: bool,
}

impl Tracks {
    /// Begins the search for the tracks at this time.
    pub fn at(start_ms: u64) -> Self {
        let start_ms = u32::try_from(start_ms).unwrap_or(u32::MAX);
        Self { start_ms, chosen_ms: start_ms, ..Self::default() }
    }

    /// Takes the slices from the newest one backwards. Returns true if this one has a keyframe from which the encoder can begin.
    pub fn look_back(&mut self, slice: &Bytes) -> bool {
        if !self.has_reached_start || self.sound.is_none() {
            self.sound = Sound::in_slice(slice).or(self.sound.take());
        }
        self.has_reached_start |= flv::tags(slice).next().is_some_and(|first| first.time_ms <= self.start_ms);
        self.picture = Picture::in_slice(slice).or(self.picture.take());
        self.picture.as_ref().is_some_and(|picture| picture.keyframe.time_ms <= self.start_ms)
    }

    /// Returns true if [`Self::look_back`] has seen the slice in which the output begins.
    pub fn has_reached_start(&self) -> bool {
        self.has_reached_start
    }

    /// Takes over the tracks that the [`Feed`](super::Feed) of the former encoder has asked for.
    pub fn follow(&mut self, wanted: Self) {
        self.picture = self.picture.take().or(wanted.picture);
        self.sound = wanted.sound;
        self.chosen_ms = self.chosen_ms.max(wanted.chosen_ms);
    }

    /// The tracks for a look at the picture alone.
    #[must_use]
    pub fn without_sound(&self) -> Self {
        Self { sound: None, chosen_ms: u32::MAX, ..self.clone() }
    }
}

/// A keyframe in FLV, with its sequence header.
#[derive(Debug, Clone)]
pub struct Picture {
    pub(in crate::live) config: Tag,
    pub(in crate::live) keyframe: Tag,
}

impl Picture {
    /// The first one of a slice.
    pub fn in_slice(slice: &Bytes) -> Option<Self> {
        let mut config = None;
        for tag in flv::tags(slice).filter(|tag| tag.is_video) {
            if tag.is_config() {
                config = Some(tag);
            } else if tag.is_keyframe() {
                return Some(Self { config: config?, keyframe: tag });
            }
        }
        None
    }
}

/// The format of the audio in FLV, with one block of it.
#[derive(Debug, Clone)]
pub struct Sound {
    /// The sequence header of AAC.
    pub(super) config: Option<Tag>,
    pub(super) block: Tag,
}

impl Sound {
    pub(super) fn of(config: Option<&Tag>, block: &Tag) -> Self {
        Self { config: config.filter(|_| block.codec() == AAC).cloned(), block: block.clone() }
    }

    /// The sound at the end of a slice.
    pub fn in_slice(slice: &Bytes) -> Option<Self> {
        let audio = || flv::tags(slice).filter(|tag| !tag.is_video);
        Some(Self::of(audio().filter(Tag::is_config).last().as_ref(), &audio().filter(|tag| !tag.is_config()).last()?))
    }

    /// Returns true if an audio tag has the same codec.
    pub fn has_codec_of(&self, tag: &Tag) -> bool {
        self.block.codec() == tag.codec()
    }

    pub(super) fn has_format_of(&self, other: &Self) -> bool {
        let format = |sound: &Self| (sound.config.clone().map(|tag| tag.body), sound.block.body.first().copied());
        format(self) == format(other)
    }

    /// The body of a silent block.
    pub(super) fn silence(&self) -> Option<Bytes> {
        match &self.config {
            Some(config) => silence::of_aac(&config.body),
            None => silence::of_mp3(&self.block.body),
        }
    }
}
