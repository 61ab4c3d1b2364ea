//! Unit tests of `library::videos::watch_positions`.

use jiff::Timestamp;
use serde_json::json;
use triton_api::VideoId;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{PositionRecord, RecordKey};
use web_svc::library::videos::watch_positions::{POSITIONS_MAX, Watched, surplus};

#[tokio::test]
async fn deleted_videos_are_forgotten_first() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let mut watched: Vec<VideoId> = (0..POSITIONS_MAX).map(|_| VideoId::generate()).collect();
    for ids in watched.chunks(100) {
        let put = |change: Change, id: &VideoId| change.put_imported(RecordKey::video(*id), Expect::Absent, &json!({}));
        journal.commit(ids.iter().try_fold(Change::new(), put).unwrap()).await.unwrap();
    }
    let oldest = watched[POSITIONS_MAX - 1];
    assert_eq!(surplus(&store, watched.clone(), POSITIONS_MAX - 1).await.unwrap(), [oldest]);
    assert_eq!(surplus(&store, watched[1..].to_vec(), POSITIONS_MAX - 1).await.unwrap(), []);
    watched[3] = VideoId::generate();
    assert_eq!(surplus(&store, watched.clone(), POSITIONS_MAX - 1).await.unwrap(), [watched[3]]);
}

#[test]
fn unfinished_videos_are_between_beginning_and_end() {
    let is_unfinished = |position_ms: u64, duration_ms: u64| {
        let video = json!({"v": 1, "id": VideoId::generate(), "title": "t", "description": "", "visibility": "public",
            "state": "ready", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
            "original": {"len_bytes": 1, "file_name": "f"}, "published": {"generation": 1, "width": 1, "height": 1,
            "duration_ms": duration_ms, "renditions": [], "poster": false, "storyboard": false}});
        let position = PositionRecord { v: 1, position_ms, watched_at: Timestamp::UNIX_EPOCH };
        Watched { video: serde_json::from_value(video).unwrap(), position }.is_unfinished()
    };
    let minutes = |minutes: u64| minutes * 60_000;
    assert!(!is_unfinished(1000, minutes(1)) && is_unfinished(3000, minutes(1)));
    assert!(is_unfinished(57_000, minutes(1)) && !is_unfinished(58_000, minutes(1)));
    assert!(is_unfinished(minutes(1), minutes(120)), "a minute of a film");
    assert!(!is_unfinished(minutes(115), minutes(120)));
}
