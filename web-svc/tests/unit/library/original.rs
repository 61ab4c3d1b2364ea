//! Unit tests of `library::playback::original`.

use proptest::prelude::*;
use triton_records::PART_BYTES;
use web_svc::library::playback::original::pieces;

#[test]
fn pieces_begin_small_and_grow_to_whole_parts() {
    let sizes_kib: Vec<u64> = pieces(0..3 * PART_BYTES).map(|(_, within)| (within.end - within.start) >> 10).collect();
    assert_eq!(sizes_kib, [256, 512, 1024, 2048, 4096, 256, 8192, 8192]);
}

proptest! {
    #[test]
    fn pieces_cover_the_range_once_in_order(start in 0..3 * PART_BYTES, len in 0..3 * PART_BYTES) {
        let mut at = start;
        for (part, within) in pieces(start..start + len) {
            prop_assert_eq!(part * PART_BYTES + within.start, at);
            prop_assert!(within.end <= PART_BYTES && within.start < within.end);
            at = part * PART_BYTES + within.end;
        }
        prop_assert_eq!(at, start + len);
    }
}
