//! Decides from the index of an MP4 whether its own bitstream can be the top rendition (passthrough). Pure.
//!
//! A source conforms if it is H.264 with 8 bits and 4:2:0, and has the planned number of evenly spaced frames. Its groups of
//! pictures must be closed and load soon. Its bit rate must fit the rung. All other sources are encoded.
//!
//! An index can be wrong, so callers also check the bytes of frames, with `begins_with_idr` and `whole_units`.
//!
//! With passthrough, the keyframes of the source define the grid.

use std::ops::Range;

use bytes::Bytes;
use mp4_atom::{Avc1, Compressor, Matrix, StszSamples};
use triton_media_plan::{Colour, FrameRate, Rung, SourceInfo};

use super::{frame_times::FrameTimes, mp4_index::VideoTrack};
use crate::package::{
    cmaf::{codec_string, init_segment},
    fragment::Sample,
};

/// Segments are about as long as the ones we encode, and longer than `SEGMENT_SECONDS_MAX` only without a keyframe.
const SEGMENT_SECONDS: f64 = 4.5;
/// The first segment of a longer video is shorter, so that playback starts soon.
const FIRST_SEGMENT_SECONDS: f64 = 2.5;
const SEGMENT_SECONDS_MAX: f64 = 6.0;
/// The limits in seconds and bytes for groups of pictures that are longer. The first one fits x264's default of 250 frames, and
/// the second one Zoom. Both include a short group before the long one.
const LONG_SEGMENTS_MAX: [(f64, u64); 2] = [(11.5, 8 << 20), (31.5, 1 << 20)];
/// A shorter remainder joins the previous segment, unless the result is too long.
const REST_SECONDS_MIN: f64 = 1.0;
/// The most frames whose index is kept in memory: six hours at 60 per second.
const FRAMES_MAX: usize = 1_300_000;
/// The most bytes of the source that may be read for one segment: in total, and as a multiple of the segment's own
/// size.
const SPAN_BYTES_MAX: u64 = 256 << 20;
const SPAN_FACTOR_MAX: u64 = 8;
/// The audio between the frames of a still screen can be many times as large.
const SMALL_SPAN_BYTES: u64 = 4 << 20;
/// The H.264 profiles that all players decode, as `profile_idc`.
const BASELINE_MAIN_HIGH: [u8; 3] = [66, 77, 100];

/// The reason why a source's bitstream is not passed through, for the log.
pub(crate) type Rejection = &'static str;

/// The segments of a passthrough.
pub(crate) struct Boundaries {
    /// The frames at which they begin.
    pub(crate) frames: Vec<u64>,
    /// The highest bit rate of one of them.
    pub(crate) peak_bps: u64,
    /// True if workers up to 0.5.0 can copy them, too.
    pub(crate) fit_earlier_rules: bool,
}

/// All frames of a source in decoding order, with the timestamps of the rendition.
#[derive(Debug)]
pub(crate) struct PassthroughTrack {
    entry: Avc1,
    samples: Vec<Sample>,
    rate: FrameRate,
    has_exact_times: bool,
}

