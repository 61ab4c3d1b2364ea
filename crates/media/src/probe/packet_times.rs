//! The times of all packets of a source, stream by stream. Pure.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::{Limits, error::SourceFault};
use triton_media_plan::Timestamp;

/// The longest gap allowed between packets of an audio-only file. Encoders that send nothing during silence still
/// send a packet every second.
pub(crate) const GAP_MAX: Duration = Duration::from_secs(600);
/// Packets that are further apart than this belong to different runs.
const RUN_GAP_SECONDS: f64 = 2.0;
/// The maximum number of runs stored for one stream. Later packets are added to the last run.
const RUNS_MAX: usize = 10_000;

/// The shortest time between two keyframes that are stored, and their maximum number.
const KEYFRAME_GAP_SECONDS: f64 = 8.0;
const KEYFRAMES_MAX: usize = 10_000;

/// The packets listed by ffprobe's `stream_index,pts_time,dts_time,duration_time,pos,flags` lines.
#[derive(Debug, Default)]
pub(crate) struct PacketScan {
    line: Vec<u8>,
    streams: BTreeMap<u32, Packets>,
}

/// The packets of one stream.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Packets {
    pub(crate) count: u64,
    /// The latest start of any packet, in presentation time.
    pub(crate) latest_seconds: f64,
    /// The latest end of any packet.
    pub(crate) end_seconds: f64,
    /// Packets that follow each other without a gap, in the order of the file.
    pub(crate) runs: Vec<Run>,
    /// Some of the keyframes, in ascending order.
    pub(crate) keyframes: Vec<Keyframe>,
    /// Presentation time of the previous packet.
    last_seconds: Option<f64>,
    /// The longest time from one packet to the next, or the longest duration of a packet.
    longest_gap_seconds: f64,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Keyframe {
    pub(crate) seconds: f64,
    /// The place in the file, in bytes.
    pub(crate) position: u64,
}

/// Packets without a long gap, in seconds on the container's clock.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Run {
    pub(crate) start: f64,
    pub(crate) end: f64,
    pub(crate) packets: u64,
}

impl PacketScan {
    const LINE_BYTES_MAX: usize = 256;

    /// The packets of the stream with that index.
    pub(crate) fn packets(&self, index: u32) -> Packets {
        self.streams.get(&index).cloned().unwrap_or_default()
    }

    /// The latest end of any packet in any stream.
    pub(crate) fn end_seconds(&self) -> f64 {
        self.streams.values().map(|packets| packets.end_seconds).fold(0.0, f64::max)
    }

    /// Returns a reason to refuse the source, if there is one. This is checked while packets still arrive, because a
    /// stream may never end. `limited_stream` is the stream whose length is limited, with its start.
    pub(crate) fn refusal(&self, limited_stream: Option<(u32, Timestamp)>, limits: &Limits) -> Option<SourceFault> {
        let seconds = limited_stream.and_then(|(index, start)| Some(self.streams.get(&index)?.seconds(start)));
        let seconds = seconds.unwrap_or(0.0);
        let duration = Duration::from_secs_f64(seconds.min(1e12));
        if duration > limits.duration_max {
            return Some(SourceFault::TooLong { duration, max: limits.duration_max });
        }
        let has_too_many = self.streams.values().any(|packets| packets.count > limits.frames_max);
        has_too_many.then_some(SourceFault::TooManyFrames { max: limits.frames_max })
    }

    pub(crate) fn push(&mut self, piece: &[u8]) {
        for &byte in piece {
            if byte != b'\n' {
                if self.line.len() < Self::LINE_BYTES_MAX {
                    self.line.push(byte);
                }
                continue;
            }
            let line = std::mem::take(&mut self.line);
            self.push_line(std::str::from_utf8(&line).unwrap_or_default());
        }
    }

    fn push_line(&mut self, line: &str) {
        let mut fields = line.split(',').map(str::trim);
        let Some(Ok(index)) = fields.next().map(str::parse) else { return };
        let mut seconds = || fields.next().and_then(|field| field.parse::<f64>().ok());
        let (pts, dts, duration) = (seconds(), seconds(), seconds());
        let position = fields.next().and_then(|field| field.parse().ok());
        let flags = fields.next().unwrap_or_default();
        // The flag `D` marks packets that an edit list hides.
        let is_hidden = flags.contains('D');
        let packets = self.streams.entry(index).or_default();
        packets.count += 1;
        // AVI has only decoding times.
        if let Some(at) = pts.or(dts).filter(|at| at.is_finite() && !is_hidden) {
            packets.push(at, duration.unwrap_or(0.0));
            let is_due = packets.keyframes.last().is_none_or(|last| at >= last.seconds + KEYFRAME_GAP_SECONDS);
            if is_due && flags.contains('K') && packets.keyframes.len() < KEYFRAMES_MAX {
                packets.keyframes.extend(position.map(|position| Keyframe { seconds: at, position }));
            }
        }
    }
}

impl Packets {
    /// Seconds from `start` to the end of the last packet seen.
    pub(crate) fn seconds(&self, start: Timestamp) -> f64 {
        let seconds = self.end_seconds - start.seconds();
        if seconds.is_finite() { seconds.max(0.0) } else { 0.0 }
    }

