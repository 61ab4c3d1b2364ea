//! Gives a destination one writer at a time.
//!
//! A directory has a lock of the operating system. In S3, each writer keeps renewing an object in `locks`, and works only
//! if it sees no other one. This needs no conditional writes, which some providers lack, and only the server's clock.

use std::{
    collections::HashMap,
    fs::{self, File, TryLockError},
    io,
    time::{Duration, SystemTime},
};

use object_store::{ObjectStoreExt as _, path::Path};
use tokio::{
    signal::unix::{SignalKind, signal},
    time::{sleep, timeout},
};
use uuid::Uuid;

use super::destination::{BACKUPS, Destination, VIDEOS};
use crate::{failure::Failure, output::Output};

/// A lock in S3 that was not renewed for this time belongs to a writer that was killed.
pub(super) const STALE_AFTER_SECONDS: u64 = 120;
/// The number of renewals within that time.
const RENEWALS: u32 = 12;
/// The number of times that a command may lose its lock in S3.
const LOSSES_MAX: u32 = 5;

/// Does the work while no other command writes to the destination.
///
/// During a long outage, another command may take the lock. So the work then stops, and starts again with a new lock.
pub(super) async fn locked<T, F: Future<Output = Result<T, Failure>>>(
    destination: &Destination,
    output: Output,
    work: impl Fn() -> F,
) -> Result<T, Failure> {
    if let Some(dir) = &destination.dir {
        let _lock = lock_directory(destination, dir)?;
        return work().await;
    }
    let own = Path::from(format!("locks/{}", Uuid::new_v4()));
    let holding = async {
        for _ in 0..LOSSES_MAX {
            let renewed_at = acquire(destination, output, &own).await?;
            tokio::select! {
                biased;
                () = keep(destination, &own, renewed_at) => output.note(&format!("Cannot renew the lock in {destination}.")),
                result = work() => return result,
            }
        }
        Err(lost(destination))
    };
    let result = tokio::select! {
        result = holding => result,
        Ok(()) = stop_signal() => Err(Failure::Failed("Stopped. Run the command again to continue.".to_owned())),
    };
    timeout(renew_interval(destination), destination.delete(&own)).await.ok();
    result
}

fn renew_interval(destination: &Destination) -> Duration {
    destination.lock_stale_after / RENEWALS
}

fn lost(destination: &Destination) -> Failure {
    Failure::Failed(format!("Cannot keep the lock in {destination}. Run the command again to continue."))
}

fn in_use(destination: &Destination) -> Failure {
    Failure::Failed(format!("Another `tritonctl backup` is writing to {destination}. Wait until it ends."))
}

fn lock_directory(destination: &Destination, dir: &std::path::Path) -> Result<File, Failure> {
    let unwritable = |error| destination.failed("write to", &error);
    let file =
        File::options().create(true).append(true).open(dir.join("tritontube-backup.lock")).map_err(unwritable)?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(in_use(destination)),
        Err(TryLockError::Error(error)) => return Err(unwritable(error)),
    }
    for folder in [BACKUPS, VIDEOS].map(|folder| dir.join(folder)).iter().filter(|folder| folder.exists()) {
        remove_unfinished_files(folder).map_err(unwritable)?;
    }
    Ok(file)
}

/// The library writes to `NAME#1` and renames it. It neither lists nor deletes what a killed process has left.
fn remove_unfinished_files(dir: &std::path::Path) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let is_numbered = |name: &str| name.split_once('#').is_some_and(|(_, number)| number.parse::<u32>().is_ok());
        if entry.file_type()?.is_dir() {
            remove_unfinished_files(&entry.path())?;
        } else if entry.file_name().to_str().is_some_and(is_numbered) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

/// Waits until all other locks are gone or stale. Fails if one of them is renewed. Returns the time of the last renewal.
async fn acquire(destination: &Destination, output: Output, own: &Path) -> Result<SystemTime, Failure> {
    let (mut first_seen, mut slow_rounds) = (HashMap::new(), 0);
    while slow_rounds < LOSSES_MAX {
        let renewed_at = SystemTime::now();
        // Requests are retried for minutes. Meanwhile, another command may delete this lock as stale.
        let is_slow = || renewed_at.elapsed().is_ok_and(|age| age > destination.lock_stale_after / 2);
        renew(destination, own).await?;
        let (mine, others): (Vec<_>, Vec<_>) =
            destination.list(&"locks".into()).await?.into_iter().partition(|lock| lock.location == *own);
        if is_slow() {
            slow_rounds += 1;
            continue;
        }
        let unlisted = || Failure::Failed(format!("{destination} does not list new objects at once, as backups need."));
        let now = mine.first().ok_or_else(unlisted)?.last_modified;
        let (is_first_round, mut is_free) = (first_seen.is_empty(), true);
        for other in others {
            if (now - other.last_modified).to_std().is_ok_and(|age| age > destination.lock_stale_after) {
                destination.delete(&other.location).await?;
            } else if *first_seen.entry(other.location).or_insert(other.last_modified) == other.last_modified {
                is_free = false;
            } else {
                return Err(in_use(destination));
            }
        }
        if is_slow() {
            slow_rounds += 1;
            continue;
        }
        if is_free {
            return Ok(renewed_at);
        }
        if is_first_round {
            let seconds = destination.lock_stale_after.as_secs();
            output.note(&format!("Waiting up to {seconds} s for the lock of an earlier command."));
        }
        sleep(renew_interval(destination)).await;
    }
    Err(lost(destination))
}

/// Renews the lock. Returns when others may soon take it for stale. It reads the wall clock, which also runs while a
/// laptop sleeps.
async fn keep(destination: &Destination, own: &Path, mut renewed_at: SystemTime) {
    let patience = destination.lock_stale_after * 3 / 4;
    loop {
        sleep(renew_interval(destination)).await;
        let now = SystemTime::now();
        let Some(left) = patience.checked_sub(now.duration_since(renewed_at).unwrap_or_default()) else {
            return;
        };
        if let Ok(Ok(())) = timeout(left, renew(destination, own)).await {
            renewed_at = now;
        }
    }
}

async fn renew(destination: &Destination, own: &Path) -> Result<(), Failure> {
    let written = destination.store.put(own, jiff::Timestamp::now().to_string().into()).await;
    written.map(drop).map_err(|error| destination.failed("write to", &error))
}

async fn stop_signal() -> io::Result<()> {
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    tokio::select! {
        _ = interrupt.recv() => Ok(()),
        _ = terminate.recv() => Ok(()),
    }
}
