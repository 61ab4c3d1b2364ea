//! Reads the `NAME.nfo` files of Jellyfin and Kodi.

use quick_xml::{Reader, escape::unescape, events::Event};

use super::dates;
use crate::import::plan::{PlannedVideo, Remarks};

/// Takes the details from the text of such a file. Returns false if it has none, for example only an address.
pub(super) fn apply(text: &str, video: &mut PlannedVideo, remarks: &mut Remarks) -> bool {
    let fields = fields(text);
    let all = |wanted: &'static str| {
        fields.iter().filter(move |(name, text)| name == wanted && !text.is_empty()).map(|(_, text)| text.clone())
    };
    video.set_title(&all("title").next().unwrap_or_default());
    video.description = all("plot").next().unwrap_or_default();
    video.tags = all("tag").collect();
    dates::apply(all("premiered").chain(all("aired")).chain(all("releasedate")).chain(all("year")), video, remarks);
    !fields.is_empty()
}

/// The names and texts of the children of the root element, up to the first mistake.
fn fields(text: &str) -> Vec<(String, String)> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().allow_dangling_amp = true;
    let (mut fields, mut is_in_root) = (Vec::new(), false);
    loop {
        match reader.read_event() {
            Ok(Event::Start(_)) if !is_in_root => is_in_root = true,
            Ok(Event::Start(start)) => {
                let Ok(span) = reader.read_to_end(start.name()) else { return fields };
                let range = usize::try_from(span.start).ok().zip(usize::try_from(span.end).ok());
                let raw = range.and_then(|(start, end)| text.get(start..end)).unwrap_or_default().trim();
                let literal = raw.strip_prefix("<![CDATA[").and_then(|raw| raw.strip_suffix("]]>"));
                let content = literal.map_or_else(|| unescape(raw).unwrap_or(raw.into()), Into::into);
                fields.push((start.name().as_ref().to_lowercase(), content.into_owned()));
            }
            Ok(Event::End(_) | Event::Eof) | Err(_) => return fields,
            Ok(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::import::files::SourceFile;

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
}
