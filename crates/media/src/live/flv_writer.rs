//! Puts the messages of an RTMP sender on one continuous clock, and writes them as slices. Pure.
//!
//! Senders omit and misstate metadata, so only the packets count.

use super::flv::{AAC, AVC, HEADER, MP3, Tag};

/// A larger step of the time is a fault of the sender's clock, and is left out.
const STEP_MS_MAX: i64 = 10_000;
/// The largest sequence header. Real ones have less than a hundred bytes.
pub(super) const CONFIG_BYTES_MAX: usize = 1024;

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
pub struct FlvWriter {
    /// Audio, then video.
    tracks: [Track; 2],
    /// The time of the broadcast at which this connection begins.
    pub start_ms: u32,
}

#[derive(Debug, Default)]
struct Track {
    config: Option<Tag>,
    /// The sender's time at the start of the connection. `None` before the first frame.
    origin_ms: Option<u32>,
    last_ms: u32,
}

impl FlvWriter {
    /// Takes a message with the sender's time. Returns it with the time since the first keyframe, unless it is of no use.
    pub fn take(&mut self, mut tag: Tag) -> Result<Option<Tag>, UnsupportedCodec> {
        if !is_media(&tag)? {
            return Ok(None);
        }
        let (own, has_begun) = (usize::from(tag.is_video), self.tracks[1].origin_ms.is_some());
        if tag.is_config() {
            tag.time_ms = self.tracks[own].last_ms;
            self.tracks[own].config = Some(tag.clone());
            return Ok(has_begun.then_some(tag));
        }
        let is_decodable = self.tracks[own].config.is_some() || (!tag.is_video && tag.codec() == MP3);
        if !is_decodable || !(has_begun || tag.is_keyframe()) {
            return Ok(None);
        }
        // Both tracks keep one origin as long as possible, also after a jump, so that they stay in sync.
        let (now_ms, sent_ms) = (self.elapsed_ms(), tag.time_ms);
        let since = |origin: u32| i64::from(sent_ms.wrapping_sub(origin).cast_signed());
        let origins = [self.tracks[own].origin_ms, self.tracks[1 - own].origin_ms];
        let last_ms = i64::from(self.tracks[own].last_ms);
        let fits = |origin: &u32| (last_ms - 1000..=i64::from(now_ms) + STEP_MS_MAX).contains(&since(*origin));
        let next_ms = if has_begun { now_ms + 20 } else { 0 };
        let origin = origins.into_iter().flatten().find(fits).unwrap_or(sent_ms.wrapping_sub(next_ms));
        let track = &mut self.tracks[own];
        track.origin_ms = Some(origin);
        // Audio from before the first picture is dropped.
        let Ok(time_ms) = u32::try_from(since(origin)) else { return Ok(None) };
        track.last_ms = track.last_ms.max(time_ms);
        Ok(Some(Tag { time_ms: track.last_ms, ..tag }))
    }

    /// The time since the first keyframe.
    pub fn elapsed_ms(&self) -> u32 {
        self.tracks[0].last_ms.max(self.tracks[1].last_ms)
    }

    /// Appends a tag from [`Self::take`]. Each slice begins with the sequence headers, so it can be read alone.
    pub fn write(&self, tag: &Tag, slice: &mut Vec<u8>) {
        let time_ms = self.start_ms.saturating_add(tag.time_ms);
        if slice.is_empty() {
            slice.extend_from_slice(&HEADER);
            let configs = self.tracks.iter().rev().filter_map(|track| track.config.clone());
            configs.for_each(|config| Tag { time_ms, ..config }.write(slice));
        }
        Tag { time_ms, ..tag.clone() }.write(slice);
    }
}

/// Returns false for empty messages, commands to players and the end of a sequence.
fn is_media(tag: &Tag) -> Result<bool, UnsupportedCodec> {
    let [first, second, _, ..] = tag.body[..] else { return Ok(false) };
    let is_oversized = tag.is_config() && tag.body.len() > CONFIG_BYTES_MAX;
    if !tag.is_video {
        return if matches!(tag.codec(), AAC | MP3) && !is_oversized { Ok(true) } else { Err(UnsupportedCodec::Audio) };
    }
    // The highest bit marks Enhanced RTMP.
    if first & 0x80 != 0 || tag.codec() != AVC || is_oversized {
        return Err(UnsupportedCodec::Video);
    }
    Ok(first >> 4 != 5 && second <= 1 && tag.body.len() > 5)
}