impl PassthroughTrack {
    /// Checks a video track in a file of `file_bytes` bytes, and returns it if it can be the rendition `rung`
    /// unchanged.
    pub(crate) fn of(track: VideoTrack, file_bytes: u64, info: &SourceInfo, rung: &Rung) -> Result<Self, Rejection> {
        let rate = info.video.frame_rate;
        check_entry(&track, info, rung)?;
        let sizes = sizes(&track)?;
        let FrameTimes { shown, is_exact } = FrameTimes::of(&track, sizes.len(), rate)?;
        // The last frame can have any duration.
        if (shown.len() as u64).abs_diff(info.video.frames) > 1 || shown.is_empty() {
            return Err("the number of frames in its index does not match its duration");
        }
        let has_exact_times = is_exact && shown.len() as u64 == info.video.frames;
        let listed = sizes.len();
        let positions = file_positions(&track, &sizes)?;
        let mut samples = Vec::with_capacity(sizes.len());
        let ticks = i64::from(rate.frame_ticks());
        for (((size, offset), shown), decoded) in sizes.into_iter().zip(positions).zip(shown).zip(0_i64..) {
            samples.push(Sample {
                offset,
                size,
                decode_ticks: u64::try_from(decoded * ticks).unwrap_or(0),
                duration_ticks: rate.frame_ticks(),
                composition_offset: (shown - decoded) * ticks,
                is_sync: track.keyframes.is_none(),
            });
        }
        if samples.iter().any(|sample| sample.size == 0 || sample.end() > file_bytes) {
            return Err("its index lists frames that the file does not contain");
        }
        for number in track.keyframes.iter().flat_map(|stss| &stss.entries) {
            let index = usize::try_from(*number).ok().and_then(|number| number.checked_sub(1));
            let index = index.filter(|index| *index < listed).ok_or("its list of keyframes is damaged")?;
            if let Some(sample) = samples.get_mut(index) {
                sample.is_sync = true;
            }
        }
        Ok(Self { entry: track.entry, samples, rate, has_exact_times })
    }

    /// Returns the frames at which segments begin. Each is a keyframe, and no frame depends on a frame of another
    /// segment.
    pub(crate) fn boundaries(&self, rung: &Rung) -> Result<Boundaries, Rejection> {
        let keyframes = self.closed_keyframes()?;
        let boundaries = choose_boundaries(&keyframes, self.frames(), self.rate);
        let ends = boundaries.iter().skip(1).copied().chain([self.frames()]);
        let mut peak_bps = 0;
        let mut fit_earlier_rules = self.has_exact_times;
        for (&start, end) in boundaries.iter().zip(ends) {
            let samples = self.samples(start..end);
            let media: u64 = samples.iter().map(|sample| u64::from(sample.size)).sum();
            let ticks = (end - start).max(1) * u64::from(self.rate.frame_ticks());
            peak_bps = peak_bps.max(media * 8 * u64::from(self.rate.timescale()) / ticks);
            // In 4 s, an encoder may use 4 s of the cap and its buffer of 2 s. This is 1.5 times the cap.
            if peak_bps > u64::from(rung.maxrate_bps) * 3 / 2 {
                return Err("its bit rate exceeds the limit of the rendition");
            }
            let seconds = self.rate.seconds(end - start);
            let is_short = seconds <= SEGMENT_SECONDS_MAX;
            if !is_short && !LONG_SEGMENTS_MAX.iter().any(|&(time, bytes)| seconds <= time && media <= bytes) {
                return Err("its keyframes are too far apart");
            }
            let span = span(samples);
            let is_dense = span.end - span.start <= SPAN_BYTES_MAX.min(media.saturating_mul(SPAN_FACTOR_MAX));
            if !is_dense && span.end - span.start > SMALL_SPAN_BYTES {
                return Err("its frames are scattered over the file");
            }
            fit_earlier_rules &= is_short && is_dense;
        }
        Ok(Boundaries { frames: boundaries, peak_bps, fit_earlier_rules })
    }

    pub(crate) fn frames(&self) -> u64 {
        self.samples.len() as u64
    }

    /// The level of H.264, times ten.
    pub(crate) fn level(&self) -> u8 {
        self.entry.avcc.avc_level_indication
    }

    /// Returns the samples of a range of frames. At segment boundaries, decoding order and display order agree.
    pub(crate) fn samples(&self, frames: Range<u64>) -> &[Sample] {
        let index = |frame| usize::try_from(frame).unwrap_or(usize::MAX);
        self.samples.get(index(frames.start)..index(frames.end)).unwrap_or_default()
    }

    /// The number of bytes that store the length of a NAL unit.
    pub(crate) fn length_bytes(&self) -> usize {
        usize::from(self.entry.avcc.length_size)
    }

    /// RFC 6381 codec string.
    pub(crate) fn codecs(&self) -> String {
        codec_string(&self.entry.avcc)
    }

