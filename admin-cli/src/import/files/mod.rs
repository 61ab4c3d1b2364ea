//! The files in folders and ZIP archives, behind one type.

mod archive;
mod camera_chapters;
pub mod code_page;
pub mod duration;
mod hashes;
mod named_files;
mod skipped;
mod walk;

use std::{
    fmt,
    fs::Metadata,
    io::{self, Read},
    os::unix::fs::MetadataExt as _,
    path::{Component, Path, PathBuf},
    sync::{Arc, OnceLock},
};

use encoding_rs::{Encoding, WINDOWS_1252};
use serde_json::Value;
use triton_api::BlobHash;
use unicode_normalization::UnicodeNormalization as _;

use self::{archive::Archive, hashes::Hashes};
pub(super) use self::{
    named_files::NamedFiles,
    skipped::{IGNORE_FILES, Skipped},
    walk::{find, unpacked},
};
use crate::{
    quantities::bytes,
    upload::source::{UnchangedFile, modified},
};
pub use walk::list;

/// Maximum size of a table, a JSON file or a description.
const TEXT_BYTES_MAX: usize = 64 * 1024 * 1024;
const VIDEO_EXTENSIONS: &str = "3g2 3gp asf avi divx dv f4v flv m2p m2t m2ts m4v mkv mod mov mp4 mpe mpeg mpg mts mxf \
                                ogm ogv qt tod ts vob webm wmv";
const AUDIO_EXTENSIONS: &str = "aac aif aiff amr caf flac m4a m4b mka mp2 mp3 oga ogg opus wav wma";

#[derive(Debug, Clone)]
pub struct SourceFile {
    /// The absolute path. The path of a file in an archive begins with that of the archive.
    pub(super) path: PathBuf,
    /// The last part of the path, with composed accents.
    pub name: String,
    pub len_bytes: u64,
    /// The times of the file, or of its archive, when it was found.
    pub(super) times: FileTimes,
    /// The folder or archive in which the search began. `None` for a file that was named on the command line.
    pub(super) root: Option<Arc<Path>>,
    /// The path in the report.
    shown_path: String,
    duration_ms: OnceLock<Option<u64>>,
    hashes: OnceLock<Box<Hashes>>,
    entry: Option<ArchiveEntry>,
}

/// The times of a file, as seconds and nanoseconds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct FileTimes {
    pub(super) modified: [i64; 2],
    /// No program can set this time. It also changes with the permissions.
    changed: [i64; 2],
}

impl FileTimes {
    fn of(metadata: &Metadata) -> Self {
        Self { modified: modified(metadata), changed: [metadata.ctime(), metadata.ctime_nsec()] }
    }
}

#[derive(Debug, Clone)]
struct ArchiveEntry {
    archive: Archive,
    index: usize,
    /// Begins with the part of an export that has the file. The file's own path begins with the first part.
    path: PathBuf,
}

impl SourceFile {
    pub fn new(path: PathBuf, len_bytes: u64, root: Option<Arc<Path>>) -> Self {
        let above_root = root.as_deref().and_then(Path::parent).or_else(|| path.parent()).unwrap_or(&path);
        let shown_path = path.strip_prefix(above_root).unwrap_or(&path).display().to_string();
        let times = FileTimes::default();
        Self {
            name: name_of(&path),
            path,
            len_bytes,
            times,
            root,
            shown_path,
            duration_ms: OnceLock::new(),
            hashes: OnceLock::new(),
            entry: None,
        }
    }

    pub(super) fn on_disk(path: PathBuf, metadata: &Metadata, root: Option<Arc<Path>>) -> Self {
        Self { times: FileTimes::of(metadata), ..Self::new(path, metadata.len(), root) }
    }

    /// Stands for this file at this place, until somebody changes it.
    pub(super) fn stamp(&self) -> BlobHash {
        let FileTimes { modified, changed } = self.times;
        let state = format!("\0{} {modified:?} {changed:?}", self.len_bytes);
        BlobHash::of(&[self.location().as_os_str().as_encoded_bytes(), state.as_bytes()].concat())
    }

    /// The path under which [`NamedFiles`] finds it.
    pub(super) fn location(&self) -> &Path {
        self.entry.as_ref().map_or(&self.path, |entry| &entry.path)
    }

