//! Finds all files below the paths of the command line.

use std::{
    collections::HashSet,
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

use icu_collator::{
    CollatorBorrowed, CollatorPreferences, options::CollatorOptions, preferences::CollationNumericOrdering,
};

use super::{IGNORE_FILES, SourceFile, archive, camera_chapters::sorted_as, name_of, skipped::Skipped};
use crate::{failure::Failure, import::plan::Remarks};

/// Maximum number of files in one import.
const FILES_MAX: usize = 200_000;

/// All files in natural order: `2.mp4` comes before `10.mp4`.
pub fn list(paths: &[PathBuf], remarks: &mut Remarks) -> Result<Vec<SourceFile>, Failure> {
    let found = find(paths, remarks)?;
    unpacked(found, remarks)
}

/// The files on the disk, in any order. It opens none of them.
pub(in crate::import) fn find(paths: &[PathBuf], remarks: &mut Remarks) -> Result<Vec<SourceFile>, Failure> {
    let mut walk = Walk { files: Vec::new(), seen: HashSet::new(), remarks };
    for path in paths {
        let unreadable = |error| Failure::Usage(format!("Cannot read {}: {error}.", path.display()));
        walk.add_argument(&path.canonicalize().map_err(unreadable)?).map_err(unreadable)?;
        check_count(&walk.files)?;
    }
    Ok(walk.files)
}

/// Replaces each ZIP file by its content, and puts all files into their natural order.
pub(in crate::import) fn unpacked(found: Vec<SourceFile>, remarks: &mut Remarks) -> Result<Vec<SourceFile>, Failure> {
    let mut files = Vec::new();
    for file in found {
        if !file.has_extension("zip") {
            files.push(file);
            continue;
        }
        match archive::list(&file.path, remarks) {
            Ok(content) => files.extend(content),
            Err(error) => remarks.unreadable(file, error),
        }
        check_count(&files)?;
    }
    let mut preferences = CollatorPreferences::default();
    preferences.numeric_ordering = Some(CollationNumericOrdering::True);
    let collator = CollatorBorrowed::try_new(preferences, CollatorOptions::default())
        .map_err(|error| Failure::Failed(format!("Cannot sort the files: {error}.")))?;
    files.sort_by(|a, b| {
        let by_folder = collator.compare(&a.folder().to_string_lossy(), &b.folder().to_string_lossy());
        by_folder
            .then_with(|| collator.compare(&sorted_as(a.stem()), &sorted_as(b.stem())))
            .then_with(|| a.path.cmp(&b.path))
    });
    Ok(files)
}

fn check_count(files: &[SourceFile]) -> Result<(), Failure> {
    if files.len() > FILES_MAX {
        return Err(Failure::Usage(format!("There are more than {FILES_MAX} files. Import fewer folders at once.")));
    }
    Ok(())
}

struct Walk<'a> {
    files: Vec<SourceFile>,
    /// The arguments can overlap.
    seen: HashSet<PathBuf>,
    remarks: &'a mut Remarks,
}

impl Walk<'_> {
    fn add_argument(&mut self, path: &Path) -> io::Result<()> {
        let metadata = fs::metadata(path)?;
        if metadata.is_dir() {
            self.add_folder(&path.into());
            return Ok(());
        }
        if !metadata.is_file() {
            return Err(io::Error::other("it is neither a file nor a folder"));
        }
        let file = SourceFile::on_disk(path.to_owned(), &metadata, None);
        if file.is_media() {
            // Its captions and details lie beside it.
            let prefix = format!("{}.", file.stem());
            for entry in fs::read_dir(file.folder()).into_iter().flatten().flatten() {
                let metadata = entry.metadata().ok().filter(fs::Metadata::is_file);
                let beside = metadata.map(|metadata| SourceFile::on_disk(entry.path(), &metadata, None));
                let is_wanted = |other: &SourceFile| !other.is_media() && !other.has_extension("zip");
                let is_for_all =
                    |other: &SourceFile| other.is_photo_table() || IGNORE_FILES.contains(&other.name.as_str());
                if let Some(beside) =
                    beside.filter(|other| is_for_all(other) || (other.name.starts_with(&prefix) && is_wanted(other)))
                {
                    self.add_file(beside);
                }
            }
        }
        self.add_file(file);
        Ok(())
    }

    fn add_folder(&mut self, root: &Arc<Path>) {
        let mut folders = vec![root.to_path_buf()];
        while let Some(folder) = folders.pop().filter(|_| self.files.len() <= FILES_MAX) {
            if let Err(error) = self.add_entries(&folder, root, &mut folders) {
                self.remarks.unreadable(folder.display(), error);
            }
        }
    }

    fn add_entries(&mut self, folder: &Path, root: &Arc<Path>, folders: &mut Vec<PathBuf>) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let path = entry.path();
            let metadata = match entry.metadata() {
                // A recorder has just renamed or deleted it.
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                metadata => metadata?,
            };
            if let Some(skipped) = Skipped::of(&name_of(&path)) {
                skipped.note(path.display(), self.remarks);
                continue;
            }
            if metadata.is_dir() {
                folders.push(path);
            } else if metadata.is_file() {
                self.add_file(SourceFile::on_disk(path, &metadata, Some(Arc::clone(root))));
            } else {
                self.remarks.note(path.display(), "It is a link or a device. To follow a link, name it as a PATH.");
            }
        }
        Ok(())
    }

    fn add_file(&mut self, file: SourceFile) {
        if self.seen.insert(file.path.clone()) {
            self.files.push(file);
        }
    }
}
