//! The workloads during which a crash is simulated.

use std::collections::BTreeSet;

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use rustix::io::Errno;
use triton_api::{
    BlobHash, BlobKey, Epoch,
    rest::{layout::LayoutRecord, storage::Tombstone},
};

use super::{
    super::{
        fences::{layouts, record},
        key,
        scripted::{Call, FaultKind, Scripted},
    },
    Context, KeyState, Outcome, Progress, assert_guarantees_hold, crash_everywhere,
};
use crate::store::{Store, StoreError, WriteConditions, disk::data_dir};

/// Number of random workloads per run.
const SEEDS: u64 = 4;

/// Derives a key's content from its name, so that every key has its own.
pub(super) fn content_of(key: &BlobKey) -> Vec<u8> {
    let seed = u64::from(crc32fast::hash(key.as_str().as_bytes()));
    let len = if key.as_str().starts_with("large") { 70_000 } else { 300 };
    triton_testkit::content(seed, len).to_vec()
}

fn put(context: &Context, store: &Store, text: &str) {
    let key = key(text);
    let content = content_of(&key);
    context.report(Progress::Begun(key.clone()));
    let conditions = WriteConditions { hash: Some(BlobHash::of(&content)), ..WriteConditions::default() };
    let mut incoming = store.begin_write(&key, conditions).unwrap();
    let half = content.len() / 2;
    incoming.append(&[content[..half].to_vec().into()]).unwrap();
    incoming.append(&[content[half..].to_vec().into()]).unwrap();
    incoming.commit().unwrap();
    context.report(Progress::Key(key, KeyState::Stored));
}

/// A write that fails before it has synced the names that it creates.
fn put_without_sync(context: &Context, store: &Store, text: &str) {
    let content = content_of(&key(text));
    context.report(Progress::Begun(key(text)));
    let mut incoming = store.begin_write(&key(text), WriteConditions::default()).unwrap();
    incoming.append(&[content.into()]).unwrap();
    assert!(incoming.commit().is_err());
}

fn delete(context: &Context, store: &Store, text: &str) {
    context.report(Progress::Key(key(text), KeyState::BeingRemoved));
    store.delete(&key(text), None, None).unwrap();
    context.report(Progress::Key(key(text), KeyState::Deleted));
}

/// Keys that belong to one partition.
fn keys_of_one_partition(count: usize) -> Vec<String> {
    let partition = triton_placement::partition_of(&key("n/0"));
    let all = (0..).map(|number| format!("n/{number}"));
    all.filter(|text| triton_placement::partition_of(&key(text)) == partition).take(count).collect()
}

fn puts(context: &Context) {
    let store = context.open();
    put(context, &store, "a");
    put(context, &store, "large/b");
    // The same content is acknowledged a second time.
    put(context, &store, "a");
}

fn deletes(context: &Context) {
    let store = context.open();
    put(context, &store, "a");
    delete(context, &store, "a");
    assert!(matches!(store.begin_write(&key("a"), WriteConditions::default()), Err(StoreError::KeyWasDeleted(_))));
    // Deletes of an unknown key and of a deleted key succeed.
    delete(context, &store, "never");
    delete(context, &store, "a");
}

/// Writers of one partition share the syncs of its directory, while other partitions are synced in parallel.
fn concurrent_puts(context: &Context) {
    let store = context.open();
    let mut texts = keys_of_one_partition(3);
    texts.push("a".to_owned());
    std::thread::scope(|scope| {
        for text in &texts {
            scope.spawn(|| put(context, &store, text));
        }
    });
    delete(context, &store, &texts[0]);
}

/// The process is killed before the directory of a new name is synced. The next process finds and confirms the name.
fn kill_before_sync(context: &Context) {
    let store = context.open();
    put(context, &store, "a");
    // The file is renamed, but its directory is not synced, as if the process had been killed at that moment.
    context.files.fault_always(Call::SyncDir, "blobs/", FaultKind::Error(Errno::IO));
    put_without_sync(context, &store, "b");
    drop(store);
    assert!(context.files.remove_faults() > 0);
    let store = context.open();
    // Other nodes may delete their copies because of this answer.
    store.head(&key("b")).unwrap();
    context.report(Progress::Key(key("b"), KeyState::Stored));
    put(context, &store, "c");
}

/// The first writer of a blob leaves the names in `dir` unsynced, because it cannot open the directory. Then another
/// request confirms the blob.
fn confirm_unsynced(context: &Context, dir: &str, confirm: fn(&Context, &Store)) {
    let store = context.open();
    context.files.fault(Call::Open, dir, 0, 1, FaultKind::Error(Errno::MFILE));
    put_without_sync(context, &store, "a");
    assert_eq!(context.files.remove_faults(), 1);
    confirm(context, &store);
    context.report(Progress::Key(key("a"), KeyState::Stored));
}

