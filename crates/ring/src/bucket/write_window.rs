//! Limits the bytes that are written at once, so that each write ends in time even on a slow line.
//!
//! The library does not report the progress of a request. So a timeout shrinks the window to one part, and each
//! finished write widens it as far as its speed allows.

use std::{
    pin::pin,
    sync::atomic::{AtomicU64, AtomicUsize, Ordering},
    time::Duration,
};

use tokio::{
    sync::{Mutex, Semaphore, SemaphorePermit},
    time::{Instant, timeout},
};
use triton_s3::S3Error;

const MIB: usize = 1024 * 1024;
const WINDOW_BYTES_MAX: usize = 64 * MIB;
const WINDOW_BYTES_MIN: usize = 8 * MIB;
/// A write counts as at least this many bytes, which limits the number of connections.
const WRITE_BYTES_MIN: usize = MIB;
/// The line should carry a whole window in this time, which is below every time limit.
const WINDOW_TIME: Duration = Duration::from_secs(15);
/// The usual time limit for the transfer of a large blob.
pub(super) const PUT_TIMEOUT: Duration = Duration::from_secs(60);
/// Waiting writers give up if no write succeeds for this time: one usual time limit, and a doubled one.
const STALL_TIMEOUT: Duration = Duration::from_secs(180);

#[derive(Debug)]
pub(super) struct WriteWindow {
    bytes: AtomicUsize,
    /// Always stands for the whole window, so a write takes more permits of a smaller one.
    permits: Semaphore,
    /// Writers compute their share only at the head of this queue, because the window changes while they wait.
    queue: Mutex<()>,
    successes: AtomicU64,
}

impl WriteWindow {
    pub(super) fn new() -> Self {
        Self {
            bytes: AtomicUsize::new(WINDOW_BYTES_MAX),
            permits: Semaphore::new(WINDOW_BYTES_MAX),
            queue: Mutex::new(()),
            successes: AtomicU64::new(0),
        }
    }

    /// Runs a write as soon as it fits, and adapts the window to its outcome. The write returns the object that it has
    /// found instead, if any.
    pub(super) async fn run<T>(
        &self,
        len_bytes: usize,
        write: impl Future<Output = Result<Option<T>, S3Error>>,
    ) -> Result<Option<T>, S3Error> {
        let _permit = self.acquire(len_bytes).await.ok_or_else(|| S3Error::new("earlier writes make no progress"))?;
        let began = Instant::now();
        let outcome = write.await;
        if let Ok(found) = &outcome {
            // A refused write may have sent nothing.
            let sent_bytes = if found.is_none() { len_bytes } else { 0 };
            let proven = sent_bytes as u128 * WINDOW_TIME.as_millis() / began.elapsed().as_millis().max(1);
            self.bytes
                .fetch_max(usize::try_from(proven).unwrap_or(usize::MAX).min(WINDOW_BYTES_MAX), Ordering::Relaxed);
            self.successes.fetch_add(1, Ordering::Relaxed);
        } else if outcome.as_ref().is_err_and(S3Error::is_timeout) {
            self.bytes.store(WINDOW_BYTES_MIN, Ordering::Relaxed);
        }
        outcome
    }

    /// A small write to a server that hangs fails sooner. It still gets more time than a read, because a server may
    /// have to create a volume first. The time doubles if the window cannot shrink, and must stay below a lock's age.
    pub(super) fn time_limit(&self, len_bytes: usize) -> Duration {
        const BYTES_PER_SECOND_MIN: u64 = 128 * 1024;
        let transfer = Duration::from_secs(len_bytes as u64 / BYTES_PER_SECOND_MIN);
        let usual = PUT_TIMEOUT.min(2 * super::ANSWER_TIMEOUT + transfer);
        if self.bytes.load(Ordering::Relaxed) == WINDOW_BYTES_MIN { 2 * usual } else { usual }
    }

    /// Overestimates while the window is small.
    pub(super) fn bytes_in_flight(&self) -> usize {
        WINDOW_BYTES_MAX - self.permits.available_permits()
    }

    async fn acquire(&self, len_bytes: usize) -> Option<SemaphorePermit<'_>> {
        let mut acquired = pin!(async {
            let _head = self.queue.lock().await;
            let window = self.bytes.load(Ordering::Relaxed);
            let share = len_bytes.clamp(WRITE_BYTES_MIN, window) as u64 * WINDOW_BYTES_MAX as u64 / window as u64;
            self.permits.acquire_many(u32::try_from(share).unwrap_or(u32::MAX)).await.ok()
        });
        loop {
            let successes = self.successes.load(Ordering::Relaxed);
            if let Ok(permit) = timeout(STALL_TIMEOUT, &mut acquired).await {
                return permit;
            }
            if self.successes.load(Ordering::Relaxed) == successes {
                return None;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::future::join_all;
    use tokio::time::sleep;

    use super::*;

    /// Writes 16 parts at once over a fairly shared line, with one retry each. Returns the number of stored parts.
    async fn copy(window: &WriteWindow, kilobits_per_second: u32) -> usize {
        let line = &Mutex::new(());
        let transfer = || async move {
            for _ in 0..64 {
                let _sending = line.lock().await;
                sleep(Duration::from_secs(1024) / kilobits_per_second).await;
            }
        };
        let write = || async move {
            let limit = window.time_limit(8 * MIB);
            timeout(limit, transfer()).await.map(|()| None::<()>).map_err(|_| S3Error::timeout(limit))
        };
        let put =
            |_| async move { window.run(8 * MIB, write()).await.is_ok() || window.run(8 * MIB, write()).await.is_ok() };
        join_all((0..16).map(put)).await.into_iter().filter(|is_stored| *is_stored).count()
    }

    #[tokio::test(start_paused = true)]
    async fn slow_line_carries_every_part_and_a_fast_one_gets_the_whole_window_back() {
        for kilobits_per_second in [700, 2_000, 5_000, 8_000] {
            let window = WriteWindow::new();
            assert_eq!(copy(&window, kilobits_per_second).await, 16, "{kilobits_per_second}");
            assert!(window.bytes.load(Ordering::Relaxed) < 16 * MIB);
            assert_eq!(copy(&window, 100_000).await, 16);
            assert_eq!(window.bytes.load(Ordering::Relaxed), WINDOW_BYTES_MAX);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_writers_give_up_if_nothing_arrives() {
        let began = Instant::now();
        assert_eq!(copy(&WriteWindow::new(), 1).await, 0);
        assert!(began.elapsed() < 4 * STALL_TIMEOUT);
    }
}
