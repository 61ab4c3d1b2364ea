//! Unit tests of `library::videos::routes::captions`.

use triton_api::rest::caption::LABEL_CHARS_MAX;
use web_svc::library::videos::routes::captions::label;

#[test]
fn label_must_be_one_short_line() {
    assert_eq!(label(Some("  Commentary ")).unwrap().as_deref(), Some("Commentary"));
    assert_eq!(label(Some(" ")).unwrap(), None);
    assert!(label(Some("a\nb")).is_err() && label(Some(&"x".repeat(LABEL_CHARS_MAX + 1))).is_err());
}
