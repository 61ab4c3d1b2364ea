//! The names of files and folders that an import does not open.

use std::fmt::Display;

use crate::import::plan::Remarks;

/// These files hide their folder, or parts of it, from the viewers of a media centre or a gallery.
pub(in crate::import) const IGNORE_FILES: [&str; 3] = [".ignore", ".nomedia", ".plexignore"];
const SYSTEM_NAMES: &str = "__MACOSX|@eaDir|.@__thumb|.DS_Store|Thumbs.db|desktop.ini|System Volume Information";
const BIN_NAMES: &str = "$RECYCLE.BIN|#recycle|#snapshot|@Recycle|@Recently-Snapshot|Recently Deleted|lost+found";

#[derive(Debug, Clone, Copy)]
pub(in crate::import) enum Skipped {
    /// The notes and previews that systems keep beside files.
    System,
    Deleted,
    Hidden,
}

impl Skipped {
    pub(in crate::import) fn of(name: &str) -> Option<Self> {
        let is_among = |names: &str| names.split('|').any(|known| known.eq_ignore_ascii_case(name));
        if name.starts_with("._") || is_among(SYSTEM_NAMES) {
            return Some(Self::System);
        }
        if name.starts_with(".trashed-") || is_among(BIN_NAMES) {
            return Some(Self::Deleted);
        }
        // Titles can begin with a dot, too, as in `.NET for beginners`.
        let is_title = name.starts_with("..") || (name.contains(' ') && !name.starts_with(".pending-"));
        (name.starts_with('.') && name != "." && !is_title && !IGNORE_FILES.contains(&name)).then_some(Self::Hidden)
    }

    pub(super) fn note(self, source: impl Display, remarks: &mut Remarks) {
        match self {
            Self::System => {}
            Self::Deleted => remarks.note(source, "Recycle bins and snapshots are left out."),
            Self::Hidden => remarks.note(source, "Hidden files and folders are left out."),
        }
    }
}
