//! Turns slices into the input of an encoder that may begin in the middle of a broadcast. Pure.

mod flv_feed;
mod silence;
mod tracks;

use bytes::Bytes;
use triton_media_plan::Demuxer;

use self::flv_feed::FlvFeed;
pub use self::tracks::{Picture, Sound, Tracks};
use super::flv;
use crate::{SourceFault, sniff};

/// The id of a Matroska cluster.
const CLUSTER: [u8; 4] = [0x1f, 0x43, 0xb6, 0x75];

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

    /// One of our own segments, after its init segment.
    pub(super) fn segment() -> Self {
        Self { demuxer: Demuxer::Mov, header: Bytes::new() }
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

/// The input of one encoder.
#[derive(Debug)]
pub struct Feed {
    container: Container,
    has_begun: bool,
    flv: FlvFeed,
}

impl Feed {
    /// Only FLV needs `tracks`.
    pub fn new(container: Container, tracks: Tracks) -> Self {
        Self { container, has_begun: false, flv: FlvFeed::new(tracks) }
    }

    /// Takes the next bytes. Those of FLV are whole tags.
    pub fn take(&mut self, bytes: &Bytes) -> Bytes {
        let Container { demuxer, header } = &self.container;
        if *demuxer == Demuxer::Flv {
            let mut out = Vec::with_capacity(bytes.len());
            flv::tags(bytes).for_each(|tag| self.flv.take(tag, &mut out));
            return out.into();
        }
        if self.has_begun {
            return bytes.clone();
        }
        let Some(at) = media_start(*demuxer, bytes) else { return Bytes::new() };
        self.has_begun = true;
        [header, &bytes[at..]].concat().into()
    }

    /// The tracks for the next encoder, if the broadcast needs one. This one then gets nothing more.
    pub fn wanted(&self) -> Option<&Tracks> {
        self.flv.wanted.as_ref()
    }
}