/// A pull consists of a put and a delete with an epoch, followed by a sync of the names. Then the partition is
/// released.
fn pull_and_release(context: &Context) {
    let store = context.open();
    let partition = triton_placement::partition_of(&key("a"));
    put(context, &store, "a");
    store.sync_partition(partition).unwrap();
    context.report(Progress::Key(key("gone"), KeyState::BeingRemoved));
    store.delete(&key("gone"), Some(BlobHash::of(b"x")), Some(Epoch::new(1))).unwrap();
    context.report(Progress::Key(key("gone"), KeyState::Deleted));
    context.report(Progress::Key(key("a"), KeyState::BeingRemoved));
    store.release(&key("a"), None, |_| true).unwrap();
    store.finish_release(partition).unwrap();
    put(context, &store, "a");
}

/// Pulled blobs share their syncs, and so do adopted deletes.
fn batches(context: &Context) {
    let store = context.open();
    let keys: Vec<BlobKey> = keys_of_one_partition(4).iter().map(|text| key(text)).collect();
    let report = |state| keys.iter().for_each(|key| context.report(Progress::Key(key.clone(), state)));
    let seal = |key| {
        let mut incoming = store.begin_write(key, WriteConditions::default()).unwrap();
        incoming.append(&[content_of(key).into()]).unwrap();
        incoming.seal().unwrap()
    };
    report(KeyState::Begun);
    assert!(store.commit_all(keys.iter().map(seal).collect()).unwrap().iter().all(Result::is_ok));
    report(KeyState::Stored);
    report(KeyState::BeingRemoved);
    let delete = |key: &BlobKey| Tombstone { key: key.clone(), hash: BlobHash::of(b"x"), age_ms: 0 };
    store.adopt_deletes(&keys.iter().map(delete).collect::<Vec<_>>(), None).unwrap();
    report(KeyState::Deleted);
}

/// The index grows, names a blob that is not durable, becomes outdated, and is compacted.
fn index_changes(context: &Context) {
    let store = context.open();
    let texts = keys_of_one_partition(3);
    put(context, &store, &texts[0]);
    put(context, &store, &texts[1]);
    store.save_index(1);
    context.files.fault(Call::Open, "blobs/", 0, 1, FaultKind::Error(Errno::MFILE));
    put_without_sync(context, &store, &texts[2]);
    store.save_index(1);
    delete(context, &store, &texts[0]);
    delete(context, &store, &texts[1]);
    store.save_index(1);
    assert_eq!(context.files.remove_faults(), 1);
    assert_eq!(context.files.count(Call::Replace, "index/", || store.digests()), 1);
}

/// A copy is damaged, moved to quarantine and written again.
fn quarantine_and_rewrite(context: &Context) {
    let store = context.open();
    put(context, &store, "a");
    let path = data_dir::key_path(data_dir::BLOBS, triton_placement::partition_of(&key("a")), &key("a"));
    context.report(Progress::Key(key("a"), KeyState::Damaged));
    context.files.fault(Call::Read, "blobs/", 0, 2, FaultKind::Flip(5));
    let damaged = store.open_blob(&key("a")).and_then(|blob| blob.read(&(0..300)));
    assert!(matches!(damaged, Err(StoreError::Corrupt { .. })));
    assert!(!context.root.path().join(path).exists());
    put(context, &store, "a");
}

fn layout_changes(context: &Context) {
    let store = context.open();
    let [first, second, _] = layouts();
    let records = [record(&first, None), record(&first, Some(&second)), LayoutRecord::settled(second)];
    for record in records {
        context.report(Progress::LayoutBegun(Box::new(record.clone())));
        store.learn_layout(record).unwrap();
        context.report(Progress::LayoutsLearned);
    }
}

/// A random sequence of puts, deletes and restarts.
fn random_operations(context: &Context, seed: u64) {
    let mut random = StdRng::seed_from_u64(seed);
    let texts = [&keys_of_one_partition(2)[..], &["a".to_owned(), "large/b".to_owned()]].concat();
    let mut deleted = BTreeSet::new();
    let mut store = context.open();
    for _ in 0..12 {
        let text = &texts[random.random_range(0..texts.len())];
        match random.random_range(0..6) {
            0 => {
                drop(store);
                store = context.open();
            }
            1 => {
                delete(context, &store, text);
                deleted.insert(text);
            }
            _ if deleted.contains(text) => {
                assert!(matches!(
                    store.begin_write(&key(text), WriteConditions::default()),
                    Err(StoreError::KeyWasDeleted(_))
                ));
            }
            _ => put(context, &store, text),
        }
    }
}

