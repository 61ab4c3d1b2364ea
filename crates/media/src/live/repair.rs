//! Brings the messages of RTMP senders into the form that FLV prescribes. Pure.
//!
//! Cameras and apps often pass on what their chips produce: parameter sets within the frames or in messages of their own,
//! start codes instead of lengths, keyframes without their mark, and AAC with ADTS headers instead of a sequence header.

use bytes::Bytes;

use super::{
    flv::{AAC, AVC, CONFIG_BYTES_MAX, MP3, Tag, VIDEO_HEAD_BYTES},
    h264::{self, Config, IDR_SLICE, PPS, SLICE, SPS},
};

/// The codec number of audio in Enhanced RTMP. Video sets the highest bit instead.
const ENHANCED_AUDIO: u8 = 9;
/// The kinds of Enhanced RTMP messages that describe channels or colours, or carry further tracks.
const EXTRA_AUDIO_KINDS: [u8; 2] = [4, 5];
const EXTRA_VIDEO_KINDS: [u8; 2] = [4, 6];
/// The most units and bytes that wait for their frame.
const HELD_UNITS_MAX: usize = 64;
const HELD_BYTES_MAX: usize = 64 << 10;
const START_CODE: [u8; 3] = [0, 0, 1];

/// The sender uses a codec that ffmpeg cannot read from FLV in all supported versions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnsupportedCodec {
    #[error("The video is not H.264. Choose H.264 (x264) in the settings of your encoder; HEVC and AV1 do not work.")]
    Video,
    #[error("The sound is neither AAC nor MP3. Choose AAC in the settings of your encoder.")]
    Audio,
}

/// The state of one connection.
#[derive(Debug, Default)]
pub(super) struct Repair {
    video_config: Option<Config>,
    /// The units that have arrived without a picture.
    held: Vec<Bytes>,
    has_audio_config: bool,
    /// The sequence header that the last ADTS header has implied.
    adts_config: Option<[u8; 4]>,
}

impl Repair {
    /// Returns the tags that a message stands for.
    pub(super) fn take(&mut self, tag: Tag) -> Result<Vec<Tag>, UnsupportedCodec> {
        if !is_media(&tag)? {
            return Ok(Vec::new());
        }
        Ok(match (tag.is_video, tag.is_config()) {
            (true, true) => self.take_video_config(tag),
            (true, false) => self.take_frame(tag),
            (false, true) => {
                self.has_audio_config = true;
                vec![tag]
            }
            (false, false) => self.take_block(tag),
        })
    }

    fn take_video_config(&mut self, tag: Tag) -> Vec<Tag> {
        if let Some(units) = units_after_start_codes(&tag.body) {
            self.held = units;
            return Vec::new();
        }
        self.video_config = Config::read(&tag.body);
        vec![tag]
    }

    fn take_frame(&mut self, mut frame: Tag) -> Vec<Tag> {
        let length_bytes = self.video_config.as_ref().map_or(4, |config| config.length_bytes);
        let sent = h264::units(&frame.body, length_bytes).or_else(|| units_after_start_codes(&frame.body));
        let Some(sent) = sent else { return vec![frame] };
        let units = [std::mem::take(&mut self.held), sent].concat();
        if !units.iter().any(|unit| (SLICE..=IDR_SLICE).contains(&h264::kind(unit))) {
            if units.len() <= HELD_UNITS_MAX && units.iter().map(Bytes::len).sum::<usize>() <= HELD_BYTES_MAX {
                // A slice would keep the memory of its whole message.
                self.held = units.iter().map(|unit| Bytes::copy_from_slice(unit)).collect();
            }
            return Vec::new();
        }
        let mut body = frame.body[..VIDEO_HEAD_BYTES].to_vec();
        if units.iter().any(|unit| h264::kind(unit) == IDR_SLICE) {
            body[0] = 0x10 | AVC;
        }
        h264::put_units(&mut body, &units, length_bytes);
        frame.body = body.into();
        let config = self.config_for(&units, length_bytes).map(|body| Tag { body, ..frame.clone() });
        config.into_iter().chain([frame]).collect()
    }

