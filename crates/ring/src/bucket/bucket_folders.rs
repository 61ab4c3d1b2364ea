//! Lists the folders of the bucket, moves orphans aside and back, and removes objects whose time is over.

use futures_util::{StreamExt as _, TryStreamExt as _, future::ready, stream::BoxStream};
use jiff::{SignedDuration, Timestamp};
use object_store::{Attributes, ObjectStoreExt as _, PutMode, path::Path};
use triton_api::{BlobKey, rest::storage::BLOB_BYTES_MAX};
use triton_s3::S3Error;

use super::{Bucket, BucketError, if_found, modified_at, write_window::PUT_TIMEOUT};

/// The time for which orphans stay recoverable, and for which tombstones refuse late writes.
const RETENTION: SignedDuration = SignedDuration::from_hours(7 * 24);
/// Older locks and probes were left by a crash.
const LEFTOVER_AGE: SignedDuration = SignedDuration::from_hours(1);

/// A folder of the prefix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Folder {
    /// Blobs and tombstones.
    Blobs,
    /// Blobs that were moved aside.
    Orphans,
    /// The locks of writers.
    Locks,
    /// The objects that try the server.
    Probes,
}

/// An object in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    /// The folder of the object.
    pub folder: Folder,
    /// Its path in the folder.
    pub key: BlobKey,
    /// Its length. An empty blob has one byte.
    pub len_bytes: u64,
    /// The time at which it was written, deleted or moved aside, by the clock of the server.
    pub written_at: Timestamp,
}

impl Folder {
    /// All folders.
    pub const ALL: [Self; 4] = [Self::Blobs, Self::Orphans, Self::Locks, Self::Probes];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Blobs => "blobs",
            Self::Orphans => "orphans",
            Self::Locks => "locks",
            Self::Probes => "probes",
        }
    }

    pub(super) fn path(self, key: &BlobKey) -> Path {
        format!("{}/{key}", self.name()).into()
    }
}

impl Listed {
    /// Returns true if the object says that its key was deleted.
    pub fn is_tombstone(&self) -> bool {
        self.folder == Folder::Blobs && self.len_bytes == 0
    }

    /// Returns true if the object may be removed. Blobs never expire.
    pub fn has_expired(&self, now: Timestamp) -> bool {
        let age = now.duration_since(self.written_at);
        match self.folder {
            Folder::Blobs => self.is_tombstone() && age > RETENTION,
            Folder::Orphans => age > RETENTION,
            Folder::Locks | Folder::Probes => age > LEFTOVER_AGE,
        }
    }
}

impl Bucket {
    /// The objects of a folder, in any order. Objects whose path is no key belong to somebody else, and are left out.
    pub fn list(&self, folder: Folder) -> BoxStream<'static, Result<Listed, BucketError>> {
        let objects = self.shared.s3.list(&folder.name().into()).map_err(self.failed("list objects"));
        let listed = objects.try_filter_map(move |object| {
            let (len_bytes, written_at) = (object.size, modified_at(&object));
            ready(Ok(object.location.as_ref().parse().ok().map(|key| Listed { folder, key, len_bytes, written_at })))
        });
        listed.boxed()
    }

    /// Returns true if the prefix contains nothing except probes and the empty objects that stand for folders.
    pub async fn is_empty(&self) -> Result<bool, BucketError> {
        let probes = Path::from(Folder::Probes.name());
        let objects = self.shared.s3.list(&Path::default());
        let is_empty = objects.try_all(|object| ready(object.size == 0 || object.location.prefix_matches(&probes)));
        is_empty.await.map_err(self.failed("list objects"))
    }

    /// Moves a blob to the orphans. It leaves no tombstone, so it can return. Returns false if there is no such blob.
    pub async fn move_aside(&self, key: &BlobKey) -> Result<bool, BucketError> {
        let moved = async {
            self.check_not_fenced()?;
            let path = Folder::Blobs.path(key);
            let Some((body, attributes)) = self.read_object(&path).await? else { return Ok(false) };
            self.send(&Folder::Orphans.path(key), body, attributes, PutMode::Overwrite).await?;
            self.remove(&path).await.map(|()| true)
        };
        moved.await.map_err(self.failed("move an orphan aside"))
    }

    /// Moves an orphan back. Returns false if its key was written or deleted meanwhile.
    pub async fn move_back(&self, key: &BlobKey) -> Result<bool, BucketError> {
        let moved = async {
            self.check_not_fenced()?;
            let path = Folder::Orphans.path(key);
            let Some((body, attributes)) = self.read_object(&path).await? else { return Ok(false) };
            let found = self.create(key, "orphan", body, attributes).await?;
            self.remove(&path).await.map(|()| found.is_none())
        };
        moved.await.map_err(self.failed("restore an orphan"))
    }

    /// Removes an object for good, without a tombstone.
    pub async fn purge(&self, object: &Listed) -> Result<(), BucketError> {
        let purged = async {
            self.check_not_fenced()?;
            self.remove(&object.folder.path(&object.key)).await
        };
        purged.await.map_err(self.failed("delete an object"))
    }

    /// The bytes and the metadata of an object that is no tombstone. They are copied unchecked, so damage stays visible.
    async fn read_object(&self, path: &Path) -> Result<Option<(bytes::Bytes, Attributes)>, S3Error> {
        let object = if_found(self.ask(self.objects().get(path)).await)?;
        let Some(object) = object.filter(|object| (1..=BLOB_BYTES_MAX).contains(&object.meta.size)) else {
            return Ok(None);
        };
        let attributes = object.attributes.clone();
        Ok(Some((self.ask_within(PUT_TIMEOUT, object.bytes()).await?, attributes)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orphans_and_tombstones_stay_for_a_week_and_blobs_for_ever() {
        let has_expired = |folder, len_bytes, hours| {
            let object = Listed { folder, key: "v/a".parse().unwrap(), len_bytes, written_at: Timestamp::UNIX_EPOCH };
            object.has_expired(Timestamp::UNIX_EPOCH + SignedDuration::from_hours(hours))
        };
        for (folder, len_bytes) in [(Folder::Orphans, 5), (Folder::Blobs, 0)] {
            assert!(!has_expired(folder, len_bytes, 7 * 24) && has_expired(folder, len_bytes, 7 * 24 + 1));
        }
        assert!(!has_expired(Folder::Blobs, 1, 1_000_000));
    }
}
