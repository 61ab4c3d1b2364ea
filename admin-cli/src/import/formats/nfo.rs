//! Reads the `NAME.nfo` files of Jellyfin and Kodi.

use quick_xml::{Reader, escape::unescape, events::Event};

use super::dates;
use crate::import::plan::{PlannedVideo, Remarks};

/// Takes the details from the text of such a file. Returns false if it has none, for example only an address.
pub fn apply(text: &str, video: &mut PlannedVideo, remarks: &mut Remarks) -> bool {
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
