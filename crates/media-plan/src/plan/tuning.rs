//! The savings that `--ladder auto` allows. Pure.
//!
//! They change the init segments, so the plan stores them, and only gets them if all workers know them. Cuts copy segments
//! years later, so never change the meaning of a field: add another.

use serde::{Deserialize, Serialize};

use super::grid::Grid;
use crate::{Demuxer, Plan, Quiet, Rung, SourceInfo};

/// The formats whose frames ffmpeg compares without converting them first.
const COMPARABLE_FORMATS: [&str; 5] = ["yuv420p", "yuvj420p", "yuv422p", "yuv444p", "yuvj444p"];
/// The rungs of shorter or smaller videos cost little, and their bit rates say little.
const PRUNED_SECONDS_MIN: u64 = 30;
const PRUNED_LINES_MIN: u32 = 600;
/// Chromecasts and many televisions end at level 4.1 of H.264. It has these limits in macroblocks (ITU-T H.264, table A-1).
const COMMON_LEVEL: u8 = 41;
const COMMON_BLOCKS_MAX: u32 = 8192;
const COMMON_BLOCKS_PER_SECOND_MAX: f64 = 245_760.0;

/// The savings of one plan. All of them include the fast coder of AAC.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Tuning {
    /// True if x264 searches less for motion than its preset would.
    pub has_quick_search: bool,
    /// True if a picture in H.264 stays on screen instead of its repetitions.
    pub skips_repeats: bool,
    /// True if all audio renditions have one channel. Players do not change between tracks with different channels.
    pub is_mono: bool,
}

impl Tuning {
    pub fn new(info: &SourceInfo, has_quick_search: bool) -> Self {
        // Broadcasts and joined recordings may go on in stereo.
        let may_change = matches!(info.demuxer, Demuxer::MpegTs | Demuxer::MpegPs | Demuxer::Flv)
            || !info.discontinuities.is_empty();
        let is_mono = !may_change && info.audio.iter().all(|track| track.channels == 1 && track.right.is_none());
        Self { has_quick_search, skips_repeats: false, is_mono }
    }
}

impl Plan {
    /// Returns true if the audio renditions have one channel instead of two.
    pub fn is_mono(&self) -> bool {
        self.tuning.is_some_and(|tuning| tuning.is_mono)
    }

    /// Saves the repeated pictures of a quiet source, and half of its keyframes, which have most of its bytes.
    pub(super) fn tune_for_quiet_source(&mut self, quiet: Quiet) {
        let Some(tuning) = &mut self.tuning else { return };
        let video = &self.info.video;
        let has_even_size = video.read_size.is_some_and(|size| size.iter().all(|side| side % 2 == 0));
        let is_comparable = has_even_size && COMPARABLE_FORMATS.contains(&video.pixel_format.as_str());
        // Television captions are spread over all frames.
        tuning.skips_repeats = is_comparable && !video.has_captions && video.frame_rate.skipped_frames_max() > 0;
        if !self.has_passthrough && !quiet.has_bursts {
            self.grid = Grid::with_long_segments(video.frames, video.frame_rate);
        }
        if quiet.fits_any_line && video.codec == "h264" && self.may_prune() {
            self.keep_until_decodable();
        }
    }

    /// Keeps the top rung. If televisions could not decode it, the next ones stay, down to one that they can.
    fn keep_until_decodable(&mut self) {
        let fps = self.info.video.frame_rate.fps();
        let is_decodable = |rung: &Rung| {
            let blocks = rung.width.div_ceil(16) * rung.height.div_ceil(16);
            blocks <= COMMON_BLOCKS_MAX && f64::from(blocks) * fps <= COMMON_BLOCKS_PER_SECOND_MAX
        };
        let skipped = usize::from(self.copy.as_ref().is_some_and(|copy| copy.level > COMMON_LEVEL));
        if let Some(position) = self.rungs.iter().skip(skipped).position(is_decodable) {
            self.rungs.truncate(skipped + position + 1);
        }
    }

    /// Leaves out the rungs that would hardly be smaller than the passthrough, whose largest segment has `peak_bps`.
    ///
    /// A rung goes if the lines for which the next one is made carry twice the passthrough. The last one stays, unless
    /// the passthrough is no larger.
    pub fn prune_below_passthrough(&mut self, peak_bps: u64) {
        while self.may_prune() && self.rungs.get(2).is_some_and(|next| peak_bps * 2 <= u64::from(next.maxrate_bps)) {
            self.rungs.remove(1);
        }
        let fits_any_line = self.rungs.last().is_some_and(|last| peak_bps <= u64::from(last.maxrate_bps));
        if fits_any_line && self.copy.is_some() && self.may_prune() {
            self.keep_until_decodable();
        }
    }

