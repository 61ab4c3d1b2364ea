//! Accounts with real processes: who may see, play and change what.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(clippy::case_sensitive_file_extension_comparisons, reason = "the service writes its names in lower case")]

mod activity_list;
mod callers;
mod collections;
mod downloads;
mod event_streams;
mod fair_shares;
mod first_administrator;
mod groups;
mod limited_callers;
mod many_people;
mod moved_people;
mod older_services;
mod permissions;
mod restricted_videos;
mod sessions;
mod sharing;
mod signed_requests;
mod site_settings;
mod typed_text;
mod viewing;

use std::time::Duration;

use serde_json::Value;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, RecordKey, SqliteJournal},
    store::{Durability, Store},
};
use triton_testkit::WebService;

/// Time limit for a short clip to become ready on a busy machine.
const READY_DEADLINE: Duration = Duration::from_secs(240);

/// Restarts the service with a record that only another version would write.
async fn put_record(web: &mut WebService, key: RecordKey, value: Value) {
    web.process.kill();
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    SqliteJournal::new(store.clone()).commit(Change::new().put(key, Expect::Anything, &value).unwrap()).await.unwrap();
    store.close().await;
    web.restart().await;
}
