//! Counts that survive a restart of the process.

use std::{
    fs,
    sync::Arc,
    time::{Duration, Instant},
};

use rustix::io::Errno;

use super::{
    faults::scripted,
    scripted::{Call, FaultKind, Scripted},
    *,
};
use crate::store::inventory::partition_ledger::{RETRY_DELAY_MAX, RETRY_DELAY_MIN, Tally};

/// Longer than the time during which a changed directory is not saved.
const SETTLE_TIME: Duration = Duration::from_millis(150);

fn reopen(dir: &Path) -> Store {
    Store::open(dir, Some(0)).unwrap()
}

fn tally(store: &Store, text: &str) -> Option<Tally> {
    store.ledger.lock(partition(text)).tally()
}

/// Saves the counts after the directories have settled, as a later stop would.
pub(super) fn save_ledger(store: &Store) {
    std::thread::sleep(SETTLE_TIME);
    store.save_ledger(None).unwrap();
}

fn digests(store: &Store) -> Vec<triton_api::rest::storage::PartitionDigest> {
    store.digests()
}

#[test]
fn counts_and_digests_survive_a_clean_stop_without_reading_blobs() {
    let (dir, store) = temporary();
    for number in 0..50 {
        put(&store, &format!("k/{number}"), &sample()).unwrap();
    }
    store.delete(&key("k/7"), None, None).unwrap();
    let (before, sums) = (store.info().unwrap(), digests(&store));
    save_ledger(&store);
    drop(store);
    let store = reopen(dir.path());
    let after = store.info().unwrap();
    assert_eq!((after.blobs, after.used_bytes, after.counting), (before.blobs, before.used_bytes, false));
    let known = store.ledger.lock(partition("k/1")).blob_sum();
    assert!(known.is_some());
    assert_eq!(digests(&store), sums);
}

#[test]
fn after_a_crash_only_changed_partitions_are_counted_again() {
    let (dir, store) = temporary();
    put(&store, "still", &sample()).unwrap();
    put(&store, "grows", &sample()).unwrap();
    put(&store, "loses", &sample()).unwrap();
    save_ledger(&store);
    put(&store, "grows", &sample()).unwrap();
    let more = (0..9999).map(|n| format!("more/{n}")).find(|text| partition(text) == partition("grows")).unwrap();
    put(&store, &more, &sample()).unwrap();
    store.delete(&key("loses"), None, None).unwrap();
    let (info, sums) = (store.info().unwrap(), digests(&store));
    // Nothing is saved at the end, as in a crash.
    drop(store);
    let store = reopen(dir.path());
    assert!(store.info().unwrap().counting);
    assert_eq!(tally(&store, "still").map(|tally| tally.blobs), Some(1));
    assert_eq!((tally(&store, "grows"), tally(&store, "loses")), (None, None));
    assert!(store.count_for(Duration::MAX).unwrap());
    let after = store.info().unwrap();
    assert_eq!((after.blobs, after.used_bytes, after.counting), (info.blobs, info.used_bytes, false));
    assert_eq!(digests(&store), sums);
}

#[test]
fn file_that_a_crash_has_emptied_is_no_copy() {
    for has_ledger in [false, true] {
        let (dir, store) = temporary();
        put(&store, "stays", b"x").unwrap();
        let expected = digests(&store);
        if has_ledger {
            save_ledger(&store);
        }
        put(&store, "emptied", b"x").unwrap();
        store.save_index(1);
        drop(store);
        fs::write(blob_file(dir.path(), "emptied"), "").unwrap();
        let store = open(dir.path());
        assert_eq!(digests(&store), expected);
        assert!(store.inventory(partition("emptied"), None, 10).unwrap().items.is_empty());
        assert!(put(&store, "emptied", b"x").unwrap().fresh);
    }
}

#[test]
fn a_recently_changed_partition_is_not_saved() {
    let (dir, store) = temporary();
    std::thread::sleep(SETTLE_TIME);
    put(&store, "fresh", &sample()).unwrap();
    store.save_ledger(None).unwrap();
    drop(store);
    assert_eq!(tally(&reopen(dir.path()), "fresh"), None);
}

#[test]
fn a_damaged_ledger_only_causes_a_new_count() {
    let (dir, store) = temporary();
    put(&store, "a", &sample()).unwrap();
    save_ledger(&store);
    drop(store);
    fs::write(dir.path().join("ledger.json"), "{\"v\": 1, \"part").unwrap();
    let store = open(dir.path());
    assert_eq!(store.info().unwrap().blobs, 1);
}

#[test]
fn changes_made_while_a_store_is_being_counted_are_counted_once() {
    let (dir, store) = temporary();
    let contents: Vec<String> = (0..40).map(|number| format!("k/{number}")).collect();
    for text in &contents {
        put(&store, text, &sample()).unwrap();
    }
    drop(store);
    let store = reopen(dir.path());
    std::thread::scope(|scope| {
        scope.spawn(|| {
            for text in &contents {
                store.delete(&key(text), None, None).unwrap();
                put(&store, &format!("{text}/new"), b"x").unwrap();
            }
        });
        assert!(store.count_for(Duration::MAX).unwrap());
        store.digests();
    });
    let info = store.info().unwrap();
    assert_eq!((info.blobs, info.used_bytes), (40, 40));
    let sums = digests(&store);
    drop(store);
    assert_eq!(digests(&open(dir.path())), sums, "the updated digests differ from newly computed ones");
}

