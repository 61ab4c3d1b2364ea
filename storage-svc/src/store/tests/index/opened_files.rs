//! Upkeep opens only the files that concern it.

use jiff::{SignedDuration, Timestamp};
use triton_api::rest::storage::Tombstone;

use super::*;

const DAY: SignedDuration = SignedDuration::from_hours(24);

#[test]
fn inventory_opens_no_blob() {
    let stopped = Stopped::new();
    assert_eq!(stopped.opened_blobs(|| assert_eq!(list(&stopped.start(), 5).len(), BLOBS)), 0);
}

#[test]
fn pages_of_a_pass_share_one_listing() {
    let stopped = Stopped::new();
    let store = stopped.start();
    assert_eq!(stopped.files.count(Call::List, "blobs/", || list(&store, 2)), 1);
}

#[test]
fn later_page_has_the_changes_since_the_listing() {
    let stopped = Stopped::new();
    let store = stopped.start();
    let cursor = key(&store.inventory(PARTITION, None, 1).unwrap().next_cursor.unwrap());
    for text in &stopped.keys {
        store.release(&key(text), None, |_| true).unwrap();
    }
    put(&store, &new_key(), b"x").unwrap();
    let page = store.inventory(PARTITION, Some(&cursor), 100).unwrap();
    assert_eq!(page.items.iter().map(|entry| entry.key.as_str()).collect::<Vec<_>>(), [new_key()]);
}

#[test]
fn start_after_a_crash_opens_only_the_new_blobs() {
    let stopped = Stopped::new();
    let store = stopped.start();
    put(&store, &new_key(), b"x").unwrap();
    store.delete(&key(&stopped.keys[0]), None, None).unwrap();
    let before = store.digests();
    drop(store);
    assert_eq!(stopped.opened_blobs(|| assert_eq!(stopped.start().digests(), before)), 1);
}

#[test]
fn count_reads_only_the_inodes_of_blobs_that_are_newer_than_the_ledger() {
    let stopped = Stopped::new();
    let store = stopped.start();
    save_ledger(&store);
    put(&store, &new_key(), b"x").unwrap();
    store.save_index(1);
    drop(store);
    assert_eq!(stopped.files.count(Call::Stat, "blobs/0007/", || stopped.start()), 1);
}

#[test]
fn sweep_opens_only_the_tombstones_that_are_due() {
    let stopped = Stopped::new();
    let store = stopped.start();
    let delete = |text: &String| Tombstone { key: key(text), hash: BlobHash::of(b"x"), age_ms: 0 };
    let mut deletes: Vec<_> = stopped.keys.iter().map(delete).collect();
    deletes[0].age_ms = u64::try_from((DAY * 6).as_millis()).unwrap();
    store.adopt_deletes(&deletes, None).unwrap();
    store.save_index(1);
    drop(store);
    let store = stopped.start();
    let sweep = || assert_eq!(store.drop_expired_tombstones(Timestamp::now() + DAY * 2).unwrap(), 1);
    assert_eq!(stopped.files.count(Call::Open, "tombstones/0007/", sweep), 1);
}

#[test]
fn sweep_lists_a_partition_only_if_a_tombstone_can_have_expired() {
    let stopped = Stopped::new();
    let store = stopped.start();
    store.delete(&key(&stopped.keys[0]), None, None).unwrap();
    let listings = |days: i32| {
        stopped.files.count(Call::List, "", || store.drop_expired_tombstones(Timestamp::now() + DAY * days).unwrap())
    };
    assert_eq!([0, 2].map(listings), [1, 0]);
    let age_ms = u64::try_from((DAY * 6).as_millis()).unwrap();
    store.adopt_deletes(&[Tombstone { key: key(&new_key()), hash: BlobHash::of(b"x"), age_ms }], None).unwrap();
    assert_eq!([0, 2].map(listings), [0, 1], "the adopted delete is older");
}

#[test]
fn index_shrinks_after_most_blobs_are_gone() {
    let stopped = Stopped::new();
    for text in &stopped.keys[1..] {
        std::fs::remove_file(blob_file(stopped.dir.path(), text)).unwrap();
    }
    stopped.start();
    assert_eq!(std::fs::read_to_string(stopped.index_file()).unwrap().trim().lines().count(), 1);
}

#[test]
fn listing_leaves_the_memory_after_many_others() {
    let stopped = Stopped::new();
    let store = stopped.start();
    let cursor = list(&store, 100).remove(0).key;
    for other in (100..150).map(PartitionId::new) {
        store.inventory(other, None, 1).unwrap();
    }
    assert_eq!(stopped.files.count(Call::List, "blobs/", || store.inventory(PARTITION, Some(&cursor), 1)), 1);
}