    fn may_prune(&self) -> bool {
        let lines = self.info.video.width.min(self.info.video.height);
        self.tuning.is_some() && self.info.duration().as_secs() >= PRUNED_SECONDS_MIN && lines >= PRUNED_LINES_MIN
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use serde_json::json;

    use super::*;

    /// A tuned plan for 1080p30, with an audio track for each number of channels.
    pub(crate) fn plan(demuxer: Demuxer, seconds: u64, channels: &[u32]) -> Plan {
        let video = json!({"index": 0, "codec": "h264", "width": 1920, "height": 1080, "read_size": [1920, 1080],
            "frame_rate": "30", "frames": 30 * seconds, "start": {"ticks": 0, "numerator": 1, "denominator": 1000},
            "interlaced": false, "pixel_format": "yuv420p", "colour": "bt709"});
        let track = |(index, channels)| json!({"index": index, "codec": "aac", "channels": channels});
        let audio: Vec<_> = (1..).zip(channels).map(track).collect();
        let info = serde_json::from_value(json!({"demuxer": demuxer, "video": video, "audio": audio})).unwrap();
        Plan { tuning: Some(Tuning::new(&info, true)), ..Plan::new(info) }
    }

    fn lines(plan: &Plan) -> Vec<u32> {
        plan.rungs.iter().map(|rung| rung.height).collect()
    }

    #[test]
    fn audio_is_mono_only_if_no_track_has_or_may_get_a_second_channel() {
        assert!(plan(Demuxer::Mov, 60, &[1, 1]).is_mono());
        assert!(!plan(Demuxer::Mov, 60, &[1, 2]).is_mono());
        assert!(!plan(Demuxer::MpegTs, 60, &[1]).is_mono());
    }

    #[test]
    fn small_passthrough_replaces_the_rungs_of_its_bit_rate() {
        let pruned = |peak_bps| {
            let mut plan = plan(Demuxer::Mov, 60, &[]);
            plan.prune_below_passthrough(peak_bps);
            lines(&plan)
        };
        assert_eq!(pruned(1_400_000), [1080, 720, 480, 360, 240]);
        assert_eq!(pruned(700_000), [1080, 480, 360, 240]);
        assert_eq!(pruned(1000), [1080, 240]);
    }

    #[test]
    fn screen_that_fits_any_line_has_one_rung() {
        let quiet =
            |fits_any_line| plan(Demuxer::Mov, 60, &[]).for_quiet_source(Quiet { fits_any_line, ..Quiet::default() });
        assert_eq!(lines(&quiet(true)), [1080]);
        assert_eq!(lines(&quiet(false)), [1080, 480]);
    }

    #[test]
    fn screen_keeps_a_rung_that_televisions_decode() {
        let rungs = |height: u32, rate: &str, level: Option<u8>| {
            let mut info = plan(Demuxer::Mov, 60, &[]).info;
            (info.video.width, info.video.height) = (height * 16 / 9, height);
            info.video.frame_rate = rate.parse().unwrap();
            let mut plan = Plan { tuning: Some(Tuning::new(&info, true)), ..Plan::new(info) };
            plan.copy = level.map(|level| crate::CopyPlan { level, ..crate::CopyPlan::default() });
            lines(&plan.for_quiet_source(Quiet { fits_any_line: true, ..Quiet::default() }))
        };
        assert_eq!(rungs(1440, "30", None), [1440, 720]);
        assert_eq!(rungs(1080, "60", None), [1080, 480]);
        assert_eq!(rungs(1080, "30", Some(50)), [1080, 480]);
        assert_eq!(rungs(1080, "30", Some(41)), [1080]);
    }

    #[test]
    fn slow_screen_keeps_its_repeated_pictures() {
        let skips_repeats = |rate: &str| {
            let mut plan = plan(Demuxer::Mov, 60, &[]);
            plan.info.video.frame_rate = rate.parse().unwrap();
            plan.for_quiet_source(Quiet::default()).tuning.unwrap().skips_repeats
        };
        assert_eq!(["10", "15"].map(skips_repeats), [false, true]);
    }

    #[test]
    fn minute_of_a_screen_has_early_renditions_despite_its_long_chunk() {
        assert!(plan(Demuxer::Mov, 60, &[]).for_quiet_source(Quiet::default()).with_early().early.is_some());
    }

    #[test]
    fn plan_for_older_workers_stays_untuned_for_a_screen() {
        let plain = Plan { tuning: None, ..plan(Demuxer::Mov, 60, &[1]) };
        let quiet = plain.clone().for_quiet_source(Quiet { fits_any_line: true, ..Quiet::default() });
        assert_eq!((lines(&quiet), quiet.tuning, quiet.grid), (vec![1080, 480], None, plain.grid));
    }
}
