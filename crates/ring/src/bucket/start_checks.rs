//! Opens a bucket: tries every kind of request once, and says in words what is wrong.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use bytes::Bytes;
use futures_util::TryStreamExt as _;
use object_store::{Attributes, GetOptions, ObjectStoreExt as _, PutMode, path::Path};
use triton_http::Clock;
use triton_s3::{BACKUP_MARKER, S3Address, S3Prefix, S3Settings, STORAGE_MARKER};
use uuid::Uuid;

use super::{
    Bucket, BucketError, Folder, Shared, WriteWindow, if_found,
    seal::{Seal, Stored},
};

const CONTENT: Bytes = Bytes::from_static(b"TritonTube tries this bucket at every start.");

impl Bucket {
    /// Connects to a prefix, and tries put, ranged get, list and delete. Refuses a prefix that anybody can read, that
    /// overlaps with backups, or that lies inside another storage. Does not look at the owner.
    pub async fn open(settings: S3Settings, address: &S3Address) -> Result<Self, BucketError> {
        let s3 = settings.for_serving().locate_bucket(address).await?.connect(address)?;
        let untried = Self::new(s3.clone(), false);
        let folder = Path::from(Folder::Probes.name()).join(Uuid::new_v4().simple().to_string());
        let paths = ["plain", "conditional"].map(|name| folder.clone().join(name));
        untried.put_probe(&paths[0]).await?;
        let tried = Box::pin(untried.try_requests(&folder, &paths)).await;
        let deleted = untried.try_delete(&paths).await;
        let has_conditional_writes = tried?;
        deleted?;
        untried.check_neighbours().await?;
        tracing::info!(%address, has_conditional_writes, "the S3 server works");
        Ok(Self::new(s3, has_conditional_writes))
    }

    /// Returns true if the server has conditional writes. Otherwise each write takes a lock.
    pub fn has_conditional_writes(&self) -> bool {
        self.shared.has_conditional_writes
    }

    /// If a write has failed since the last call, finds out if writes still fail.
    pub async fn check_writes(&self) -> Result<(), BucketError> {
        if self.shared.has_failed_write.load(Ordering::Relaxed) {
            let path = Path::from(Folder::Probes.name()).join(Uuid::new_v4().simple().to_string());
            self.put_probe(&path).await?;
            self.remove(&path).await.map_err(self.failed("delete an object"))?;
            if let Some(class) = &self.originals_class {
                // A class can have its own disks, which fill up or fail alone.
                Box::pin(self.try_class(class)).await?;
            }
            self.shared.has_failed_write.store(false, Ordering::Relaxed);
        }
        Ok(())
    }

    fn new(s3: S3Prefix, has_conditional_writes: bool) -> Self {
        let shared = Shared {
            s3,
            has_conditional_writes,
            window: WriteWindow::new(),
            is_fenced: AtomicBool::new(false),
            has_failed_write: AtomicBool::new(false),
        };
        Self { shared: Arc::new(shared), originals_class: None, clock: Clock::default() }
    }

    async fn put_probe(&self, path: &Path) -> Result<(), BucketError> {
        let written = self.send(path, CONTENT, Seal::of(&CONTENT).attributes(), PutMode::Overwrite).await;
        written.map_err(self.failed("put an object"))
    }

    /// Returns true if the server has conditional writes.
    async fn try_requests(&self, folder: &Path, [written, new]: &[Path; 2]) -> Result<bool, BucketError> {
        self.try_range(written).await?;
        let listed = self.shared.s3.list(folder).try_collect::<Vec<_>>().await.map_err(self.failed("list objects"))?;
        if listed.is_empty() {
            return Err(self.unfit("does not list an object that was just written"));
        }
        if self.shared.s3.shows_to_strangers(written, &CONTENT).await {
            return Err(BucketError::Public { address: self.address().clone() });
        }
        Ok(self.try_create(new).await? == Some(true) && self.try_create(written).await? == Some(false))
    }

    async fn try_range(&self, path: &Path) -> Result<(), BucketError> {
        let read = self.ask(async {
            let object = self.objects().get_opts(path, GetOptions::new().with_range(Some(3..9))).await?;
            Ok((Stored::of(object.meta.size, &object.attributes), object.bytes().await?))
        });
        let (stored, part) = read.await.map_err(self.failed("get a range of an object"))?;
        if part != CONTENT[3..9] {
            return Err(self.unfit("answers a request for a range with other bytes"));
        }
        if stored != Stored::Blob(Seal::of(&CONTENT)) {
            return Err(self.unfit("does not keep the metadata of objects (x-amz-meta-*)"));
        }
        Ok(())
    }

    /// Returns if a conditional write has succeeded; `None` if the server or the settings do not allow the header.
    async fn try_create(&self, path: &Path) -> Result<Option<bool>, BucketError> {
        match self.send(path, CONTENT, Attributes::new(), PutMode::Create).await {
            Ok(()) => Ok(Some(true)),
            Err(cause) if cause.is_conflict() => Ok(Some(false)),
            Err(cause) if cause.is_unsupported() => Ok(None),
            Err(cause) => Err(self.failed("put an object with If-None-Match")(cause)),
        }
    }

    async fn try_delete(&self, paths: &[Path; 2]) -> Result<(), BucketError> {
        for path in paths {
            self.remove(path).await.map_err(self.failed("delete an object"))?;
        }
        // AWS answers 403 instead of 404 if the keys may not list the bucket.
        match if_found(self.ask(self.objects().head(&paths[0])).await).map_err(self.failed("look for an object"))? {
            Some(_) => Err(self.unfit("still has an object that was deleted")),
            None => Ok(()),
        }
    }

    async fn check_neighbours(&self) -> Result<(), BucketError> {
        let (s3, failed) = (&self.shared.s3, self.failed("look for backups"));
        let overlap = |purpose, other| Err(BucketError::Overlap { address: self.address().clone(), purpose, other });
        if let Some(other) = s3.find_above(BACKUP_MARKER).await.map_err(&failed)? {
            return overlap("the backups", other);
        }
        if let Some(other) = s3.find_within(BACKUP_MARKER, &Folder::ALL.map(Folder::name)).await.map_err(&failed)? {
            return overlap("the backups", other);
        }
        s3.find_above(STORAGE_MARKER).await.map_err(&failed)?.map_or(Ok(()), |other| overlap("the storage", other))
    }

    fn unfit(&self, fault: &'static str) -> BucketError {
        BucketError::Unfit { address: self.address().clone(), fault }
    }
}
