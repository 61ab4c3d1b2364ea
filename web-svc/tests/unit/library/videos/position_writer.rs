//! Unit tests of `library::videos::watch_positions::position_writer`.

use std::sync::Arc;

use futures_util::future::join_all;
use tokio_util::task::TaskTracker;
use triton_api::{UserId, VideoId};
use triton_metadata::{
    journal::SqliteJournal,
    store::{Durability, Store},
};
use triton_records::PositionRecord;
use web_svc::library::videos::watch_positions::position_writer::{NewPosition, PositionWriter};

async fn open(dir: &tempfile::TempDir) -> Store {
    Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap()
}

/// Saves the positions 0, 1 and so on at once. Returns the number of acknowledged ones.
async fn save(store: &Store, person: UserId, videos: &[VideoId]) -> usize {
    let writer = PositionWriter::new(store.clone(), Arc::new(SqliteJournal::new(store.clone())));
    let tasks = TaskTracker::new();
    let saves = videos.iter().zip(0..).map(|(&video, position_ms)| {
        let position = PositionRecord { v: 1, position_ms, watched_at: jiff::Timestamp::now() };
        writer.save(&tasks, NewPosition { person, video, position })
    });
    join_all(saves).await.into_iter().flatten().count()
}

#[tokio::test]
async fn hundred_positions_need_two_commits() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir).await;
    let videos: Vec<_> = (0..100).map(|_| VideoId::generate()).collect();
    assert_eq!(save(&store, UserId::LOCAL, &videos).await, 100);
    assert_eq!(store.unpacked_positions(UserId::LOCAL, 200).await.unwrap().len(), 100);
    assert_eq!(store.revision().await.unwrap().get(), 2);
}

#[tokio::test]
async fn last_position_in_a_batch_wins() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir).await;
    assert_eq!(save(&store, UserId::LOCAL, &[VideoId::generate(); 3]).await, 3);
    assert_eq!(store.unpacked_positions(UserId::LOCAL, 9).await.unwrap()[0].1.value.position_ms, 2);
}

#[tokio::test]
async fn failed_batch_is_not_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir).await;
    store.close().await;
    assert_eq!(save(&store, UserId::LOCAL, &[VideoId::generate(); 3]).await, 0);
}

#[tokio::test]
async fn removed_person_gets_no_record() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir).await;
    save(&store, UserId::generate(), &[VideoId::generate()]).await;
    assert_eq!(store.revision().await.unwrap().get(), 0);
}
