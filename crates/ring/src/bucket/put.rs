//! Writes blobs and tombstones to the bucket.

use std::{sync::atomic::Ordering, time::Duration};

use bytes::Bytes;
use object_store::{Attribute, Attributes, PutMode, PutOptions, path::Path};
use tokio::time::{Instant, sleep};
use triton_api::{BlobKey, rest::storage::BlobReceipt};
use triton_http::background::jittered;
use triton_s3::S3Error;

use super::{
    Bucket, Folder,
    seal::{Seal, Stored},
};
use crate::{RingError, write::HASH_INLINE_BYTES_MAX};

/// The time for which a write is retried after its first failure. A form upload cannot be resumed.
const RETRY_TIME: Duration = Duration::from_secs(30);
/// The number of attempts to create an object while another request changes it, and the pause between them.
const ATTEMPTS_MAX: u32 = 4;
const ATTEMPT_PAUSE: Duration = Duration::from_millis(400);

impl Bucket {
    pub(crate) async fn put_blob(&self, key: &BlobKey, content: Bytes) -> Result<BlobReceipt, RingError> {
        let unavailable = |cause: S3Error| self.unavailable("write", key, &cause);
        let seal = seal(content.clone()).await.map_err(unavailable)?;
        let body = if content.is_empty() { Bytes::from_static(&[0]) } else { content };
        match self.create_with_retries(key, &seal, body).await.map_err(unavailable)? {
            Some(Stored::Tombstone) => Err(RingError::Deleted { key: key.clone() }),
            // Equal content is also the result of a retry whose first attempt has arrived.
            Some(found) if found != Stored::Blob(seal.clone()) => Err(RingError::Exists { key: key.clone() }),
            _ => Ok(BlobReceipt { key: key.clone(), hash: seal.hash, len_bytes: seal.len_bytes }),
        }
    }

    pub(crate) async fn delete_blob(&self, key: &BlobKey) -> Result<(), RingError> {
        let path = Folder::Blobs.path(key);
        let write_tombstone = || self.send(&path, Bytes::new(), Attributes::new(), PutMode::Overwrite);
        let replace = async {
            match write_tombstone().await {
                // A full bucket refuses even empty objects, and deleting is the way out.
                Err(cause) if cause.is_full() => self.remove(&path).await.and(write_tombstone().await),
                written => written,
            }
        };
        let deleted = async {
            self.check_not_fenced()?;
            if self.shared.has_conditional_writes { replace.await } else { self.locked(key, "delete", replace).await }
        };
        deleted.await.map_err(|cause| self.unavailable("delete", key, &cause))
    }

    pub(crate) fn write_bytes_in_flight(&self) -> usize {
        self.shared.window.bytes_in_flight()
    }

    /// The library retries only for a second or two, which suits viewers and the start.
    async fn create_with_retries(&self, key: &BlobKey, seal: &Seal, body: Bytes) -> Result<Option<Stored>, S3Error> {
        let (intent, mut failed_at, mut timeouts) = (seal.hash.to_string(), None::<Instant>, 0);
        loop {
            let attempt = Box::pin(async {
                self.check_not_fenced()?;
                self.create(key, &intent, body.clone(), seal.attributes()).await
            });
            let cause = match self.shared.window.run(body.len(), attempt).await {
                Ok(found) => return Ok(found),
                Err(cause) => cause,
            };
            self.shared.has_failed_write.store(true, Ordering::Relaxed);
            let may_succeed = if cause.is_timeout() {
                // If the server answers, the line was too slow for the former window.
                timeouts += 1;
                timeouts == 1 && self.look(&Folder::Blobs.path(key)).await.is_ok()
            } else {
                let now = self.clock.instant();
                cause.is_transient() && now - *failed_at.get_or_insert(now) < RETRY_TIME
            };
            if !may_succeed {
                return Err(cause);
            }
            sleep(jittered(ATTEMPT_PAUSE)).await;
        }
    }

    /// Creates the object of a blob. Returns the object that exists instead, if there is one. Writers with the same
    /// `intent` write the same content.
    pub(super) async fn create(
        &self,
        key: &BlobKey,
        intent: &str,
        body: Bytes,
        mut attributes: Attributes,
    ) -> Result<Option<Stored>, S3Error> {
        if let Some(class) = self.class_of(key, body.len()) {
            attributes.insert(Attribute::StorageClass, class.to_string().into());
        }
        let path = Folder::Blobs.path(key);
        if !self.shared.has_conditional_writes {
            let look_and_write = async {
                match self.look(&path).await? {
                    None => self.send(&path, body, attributes, PutMode::Overwrite).await.map(|()| None),
                    found => Ok(found),
                }
            };
            return self.locked(key, intent, look_and_write).await;
        }
        let mut attempts = 1;
        loop {
            let Err(cause) = self.send(&path, body.clone(), attributes.clone(), PutMode::Create).await else {
                return Ok(None);
            };
            // A server may refuse the write and close the connection before it has read the body. So after every
            // error, the object may exist. It may also be absent after a 409, while another write is on its way.
            match self.look(&path).await {
                Ok(Some(found)) => return Ok(Some(found)),
                Ok(None) if cause.is_conflict() && attempts < ATTEMPTS_MAX => attempts += 1,
                Err(other) if cause.is_conflict() => return Err(other),
                Ok(None) | Err(_) => return Err(cause),
            }
            sleep(jittered(ATTEMPT_PAUSE)).await;
        }
    }

    pub(super) async fn send(
        &self,
        path: &Path,
        body: Bytes,
        attributes: Attributes,
        mode: PutMode,
    ) -> Result<(), S3Error> {
        let options = PutOptions { mode, attributes, ..PutOptions::default() };
        let limit = self.shared.window.time_limit(body.len());
        self.ask_within(limit, self.objects().put_opts(path, body.into(), options)).await.map(drop)
    }

    pub(super) fn check_not_fenced(&self) -> Result<(), S3Error> {
        if self.shared.is_fenced.load(Ordering::Relaxed) {
            return Err(S3Error::new("its marker does not name this installation"));
        }
        Ok(())
    }
}

async fn seal(content: Bytes) -> Result<Seal, S3Error> {
    if content.len() <= HASH_INLINE_BYTES_MAX {
        return Ok(Seal::of(&content));
    }
    let sealed = tokio::task::spawn_blocking(move || Seal::of(&content)).await;
    sealed.map_err(|error| S3Error::new(format!("hashing failed: {error}")))
}
