//! Converts between the time of an original and the time of the cut video.

use std::ops::Range;

use crate::rest::editing::TimeRange;

/// The kept parts of a video, in ascending order. Without any parts, the video is not cut and both times are equal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timeline<'a>(pub &'a [TimeRange]);

impl<'a> Timeline<'a> {
    /// Returns true if parts are removed.
    pub fn is_cut(self) -> bool {
        !self.0.is_empty()
    }

    /// The time in the cut video. A removed moment becomes the place of its cut.
    pub fn to_cut(self, original_ms: u64) -> u64 {
        self.parts().map(|part| original_ms.min(part.end).saturating_sub(part.start)).fold(0, u64::saturating_add)
    }

    /// The time in the original. Times from the end of the cut video on become its last moment.
    pub fn to_original(self, cut_ms: u64) -> u64 {
        let last_ms = || self.parts().last().map_or(0, |part| part.end.saturating_sub(1));
        self.original_ranges(cut_ms..cut_ms.saturating_add(1)).next().map_or_else(last_ms, |range| range.start)
    }

    /// The ranges of the original that a range of the cut video shows.
    pub fn original_ranges(self, cut_ms: Range<u64>) -> impl Iterator<Item = Range<u64>> + 'a {
        let mut before_ms = 0_u64;
        self.parts().filter_map(move |part| {
            let len_ms = part.end.saturating_sub(part.start);
            let [start, end] =
                [cut_ms.start, cut_ms.end].map(|ms| part.start + ms.saturating_sub(before_ms).min(len_ms));
            before_ms = before_ms.saturating_add(len_ms);
            (start < end).then_some(start..end)
        })
    }

    /// The time that remains of a range of the original.
    pub fn kept_ms(self, original_ms: Range<u64>) -> u64 {
        self.to_cut(original_ms.end).saturating_sub(self.to_cut(original_ms.start))
    }

    fn parts(self) -> impl Iterator<Item = Range<u64>> + 'a {
        self.0.iter().map(|part| part.start_ms..part.end_ms).chain((!self.is_cut()).then_some(0..u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEEP: [TimeRange; 2] = [TimeRange { start_ms: 10, end_ms: 20 }, TimeRange { start_ms: 50, end_ms: 80 }];

    #[test]
    fn times_move_with_the_cuts_and_back() {
        let timeline = Timeline(&KEEP);
        assert_eq!([0, 10, 15, 20, 49, 51, 80, 99].map(|ms| timeline.to_cut(ms)), [0, 0, 5, 10, 10, 11, 40, 40]);
        assert_eq!([0, 9, 10, 39, 40, 99].map(|ms| timeline.to_original(ms)), [10, 19, 50, 79, 79, 79]);
        assert_eq!(timeline.original_ranges(5..15).collect::<Vec<_>>(), [15..20, 50..55]);
        assert_eq!(timeline.kept_ms(15..60), 15);
    }

    #[test]
    fn times_of_a_video_without_cuts_stay() {
        let timeline = Timeline(&[]);
        assert_eq!((timeline.to_cut(7), timeline.to_original(7), timeline.kept_ms(2..9)), (7, 7, 7));
    }
}