    /// Returns a new sequence header if the units of a frame have an SPS that the current one lacks.
    fn config_for(&mut self, units: &[Bytes], length_bytes: usize) -> Option<Bytes> {
        let sps = units.iter().rfind(|unit| h264::kind(unit) == SPS)?;
        if self.video_config.as_ref().is_some_and(|config| config.sets.contains(sps)) {
            return None;
        }
        let sets = [sps].into_iter().chain(units.iter().filter(|unit| h264::kind(unit) == PPS)).cloned().collect();
        let body = Config { length_bytes, sets }.body().filter(|body| body.len() <= CONFIG_BYTES_MAX)?;
        self.video_config = Config::read(&body);
        Some(body)
    }

    fn take_block(&mut self, block: Tag) -> Vec<Tag> {
        // ffmpeg reads ADTS after a sequence header by itself.
        let Some((config, body)) = without_adts(&block).filter(|_| !self.has_audio_config) else { return vec![block] };
        let is_new = self.adts_config.replace(config) != Some(config);
        let config = is_new.then(|| Tag { body: Bytes::copy_from_slice(&config), ..block.clone() });
        config.into_iter().chain([Tag { body, ..block }]).collect()
    }
}

/// Returns false for empty messages, commands to players, the end of a sequence, and the extras of Enhanced RTMP.
fn is_media(tag: &Tag) -> Result<bool, UnsupportedCodec> {
    let [first, second, _, ..] = tag.body[..] else { return Ok(false) };
    let is_oversized = tag.is_config() && tag.body.len() > CONFIG_BYTES_MAX;
    if !tag.is_video {
        return match tag.codec() {
            AAC | MP3 if !is_oversized => Ok(true),
            ENHANCED_AUDIO if EXTRA_AUDIO_KINDS.contains(&(first & 0x0f)) => Ok(false),
            _ => Err(UnsupportedCodec::Audio),
        };
    }
    let is_enhanced = first & 0x80 != 0;
    if is_enhanced && EXTRA_VIDEO_KINDS.contains(&(first & 0x0f)) {
        return Ok(false);
    }
    if is_enhanced || tag.codec() != AVC || is_oversized {
        return Err(UnsupportedCodec::Video);
    }
    Ok(first >> 4 != 5 && second <= 1 && tag.body.len() > VIDEO_HEAD_BYTES)
}

/// The units of a body in the format of H.264's annex B.
fn units_after_start_codes(body: &Bytes) -> Option<Vec<Bytes>> {
    let content = body.get(VIDEO_HEAD_BYTES..)?;
    let mut rest = content.strip_prefix(&START_CODE).or_else(|| content.strip_prefix(&[0, 0, 0, 1]))?;
    let mut units = Vec::new();
    while !rest.is_empty() {
        let end = rest.windows(START_CODE.len()).position(|bytes| bytes == START_CODE).unwrap_or(rest.len());
        // Zeros at the end belong to the next start code.
        if let Some(last) = rest[..end].iter().rposition(|byte| *byte != 0) {
            units.push(body.slice_ref(&rest[..=last]));
        }
        rest = rest.get(end + START_CODE.len()..).unwrap_or_default();
    }
    Some(units)
}

/// The bodies of the sequence header and of the block in an ADTS frame (ISO/IEC 14496-3, 1.A.2.2).
fn without_adts(block: &Tag) -> Option<([u8; 4], Bytes)> {
    let [format, 1, 0xff, flags @ 0xf0..=0xff, profile, channels, ..] = block.body[..] else { return None };
    let object_type = (profile >> 6) + 1;
    let rate = profile >> 2 & 0x0f;
    let channels = (profile & 1) << 2 | channels >> 6;
    let header_bytes = if flags & 1 == 1 { 7 } else { 9 };
    let content = block.body.get(2 + header_bytes..).filter(|_| block.codec() == AAC)?;
    let config = [format, 0, object_type << 3 | rate >> 1, (rate & 1) << 7 | channels << 3];
    Some((config, [&[format, 1], content].concat().into()))
}
