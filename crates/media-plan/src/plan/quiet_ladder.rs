//! Shortens the ladder of a quiet source. Pure.

use super::ladder::Rung;

/// Text is unreadable in smaller rungs, and they save viewers next to nothing.
const SMALL_LINES: u32 = 480;

/// Returns the rungs that help the viewers of a quiet source.
///
/// The top rung of such a source fits nearly every line, so each further rung has at most half the lines of the one
/// before. If `is_top_large`, many players cannot choose the top rung, and the second one stays for them.
///
/// The last rung gets the bit rate cap of the full ladder's last rung. Slides stay far below it. If the source contains
/// a film that nobody noticed, it still plays on the same slow lines.
pub(crate) fn quiet_ladder(full: &[Rung], is_top_large: bool) -> Vec<Rung> {
    let lines = |rung: &Rung| rung.width.min(rung.height);
    let mut kept: Vec<Rung> = full.iter().take(1 + usize::from(is_top_large)).cloned().collect();
    for rung in full.iter().skip(kept.len()) {
        let above = kept.last().map_or(0, lines);
        if lines(rung) * 2 <= above && (kept.len() == 1 || above > SMALL_LINES) {
            kept.push(rung.clone());
        }
    }
    if let ([_, .., last], Some(smallest)) = (kept.as_mut_slice(), full.last()) {
        last.maxrate_bps = smallest.maxrate_bps;
    }
    kept
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{FrameRate, ladder};

    fn names(width: u32, height: u32, is_top_large: bool) -> String {
        let rungs = quiet_ladder(&ladder(width, height, FrameRate::ALL[4]), is_top_large);
        rungs.iter().map(|rung| rung.name.as_str()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn each_rung_has_at_most_half_the_lines() {
        assert_eq!(names(3840, 2160, false), "2160p 1080p 480p");
        assert_eq!(names(1920, 1080, false), "1080p 480p");
        assert_eq!(names(720, 1280, false), "720p 360p");
        assert_eq!(names(852, 480, false), "480p 240p");
    }

    #[test]
    fn second_rung_stays_below_a_large_top() {
        assert_eq!(names(1920, 1080, true), "1080p 720p 360p");
        assert_eq!(names(1280, 720, true), "720p 480p");
    }

    proptest! {
        #[test]
        fn top_rung_and_lowest_cap_are_those_of_the_full_ladder(
            width in 360_u32..8193, height in 360_u32..8193, rate in 0_usize..8, is_top_large: bool
        ) {
            let full = ladder(width, height, FrameRate::ALL[rate]);
            let quiet = quiet_ladder(&full, is_top_large);
            prop_assert!(quiet.len() >= 2);
            prop_assert_eq!(quiet.first(), full.first());
            prop_assert_eq!(quiet.last().unwrap().maxrate_bps, full.last().unwrap().maxrate_bps);
        }
    }
}
