//! Records with an unknown format, written by a newer web-svc. They are ignored and preserved.

use jiff::Timestamp;
use serde_json::{Value, json};
use triton_api::{Generation, VideoId, rest::video::VideoState};
use triton_metadata::{
    journal::{Change, Expect, Journal, SqliteJournal},
    store::{Durability, Store, VideoListing},
};
use triton_records::{RecordKey, TrashRecord, VideoRecord};

const FIRST: Generation = Generation::new(1);

fn video(id: VideoId, state: &str) -> Value {
    json!({"v": 1, "id": id, "title": "a title", "description": "", "visibility": "public", "state": state,
        "created_at": Timestamp::now(), "original": {"len_bytes": 1, "file_name": "f"}, "generation": 1})
}

fn job(id: VideoId, kind: &Value, state: &str) -> Value {
    json!({"v": 1, "video_id": id, "generation": 1, "kind": kind, "priority": 0, "cost_frames": 1, "state": state,
        "failures": 0, "leases": 0, "not_before": "2026-01-01T00:00:00Z", "progress": 0.0,
        "created_at": "2026-01-01T00:00:00Z"})
}

async fn put(journal: &dyn Journal, records: &[(RecordKey, Value)]) {
    let change = records
        .iter()
        .fold(Change::new(), |change, (key, value)| change.put_imported(key.clone(), Expect::Anything, value).unwrap());
    journal.commit(change).await.unwrap();
}

async fn listed(store: &Store) -> Vec<VideoId> {
    let listing = VideoListing { limit: 10, ..VideoListing::default() };
    store.videos(&listing).await.unwrap().into_iter().map(|(video, _)| video.id).collect()
}

async fn runnable(store: &Store) -> Vec<String> {
    let jobs = store.runnable_jobs(Timestamp::now(), i64::MIN..i64::MAX, &[], 10).await.unwrap();
    jobs.into_iter().map(|(_, job)| job.value.kind.to_string()).collect()
}

#[tokio::test]
async fn records_of_a_newer_version_are_ignored_and_preserved() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("catalog.db");
    let store = Store::open(&path, Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let (known, newer) = (VideoId::generate(), VideoId::generate());
    let chunk = json!({"name": "chunk", "index": 0});
    let known_job = RecordKey::job(known, FIRST, "chunk-00000");
    let newer_job = RecordKey::job(known, FIRST, "hologram-1");
    let hyphenated = RecordKey::job(known, FIRST, "finalize-extra");
    let orphan = RecordKey::job(newer, FIRST, "chunk-00000");
    let unknown_shape = (RecordKey::trash(newer, FIRST), json!(["v2"]));
    put(
        &journal,
        &[
            (RecordKey::video(newer).into(), video(newer, "future-state")),
            (RecordKey::video(known).into(), video(known, "processing")),
            (newer_job, job(known, &json!({"name": "hologram", "index": 1}), "waiting")),
            (hyphenated.clone(), job(known, &json!({"name": "hologram"}), "waiting")),
            (known_job.clone(), job(known, &chunk, "waiting")),
            (RecordKey::job(known, FIRST, "finalize"), job(known, &json!({"name": "finalize"}), "waiting")),
            (orphan.clone(), job(newer, &chunk, "done")),
            unknown_shape.clone(),
        ],
    )
    .await;

    assert_eq!(listed(&store).await, [known]);
    assert_eq!(store.videos_in_state(VideoState::Processing, 10).await.unwrap().len(), 1);
    assert_eq!(runnable(&store).await, ["chunk-00000"]);
    assert_eq!(store.jobs(None, 10).await.unwrap().len(), 3);
    assert!(store.list::<TrashRecord>("trash/", 10).await.unwrap().is_empty());
    assert!(store.get::<VideoRecord>(&RecordKey::video(newer)).await.is_err());
    // Jobs of unknown videos are not treated as orphans, and unknown jobs not as done.
    assert!(store.idle_jobs(Timestamp::now(), 10).await.unwrap().is_empty());
    put(&journal, &[(known_job, job(known, &chunk, "done"))]).await;
    assert_eq!(runnable(&store).await, Vec::<String>::new(), "published before an unknown job has finished");

    // A known video is no longer listed after a newer version has changed it.
    put(&journal, &[(RecordKey::video(known).into(), video(known, "future-state"))]).await;
    assert_eq!(listed(&store).await, []);
    let raw = store.get::<Value>(&RecordKey::video(known)).await.unwrap().unwrap().value;
    assert_eq!(raw["state"], "future-state");
    store.close().await;

    // After an update, the new version finds these records without further changes. Known formats simulate that here.
    let pool = sqlx::SqlitePool::connect(&format!("sqlite://{}", path.display())).await.unwrap();
    let last = json!({"name": "finalize-extra"});
    for (key, value) in
        [(RecordKey::video(newer).into(), video(newer, "ready")), (hyphenated.clone(), job(known, &last, "waiting"))]
    {
        let query = sqlx::query("UPDATE records SET value = ? WHERE key = ?").bind(value.to_string());
        query.bind(key.as_str()).execute(&pool).await.unwrap();
    }
    let kind = async |pool: &sqlx::SqlitePool| -> String {
        let query = sqlx::query_scalar("SELECT kind FROM jobs WHERE record_key = ?").bind(hyphenated.as_str());
        query.fetch_one(pool).await.unwrap()
    };
    assert_eq!(kind(&pool).await, "finalize-extra", "the kind was not derived from the key");
    // Simulates an old version that only knew names without hyphens.
    sqlx::query("UPDATE jobs SET kind = 'finalize'").execute(&pool).await.unwrap();
    pool.close().await;
    let store = Store::open(&path, Durability::Full).await.unwrap();
    assert_eq!(listed(&store).await, [newer]);
    store.close().await;
    let pool = sqlx::SqlitePool::connect(&format!("sqlite://{}", path.display())).await.unwrap();
    assert_eq!(kind(&pool).await, "finalize-extra");
}
