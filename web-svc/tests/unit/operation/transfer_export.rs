//! Unit tests of `operation::transfer::export`.

use bytes::BytesMut;
use serde_json::json;
use tokio::sync::mpsc;
use triton_api::{
    Generation, NodeId, VideoId,
    metadata::{ExportQuery, Writer},
    rest::layout::{LayoutNode, LayoutRecord},
};
use triton_metadata::{
    journal::{Change, Expect, Journal, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::RecordKey;
use web_svc::operation::transfer::{
    error::ExportError,
    export::{CHUNKS_WAITING, Content, Exporter, header},
};

const EXPORT: Content = Content::Export(ExportQuery { people: false, positions: false });

fn layout() -> LayoutRecord {
    let url = "http://127.0.0.1:8090".parse().unwrap();
    let node = LayoutNode::active(NodeId::generate(), url, "default".to_owned(), 100);
    LayoutRecord::settled(triton_placement::build::first(vec![node], 3).unwrap())
}

async fn installation() -> (tempfile::TempDir, Store, SqliteJournal) {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let change = Change::new().put(RecordKey::layout(), Expect::Absent, &layout()).unwrap();
    let change = change.put(RecordKey::worker("a"), Expect::Absent, &json!({})).unwrap();
    journal.commit(change).await.unwrap();
    (dir, store, journal)
}

async fn put(journal: &SqliteJournal, key: RecordKey) {
    journal.commit(Change::new().put(key, Expect::Absent, &json!({"v": 1})).unwrap()).await.unwrap();
}

#[test]
fn only_the_export_for_an_earlier_release_omits_newer_kinds_of_jobs() {
    let job = |name| RecordKey::job(VideoId::generate(), Generation::new(1), name);
    assert!(Content::ForEarlierRelease.omits(&job("speech-1-00000"), "{}"));
    assert!(Content::ForEarlierRelease.omits(&job("slides-1-00000"), "{}"));
    assert!(!Content::ForEarlierRelease.omits(&job("poster"), "{}") && !EXPORT.omits(&job("speech-1-00000"), "{}"));
}

#[tokio::test]
async fn export_is_refused_during_a_migration() {
    let (_dir, store, journal) = installation().await;
    let mut before = store.snapshot().await.unwrap();
    put(&journal, RecordKey::migration()).await;
    let refused = header(&mut store.snapshot().await.unwrap(), EXPORT, store.now()).await;
    assert!(matches!(refused, Err(ExportError::Migrating)), "{refused:?}");
    assert_eq!(
        header(&mut before, EXPORT, store.now()).await.unwrap().revision,
        1,
        "this snapshot was taken before the migration"
    );
}

#[tokio::test]
async fn export_has_no_later_changes_and_no_nodes_or_processes() {
    let (_dir, store, journal) = installation().await;
    let id = VideoId::generate();
    let keys = [1, 2].map(|number| RecordKey::plan(id, Generation::new(number)));
    let trash = RecordKey::trash(id, Generation::new(1));
    put(&journal, trash.clone()).await;
    put(&journal, keys[0].clone()).await;
    let snapshot = store.snapshot().await.unwrap();
    put(&journal, keys[1].clone()).await;

    let (sender, mut chunks) = mpsc::channel(CHUNKS_WAITING);
    let exporter = Exporter { sender, writer: Writer::default(), buffer: BytesMut::new(), content: EXPORT };
    exporter.all(snapshot).await.unwrap();
    let text = String::from_utf8(chunks.recv().await.unwrap().unwrap().to_vec()).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines.len(), 3, "{text}");
    assert!(lines[0].contains(keys[0].as_str()) && lines[1].contains(trash.as_str()), "{text}");
    assert!(lines[2].contains("\"records\":2"), "{text}");
}
