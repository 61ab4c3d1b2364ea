//! Unit tests of `library::videos::routes::captions::caption_body`.

use http::{HeaderMap, HeaderValue, header};
use web_svc::library::videos::routes::captions::caption_body::charset;

#[test]
fn charset_is_a_parameter_of_the_media_type() {
    let charset_of = |media_type: &'static str| {
        charset(&HeaderMap::from_iter([(header::CONTENT_TYPE, HeaderValue::from_static(media_type))]))
    };
    assert_eq!(charset_of("application/x-subrip; x=1; Charset=\"windows-1252\"").as_deref(), Some("windows-1252"));
    assert_eq!((charset_of("text/vtt"), charset(&HeaderMap::new())), (None, None));
}
