//! The files that a video had before, and the switch from one file to another.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{UnknownFields, VideoId, clock};

use super::cut_chapters::{chapter_lines, with_chapter_lines};
use crate::records::{CaptionRecord, CutsRecord, Original, Published, VideoRecord, poster::frame_ms};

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
    /// The captions that viewers got. The next file begins with the uploaded ones, and shares their blobs.
    #[serde(default)]
    pub captions: Vec<CaptionRecord>,
    /// The lines of the description that listed the chapters.
    #[serde(default)]
    pub chapters: Vec<String>,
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
    ///
    /// Captions and chapters stay in their cut versions, because the new file may lack the removed parts, too.
    pub fn switch_file(&mut self, original: Original) {
        let is_poster_hidden = self.shown_poster().is_none();
        self.former_files.push(FormerFileRecord {
            original: std::mem::replace(&mut self.original, original),
            replaced_at: clock::now(),
            published: self.published.take().filter(|published| published.growing_since.is_none()),
            cuts: self.cuts.take(),
            captions: self.captions.clone(),
            chapters: chapter_lines(&self.description),
            chosen_poster: self.chosen_poster.take_if(|name| is_poster_hidden || frame_ms(name).is_some()),
            rest: UnknownFields::new(),
        });
        self.captions.retain(|caption| !caption.is_automatic());
        (self.replacement, self.transcription) = (None, None);
    }

    /// Removes a former file from the record.
    pub fn take_former_file(&mut self, file: VideoId) -> Option<FormerFileRecord> {
        let at = self.former_files.iter().position(|former| former.original.id(self.id) == file)?;
        Some(self.former_files.remove(at))
    }

    /// Makes a former file the original again, with the captions and chapters that it had. Later ones may quote its removed parts.
    pub fn bring_back(&mut self, former: FormerFileRecord) {
        let FormerFileRecord { original, published, cuts, captions, chapters, chosen_poster, .. } = former;
        self.switch_file(original);
        (self.published, self.cuts, self.captions) = (published, cuts, captions);
        self.description = with_chapter_lines(&self.description, &chapters);
        self.chosen_poster = self.chosen_poster.take().or(chosen_poster);
    }
}
