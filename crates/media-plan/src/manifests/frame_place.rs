//! Finds a frame in the stored segments.

use crate::{Growth, Presentation, RenditionName};

/// The place of a frame in a stored rendition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FramePlace {
    /// The rendition.
    pub rendition: RenditionName,
    /// The number of the segment that contains the frame.
    pub segment: u32,
    /// The time since the start of the segment.
    pub offset_ms: u64,
}

impl Presentation {
    /// Finds the frame that viewers see at this time, in the smallest rendition of the ladder that has this width.
    /// Returns `None` if the frame is not encoded yet.
    pub fn frame_at(&self, time_ms: u64, width: u32) -> Option<FramePlace> {
        let smallest = self.video.iter().rfind(|one| !one.is_extra() && one.width >= width);
        let track = &smallest.or_else(|| self.video.first())?.track;
        let in_ms = |ticks: u64| ticks * 1000 / u64::from(track.timescale.max(1));
        let (mut place, mut start_ticks) = (None, 0);
        for segment in &track.segments {
            let (start_ms, end_ms) = (in_ms(start_ticks), in_ms(start_ticks + segment.duration_ticks));
            let offset_ms = time_ms.min(end_ms.saturating_sub(1)).saturating_sub(start_ms);
            place = Some(FramePlace { rendition: track.name.clone(), segment: segment.number, offset_ms });
            if time_ms < end_ms {
                return place;
            }
            start_ticks += segment.duration_ticks;
        }
        // The audio can be longer. Viewers then see the last frame.
        place.filter(|_| self.growth == Growth::Complete)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifests::presentation::tests::example;

    #[test]
    fn frame_is_in_the_segment_that_plays_at_its_time() {
        let place = |rendition: &str, segment, offset_ms| {
            Some(FramePlace { rendition: rendition.parse().unwrap(), segment, offset_ms })
        };
        let complete = example(Growth::Complete);
        assert_eq!(complete.frame_at(0, 640), place("360p", 1, 0));
        assert_eq!(complete.frame_at(4003, 641), place("720p", 1, 4003));
        assert_eq!(complete.frame_at(4004, 9999), place("720p", 2, 0));
        assert_eq!(
            complete.frame_at(60_000, 640),
            place("360p", 3, 1000),
            "the last frame stays while the audio plays"
        );
        let now = jiff::Timestamp::UNIX_EPOCH;
        let growing = example(Growth::Growing { since: now, now });
        assert_eq!(growing.frame_at(8500, 640), place("360p", 3, 492));
        assert_eq!(growing.frame_at(60_000, 640), None);
    }
}
