//! Turns slices into the input of an encoder that may begin in the middle of a broadcast. Pure.

use bytes::Bytes;

use super::flv::{self, AAC, HEADER, Tag};
use crate::{Demuxer, SourceFault, sniff};

/// The id of a Matroska cluster.
const CLUSTER: [u8; 4] = [0x1f, 0x43, 0xb6, 0x75];
/// The number of slices without sound after which the encoder adds silence. Until then, it waits.
const SILENT_SLICES_MAX: u32 = 3;

/// The kind of file that the slices form.
#[derive(Debug, Clone)]
pub struct Container {
    pub(super) demuxer: Demuxer,
    /// Everything before the media of a browser's file.
    header: Bytes,
}

impl Container {
    /// The slices of an [`FlvWriter`](super::FlvWriter).
    pub fn flv() -> Self {
        Self { demuxer: Demuxer::Flv, header: Bytes::new() }
    }

    /// Examines the first bytes of a browser's file. `None` if they do not contain its whole header.
    pub fn of_browser(beginning: &Bytes) -> Result<Option<Self>, SourceFault> {
        let demuxer = sniff(beginning)?;
        Ok(media_start(demuxer, beginning).map(|at| Self { demuxer, header: beginning.slice(..at) }))
    }
}

/// The position of the first cluster or fragment. A false match only makes ffmpeg search on, or fail and begin again.
fn media_start(demuxer: Demuxer, bytes: &[u8]) -> Option<usize> {
    match demuxer {
        Demuxer::Matroska => bytes.windows(13).position(|start| {
            let size_bytes = start[4].leading_zeros() as usize + 1;
            // The first child is the timestamp, or a checksum.
            start[..4] == CLUSTER && matches!(start.get(4 + size_bytes), Some(0xe7 | 0xbf))
        }),
        Demuxer::Mov => bytes.windows(16).position(|start| &start[4..] == b"moof\0\0\0\x10mfhd"),
        _ => None,
    }
}

/// The format of the audio in FLV, with one block of it.
#[derive(Debug, Clone)]
pub struct Sound {
    /// The sequence header of AAC.
    config: Option<Tag>,
    block: Tag,
}

impl Sound {
    fn of(config: Option<&Tag>, block: &Tag) -> Self {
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

    fn has_format_of(&self, other: &Self) -> bool {
        let format = |sound: &Self| (sound.config.clone().map(|tag| tag.body), sound.block.body.first().copied());
        format(self) == format(other)
    }
}

/// The input of one encoder. ffmpeg's filters lose the time if the format of the audio changes, so it gets only one.
#[derive(Debug)]
pub struct Feed {
    container: Container,
    has_begun: bool,
    sound: Option<Sound>,
    /// The latest sequence headers: audio, then video.
    configs: [Option<Tag>; 2],
    /// The latest sound in the current slice.
    heard: Option<Sound>,
    silent_slices: u32,
}

impl Feed {
    /// `sound` is the audio that an encoder of FLV gets.
    pub fn new(container: Container, sound: Option<Sound>) -> Self {
        Self { container, has_begun: false, sound, configs: [None, None], heard: None, silent_slices: 0 }
    }

    /// Takes the next bytes. Those of FLV are whole tags.
    pub fn take(&mut self, bytes: &Bytes) -> Bytes {
        let Container { demuxer, header } = &self.container;
        if *demuxer == Demuxer::Flv {
            let mut out = Vec::with_capacity(bytes.len());
            flv::tags(bytes).for_each(|tag| self.take_tag(tag, &mut out));
            return out.into();
        }
        if self.has_begun {
            return bytes.clone();
        }
        let Some(at) = media_start(*demuxer, bytes) else { return Bytes::new() };
        self.has_begun = true;
        [header, &bytes[at..]].concat().into()
    }

    /// Call this at the end of each slice. Returns true if the broadcast now needs an encoder with another [`Self::heard`].
    pub fn end_slice(&mut self) -> bool {
        self.silent_slices += 1;
        match (&self.sound, &self.heard) {
            (Some(_), _) if self.silent_slices > SILENT_SLICES_MAX => {
                self.heard = None;
                true
            }
            (sound, Some(heard)) if self.silent_slices == 1 => {
                sound.as_ref().is_none_or(|one| !one.has_format_of(heard))
            }
            _ => false,
        }
    }

    /// The sound that the sender sends now.
    pub fn heard(&self) -> Option<Sound> {
        self.heard.clone()
    }

    fn take_tag(&mut self, tag: Tag, out: &mut Vec<u8>) {
        if !std::mem::replace(&mut self.has_begun, true) {
            out.extend_from_slice(&HEADER);
            // ffmpeg only maps tracks that it finds at the start, and waits for those that the header announces.
            out[4] = if self.sound.is_some() { 5 } else { 1 };
            let sound = self.sound.iter().flat_map(|sound| sound.config.iter().chain([&sound.block]));
            sound.for_each(|own| Tag { time_ms: tag.time_ms, ..own.clone() }.write(out));
        }
        let known = &mut self.configs[usize::from(tag.is_video)];
        if tag.is_config() {
            if tag.is_video && known.as_ref().is_none_or(|known| known.body != tag.body) {
                tag.write(out);
            }
            *known = Some(tag);
        } else if tag.is_video {
            tag.write(out);
        } else {
            let heard = Sound::of(known.as_ref(), &tag);
            if self.sound.as_ref().is_some_and(|sound| sound.has_format_of(&heard)) {
                tag.write(out);
            }
            (self.heard, self.silent_slices) = (Some(heard), 0);
        }
    }
}
