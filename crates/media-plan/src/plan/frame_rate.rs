//! The constant frame rates of the output, and the choice of one of them for a source.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// One of the constant frame rates that renditions are encoded at.
///
/// A frame lasts [`FrameRate::frame_ticks`] units of [`FrameRate::timescale`], always a whole number, so that sums of
/// durations never drift. Its serialized form is `"30000/1001"` or `"25"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct FrameRate {
    timescale: u32,
    frame_ticks: u32,
}

/// Sources up to this rate count as slide shows: one picture every two seconds.
const SLIDES_FPS_MAX: f64 = 0.5;

/// Text that is not one of the frame rates.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not one of the supported frame rates")]
pub struct UnknownFrameRate(String);

const fn rate(timescale: u32, frame_ticks: u32) -> FrameRate {
    FrameRate { timescale, frame_ticks }
}

impl FrameRate {
    /// The usual output rates, slowest first: 23.976, 24, 25, 29.97, 30, 50, 59.94 and 60 frames per second.
    pub const ALL: [Self; 8] = [
        rate(24_000, 1001),
        rate(24_000, 1000),
        rate(25_000, 1000),
        rate(30_000, 1001),
        rate(30_000, 1000),
        rate(50_000, 1000),
        rate(60_000, 1001),
        rate(60_000, 1000),
    ];

    /// The rate for a single held frame and for slides: ten frames per second, which cost less than half of any
    /// other rate.
    pub const STILL: Self = rate(10_000, 1000);

    const FALLBACK: Self = rate(30_000, 1000);

    /// The rates that slow sources keep: from 5 to 23.5 in steps of a half, and half of 23.976 and of 29.97. Version 0.4.0
    /// knows none but 10.
    pub fn slow() -> impl Iterator<Item = Self> {
        (10..48).map(|halves| rate(halves * 500, 1000)).chain([rate(12_000, 1001), rate(15_000, 1001)])
    }

    /// The lowest of the slow rates that is a multiple of `fps`.
    pub fn slow_multiple(fps: f64) -> Option<Self> {
        Self::slow().find(|rate| is_whole(rate.fps() / fps))
    }

    /// Returns true if it is below all usual rates.
    pub fn is_slow(self) -> bool {
        self.timescale < Self::ALL[0].timescale
    }

    /// Ticks per second of every video rendition at this rate.
    pub fn timescale(self) -> u32 {
        self.timescale
    }

    /// Ticks that one frame lasts: 1000 or 1001.
    pub fn frame_ticks(self) -> u32 {
        self.frame_ticks
    }

    /// Frames per second.
    pub fn fps(self) -> f64 {
        f64::from(self.timescale) / f64::from(self.frame_ticks)
    }

    /// Frames in a closed group of pictures of two seconds.
    pub fn gop_frames(self) -> u32 {
        self.timescale / 500
    }

    /// The number of repeated pictures that may be left out in a row.
    pub fn skipped_frames_max(self) -> u32 {
        /// In `WebKitGTK`, every picture lasts one frame, whatever its segment says. Longer gaps would tear its buffer apart.
        const GAP_MS_MAX: u32 = 80;
        GAP_MS_MAX * self.timescale / (1000 * self.frame_ticks)
    }

    /// The time at which frame `frame` begins, in seconds.
    #[expect(clippy::cast_precision_loss, reason = "a video has far fewer than 2^52 ticks")]
    pub fn seconds(self, frame: u64) -> f64 {
        (frame * u64::from(self.frame_ticks)) as f64 / f64::from(self.timescale)
    }

    /// The number of frames in `seconds`, rounded to the nearest.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "clamped to a sane range first")]
    pub fn frames_in(self, seconds: f64) -> u64 {
        (seconds * self.fps()).round().clamp(0.0, 1e12) as u64
    }

    /// The output rate of a source, from ffprobe's `r_frame_rate` (the lowest rate at which every timestamp falls on a
    /// frame) and `avg_frame_rate`, both in frames per second.
    ///
    /// A source that has one of these rates keeps it. Otherwise its average rate counts. Exact multiples stay smooth
    /// (15 becomes 30, 120 becomes 60). Any other source gets the slowest rate that loses no frame, at most 60.
    pub fn normalise(nominal: Option<f64>, average: Option<f64>) -> Self {
        let is_slow = |fps: Option<f64>| fps.is_some_and(|fps| fps > 0.0 && fps <= SLIDES_FPS_MAX);
        if is_slow(nominal) && is_slow(average) {
            return Self::STILL;
        }
        let sane = |fps: &f64| fps.is_finite() && (0.01..=1000.0).contains(fps);
        let (nominal, average) = (nominal.filter(sane), average.filter(sane));
        let Some(average) = average.or(nominal) else { return Self::FALLBACK };
        if let Some(listed) = nominal.filter(|nominal| (nominal / average - 1.0).abs() < 0.1).and_then(Self::listed) {
            return listed;
        }
        if let Some(listed) = Self::listed(average) {
            return listed;
        }
        let multiple = |rate: &Self| is_whole(rate.fps() / average) || is_whole(average / rate.fps());
        if average < 24.0 {
            // If the picture of a recording seldom changes, it still moves at the nominal rate when it does.
            let listed = nominal.and_then(Self::listed);
            return listed.or_else(|| Self::ALL.into_iter().find(multiple)).unwrap_or(Self::FALLBACK);
        }
        if average > 60.0 {
            return Self::ALL
                .into_iter()
                .rev()
                .find(|rate| rate.fps() > 49.0 && multiple(rate))
                .unwrap_or(rate(60_000, 1000));
        }
        Self::ALL.into_iter().find(|rate| rate.fps() >= average * 0.99).unwrap_or(rate(60_000, 1000))
    }

