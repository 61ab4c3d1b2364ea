//! The hashes by which an import recognises the content of a file.

use std::{
    fs::File,
    io::{self, Read as _, Seek as _, SeekFrom},
};

use triton_api::{
    BlobHash,
    rest::library::{FileIdentity, HASHED_PART_BYTES},
};

use super::SourceFile;
use crate::upload::source::modified;

/// The length of each end of a file that its fingerprint covers. Servers keep fingerprints, so it must never change.
const END_BYTES: u64 = 64 * 1024;
/// When a recorder finishes a file, it writes the length into a header of at most this size.
const HEADER_BYTES: usize = 4096;

#[derive(Debug, Clone)]
pub(in crate::import) struct Hashes {
    /// The server has the same hashes for the parts of its files.
    pub(in crate::import) parts: Vec<BlobHash>,
    /// The hash of all bytes after the header.
    pub(in crate::import) body: BlobHash,
}

impl Hashes {
    pub(in crate::import) fn content_hash(&self) -> BlobHash {
        FileIdentity { part_hashes: self.parts.clone(), ..FileIdentity::default() }.content_hash()
    }
}

impl SourceFile {
    /// Reads the whole file, but only once.
    pub(in crate::import) fn hashes(&self) -> io::Result<&Hashes> {
        if let Some(known) = self.hashes.get() {
            return Ok(known);
        }
        let hashes = self.hashes_up_to(u64::MAX)?;
        Ok(self.hashes.get_or_init(|| Box::new(hashes)))
    }

    pub(in crate::import) fn first_part_hash(&self) -> io::Result<BlobHash> {
        self.hashes_up_to(HASHED_PART_BYTES)?.parts.pop().ok_or_else(|| io::Error::other("it is empty"))
    }

    pub(in crate::import) fn hashes_up_to(&self, len_bytes: u64) -> io::Result<Hashes> {
        self.read(|content| {
            let mut content = content.take(len_bytes);
            let mut parts = Vec::new();
            let mut body = blake3::Hasher::new();
            let mut part = Vec::new();
            while content.by_ref().take(HASHED_PART_BYTES).read_to_end(&mut part)? > 0 {
                let header_bytes = if parts.is_empty() { HEADER_BYTES.min(part.len() / 2) } else { 0 };
                body.update(&part[header_bytes..]);
                parts.push(BlobHash::of(&part));
                part.clear();
            }
            Ok(Hashes { parts, body: body.finalize().into() })
        })
    }

    /// The hash of its size and its two ends. Files that differ in between have the same one, so it only names a candidate.
    pub(in crate::import) fn fingerprint(&self) -> io::Result<BlobHash> {
        let mut ends = self.len_bytes.to_be_bytes().to_vec();
        if self.is_in_archive() {
            self.read(|content| {
                content.take(END_BYTES).read_to_end(&mut ends)?;
                io::copy(&mut content.take(self.len_bytes.saturating_sub(2 * END_BYTES)), &mut io::sink())?;
                content.read_to_end(&mut ends)
            })?;
        } else {
            read_ends(&File::open(&self.path)?, self.len_bytes, END_BYTES, &mut ends)?;
        }
        Ok(BlobHash::of(&ends))
    }

    /// The hash of the size, the time and the ends that the open file has now. A listing of its folder may be older.
    pub(in crate::import) fn present_state(&self) -> io::Result<BlobHash> {
        let file = File::open(&self.path)?;
        let metadata = file.metadata()?;
        let mut state = format!("{} {:?}", metadata.len(), modified(&metadata)).into_bytes();
        read_ends(&file, metadata.len(), HEADER_BYTES as u64, &mut state)?;
        Ok(BlobHash::of(&state))
    }
}

fn read_ends(mut file: &File, len_bytes: u64, end_bytes: u64, ends: &mut Vec<u8>) -> io::Result<()> {
    file.take(end_bytes).read_to_end(ends)?;
    file.seek(SeekFrom::Start(len_bytes.saturating_sub(end_bytes).max(end_bytes)))?;
    file.take(end_bytes).read_to_end(ends).map(drop)
}
