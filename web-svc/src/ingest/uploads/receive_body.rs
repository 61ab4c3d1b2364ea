//! Receives a body: cuts it into parts and writes each to the ring while the next one arrives.

use std::{collections::VecDeque, future::Future, time::Duration};

use bytes::{Bytes, BytesMut};
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;
use tracing::Instrument as _;
use triton_api::VideoId;
pub(crate) use triton_media::{SNIFF_BYTES, sniff};
use triton_records::{PART_BYTES, VideoRecord};
use triton_ring::{Ring, RingError};

use super::{
    UploadError,
    part_memory::{PERMIT_TIMEOUT, PartMemory, PartPermit},
};

/// The longest time without data from a sender. It must be shorter than the timeout in `triton_http::server::layers`, which
/// ends a body without an explanation.
pub(super) const SENDER_IDLE_MAX: Duration = Duration::from_secs(25);
/// Parts being written to the ring while the next one arrives. Together with that one, they bound an upload's memory.
pub(super) const PARTS_IN_FLIGHT: usize = 2;

/// Cuts one original into parts and writes them to the ring.
pub struct Receiver {
    ring: Ring,
    memory: PartMemory,
    id: VideoId,
    buffer: BytesMut,
    /// The memory permit for the buffer.
    permit: Option<PartPermit>,
    is_sniffed: bool,
    received_bytes: u64,
    parts: u64,
    durable_parts: u64,
    /// A part was not written. Later parts do not count any more, and no further parts are sent.
    has_gap: bool,
    pub in_flight: VecDeque<AbortOnDropHandle<Result<(), RingError>>>,
}

impl Receiver {
    pub fn new(ring: Ring, memory: PartMemory, id: VideoId) -> Self {
        Self {
            ring,
            memory,
            id,
            buffer: BytesMut::new(),
            permit: None,
            is_sniffed: false,
            received_bytes: 0,
            parts: 0,
            durable_parts: 0,
            has_gap: false,
            in_flight: VecDeque::new(),
        }
    }

    /// Continues an original whose first `parts` parts are durable and are followed by the bytes of `tail`. Checks
    /// the beginning of a video unless that was done when it arrived. Call [`Self::acquire_memory`] first, so that the
    /// tail has its memory permit.
    #[must_use]
    pub fn resume(self, parts: u64, tail: Bytes, is_video: bool) -> Self {
        let received_bytes = parts * PART_BYTES + tail.len() as u64;
        Self {
            // A partial upload is deleted as soon as it is joined with the others.
            ring: if is_video { self.ring } else { self.ring.for_temporary_blobs() },
            buffer: BytesMut::from(tail),
            is_sniffed: !is_video || received_bytes >= SNIFF_BYTES as u64,
            received_bytes,
            parts,
            durable_parts: parts,
            ..self
        }
    }

    /// The number of parts begun so far. All of them must be deleted if the upload fails.
    pub fn parts(&self) -> u64 {
        self.parts
    }

    /// The number of durable parts before the first gap.
    pub fn durable_parts(&self) -> u64 {
        self.durable_parts
    }

    /// The number of bytes received, including those that do not fill a part yet.
    pub fn received_bytes(&self) -> u64 {
        self.received_bytes
    }

    /// The bytes after the last complete part, with their memory permit.
    pub fn into_rest(self) -> (Bytes, Option<PartPermit>) {
        (self.buffer.freeze(), self.permit)
    }

    /// Waits for a memory permit for the current part.
    pub async fn acquire_memory(&mut self) -> Result<(), UploadError> {
        self.acquire_memory_until(Instant::now() + PERMIT_TIMEOUT).await
    }

    async fn acquire_memory_until(&mut self, deadline: Instant) -> Result<(), UploadError> {
        if self.permit.is_none() {
            self.permit = Some(self.memory.acquire(deadline).await?);
        }
        Ok(())
    }

