//! The contract of `Ring`. Every backend runs all of it.

use std::{collections::BTreeSet, ops::Range};

use bytes::Bytes;
use futures_util::{TryStreamExt as _, future::join_all};
use triton_api::{BlobHash, BlobKey};
use triton_ring::{
    Ring, RingError,
    bucket::{Bucket, Folder},
};
use triton_s3::{S3Settings, STORAGE_MARKER};
use triton_testkit::{S3Server, content};

use crate::{
    ring_fixture::{Cluster, MIB},
    s3_mock::{Quirk, S3Mock},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn storage_nodes_keep_the_contract() {
    let cluster = Cluster::start(3, 3).await;
    contract(&cluster.ring).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn seaweedfs_keeps_the_contract_with_conditional_writes_and_with_locks() {
    let Some(s3) = S3Server::start().await else { return };
    for (prefix, is_conditional) in [("conditional", true), ("with%20locks/ü", false)] {
        let mut variables = s3.variables();
        variables.extend((!is_conditional).then(|| ("AWS_CONDITIONAL_PUT", "disabled".to_owned())));
        let bucket = open(S3Settings::from_variables(variables).with_page_keys(7), prefix).await;
        assert_eq!(bucket.has_conditional_writes(), is_conditional);
        contract(&Ring::in_bucket(bucket.clone())).await;
        listing_has_every_key_once(&bucket).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn server_that_ignores_conditions_keeps_the_contract() {
    let mock = S3Mock::start(Quirk::IgnoresConditions).await;
    let bucket = open(mock.settings(), "videos").await;
    assert!(!bucket.has_conditional_writes());
    contract(&Ring::in_bucket(bucket)).await;
}

/// Opens a prefix, and gives it a marker as the start of a service does.
pub async fn open(settings: S3Settings, prefix: &str) -> Bucket {
    let bucket = Bucket::open(settings, &format!("s3://{}/{prefix}", S3Server::BUCKET).parse().unwrap()).await.unwrap();
    bucket.write_note(STORAGE_MARKER, &"test").await.unwrap();
    bucket
}

pub async fn read(ring: &Ring, key: &BlobKey, part: Option<Range<u64>>) -> Result<Vec<u8>, RingError> {
    Ok(ring.open(key, part).await?.stream.try_collect::<Vec<Bytes>>().await?.concat())
}

pub fn key(name: &str) -> BlobKey {
    format!("v/{name}").parse().unwrap()
}

async fn contract(ring: &Ring) {
    blobs_are_read_whole_and_in_parts(ring).await;
    equal_content_succeeds_and_other_content_is_refused(ring).await;
    deleted_key_refuses_late_writes(ring).await;
    at_most_one_of_several_contents_is_acknowledged(ring).await;
    delete_wins_against_a_simultaneous_write(ring).await;
}

async fn blobs_are_read_whole_and_in_parts(ring: &Ring) {
    // The longest one has larger blocks in S3.
    for len in [0, 1, MIB / 4, MIB / 4 + 1, 9 * MIB + 5] {
        let (key, bytes, end) = (key(&format!("size/{len}")), content(1, len), len as u64);
        let receipt = ring.put(&key, bytes.clone()).await.unwrap();
        let head = ring.head(&key).await.unwrap();
        assert_eq!((receipt.hash, receipt.len_bytes), (BlobHash::of(&bytes), end));
        assert_eq!((head.hash, head.total_bytes), (receipt.hash, end));
        assert!(ring.read_all(&key, end).await.unwrap() == bytes && read(ring, &key, None).await.unwrap() == bytes);
        for part in [0..1, 0..len + 9, len / 3..len / 2 + 1, 262_143..262_145, 300_000..300_001, len..len + 1] {
            let found = read(ring, &key, Some(part.start as u64..part.end as u64)).await;
            if part.start < len {
                assert!(found.unwrap() == bytes[part.start..part.end.min(len)], "{part:?} of {len}");
            } else {
                assert_eq!(found, Err(RingError::Range { key: key.clone() }), "{part:?} of {len}");
            }
        }
    }
    assert!(matches!(ring.read_all(&key("size/1"), 0).await, Err(RingError::TooLarge { .. })));
    // The second key is the beginning of other keys.
    for absent in [key("absent"), key("size")] {
        assert_eq!(ring.head(&absent).await, Err(RingError::NotFound { key: absent.clone() }));
        assert_eq!(read(ring, &absent, Some(0..1)).await, Err(RingError::NotFound { key: absent.clone() }));
    }
}

async fn equal_content_succeeds_and_other_content_is_refused(ring: &Ring) {
    for len in [10, 3 * MIB] {
        let (key, first) = (key(&format!("twice/{len}")), content(1, len));
        assert_eq!(ring.put(&key, first.clone()).await.unwrap(), ring.put(&key, first.clone()).await.unwrap());
        assert_eq!(ring.put(&key, content(2, len)).await, Err(RingError::Exists { key: key.clone() }));
        assert!(read(ring, &key, None).await.unwrap() == first);
    }
}

async fn deleted_key_refuses_late_writes(ring: &Ring) {
    ring.put(&key("deleted"), content(1, 10)).await.unwrap();
    for key in [key("deleted"), key("never-written"), key("deleted")] {
        ring.delete(&key).await.unwrap();
        let deleted = Some(RingError::Deleted { key: key.clone() });
        assert_eq!(ring.put(&key, content(1, 10)).await.err(), deleted);
        assert_eq!(ring.head(&key).await.err(), deleted);
        assert_eq!(read(ring, &key, None).await.err(), deleted);
        assert_eq!(read(ring, &key, Some(2..5)).await.err(), deleted);
    }
}

async fn at_most_one_of_several_contents_is_acknowledged(ring: &Ring) {
    let race = async |round| {
        let key = key(&format!("race/{round}"));
        let puts = join_all((0..2).map(|seed| ring.put(&key, content(seed + 1, 1000)))).await;
        let winners: Vec<_> = puts.iter().flatten().collect();
        assert!(winners.len() <= 1, "{puts:?}");
        winners.len()
    };
    assert!(join_all((0..10).map(race)).await.iter().sum::<usize>() > 0);
}

async fn delete_wins_against_a_simultaneous_write(ring: &Ring) {
    let race = async |round| {
        let key = key(&format!("late/{round}"));
        let (_, deleted) = tokio::join!(ring.put(&key, content(1, 1000)), ring.delete(&key));
        deleted.unwrap();
        assert_eq!(ring.head(&key).await, Err(RingError::Deleted { key }));
    };
    join_all((0..10).map(race)).await;
}

/// Some servers sort a folder before a key with a dash, although S3 does not.
async fn listing_has_every_key_once(bucket: &Bucket) {
    let ring = Ring::in_bucket(bucket.clone());
    let names = (0..30).map(|n| format!("list/{}{}/{}/seg-{n}", n % 2, ["", "-x", ".y"][n % 3], n % 5));
    let keys: BTreeSet<BlobKey> = names.map(|name| key(&name)).collect();
    for written in join_all(keys.iter().map(|key| ring.put(key, content(1, 5)))).await {
        written.unwrap();
    }
    let objects: Vec<_> = bucket.list(Folder::Blobs).try_collect().await.unwrap();
    let is_tombstone = |name| objects.iter().find(|object| object.key == key(name)).unwrap().is_tombstone();
    assert!(is_tombstone("deleted") && !is_tombstone("size/0"));
    let mut listed: Vec<_> = objects.into_iter().map(|o| o.key).filter(|key| key.as_str().contains("list/")).collect();
    listed.sort();
    assert_eq!(listed, Vec::from_iter(keys));
}
