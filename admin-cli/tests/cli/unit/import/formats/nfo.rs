//! Unit tests of `import::formats::nfo`.

use admin_cli::import::{
    files::SourceFile,
    formats::nfo::apply,
    plan::{PlannedVideo, Remarks},
};

#[test]
fn details_are_read_despite_what_follows_the_xml() {
    let mut video = PlannedVideo::of(SourceFile::new("/a.mkv".into(), 1, None));
    assert!(!apply("https://example.com/title/1?a&b", &mut video, &mut Remarks::default()));
    assert_eq!(video.title, "a");
    let text = "<?xml version=\"1.0\"?><movie><set><title>Series</title></set><title>Tom &amp; Tim</title>\
                <tag>R & B</tag><plot><![CDATA[1 < 2]]></plot><year>1999</year><tag>b</tag></movie>\nhttps://example.com";
    assert!(apply(text, &mut video, &mut Remarks::default()));
    assert_eq!((video.title.as_str(), video.description.as_str()), ("Tom & Tim", "1 < 2"));
    assert_eq!(video.tags, ["R & B", "b"]);
    assert_eq!(video.recorded_at.unwrap().to_string(), "1999-01-01T12:00:00Z");
}
