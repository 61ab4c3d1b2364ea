//! Unit tests of `teaching::lti::members`.

use http::{HeaderMap, header};
use proptest::prelude::*;
use web_svc::teaching::lti::members::{ListError, next_page};

fn next(link: &str) -> Result<Option<String>, ListError> {
    let headers = HeaderMap::from_iter([(header::LINK, link.parse().unwrap())]);
    Ok(next_page(&"https://lms.example/members".parse().unwrap(), &headers)?.map(String::from))
}

#[test]
fn next_page_is_found_in_the_forms_of_platforms() {
    for link in [
        r#"<https://lms.example/members?from=2,3>; rel="next""#,
        r#"<https://lms.example/members>; rel="current",<https://lms.example/members?from=2,3>; rel="next",<x>; rel="last""#,
        "<?from=2,3>;REL=next, <x>; rel=differences",
    ] {
        assert_eq!(next(link).unwrap().unwrap(), "https://lms.example/members?from=2,3", "{link}");
    }
    assert_eq!(next(r#"<https://lms.example/next>; rel="last"; title="next""#).unwrap(), None);
    assert!(next("https://lms.example/members?from=2; rel=next").is_err());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]
    #[test]
    fn other_links_never_hide_the_next_page(before in "[ -~]{0,30}") {
        let found = next(&format!("{before}<?page=2>; rel=\"next\""));
        prop_assert!(!matches!(found, Ok(None)));
    }
}
