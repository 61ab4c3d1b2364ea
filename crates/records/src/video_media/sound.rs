//! The choice between mended sound and that of the recording. It belongs to the file, and another one needs a new generation.
//! The notices of a generation tell which sound it has.

use jiff::Timestamp;
use triton_api::{
    Refusal,
    rest::{file_notice::kind, video::VideoState},
};

use super::{cuts_record::BEING_REPLACED, event::require};
use crate::{Media, Published};

impl Published {
    fn has_notice(&self, kinds: &[&str]) -> bool {
        self.notices.iter().any(|notice| kinds.contains(&notice.kind.as_str()))
    }
}

impl Media {
    /// Returns true if a generation has to be made again with the chosen sound.
    pub fn has_pending_sound(&self) -> bool {
        self.published.iter().chain(self.uncut()).any(|one| !self.has_chosen_sound(one))
    }

    pub(super) fn has_chosen_sound(&self, generation: &Published) -> bool {
        !generation.has_notice(if self.original.keeps_sound { &kind::MENDED_SOUND } else { &[kind::SOUND_AS_RECORDED] })
    }

    pub(super) fn choose_sound(&mut self, is_mended: bool, now: Timestamp) -> Result<(), Refusal> {
        self.check_has_original()?;
        require(self.replacement.is_none(), BEING_REPLACED)?;
        let is_changed = self.original.keeps_sound == is_mended;
        self.original.keeps_sound = !is_mended;
        let needs_other_work = match self.state {
            VideoState::Ready => self.has_pending_sound(),
            VideoState::Failed => is_changed || self.has_pending_sound(),
            // A growing video plays on. The other sound follows when it is complete.
            _ => is_changed && !self.may_grow(self.generation),
        };
        if needs_other_work {
            self.continue_work(now);
        }
        Ok(())
    }
}