    /// Refuses audio with a very long gap. Generating video for the gap costs as much as for real audio, although the
    /// gap takes hardly a byte in the upload.
    pub(crate) fn gap_fault(&self) -> Option<SourceFault> {
        let duration = Duration::from_secs_f64(self.longest_gap_seconds.clamp(0.0, 1e12));
        (duration > GAP_MAX).then_some(SourceFault::Gap { duration, max: GAP_MAX })
    }

    fn push(&mut self, at: f64, duration: f64) {
        // In MP4, the packet before a gap has a duration that covers the gap.
        let since_last = self.last_seconds.map_or(0.0, |last| at - last);
        self.longest_gap_seconds = self.longest_gap_seconds.max(since_last).max(duration);
        self.latest_seconds = self.last_seconds.map_or(at, |_| self.latest_seconds.max(at));
        self.last_seconds = Some(at);
        self.end_seconds = self.end_seconds.max(at + duration);
        let end = at + duration.min(RUN_GAP_SECONDS);
        let is_full = self.runs.len() >= RUNS_MAX;
        match self.runs.last_mut() {
            Some(run) if is_full || (run.start - RUN_GAP_SECONDS..run.end + RUN_GAP_SECONDS).contains(&at) => {
                *run = Run { start: run.start.min(at), end: run.end.max(end), packets: run.packets + 1 };
            }
            _ => self.runs.push(Run { start: at, end, packets: 1 }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packets(lines: &[u8]) -> Packets {
        let mut scan = PacketScan::default();
        scan.push(lines);
        scan.packets(0)
    }

    #[test]
    fn latest_packet_determines_the_duration() {
        let mut scan = PacketScan::default();
        scan.push(b"0,0.000000,0.000000,0.040000,K_\n0,0.12");
        scan.push(b"0000,0.040000,0.040000,__\n0,0.080000,0.080000,N/A,__\n0,N/A,N/A,N/A,__,\n1,7.0,7.0,1.0,K__\n");
        let packets = scan.packets(0);
        assert!((packets.end_seconds - 0.16).abs() < 1e-9);
        assert!((packets.latest_seconds - 0.12).abs() < 1e-9);
        assert_eq!((packets.count, scan.packets(1).count, scan.packets(2).count), (4, 1, 0));
    }

    #[test]
    fn packets_hidden_by_an_edit_list_are_not_timed() {
        let packets = packets(b"0,-5.0,-5.0,0.04,48,KD\n0,9.0,9.0,0.04,60,_D_\n0,0.0,0.0,0.04,72,__\n");
        assert_eq!(packets.runs, [Run { start: 0.0, end: 0.04, packets: 1 }]);
    }

    #[test]
    fn long_gap_begins_another_run() {
        let packets =
            packets(b"0,1.0,1.0,0.5,\n0,1.5,1.5,0.5,\n0,5.0,5.0,0.5,\n0,N/A,5.5,90.0,\n0,7000.0,7000.0,0.5,\n");
        let runs = [(1.0, 2.0, 2), (5.0, 7.5, 2), (7000.0, 7000.5, 1)];
        assert_eq!(packets.runs, runs.map(|(start, end, packets)| Run { start, end, packets }));
    }

    #[test]
    fn endless_stream_is_refused_before_it_ends() {
        let start = Timestamp { ticks: 10, numerator: 1, denominator: 1 };
        let limits = Limits { duration_max: Duration::from_secs(60), frames_max: 3, ..Limits::default() };
        let mut scan = PacketScan::default();
        scan.push(b"0,69.0,69.0,1.0,\n1,7000.0,7000.0,1.0,\n");
        assert_eq!(scan.refusal(Some((0, start)), &limits), None);
        scan.push(b"0,70.0,70.0,1.0,\n");
        assert!(matches!(scan.refusal(Some((0, start)), &limits), Some(SourceFault::TooLong { .. })));
        let mut untimed = PacketScan::default();
        untimed.push(b"0,N/A,N/A,N/A,\n0,N/A,N/A,N/A,\n0,N/A,N/A,N/A,\n");
        assert_eq!(untimed.refusal(Some((0, start)), &limits), None);
        untimed.push(b"0,N/A,N/A,N/A,\n");
        assert_eq!(untimed.refusal(Some((0, start)), &limits), Some(SourceFault::TooManyFrames { max: 3 }));
    }

    #[test]
    fn gap_is_found_between_packets_and_in_packet_durations() {
        let has_gap = |times: &[(&str, &str)]| {
            let lines: Vec<String> = times.iter().map(|(at, duration)| format!("0,{at},{at},{duration},\n")).collect();
            packets(lines.concat().as_bytes()).gap_fault().is_some()
        };
        assert!(!has_gap(&[("N/A", "N/A"), ("5000.0", "0.02")]));
        assert!(!has_gap(&[("5000.0", "0.02"), ("5000.02", "0.02"), ("5600.0", "0.02")]));
        assert!(has_gap(&[("0.0", "0.02"), ("601.0", "0.02")]));
        assert!(has_gap(&[("0.0", "601.0"), ("601.0", "0.02")]));
        assert!(has_gap(&[("0.0", "0.02"), ("0.02", "601.0")]));
    }
}