#[test]
fn an_interrupted_delete_is_completed_before_blobs_are_served() {
    let (dir, store) = temporary();
    put(&store, "a", &sample()).unwrap();
    let kept = fs::read(blob_file(dir.path(), "a")).unwrap();
    store.delete(&key("a"), None, None).unwrap();
    drop(store);
    fs::write(blob_file(dir.path(), "a"), kept).unwrap();
    let store = reopen(dir.path());
    assert!(matches!(get(&store, "a"), Err(StoreError::Deleted(_))));
    assert!(!blob_file(dir.path(), "a").exists());
}

#[test]
fn unreadable_partition_is_marked_in_the_digests() {
    let (dir, files, store) = scripted();
    put(&store, "other", b"x").unwrap();
    let good = store.digests();
    assert!(good.len() == 3 && good.iter().all(|digest| !digest.unreadable));
    drop(store);
    let store = Store::open_on(Arc::<Scripted>::clone(&files), dir.path(), Some(0)).unwrap();
    let partition_dir = format!("blobs/{:04}", partition("before").get());
    let mut now = Instant::now();
    for call in [Call::Read, Call::Open] {
        files.fault_always(call, &partition_dir, FaultKind::Error(Errno::IO));
        let digests = store.digests_at(now);
        now += RETRY_DELAY_MAX;
        assert!(files.remove_faults() > 0, "{call:?} was not met");
        for (now, before) in digests.iter().zip(&good) {
            let is_unreadable = now.partition == partition("before");
            assert_eq!((now.partition, now.blobs, now.unreadable), (before.partition, before.blobs, is_unreadable));
            assert_eq!(
                now.digest == before.digest,
                !is_unreadable,
                "an unreadable partition must differ from every other digest"
            );
        }
    }
    assert_eq!(store.digests_at(now), good);
    files.fault_always(Call::List, &partition_dir, FaultKind::Error(Errno::IO));
    drop(store);
    // A partition that could not even be counted must be reported as well.
    let store = Store::open_on(Arc::<Scripted>::clone(&files), dir.path(), Some(0)).unwrap();
    let marked: Vec<_> = store.digests().into_iter().filter(|digest| digest.unreadable).collect();
    assert!(files.remove_faults() > 0 && marked.len() == 1 && marked[0].partition == partition("before"));
    assert_eq!(store.digests_at(Instant::now() + RETRY_DELAY_MAX), good);
}

#[test]
fn unreadable_partition_is_retried_after_a_change_or_a_delay() {
    let (dir, files, store) = scripted();
    drop(store);
    let store = Store::open_on(Arc::<Scripted>::clone(&files), dir.path(), Some(0)).unwrap();
    let partition_dir = format!("blobs/{:04}", partition("before").get());
    let try_digests = |now| {
        files.fault_always(Call::Read, &partition_dir, FaultKind::Error(Errno::IO));
        let marked = store.digests_at(now).iter().filter(|digest| digest.unreadable).count();
        (files.remove_faults(), marked)
    };
    let now = Instant::now();
    assert_eq!(try_digests(now), (1, 1));
    assert_eq!(try_digests(now + RETRY_DELAY_MIN / 2), (0, 1), "the disk was read again too early");
    // The read itself takes some time.
    let moment = Duration::from_secs(1);
    let again = now + RETRY_DELAY_MIN + moment;
    assert_eq!(try_digests(again), (1, 1));
    assert_eq!(try_digests(again + RETRY_DELAY_MIN), (0, 1), "the interval did not grow");
    let mut now = again + RETRY_DELAY_MIN * 2 + moment;
    for _ in 0..10 {
        assert_eq!(try_digests(now), (1, 1));
        now += RETRY_DELAY_MAX + moment;
    }
    let mut others = (0..9999).map(|n| format!("more/{n}"));
    put(&store, &others.find(|text| partition(text) == partition("before")).unwrap(), b"x").unwrap();
    now -= RETRY_DELAY_MAX + moment;
    assert_eq!(try_digests(now), (1, 1), "it has changed");
    assert_eq!(try_digests(now), (0, 1));
    assert!(store.retry_read(&key("before")).unwrap().is_none());
    assert!(store.digests_at(now).iter().all(|digest| !digest.unreadable), "the blob was read meanwhile");
}

/// A store with one blob, from which another program has removed two more. Also returns the digests of that blob.
fn with_removed_files() -> (TempDir, Store, Vec<triton_api::rest::storage::PartitionDigest>) {
    let (dir, store) = temporary();
    put(&store, "stays", b"x").unwrap();
    let expected = digests(&store);
    for text in ["read", "unread"] {
        put(&store, text, b"x").unwrap();
    }
    assert_eq!(digests(&store).len(), 3);
    for text in ["read", "unread"] {
        fs::remove_file(blob_file(dir.path(), text)).unwrap();
    }
    (dir, store, expected)
}

#[test]
fn one_missed_read_corrects_the_digests_of_all_partitions() {
    let (_dir, store, expected) = with_removed_files();
    assert!(get(&store, "read").is_err());
    assert_eq!(digests(&store), expected);
}

#[test]
fn counts_of_removed_files_do_not_survive_a_clean_stop() {
    let (dir, store, expected) = with_removed_files();
    save_ledger(&store);
    drop(store);
    assert_eq!(digests(&reopen(dir.path())), expected);
}

#[test]
fn missed_read_lists_no_unchanged_directory() {
    let (_dir, files, store) = scripted();
    put(&store, "a", b"x").unwrap();
    digests(&store);
    save_ledger(&store);
    assert!(get(&store, "never-written").is_err());
    assert_eq!(files.count(Call::List, "", || digests(&store)), 0);
}
