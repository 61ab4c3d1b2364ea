//! The leader's work that keeps the storage and the metadata small and up to date.

pub(crate) mod janitor;
pub(crate) mod packing;
pub(crate) mod recording_times;

use serde::de::IgnoredAny;
use triton_api::clock;
use triton_metadata::{journal::RecordKey, records::RestoreRecord, store::StoreError};

use crate::app::App;

/// Returns true during an import or a restore. They write some records before those to which they refer, so nothing may be
/// deleted for a missing owner.
pub(crate) async fn is_receiving_records(app: &App) -> Result<bool, StoreError> {
    let restore = app.store.get::<RestoreRecord>(&RecordKey::restore()).await?;
    let is_restoring = restore.is_some_and(|restore| restore.value.is_running(clock::now()));
    Ok(is_restoring || app.store.get::<IgnoredAny>(&RecordKey::metadata_import()).await?.is_some())
}
