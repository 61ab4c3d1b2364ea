//! Unit tests of `library::videos::routes::video_list`.

use http::{HeaderMap, HeaderValue, header};
use triton_api::Language;
use web_svc::library::videos::routes::video_list::language;

#[test]
fn first_language_of_the_client_counts() {
    for (languages, expected) in [("sv-SE,sv;q=0.9,en;q=0.8", Some("sv-SE")), ("cs;q=1", Some("cs")), ("*", None)] {
        let headers = HeaderMap::from_iter([(header::ACCEPT_LANGUAGE, HeaderValue::from_static(languages))]);
        assert_eq!(language(&headers).as_ref().map(Language::as_str), expected);
    }
}
