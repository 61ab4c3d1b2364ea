//! Simulated users who write, read and delete blobs, and the list of acknowledged operations.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use tokio::{sync::watch, task::JoinSet};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{BlobHash, BlobKey, rest::layout::LayoutRecord};
use triton_ring::{Ring, RingLimits};
use triton_testkit::{caller, content};

const BLOB_BYTES: usize = 8 * 1024;
/// The pause of a user between two operations.
const PAUSE: Duration = Duration::from_millis(40);

/// The guarantees that follow from the acknowledged operations.
#[derive(Debug, Default)]
pub(crate) struct ExpectedBlobs {
    /// Blobs that were acknowledged and not deleted.
    pub(crate) existing: BTreeMap<BlobKey, BlobHash>,
    /// Blobs whose deletion was acknowledged.
    pub(crate) deleted: BTreeSet<BlobKey>,
    /// Violated guarantees, as text.
    pub(crate) failures: Vec<String>,
    pub(crate) reads: u64,
    writes: u64,
}

pub(crate) struct BlobUsers {
    expected: Arc<Mutex<ExpectedBlobs>>,
    ring: Ring,
    tasks: JoinSet<()>,
    stop: CancellationToken,
    /// True while the test compares all nodes. Only readers work then.
    writes_paused: Arc<AtomicBool>,
}

impl BlobUsers {
    /// Writes `blobs` blobs, then starts the users.
    pub(crate) async fn start(layout: watch::Receiver<Arc<LayoutRecord>>, blobs: u64) -> Self {
        let (stop, expected) = (CancellationToken::new(), Arc::new(Mutex::new(ExpectedBlobs::default())));
        let ring = Ring::new(caller(), layout, RingLimits::default(), TaskTracker::new(), stop.clone());
        let mut users = Self { expected, ring, tasks: JoinSet::new(), stop, writes_paused: Arc::default() };
        for number in 0..blobs {
            assert!(write(&users.ring, &users.expected, format!("v/before/1/{number}"), number).await);
        }
        users.work();
        users
    }

    fn work(&mut self) {
        let shared = || (self.ring.clone(), Arc::clone(&self.expected), self.stop.clone());
        let writes_paused = Arc::clone(&self.writes_paused);
        let (ring, expected, stop) = shared();
        self.tasks.spawn(async move {
            for number in 1000.. {
                if stop.is_cancelled() {
                    return;
                }
                if !writes_paused.load(Ordering::Relaxed) {
                    write(&ring, &expected, format!("v/meanwhile/1/{number}"), number).await;
                }
                tokio::time::sleep(PAUSE).await;
            }
        });
        let writes_paused = Arc::clone(&self.writes_paused);
        let (ring, expected, stop) = shared();
        self.tasks.spawn(async move {
            let mut rng = StdRng::seed_from_u64(1);
            while !stop.is_cancelled() {
                if !writes_paused.load(Ordering::Relaxed) {
                    delete(&ring, &expected, &mut rng).await;
                }
                tokio::time::sleep(PAUSE * 4).await;
            }
        });
        for seed in 2..4 {
            let (ring, expected, stop) = shared();
            self.tasks.spawn(async move {
                let mut rng = StdRng::seed_from_u64(seed);
                while !stop.is_cancelled() {
                    read(&ring, &expected, &mut rng).await;
                    tokio::time::sleep(PAUSE / 2).await;
                }
            });
        }
    }

    /// Pauses or resumes all users except readers.
    pub(crate) fn pause_writes(&self, pause: bool) {
        self.writes_paused.store(pause, Ordering::Relaxed);
    }

    pub(crate) fn expected(&self) -> MutexGuard<'_, ExpectedBlobs> {
        self.expected.lock().unwrap()
    }

    /// Stops the users and checks that no operation failed.
    pub(crate) async fn end(mut self) {
        self.stop.cancel();
        while let Some(ended) = self.tasks.join_next().await {
            ended.unwrap();
        }
        let expected = self.expected();
        assert_eq!(expected.failures, Vec::<String>::new());
        assert!(expected.reads > 100 && expected.writes > 300 && expected.deleted.len() > 20, "{expected:?}");
    }
}

/// Writes a blob. Without an acknowledgement, nothing is guaranteed.
async fn write(ring: &Ring, expected: &Mutex<ExpectedBlobs>, key: String, seed: u64) -> bool {
    let (key, bytes): (BlobKey, _) = (key.parse().unwrap(), content(seed + 1, BLOB_BYTES));
    let hash = BlobHash::of(&bytes);
    let is_written = ring.put(&key, bytes).await.is_ok();
    if is_written {
        let mut expected = expected.lock().unwrap();
        expected.existing.insert(key, hash);
        expected.writes += 1;
    }
    is_written
}

fn choose(expected: &ExpectedBlobs, rng: &mut StdRng) -> (BlobKey, BlobHash) {
    let number = rng.random_range(0..expected.existing.len());
    let (key, hash) = expected.existing.iter().nth(number).unwrap();
    (key.clone(), *hash)
}

/// Deletes a blob, and retries until the deletion is acknowledged.
async fn delete(ring: &Ring, expected: &Mutex<ExpectedBlobs>, rng: &mut StdRng) {
    let key = {
        let mut expected = expected.lock().unwrap();
        let (key, _) = choose(&expected, rng);
        // From now on, both outcomes are correct for a reader.
        expected.existing.remove(&key);
        key
    };
    while ring.delete(&key).await.is_err() {
        tokio::time::sleep(PAUSE).await;
    }
    expected.lock().unwrap().deleted.insert(key);
}

async fn read(ring: &Ring, expected: &Mutex<ExpectedBlobs>, rng: &mut StdRng) {
    let (key, hash) = choose(&expected.lock().unwrap(), rng);
    let outcome = ring.read_all(&key, 1 << 20).await;
    let mut expected = expected.lock().unwrap();
    expected.reads += 1;
    if !expected.existing.contains_key(&key) {
        return;
    }
    match outcome {
        Ok(bytes) if BlobHash::of(&bytes) == hash => {}
        Ok(_) => expected.failures.push(format!("{key} has different content")),
        Err(error) => expected.failures.push(format!("{key} cannot be read: {error}")),
    }
}
