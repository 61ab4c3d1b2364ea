//! Group commit: concurrent writers share the syncs of a directory.
//!
//! A writer needs a sync that *began* after it added its name. While one sync runs, all new callers wait for the next
//! one together. So each directory has at most one sync in progress, regardless of the number of writers. Syncs of
//! different directories run in parallel on purpose, because a journaling file system commits them together. Running
//! them one after another was several times slower.
//!
//! Syncs of one directory must not overlap for another reason, too. The kernel reports a failed write-back only once,
//! to one caller. A second sync at the same time could report success. Therefore a failure is returned to all current
//! and all later callers.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
    sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError},
};

/// The result of waiting for a shared sync.
#[derive(Debug)]
pub(crate) enum Shared<E> {
    /// A sync that began after the call has succeeded.
    Done,
    /// This caller ran the sync, and it failed.
    Failed(E),
    /// Another caller's sync failed. No name in this directory can be trusted to be durable.
    FailedForAnother,
}

#[derive(Debug, Default)]
struct Round {
    begun: u64,
    finished: u64,
    running: bool,
    failed: bool,
}

#[derive(Debug, Default)]
struct DirSync {
    round: Mutex<Round>,
    round_finished: Condvar,
}

/// The sync state of every directory. Its size is limited by the number of directories.
#[derive(Debug, Default)]
pub(crate) struct SharedSyncs {
    dirs: Mutex<HashMap<PathBuf, Arc<DirSync>>>,
}

impl SharedSyncs {
    /// Runs `sync` for the directory at `path`, or waits for another caller's sync that begins after this call.
    pub(crate) fn sync<E>(&self, path: &Path, sync: impl FnOnce() -> Result<(), E>) -> Shared<E> {
        self.dir(path).sync(sync)
    }

    fn dir(&self, path: &Path) -> Arc<DirSync> {
        let mut dirs = self.dirs.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(dir) = dirs.get(path) {
            return Arc::clone(dir);
        }
        Arc::clone(dirs.entry(path.to_owned()).or_default())
    }
}

impl DirSync {
    fn sync<E>(&self, sync: impl FnOnce() -> Result<(), E>) -> Shared<E> {
        let mut round = self.lock();
        let own_round = round.begun + 1;
        while round.running && round.finished < own_round && !round.failed {
            round = self.round_finished.wait(round).unwrap_or_else(PoisonError::into_inner);
        }
        if round.failed {
            return Shared::FailedForAnother;
        }
        if round.finished >= own_round {
            metrics::counter!("triton_dir_syncs_shared_total").increment(1);
            return Shared::Done;
        }
        round.running = true;
        round.begun += 1;
        let current_round = round.begun;
        drop(round);
        let result = sync();
        let mut round = self.lock();
        round.running = false;
        round.finished = current_round;
        round.failed = result.is_err();
        drop(round);
        self.round_finished.notify_all();
        result.map_or_else(Shared::Failed, |()| Shared::Done)
    }

    fn lock(&self) -> MutexGuard<'_, Round> {
        self.round.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use super::*;

    /// Starts `followers` callers during the first caller's sync. Returns all results, with the first caller's last,
    /// and the number of syncs that the followers ran.
    fn sync_concurrently(followers: usize, outcome: Result<(), ()>) -> (Vec<Shared<()>>, u64) {
        let (syncs, path, calls) = (SharedSyncs::default(), Path::new("d"), AtomicU64::new(0));
        let (begun, begun_receiver) = std::sync::mpsc::channel();
        let (resume, may_resume) = std::sync::mpsc::channel::<()>();
        let results = std::thread::scope(|scope| {
            let first = scope.spawn(|| {
                syncs.sync(path, move || {
                    begun.send(()).unwrap();
                    may_resume.recv().unwrap();
                    outcome
                })
            });
            begun_receiver.recv().unwrap();
            let call = || {
                syncs.sync(path, || {
                    calls.fetch_add(1, Ordering::SeqCst);
                    Ok(())
                })
            };
            let others: Vec<_> = (0..followers).map(|_| scope.spawn(call)).collect();
            // Every follower must be waiting, regardless of scheduling: none may pass a sync in progress.
            while Arc::strong_count(&syncs.dir(path)) < followers + 3 {
                std::thread::yield_now();
            }
            assert_eq!(calls.load(Ordering::SeqCst), 0, "two syncs of one directory at once");
            resume.send(()).unwrap();
            others.into_iter().chain([first]).map(|thread| thread.join().unwrap()).collect()
        });
        (results, calls.into_inner())
    }

    #[test]
    fn callers_during_a_sync_share_the_next_one() {
        let (results, calls) = sync_concurrently(16, Ok(()));
        assert!(results.iter().all(|result| matches!(result, Shared::Done)), "{results:?}");
        // Usually one. There can be more if followers are scheduled so late that the second round is already over.
        assert!((1..=8).contains(&calls), "{calls} syncs for 16 followers");
    }

    #[test]
    fn failure_reaches_all_callers_and_is_never_retried() {
        let (results, calls) = sync_concurrently(8, Err(()));
        assert_eq!(calls, 0);
        let others = results.iter().filter(|result| matches!(result, Shared::FailedForAnother)).count();
        assert_eq!(others, 8, "{results:?}");
        assert!(matches!(results.last(), Some(Shared::Failed(()))));
    }
}
