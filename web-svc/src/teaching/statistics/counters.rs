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
pub struct Counters {
    /// The version of this shape.
    v: u32,
    pub periods: Periods,
    pub curve: Option<Curve>,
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
    pub fn of_report(video: &VideoRecord, played: &Played, is_new_viewer: bool, today: Date) -> Self {
        Self {
            periods: Periods::of_day(today, played.begins_view.into(), played.total_ms()),
            curve: played.fits_curve.then(|| Curve::of_report(video, played, is_new_viewer)),
            ..Self::default()
        }
    }

    /// Adds later counters. The curve of another file replaces this one.
    pub fn add(&mut self, later: Self) {
        self.periods.add(&later.periods);
        match (&mut self.curve, later.curve) {
            (_, None) => {}
            (Some(curve), Some(later)) if curve.file == later.file => curve.add(&later),
            (curve, later) => *curve = later,
        }
    }

    /// Merges old days, and drops the curve of a file that was replaced. Release 0.6.0 gave broadcasts a curve without a length.
    #[must_use]
    pub fn up_to_date(mut self, file: VideoId, today: Date) -> Self {
        self.periods.merge_old(today);
        self.curve.take_if(|curve| curve.file != file || curve.duration_ms == 0);
        self
    }

    /// Returns true if the record is not larger than those that this version writes.
    pub(crate) fn is_within_limits(&self) -> bool {
        self.periods.count() <= PERIODS_MAX && self.curve.as_ref().is_none_or(|curve| curve.plays.len() <= MOMENTS)
    }
}
