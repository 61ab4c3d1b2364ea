//! Unit tests of `teaching::lti::scores::column`.

use proptest::prelude::*;
use serde_json::{Value, json};
use web_svc::teaching::{lti::scores::column::grade_in, statistics::grades::ColumnGrade};

#[test]
fn results_are_read_in_the_forms_of_platforms() {
    for (results, expected) in [
        (json!([{"userId": "6", "resultScore": 5.4, "resultMaximum": 10}]), ColumnGrade::Percent(54)),
        (json!([{"userId": 6, "resultScore": 0.25}]), ColumnGrade::Percent(25)),
        (json!([{"userId": "6", "resultScore": 12, "resultMaximum": 10}]), ColumnGrade::Percent(100)),
        (json!([{"userId": "6", "resultScore": 1, "resultMaximum": 0}]), ColumnGrade::Percent(100)),
        (json!([{"userId": "6"}]), ColumnGrade::Empty),
        (json!([]), ColumnGrade::Empty),
        (json!([{"userId": "7", "resultScore": 1}]), ColumnGrade::Unknown),
        (Value::Null, ColumnGrade::Unknown),
    ] {
        assert_eq!(grade_in(&results, "6"), expected, "{results}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]
    #[test]
    fn next_higher_percent_never_lowers_a_result(score in 0.001..20.0_f64, maximum in 0.001..20.0_f64) {
        let results = json!([{"userId": "6", "resultScore": score, "resultMaximum": maximum}]);
        let grade = grade_in(&results, "6");
        let is_safe = |percent: u8| percent == 100 || f64::from(percent + 1) > 100.0 * score / maximum;
        prop_assert!(matches!(grade, ColumnGrade::Percent(percent) if is_safe(percent)));
    }
}
