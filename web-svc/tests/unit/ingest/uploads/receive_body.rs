//! Unit tests of `ingest::uploads::receive_body`.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use tokio::{sync::watch, time::Instant};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{
    BlobHash, VideoId,
    rest::layout::{LayoutNode, LayoutRecord},
};
use triton_client::{Caller, NodeClient};
use triton_records::VideoRecord;
use triton_ring::{Ring, RingError, RingLimits};
use web_svc::ingest::uploads::{
    UploadError,
    part_memory::{PERMIT_TIME_MIN, PERMIT_TIMEOUT, PartMemory},
    receive_body::Receiver,
};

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
