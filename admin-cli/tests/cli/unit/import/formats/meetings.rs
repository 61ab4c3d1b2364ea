//! Unit tests of `import::formats::meetings`.

use admin_cli::import::formats::meetings::Meeting;
use proptest::{prelude::*, test_runner::RngSeed};

#[test]
fn other_names_with_a_time_are_no_meetings() {
    for name in ["VID-20260712-WA0003", "PXL_20260712_141213123", "cam-20260131_090012", "GMT", "a-20261331_090012-b"] {
        assert_eq!(Meeting::of(name), None, "{name}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn teams_subject_is_found_whatever_the_language(subject in ".{1,20}", suffix in "\\PN{0,20}") {
        let name = format!("{subject}-20260131_090012-{suffix}");
        let meeting = Meeting::of(&name).unwrap();
        prop_assert_eq!((meeting.title(), meeting.began_at.to_string()), (subject, "2026-01-31T09:00:12Z".to_owned()));
    }
}
