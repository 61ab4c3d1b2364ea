//! The index saves work, and does no harm if it is lost or wrong.

mod opened_files;
mod wrong_entries;

use std::sync::Arc;

use super::{
    faults::open_on,
    inventory_pages::{keys_of_one_partition, list},
    restart_counts::save_ledger,
    scripted::{Call, FaultKind, Scripted},
    *,
};

const PARTITION: PartitionId = PartitionId::new(7);
const BLOBS: usize = 12;

/// A stopped store with the blobs of the first [`BLOBS`] keys. A third of the keys are too long for a file name.
struct Stopped {
    dir: TempDir,
    files: Arc<Scripted>,
    keys: Vec<String>,
}

impl Stopped {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let stopped = Self { files: Scripted::new(dir.path()), dir, keys: keys_of_one_partition(BLOBS) };
        let store = stopped.start();
        for text in &stopped.keys {
            put(&store, text, text.as_bytes()).unwrap();
        }
        store.save_index(1);
        stopped
    }

    fn start(&self) -> Store {
        open_on(&self.files, self.dir.path())
    }

    fn index_file(&self) -> PathBuf {
        self.dir.path().join("index/blobs-0007")
    }

    fn opened_blobs<T>(&self, work: impl FnOnce() -> T) -> usize {
        self.files.count(Call::Open, "blobs/0007/", work)
    }
}

/// A further key of the partition, which is sorted after the others.
fn new_key() -> String {
    (0..99_999).map(|number| format!("w/{number}")).find(|text| partition(text) == PARTITION).unwrap()
}
