//! Finds the discontinuities of MPEG streams from the times of their packets. Pure.

use triton_media_plan::Discontinuity;

use super::{
    DISCONTINUITIES_MAX,
    mpeg_packets::{PacketTimes, TICKS_PER_SECOND, elapsed, later},
};

/// A longer gap in all streams is closed, as ffmpeg does. Receivers leave such gaps when they pause.
const GAP_TICKS_MAX: i64 = 10 * TICKS_PER_SECOND;
/// Packets of one stream can be earlier than the previous one by this much, because some files list only the times at
/// which frames are shown.
const DISORDER_TICKS_MAX: i64 = TICKS_PER_SECOND;
/// Neighbouring packets of different streams can differ by this much.
const SKEW_TICKS_MAX: i64 = 3 * TICKS_PER_SECOND;
/// A new recording needs at least this many packets in a row. A shorter row consists of packets with damaged times, or
/// of subtitles that are sent early.
const PACKETS_MIN: u32 = 32;
/// If video packets are further apart, some frames have no time. Audio then determines the end of a recording.
const FRAME_TICKS_MAX: i64 = TICKS_PER_SECOND / 10;

/// Finds the places at which the clock jumps.
#[derive(Debug, Default)]
pub(super) struct RecordingFinder {
    pub(super) discontinuities: Vec<Discontinuity>,
    current: Recording,
    /// The packets that may begin the next recording, and the offset of the first one.
    next: Option<(u64, Recording)>,
}

#[derive(Debug, Default)]
struct Recording {
    streams: Vec<StreamClock>,
    packets: u32,
}

#[derive(Debug)]
struct StreamClock {
    id: u8,
    first_pts: u64,
    latest_pts: u64,
    last_dts: u64,
    /// The time between the last two packets.
    step: i64,
}

impl RecordingFinder {
    pub(super) fn is_full(&self) -> bool {
        self.discontinuities.len() >= DISCONTINUITIES_MAX
    }

    /// Takes the next packet, which is at `offset` in the source.
    pub(super) fn push(&mut self, offset: u64, stream: u8, times: PacketTimes) {
        if self.is_full() {
            return;
        }
        if self.current.continues_with(stream, times) {
            self.current.push(stream, times);
            self.next = None;
            return;
        }
        let next = self.next.take().filter(|(_, next)| next.continues_with(stream, times));
        let (start, mut next) = next.unwrap_or((offset, Recording::default()));
        next.push(stream, times);
        if next.packets < PACKETS_MIN {
            self.next = Some((start, next));
            return;
        }
        let shift = self.discontinuities.last().map_or(0, |place| place.shift);
        let shift = later(shift, self.current.ticks_to(&next).cast_unsigned());
        self.discontinuities.push(Discontinuity { offset: start, shift });
        self.current = next;
    }
}

impl Recording {
    /// Returns true if a packet of the stream `id` can belong to this recording.
    fn continues_with(&self, id: u8, times: PacketTimes) -> bool {
        let since = |stream: &StreamClock| elapsed(stream.last_dts, times.dts);
        match self.streams.iter().find(|stream| stream.id == id).map(since) {
            Some(own) if own < -DISORDER_TICKS_MAX => false,
            Some(own) if own <= GAP_TICKS_MAX => true,
            // A stream that pauses or begins late has the clock of the others.
            _ => {
                let is_near = |stream| (-SKEW_TICKS_MAX..=GAP_TICKS_MAX).contains(&since(stream));
                self.streams.is_empty() || self.streams.iter().any(is_near)
            }
        }
    }

    fn push(&mut self, id: u8, times: PacketTimes) {
        self.packets = self.packets.saturating_add(1);
        let PacketTimes { pts, dts } = times;
        let Some(stream) = self.streams.iter_mut().find(|stream| stream.id == id) else {
            self.streams.push(StreamClock { id, first_pts: pts, latest_pts: pts, last_dts: dts, step: 0 });
            return;
        };
        let step = elapsed(stream.last_dts, dts);
        stream.step = if step > 0 { step } else { stream.step };
        stream.last_dts = dts;
        if elapsed(stream.latest_pts, pts) > 0 {
            stream.latest_pts = pts;
        }
    }

    /// The ticks by which `next` has to be later so that it begins when this recording ends.
    fn ticks_to(&self, next: &Self) -> i64 {
        let same = |new: &StreamClock| self.streams.iter().find(|old| old.id == new.id);
        let pairs = next.streams.iter().filter_map(|new| Some((same(new).or(self.streams.first())?, new)));
        let best = pairs.min_by_key(|(old, new)| match old.id {
            _ if old.id != new.id => 3,
            0xE0..=0xEF if old.step > FRAME_TICKS_MAX => 2,
            0xE0..=0xEF => 0,
            _ => 1,
        });
        best.map_or(0, |(old, new)| elapsed(new.first_pts, old.latest_pts) + old.step)
    }
}

