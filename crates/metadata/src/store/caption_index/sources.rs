//! The texts of a video that the search may show.

use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, Language};
use triton_records::VideoRecord;

/// The kind of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::store) enum Source {
    Speech,
    Slides,
    /// The four sentences of [`details`].
    Details,
}

/// The name, the languages and the kind of each text. A name always stands for the same content.
pub(in crate::store) fn shown_texts(video: &VideoRecord) -> Vec<(String, String, Source)> {
    let (mut texts, mut languages) = (Vec::new(), Language::undetermined().to_string());
    texts.extend(video.shown_slides_text().map(|blob| (blob.to_string(), languages.clone(), Source::Slides)));
    for caption in video.shown_captions() {
        let language = caption.record.language.as_str();
        languages.extend([" ", language]);
        texts.extend(caption.blob(video.id).map(|blob| (blob.to_string(), language.to_owned(), Source::Speech)));
    }
    let content = serde_json::json!([video.id, languages, details(video)]).to_string();
    texts.push((format!("details/{}", BlobHash::of(content.as_bytes())), languages, Source::Details));
    texts
}

/// The title, the tags, the chapters and the description.
pub(super) fn details(video: &VideoRecord) -> [String; 4] {
    let chapters: Vec<String> = video.shown_chapters().into_iter().map(|chapter| chapter.title).collect();
    [video.title.clone(), video.tags.join("\n"), chapters.join("\n"), video.description.clone()]
}
