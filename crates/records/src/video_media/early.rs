//! The life of the early renditions. They belong to a generation that viewers get while it is encoded. Players that have begun
//! with them may know no others, so they stay for a while after the generation is complete.

use jiff::{SignedDuration, Timestamp};
use triton_api::Generation;

use crate::Media;

impl Media {
    /// The longest time for which open players get the early renditions of a ready video. No video is longer.
    pub const EARLY_KEPT_FOR: SignedDuration = SignedDuration::from_hours(12);

    /// The generation whose early renditions may be made and played, if its plan has them.
    pub fn early_generation(&self) -> Option<Generation> {
        if let Some(published) = self.published.as_ref().filter(|published| published.is_on_request()) {
            return Some(published.generation);
        }
        let is_open = self.may_grow(self.generation) || self.early_superseded_at.is_some();
        is_open.then_some(self.generation)
    }

    /// Ends the early renditions if their generation was complete before this time.
    pub(super) fn expire_early(&mut self, before: Timestamp) {
        self.early_superseded_at.take_if(|superseded_at| *superseded_at < before);
    }
}