    /// The init segment of the rendition.
    pub(crate) fn init(&self, names_encoder: bool) -> Result<Bytes, mp4_atom::Error> {
        let mut entry = Avc1 { btrt: None, taic: None, fiel: None, ..self.entry.clone() };
        if !names_encoder {
            entry.visual.compressor = Compressor::default();
        }
        init_segment(entry, self.rate.timescale())
    }

    /// Returns the keyframes, or an error if a group of pictures is open. In a closed one, all samples before the next
    /// keyframe are also shown before it.
    fn closed_keyframes(&self) -> Result<Vec<u64>, Rejection> {
        let ticks = i64::from(self.rate.frame_ticks());
        let mut keyframes = Vec::new();
        let mut shown_before = -1;
        for (sample, index) in self.samples.iter().zip(0_i64..) {
            let shown = index + sample.composition_offset / ticks;
            if sample.is_sync {
                if shown != index || shown_before != index - 1 {
                    return Err("it has open groups of pictures");
                }
                keyframes.push(index.unsigned_abs());
            }
            shown_before = shown_before.max(shown);
        }
        if keyframes.first() == Some(&0) { Ok(keyframes) } else { Err("it does not begin with a keyframe") }
    }
}

/// The byte range of the source that contains all of these samples.
pub(crate) fn span(samples: &[Sample]) -> Range<u64> {
    let start = samples.iter().map(|sample| sample.offset).min().unwrap_or(0);
    let end = samples.iter().map(Sample::end).max();
    start..end.unwrap_or(start)
}

/// Returns true if the first frame in `head`, the beginning of a sample, is an IDR picture (ITU-T H.264, table 7-1).
/// Returns false if `head` is too short to tell.
pub(crate) fn begins_with_idr(mut head: &[u8], length_bytes: usize) -> bool {
    const SLICE: u8 = 1;
    const IDR_SLICE: u8 = 5;
    while let Some((length, rest)) = head.split_at_checked(length_bytes) {
        let length = length.iter().fold(0_usize, |length, byte| length << 8 | usize::from(*byte));
        match rest.first().map(|byte| byte & 0x1f) {
            Some(IDR_SLICE) => return true,
            Some(SLICE..IDR_SLICE) | None => return false,
            Some(_) => head = rest.get(length..).unwrap_or_default(),
        }
    }
    false
}

/// The positions of the NAL units of a sample, with their lengths. `None` unless it consists of complete units up to its last
/// byte. The first bit of each unit must be zero.
pub(crate) fn whole_units(sample: &[u8], length_bytes: usize) -> Option<Vec<Range<usize>>> {
    let mut units = Vec::new();
    let mut start = 0;
    while start < sample.len() || units.is_empty() {
        let (length, rest) = sample[start..].split_at_checked(length_bytes)?;
        let length = length.iter().fold(0_usize, |length, byte| length << 8 | usize::from(*byte));
        rest.get(..length)?.first().filter(|header| *header & 0x80 == 0)?;
        units.push(start..start + length_bytes + length);
        start += length_bytes + length;
    }
    Some(units)
}

/// Returns true if a NAL unit begins with the private data of a device, in which camcorders and drones note their place
/// (ITU-T H.264, D.1.7). Decoders need that of x264, because it tells them which of its former defects to follow.
pub(crate) fn is_private_data(unit: &[u8]) -> bool {
    const SEI: u8 = 6;
    const USER_DATA: u8 = 5;
    const X264_ID: [u8; 4] = [0xdc, 0x45, 0xe9, 0xbd];
    let [header, USER_DATA, message @ ..] = unit else { return false };
    let size_bytes = message.iter().take_while(|byte| **byte == 0xff).count() + 1;
    header & 0x1f == SEI && !message.get(size_bytes..).is_some_and(|data| data.starts_with(&X264_ID))
}

