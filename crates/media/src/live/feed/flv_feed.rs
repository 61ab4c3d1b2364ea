//! Keeps both tracks of FLV flowing to an encoder while the sender sends only one. Pure.
//!
//! ffmpeg fills a hole in a track only when it sees its end, and holds back the other track until then.

use super::tracks::{Picture, Sound, Tracks};
use crate::live::{
    flv::{HEADER, Tag},
    h264::Repeater,
};

const AUDIO: usize = 0;
const VIDEO: usize = 1;
/// The times between two silent blocks, and between two repeated pictures. ffmpeg fills the rest.
const STEPS_MS: [u32; 2] = [100, 40];
/// A track counts as missing when the other one has advanced this far. Viewers have about this much in reserve.
const WAIT_MS: u32 = 600;
/// The wait grows up to this for a sender that sends its tracks in turns.
const WAIT_MS_MAX: u32 = 4000;
/// The longest hole that one tag fills.
const FILLED_MS_MAX: u32 = 10_000;
/// Decoders get this much before the start of the output, to settle.
const LEAD_MS: u32 = 500;
/// An encoder keeps the format of its audio at least this long.
const FORMAT_MS_MIN: u32 = 1000;

#[derive(Debug)]
pub(super) struct FlvFeed {
    tracks: Tracks,
    /// The tracks that the rest of the input needs.
    pub(super) wanted: Option<Tracks>,
    /// Audio, then video.
    flows: [Flow; 2],
    configs: [Option<Tag>; 2],
    /// The sequence header that the video decoder has.
    decoder_config: Option<Tag>,
    repeater: Option<Repeater>,
    has_begun: bool,
    has_keyframe: bool,
}

/// The progress of one track.
#[expect(clippy::struct_field_names, reason = "names carry units")]
#[derive(Debug, Clone, Copy, Default)]
struct Flow {
    /// The time of the sender's last tag, and that of the other track at that moment.
    sent_ms: u32,
    other_ms: u32,
    /// The time of the last tag that was made up since then.
    filled_ms: Option<u32>,
    /// The latest presentation time of any tag.
    shown_ms: u32,
    wait_ms: u32,
}

impl FlvFeed {
    pub(super) fn new(tracks: Tracks) -> Self {
        Self {
            tracks,
            wanted: None,
            flows: [Flow::default(); 2],
            configs: [None, None],
            decoder_config: None,
            repeater: None,
            has_begun: false,
            has_keyframe: false,
        }
    }

    pub(super) fn take(&mut self, tag: Tag, out: &mut Vec<u8>) {
        if self.wanted.is_some() {
            return;
        }
        if !std::mem::replace(&mut self.has_begun, true) {
            self.begin(tag.time_ms, out);
        }
        let own = usize::from(tag.is_video);
        if tag.is_config() {
            self.configs[own] = Some(tag);
            return;
        }
        self.wanted = self.tracks_for(&tag);
        if self.wanted.is_some() {
            return;
        }
        self.fill(1 - own, tag.time_ms, out);
        if !tag.is_video {
            return self.take_block(&tag, out);
        }
        self.has_keyframe |= tag.is_keyframe();
        if let Some(config) = self.configs[VIDEO].clone().filter(|_| self.has_keyframe && self.tracks.picture.is_some())
        {
            self.note(VIDEO, &tag);
            self.write_frame(&config, &tag, out);
        }
    }

    /// ffmpeg only maps tracks that it finds at the start, and waits for those that the header announces.
    fn begin(&mut self, time_ms: u32, out: &mut Vec<u8>) {
        let Tracks { picture, sound, .. } = self.tracks.clone();
        let mut header = HEADER;
        header[4] = 4 * u8::from(sound.is_some()) + u8::from(picture.is_some());
        out.extend_from_slice(&header);
        let flow = Flow { sent_ms: time_ms, other_ms: time_ms, filled_ms: None, shown_ms: time_ms, wait_ms: WAIT_MS };
        self.flows = [flow; 2];
        if let Some(sound) = sound {
            let time_ms = time_ms.max(self.lead_start_ms());
            let block = Tag { body: sound.silence().unwrap_or(sound.block.body.clone()), ..sound.block };
            sound.config.into_iter().chain([block]).for_each(|tag| Tag { time_ms, ..tag }.write(out));
        }
        if let Some(Picture { config, keyframe }) = picture.filter(|picture| picture.keyframe.time_ms != time_ms) {
            self.write_frame(&config, &Tag { time_ms, ..keyframe }, out);
        }
    }

