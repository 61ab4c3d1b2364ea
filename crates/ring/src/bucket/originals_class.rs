//! Gives the parts of originals their own storage class.
//!
//! Cheap classes bill a minimum size and a minimum duration. So small and short-lived objects keep the default class.

use bytes::Bytes;
use object_store::{Attribute, Attributes, ObjectStoreExt as _, PutMode, path::Path};
use triton_api::BlobKey;
use triton_s3::{S3Error, StorageClass};
use uuid::Uuid;

use super::{Bucket, BucketError, Folder};

/// AWS bills smaller objects in its classes for infrequent access as if they had this size.
const BILLED_BYTES_MIN: usize = 128 * 1024;

impl Bucket {
    /// Returns a client that writes originals in `class`. First checks that the server accepts an object in this
    /// class, and returns it at once.
    pub async fn with_originals_class(self, class: StorageClass) -> Result<Self, BucketError> {
        self.try_class(&class).await?;
        tracing::info!(%class, "new originals get their own storage class");
        if class.has_optional_archive_tiers() {
            tracing::warn!(
                %class,
                "keep the bucket's Archive Access and Deep Archive Access tiers off, or old originals become unreadable"
            );
        }
        Ok(Self { originals_class: Some(class), ..self })
    }

    pub(crate) fn has_originals_class(&self) -> bool {
        self.originals_class.is_some()
    }

    pub(crate) fn without_originals_class(self) -> Self {
        Self { originals_class: None, ..self }
    }

    /// The class of a new blob; `None` for the default of the bucket.
    pub(super) fn class_of(&self, key: &BlobKey, len_bytes: usize) -> Option<&StorageClass> {
        if key.is_part_of_original() && len_bytes >= BILLED_BYTES_MIN { self.originals_class.as_ref() } else { None }
    }

    pub(super) async fn try_class(&self, class: &StorageClass) -> Result<(), BucketError> {
        let path = Path::from(Folder::Probes.name()).join(Uuid::new_v4().simple().to_string());
        let attributes = Attributes::from_iter([(Attribute::StorageClass, class.to_string())]);
        let written = self.send(&path, Bytes::from(vec![0; BILLED_BYTES_MIN]), attributes, PutMode::Overwrite).await;
        written.map_err(|cause| self.class_failed("put an object", class, cause))?;
        let read = self.ask(self.objects().get_range(&path, 0..1)).await;
        let removed = self.remove(&path).await;
        read.map_err(|cause| self.class_failed("read an object", class, cause))?;
        removed.map_err(self.failed("delete an object"))
    }

    /// An outage or a full bucket is no reason to choose another class.
    fn class_failed(&self, action: &'static str, class: &StorageClass, cause: S3Error) -> BucketError {
        if cause.is_full() || cause.is_transient() {
            return self.failed(action)(cause);
        }
        BucketError::Class { action, class: class.clone(), cause }
    }
}
