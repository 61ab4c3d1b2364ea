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
pub(super) struct Receiver {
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
    in_flight: VecDeque<AbortOnDropHandle<Result<(), RingError>>>,
}

impl Receiver {
    pub(super) fn new(ring: Ring, memory: PartMemory, id: VideoId) -> Self {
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
    pub(super) fn resume(self, parts: u64, tail: Bytes, is_video: bool) -> Self {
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
    pub(super) fn parts(&self) -> u64 {
        self.parts
    }

    /// The number of durable parts before the first gap.
    pub(super) fn durable_parts(&self) -> u64 {
        self.durable_parts
    }

    /// The number of bytes received, including those that do not fill a part yet.
    pub(super) fn received_bytes(&self) -> u64 {
        self.received_bytes
    }

    /// The bytes after the last complete part, with their memory permit.
    pub(super) fn into_rest(self) -> (Bytes, Option<PartPermit>) {
        (self.buffer.freeze(), self.permit)
    }

    /// Waits for a memory permit for the current part.
    pub(super) async fn acquire_memory(&mut self) -> Result<(), UploadError> {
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
    pub(super) async fn push(&mut self, mut chunk: Bytes) -> Result<(), UploadError> {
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
    pub(super) async fn send_rest(&mut self) -> Result<(), UploadError> {
        if !self.is_sniffed {
            self.sniff()?;
        }
        if self.buffer.is_empty() { Ok(()) } else { self.send_part().await }
    }

    /// Waits until all parts sent so far are durable.
    ///
    /// # Errors
    /// [`UploadError::MissingPart`] if an earlier part failed and that error was already returned.
    pub(super) async fn wait_until_durable(&mut self) -> Result<(), UploadError> {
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
    pub(super) async fn wait_for_part(&mut self) -> Result<(), UploadError> {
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tokio::sync::watch;
    use tokio_util::{sync::CancellationToken, task::TaskTracker};
    use triton_api::{
        BlobHash,
        rest::layout::{LayoutNode, LayoutRecord},
    };

    use super::*;
    use crate::ingest::uploads::part_memory::PERMIT_TIME_MIN;
    use triton_client::{Caller, NodeClient};
    use triton_ring::RingLimits;

    const PART: usize = 8 << 20;

    /// A ring of one node that already has different content under this part's key, so that
    /// writing exactly this part fails.
    async fn ring_without(
        id: VideoId,
        part: u64,
        dir: &std::path::Path,
        stop: &CancellationToken,
    ) -> (Ring, storage_svc::Running) {
        let config = storage_svc::Config::new(dir, "127.0.0.1:0".parse().unwrap());
        let node = storage_svc::serve(config, stop.clone()).await.unwrap();
        let url: triton_api::NodeUrl = format!("http://{}", node.address()).parse().unwrap();
        let caller = Caller::untraced(None).unwrap();
        let client = NodeClient::new(caller.clone(), url.clone());
        let member = LayoutNode::active(node.id(), url, "default", 100);
        let layout = LayoutRecord::settled(triton_placement::build::first(vec![member], 1).unwrap());
        client.put_layout(&layout).await.unwrap();
        let other = Bytes::from_static(b"other bytes");
        let key = VideoRecord::original_part(id, part);
        client.put(&key, BlobHash::of(&other), other, layout.write_epoch()).await.unwrap();
        let (_, layout) = watch::channel(Arc::new(layout));
        (Ring::new(caller, layout, RingLimits::default(), TaskTracker::new(), stop.clone()), node)
    }

    #[tokio::test]
    async fn parts_after_a_failed_part_do_not_count() {
        let (dir, stop, id) = (tempfile::tempdir().unwrap(), CancellationToken::new(), VideoId::generate());
        let _stop_at_the_end = stop.clone().drop_guard();
        let (ring, _node) = ring_without(id, 1, dir.path(), &stop).await;
        let mut receiver = Receiver::new(ring.clone(), PartMemory::for_parts(16), id).resume(0, Bytes::new(), false);
        // The first part is durable. The second, which will fail, and the third are written at the same time.
        receiver.push(vec![0; PART].into()).await.unwrap();
        receiver.wait_until_durable().await.unwrap();
        assert_eq!(receiver.durable_parts(), 1);
        receiver.push(vec![2; 2 * PART + 5].into()).await.unwrap();
        assert_eq!(receiver.in_flight.len(), 2);
        // The third part becomes durable before the result of the second is read.
        while !receiver.in_flight[1].is_finished() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        assert!(ring.head(&VideoRecord::original_part(id, 2)).await.is_ok());
        let error = receiver.wait_for_part().await.unwrap_err();
        assert!(matches!(error, UploadError::Ring(RingError::Exists { .. })), "{error}");
        for _ in 0..2 {
            assert!(matches!(receiver.wait_until_durable().await, Err(UploadError::MissingPart)));
            assert!(matches!(receiver.send_rest().await, Err(UploadError::MissingPart)));
        }
        assert_eq!((receiver.durable_parts(), receiver.parts()), (1, 3));
        let rest = VideoRecord::original_part(id, 3);
        assert!(ring.head(&rest).await.unwrap_err().is_absent(), "bytes were sent after the missing part");
    }

    /// There is memory for two parts. One upload continues while another one holds one of them.
    #[tokio::test]
    async fn uploads_wait_for_memory_and_lose_no_bytes() {
        let (dir, stop, ids) =
            (tempfile::tempdir().unwrap(), CancellationToken::new(), [VideoId::generate(), VideoId::generate()]);
        let _stop_at_the_end = stop.clone().drop_guard();
        let (ring, _node) = ring_without(VideoId::generate(), 0, dir.path(), &stop).await;
        let memory = PartMemory::for_parts(2);
        let [mut slow, mut fast] =
            ids.map(|id| Receiver::new(ring.clone(), memory.clone(), id).resume(0, Bytes::new(), false));
        slow.push(Bytes::from_static(b"first bytes")).await.unwrap();
        for _ in 0..4 {
            fast.push(vec![1; PART + 1].into()).await.unwrap();
        }
        assert_eq!((fast.parts(), memory.available()), (4, 0));
        fast.push(vec![1; PART - 4].into()).await.unwrap();
        let received = fast.received_bytes();
        assert_eq!((received, fast.parts()), (5 * PART as u64, 5));
        fast.wait_until_durable().await.unwrap();
        let _last = memory.acquire(Instant::now()).await.unwrap();
        let waits = tokio::time::timeout(Duration::from_millis(10), fast.push(vec![2; 10].into())).await.is_err();
        assert!(waits && fast.received_bytes() == received, "bytes without memory must not be received");
    }

    #[tokio::test]
    async fn slow_upload_releases_its_memory_and_keeps_its_bytes() {
        let (dir, stop, id) = (tempfile::tempdir().unwrap(), CancellationToken::new(), VideoId::generate());
        let _stop_at_the_end = stop.clone().drop_guard();
        let (ring, _node) = ring_without(VideoId::generate(), 0, dir.path(), &stop).await;
        let memory = PartMemory::for_parts(1);
        let mut slow = Receiver::new(ring, memory.clone(), id);
        slow.push(Bytes::from_static(b"slow")).await.unwrap();
        tokio::time::pause();
        tokio::time::advance(PERMIT_TIME_MIN + Duration::from_secs(1)).await;
        slow.push(Bytes::from_static(b"er")).await.unwrap();
        let mut waits = std::pin::pin!(memory.acquire(Instant::now() + PERMIT_TIMEOUT));
        assert!(futures_util::poll!(waits.as_mut()).is_pending());
        assert!(matches!(slow.push(Bytes::from_static(b" than others")).await, Err(UploadError::MemoryReclaimed)));
        let (rest, permit) = slow.into_rest();
        assert_eq!(rest, Bytes::from_static(b"slower"));
        drop(permit);
        waits.await.unwrap();
    }

    #[tokio::test]
    async fn bytes_after_the_last_part_hold_a_permit_until_they_are_stored() {
        let (dir, stop, id) = (tempfile::tempdir().unwrap(), CancellationToken::new(), VideoId::generate());
        let _stop_at_the_end = stop.clone().drop_guard();
        let (ring, _node) = ring_without(VideoId::generate(), 0, dir.path(), &stop).await;
        let memory = PartMemory::for_parts(1);
        let mut receiver = Receiver::new(ring, memory.clone(), id);
        receiver.acquire_memory().await.unwrap();
        let mut receiver = receiver.resume(0, Bytes::from_static(b"tail"), false);
        receiver.push(Bytes::from_static(b" and more")).await.unwrap();
        let (rest, permit) = receiver.into_rest();
        assert_eq!((rest, memory.available()), (Bytes::from_static(b"tail and more"), 0));
        drop(permit);
        assert_eq!(memory.available(), 1);
    }
}
