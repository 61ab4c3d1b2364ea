//! Tests the server from which ffmpeg reads original files.

use tokio_util::sync::CancellationToken;
use triton_api::VideoId;
use triton_records::VideoRecord;
use triton_testkit::Fault;
use web_svc::library::playback::original_server::{OpenSource, Sources};

use crate::support::ring_fixture::{Cluster, MIB, content};

async fn read(source: &OpenSource) -> reqwest::Result<usize> {
    let answer = reqwest::get(source.source().url().clone()).await.unwrap();
    answer.bytes().await.map(|bytes| bytes.len())
}

#[tokio::test]
async fn source_is_marked_broken_if_the_ring_cannot_read_its_original_completely() {
    let cluster = Cluster::start(1, 1).await;
    let id = VideoId::generate();
    cluster.put_everywhere(&VideoRecord::original_part(id, 0), &content(1, 2 * MIB)).await;
    let (sources, listener) = Sources::bind(cluster.ring.clone()).await.unwrap();
    let stop = CancellationToken::new();
    tokio::spawn(sources.clone().serve(listener, stop.clone()));
    let _stop = stop.drop_guard();
    let source = sources.open(id, 2 * MIB as u64);
    assert_eq!(read(&source).await.unwrap(), 2 * MIB);
    assert!(!source.source().is_broken());
    cluster.nodes[0].proxy.fault(Fault::CutAfter(700_000));
    read(&source).await.unwrap_err();
    assert!(source.source().is_broken() && source.source().is_away());
    assert!(!sources.open(id, 2 * MIB as u64).source().is_broken());
}

#[tokio::test]
async fn reader_that_stops_early_fetches_little_from_the_node() {
    let cluster = Cluster::start(1, 1).await;
    let id = VideoId::generate();
    cluster.put_everywhere(&VideoRecord::original_part(id, 0), &content(1, 8 * MIB)).await;
    let (sources, listener) = Sources::bind(cluster.ring.clone()).await.unwrap();
    let stop = CancellationToken::new();
    tokio::spawn(sources.clone().serve(listener, stop.clone()));
    let _stop = stop.drop_guard();
    let source = sources.open(id, 8 * MIB as u64);
    let mut answer = reqwest::get(source.source().url().clone()).await.unwrap();
    answer.chunk().await.unwrap().unwrap();
    // All buffers fill in this time.
    tokio::time::sleep(std::time::Duration::from_millis(500)).await;
    let fetched = cluster.nodes[0].proxy.answer_bytes();
    assert!(fetched < 2 * MIB as u64, "{fetched} bytes");
}
