//! The parts of a video's record that cuts and replaced files add.

mod cut_chapters;
mod cuts_record;
mod former_file;
mod kept_files;
mod source_note;

pub use cut_chapters::cut_chapters;
pub use cuts_record::{CompleteCaption, CutsRecord};
pub use former_file::FormerFileRecord;
pub use source_note::SourceNote;
