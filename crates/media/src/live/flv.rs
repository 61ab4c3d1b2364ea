//! Reads and writes the tags of FLV (Adobe's file format specification 10.1, annex E).

use bytes::{BufMut as _, Bytes};

/// The header of a file with audio and video, and the size of the tag before the first one.
pub(super) const HEADER: [u8; 13] = *b"FLV\x01\x05\0\0\0\x09\0\0\0\0";
/// The bytes of a tag before and after its body.
pub(super) const TAG_OVERHEAD_BYTES: usize = 15;
/// The bytes of a video tag's body before its units or its parameter sets.
pub(super) const VIDEO_HEAD_BYTES: usize = 5;
/// The largest sequence header. Real ones have less than a hundred bytes.
pub(super) const CONFIG_BYTES_MAX: usize = 1024;
pub(super) const AVC: u8 = 7;
pub(super) const AAC: u8 = 10;
pub(super) const MP3: u8 = 2;
const AUDIO: u8 = 8;
const VIDEO: u8 = 9;

/// A frame, a block of audio, or the configuration of a decoder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Tag {
    pub is_video: bool,
    /// The decode time.
    pub time_ms: u32,
    pub body: Bytes,
}

impl Tag {
    pub(super) fn codec(&self) -> u8 {
        self.body.first().map_or(0, |first| if self.is_video { first & 0x0f } else { first >> 4 })
    }

    /// Returns true for a sequence header.
    pub(super) fn is_config(&self) -> bool {
        (self.is_video || self.codec() == AAC) && self.body.get(1) == Some(&0)
    }

    pub(super) fn is_keyframe(&self) -> bool {
        self.is_video && !self.is_config() && self.body.first().is_some_and(|first| first >> 4 == 1)
    }

    /// The presentation time.
    pub(super) fn shown_ms(&self) -> u32 {
        match self.body[..] {
            [_, _, high, middle, low, ..] if self.is_video => {
                self.time_ms.saturating_add_signed(i32::from_be_bytes([high, middle, low, 0]) >> 8)
            }
            _ => self.time_ms,
        }
    }

    pub(super) fn write(&self, out: &mut Vec<u8>) {
        write_tag(if self.is_video { VIDEO } else { AUDIO }, self.time_ms, &self.body, out);
    }
}

pub(super) fn write_tag(kind: u8, time_ms: u32, body: &[u8], out: &mut Vec<u8>) {
    out.put_u8(kind);
    out.put_uint(body.len() as u64, 3);
    out.put_uint((time_ms & 0x00ff_ffff).into(), 3);
    out.extend_from_slice(&[time_ms.to_be_bytes()[0], 0, 0, 0]);
    out.extend_from_slice(body);
    out.put_uint(body.len() as u64 + 11, 4);
}

/// The audio and video tags of a slice, or of a part of it that begins with a tag.
pub(super) fn tags(bytes: &Bytes) -> impl Iterator<Item = Tag> + '_ {
    let mut at = if bytes.starts_with(b"FLV") { HEADER.len() } else { 0 };
    let all = std::iter::from_fn(move || {
        let &[kind, l0, l1, l2, t1, t2, t3, t0, ..] = bytes.get(at..at + 11)? else { return None };
        let body = bytes.get(at + 11..)?.get(..u32::from_be_bytes([0, l0, l1, l2]) as usize)?;
        at += body.len() + TAG_OVERHEAD_BYTES;
        let time_ms = u32::from_be_bytes([t0, t1, t2, t3]);
        Some(matches!(kind, AUDIO | VIDEO).then(|| Tag {
            is_video: kind == VIDEO,
            time_ms,
            body: bytes.slice_ref(body),
        }))
    });
    all.flatten()
}

/// The time at which a sender continues after this slice: one frame after its last tag.
pub fn end_ms(slice: &Bytes) -> u32 {
    tags(slice).map(|tag| tag.time_ms.saturating_add(40)).max().unwrap_or(0)
}
