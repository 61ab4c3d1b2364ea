//! The records of captions. Uploaded captions belong to the video, embedded ones to the generation whose job extracted
//! them.

use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, BlobKey, Generation, Language, UnknownFields, VideoId,
    rest::caption::{Caption, CaptionKind, CaptionOrigin, route},
};

use crate::VideoRecord;

/// The folder of captions. In a blob's key it takes the place of the rendition's name.
const FOLDER: &str = "captions";

/// Audio descriptions are stored as captions whose language has this ending. So cuts, backups and recoveries treat them alike.
const DESCRIPTIONS_ENDING: &str = "-x-tritonad";

/// The record of the captions in one language.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaptionRecord {
    pub language: Language,
    /// A label that menus show instead of the language's name.
    #[serde(default)]
    pub label: Option<String>,
    /// The kind, such as subtitles.
    pub kind: CaptionKind,
    /// The name of the blob in the folder of captions. A name is never used for two contents.
    pub file: String,
    /// The hash of the blob, which distinguishes a repeated upload from a new one.
    pub blake3: BlobHash,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl CaptionRecord {
    /// The ending of the names of automatic captions. A field of the record would be wrong after an older version has stored a
    /// person's text, because it keeps unknown fields. The name also survives a recovery from the storage nodes.
    pub const AUTOMATIC_ENDING: &str = ".auto.vtt";

    /// Creates the name for a new upload. It is always new, because the key of a deleted blob must not be used again.
    pub fn new_file(language: &Language) -> String {
        format!("{language}-{}.vtt", uuid::Uuid::now_v7().simple())
    }

    /// Creates the record for a new version of automatic captions.
    pub fn automatic(language: Language, blake3: BlobHash) -> Self {
        let file = format!("{language}-{}{}", uuid::Uuid::now_v7().simple(), Self::AUTOMATIC_ENDING);
        Self { language, label: None, kind: CaptionKind::Subtitles, file, blake3, rest: UnknownFields::new() }
    }

    /// The record for another text of these captions, under a new name.
    pub(crate) fn with_text(&self, text: &str) -> Self {
        let automatic = Self::automatic(self.language.clone(), BlobHash::of(text.as_bytes()));
        let file = if self.is_automatic() { automatic.file } else { Self::new_file(&self.language) };
        Self { file, blake3: automatic.blake3, ..self.clone() }
    }

    /// Returns true if speech recognition wrote the text.
    pub fn is_automatic(&self) -> bool {
        Self::is_automatic_file(&self.file)
    }

    /// Like [`Self::is_automatic`], for a file without a record.
    pub fn is_automatic_file(file: &str) -> bool {
        file.ends_with(Self::AUTOMATIC_ENDING)
    }

    /// The tag under which the audio descriptions in a language are stored. `None` if it would be too long.
    pub fn descriptions_tag(language: &Language) -> Option<Language> {
        format!("{language}{DESCRIPTIONS_ENDING}").parse().ok()
    }

    /// The language of the audio descriptions that are stored under a tag. `None` for the tag of captions.
    pub fn described_language(tag: &Language) -> Option<Language> {
        tag.as_str().strip_suffix(DESCRIPTIONS_ENDING)?.parse().ok()
    }

    /// Returns true if the text says what the video shows, and not what people say in it.
    pub fn is_description(&self) -> bool {
        Self::described_language(&self.language).is_some()
    }

    /// The strong validator of the text, as HTTP writes it.
    pub fn etag(&self) -> String {
        format!("\"{}\"", self.blake3)
    }

    /// The name of an embedded track, by its position among the tracks that the plan extracts.
    pub fn embedded_file(number: usize) -> String {
        format!("{number}.vtt")
    }

    /// The key of a caption file. Generation 0 has the uploaded ones, like the original.
    ///
    /// `None` if the name is not valid in a key; no process writes such names.
    pub fn blob(id: VideoId, generation: Generation, file: &str) -> Option<BlobKey> {
        VideoRecord::media_file(id, generation, FOLDER, file)
    }
}

/// Captions that viewers can select now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AvailableCaption {
    pub record: CaptionRecord,
    /// The source: uploaded or embedded.
    pub origin: CaptionOrigin,
    /// The generation of the blob; 0 for uploaded captions.
    pub generation: Generation,
}

