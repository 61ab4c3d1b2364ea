//! Joins slices of FLV into one file in which ffmpeg can seek. Pure.

use bytes::{BufMut as _, Bytes};

use super::{
    flv::{self, HEADER, TAG_OVERHEAD_BYTES, Tag, write_tag},
    flv_writer::CONFIG_BYTES_MAX,
};

/// The maximum number of keyframes in the index: one in ten to twenty seconds of the longest broadcast.
const INDEX_MAX: usize = 4096;
const SCRIPT: u8 = 18;

/// Writes the tags of all slices after a head of fixed length, which is known only at the end.
#[derive(Debug, Default)]
pub struct Joiner {
    /// The first and the latest sequence header of the audio, and of the video.
    configs: [Option<(Tag, Tag)>; 2],
    has_audio: bool,
    /// The times and positions of keyframes. Without them, each job would read the file from its beginning.
    index: Vec<(u32, u64)>,
    index_step_ms: u32,
    written_bytes: u64,
    end_ms: u32,
}

impl Joiner {
    /// The length of [`Self::head`].
    pub const HEAD_BYTES: usize = INDEX_MAX * 18 + 2 * CONFIG_BYTES_MAX + 256;

    /// Returns the next bytes of the file.
    pub fn take(&mut self, slice: &Bytes) -> Vec<u8> {
        let mut out = Vec::with_capacity(slice.len());
        for mut tag in flv::tags(slice) {
            let known = &mut self.configs[usize::from(tag.is_video)];
            if tag.is_config() {
                let (_, latest) = known.get_or_insert_with(|| (tag.clone(), tag.clone()));
                if std::mem::replace(latest, tag.clone()).body == tag.body {
                    continue;
                }
            } else if tag.is_keyframe() {
                // After a seek, the decoder knows only the first sequence header.
                if let Some((_, latest)) = known.as_ref().filter(|(first, latest)| first.body != latest.body) {
                    tag.body = with_parameter_sets(&tag.body, &latest.body).unwrap_or(tag.body);
                }
                self.list(tag.time_ms, (Self::HEAD_BYTES + out.len()) as u64 + self.written_bytes);
            }
            (self.has_audio, self.end_ms) = (self.has_audio || !tag.is_video, self.end_ms.max(tag.time_ms));
            tag.write(&mut out);
        }
        self.written_bytes += out.len() as u64;
        out
    }

    /// The beginning of the file. It announces sound that begins late, too.
    #[expect(clippy::cast_precision_loss, reason = "no file has 2^52 bytes")]
    pub fn head(&self) -> Vec<u8> {
        let mut configs = Vec::new();
        for (first, _) in self.configs.iter().rev().flatten() {
            Tag { time_ms: 0, ..first.clone() }.write(&mut configs);
        }
        let mut data = b"\x02\0\x0aonMetaData\x08\0\0\0\x02\0\x08duration\0".to_vec();
        data.put_f64(f64::from(self.end_ms) / 1000.0);
        data.extend_from_slice(b"\0\x09keyframes\x03\0\x0dfilepositions");
        put_numbers(&mut data, self.index.iter().map(|(_, position)| *position as f64));
        data.extend_from_slice(b"\0\x05times");
        put_numbers(&mut data, self.index.iter().map(|(time_ms, _)| f64::from(*time_ms) / 1000.0));
        data.extend_from_slice(b"\0\0\x09\0\0\x09");
        data.resize(Self::HEAD_BYTES.saturating_sub(HEADER.len() + TAG_OVERHEAD_BYTES + configs.len()), 0);
        let mut head = HEADER.to_vec();
        head[4] = if self.has_audio { 5 } else { 1 };
        write_tag(SCRIPT, 0, &data, &mut head);
        [head, configs].concat()
    }

    fn list(&mut self, time_ms: u32, position: u64) {
        if self.index.len() == INDEX_MAX {
            self.index = self.index.iter().step_by(2).copied().collect();
            self.index_step_ms = time_ms / 2048;
        }
        if self.index.last().is_none_or(|(last_ms, _)| time_ms.saturating_sub(*last_ms) > self.index_step_ms) {
            self.index.push((time_ms, position));
        }
    }
}

/// Appends a strict array of AMF0.
fn put_numbers(data: &mut Vec<u8>, numbers: impl ExactSizeIterator<Item = f64>) {
    data.put_u8(0x0a);
    data.put_uint(numbers.len() as u64, 4);
    for number in numbers {
        data.put_u8(0);
        data.put_f64(number);
    }
}

/// The body of a keyframe, with the SPS and PPS of a sequence header before its own units (ISO/IEC 14496-15, 5.3.3.1).
fn with_parameter_sets(frame: &[u8], config: &[u8]) -> Option<Bytes> {
    let (head, units) = frame.split_at_checked(5)?;
    let (length_bytes, mut rest) = (usize::from(config.get(9)? & 3) + 1, config.get(10..)?);
    let mut body = head.to_vec();
    for count_mask in [0x1f, 0xff] {
        let (count, sets) = rest.split_first()?;
        rest = sets;
        for _ in 0..count & count_mask {
            let (length, after) = rest.split_first_chunk()?;
            let (set, after) = after.split_at_checked(u16::from_be_bytes(*length).into())?;
            body.put_uint(set.len() as u64, length_bytes);
            body.extend_from_slice(set);
            rest = after;
        }
    }
    Some([&body, units].concat().into())
}
