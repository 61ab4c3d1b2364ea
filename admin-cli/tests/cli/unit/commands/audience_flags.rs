//! Unit tests of `commands::audience_flags`.

use admin_cli::commands::audience_flags::who_can_watch;
use serde_json::{from_value, json};
use triton_api::rest::video::Audience;

#[test]
fn audience_names_every_reason() {
    let audience = json!({
        "visibility": "private", "withheld": "draft", "wider_than_home": false, "own": [{"kind": "you"}],
        "home": [{"kind": "group", "name": "7b"}, {"kind": "guests"}], "editors": [{"kind": "person", "name": "ben"}],
        "lent": [{"kind": "group", "name": "7c"}],
    });
    let audience: Audience = from_value(audience).unwrap();
    assert_eq!(
        who_can_watch(Some(&audience)),
        "withheld (draft), then you; through the collection: group:7b, guests with a link; through loans: group:7c; \
         editors: ben"
    );
}