/// Returns true if the clock probably jumps between some of these times, which were read at regular distances.
pub(super) fn has_jump(times: &[u64]) -> bool {
    let mut steps: Vec<i64> = times.windows(2).map(|pair| elapsed(pair[0], pair[1])).collect();
    steps.sort_unstable();
    let (Some(least), Some(most)) = (steps.first(), steps.last()) else { return false };
    let usual = steps[steps.len() / 2];
    *least < -DISORDER_TICKS_MAX || *most > 10 * usual + GAP_TICKS_MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    const VIDEO: u8 = 0xE0;
    const AUDIO: u8 = 0xC0;
    const SECOND: u64 = 90_000;
    const NONE: [(u64, u64); 0] = [];

    /// Packets of video with 25 frames per second and of audio, from `start` on: stream, and time in ticks.
    fn recording(start: u64, seconds: u64) -> Vec<(u8, u64)> {
        (0..seconds * 25)
            .flat_map(|frame| {
                let at = start + frame * SECOND / 25;
                [(VIDEO, at), (AUDIO, at + 1000)].into_iter().take(if frame % 3 == 0 { 2 } else { 1 })
            })
            .collect()
    }

    /// The discontinuities of packets that are ten bytes apart: the number of the packet, and the shift in ticks.
    fn discontinuities(packets: &[(u8, u64)]) -> Vec<(u64, u64)> {
        let mut finder = RecordingFinder::default();
        for (offset, (stream, at)) in (0..).step_by(10).zip(packets) {
            finder.push(offset, *stream, PacketTimes { pts: *at, dts: *at });
        }
        finder.discontinuities.iter().map(|place| (place.offset / 10, place.shift)).collect()
    }

    #[test]
    fn next_recording_begins_when_the_previous_one_ends() {
        let (first, second) = (recording(SECOND, 5), recording(SECOND, 6));
        let count = first.len() as u64;
        let twice = [first.clone(), second.clone(), first.clone()].concat();
        assert_eq!(discontinuities(&twice), [(count, 5 * SECOND), (count + second.len() as u64, 11 * SECOND)]);
        let ahead = recording(500 * SECOND, 5);
        let back_by_494 = (1 << 33) - 494 * SECOND;
        assert_eq!(discontinuities(&[first, ahead].concat()), [(count, back_by_494)]);
    }

    #[test]
    fn damaged_times_and_pauses_of_one_stream_are_no_discontinuities() {
        let mut packets = recording((1 << 33) - 10 * SECOND, 20);
        for (_, at) in &mut packets {
            *at %= 1 << 33;
        }
        for damaged in [40, 41, 42, 200] {
            packets[damaged].1 ^= 1 << 30;
        }
        assert_eq!(discontinuities(&packets), NONE, "the clock passes its highest value");
        let pause = |packet: &(u8, u64)| packet.0 == VIDEO || !(20 * SECOND..50 * SECOND).contains(&packet.1);
        let packets: Vec<_> = recording(0, 70).into_iter().filter(pause).collect();
        assert_eq!(discontinuities(&packets), NONE);
        let mut packets = recording(0, 20);
        // Subtitles and audio of a DVD share a stream.
        for (stream, _) in &mut packets {
            *stream = if *stream == AUDIO { 0xBD } else { VIDEO };
        }
        packets.insert(200, (0xBD, packets[200].1 + 2 * SECOND));
        assert_eq!(discontinuities(&packets), NONE);
        let slides: Vec<_> = (0..30).map(|slide| (VIDEO, slide * 20 * SECOND)).collect();
        assert_eq!(discontinuities(&slides), NONE);
    }

    #[test]
    fn samples_show_jumps_in_both_directions() {
        let times = |seconds: &[u64]| seconds.iter().map(|second| second * SECOND).collect::<Vec<_>>();
        assert!(!has_jump(&times(&[0, 8, 20, 50, 51, 60, 66])));
        assert!(has_jump(&times(&[0, 8, 16, 24, 2, 10])));
        assert!(has_jump(&times(&[0, 8, 16, 124, 132, 140])));
        assert!(!has_jump(&times(&[0, 8, 16, 76, 84, 92])), "a part with a low bit rate");
        assert!(!has_jump(&times(&[5])) && !has_jump(&[]));
    }
}
