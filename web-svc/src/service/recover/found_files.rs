//! Asks the storage which files of which videos it has.

use std::collections::{BTreeSet, HashMap};

use bytes::Bytes;
use futures_util::TryStreamExt as _;
use triton_api::{
    BlobHash, NodeId, NodeUrl,
    rest::{
        layout::{Layout, LayoutRecord, NodeState},
        storage::{InventoryEntry, Watermark},
    },
};
use triton_client::{Caller, ClientError, NodeClient};
use triton_cluster::watermarks::watermark_in;
use triton_records::{BlobSet, FoundFiles, FoundVideos};
use triton_ring::{
    Ring, RingError,
    bucket::{Bucket, Folder},
};

use super::RecoverError;

/// The largest note that is read.
const NOTE_BYTES_MAX: u64 = 1 << 20;

/// The content of the storage.
#[derive(Debug)]
pub(super) struct Inventory {
    pub(super) place: Place,
    pub(super) videos: FoundVideos,
    pub(super) watermarks: Vec<Watermark>,
    /// False if a node was left out.
    pub(super) is_complete: bool,
}

/// The storage that was asked.
#[derive(Debug)]
pub(super) enum Place {
    /// The newest layout that a node knows.
    Nodes(Box<LayoutRecord>),
    Bucket(Bucket),
}

impl Inventory {
    /// Reads the nodes at `urls`, and all other nodes of their layout.
    pub(super) async fn read(caller: &Caller, urls: &[NodeUrl]) -> Result<Self, RecoverError> {
        let failed = |url: &NodeUrl, source| RecoverError::Node { url: url.clone(), source: Box::new(source) };
        let (mut addresses, mut layouts, mut failure) = (HashMap::new(), Vec::new(), RecoverError::Unused);
        let mut watermarks = Vec::new();
        for url in urls {
            let answer = async {
                let client = NodeClient::preferring_tls(caller, url).await?;
                Ok((client.info().await?, client.layout().await?))
            };
            match answer.await {
                Ok((info, layout)) => {
                    addresses.insert(info.id, url);
                    watermarks.extend(info.watermark);
                    layouts.extend(layout);
                }
                Err(error) => failure = failed(url, error),
            }
        }
        let layout = layouts.into_iter().max_by_key(LayoutRecord::rank).ok_or(failure)?;
        let (mut videos, mut silent) = (HashMap::new(), BTreeSet::new());
        for node in layout.nodes().into_iter().filter(|node| node.state != NodeState::Down) {
            let url = addresses.get(&node.id).copied().unwrap_or(&node.url);
            tracing::info!(%url, "reading the list of blobs");
            let client = NodeClient::new(caller.clone(), url.clone()).with_tls(node.tls);
            if let Err(error) = read_node(&client, &mut videos).await {
                tracing::warn!(%url, %error, "a storage node does not list its content");
                silent.insert(node.id);
                if lacks_majority(&layout.current, &silent) {
                    return Err(failed(url, error));
                }
            }
        }
        let is_complete = silent.is_empty() && layout.nodes().iter().all(|node| node.state != NodeState::Down);
        Ok(Self { place: Place::Nodes(Box::new(layout)), videos, watermarks, is_complete })
    }

    /// Lists the blobs and the tombstones in S3.
    pub(super) async fn read_bucket(bucket: Bucket) -> Result<Self, RecoverError> {
        tracing::info!(address = %bucket.address(), "reading the list of blobs");
        let (ring, mut objects) = (Ring::in_bucket(bucket.clone()), bucket.list(Folder::Blobs));
        let mut videos = FoundVideos::new();
        while let Some(object) = objects.try_next().await? {
            let (deleted, mut hash) = (object.is_tombstone(), BlobHash::from([0; 32]));
            // A listing has no hashes, and only the records of captions need one.
            if !deleted && matches!(BlobSet::of(&object.key), Some((_, BlobSet::Caption(_)))) {
                match ring.head(&object.key).await {
                    Ok(head) => hash = head.hash,
                    Err(error @ RingError::Unavailable { .. }) => return Err(error.into()),
                    Err(_) => continue,
                }
            }
            let entry =
                InventoryEntry { key: object.key.clone(), hash, len_bytes: object.len_bytes, deleted, age_ms: 0 };
            let mut note = None;
            if FoundFiles::is_note(&entry.key) && !deleted {
                match ring.read_all(&object.key, NOTE_BYTES_MAX).await {
                    Err(error @ RingError::Unavailable { .. }) => return Err(error.into()),
                    read => note = read.ok().map(Vec::from),
                }
            }
            FoundFiles::add(&mut videos, &entry, note);
        }
        if videos.is_empty() && bucket.is_empty().await? {
            return Err(RecoverError::Unused);
        }
        let watermarks = Vec::from_iter(watermark_in(&bucket).await?);
        Ok(Self { place: Place::Bucket(bucket), videos, watermarks, is_complete: true })
    }
}

/// Each blob is on a majority of its replicas, so a partition may lack the answers of fewer nodes than that.
fn lacks_majority(layout: &Layout, silent: &BTreeSet<NodeId>) -> bool {
    layout.partitions().any(|partition| {
        let replicas: Vec<NodeId> = layout.replicas_of(partition).map(|node| node.id).collect();
        replicas.iter().filter(|id| silent.contains(id)).count() > replicas.len() / 2
    })
}

async fn read_node(node: &NodeClient, videos: &mut FoundVideos) -> Result<(), ClientError> {
    let with_blobs = node.partitions().await?.into_iter().filter(|digest| digest.blobs > 0 || digest.unreadable);
    let with_tombstones = node.tombstone_digests().await?.into_iter().map(|digest| digest.partition);
    for partition in with_blobs.map(|digest| digest.partition).chain(with_tombstones).collect::<BTreeSet<_>>() {
        let mut cursor = None::<String>;
        loop {
            let page = node.inventory(partition, cursor.as_deref()).await?;
            for entry in &page.items {
                let mut note = None;
                if FoundFiles::is_note(&entry.key) && !entry.deleted && entry.len_bytes <= NOTE_BYTES_MAX {
                    // A damaged note must not stop the recovery of all videos. Without it, its video is withheld.
                    let read =
                        async { node.get(&entry.key, None).await?.into_stream().try_collect::<Vec<Bytes>>().await };
                    match read.await {
                        Ok(pieces) => note = Some(pieces.concat()),
                        Err(error) => tracing::warn!(key = %entry.key, %error, "cannot read this copy of a note"),
                    }
                }
                FoundFiles::add(videos, entry, note);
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
