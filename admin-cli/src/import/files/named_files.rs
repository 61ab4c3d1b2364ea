//! Finds the files that the cells of a table name.

use std::{
    collections::HashMap,
    fs,
    path::{Path, PathBuf},
};

use triton_spreadsheet::cell_text;

use super::{SourceFile, archive};
use crate::import::plan::Remarks;

/// Reads each folder and each archive at most once.
#[derive(Debug)]
pub(in crate::import) struct NamedFiles {
    /// The folder of the table.
    base: PathBuf,
    /// Further folders that the command names.
    allowed: Vec<PathBuf>,
    folders: HashMap<PathBuf, ByLook<PathBuf>>,
    archives: HashMap<PathBuf, ByLook<SourceFile>>,
}

type ByLook<T> = HashMap<String, Vec<T>>;

impl NamedFiles {
    pub(in crate::import) fn beside(table: &Path, allowed: Vec<PathBuf>) -> Self {
        let base = table.parent().unwrap_or(table).to_owned();
        Self { base, allowed, folders: HashMap::new(), archives: HashMap::new() }
    }

    /// A missing file is no error yet, because a row that is complete on the server does not need it.
    pub(in crate::import) fn get(
        &mut self,
        row: usize,
        cell: &str,
        remarks: &mut Remarks,
    ) -> Result<SourceFile, String> {
        let missing =
            || SourceFile { path: PathBuf::new(), ..SourceFile::new(cell.replace('\\', "/").into(), 0, None) };
        let found = self.find(cell, remarks).unwrap_or_else(missing);
        let file = SourceFile { shown_path: format!("row {row}: {cell:.200}"), ..found };
        if !file.exists() && names_windows_drive(unquoted(cell)) {
            remarks.note(
                &file,
                "Its path names a drive or a server of Windows. Remove the part before the table's folder.",
            );
        }
        if file.exists() && !self.may_reach(&file) {
            return Err(
                "It names a file outside of the table's folder. If you trust the table, add --allow-folder.".to_owned()
            );
        }
        Ok(file)
    }

    /// Follows links. For a file in an archive, the place of the archive counts.
    fn may_reach(&self, file: &SourceFile) -> bool {
        let real = file.location().ancestors().find(|path| path.is_file()).and_then(|path| path.canonicalize().ok());
        real.is_some_and(|real| self.allowed.iter().chain([&self.base]).any(|folder| real.starts_with(folder)))
    }

    pub(in crate::import) fn find(&mut self, cell: &str, remarks: &mut Remarks) -> Option<SourceFile> {
        if let Some(file) = plain_file(self.base.join(cell)) {
            return Some(file);
        }
        let relative = PathBuf::from(unquoted(cell).replace('\\', "/"));
        let mut parts = relative.components();
        let mut path = self.base.clone();
        while let Some(part) = parts.next() {
            path = self.entry_of(&path, part.as_ref())?;
            if !parts.as_path().as_os_str().is_empty() && path.is_file() {
                return self.in_archive(&path, parts.as_path(), remarks);
            }
        }
        plain_file(path)
    }

    fn entry_of(&mut self, folder: &Path, name: &Path) -> Option<PathBuf> {
        if folder.join(name).exists() {
            return Some(folder.join(name));
        }
        let entries = self.folders.entry(folder.to_owned()).or_insert_with(|| {
            let entries = fs::read_dir(folder).into_iter().flatten().flatten();
            by_look(entries.map(|entry| (look(entry.file_name().as_ref()), entry.path())))
        });
        only(entries.get(&look(name))?).cloned()
    }

    fn in_archive(&mut self, path: &Path, inner: &Path, remarks: &mut Remarks) -> Option<SourceFile> {
        let files = self.archives.entry(path.to_owned()).or_insert_with(|| {
            let files = archive::list(path, remarks).inspect_err(|error| remarks.unreadable(path.display(), error));
            by_look(files.into_iter().flatten().map(|file| (look(file.location()), file)))
        });
        let location = path.join(inner);
        let alike = files.get(&look(&location))?;
        alike.iter().find(|file| file.location() == location).or_else(|| only(alike)).cloned()
    }
}

impl SourceFile {
    /// Returns false if it only stands for a cell whose file is missing.
    pub fn exists(&self) -> bool {
        !self.path.as_os_str().is_empty()
    }
}

/// "Copy as path" in Windows adds quotation marks.
fn unquoted(cell: &str) -> &str {
    cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(cell)
}

fn names_windows_drive(path: &str) -> bool {
    matches!(path.as_bytes(), [b'a'..=b'z' | b'A'..=b'Z', b':', b'\\' | b'/', ..] | [b'\\', b'\\', ..])
}

fn plain_file(path: PathBuf) -> Option<SourceFile> {
    let metadata = fs::metadata(&path).ok().filter(fs::Metadata::is_file)?;
    Some(SourceFile::on_disk(path, &metadata, None))
}

/// Windows ignores the case of names. A Mac splits their accents, and puts unusual spaces into those of recordings.
fn look(path: &Path) -> String {
    cell_text::read(&path.to_string_lossy()).to_lowercase()
}

fn by_look<T>(items: impl Iterator<Item = (String, T)>) -> ByLook<T> {
    let mut all = ByLook::new();
    for (look, item) in items {
        all.entry(look).or_default().push(item);
    }
    all
}

fn only<T>(items: &[T]) -> Option<&T> {
    if let [item] = items { Some(item) } else { None }
}
