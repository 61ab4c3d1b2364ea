//! The description of a video in JSON-LD, as Google's rules for `VideoObject` and `Clip` ask for it.

use serde_json::{Value, json};

use super::{subject::OpenVideo, summary};

const DESCRIPTION_CHARS_MAX: usize = 1_000;

/// The content of the `script` element. `None` without a poster, which search engines require.
pub(super) fn of_video(video: &OpenVideo, origin: &str) -> Option<String> {
    let record = &video.record;
    let address = format!("{origin}/v/{}", record.id);
    let duration_s = record.playing()?.duration_ms.div_ceil(1000);
    let description = if record.description.trim().is_empty() { &record.title } else { &record.description };
    let author = video.channel.as_ref().map(
        |channel| json!({"@type": "Person", "name": channel.name, "url": format!("{origin}{}", channel.page_path())}),
    );
    let chapters = record.shown_chapters();
    let ends_s = chapters.iter().skip(1).map(|next| next.start_ms / 1000).chain([duration_s]);
    let clips = chapters.iter().zip(ends_s).map(|(chapter, end_s)| {
        let start_s = chapter.start_ms / 1000;
        let url = format!("{address}?t={start_s}");
        json!({"@type": "Clip", "name": chapter.title, "startOffset": start_s, "endOffset": end_s, "url": url})
    });
    let mut object = json!({
        "@context": "https://schema.org",
        "@type": "VideoObject",
        "name": record.title,
        "description": summary(description, DESCRIPTION_CHARS_MAX),
        "thumbnailUrl": format!("{origin}{}", record.poster_path()?),
        "uploadDate": format!("{:.0}", video.published_at),
        "duration": (!record.is_on_air()).then(|| format!("PT{duration_s}S")),
        "url": address,
        "embedUrl": format!("{origin}/embed/{}", record.id),
        "expires": record.available_until.map(|end| format!("{end:.0}")),
        "keywords": (!record.tags.is_empty()).then(|| record.tags.join(", ")),
        "author": author,
        "hasPart": (!chapters.is_empty()).then(|| clips.collect::<Value>()),
    });
    object.as_object_mut()?.retain(|_, value| !value.is_null());
    // HTML has no escapes inside a script. Without this character, no text can end the element or begin a comment.
    Some(object.to_string().replace('<', "\\u003c"))
}
