//! Unit tests of `ingest::uploads::tus::claim`.

use futures_util::{FutureExt as _, future::BoxFuture};
use serde_json::json;
use triton_api::VideoId;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, Revision, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{RecordKey, UploadRecord};
use web_svc::ingest::uploads::tus::{
    claim::{put, put_claimed},
    error::TusError,
};

/// Commits every change, but does not wait until it arrives.
struct LaggingJournal(SqliteJournal);

impl Journal for LaggingJournal {
    fn commit(&self, change: Change) -> BoxFuture<'_, Result<Revision, JournalError>> {
        async move { Err(JournalError::Lagging { revision: self.0.commit(change).await? }) }.boxed()
    }

    fn obstacle(&self) -> Option<String> {
        None
    }
}

#[tokio::test]
async fn claim_lasts_after_a_commit_without_an_answer_until_another_request_claims_the_upload() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let (id, time) = (VideoId::generate(), "2026-01-02T03:04:05Z");
    let record = json!({"v": 1, "id": id, "kind": "single", "state": "open", "len_bytes": 100, "offset_bytes": 0,
        "token": 1, "touched_at": time, "expires_at": time});
    let mut record: UploadRecord = serde_json::from_value(record).unwrap();
    let created = Change::new().put(RecordKey::upload(id), Expect::Absent, &record).unwrap();
    let claimed = journal.commit(created).await.unwrap();

    record.offset_bytes = 10;
    let lagging = LaggingJournal(journal.clone());
    put_claimed(&store, &lagging, &record, claimed).await.unwrap_err();
    record.offset_bytes = 20;
    let committed = put_claimed(&store, &journal, &record, claimed).await.unwrap();
    let stored = store.get::<UploadRecord>(&RecordKey::upload(id)).await.unwrap().unwrap();
    assert_eq!((stored.value.offset_bytes, stored.revision), (20, committed));

    let other = UploadRecord { token: 2, ..record.clone() };
    put(&journal, &other, committed).await.unwrap();
    let superseded = put_claimed(&store, &journal, &record, committed).await;
    assert!(matches!(superseded, Err(TusError::Superseded)), "{superseded:?}");
}