    pub(super) fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(&self.path)
    }

    /// The name without its extension.
    pub(super) fn stem(&self) -> &str {
        self.name.rsplit_once('.').map_or(&self.name, |(stem, _)| stem)
    }

    /// The extension in lower case.
    pub(super) fn extension(&self) -> String {
        self.name[self.stem().len()..].trim_start_matches('.').to_lowercase()
    }

    pub(super) fn is_in_archive(&self) -> bool {
        self.entry.is_some()
    }

    /// Returns true if the extension is one of these, which are separated by spaces.
    pub(super) fn has_extension(&self, extensions: &str) -> bool {
        let own = self.name.rsplit_once('.').map_or("", |(_, extension)| extension);
        extensions.split(' ').any(|extension| extension.eq_ignore_ascii_case(own))
    }

    pub(super) fn is_audio(&self) -> bool {
        self.has_extension(AUDIO_EXTENSIONS)
    }

    pub(super) fn is_media(&self) -> bool {
        self.has_extension(VIDEO_EXTENSIONS) || self.is_audio()
    }

    /// Returns true for the tables of iCloud Photos, which describe their whole folder.
    pub(super) fn is_photo_table(&self) -> bool {
        self.has_extension("csv") && self.name.to_lowercase().starts_with("photo details")
    }

    /// Lets `consume` read the content. The reader fails if the content has changed, or is not `len_bytes` long.
    pub(super) fn read<T>(&self, consume: impl FnOnce(&mut dyn Read) -> io::Result<T>) -> io::Result<T> {
        let checked = |content: &mut dyn Read| consume(&mut ExactLength { content, left_bytes: self.len_bytes });
        match &self.entry {
            Some(entry) => checked(&mut entry.archive.clone().by_index(entry.index)?),
            None => checked(&mut UnchangedFile::open(&self.path, self.times.modified)?),
        }
    }

    pub(super) fn content(&self, bytes_max: usize) -> io::Result<Vec<u8>> {
        if self.len_bytes > bytes_max as u64 {
            return Err(io::Error::other(format!("it is larger than {}", bytes(bytes_max as u64))));
        }
        let mut content = Vec::new();
        self.read(|reader| reader.read_to_end(&mut content))?;
        Ok(content)
    }

    /// The content as text: in the encoding of its byte order mark, in UTF-8, or else in Windows-1252.
    pub fn text(&self) -> io::Result<String> {
        let content = self.content(TEXT_BYTES_MAX)?;
        let text = match (Encoding::for_bom(&content), str::from_utf8(&content)) {
            (Some((encoding, _)), _) => encoding.decode(&content).0,
            (None, Ok(text)) => text.into(),
            (None, Err(_)) => WINDOWS_1252.decode(&content).0,
        };
        if text.trim_end_matches('\0').contains('\0') {
            return Err(io::Error::other("it is not text, or UTF-16 without a byte order mark"));
        }
        Ok(text.replace("\r\n", "\n").nfc().collect())
    }

    /// Errors name a line, but never a value, because exports contain passwords.
    pub(super) fn json(&self) -> io::Result<Value> {
        serde_json::from_str(&self.text()?).map_err(|error| io::Error::other(format!("it is not JSON ({error})")))
    }
}

impl fmt::Display for SourceFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown_path)
    }
}

/// The last part of a path, with composed accents.
pub(super) fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().nfc().collect()
}

/// The name in `NAME-002`.
pub(super) fn without_part_number(stem: &str) -> Option<&str> {
    let (name, number) = stem.rsplit_once('-')?;
    (number.len() == 3 && number.parse::<u16>().is_ok()).then_some(name)
}

/// Resolves a path below `root` without asking the file system. Returns `None` if it leaves the root at any point.
pub fn resolve_inside(root: &Path, relative: &str) -> Option<PathBuf> {
    let relative = relative.replace('\\', "/");
    if matches!(relative.as_bytes(), [_, b':', b'/', ..]) || relative.contains('\0') {
        return None;
    }
    let mut inside = PathBuf::new();
    for component in Path::new(&relative).components() {
        match component {
            Component::Normal(name) => inside.push(name),
            Component::CurDir => {}
            Component::ParentDir if inside.pop() => {}
            _ => return None,
        }
    }
    Some(root.join(inside))
}

/// The limits rely on the sizes that an archive declares, so the content must keep to them.
pub struct ExactLength<'a> {
    pub content: &'a mut dyn Read,
    pub left_bytes: u64,
}

impl Read for ExactLength<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.content.read(buffer)?;
        let ends_early = count == 0 && !buffer.is_empty() && self.left_bytes > 0;
        let left_bytes = self.left_bytes.checked_sub(count as u64).filter(|_| !ends_early);
        self.left_bytes = left_bytes.ok_or_else(|| io::Error::other("its content differs from its declared size"))?;
        Ok(count)
    }
}
