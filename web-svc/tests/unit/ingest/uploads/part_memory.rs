//! Unit tests of `ingest::uploads::part_memory`.

use std::{pin::pin, time::Duration};

use futures_util::poll;
use tokio::time::Instant;
use triton_http::ClientAddress;
use triton_records::PART_BYTES;
use web_svc::ingest::uploads::{
    UploadError,
    part_memory::{PERMIT_TIME_MIN, PERMIT_TIMEOUT, PartMemory, PartPermit},
};

fn client(number: u8) -> ClientAddress {
    ClientAddress::new([203, 0, 113, number].into())
}

async fn take(memory: &PartMemory) -> PartPermit {
    memory.acquire(Instant::now()).await.unwrap()
}

fn wait(memory: &PartMemory) -> impl Future<Output = Result<PartPermit, UploadError>> {
    memory.acquire(Instant::now() + PERMIT_TIMEOUT)
}

#[test]
fn part_memory_is_a_fraction_of_the_process_memory() {
    let parts = |gib: u64| PartMemory::for_process(gib << 30).available();
    assert_eq!([parts(0), parts(1), parts(8)], [16, 16, 128]);
}

#[tokio::test(start_paused = true)]
async fn one_slow_upload_releases_its_permit_for_each_waiting_one() {
    let memory = PartMemory::for_parts(2);
    let [mut slow, mut other] = [take(&memory).await, take(&memory).await];
    tokio::time::advance(PERMIT_TIME_MIN + Duration::from_secs(1)).await;
    assert!(!slow.must_release(0), "nobody waits");
    let mut waits = pin!(wait(&memory));
    assert!(poll!(waits.as_mut()).is_pending());
    assert!(!slow.must_release(1 << 20), "it fills fast enough");
    assert!(slow.must_release(0) && slow.must_release(0) && !other.must_release(0));
    drop(slow);
    let mut next = waits.await.unwrap();
    let mut waits = pin!(wait(&memory));
    assert!(poll!(waits.as_mut()).is_pending());
    assert!(!next.must_release(0), "the next one has time of its own");
    assert!(other.must_release(0));
    drop((next, other));
    drop(waits.await.unwrap());
    let state = memory.permits.state();
    assert_eq!((state.free, state.waiting.len(), state.reclaimed, state.held.len()), (2, 0, 0, 0));
}

#[tokio::test(start_paused = true)]
async fn client_with_many_permits_releases_some_and_others_are_served_first() {
    let memory = PartMemory::for_parts(4);
    let (many, few) = (memory.for_client(client(1)), memory.for_client(client(2)));
    let mut held = [take(&many).await, take(&many).await, take(&many).await, take(&many).await];
    tokio::time::advance(PERMIT_TIME_MIN + Duration::from_secs(1)).await;
    let fast = usize::try_from(PART_BYTES).unwrap() - 1;
    let [mut more, mut first, mut second] = [pin!(wait(&many)), pin!(wait(&few)), pin!(wait(&few))];
    assert!(poll!(more.as_mut()).is_pending());
    assert!(!held[0].must_release(fast), "it waits for itself");
    assert!(poll!(first.as_mut()).is_pending() && poll!(second.as_mut()).is_pending());
    assert!(held[0].must_release(fast));
    let [one, two, mut three, four] = held;
    drop(one);
    let _first = first.await.unwrap();
    drop(two);
    let _second = second.await.unwrap();
    assert!(poll!(more.as_mut()).is_pending());
    assert!(!three.must_release(fast), "both have the same now");
    drop((three, four));
    more.await.unwrap();
}

#[tokio::test]
async fn permit_for_a_dropped_upload_is_available_again() {
    let memory = PartMemory::for_parts(1);
    let held = take(&memory).await;
    let mut waits = Box::pin(wait(&memory));
    assert!(poll!(waits.as_mut()).is_pending());
    drop(held);
    assert_eq!(memory.available(), 0);
    drop(waits);
    assert_eq!(memory.available(), 1);
}
