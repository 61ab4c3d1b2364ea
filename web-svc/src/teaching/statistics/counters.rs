//! The counters of a video: its record, and also the sum of the reports that wait for their commit.

use jiff::civil::Date;
use serde::{Deserialize, Serialize};
use triton_api::{UnknownFields, VideoId, keeps_unknown_fields};
use triton_records::VideoRecord;

use super::{
    Played,
    curve::{Curve, MOMENTS},
    periods::Periods,
};

/// More periods than a video can collect.
const PERIODS_MAX: usize = 1000;

/// The counters of a video. They are stored as `Deflated`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub(crate) struct Counters {
    /// The version of this shape.
    v: u32,
    pub(super) periods: Periods,
    pub(super) curve: Option<Curve>,
    /// Fields of newer versions.
    #[serde(skip)]
    rest: UnknownFields,
}

keeps_unknown_fields!(Counters);

impl Default for Counters {
    fn default() -> Self {
        Self { v: 1, periods: Periods::default(), curve: None, rest: UnknownFields::new() }
    }
}

impl Counters {
    pub(super) fn of_report(video: &VideoRecord, played: &Played, is_new_viewer: bool, today: Date) -> Self {
        Self {
            periods: Periods::of_day(today, played.begins_view.into(), played.total_ms()),
            curve: Some(Curve::of_report(video, played, is_new_viewer)),
            ..Self::default()
        }
    }

    /// Adds later counters. The curve of another file replaces this one.
    pub(super) fn add(&mut self, later: Self) {
        self.periods.add(&later.periods);
        match (&mut self.curve, later.curve) {
            (_, None) => {}
            (Some(curve), Some(later)) if curve.file == later.file => curve.add(&later),
            (curve, later) => *curve = later,
        }
    }

    /// Merges old days, and drops the curve of a file that was replaced.
    #[must_use]
    pub(super) fn up_to_date(mut self, file: VideoId, today: Date) -> Self {
        self.periods.merge_old(today);
        self.curve.take_if(|curve| curve.file != file);
        self
    }

    /// Returns true if the record is not larger than those that this version writes.
    pub(crate) fn is_within_limits(&self) -> bool {
        self.periods.len() <= PERIODS_MAX && self.curve.as_ref().is_none_or(|curve| curve.plays.len() <= MOMENTS)
    }
}

#[cfg(test)]
mod tests {
    use jiff::{ToSpan as _, civil::date};
    use rand::{Rng as _, SeedableRng as _, rngs::StdRng};
    use serde_json::json;
    use triton_api::rest::editing::TimeRange;
    use triton_records::{CutsRecord, Deflated};
    use triton_testkit::patched;

    use super::*;

    const TODAY: Date = date(2026, 12, 27);

    /// A video of 200 seconds.
    fn video() -> VideoRecord {
        let published = json!({"generation": 1, "duration_ms": 200_000, "width": 640, "height": 360, "renditions": [],
            "poster": true, "storyboard": true});
        patched(
            &VideoRecord::uploading(VideoId::generate(), None, "a.mp4", jiff::Timestamp::now()),
            json!({"published": published}),
        )
    }

    fn view(video: &VideoRecord, start_ms: u64, end_ms: u64, today: Date) -> Counters {
        let ranges_ms = std::iter::once(start_ms..end_ms).collect();
        Counters::of_report(video, &Played { begins_view: true, ranges_ms, duration_ms: end_ms }, true, today)
    }

    #[test]
    fn curve_follows_cuts_and_their_undo() {
        let uncut = video();
        let applied = [(10_000, 12_000), (50_000, 52_000)].map(|(start_ms, end_ms)| TimeRange { start_ms, end_ms });
        let cuts = CutsRecord { applied: applied.into(), uncut: uncut.published.clone(), ..CutsRecord::default() };
        let cut = patched(&uncut, json!({"cuts": cuts}));
        let mut counters = view(&uncut, 0, 11_000, TODAY);
        counters.add(view(&cut, 0, 3_000, TODAY));

        let curve = counters.curve.unwrap();
        assert_eq!(curve.kept(cut.timeline()), [(500, 2), (1_500, 1), (2_500, 1), (3_500, 0)]);
        let undone = curve.kept(uncut.timeline());
        assert_eq!([9, 10, 12, 50].map(|at| undone[at]), [(9_500, 1), (10_500, 2), (12_500, 0), (50_500, 1)]);
    }

    #[test]
    fn new_file_begins_a_new_curve_and_keeps_the_views() {
        let old = video();
        let new = patched(&old, json!({"original": {"upload": VideoId::generate()}}));
        let mut counters = view(&old, 0, 200_000, TODAY).up_to_date(new.file_id(), TODAY);
        assert_eq!(counters.curve, None);
        counters.add(view(&new, 0, 1_000, TODAY));
        // Another web service commits its reports about the old file late.
        counters.add(view(&old, 0, 200_000, TODAY).up_to_date(new.file_id(), TODAY));
        assert_eq!(counters.periods.sums(), (3, 401_000));
        assert_eq!(counters.curve.unwrap().plays[..2], [1, 0]);
    }

    #[test]
    fn record_of_a_video_with_views_on_every_day_stays_small() {
        let (video, mut random, mut counters) = (video(), StdRng::seed_from_u64(1), Counters::default());
        for today in date(2022, 1, 1).series(1.day()).take(5 * 365 - 3) {
            for _ in 0..random.random_range(1..5) {
                let start_ms = random.random_range(0..100_000);
                counters.add(view(&video, start_ms, start_ms + random.random_range(1..100_000), today));
            }
            counters = counters.up_to_date(video.file_id(), today);
        }
        let stored = json!(Deflated(&counters)).to_string();
        assert!(stored.len() < 2560, "{} bytes", stored.len());
        assert_eq!(serde_json::from_str::<Deflated<Counters>>(&stored).unwrap().0, counters);
    }
}
