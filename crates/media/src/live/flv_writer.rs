//! Puts the messages of an RTMP sender on one continuous clock, and writes them as slices. Pure.
//!
//! Senders omit and misstate metadata, so only the packets count.

use super::{
    flv::{HEADER, MP3, Tag},
    repair::{Repair, UnsupportedCodec},
};

/// A larger step of the time is a fault of the sender's clock, and is left out.
const STEP_MS_MAX: i64 = 10_000;
/// A broadcast begins without a picture after this much sound. It waits longer if the sender has sent any video.
const SOUND_ALONE_MS: u32 = 5000;
const KEYFRAME_WAIT_MS: u32 = 15_000;
/// It also begins when this much sound waits, which takes a clock that stands still.
const EARLY_BYTES_MAX: usize = 1 << 20;

/// The state of one connection.
#[derive(Debug, Default)]
pub struct FlvWriter {
    repair: Repair,
    /// Audio, then video.
    tracks: [Track; 2],
    /// The audio that has arrived before the beginning, and its size.
    early: Vec<Tag>,
    early_bytes: usize,
    has_sent_video: bool,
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
    /// Takes a message with the sender's time. Returns the tags that are now due, with the time since the beginning.
    pub fn take(&mut self, message: Tag) -> Result<Vec<Tag>, UnsupportedCodec> {
        self.has_sent_video |= message.is_video;
        let mut due = Vec::new();
        for tag in self.repair.take(message)? {
            let has_begun = self.has_begun();
            let track = &mut self.tracks[usize::from(tag.is_video)];
            if tag.is_config() {
                let config = track.config.insert(Tag { time_ms: track.last_ms, ..tag });
                due.extend(has_begun.then(|| config.clone()));
            } else if tag.is_video {
                if track.config.is_some() && (track.origin_ms.is_some() || tag.is_keyframe()) {
                    self.early = Vec::new();
                    due.extend(self.timed(tag));
                }
            } else if track.config.is_some() || tag.codec() == MP3 {
                let blocks = if has_begun { vec![tag] } else { self.wait_for_picture(tag) };
                due.extend(blocks.into_iter().filter_map(|block| self.timed(block)));
            }
        }
        Ok(due)
    }

    fn has_begun(&self) -> bool {
        self.tracks.iter().any(|track| track.origin_ms.is_some())
    }

    /// Returns all audio so far if the broadcast has to begin without a picture.
    fn wait_for_picture(&mut self, block: Tag) -> Vec<Tag> {
        let first_ms = self.early.first().unwrap_or(&block).time_ms;
        let waited_ms = block.time_ms.wrapping_sub(first_ms);
        // Some senders stamp their first block with 0, and the others with the time of their clock.
        if i64::from(waited_ms) > i64::from(KEYFRAME_WAIT_MS) + STEP_MS_MAX {
            self.early.clear();
        }
        self.early_bytes += block.body.len();
        self.early.push(block);
        let wait_ms = if self.has_sent_video { KEYFRAME_WAIT_MS } else { SOUND_ALONE_MS };
        let has_waited = self.early.len() > 1 && waited_ms >= wait_ms;
        if has_waited || self.early_bytes > EARLY_BYTES_MAX { std::mem::take(&mut self.early) } else { Vec::new() }
    }

    fn timed(&mut self, tag: Tag) -> Option<Tag> {
        let own = usize::from(tag.is_video);
        // Both tracks keep one origin as long as possible, also after a jump, so that they stay in sync.
        let (now_ms, sent_ms) = (self.elapsed_ms(), tag.time_ms);
        let since = |origin: u32| i64::from(sent_ms.wrapping_sub(origin).cast_signed());
        let origins = [self.tracks[own].origin_ms, self.tracks[1 - own].origin_ms];
        let last_ms = i64::from(self.tracks[own].last_ms);
        let fits = |origin: &u32| (last_ms - 1000..=i64::from(now_ms) + STEP_MS_MAX).contains(&since(*origin));
        let next_ms = if self.has_begun() { now_ms + 20 } else { 0 };
        let origin = origins.into_iter().flatten().find(fits).unwrap_or(sent_ms.wrapping_sub(next_ms));
        let track = &mut self.tracks[own];
        track.origin_ms = Some(origin);
        // Audio from before the first picture is dropped.
        let time_ms = u32::try_from(since(origin)).ok()?;
        track.last_ms = track.last_ms.max(time_ms);
        Some(Tag { time_ms: track.last_ms, ..tag })
    }

    /// The time since the beginning.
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
