//! Unit tests of `ingest::uploads::tus::tus_metadata`.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use triton_api::rest::{upload::METADATA_BYTES_MAX, video::Visibility};
use triton_records::Title;
use web_svc::ingest::uploads::tus::{error::TusError, tus_metadata::parse};

#[test]
fn known_pairs_are_parsed_and_others_ignored() {
    let metadata =
        parse("filename Y2xpcC5tcDQ=,title VGl0bGU=, visibility dW5saXN0ZWQ=,is_confidential,relativePath bnVsbA==");
    let metadata = metadata.unwrap();
    assert_eq!(metadata.file_name, "clip.mp4");
    assert_eq!(metadata.details.title, Some(Title::parse("Title").unwrap()));
    assert_eq!(metadata.details.visibility, Some(Visibility::Unlisted));
    assert_eq!(parse("").unwrap().file_name, "");
    assert_eq!(parse("title,filename Y2xpcC5tcDQ=").unwrap().details.title, None);
}

#[test]
fn case_of_names_is_ignored() {
    let visibility = |text| parse(text).unwrap().details.visibility;
    assert_eq!(visibility("Visibility cHJpdmF0ZQ=="), Some(Visibility::Private));
    assert_eq!(visibility("visibility cHJpdmF0ZQ==,VISIBILITY cHVibGlj"), Some(Visibility::Private));
    assert_eq!(visibility("VISIBILITY cHVibGlj,visibility cHJpdmF0ZQ=="), Some(Visibility::Private));
    assert_eq!(parse("fileName Y2xpcC5tcDQ=").unwrap().file_name, "clip.mp4");
}

#[test]
fn unreadable_values_are_ignored_unless_they_restrict_the_audience() {
    let long = "x".repeat(301);
    // `None` is a refusal. True makes the video private.
    for (name, value, expected) in [
        ("collection", "Biology", Some(true)),
        ("Collection", "Biology", Some(true)),
        ("collection", "", Some(false)),
        ("replaces", "old.mp4", Some(true)),
        ("recorded_at", "2026-07-12", Some(false)),
        ("recorded_at", "0001-01-01T00:00:00Z", Some(false)),
        ("tags", long.as_str(), Some(false)),
        ("Title", long.as_str(), Some(false)),
        ("available_from", "2026-07-12T10:00:00", None),
        ("Visibility", "hidden", None),
    ] {
        let parsed = parse(&format!("{name} {}", STANDARD.encode(value))).ok();
        assert_eq!(parsed.map(|metadata| metadata.details.has_unreadable_target), expected, "{name} {value}");
    }
    assert_eq!(parse("tags !,FileName /w==,name YQ==").unwrap().file_name, "a");
}

#[test]
fn every_form_of_not_released_makes_a_draft() {
    for (word, is_draft) in [("False", true), ("no", true), ("0", true), ("true", false), ("1999", false), ("", false)]
    {
        for value in [word.to_owned(), STANDARD.encode(word)] {
            assert_eq!(parse(&format!("released {value}")).unwrap().details.is_draft, is_draft, "{value}");
        }
    }
}

#[test]
fn long_pairs_are_not_returned() {
    let long = format!("filename Y2xpcC5tcDQ=,x {},filetype dmlkZW8vbXA0", "A".repeat(METADATA_BYTES_MAX - 100));
    assert_eq!(parse(&long).unwrap().returned_pairs, "filename Y2xpcC5tcDQ=,filetype dmlkZW8vbXA0");
}

#[test]
fn invalid_metadata_is_refused() {
    let long = format!("x {}", "A".repeat(METADATA_BYTES_MAX));
    for bad in ["title !", "filename /w==", "title YQ==,title YQ==", &long] {
        assert!(matches!(parse(bad), Err(TusError::Header(_))), "{bad:.40}");
    }
    let long_title = format!("title {}", STANDARD.encode("x".repeat(301)));
    assert!(parse(&long_title).is_err());
    assert!(parse("visibility YQ==").is_err(), "there is no visibility `a`");
}
