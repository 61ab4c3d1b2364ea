//! Unit tests of `library::site::routes::oembed`.

use web_svc::library::site::routes::oembed::{fitted, page_path, player, player_query};

#[test]
fn path_of_a_page_has_no_query() {
    assert_eq!(page_path("http://127.0.0.1:8080/v/abc?t=3"), Some("v/abc"));
    assert_eq!(page_path("https://a.example/embed/abc#t=3"), Some("embed/abc"));
    assert_eq!(page_path("v/abc"), None);
}

#[test]
fn player_starts_at_the_time_of_the_address() {
    let start = |end: &str| player_query(&format!("https://a.example/v/x{end}"));
    for (end, time) in [("?t=83", "83"), ("?q=a&start=1m23s", "1m23s"), ("#t=1:23", "1:23"), ("?t=1%3A23", "1:23")] {
        assert_eq!(start(end), Some(format!("t={time}")), "{end}");
    }
    assert_eq!([start(""), start("?t="), start("?t=%22%3E")], [None, None, None]);
}

#[test]
fn player_gets_only_valid_parameters_of_the_address() {
    let query = |pairs: &str| player_query(&format!("https://a.example/v/x?{pairs}"));
    assert_eq!(query("muted=1&loop=1&end=1:30&t=5").as_deref(), Some("t=5&end=1:30&loop=1&muted=1"));
    assert_eq!(query("muted=0&loop=%22&end=5%26autoplay=1&autoplay=1"), None);
}

#[test]
fn player_keeps_its_proportions_within_the_limits() {
    assert_eq!(fitted((1920, 1080), None, None), (1920, 1080));
    assert_eq!(fitted((1920, 1080), Some(640), None), (640, 360));
    assert_eq!(fitted((1920, 1080), Some(640), Some(180)), (320, 180));
    assert_eq!(fitted((0, 0), Some(0), Some(0)), (1, 1));
    let html = player("https://a/embed/x", "\"><script>", 1, 1);
    assert!(!html.contains("<script>"), "{html}");
}
