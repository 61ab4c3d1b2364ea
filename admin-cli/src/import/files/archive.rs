//! Lists the files of a ZIP archive. Nothing is unpacked to disk.

use std::{
    borrow::Cow,
    ffi::OsStr,
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::FileExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};

use encoding_rs::Encoding;
use jiff::Timestamp;
use zip::{CompressionMethod, ZipArchive};

use super::{SourceFile, code_page, name_of, resolve_inside, skipped::Skipped, without_part_number};
use crate::import::plan::Remarks;

/// Videos hardly shrink in an archive, and tables to about a twentieth.
const RATIO_MAX: u64 = 200;
/// A file may have this size, however well it is compressed.
const SMALL_FILE_BYTES: u64 = 1024 * 1024;
/// The same for all files of an archive.
const SMALL_ARCHIVE_BYTES: u64 = 16 * SMALL_FILE_BYTES;
/// Windows Explorer chooses Deflate64 for large files.
const METHODS: [CompressionMethod; 3] =
    [CompressionMethod::STORE, CompressionMethod::DEFLATE, CompressionMethod::DEFLATE64];

pub(super) type Archive = ZipArchive<SharedFile>;

pub(super) fn list(path: &Path, remarks: &mut Remarks) -> io::Result<Vec<SourceFile>> {
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    let len_bytes = metadata.len();
    let mut archive = ZipArchive::new(SharedFile { file: Arc::new(file), len_bytes, position: 0 })?;
    if archive.has_overlapping_files()? {
        return Err(io::Error::other("its files overlap, so it could unpack without end"));
    }
    let encoding = check_names(&archive, path, remarks);
    let root: Arc<Path> = first_part(path).into();
    let mut files = Vec::new();
    for index in 0..archive.len() {
        let entry = archive.by_index_data(index)?;
        // Many programs write UTF-8 without saying so.
        let name = match (str::from_utf8(entry.name_raw()), encoding) {
            (Ok(name), _) => Cow::Borrowed(name),
            (Err(_), Some(encoding)) => encoding.decode_without_bom_handling(entry.name_raw()).0,
            (Err(_), None) => entry.name()?,
        };
        let source = format!("{}/{name}", name_of(path));
        if entry.is_dir() {
            continue;
        }
        let Some(inner) = resolve_inside(&root, &name) else {
            remarks.error(source, "Its path leaves the archive.");
            continue;
        };
        if let Some(skipped) = name.split(['/', '\\']).find_map(Skipped::of) {
            skipped.note(source, remarks);
            continue;
        }
        let own_path = path.join(inner.strip_prefix(&root).unwrap_or(&inner));
        let within = super::ArchiveEntry { archive: archive.clone(), index, path: own_path };
        let file = SourceFile::new(inner, entry.size(), Some(Arc::clone(&root)));
        let file =
            SourceFile { entry: Some(within), shown_path: source, times: super::FileTimes::of(&metadata), ..file };
        if entry.is_symlink() {
            remarks.error(file, "It is a link, which could leave the archive.");
        } else if entry.encrypted() || !METHODS.contains(&entry.compression()) {
            let cause = if entry.encrypted() { "has a password" } else { "is packed with another method than Deflate" };
            remarks.error(&file, format!("It {cause}. Unpack the archive first."));
            // Without its unreadable details, a private video would count as a plain file.
            files.extend(file.has_extension("csv json xmp").then_some(file));
        } else if entry.size() > entry.compressed_size().saturating_mul(RATIO_MAX).max(SMALL_FILE_BYTES) {
            remarks.error(file, format!("It would unpack to more than {RATIO_MAX} times its size."));
        } else {
            files.push(file);
        }
    }
    let unpacked_bytes = files.iter().fold(0_u64, |sum, file| sum.saturating_add(file.len_bytes));
    if unpacked_bytes > len_bytes.saturating_mul(RATIO_MAX).max(SMALL_ARCHIVE_BYTES) {
        return Err(io::Error::other(format!("it would unpack to more than {RATIO_MAX} times its size")));
    }
    Ok(files)
}

/// Notes doubtful names, and returns the encoding of those that are not in UTF-8.
fn check_names(archive: &Archive, path: &Path, remarks: &mut Remarks) -> Option<&'static Encoding> {
    if archive.has_duplicate_names() {
        let reason =
            "Several of its files have the same name, and only one of them is read. Unpack it, and rename the others.";
        remarks.note(name_of(path), reason);
    }
    let names: Vec<&[u8]> = archive.file_names_raw().filter(|name| str::from_utf8(name).is_err()).collect();
    let encoding = code_page::guess(&names);
    if !names.is_empty() {
        let reason = format!(
            "Its names are not in Unicode, and were read as {}. If titles have wrong letters, unpack it on the \
             computer that made it.",
            encoding.map_or("code page 437", Encoding::name)
        );
        remarks.note(name_of(path), reason);
    }
    encoding
}

/// Google splits a download into `NAME-20260131T090012Z-001.zip` and further parts. All files count as files of the
/// first part, because the parts share their folders.
fn first_part(path: &Path) -> PathBuf {
    let name = path.file_name().and_then(OsStr::to_str).unwrap_or_default();
    let has_time = |name: &&str| name.split('-').any(|word| word.ends_with('Z') && word.parse::<Timestamp>().is_ok());
    match name.strip_suffix(".zip").and_then(without_part_number).filter(has_time) {
        Some(name) => path.with_file_name(format!("{name}-001.zip")),
        None => path.to_owned(),
    }
}

/// An open file whose clones have their own positions. So all files of an archive share its table of contents.
#[derive(Debug, Clone)]
pub(super) struct SharedFile {
    file: Arc<File>,
    len_bytes: u64,
    position: u64,
}

impl Read for SharedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read_at(buffer, self.position)?;
        self.position += count as u64;
        Ok(count)
    }
}

impl Seek for SharedFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(position) => Some(position),
            SeekFrom::End(offset) => self.len_bytes.checked_add_signed(offset),
            SeekFrom::Current(offset) => self.position.checked_add_signed(offset),
        };
        self.position = position.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.position)
    }
}
