//! Unit tests of `import::formats::photos`.

use admin_cli::import::formats::photos::xmp_value;
use proptest::{prelude::*, test_runner::RngSeed};

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn xmp_property_is_an_element_or_an_attribute(value in "[0-9T:+-]{1,25}", gap in "[ \n\t]{0,2}", quote in "['\"]") {
        let element = format!("<a:RatingPercent>1</a:RatingPercent><a:Rating/>{gap}<b:Rating{gap}>{gap}{value}</b:Rating>");
        let attribute = format!("<c a:RatingPercent='1' b:Rating{gap}={gap}{quote}{value}{quote}/>");
        prop_assert_eq!([xmp_value(&element, "Rating"), xmp_value(&attribute, "Rating")], [Some(value.as_str()); 2]);
    }
}
