//! Blobs in a prefix of an S3 bucket.
//!
//! | Object | Content |
//! |---|---|
//! | `blobs/KEY` | A blob, with its hashes as metadata; or an empty object, the tombstone of a deleted blob |
//! | `orphans/KEY` | A blob that was moved aside |
//! | `locks/KEY/…` | The writers of a key, on servers without conditional writes |
//! | `probes/…` | The objects with which a start tries the server |
//! | `tritontube-*.json` | The marker, and the note of a move |
//!
//! A tombstone has the path of its blob. So one conditional write refuses both other content and a deleted key, and
//! one read finds either.

mod bucket_folders;
mod get;
mod key_lock;
mod originals_class;
mod put;
mod seal;
mod start_checks;
mod write_window;

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use jiff::Timestamp;
use object_store::{ObjectMeta, ObjectStore, ObjectStoreExt as _, path::Path};
use serde::{Serialize, de::DeserializeOwned};
use thiserror::Error;
use tokio::time::timeout;
use triton_api::BlobKey;
use triton_http::Clock;
use triton_s3::{CLOSING_ADVICE, ConnectError, S3Address, S3Error, S3Prefix, StorageClass};

pub use self::bucket_folders::{Folder, Listed};
use self::write_window::WriteWindow;
use crate::RingError;

/// The longest wait for an answer without a large body, with all retries.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest JSON object.
const JSON_BYTES_MAX: u64 = 1024 * 1024;

/// The client of the prefix that stores the blobs. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Bucket {
    shared: Arc<Shared>,
    originals_class: Option<StorageClass>,
    clock: Clock,
}

#[derive(Debug)]
struct Shared {
    s3: S3Prefix,
    /// True if the server refuses to overwrite an object when it is asked to.
    has_conditional_writes: bool,
    window: WriteWindow,
    is_fenced: AtomicBool,
    has_failed_write: AtomicBool,
}

/// The reasons why a prefix cannot be used. Each text tells the operator what to do.
#[derive(Debug, Error)]
pub enum BucketError {
    /// The `AWS_*` variables are unusable.
    #[error(transparent)]
    Connect(#[from] ConnectError),
    /// A request failed.
    #[error("cannot {action} in {address}: {cause}. {}", cause.advice())]
    Request { action: &'static str, address: S3Address, cause: S3Error },
    /// The server refuses the storage class of originals, or cannot return an object from it at once.
    #[error(
        "cannot {action} in the storage class {class}: {cause}. Set --originals-storage-class to a class that the S3 \
         server offers and can read at once, or leave it out"
    )]
    Class { action: &'static str, class: StorageClass, cause: S3Error },
    /// The server answers, but not as S3 does.
    #[error("the server of {address} cannot store videos, because it {fault}. Check proxies in front of it")]
    Unfit { address: S3Address, fault: &'static str },
    /// The server has returned an object without keys.
    #[error("anybody can read {address} without keys, including private videos. {CLOSING_ADVICE}")]
    Public { address: S3Address },
    /// The prefix contains another one that is in use, or lies inside it.
    #[error("{address} overlaps with {purpose} in {other}. Neither prefix may contain the other: choose separate ones")]
    Overlap { address: S3Address, purpose: &'static str, other: S3Address },
}

/// A small JSON object at the top of the prefix.
#[derive(Debug, Clone)]
pub struct Note<T> {
    /// `None` if the object is damaged, or has the format of a newer version.
    pub content: Option<T>,
    /// The time of its last write, by the clock of the server.
    pub written_at: Timestamp,
}

impl Bucket {
    /// Measures the time for retries with the clock of a service.
    #[must_use]
    pub fn with_clock(self, clock: Clock) -> Self {
        Self { clock, ..self }
    }

    /// The bucket and the prefix.
    pub fn address(&self) -> &S3Address {
        self.shared.s3.address()
    }

    /// Refuses all changes of blobs while the prefix belongs to another installation, or allows them again.
    pub fn set_fenced(&self, is_fenced: bool) {
        self.shared.is_fenced.store(is_fenced, Ordering::Relaxed);
    }

    /// Reads a JSON object; `None` if it does not exist.
    pub async fn read_note<T: DeserializeOwned>(&self, name: &str) -> Result<Option<Note<T>>, BucketError> {
        let read = async {
            let object = self.objects().get(&name.into()).await?;
            let written_at = modified_at(&object.meta);
            let bytes = if object.meta.size <= JSON_BYTES_MAX { Some(object.bytes().await?) } else { None };
            Ok(Note { content: bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok()), written_at })
        };
        if_found(self.ask(read).await).map_err(self.failed("read an object"))
    }

    /// Writes a JSON object, or replaces it.
    pub async fn write_note(&self, name: &str, content: &(impl Serialize + Sync)) -> Result<(), BucketError> {
        let failed = self.failed("put an object");
        let bytes = serde_json::to_vec(content).map_err(|error| failed(S3Error::new(error.to_string())))?;
        self.ask(self.objects().put(&name.into(), bytes.into())).await.map(drop).map_err(failed)
    }

    /// Deletes a JSON object, if it exists.
    pub async fn delete_note(&self, name: &str) -> Result<(), BucketError> {
        self.remove(&name.into()).await.map_err(self.failed("delete an object"))
    }

    fn objects(&self) -> &dyn ObjectStore {
        &**self.shared.s3.objects()
    }

    async fn ask<T>(&self, request: impl Future<Output = object_store::Result<T>>) -> Result<T, S3Error> {
        self.ask_within(ANSWER_TIMEOUT, request).await
    }

    async fn ask_within<T>(
        &self,
        limit: Duration,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, S3Error> {
        let answer = timeout(limit, request).await.map_err(|_| self.shared.s3.explain(&S3Error::timeout(limit)))?;
        answer.map_err(|error| self.shared.s3.explain(&error))
    }

    /// Removes an object without leaving a tombstone.
    async fn remove(&self, path: &Path) -> Result<(), S3Error> {
        if_found(self.ask(self.objects().delete(path)).await).map(drop)
    }

    fn failed(&self, action: &'static str) -> impl Fn(S3Error) -> BucketError + use<> {
        let address = self.address().clone();
        move |cause| BucketError::Request { action, address: address.clone(), cause }
    }

    fn unavailable(&self, operation: &'static str, key: &BlobKey, cause: &S3Error) -> RingError {
        let (key, detail) = (key.clone(), format!("{}: {cause}", self.address()));
        if cause.is_full() && operation == "write" {
            RingError::Full { key, detail }
        } else {
            RingError::Unavailable { operation, key, detail }
        }
    }
}

/// A missing bucket is an error, because it says nothing about the object.
fn if_found<T>(answer: Result<T, S3Error>) -> Result<Option<T>, S3Error> {
    match answer {
        Err(error) if error.status == Some(404) && error.code != "NoSuchBucket" => Ok(None),
        answer => answer.map(Some),
    }
}

fn modified_at(object: &ObjectMeta) -> Timestamp {
    Timestamp::from_millisecond(object.last_modified.timestamp_millis()).unwrap_or(Timestamp::MAX)
}
