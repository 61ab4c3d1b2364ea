//! The address of a file of a rendition. The router's handler and the answers from memory read it here.

use std::borrow::Cow;

use percent_encoding::percent_decode_str;
use triton_api::{BlobKey, Generation, VideoId, rest::video::route::MEDIA_PREFIX};
use triton_records::{DeckRecord, VideoRecord};

#[derive(Debug, serde::Deserialize)]
pub(crate) struct MediaFile<'a> {
    pub(crate) id: VideoId,
    pub(crate) generation: Generation,
    pub(crate) rendition: Cow<'a, str>,
    pub(crate) file: Cow<'a, str>,
}

impl<'a> MediaFile<'a> {
    /// Reads a path without a grant.
    pub(super) fn parse(path: &'a str) -> Option<Self> {
        let mut names = path.strip_prefix(MEDIA_PREFIX)?.split('/');
        let mut next_name = || percent_decode_str(names.next()?).decode_utf8().ok();
        let parsed = Self {
            id: next_name()?.parse().ok()?,
            generation: next_name()?.parse().ok()?,
            rendition: next_name()?,
            file: next_name()?,
        };
        names.next().is_none().then_some(parsed)
    }

    /// The key of the file, unless its generation is a live one.
    pub(super) fn key(&self) -> Option<BlobKey> {
        // Slides can be hidden, so only their own routes serve them.
        if self.rendition == DeckRecord::FOLDER {
            return None;
        }
        VideoRecord::media_file(self.id, self.generation, &self.rendition, &self.file)
    }
}