fn check_entry(track: &VideoTrack, info: &SourceInfo, rung: &Rung) -> Result<(), Rejection> {
    let (video, entry) = (&info.video, &track.entry);
    let size = (u32::from(entry.visual.width), u32::from(entry.visual.height));
    if size != (rung.width, rung.height) || size != (video.width, video.height) {
        return Err("its frames have another size, are rotated or have non-square pixels");
    }
    if track.matrices != [Matrix::default(), Matrix::default()] {
        return Err("its video is rotated");
    }
    if !BASELINE_MAIN_HIGH.contains(&entry.avcc.avc_profile_indication) {
        return Err("its H.264 profile is not Baseline, Main or High");
    }
    if video.pixel_format != "yuv420p" {
        return Err("its pixel format is not 8-bit 4:2:0");
    }
    if entry.avcc.sequence_parameter_sets.is_empty() || entry.avcc.picture_parameter_sets.is_empty() {
        return Err("its index contains no codec parameters");
    }
    if video.held.is_some() {
        return Err("its last frame must stay on screen after the video ends");
    }
    if video.interlaced || !matches!(video.colour, Colour::Bt601 | Colour::Bt709) {
        return Err("it is interlaced or has a high dynamic range");
    }
    if !video.gamut.is_standard() || video.odd_matrix {
        return Err("players show its colours differently");
    }
    Ok(())
}

fn sizes(track: &VideoTrack) -> Result<Vec<u32>, Rejection> {
    match &track.sizes.samples {
        StszSamples::Different { sizes } if sizes.len() <= FRAMES_MAX => Ok(sizes.clone()),
        _ => Err("its list of frames is missing or too long"),
    }
}

/// Returns the position of each sample in the file (ISO/IEC 14496-12, sections 8.7.4 and 8.7.5).
fn file_positions(track: &VideoTrack, sizes: &[u32]) -> Result<Vec<u64>, Rejection> {
    let mut sizes = sizes.iter();
    let mut offsets = Vec::with_capacity(sizes.len());
    let mut runs = track.samples_per_chunk.entries.iter().peekable();
    let mut samples_per_chunk = 0;
    for (number, mut offset) in (1_u32..).zip(track.chunks.iter().copied()) {
        while let Some(run) = runs.next_if(|run| run.first_chunk <= number) {
            samples_per_chunk = run.samples_per_chunk;
        }
        for size in sizes.by_ref().take(usize::try_from(samples_per_chunk).unwrap_or(0)) {
            offsets.push(offset);
            offset = offset.saturating_add(u64::from(*size));
        }
    }
    if sizes.next().is_none() { Ok(offsets) } else { Err("its index is damaged") }
}

