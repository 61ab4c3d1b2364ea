//! Unit tests of `links::address`.

use admin_cli::links::address::{Kind, Reference, parse};

#[test]
fn ids_are_found_in_addresses() {
    for (kind, addresses) in [
        (Kind::Video, "ID https://a.example/v/ID?t=3&c=C#x a.example:8080/v/ID/edit 127.0.0.1:80/v/ID/ </v/ID>."),
        (Kind::Video, "/embed/ID?autoplay=1 /api/v1/videos/ID/download /g/GRANT/media/ID/master.m3u8"),
        (Kind::Video, "/lti/c/C/v/ID /cs/SECRET?v=ID /api/v1/collections/C/videos/ID"),
        (Kind::Collection, "/c/ID?tab=people /embed/c/ID /lti/c/ID/statistics /api/v1/collections/ID/feed.xml"),
        (Kind::Stream, "/live/ID /streams/ID /api/v1/streams/ID/links"),
        (Kind::Comment, "/v/V?c=C&comment=ID /api/v1/videos/V/comments/ID"),
        (Kind::Link, "/api/v1/collections/C/hand-in-links/ID"),
    ] {
        for address in addresses.split(' ') {
            assert_eq!(parse(address, kind), Ok(Reference::Id("ID".to_owned())), "{address}");
        }
    }
}

#[test]
fn guest_links_have_a_secret() {
    for (kind, address) in [(Kind::Video, "/embed/s/S#t=1"), (Kind::Collection, "/cs/S?v=V"), (Kind::Link, "/l/S")] {
        assert_eq!(parse(address, kind), Ok(Reference::Secret("S".to_owned())), "{address}");
    }
}

#[test]
fn link_of_a_video_never_names_its_collection() {
    for address in ["/v/V?c=C", "/lti/c/C/v/V", "/s/S"] {
        let error = parse(address, Kind::Collection).unwrap_err();
        assert_eq!(error, "this is the address of a video, but the command needs a collection");
    }
}
