//! Asks the storage which files of which videos it has.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;
use futures_util::TryStreamExt as _;
use triton_api::{
    BlobHash, Generation, NodeUrl, VideoId,
    client::{Caller, ClientError, NodeClient},
    rest::{
        layout::{LayoutRecord, NodeState},
        storage::InventoryEntry,
    },
};
use triton_metadata::records::{CaptionRecord, PART_BYTES, SourceNote, VideoRecord};
use triton_ring::{
    Ring, RingError,
    bucket::{Bucket, Folder},
};

use super::RecoverError;

/// The largest note about the source of a generation that is read.
const NOTE_BYTES_MAX: u64 = 1 << 20;

/// The content of the storage.
#[derive(Debug)]
pub(super) struct Inventory {
    pub(super) place: Place,
    pub(super) videos: HashMap<VideoId, FoundFiles>,
}

/// The storage that was asked.
#[derive(Debug)]
pub(super) enum Place {
    /// The newest layout that a node knows.
    Nodes(Box<LayoutRecord>),
    Bucket(Bucket),
}

/// The blobs of one video.
#[derive(Debug, Default)]
pub(super) struct FoundFiles {
    /// The length of each part of the original.
    parts: BTreeMap<u64, u64>,
    /// True if the original was deleted on purpose.
    pub(super) is_deleted: bool,
    /// The uploaded captions by their names. Of two names with the same language, the newer one is greater.
    pub(super) captions: BTreeMap<String, BlobHash>,
    /// The names of chosen posters. The newest one is the greatest.
    pub(super) posters: BTreeSet<String>,
    /// The names of captions and posters that were deleted.
    pub(super) deleted_files: BTreeSet<String>,
    /// The generations with blobs or tombstones. The value is true for those with tombstones.
    pub(super) generations: BTreeMap<Generation, bool>,
    /// The sources of the generations of an edited video.
    notes: BTreeMap<Generation, SourceNote>,
}

impl Inventory {
    /// Reads the nodes at `urls`, and all other nodes of their layout.
    pub(super) async fn read(caller: &Caller, urls: &[NodeUrl]) -> Result<Self, RecoverError> {
        let client = |url: &NodeUrl| NodeClient::new(caller.clone(), url.clone());
        let failed = |url: &NodeUrl, source| RecoverError::Node { url: url.clone(), source: Box::new(source) };
        let (mut addresses, mut layouts, mut failure) = (HashMap::new(), Vec::new(), RecoverError::Unused);
        for url in urls {
            match async { Ok((client(url).info().await?.id, client(url).layout().await?)) }.await {
                Ok((id, layout)) => {
                    addresses.insert(id, url);
                    layouts.extend(layout);
                }
                Err(error) => failure = failed(url, error),
            }
        }
        let layout = layouts.into_iter().max_by_key(LayoutRecord::rank).ok_or(failure)?;
        // Each blob is on a majority of its replicas, so fewer nodes than that may be missing.
        let active = layout.current.nodes.iter().filter(|node| node.state == NodeState::Active).count();
        let mut spare_nodes = active.min(layout.current.replicas.into()) / 2;
        let mut videos = HashMap::new();
        for node in layout.nodes().into_iter().filter(|node| node.state != NodeState::Down) {
            let url = addresses.get(&node.id).copied().unwrap_or(&node.url);
            tracing::info!(%url, "reading the list of blobs");
            if let Err(error) = read_node(&client(url), &mut videos).await {
                tracing::warn!(%url, %error, "a storage node does not list its content");
                spare_nodes = spare_nodes.checked_sub(1).ok_or_else(|| failed(url, error))?;
            }
        }
        Ok(Self { place: Place::Nodes(Box::new(layout)), videos })
    }

    /// Lists the blobs and the tombstones in S3.
    pub(super) async fn read_bucket(bucket: Bucket) -> Result<Self, RecoverError> {
        tracing::info!(address = %bucket.address(), "reading the list of blobs");
        let (ring, mut objects) = (Ring::in_bucket(bucket.clone()), bucket.list(Folder::Blobs));
        let mut videos: HashMap<VideoId, FoundFiles> = HashMap::new();
        while let Some(object) = objects.try_next().await? {
            let Some((id, generation, name)) = VideoRecord::split_blob_key(&object.key) else { continue };
            let (deleted, mut hash) = (object.is_tombstone(), BlobHash::from([0; 32]));
            // A listing has no hashes, and only the records of captions need one.
            if !deleted && CaptionRecord::uploaded_file(&object.key).is_some() {
                match ring.head(&object.key).await {
                    Ok(head) => hash = head.hash,
                    Err(error @ RingError::Unavailable { .. }) => return Err(error.into()),
                    Err(_) => continue,
                }
            }
            let entry =
                InventoryEntry { key: object.key.clone(), hash, len_bytes: object.len_bytes, deleted, age_ms: 0 };
            let files = videos.entry(id).or_default();
            files.add(generation, name, &entry);
            if name == SourceNote::FILE && !deleted {
                match ring.read_all(&object.key, NOTE_BYTES_MAX).await {
                    Ok(note) => files.add_note(generation, &note),
                    Err(error @ RingError::Unavailable { .. }) => return Err(error.into()),
                    Err(_) => {}
                }
            }
        }
        if videos.is_empty() && bucket.is_empty().await? {
            return Err(RecoverError::Unused);
        }
        Ok(Self { place: Place::Bucket(bucket), videos })
    }
}