impl AvailableCaption {
    /// Converts it to the API type. The URL begins with `prefix`.
    pub fn view(&self, id: VideoId, prefix: &str) -> Caption {
        let CaptionRecord { language, label, kind, blake3, .. } = &self.record;
        let file = format!("{language}.vtt");
        let path = route::CAPTION_FILE.replace("{id}", &id.to_string()).replace("{file}", &file);
        // The version in the URL makes players load the new text after a change.
        let version: String = blake3.to_string().chars().take(8).collect();
        let url = format!("{prefix}{path}?v={version}");
        Caption {
            language: language.clone(),
            label: label.clone(),
            kind: *kind,
            origin: self.origin,
            automatic: self.record.is_automatic(),
            etag: self.record.etag(),
            url,
            warnings: Vec::new(),
            warning_details: Vec::new(),
        }
    }

    /// Like [`Self::view`]. `None` unless these are audio descriptions.
    pub fn view_as_description(&self, id: VideoId, prefix: &str) -> Option<Caption> {
        Some(Caption { language: CaptionRecord::described_language(&self.record.language)?, ..self.view(id, prefix) })
    }

    /// The key of the blob.
    pub fn blob(&self, id: VideoId) -> Option<BlobKey> {
        CaptionRecord::blob(id, self.generation, &self.record.file)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use serde_json::json;
    use triton_testkit::patched;

    use super::*;
    use crate::BlobSet;

    pub(crate) fn caption(language: &str, file: &str) -> CaptionRecord {
        CaptionRecord {
            language: language.parse().unwrap(),
            label: None,
            kind: CaptionKind::Subtitles,
            file: file.to_owned(),
            blake3: BlobHash::of(file.as_bytes()),
            rest: UnknownFields::new(),
        }
    }

    /// A published video without captions.
    pub(crate) fn published_video() -> VideoRecord {
        let published = json!({"generation": 3, "duration_ms": 1, "width": 640, "height": 360, "renditions": [],
            "poster": true, "storyboard": true});
        serde_json::from_value(json!({"v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": "t",
            "description": "", "visibility": "public", "state": "ready", "created_at": "2026-01-02T03:04:05Z",
            "original": {"len_bytes": 1, "file_name": "a.mkv"}, "generation": 3, "published": published}))
        .unwrap()
    }

    #[test]
    fn an_uploaded_caption_hides_the_embedded_one_of_its_language() {
        let mut video = published_video();
        assert_eq!(video.shown_captions(), [], "a record of an older version has none");
        let embedded = json!({"captions": [caption("en", "0.vtt"), caption("de", "1.vtt")]});
        let uploaded = [caption("fr", "fr-1.vtt"), caption("en", "en-1.vtt")];
        video = patched(&video, json!({"captions": uploaded, "published": embedded}));
        let available = video.shown_captions();
        let keys: Vec<String> = available.iter().map(|one| one.blob(video.id).unwrap().to_string()).collect();
        let at = |rest: &str| format!("v/{}/{rest}", video.id);
        assert_eq!(keys, [at("3/captions/1.vtt"), at("0/captions/en-1.vtt"), at("0/captions/fr-1.vtt")]);
        assert!(
            video
                .files_of(&BlobSet::Generation(video.generation), &[])
                .iter()
                .any(|file| file.first.as_str() == at("3/captions/0.vtt")),
            "hidden captions are included"
        );
        let view = available[1].view(video.id, "");
        assert!(view.url.contains("/captions/en.vtt?v="), "{}", view.url);
        assert_eq!(view.origin, CaptionOrigin::Uploaded);
    }

    #[test]
    fn key_identifies_an_uploaded_caption() {
        let id = VideoId::generate();
        let key = |generation, file: &str| CaptionRecord::blob(id, Generation::new(generation), file).unwrap();
        let file = CaptionRecord::new_file(&"zh-Hant".parse().unwrap());
        assert_eq!(BlobSet::of(&key(0, &file)), Some((id, BlobSet::Caption(file))));
        assert_eq!(BlobSet::of(&key(1, "0.vtt")), Some((id, BlobSet::Generation(Generation::new(1)))));
        assert_eq!(BlobSet::of(&VideoRecord::original_part(id, 0)), Some((id, BlobSet::Original(id))));
        assert_eq!(CaptionRecord::blob(id, Generation::new(0), "../x"), None);
    }
}
