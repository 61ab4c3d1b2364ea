use std::{
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use http::HeaderMap;
use jiff::Timestamp;
use triton_api::{VideoId, rest::cluster::Worker};
use triton_metadata::{
    journal::{Journal, Revision, SqliteJournal},
    membership::Membership,
    store::{Durability, Store},
};

use super::*;
use crate::{AccountsConfig, records::SessionKind};

/// Fails after the first change of a person, as if the process had died.
struct DiesAfterChange {
    journal: SqliteJournal,
    key: RecordKey,
    is_dead: AtomicBool,
}

impl Journal for DiesAfterChange {
    fn commit(&self, change: Change) -> Pin<Box<dyn Future<Output = Result<Revision, JournalError>> + Send + '_>> {
        let has_person = format!("{change:?}").contains(self.key.as_str());
        Box::pin(async move {
            if self.is_dead.fetch_or(has_person, Ordering::SeqCst) {
                return Err(JournalError::Deposed);
            }
            self.journal.commit(change).await
        })
    }

    fn obstacle(&self) -> Option<String> {
        None
    }
}

/// Accounts with one person, who has a record with this key. Nothing can be written after a change of the person.
async fn accounts(dir: &tempfile::TempDir, id: UserId, key: RecordKey, record: serde_json::Value) -> Accounts {
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let user = serde_json::json!({"v": 1, "id": id, "name": "anna", "display_name": "Anna", "role": "viewer",
        "created_at": Timestamp::now()});
    let change = Change::new().put(RecordKey::user(id), Expect::Absent, &user).unwrap();
    journal.commit(change.put(key, Expect::Absent, &record).unwrap()).await.unwrap();
    let journal = DiesAfterChange { journal, key: RecordKey::user(id), is_dead: AtomicBool::new(false) };
    let worker = Worker { started_at: Timestamp::now(), knows_accounts: true, ..Worker::default() };
    let config =
        AccountsConfig { secret: None, public_url: None, provider: None, local_address: None, sends_mail: false };
    Accounts::new(store, Arc::new(journal), Membership::alone(worker), config)
}

/// Signs a person in on a hundred devices.
async fn add_sessions(accounts: &Accounts, id: UserId) {
    let session = serde_json::json!({"v": 1, "user_id": id, "expires_at": Timestamp::MAX, "is_extended": true});
    let put = |change: Change, number: u32| {
        change.put(RecordKey::session(id, &number.to_string()), Expect::Absent, &session).unwrap()
    };
    accounts.journal().commit((0..100).fold(Change::new(), put)).await.unwrap();
}

async fn session_count(accounts: &Accounts, id: UserId) -> usize {
    accounts.store().list::<serde_json::Value>(&RecordKey::sessions_prefix(id), 200).await.unwrap().len()
}

#[tokio::test]
async fn nothing_remains_of_a_history_if_the_process_dies_after_deleting_the_person() {
    let (dir, id) = (tempfile::tempdir().unwrap(), UserId::generate());
    let key = RecordKey::position(id, VideoId::generate());
    let position = serde_json::json!({"v": 1, "position_ms": 1, "watched_at": Timestamp::now()});
    let accounts = accounts(&dir, id, key.clone(), position).await;
    delete(&accounts, id).await.ok();
    assert!(find(&accounts, id).await.unwrap().is_none());
    assert!(accounts.store().get::<PositionRecord>(&key).await.unwrap().is_none());
}

#[tokio::test]
async fn no_session_survives_a_new_password_if_the_process_dies_after_storing_it() {
    let (dir, id) = (tempfile::tempdir().unwrap(), UserId::generate());
    let key = RecordKey::session(id, "hash");
    let accounts = accounts(&dir, id, key, serde_json::json!({"expires_at": Timestamp::MAX})).await;
    add_sessions(&accounts, id).await;
    let patch = UserPatch { password: Some("another password".to_owned()), ..UserPatch::default() };
    edit(&accounts, id, patch).await.ok();
    assert!(find(&accounts, id).await.unwrap().unwrap().value.password_hash.is_some());
    assert_eq!(session_count(&accounts, id).await, 0);
}

#[tokio::test]
async fn many_people_can_use_the_same_account_at_once() {
    let (dir, id) = (tempfile::tempdir().unwrap(), UserId::generate());
    let key = RecordKey::session(id, "hash");
    let accounts = accounts(&dir, id, key, serde_json::json!({"expires_at": Timestamp::MAX})).await;
    add_sessions(&accounts, id).await;
    let user = find(&accounts, id).await.unwrap().unwrap().value;
    accounts.begin_session(&user, SessionKind::Password, &HeaderMap::new()).await.unwrap();
    assert_eq!(session_count(&accounts, id).await, 102);
}
