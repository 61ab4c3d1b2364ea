use proptest::prelude::*;

use super::*;

fn piece(first: u32, count: u32) -> EarlyPiece {
    EarlyPiece { track: EarlyTrack::Video, first, count }
}

#[test]
fn piece_is_short_after_a_jump_and_long_if_it_continues_another() {
    let next = |number, others: &[EarlyPiece]| EarlyPiece::starting_at(EarlyTrack::Video, number, 100, others);
    assert_eq!(next(50, &[]), piece(50, 3));
    assert_eq!(next(53, &[piece(50, 3)]), piece(53, 8));
    assert_eq!(next(49, &[piece(50, 3)]), piece(49, 1));
    assert_eq!(next(99, &[]), piece(99, 2));
}

#[test]
fn each_track_has_exactly_one_name() {
    for track in [EarlyTrack::Video, EarlyTrack::Audio(0), EarlyTrack::Audio(7)] {
        assert_eq!(EarlyTrack::of(track.rendition().as_str()), Some(track));
    }
    for other in ["480p", "audio-0", "audio-00-early", "audio-+1-early", "audio--early", "audio-256-early", "x-early"] {
        assert_eq!(EarlyTrack::of(other), None, "{other}");
    }
}

proptest! {
    #[test]
    fn pieces_never_overlap_in_any_order_of_requests(requests in proptest::collection::vec(1_u32..=40, 1..80)) {
        let mut pieces: Vec<EarlyPiece> = Vec::new();
        for &number in &requests {
            if pieces.iter().all(|piece| !piece.numbers().contains(&number)) {
                pieces.push(EarlyPiece::starting_at(EarlyTrack::Video, number, 40, &pieces));
            }
        }
        for number in 1..=50 {
            let makers = pieces.iter().filter(|piece| piece.numbers().contains(&number)).count();
            prop_assert!(makers >= usize::from(requests.contains(&number)) && makers <= usize::from(number <= 40));
        }
    }

    #[test]
    fn every_piece_that_overlaps_another_is_its_rival(a in 1_u32..30, b in 1_u32..30, m in 1_u32..=8, n in 1_u32..=8) {
        let overlaps = piece(a, m).numbers().any(|number| piece(b, n).numbers().contains(&number));
        prop_assert!(!overlaps || piece(a, m).rivals().contains(&b));
    }

    #[test]
    fn parts_of_a_segment_have_all_its_frames_and_less_than_three_seconds(frames in 1_u32..400, fps in 10.0..60.0) {
        let parts: Vec<u32> = divide(frames, fps).collect();
        prop_assert_eq!(parts.iter().sum::<u32>(), frames);
        prop_assert!(parts.iter().all(|&part| part > 0 && f64::from(part) / fps <= 3.0));
    }
}
