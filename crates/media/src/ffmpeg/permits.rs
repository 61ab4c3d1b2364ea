//! Limits the programs that run at once, by their number or by the memory that they need.

use std::sync::Arc;

use tokio::sync::{Semaphore, SemaphorePermit};
use tokio_util::sync::CancellationToken;

use crate::error::PipelineError;

/// A semaphore with a fixed number of permits. Waiting callers get a permit in the order in which they asked.
#[derive(Debug, Clone)]
pub(crate) struct Permits {
    semaphore: Arc<Semaphore>,
    max: u32,
}

impl Permits {
    pub(crate) fn new(max: usize) -> Self {
        let max = max.clamp(1, Semaphore::MAX_PERMITS);
        Self { semaphore: Arc::new(Semaphore::new(max)), max: u32::try_from(max).unwrap_or(u32::MAX) }
    }

    /// Waits for a permit. Dropping the permit releases it.
    ///
    /// # Cancel safety
    /// Dropping the future gives up the caller's position in the queue.
    pub(crate) async fn acquire(&self, cancel: &CancellationToken) -> Result<SemaphorePermit<'_>, PipelineError> {
        self.acquire_many(1, cancel).await
    }

    /// Like [`Self::acquire`], for several permits. A caller that asks for more than there are gets all of them.
    async fn acquire_many(&self, count: u32, cancel: &CancellationToken) -> Result<SemaphorePermit<'_>, PipelineError> {
        tokio::select! {
            () = cancel.cancelled() => Err(PipelineError::Cancelled),
            permits = self.semaphore.acquire_many(count.min(self.max)) => {
                Ok(permits.expect("the semaphore is never closed"))
            }
        }
    }
}

/// The memory that an encoding in 1080p needs, in MiB.
const FULL_HD_MIB: usize = 576;

/// The memory for all encodings of video together.
#[derive(Debug, Clone)]
pub(crate) struct EncodingMemory {
    mib: Permits,
    /// A part for urgent encodings only, because a large encoding in the background can take all the rest for minutes.
    urgent_mib: Permits,
    /// Only one encoding in the background waits for memory at a time, so that an urgent one does not wait behind all
    /// of them.
    next_in_background: Permits,
}

impl EncodingMemory {
    pub(crate) fn new(bytes: u64) -> Self {
        let mib = usize::try_from(bytes >> 20).unwrap_or(usize::MAX);
        // Reserve an eighth, but at least enough to begin a video in 1080p if two others still fit besides it.
        let urgent_mib = if mib >= 3 * FULL_HD_MIB { FULL_HD_MIB.max(mib / 8) } else { mib / 8 };
        Self {
            mib: Permits::new(mib - urgent_mib),
            urgent_mib: Permits::new(urgent_mib),
            next_in_background: Permits::new(1),
        }
    }

    /// Returns true if an encoding that needs `mib` stays within the budget, even in the background.
    pub(crate) fn has_room_for(&self, mib: u32) -> bool {
        mib <= self.mib.max
    }

    /// Waits until there is enough memory. Dropping the permit releases it.
    pub(crate) async fn acquire(
        &self,
        mib: u32,
        is_urgent: bool,
        cancel: &CancellationToken,
    ) -> Result<SemaphorePermit<'_>, PipelineError> {
        let _next = if is_urgent { None } else { Some(self.next_in_background.acquire(cancel).await?) };
        // Cancel safe: dropping a future gives up its position in the queue.
        tokio::select! {
            biased;
            permits = self.urgent_mib.acquire_many(mib, cancel), if is_urgent && mib <= self.urgent_mib.max => permits,
            permits = self.mib.acquire_many(mib, cancel) => permits,
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use triton_media_plan::{FrameRate, Rung, ladder};

    use super::*;
    use crate::encode::video_encoder::Encoder;

    #[tokio::test]
    async fn caller_that_needs_more_than_all_permits_runs_alone() {
        let (permits, cancel) = (Permits::new(2), CancellationToken::new());
        let all = permits.acquire_many(3, &cancel).await.unwrap();
        assert!(permits.acquire(&cancel).now_or_never().is_none());
        drop(all);
        assert!(permits.acquire(&cancel).now_or_never().is_some());
    }

    #[test]
    fn encoding_that_needs_the_urgent_part_is_too_large() {
        let memory = EncodingMemory::new(16 << 20);
        assert!(memory.has_room_for(14) && !memory.has_room_for(15));
    }

    #[tokio::test]
    async fn small_urgent_encoding_does_not_wait_for_a_large_one() {
        let (memory, cancel) = (EncodingMemory::new(16 << 20), CancellationToken::new());
        let encode = |mib, is_urgent| memory.acquire(mib, is_urgent, &cancel).now_or_never();
        let large = encode(16, false);
        let small = encode(2, true);
        assert!(large.is_some() && small.is_some());
        assert!(encode(1, true).is_none() && encode(1, false).is_none(), "all memory is in use");
        drop(large);
        assert!(encode(2, true).is_some(), "urgent encodings may also use the common memory");
    }

    #[tokio::test]
    async fn container_of_3_gib_begins_a_video_in_1080p_while_it_encodes_in_4k() {
        let (uhd, full_hd) = (ladder(3840, 2160, FrameRate::ALL[4]), ladder(1920, 1080, FrameRate::ALL[4]));
        // Three quarters of the memory are for encodings.
        let (memory, cancel) = (EncodingMemory::new((3 << 30) / 4 * 3), CancellationToken::new());
        let encode = |rungs: &[Rung], is_urgent| {
            memory.acquire(Encoder::X264.memory_mib(rungs), is_urgent, &cancel).now_or_never()
        };
        // The largest rendition has a run of its own.
        for part in [&uhd[..1], &uhd[1..]] {
            let large = encode(part, false);
            let _other = encode(&full_hd, false);
            assert!(large.is_some() && encode(&full_hd, true).is_some());
        }
        let several = [(); 3].map(|()| encode(&full_hd, false));
        assert!(several.iter().all(Option::is_some));
    }

    #[tokio::test]
    async fn large_urgent_encoding_waits_for_only_one_in_the_background() {
        let (memory, cancel) = (EncodingMemory::new(16 << 20), CancellationToken::new());
        let encode = |is_urgent| Box::pin(memory.acquire(14, is_urgent, &cancel));
        let running = encode(false).await.unwrap();
        let (mut next, mut last, mut urgent) = (encode(false), encode(false), encode(true));
        for waiting in [&mut next, &mut last, &mut urgent] {
            assert!(waiting.now_or_never().is_none());
        }
        drop(running);
        let running = next.await.unwrap();
        assert!((&mut last).now_or_never().is_none());
        drop(running);
        assert!(urgent.now_or_never().is_some());
    }
}
