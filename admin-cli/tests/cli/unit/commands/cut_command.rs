//! Unit tests of `commands::editing::cut_command`.

use admin_cli::commands::editing::cut_command::{OPEN_END_MS, describe, part};
use proptest::{prelude::*, test_runner::RngSeed};
use triton_api::rest::editing::{Cuts, TimeRange};

#[test]
fn parts_have_fractions_and_may_last_until_the_end() {
    assert_eq!(part("1:00-12:30"), Ok(TimeRange { start_ms: 60_000, end_ms: 750_000 }));
    assert_eq!(part("0.5-1:02:03.04"), Ok(TimeRange { start_ms: 500, end_ms: 3_723_040 }));
    assert_eq!(part("7-end"), Ok(TimeRange { start_ms: 7_000, end_ms: OPEN_END_MS }));
    for bad in ["", "1:00", "-5", "5-", "end-5", "1-2-3", "1.-2", "1.2345-2", "1.+2-3", "0-18446744073709551.999"] {
        assert!(part(bad).is_err(), "{bad}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn shown_parts_can_be_typed_again(start_ms in 0..OPEN_END_MS, end_ms in 0..=OPEN_END_MS) {
        let range = TimeRange { start_ms, end_ms };
        prop_assert_eq!(part(&describe(&Cuts { keep: vec![range], pending: false })), Ok(range));
    }

    #[test]
    fn any_text_is_a_part_or_named_in_the_error(text in "[0-9:.ä+-]{0,30}") {
        prop_assert!(part(&text).err().is_none_or(|error| error.contains(&text)));
    }
}