    /// Returns true if the stated rates are enough for [`FrameRate::normalise`]: the frames are evenly spaced, or
    /// nearly so at one of the output rates.
    pub fn is_reliable(nominal: Option<f64>, average: Option<f64>) -> bool {
        let (Some(nominal), Some(average)) = (nominal, average) else { return false };
        let distance = (nominal / average - 1.0).abs();
        Self::listed(average).is_some() || distance < 0.001 || (distance < 0.1 && Self::listed(nominal).is_some())
    }

    /// The output rate for a measured rate, which may be off by up to three percent.
    pub fn near(fps: f64) -> Self {
        // The true rate is most likely a common one: a round number, or a rate of film and television.
        let common = [5.0, 6.0, 7.5, 10.0, 12.0, 12.5, 15.0, 20.0].into_iter().chain(Self::ALL.map(Self::fps));
        let common = common.chain([90.0, 100.0, 120.0, 240.0]);
        let distance = |rate: &f64| (rate / fps - 1.0).abs();
        let nearest = common.min_by(|one, other| distance(one).total_cmp(&distance(other)));
        let fps = nearest.filter(|rate| distance(rate) < 0.03).unwrap_or(fps);
        Self::normalise(None, Some(fps))
    }

    /// The listed rate nearest to `fps`, if it is within 0.04 %: half the distance between 30 and 29.97.
    pub fn listed(fps: f64) -> Option<Self> {
        Self::ALL.into_iter().find(|rate| (rate.fps() / fps - 1.0).abs() < 0.0004)
    }
}

fn is_whole(ratio: f64) -> bool {
    ratio >= 0.999 && (ratio - ratio.round()).abs() < 0.0004 * ratio
}

impl fmt::Display for FrameRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.frame_ticks {
            1000 if self.timescale.is_multiple_of(1000) => write!(f, "{}", self.timescale / 1000),
            ticks => write!(f, "{}/{ticks}", self.timescale),
        }
    }
}

impl FromStr for FrameRate {
    type Err = UnknownFrameRate;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut rates = Self::ALL.into_iter().chain(Self::slow());
        rates.find(|rate| rate.to_string() == text).ok_or_else(|| UnknownFrameRate(text.to_owned()))
    }
}

impl From<FrameRate> for String {
    fn from(rate: FrameRate) -> Self {
        rate.to_string()
    }
}

impl TryFrom<String> for FrameRate {
    type Error = UnknownFrameRate;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn normalised(nominal: f64, average: f64) -> String {
        FrameRate::normalise(Some(nominal), Some(average)).to_string()
    }

    #[test]
    fn listed_rates_are_kept_and_similar_ones_distinguished() {
        for rate in FrameRate::ALL {
            assert_eq!(normalised(rate.fps(), rate.fps()), rate.to_string());
        }
        assert_eq!(normalised(29.97, 29.97), "30000/1001");
        assert_eq!(normalised(23.98, 23.976), "24000/1001");
    }

    #[test]
    fn other_rates_get_a_similar_listed_rate() {
        let expected = [
            (15.0, "30"),
            (12.5, "25"),
            (12.0, "24"),
            (10.0, "30"),
            (20.0, "60"),
            (48.0, "50"),
            (120.0, "60"),
            (100.0, "50"),
        ];
        for (fps, rate) in expected {
            assert_eq!(normalised(fps, fps), rate, "{fps}");
        }
        assert_eq!(normalised(119.88, 119.88), "60000/1001");
        assert_eq!(normalised(144.0, 144.0), "60");
        assert_eq!(normalised(1000.0, 1000.0), "50");
    }

    #[test]
    fn phone_recording_keeps_its_nominal_rate() {
        assert_eq!(normalised(30.0, 29.81), "30");
        assert_eq!(normalised(90_000.0, 29.9), "30000/1001");
        // Interlaced H.264 reports its field rate.
        assert_eq!(normalised(50.0, 25.0), "25");
    }

    #[test]
    fn unknown_rate_becomes_thirty() {
        assert_eq!(FrameRate::normalise(None, None).to_string(), "30");
        assert_eq!(FrameRate::normalise(Some(f64::NAN), Some(0.0)).to_string(), "30");
    }

    #[test]
    fn slides_get_few_frames_but_recordings_with_pauses_do_not() {
        assert_eq!(normalised(1.0 / 720.0, 1.0 / 720.0), "10");
        assert_eq!(normalised(30.0, 0.2), "30");
        assert_eq!("10".parse(), Ok(FrameRate::STILL));
    }

    #[test]
    fn slow_rates_round_trip() {
        for rate in FrameRate::slow() {
            assert_eq!(rate.to_string().parse(), Ok(rate));
        }
    }

    #[test]
    fn gop_lasts_two_seconds() {
        let gops: Vec<u32> = FrameRate::ALL.iter().map(|rate| rate.gop_frames()).collect();
        assert_eq!(gops, [48, 48, 50, 60, 60, 100, 120, 120]);
    }

    proptest! {
        #[test]
        fn any_rate_up_to_sixty_loses_no_frame(fps in 0.5_f64..60.0) {
            let rate = FrameRate::normalise(Some(fps), Some(fps));
            prop_assert!(rate.fps() >= fps * 0.99 || fps > 59.9);
        }

        #[test]
        fn text_round_trips(index in 0_usize..8) {
            let rate = FrameRate::ALL[index];
            prop_assert_eq!(rate.to_string().parse::<FrameRate>().unwrap(), rate);
        }
    }
}
