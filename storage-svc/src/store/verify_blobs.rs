//! Verifies the stored files one by one and remembers the position.

use std::{path::Path, sync::PoisonError};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    PartitionId,
    rest::{layout::PARTITIONS, storage::Scrub},
};

use super::{
    OpenBlob, PartitionDir, Pass, Store, StoreError,
    disk::data_dir::{self, BLOBS},
};

const VERSION: u32 = 1;

/// The content of `scrub.json`, also kept in memory.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ScrubState {
    v: u32,
    /// The public part of the state.
    pub(crate) progress: Scrub,
    /// The last verified file in the partition at the current position.
    pub(crate) after: Option<String>,
}

/// The result of checking a file.
#[derive(Debug)]
pub(crate) enum Checked {
    /// The file is open and its footer is valid. The caller reads the blocks.
    Open(Box<OpenBlob>),
    /// The file has been removed meanwhile.
    Gone,
    /// The file was damaged and is in quarantine now.
    Corrupt,
}

impl ScrubState {
    /// Moves on to the next partition. After the last one, the pass is complete and a new one begins. Returns true in
    /// that case.
    pub(crate) fn next_partition(&mut self, now: Timestamp) -> bool {
        self.after = None;
        let next = self.progress.position.get() + 1;
        let is_end = next >= PARTITIONS;
        self.progress.position = PartitionId::new(if is_end { 0 } else { next });
        if is_end {
            let Scrub { found_corrupt, bytes_per_second, .. } = self.progress;
            let (last_pass_finished_at, pass_started_at) = (Some(now), Some(now));
            let new = Scrub { last_pass_finished_at, pass_started_at, ..Scrub::default() };
            self.progress = Scrub { found_corrupt, bytes_per_second, ..new };
        }
        is_end
    }
}

impl Store {
    /// Loads the state of the previous process. If it cannot be read, the pass starts from the beginning.
    pub(super) fn load_scrub(&self) -> Result<(), StoreError> {
        let content = self.disk.read_small(Path::new(data_dir::SCRUB))?;
        let known = content.and_then(|content| serde_json::from_slice::<ScrubState>(&content).ok());
        let known = known.filter(|state| state.v == VERSION && state.progress.position.get() < PARTITIONS);
        self.with_scrub(|state| {
            *state = known.unwrap_or(ScrubState { v: VERSION, ..ScrubState::default() });
            state.progress.pass_started_at.get_or_insert_with(Timestamp::now);
        });
        Ok(())
    }

    /// Saves the position of the scrub.
    pub(crate) fn save_scrub(&self) -> Result<(), StoreError> {
        if self.disk.is_read_only() {
            return Ok(());
        }
        let json = serde_json::to_vec(&self.with_scrub(|state| state.clone())).expect("a state is plain JSON");
        Ok(data_dir::write_durably(&self.disk, Path::new(data_dir::SCRUB), json)?)
    }

    /// Reads or changes the state of the scrub.
    pub(crate) fn with_scrub<T>(&self, look: impl FnOnce(&mut ScrubState) -> T) -> T {
        look(&mut self.scrub.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The blob files of a partition after `after`, sorted by name.
    pub(crate) fn files_after(&self, partition: PartitionId, after: Option<&str>) -> Result<Vec<String>, StoreError> {
        let mut names = self.disk.list(&data_dir::partition_path(BLOBS, partition))?;
        names.retain(|name| after.is_none_or(|after| name.as_str() > after));
        names.sort_unstable();
        Ok(names)
    }

    /// Opens a file from the disk, bypassing all caches, and verifies its footer.
    pub(crate) fn check(&self, partition: PartitionId, file_name: &str) -> Result<Checked, StoreError> {
        let path = data_dir::partition_path(BLOBS, partition).join(file_name);
        let Some(key) = self.key_of_file(partition, BLOBS, file_name)? else {
            let Some(metadata) = self.disk.metadata_at(&path)? else { return Ok(Checked::Gone) };
            self.quarantine(partition, &path, metadata.identity, "the file belongs to no key")?;
            return Ok(Checked::Corrupt);
        };
        match self.open_to_check(&key) {
            // A blob in the wrong partition can never be found by its key.
            Ok(blob) if blob.is_in(partition) => {
                // The blob is verified even if its directory cannot be listed now.
                if let Ok([Some(entry)]) =
                    self.entries(PartitionDir::blobs(partition), Pass::Continues, [&key]).as_deref()
                {
                    self.check_entry(&blob, *entry);
                }
                Ok(Checked::Open(Box::new(blob)))
            }
            Ok(_) | Err(StoreError::NotFound(_)) => match self.disk.metadata_at(&path)? {
                Some(metadata) => {
                    self.quarantine(partition, &path, metadata.identity, "the file is in the wrong partition")?;
                    Ok(Checked::Corrupt)
                }
                None => Ok(Checked::Gone),
            },
            Err(StoreError::Corrupt { .. }) => Ok(Checked::Corrupt),
            Err(error) => Err(error),
        }
    }
}
