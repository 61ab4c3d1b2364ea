//! The files that a video had before, and the switch from one file to another.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{UnknownFields, VideoId};

use crate::records::{CaptionRecord, CutsRecord, Original, Published, VideoRecord, poster::is_uploaded_picture};

/// A replaced file with everything that was made from it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerFileRecord {
    pub original: Original,
    pub replaced_at: Timestamp,
    /// The generation that played. A restore leaves it out.
    #[serde(default)]
    pub published: Option<Published>,
    #[serde(default)]
    pub cuts: Option<CutsRecord>,
    /// Its automatic captions. Uploaded ones stay with the video.
    #[serde(default)]
    pub captions: Vec<CaptionRecord>,
    /// The frame that was chosen as the poster.
    #[serde(default)]
    pub chosen_poster: Option<String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl VideoRecord {
    /// The id of the current original. It changes when the file is replaced.
    pub fn file_id(&self) -> VideoId {
        self.original.id(self.id)
    }

    /// The file that the current generation encodes.
    pub fn file_in_work(&self) -> &Original {
        self.replacement.as_ref().unwrap_or(&self.original)
    }

    /// Makes another file the original, and keeps the present one as a former file. Nothing is published afterwards.
    pub fn switch_file(&mut self, original: Original) {
        self.former_files.push(FormerFileRecord {
            original: std::mem::replace(&mut self.original, original),
            replaced_at: Timestamp::now(),
            published: self.published.take().filter(|published| published.growing_since.is_none()),
            cuts: self.cuts.take(),
            captions: self.captions.extract_if(.., |caption| caption.is_automatic()).collect(),
            chosen_poster: self.chosen_poster.take_if(|name| !is_uploaded_picture(name)),
            rest: UnknownFields::new(),
        });
        (self.replacement, self.transcription) = (None, None);
    }

    /// Removes a former file from the record.
    pub fn take_former_file(&mut self, file: VideoId) -> Option<FormerFileRecord> {
        let at = self.former_files.iter().position(|former| former.original.id(self.id) == file)?;
        Some(self.former_files.remove(at))
    }

    /// Makes a former file the original again. Captions and a picture that somebody has uploaded meanwhile stay.
    pub fn bring_back(&mut self, former: FormerFileRecord) {
        let FormerFileRecord { original, published, cuts, mut captions, chosen_poster, .. } = former;
        self.switch_file(original);
        captions.retain(|automatic| self.captions.iter().all(|own| own.language != automatic.language));
        self.captions.extend(captions);
        (self.published, self.cuts) = (published, cuts);
        self.chosen_poster = self.chosen_poster.take().or(chosen_poster);
    }
}
