//! The slides of a video. They are read from the generation that plays, and end with it. So they never show a removed part.
//!
//! Only the job knows how far the reading has come. The record changes if it finds a slide, so other videos keep their `ETag`.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobKey, Generation, UnknownFields, rest::video::VideoState};
use uuid::Uuid;

use crate::{BlobSet, JobKind, JobRecord, Media, Piece};

/// One reading of the slides of a generation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SlidesRecord {
    pub generation: Generation,
    /// Distinguishes its jobs from those of earlier runs.
    pub run: u64,
    /// True if somebody has asked for it, perhaps for a whole library. New uploads go first.
    pub is_requested: bool,
    pub deck: Option<DeckRecord>,
    /// True if the deck will not grow any more.
    pub is_complete: bool,
    /// True if a piece of the video could not be read.
    pub has_gap: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The stored slides. No address contains the name of their blobs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeckRecord {
    name: String,
    pub count: u32,
}

impl DeckRecord {
    /// The folder in the keys of the blobs.
    pub const FOLDER: &'static str = "slides";

    /// A deck with a new name.
    pub fn new(count: usize) -> Self {
        Self { name: Uuid::now_v7().simple().to_string(), count: u32::try_from(count).unwrap_or(u32::MAX) }
    }

    pub fn text(&self) -> BlobSet {
        BlobSet::Slides(format!("{}.json", self.name))
    }

    pub fn pictures(&self) -> BlobSet {
        BlobSet::Slides(format!("{}.mjpeg", self.name))
    }
}

impl SlidesRecord {
    pub(super) fn blobs(&self) -> impl Iterator<Item = BlobSet> {
        self.deck.iter().flat_map(|deck| [deck.text(), deck.pictures()])
    }
}

impl Media {
    /// The slides that viewers get.
    pub fn shown_slides(&self) -> Option<&DeckRecord> {
        let slides = self.slides.as_ref().filter(|slides| !self.slides_hidden && self.plays(slides.generation))?;
        slides.deck.as_ref()
    }

    /// The blob with the times and the texts of the slides that viewers get.
    pub fn shown_slides_text(&self) -> Option<BlobKey> {
        self.shown_slides()?.text().key(self.id)
    }

    /// The first job of the reading, while the video accepts its results.
    pub(super) fn slides_job(&self, now: Timestamp) -> Option<JobRecord> {
        let slides = self.slides.as_ref().filter(|slides| self.is_reading_slides(slides.generation, slides.run))?;
        let kind = JobKind::Slides(Piece { run: slides.run, index: 0, start_ms: 0, end_ms: None });
        Some(JobRecord::new(
            self.id,
            self.generation,
            kind,
            JobRecord::SLIDES_PRIORITY + i64::from(slides.is_requested),
            now,
        ))
    }

    pub(super) fn is_reading_slides(&self, generation: Generation, run: u64) -> bool {
        let is_open =
            |slides: &SlidesRecord| (slides.generation, slides.run) == (generation, run) && !slides.is_complete;
        self.state == VideoState::Ready
            && generation == self.generation
            && self.missing_qualities().is_none()
            && self.slides.as_ref().is_some_and(is_open)
    }

    pub(super) fn begin_slides(&mut self, is_requested: bool, now: Timestamp) {
        let next_run = self.slides.as_ref().map_or(0, |slides| slides.run + 1);
        self.slides = Some(SlidesRecord {
            generation: self.generation,
            run: next_run.max(now.as_microsecond().unsigned_abs()),
            is_requested,
            deck: None,
            is_complete: false,
            has_gap: false,
            rest: UnknownFields::new(),
        });
    }

    /// Begins anew after a change of the generation, unless the slides are complete and still fit.
    pub(super) fn renew_slides(&mut self, now: Timestamp) {
        if self.slides.as_ref().is_some_and(|slides| !(slides.is_complete && self.plays(slides.generation))) {
            self.begin_slides(false, now);
        }
    }

    fn plays(&self, generation: Generation) -> bool {
        self.published.as_ref().is_some_and(|published| published.generation == generation)
    }
}
