//! Joins slices of FLV into one file in which ffmpeg can seek. Pure.

use bytes::{BufMut as _, Bytes};

use super::{
    Picture,
    flv::{self, CONFIG_BYTES_MAX, HEADER, TAG_OVERHEAD_BYTES, Tag, VIDEO_HEAD_BYTES, write_tag},
    h264::{self, Config},
};

/// The maximum number of keyframes in the index: one in ten to twenty seconds of the longest broadcast.
const INDEX_MAX: usize = 4096;
const SCRIPT: u8 = 18;
/// The beginning of the metadata, up to the number of the duration.
const METADATA: &[u8] = b"\x02\0\x0aonMetaData\x08\0\0\0\x02\0\x08duration\0";
/// The names of the two numbers that follow the duration if a later picture is larger than the first one.
const LARGEST_SIDES: [&[u8]; 2] = [b"\0\x0clargestWidth\0", b"\0\x0dlargestHeight\0"];

/// Writes the tags of all slices after a head of fixed length, which is known only at the end.
#[derive(Debug, Default)]
pub struct Joiner {
    /// The first and the latest sequence header of the audio, and of the video.
    configs: [Option<(Tag, Tag)>; 2],
    has_audio: bool,
    has_video: bool,
    /// The first picture, if sound precedes it and it is not written yet.
    late_picture: Option<Picture>,
    /// The size of the first picture, and of the largest one.
    sizes: Option<([u32; 2], [u32; 2])>,
    /// The times and positions of keyframes. Without them, each job would read the file from its beginning.
    index: Vec<(u32, u64)>,
    index_step_ms: u32,
    written_bytes: u64,
    end_ms: u32,
}

impl Joiner {
    /// The length of [`Self::head`].
    pub const HEAD_BYTES: usize = INDEX_MAX * 18 + 2 * CONFIG_BYTES_MAX + 256;

    /// `first` is the first picture of the whole broadcast, if it has any.
    pub fn new(first: Option<Picture>) -> Self {
        let has_video = first.is_some();
        Self { has_video, late_picture: first.filter(|picture| picture.keyframe.time_ms > 0), ..Self::default() }
    }

    /// Returns the next bytes of the file.
    pub fn take(&mut self, slice: &Bytes) -> Vec<u8> {
        let mut out = Vec::with_capacity(slice.len());
        // ffprobe looks for a picture only near the beginning.
        let late = self.late_picture.take().into_iter().flat_map(|picture| [picture.config, picture.keyframe]);
        let has_video = self.has_video;
        let tags = flv::tags(slice).filter(|tag| has_video || !tag.is_video);
        for mut tag in late.map(|tag| Tag { time_ms: 0, ..tag }).chain(tags) {
            if tag.is_config() {
                let known = &mut self.configs[usize::from(tag.is_video)];
                let (_, latest) = known.get_or_insert_with(|| (tag.clone(), tag.clone()));
                if std::mem::replace(latest, tag.clone()).body == tag.body {
                    continue;
                }
            } else if tag.is_keyframe() {
                self.prepare_keyframe(&mut tag);
                self.list(tag.time_ms, (Self::HEAD_BYTES + out.len()) as u64 + self.written_bytes);
            }
            (self.has_audio, self.end_ms) = (self.has_audio || !tag.is_video, self.end_ms.max(tag.time_ms));
            tag.write(&mut out);
        }
        self.written_bytes += out.len() as u64;
        out
    }

    fn prepare_keyframe(&mut self, keyframe: &mut Tag) {
        let Some((first, latest)) = &self.configs[1] else { return };
        let Some(config) = Config::read(&latest.body) else { return };
        if let Some(size) = config.size() {
            let (_, largest) = self.sizes.get_or_insert((size, size));
            if pixels(size) > pixels(*largest) {
                *largest = size;
            }
        }
        // After a seek, the decoder knows only the first sequence header.
        if let Some((head, units)) =
            keyframe.body.split_at_checked(VIDEO_HEAD_BYTES).filter(|_| first.body != latest.body)
        {
            let mut body = head.to_vec();
            h264::put_units(&mut body, &config.sets, config.length_bytes);
            keyframe.body = [&body, units].concat().into();
        }
    }

    /// The beginning of the file. It announces sound that begins late, too.
    #[expect(clippy::cast_precision_loss, reason = "no file has 2^52 bytes")]
    pub fn head(&self) -> Vec<u8> {
        let mut configs = Vec::new();
        for (first, _) in self.configs.iter().rev().flatten() {
            Tag { time_ms: 0, ..first.clone() }.write(&mut configs);
        }
        let mut data = METADATA.to_vec();
        data.put_f64(f64::from(self.end_ms) / 1000.0);
        if let Some((_, largest)) = self.sizes.filter(|(first, largest)| first != largest) {
            for (name, side) in LARGEST_SIDES.into_iter().zip(largest) {
                data.extend_from_slice(name);
                data.put_f64(side.into());
            }
        }
        data.extend_from_slice(b"\0\x09keyframes\x03\0\x0dfilepositions");
        put_numbers(&mut data, self.index.iter().map(|(_, position)| *position as f64));
        data.extend_from_slice(b"\0\x05times");
        put_numbers(&mut data, self.index.iter().map(|(time_ms, _)| f64::from(*time_ms) / 1000.0));
        data.extend_from_slice(b"\0\0\x09\0\0\x09");
        data.resize(Self::HEAD_BYTES.saturating_sub(HEADER.len() + TAG_OVERHEAD_BYTES + configs.len()), 0);
        let mut head = HEADER.to_vec();
        head[4] = 4 * u8::from(self.has_audio) + u8::from(self.has_video);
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

/// Reads the size of the largest picture from the beginning of a joined file, if it is not the first one.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the range is checked")]
pub(crate) fn largest_size(head: &[u8]) -> Option<[u32; 2]> {
    let mut rest = head.get(HEADER.len() + 11..)?.strip_prefix(METADATA)?.get(8..)?;
    let mut side = |name: &[u8]| {
        let (number, after) = rest.strip_prefix(name)?.split_first_chunk()?;
        rest = after;
        let side = f64::from_be_bytes(*number);
        (2.0..=16_384.0).contains(&side).then_some(side as u32)
    };
    Some([side(LARGEST_SIDES[0])?, side(LARGEST_SIDES[1])?])
}

fn pixels([width, height]: [u32; 2]) -> u32 {
    width * height
}