    /// Returns other tracks if this encoder cannot take a tag, or cannot go on without the missing sound.
    fn tracks_for(&self, tag: &Tag) -> Option<Tracks> {
        let since_ms = tag.time_ms.checked_sub(self.tracks.chosen_ms)?;
        let mut wanted = self.tracks.clone();
        wanted.chosen_ms = tag.time_ms;
        if !tag.is_video {
            let heard = Sound::of(self.configs[AUDIO].as_ref(), tag);
            if wanted.sound.is_some_and(|sound| sound.has_format_of(&heard) || since_ms < FORMAT_MS_MIN) {
                return None;
            }
            wanted.sound = Some(heard);
        } else if wanted.picture.is_none() && tag.is_keyframe() {
            wanted.picture = Some(Picture { config: self.configs[VIDEO].clone()?, keyframe: tag.clone() });
        } else {
            let silent_ms = tag.time_ms.saturating_sub(self.flows[AUDIO].other_ms).min(since_ms);
            wanted.picture.as_ref()?;
            wanted.sound.take_if(|sound| silent_ms > WAIT_MS_MAX && sound.silence().is_none())?;
        }
        Some(wanted)
    }

    fn take_block(&mut self, block: &Tag, out: &mut Vec<u8>) {
        let heard = Sound::of(self.configs[AUDIO].as_ref(), block);
        if self.tracks.sound.as_ref().is_some_and(|sound| sound.has_format_of(&heard)) {
            self.note(AUDIO, block);
            if block.time_ms >= self.lead_start_ms() {
                block.write(out);
            }
        }
    }

    fn write_frame(&mut self, config: &Tag, frame: &Tag, out: &mut Vec<u8>) {
        if self.decoder_config.as_ref().is_none_or(|known| known.body != config.body) {
            Tag { time_ms: frame.time_ms, ..config.clone() }.write(out);
            self.decoder_config = Some(config.clone());
            self.repeater = Repeater::new(config);
        }
        if let Some(repeater) = &mut self.repeater {
            repeater.follow(frame);
        }
        self.flows[VIDEO].shown_ms = self.flows[VIDEO].shown_ms.max(frame.shown_ms());
        frame.write(out);
    }

    fn note(&mut self, track: usize, tag: &Tag) {
        let other_ms = self.flows[1 - track].sent_ms;
        let flow = &mut self.flows[track];
        if let Some(late_ms) = flow.filled_ms.take().and_then(|filled_ms| filled_ms.checked_sub(tag.shown_ms())) {
            flow.wait_ms = (flow.wait_ms + STEPS_MS[track]).saturating_add(late_ms).min(WAIT_MS_MAX);
        }
        flow.sent_ms = tag.time_ms;
        flow.other_ms = other_ms;
        flow.shown_ms = flow.shown_ms.max(tag.shown_ms());
    }

    /// Lets a missing track follow the other one, which has reached `now_ms`.
    fn fill(&mut self, track: usize, now_ms: u32, out: &mut Vec<u8>) {
        let Flow { sent_ms, other_ms, shown_ms, wait_ms, .. } = self.flows[track];
        // A track whose clock is always behind the other one keeps its distance.
        let due_ms = sent_ms.saturating_add(now_ms.saturating_sub(other_ms)).min(now_ms);
        let last_ms = due_ms.saturating_sub(wait_ms);
        let earliest_ms = self.lead_start_ms().max(last_ms.saturating_sub(FILLED_MS_MAX));
        let first_ms = shown_ms.saturating_add(STEPS_MS[track]).max(earliest_ms);
        if first_ms > last_ms {
            return;
        }
        let body = match track {
            VIDEO => self.repeater.as_ref().and_then(Repeater::repetition),
            _ => self.tracks.sound.as_ref().and_then(Sound::silence),
        };
        let Some(body) = body else { return };
        for time_ms in (first_ms..=last_ms).step_by(STEPS_MS[track] as usize) {
            Tag { is_video: track == VIDEO, time_ms, body: body.clone() }.write(out);
            self.flows[track].filled_ms = Some(time_ms);
            self.flows[track].shown_ms = time_ms;
        }
    }

    fn lead_start_ms(&self) -> u32 {
        self.tracks.start_ms.saturating_sub(LEAD_MS)
    }
}
