//! Unit tests of `library::playback::original_server`.

use std::time::Duration;

use bytes::Bytes;
use futures_util::{FutureExt as _, StreamExt as _, stream};
use triton_media::Source;
use triton_ring::RingError;
use web_svc::library::playback::original_server::mark_broken_on_error;

const SHORT: Duration = Duration::from_millis(50);

fn source() -> Source {
    Source::new("http://127.0.0.1:1/x".parse().unwrap()).unwrap()
}

fn pieces(count: usize) -> impl Iterator<Item = Result<Bytes, RingError>> {
    (0..count).map(|_| Ok(Bytes::from_static(b"piece")))
}

fn unavailable() -> RingError {
    let key = "v/a".parse().unwrap();
    RingError::Unavailable { operation: "read", key, detail: "no answer".to_owned() }
}

#[tokio::test]
async fn source_is_marked_broken_before_its_reader_sees_the_error() {
    let source = source();
    let bytes = stream::iter(pieces(1).chain([Err(unavailable())]).chain(pieces(1)));
    let mut bytes = std::pin::pin!(mark_broken_on_error(bytes, 10, source.clone(), SHORT));
    assert!(bytes.next().await.unwrap().is_ok());
    assert!(!source.is_broken());
    assert!(bytes.next().await.unwrap().is_err());
    assert!(source.is_broken() && source.is_away());
    assert!(bytes.next().await.is_none());
}

#[tokio::test]
async fn silent_source_is_marked_broken_but_an_idle_one_is_not() {
    let source = source();
    let bytes = stream::iter(pieces(2)).chain(stream::pending());
    let mut bytes = std::pin::pin!(mark_broken_on_error(bytes, 10, source.clone(), SHORT));
    assert!(bytes.next().await.unwrap().is_ok());
    tokio::time::sleep(SHORT * 3).await;
    assert!(bytes.next().await.unwrap().is_ok());
    assert!(!source.is_broken());
    assert!(bytes.next().await.unwrap().is_err());
    assert!(source.is_broken());
}

#[tokio::test]
async fn incomplete_source_is_marked_broken_but_not_unavailable() {
    let source = source();
    let results: Vec<_> = mark_broken_on_error(stream::iter(pieces(1)), 6, source.clone(), SHORT).collect().await;
    assert!(results.len() == 2 && results[1].is_err());
    assert!(source.is_broken() && !source.is_away());
}

#[tokio::test]
async fn complete_source_and_one_with_a_disconnected_reader_are_not_marked_broken() {
    let source = source();
    assert_eq!(mark_broken_on_error(stream::iter(pieces(2)), 10, source.clone(), SHORT).count().await, 2);
    let mut bytes =
        Box::pin(mark_broken_on_error(stream::pending::<Result<Bytes, RingError>>(), 10, source.clone(), SHORT));
    assert!(bytes.next().now_or_never().is_none());
    drop(bytes);
    assert!(!source.is_broken());
}