#[test]
fn random_workloads_survive_a_power_failure_at_any_point() {
    for seed in 1..=SEEDS {
        assert_guarantees_hold(&format!("random operations {seed}"), 8, |context| random_operations(context, seed));
    }
}

#[test]
fn acknowledged_blob_survives_a_power_failure_at_any_point() {
    assert_guarantees_hold("puts", 1024, puts);
}

#[test]
fn acknowledged_delete_survives_a_power_failure_at_any_point() {
    assert_guarantees_hold("deletes", 1024, deletes);
}

#[test]
fn writers_that_share_syncs_have_the_same_guarantees() {
    assert_guarantees_hold("concurrent puts", 16, concurrent_puts);
}

#[test]
fn writers_that_share_syncs_survive_every_state() {
    assert_guarantees_hold("concurrent puts", 1024, concurrent_puts);
}

#[test]
fn confirmed_blob_of_a_killed_process_is_durable() {
    assert_guarantees_hold("killed before a sync", 1024, kill_before_sync);
}

#[test]
fn confirmed_blob_is_durable_even_if_its_first_writer_has_not_synced_it() {
    type Case = (&'static str, &'static str, fn(&Context, &Store));
    let cases: [Case; 5] = [
        ("a second write", "blobs/", |context, store| put(context, store, "a")),
        ("a second write to a new directory", "/blobs$", |context, store| put(context, store, "a")),
        ("HEAD", "blobs/", |_, store| drop(store.head(&key("a")).unwrap())),
        ("a confirmation", "blobs/", |_, store| {
            let confirmed = store.confirm(triton_placement::partition_of(&key("a")), vec![key("a")], false).unwrap();
            assert_eq!(confirmed.len(), 1);
        }),
        ("a listing", "blobs/", |_, store| {
            let page = store.inventory(triton_placement::partition_of(&key("a")), None, 1).unwrap();
            assert_eq!(page.items.len(), 1);
        }),
    ];
    for (name, dir, confirm) in cases {
        assert_guarantees_hold(name, 64, |context| confirm_unsynced(context, dir, confirm));
    }
}

#[test]
fn pull_and_release_survive_a_power_failure_at_any_point() {
    assert_guarantees_hold("pull and release", 1024, pull_and_release);
}

#[test]
fn batches_survive_a_power_failure_at_any_point() {
    assert_guarantees_hold("batches", 16, batches);
}

#[test]
fn index_does_no_harm_after_a_power_failure_at_any_point() {
    assert_guarantees_hold("index", 16, index_changes);
}

#[test]
fn omitting_the_shared_sync_breaks_a_guarantee() {
    // The first sync is that of the start.
    let omit_sync = |files: &Scripted| files.fault(Call::SyncEverything, "", 1, 1, FaultKind::FalseSuccess);
    assert!(crash_everywhere(16, batches, omit_sync).violation.is_some());
}

#[test]
fn quarantined_copy_is_never_served_after_a_power_failure() {
    assert_guarantees_hold("quarantine", 1024, quarantine_and_rewrite);
}

#[test]
fn layout_is_old_or_new_after_a_power_failure_at_any_point() {
    assert_guarantees_hold("layouts", 1024, layout_changes);
}

/// Proves that the tests above can fail: without any one of the store's syncs, a guarantee breaks.
#[test]
fn omitting_any_sync_breaks_a_guarantee() {
    type Case = (&'static str, fn(&Context), Call, &'static str);
    let cases: [Case; 8] = [
        ("a blob's content", puts, Call::Sync, "tmp/0000"),
        ("a blob's name", puts, Call::SyncDir, "blobs/"),
        ("the name of a partition's directory", puts, Call::SyncDir, "/blobs$"),
        ("names that are shared", concurrent_puts, Call::SyncDir, "blobs/"),
        ("a tombstone's name", deletes, Call::SyncDir, "tombstones/"),
        ("the name of a tombstones' directory", deletes, Call::SyncDir, "/tombstones$"),
        ("what a killed process left", kill_before_sync, Call::SyncEverything, ""),
        ("the layout's content", layout_changes, Call::Sync, "layout.json"),
    ];
    for (what, workload, call, path_part) in cases {
        let omit_sync = |files: &Scripted| files.fault_always(call, path_part, FaultKind::FalseSuccess);
        let Outcome { violation, states, .. } = crash_everywhere(1024, workload, omit_sync);
        println!("without the sync of {what}: {violation:?} in state {states}");
        assert!(violation.is_some(), "nothing noticed that {what} was not synced");
    }
}
