//! Counts how often evenly spaced moments of an original were played.
//!
//! A moment is either kept or removed by a cut, so the curve stays true when the cuts change. Intervals would not.

use serde::{Deserialize, Serialize};
use triton_api::{VideoId, rest::statistics::CURVE_VIEWERS_MIN, timeline::Timeline};
use triton_records::VideoRecord;

use super::{Played, middle_ms};

/// The number of moments.
pub(super) const MOMENTS: usize = 200;

/// The curve of one file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Curve {
    pub(super) file: VideoId,
    /// The length of the original.
    pub(super) duration_ms: u64,
    pub(super) views: u64,
    /// The views without the repeated ones of people who are signed in.
    viewers: u64,
    /// The number of plays of each moment.
    pub plays: Vec<u64>,
}

impl Curve {
    pub(super) fn of_report(video: &VideoRecord, played: &Played, is_new_viewer: bool) -> Self {
        let version = video.playing_version();
        // After a restore, a cut video may lack its uncut generation.
        let last_kept_ms = || version.original_ms(played.duration_ms).max(played.duration_ms);
        let duration_ms = video.uncut().ok().map_or_else(last_kept_ms, |uncut| uncut.duration_ms);
        let times_ms: Vec<u64> = (0..MOMENTS).map(|moment| middle_ms(moment, MOMENTS, duration_ms)).collect();
        let mut plays = vec![0; MOMENTS];
        for range in played.ranges_ms.iter().flat_map(|range| version.original_ranges(range.clone())) {
            let [first, end] = [range.start, range.end].map(|ms| times_ms.partition_point(|time_ms| *time_ms < ms));
            plays[first..end].iter_mut().for_each(|count| *count += 1);
        }
        let (views, viewers) = (played.begins_view.into(), is_new_viewer.into());
        Self { file: video.file_id(), duration_ms, views, viewers, plays }
    }

    /// Adds another curve of the same file.
    pub(super) fn add(&mut self, other: &Self) {
        self.views = self.views.saturating_add(other.views);
        self.viewers = self.viewers.saturating_add(other.viewers);
        let moments = self.plays.len();
        let has_same_moments = (self.duration_ms, moments) == (other.duration_ms, other.plays.len());
        for (moment, plays) in self.plays.iter_mut().enumerate() {
            let nearest =
                if has_same_moments { moment } else { other.moment_at(middle_ms(moment, moments, self.duration_ms)) };
            *plays = plays.saturating_add(other.plays.get(nearest).copied().unwrap_or(0));
        }
    }

    /// Returns true if the curve would not show what a few people did.
    pub(super) fn has_enough_viewers(&self) -> bool {
        self.viewers >= CURVE_VIEWERS_MIN
    }

    /// The moments that the cuts have left: their time in the cut video, and their plays.
    pub fn kept(&self, timeline: Timeline<'_>) -> Vec<(u64, u64)> {
        let times_ms = (0..self.plays.len()).map(|moment| middle_ms(moment, self.plays.len(), self.duration_ms));
        let kept = times_ms.zip(&self.plays).filter(|(ms, _)| timeline.kept_ms(*ms..ms.saturating_add(1)) > 0);
        kept.map(|(ms, plays)| (timeline.to_cut(ms), *plays)).collect()
    }

    fn moment_at(&self, time_ms: u64) -> usize {
        let moment = u128::from(time_ms) * self.plays.len() as u128 / u128::from(self.duration_ms.max(1));
        usize::try_from(moment).unwrap_or(usize::MAX)
    }
}
