//! Judges the movement in a whole source by the sizes of its frames. Pure.
//!
//! Rates are in bits per second for a thousand pixels, so that they fit every frame size. In 1080p, 500 is about 1 Mb/s.

use triton_media_plan::{Quiet, SourceInfo};

/// The movement of a stretch is the median of its seconds, so that changes of slides do not count.
const STRETCH_SECONDS: usize = 8;
/// One in this many stretches may have any movement.
const STRETCHES_PER_BURST: usize = 20;
/// So may one in this many seconds. Movement for a tenth of the time touches more than a tenth of the seconds.
const SECONDS_PER_BURST: usize = 7;
/// The rate between keyframes that a pointer and a small camera picture need.
const QUIET_RATE_MAX: u64 = 120;
/// A slow line cannot carry more than this.
const HIGH_RATE: u64 = 600;
/// The size of a slide full of small text, in bits for a thousand pixels.
const KEYFRAME_BITS_MAX: u64 = 1000;
/// A film needs at least this many times the rate of the slides around it.
const FILM_FACTOR: u64 = 4;

/// The bytes of a stretch that a bad mobile line carries beside the audio: 200 kb/s.
const ANY_LINE_BYTES_MAX: u64 = 200_000;

/// One frame of a source.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FrameSize {
    /// The second of the source in which it is decoded.
    pub(crate) second: u64,
    pub(crate) bytes_len: u32,
    pub(crate) is_keyframe: bool,
}

/// The conclusion from the sizes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Quiet,
    /// A considerable part moves much more than the rest.
    HasFilm,
    /// Camera footage and slides with a generous bit rate have the same sizes.
    Unclear,
}

/// A summary of the sizes of all frames.
#[derive(Debug)]
pub(crate) struct FrameSizes {
    /// The rate between keyframes in each stretch, lowest first.
    movement: Vec<u64>,
    /// The highest rate between keyframes in a second, apart from bursts.
    busy_second: u64,
    /// The median size of a keyframe, in bits for a thousand pixels.
    keyframe_bits: u64,
    /// The rate of all frames together.
    average_rate: u64,
    /// The size of the busiest stretch if it began with the largest keyframe.
    peak_bytes: u64,
}

impl FrameSizes {
    /// Summarizes the frames of a source.
    pub(crate) fn of_source(frames: impl Iterator<Item = FrameSize>, info: &SourceInfo) -> Option<Self> {
        Self::new(frames, u64::from(info.video.width) * u64::from(info.video.height), info.duration().as_secs())
    }

    /// Returns `None` if there are no frames, or so many keyframes that the others say nothing about movement.
    fn new(frames: impl Iterator<Item = FrameSize>, pixels: u64, seconds: u64) -> Option<Self> {
        let bits = |bytes: u64| bytes.saturating_mul(8000) / pixels.max(1);
        let mut moving_bytes = vec![0_u64; usize::try_from(seconds).ok()?];
        let (mut keyframes, mut count, mut all_bytes) = (Vec::new(), 0, 0);
        for frame in frames {
            let Some(moving) = usize::try_from(frame.second).ok().and_then(|at| moving_bytes.get_mut(at)) else {
                break;
            };
            let bytes = u64::from(frame.bytes_len);
            (count, all_bytes) = (count + 1, all_bytes + bytes);
            if frame.is_keyframe {
                keyframes.push(bytes);
            } else {
                *moving += bytes;
            }
        }
        if keyframes.is_empty() || keyframes.len() * 4 > count {
            return None;
        }
        let busiest_bytes: u64 = moving_bytes.chunks(STRETCH_SECONDS).map(|stretch| stretch.iter().sum()).max()?;
        let peak_bytes = busiest_bytes + keyframes.iter().max()?;
        let mut movement: Vec<u64> =
            moving_bytes.as_chunks_mut::<STRETCH_SECONDS>().0.iter_mut().map(|stretch| bits(median(stretch))).collect();
        movement.sort_unstable();
        moving_bytes.sort_unstable();
        let busy_second = bits(*moving_bytes.iter().rev().nth(moving_bytes.len() / SECONDS_PER_BURST)?);
        let (keyframe_bits, average_rate) = (bits(median(&mut keyframes)), bits(all_bytes / seconds));
        (!movement.is_empty()).then_some(Self { movement, busy_second, keyframe_bits, average_rate, peak_bytes })
    }

