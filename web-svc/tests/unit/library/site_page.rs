//! Unit tests of `library::site::routes::page`.

use triton_api::VideoId;
use web_svc::library::site::routes::page::{is_embed, without_punctuation};

#[test]
fn punctuation_after_a_link_is_removed() {
    for end in [".", ").", ",", "!", "%3E", "%22", "%E3%80%82", "%C2%BB.", "%20"] {
        assert_eq!(without_punctuation(&format!("/v/a-B_1{end}")), Some("/v/a-B_1"), "{end}");
    }
    assert_eq!(without_punctuation("/s/0f."), Some("/s/0f"));
    for other in ["/v/abc", "/v/abc/", "/v/abc/edit", "/v/a.b", "/v/.", "/v/a%2D", "/assets/a.js", "/v/a%FF"] {
        assert_eq!(without_punctuation(other), None, "{other}");
    }
}

#[test]
fn only_players_may_be_shown_in_frames() {
    let (id, token) = (VideoId::generate(), "0123456789abcdef0123456789abcdef");
    assert!(is_embed(&format!("/embed/{id}")) && is_embed(&format!("/embed/s/{token}")));
    for other in ["/", "/embed/", "/embed/%FF", "/embed/x", "/embed/s/x", "/embed/assets/../", "/s/x"] {
        assert!(!is_embed(other), "{other}");
    }
    for other in [format!("//embed/{id}"), format!("/embed/{id}/y"), format!("/v/{id}"), format!("/embed/{token}")] {
        assert!(!is_embed(&other), "{other}");
    }
}