async fn read_node(node: &NodeClient, videos: &mut HashMap<VideoId, FoundFiles>) -> Result<(), ClientError> {
    let with_blobs = node.partitions().await?.into_iter().filter(|digest| digest.blobs > 0 || digest.unreadable);
    let with_tombstones = node.tombstone_digests().await?.into_iter().map(|digest| digest.partition);
    for partition in with_blobs.map(|digest| digest.partition).chain(with_tombstones).collect::<BTreeSet<_>>() {
        let mut cursor = None::<String>;
        loop {
            let page = node.inventory(partition, cursor.as_deref()).await?;
            for entry in &page.items {
                if let Some((id, generation, name)) = VideoRecord::split_blob_key(&entry.key) {
                    let files = videos.entry(id).or_default();
                    files.add(generation, name, entry);
                    if name == SourceNote::FILE && !entry.deleted && entry.len_bytes <= NOTE_BYTES_MAX {
                        let note: Vec<Bytes> = node.get(&entry.key, None).await?.into_stream().try_collect().await?;
                        files.add_note(generation, &note.concat());
                    }
                }
            }
            // A cursor that does not grow would cause an endless loop.
            if page.next_cursor <= cursor {
                break;
            }
            cursor = page.next_cursor;
        }
    }
    Ok(())
}

impl FoundFiles {
    fn add(&mut self, generation: Generation, name: &str, entry: &InventoryEntry) {
        let (caption, poster) = (CaptionRecord::uploaded_file(&entry.key), VideoRecord::chosen_poster_name(&entry.key));
        if generation.get() > 0 {
            *self.generations.entry(generation).or_default() |= entry.deleted;
        } else if let Some(part) = name.strip_prefix("original-").and_then(|number| number.parse().ok()) {
            self.is_deleted |= entry.deleted;
            self.parts.insert(part, entry.len_bytes);
        } else if entry.deleted {
            self.deleted_files.extend(caption.or(poster).map(str::to_owned));
        } else {
            self.captions.extend(caption.map(|file| (file.to_owned(), entry.hash)));
            self.posters.extend(poster.map(str::to_owned));
        }
    }

    fn add_note(&mut self, generation: Generation, json: &[u8]) {
        self.notes.extend(serde_json::from_slice(json).ok().map(|note| (generation, note)));
    }

    /// The source of the newest generation that has a note, and is not being deleted.
    pub(super) fn newest_note(&self) -> Option<(Generation, &SourceNote)> {
        let mut notes = self.notes.iter().map(|(generation, note)| (*generation, note));
        notes.rfind(|(generation, _)| self.generations.get(generation) != Some(&true))
    }

    /// The length of the original, up to the first missing part.
    pub(super) fn original_bytes(&self) -> u64 {
        let mut len_bytes = 0;
        for (part, part_bytes) in &self.parts {
            if part.checked_mul(PART_BYTES) != Some(len_bytes) {
                break;
            }
            len_bytes += part_bytes;
        }
        len_bytes
    }

    /// Returns true if the video was deleted, or if neither its beginning nor a rendition exists.
    pub(super) fn is_gone(&self) -> bool {
        self.is_deleted || (self.original_bytes() == 0 && self.generations.values().all(|is_deleted| *is_deleted))
    }

    /// Returns true if a part of the original is missing although a later one exists.
    pub(super) fn has_gap(&self) -> bool {
        self.original_bytes() < self.parts.values().sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn original_ends_at_its_first_gap() {
        let found = |parts: &[(u64, u64)]| {
            let files = FoundFiles { parts: parts.iter().copied().collect(), ..FoundFiles::default() };
            (files.original_bytes(), files.has_gap())
        };
        assert_eq!(found(&[(0, PART_BYTES), (1, 5)]), (PART_BYTES + 5, false));
        assert_eq!(found(&[(0, PART_BYTES), (2, 5)]), (PART_BYTES, true));
        assert_eq!(found(&[(1, 5)]), (0, true));
    }
}
