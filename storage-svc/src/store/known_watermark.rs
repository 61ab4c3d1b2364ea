//! The watermark of the metadata, which the node keeps for the web services.

use std::{
    path::Path,
    sync::{Mutex, PoisonError},
};

use triton_api::rest::storage::Watermark;

use super::{
    Store,
    disk::{Disk, DiskError, data_dir},
    error::StoreError,
};

#[derive(Debug)]
pub(super) struct KnownWatermark {
    known: Mutex<Option<Watermark>>,
    /// Held during the fsync, for which the probes that read `known` must not wait.
    saving: Mutex<()>,
}

impl KnownWatermark {
    /// A damaged file counts as none, because the web services send the watermark again.
    pub(super) fn open(disk: &Disk) -> Result<Self, DiskError> {
        let content = disk.read_small(Path::new(data_dir::WATERMARK))?;
        let known = content.and_then(|content| serde_json::from_slice(&content).ok());
        Ok(Self { known: Mutex::new(known), saving: Mutex::default() })
    }

    pub(super) fn get(&self) -> Option<Watermark> {
        *self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Store {
    /// Makes a watermark durable, unless the node has a later one.
    pub(crate) fn raise_watermark(&self, watermark: Watermark) -> Result<(), StoreError> {
        let _saving = self.watermark.saving.lock().unwrap_or_else(PoisonError::into_inner);
        if self.watermark.get().is_some_and(|known| known.has_reached(&watermark)) {
            return Ok(());
        }
        let json = serde_json::to_vec(&watermark).expect("a watermark is plain JSON");
        data_dir::write_durably(&self.disk, Path::new(data_dir::WATERMARK), json)?;
        *self.watermark.known.lock().unwrap_or_else(PoisonError::into_inner) = Some(watermark);
        Ok(())
    }
}