/// Chooses the keyframes that begin segments. Each segment ends at the last keyframe that keeps it short enough.
fn choose_boundaries(keyframes: &[u64], frames: u64, rate: FrameRate) -> Vec<u64> {
    let seconds = |from: u64, to: u64| rate.seconds(to.saturating_sub(from));
    let mut boundaries = vec![0];
    let mut rest = keyframes.iter().skip(1).copied().peekable();
    let mut start = 0;
    while let Some(next) = rest.next() {
        let next_end = rest.peek().copied().unwrap_or(frames);
        let is_short_remainder = rest.peek().is_none() && seconds(next, frames) < REST_SECONDS_MIN;
        let limit = if is_short_remainder {
            SEGMENT_SECONDS_MAX
        } else if start == 0 && seconds(0, frames) > SEGMENT_SECONDS {
            FIRST_SEGMENT_SECONDS
        } else {
            SEGMENT_SECONDS
        };
        // Zoom begins with a group of two frames, and players skip tiny segments.
        let is_tiny = seconds(start, next) < REST_SECONDS_MIN && seconds(next, next_end) > SEGMENT_SECONDS_MAX;
        if seconds(start, next_end) > limit && !is_tiny {
            boundaries.push(next);
            start = next;
        }
    }
    boundaries
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const RATE: &str = "25";

    #[test]
    fn segments_end_at_the_last_keyframe_that_keeps_them_short() {
        let choose_boundaries = |keyframes: &[u64], frames| choose_boundaries(keyframes, frames, RATE.parse().unwrap());
        // A keyframe every second.
        let every_second: Vec<u64> = (0..12).map(|second| second * 25).collect();
        assert_eq!(choose_boundaries(&every_second, 300), vec![0, 50, 150, 250]);
        assert_eq!(choose_boundaries(&[0, 25, 50, 75], 100), vec![0], "short as a whole");
        assert_eq!(choose_boundaries(&[0, 125, 250], 375), vec![0, 125, 250], "five seconds each");
        assert_eq!(choose_boundaries(&[0, 50, 100, 110], 124), vec![0, 50], "the remainder joins");
        assert_eq!(choose_boundaries(&[0], 100), vec![0]);
        assert_eq!(choose_boundaries(&[0, 2, 546, 1294], 1500), [0, 546, 1294], "a tiny group joins a long one");
    }

    fn unit(kind: u8, payload: usize) -> Vec<u8> {
        let mut unit = u32::try_from(payload + 1).unwrap().to_be_bytes().to_vec();
        unit.push(0x60 | kind);
        unit.extend(std::iter::repeat_n(0, payload));
        unit
    }

    #[test]
    fn idr_frames_are_detected_by_their_first_slice() {
        assert!(begins_with_idr(&[unit(6, 700), unit(5, 9000)].concat()[..1000], 4));
        assert!(begins_with_idr(&[unit(9, 1), unit(7, 20), unit(8, 4), unit(5, 9)].concat(), 4));
        assert!(!begins_with_idr(&[unit(6, 700), unit(1, 9000)].concat(), 4), "a recovery point");
        assert!(!begins_with_idr(&unit(6, 4000)[..100], 4), "too few bytes to tell");
        assert!(!begins_with_idr(&[], 4));
    }

    #[test]
    fn damaged_samples_do_not_consist_of_whole_units() {
        let has_only_whole_units = |sample: &[u8], length_bytes| whole_units(sample, length_bytes).is_some();
        let whole = [unit(6, 7), unit(5, 9000)].concat();
        assert!(has_only_whole_units(&whole, 4));
        assert!(!has_only_whole_units(&whole[..whole.len() - 1], 4), "cut");
        assert!(!has_only_whole_units(&[whole.as_slice(), &[0, 0]].concat(), 4), "trailing bytes");
        assert!(!has_only_whole_units(&[whole.as_slice(), &[0, 0, 0, 0]].concat(), 4), "an empty unit");
        assert!(!has_only_whole_units(&unit(0x85, 9), 4), "a bit that is always zero");
        assert!(!has_only_whole_units(&[], 4));
    }

    #[test]
    fn only_the_private_data_of_x264_is_needed() {
        assert!(is_private_data(&[6, 5, 20, 0x17, 0xee, 0x8c, 0x60]));
        assert!(!is_private_data(&[6, 5, 0xff, 0xff, 9, 0xdc, 0x45, 0xe9, 0xbd]));
        assert!(!is_private_data(&[6, 4, 20, 0xb5]), "television captions");
        assert!(!is_private_data(&[0x65, 5, 20]), "a picture");
    }

    proptest! {
        #[test]
        fn chosen_boundaries_are_keyframes_and_segments_short(
            gaps in proptest::collection::vec(1_u64..150, 1..200), tail in 1_u64..150,
        ) {
            let keyframes: Vec<u64> = gaps.iter().scan(0, |at, gap| { let here = *at; *at += gap; Some(here) }).collect();
            let frames = keyframes.last().unwrap() + tail;
            let boundaries = choose_boundaries(&keyframes, frames, RATE.parse().unwrap());
            prop_assert!(boundaries.iter().all(|boundary| keyframes.contains(boundary)));
            prop_assert!(boundaries.windows(2).all(|pair| pair[0] < pair[1] && pair[1] - pair[0] <= 150));
            prop_assert_eq!(boundaries[0], 0);
        }
    }
}