    /// Adds the next bytes. Waits while too many parts are being written, by this upload or by all of them. The caller
    /// has to check the size of the upload.
    ///
    /// # Errors
    /// [`UploadError::MemoryReclaimed`] if another upload needs the memory. The bytes are not added then.
    pub async fn push(&mut self, mut chunk: Bytes) -> Result<(), UploadError> {
        let filled_bytes = self.buffer.len();
        if self.permit.as_mut().is_some_and(|permit| permit.must_release(filled_bytes)) {
            return Err(UploadError::MemoryReclaimed);
        }
        // The HTTP layer's body timeout can also run while a part is being written.
        let deadline = Instant::now() + PERMIT_TIMEOUT;
        while !chunk.is_empty() {
            self.acquire_memory_until(deadline).await?;
            let missing = usize::try_from(PART_BYTES).unwrap_or(usize::MAX) - self.buffer.len();
            let piece = chunk.split_to(missing.min(chunk.len()));
            self.buffer.extend_from_slice(&piece);
            self.received_bytes += piece.len() as u64;
            if !self.is_sniffed && self.buffer.len() >= SNIFF_BYTES {
                self.sniff()?;
            }
            if self.buffer.len() as u64 == PART_BYTES {
                self.send_part().await?;
            }
        }
        Ok(())
    }

    /// Waits until everything is durable and returns the number of bytes.
    pub(super) async fn finish(mut self) -> Result<u64, UploadError> {
        self.send_rest().await?;
        self.wait_until_durable().await?;
        Ok(self.received_bytes)
    }

    /// Writes the remaining bytes as the last, shorter part.
    pub async fn send_rest(&mut self) -> Result<(), UploadError> {
        if !self.is_sniffed {
            self.sniff()?;
        }
        if self.buffer.is_empty() { Ok(()) } else { self.send_part().await }
    }

    /// Waits until all parts sent so far are durable.
    ///
    /// # Errors
    /// [`UploadError::MissingPart`] if an earlier part failed and that error was already returned.
    pub async fn wait_until_durable(&mut self) -> Result<(), UploadError> {
        while !self.in_flight.is_empty() {
            self.wait_for_part().await?;
        }
        if self.has_gap { Err(UploadError::MissingPart) } else { Ok(()) }
    }

    /// Refuses files that are not videos before most of their bytes arrive.
    fn sniff(&mut self) -> Result<(), UploadError> {
        self.is_sniffed = true;
        let head = self.buffer.get(..SNIFF_BYTES).unwrap_or(&self.buffer);
        sniff(head).map_err(triton_media::PipelineError::from)?;
        Ok(())
    }

    async fn send_part(&mut self) -> Result<(), UploadError> {
        if self.in_flight.len() >= PARTS_IN_FLIGHT {
            self.wait_for_part().await?;
        }
        if self.has_gap {
            return Err(UploadError::MissingPart);
        }
        let (ring, key) = (self.ring.clone(), VideoRecord::original_part(self.id, self.parts));
        let (content, permit) = (std::mem::take(&mut self.buffer).freeze(), self.permit.take());
        self.parts += 1;
        let write = async move {
            let written = ring.put(&key, content).await.map(drop);
            drop(permit);
            written
        };
        self.in_flight.push_back(AbortOnDropHandle::new(tokio::spawn(write.in_current_span())));
        Ok(())
    }

    /// Waits until the oldest unfinished part is durable, or forever if there is none. If the part fails, the parts
    /// after it are cancelled, because their bytes can no longer be confirmed to the client.
    ///
    /// # Cancel safety
    /// May be dropped: the part continues to be written.
    pub async fn wait_for_part(&mut self) -> Result<(), UploadError> {
        let Some(oldest) = self.in_flight.front_mut() else { return std::future::pending().await };
        let joined = oldest.await;
        self.in_flight.pop_front();
        let written = joined.map_err(UploadError::Panicked).and_then(|written| Ok(written?));
        if written.is_ok() {
            self.durable_parts += 1;
        } else {
            self.has_gap = true;
            self.in_flight.clear();
        }
        written
    }
}

/// Waits for the sender, for at most [`SENDER_IDLE_MAX`].
pub(super) async fn with_idle_timeout<T>(arrival: impl Future<Output = T>) -> Result<T, UploadError> {
    let silent = |_| UploadError::SenderIdle { seconds: SENDER_IDLE_MAX.as_secs() };
    tokio::time::timeout(SENDER_IDLE_MAX, arrival).await.map_err(silent)
}
