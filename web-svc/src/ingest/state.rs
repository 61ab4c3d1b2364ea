//! The state of this layer.

use std::ops::Deref;

use triton_media::slides::Tesseract;

use super::{live::Live, speech::Speech, uploads::Uploads};
use crate::{base::state::Shared, library::Library};

pub type Ingest = Shared<IngestParts>;

#[derive(Clone)]
pub struct IngestParts {
    pub(crate) library: Library,
    /// The uploads that this process is receiving.
    pub(crate) uploads: Uploads,
    /// The broadcasts that this process receives.
    pub(crate) live: Live,
    /// Provides the program and the model for speech jobs.
    pub(crate) speech: Speech,
    /// Reads the text of slides, unless it is missing or turned off.
    pub(crate) tesseract: Option<Tesseract>,
    /// The maximum size of an upload.
    pub(crate) upload_bytes_max: u64,
}

impl Deref for IngestParts {
    type Target = Library;

    fn deref(&self) -> &Library {
        &self.library
    }
}