    pub(super) fn verdict(&self) -> Verdict {
        let busy = self.busy_movement();
        let calm = self.movement.get(self.movement.len() / 4).copied().unwrap_or(0);
        // A starved film has small frames, too, but its keyframes are smaller than a second of movement.
        if busy <= QUIET_RATE_MAX && (busy..=KEYFRAME_BITS_MAX).contains(&self.keyframe_bits) {
            Verdict::Quiet
        } else if is_film(busy, calm) {
            Verdict::HasFilm
        } else {
            Verdict::Unclear
        }
    }

    /// The properties of the source, in case it is quiet.
    pub(super) fn quiet(&self) -> Quiet {
        let busiest = self.movement.last().copied().unwrap_or(0);
        Quiet {
            has_bursts: is_film(busiest, self.busy_movement()),
            has_high_bit_rate: self.average_rate > HIGH_RATE,
            fits_any_line: self.peak_bytes <= ANY_LINE_BYTES_MAX,
        }
    }

    /// The highest movement apart from bursts.
    fn busy_movement(&self) -> u64 {
        self.movement
            .iter()
            .rev()
            .nth(self.movement.len() / STRETCHES_PER_BURST)
            .map_or(0, |rate| self.busy_second.min(*rate))
    }
}

fn is_film(rate: u64, around: u64) -> bool {
    rate > HIGH_RATE && rate / FILM_FACTOR >= around
}

fn median(values: &mut [u64]) -> u64 {
    values.sort_unstable();
    values.get(values.len().saturating_sub(1) / 2).copied().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Ten minutes of 1080p30 with a keyframe every ten seconds. The size of the other frames depends on the second.
    fn sizes(keyframe_bytes: u32, bytes: impl Fn(u64) -> u32) -> FrameSizes {
        let frames = (0..600 * 30).map(|frame| {
            let (second, is_keyframe) = (frame / 30, frame % 300 == 0);
            FrameSize { second, bytes_len: if is_keyframe { keyframe_bytes } else { bytes(second) }, is_keyframe }
        });
        FrameSizes::new(frames, 1920 * 1080, 600).unwrap()
    }

    #[test]
    fn slides_are_quiet_despite_animated_changes() {
        let slides = sizes(150_000, |second| if second % 20 == 0 { 40_000 } else { 500 });
        assert_eq!((slides.verdict(), slides.quiet()), (Verdict::Quiet, Quiet::default()));
    }

    #[test]
    fn movement_for_a_tenth_of_the_time_is_a_burst_and_for_a_sixth_a_film() {
        let moving_until = |end| sizes(150_000, |second| if (410..end).contains(&second) { 20_000 } else { 500 });
        assert_eq!(moving_until(420).verdict(), Verdict::Quiet);
        assert!(moving_until(420).quiet().has_bursts);
        assert_eq!((moving_until(470).verdict(), moving_until(470).quiet().has_bursts), (Verdict::Quiet, true));
        assert_eq!(moving_until(510).verdict(), Verdict::HasFilm);
    }

    #[test]
    fn constant_rates_starved_films_and_detailed_pictures_prove_nothing() {
        let constant = sizes(150_000, |_| 25_000);
        assert_eq!(constant.verdict(), Verdict::Unclear);
        assert_eq!(constant.quiet(), Quiet { has_high_bit_rate: true, ..Quiet::default() });
        assert_eq!(sizes(12_000, |_| 900).verdict(), Verdict::Unclear);
        assert_eq!(sizes(500_000, |_| 500).verdict(), Verdict::Unclear);
    }

    #[test]
    fn one_busy_stretch_or_large_keyframes_need_more_than_any_line() {
        assert!(sizes(50_000, |_| 300).quiet().fits_any_line);
        assert!(!sizes(50_000, |second| if second == 99 { 9000 } else { 300 }).quiet().fits_any_line);
        assert!(!sizes(150_000, |_| 300).quiet().fits_any_line);
    }

    proptest! {
        #[test]
        fn any_frames_can_be_judged_unless_all_are_keyframes(
            frames in proptest::collection::vec((0_u64..50, any::<u32>(), 0_u8..9), 0..200),
            pixels in 0_u64..40_000_000,
            seconds in 0_u64..60,
        ) {
            let sizes = |kinds: u8| {
                let frame = |&(second, bytes_len, kind)| FrameSize { second, bytes_len, is_keyframe: kind < kinds };
                FrameSizes::new(frames.iter().map(frame), pixels, seconds)
            };
            prop_assert!(sizes(9).is_none());
            if let Some(sizes) = sizes(1) {
                prop_assert!(!sizes.quiet().has_bursts || sizes.movement.len() > 2);
                prop_assert!(sizes.verdict() != Verdict::HasFilm || sizes.movement.len() > 1);
            }
        }
    }
}
