//! Unit tests of `library::site::public::link_preview`.

use serde_json::json;
use triton_api::rest::video::Visibility;
use triton_records::VideoRecord;
use web_svc::library::site::public::{
    link_preview::page_of,
    subject::{OpenVideo, Subject},
};

const PAGE: &str =
    "<head><!--preview--><title>TritonTube</title><!--/preview--></head><body><!--text--><!--/text--></body>";

fn preview(video: &VideoRecord, origin: &str) -> String {
    let site = serde_json::from_value(json!({"name": "TritonTube"})).unwrap();
    let is_listed = video.visibility == Visibility::Public;
    let open =
        OpenVideo { record: video.clone(), is_listed, published_at: video.created_at, channel: None, home: None };
    page_of(PAGE, &site, Some(&Subject::Video(Box::new(open))), Some(origin)).unwrap()
}

fn video(visibility: &str, title: &str) -> VideoRecord {
    let published = json!({"generation": 2, "duration_ms": 61_500, "width": 3840, "height": 2160, "renditions": [],
        "poster": true, "storyboard": true});
    serde_json::from_value(json!({"v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": title,
        "description": "first\n\nsecond", "visibility": visibility, "state": "ready",
        "created_at": "2026-01-02T03:04:05Z", "original": {"len_bytes": 1, "file_name": "a.mp4"}, "generation": 2,
        "published": published}))
    .unwrap()
}

#[test]
fn preview_of_a_public_video_has_its_title_and_poster() {
    let page = preview(&video("public", "Cats & Co"), "https://tube.example");
    for tag in [
        "<title>Cats &amp; Co – TritonTube</title>",
        "<link rel=\"canonical\" href=\"https://tube.example/v/AZkAAAAAcACAAAAAAAAAAQ\" />",
        "<meta property=\"og:title\" content=\"Cats &amp; Co\" />",
        "<meta property=\"og:description\" content=\"first second\" />",
        "<meta property=\"og:image\" content=\"https://tube.example/media/AZkAAAAAcACAAAAAAAAAAQ/poster.jpg?v=2\" />",
        "<meta property=\"og:image:width\" content=\"1280\" />",
        "<meta property=\"og:image:height\" content=\"720\" />",
        "<meta property=\"video:duration\" content=\"62\" />",
        "<meta name=\"twitter:card\" content=\"summary_large_image\" />",
    ] {
        assert!(page.contains(tag), "{tag} in {page}");
    }
    assert!(
        page.starts_with("<head><title>")
            && page.contains("</head><body><h1>Cats &amp; Co</h1>")
            && !page.contains("noindex")
    );
    assert!(preview(&video("unlisted", "x"), "http://a").contains("noindex"));
}

#[test]
fn titles_are_escaped() {
    let page = preview(&video("public", "\"/><script>alert('1')</script>"), "http://a");
    assert!(!page.contains("<script>") && page.matches("</script>").count() == 1, "{page}");
}
